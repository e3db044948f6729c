// Collects the risks of a restore or a recovery, so that it is refused once for all of them.

import type { Suggestion } from '../../base/text/suggestion.ts'
import { oncePerContext } from '../../cluster/context/cache.ts'

/**
 * The risks that a plan which is only shown has left unaccepted, with the operator's choices if there are several.
 * Without `--plan`, the command is refused for them.
 */
export const getOpenRisks = oncePerContext(() => new Map<string, readonly Suggestion[]>())
