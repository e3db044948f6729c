// Recognizes suggestions that only lead to an overview of the cluster. Beside a diagnosis, they lead in a circle.

import { type Suggestion, shell, suggestsCommand } from '../../base/text/suggestion.ts'

export const pointsToCheck = (suggestion: Suggestion | undefined): boolean =>
  suggestsCommand(suggestion, shell`dcosctl check`)

export const pointsToOverview = (suggestion: Suggestion | undefined): boolean =>
  suggestsCommand(suggestion, shell`dcosctl check`, shell`dcosctl status`)
