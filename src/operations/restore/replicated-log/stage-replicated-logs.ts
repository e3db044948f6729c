// Stages replicated logs from a backup, or empty ones, next to the masters' current logs.

import { openBackupObjectPinnedByDigest } from '../../../backup/read/open-pinned-object.ts'
import { formatBytes } from '../../../base/text/bytes.ts'
import type { ActionHandler } from '../../../cluster/context/action-handler.ts'
import type { ClusterContext } from '../../../cluster/context/cluster-context.ts'
import { readLogArchiveFiles } from '../../../formats/replicated-log/archive.ts'
import { prepareLogForRestore } from '../../../formats/replicated-log/prepare-for-restore.ts'
import type { ActionOf } from '../../../plan/actions.ts'
import { bytesToStream } from '../../../store/bytes.ts'
import { type FileToStage, probeStagedDataOnMasters, stageDataOnMasters } from '../swap/stage-data.ts'

const toStagingRequest = ({ masters, source, room }: ActionOf<'lay-log-image'>) =>
  ({ what: 'replicated-log', masters, room, image: source?.sha256 ?? 'empty', epoch: undefined }) as const

export const stageReplicatedLogsHandler: ActionHandler<'lay-log-image'> = {
  probe: (action, ctx, stepContext) => probeStagedDataOnMasters(ctx, toStagingRequest(action), stepContext),

  async perform(action, ctx, stepContext) {
    const { source, masters } = action
    const bytes = await stageDataOnMasters(ctx, toStagingRequest(action), readImageFiles(action, ctx), stepContext)
    if (!source) return `ready on ${masters.join(', ')}`
    return `${formatBytes(bytes)} on ${masters.join(', ')}`
  },
}

async function* readImageFiles(
  { source }: ActionOf<'lay-log-image'>,
  ctx: ClusterContext,
): AsyncGenerator<FileToStage> {
  if (!source) return
  const { plain } = await openBackupObjectPinnedByDigest(ctx, source)
  const logs = await readLogArchiveFiles(plain())
  for (const [log, files] of logs) {
    for (const [name, bytes] of prepareLogForRestore(log, files).files)
      yield { path: `${log}/${name}`, bytes: bytesToStream(bytes) }
  }
}
