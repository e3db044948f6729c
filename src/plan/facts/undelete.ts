// Advises `restore --undelete`, which loses nothing that a deletion has taken. Pure.

import { type Suggestion, suggest } from '../../base/text/suggestion.ts'
import { getClusterKindLabelsAndFeatures, type HasClusterKind } from './cluster-kind.ts'

/** Returns undefined for a cluster without SSH, whose members' logs can't be read. */
export function suggestUndelete(cluster: HasClusterKind, path: string): Suggestion | undefined {
  if (!getClusterKindLabelsAndFeatures(cluster).features.includes('shell')) return undefined
  return suggest`if it was deleted by mistake, undo that:  dcosctl restore --only ${`path:${path}`} --undelete --plan`
}
