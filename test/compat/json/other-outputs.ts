// JSON for programs that no command returns: it is printed line by line, sent, or written to a file.

import type { DiffJsonLine } from '../../../src/backup/diff/diff-backups.ts'
import type { loggedChangeToJson } from '../../../src/backup/inspect/zookeeper-text.ts'
import type { toErrorJson } from '../../../src/cli/failure.ts'
import type { TimestampedRunEvent } from '../../../src/engine/events.ts'
import type { EnsembleStatus } from '../../../src/health/status/ensemble-status.ts'
import type { LastBackupRecord } from '../../../src/runs/backup-command/record.ts'
import type { buildTestMessage, buildWebhookMessage } from '../../../src/runs/notify/message.ts'

export interface OtherOutputs {
  readonly error: ReturnType<typeof toErrorJson>
  /** Under `status`, both kinds of cluster are merged: a field of both would not be missed if one lost it. */
  readonly 'status (ensemble)': EnsembleStatus
  readonly 'backup diff': DiffJsonLine
  readonly 'inspect zookeeper --log': ReturnType<typeof loggedChangeToJson>
  readonly '--progress jsonl': TimestampedRunEvent
  readonly webhook: ReturnType<typeof buildWebhookMessage | typeof buildTestMessage>
  readonly 'last-backup.json': LastBackupRecord
}
