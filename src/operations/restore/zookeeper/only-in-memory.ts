// Recognizes a restore of all of ZooKeeper that stops the only complete copy of the tree: the servers' memory. Pure.

import { actionSchema } from '../../../plan/actions.ts'
import { listActions, type Plan } from '../../../plan/types.ts'

/** A rollback can't undo such a restore, so it first saves the tree through the API. */
export const stopsOnlyCopy = (plan: Plan): boolean =>
  listActions(plan).some(action => {
    const parsed = 'incomplete' in action && actionSchema.parse(action)
    return parsed && 'incomplete' in parsed && parsed.incomplete?.isAll
  })
