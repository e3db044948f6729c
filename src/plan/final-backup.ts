// The backup at the end of a rollout, as plans and runs know it.

import type { RunMemory } from './memory.ts'
import type { ActionData } from './types.ts'

export const finalBackupStageId = 'final-backup'

export const isFinalBackup = (action: ActionData): boolean =>
  action.type === 'take-second-backup' && 'isFinal' in action

/** True if tasks have ended during the run, so that earlier backups don't know their replacements. */
export const haveTasksEnded = ({ services }: RunMemory): boolean => services.values().some(({ lowest }) => lowest)
