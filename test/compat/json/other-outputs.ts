// JSON for programs that no command returns: it is printed line by line, sent, or written to a file.

import type { DiffLine } from '../../../src/backup/diff/diff-backups.ts'
import type { changeJson } from '../../../src/backup/inspect/changes-lines.ts'
import type { errorJson } from '../../../src/cli/failure.ts'
import type { TimedEvent } from '../../../src/engine/events.ts'
import type { EnsembleStatus } from '../../../src/health/ensemble-status.ts'
import type { LastBackup } from '../../../src/runs/backup/record.ts'
import type { messageOf, testMessage } from '../../../src/runs/notify/message.ts'

export interface OtherOutputs {
  readonly error: ReturnType<typeof errorJson>
  /** Under `status`, both kinds of cluster are merged: a field of both would not be missed if one lost it. */
  readonly 'status (ensemble)': EnsembleStatus
  readonly 'backup diff': DiffLine
  readonly 'inspect zookeeper --log': ReturnType<typeof changeJson>
  readonly '--progress jsonl': TimedEvent
  readonly webhook: ReturnType<typeof messageOf | typeof testMessage>
  readonly 'last-backup.json': LastBackup
}
