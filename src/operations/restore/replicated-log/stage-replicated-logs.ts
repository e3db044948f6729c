// Stages replicated logs from a backup, or empty ones, next to the masters' current logs.

import { openBackupObjectPinnedByDigest } from '../../../backup/read/open-pinned-object.ts'
import { formatBytes } from '../../../base/text/format.ts'
import type { ActionHandler, ClusterContext } from '../../../cluster/context/cluster-context.ts'
import type { StepContext } from '../../../engine/ports.ts'
import { type PreparedLogs, readPreparedLogs } from '../../../formats/replicated-log/prepare-for-restore.ts'
import type { ActionOf } from '../../../plan/actions.ts'
import { bytesToStream } from '../../../store/bytes.ts'
import {
  type DataStagingRequest,
  type FileToStage,
  probeStagedDataOnMasters,
  stageDataOnMasters,
} from '../swap/stage-data.ts'

const toStagingRequest = ({ masters, source, room }: ActionOf<'stage-log-image'>) =>
  ({ what: 'replicated-log', masters, room, image: source?.sha256 ?? 'empty', epoch: undefined }) as const

export const stageLogImageHandler: ActionHandler<'stage-log-image'> = {
  probe: (action, ctx, stepContext) => probeStagedDataOnMasters(ctx, toStagingRequest(action), stepContext),

  async perform(action, ctx, stepContext) {
    const { source } = action
    const preparedLogs = source
      ? await readPreparedLogs((await openBackupObjectPinnedByDigest(ctx, source)).plain())
      : new Map()
    return stagePreparedLogs(ctx, toStagingRequest(action), preparedLogs, stepContext)
  },
}

/** Stages the logs on every master, and returns the step's evidence. */
export async function stagePreparedLogs(
  ctx: ClusterContext,
  { masters, room, image: imageId }: Pick<DataStagingRequest, 'masters' | 'room' | 'image'>,
  preparedLogs: PreparedLogs,
  stepContext: StepContext,
): Promise<string> {
  const stagingRequest = { what: 'replicated-log', masters, room, image: imageId, epoch: undefined } as const
  const stagedByteCount = await stageDataOnMasters(ctx, stagingRequest, listFiles(preparedLogs), stepContext)
  return `${preparedLogs.size === 0 ? 'ready' : formatBytes(stagedByteCount)} on ${masters.join(', ')}`
}

async function* listFiles(preparedLogs: PreparedLogs): AsyncGenerator<FileToStage> {
  for (const [logName, { files }] of preparedLogs)
    for (const [fileName, fileBytes] of files) yield { path: `${logName}/${fileName}`, bytes: bytesToStream(fileBytes) }
}
