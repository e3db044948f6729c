// The steps of a restore of the IAM database. Each runs on a master, and outlives the connection.
import { OperationError } from '../../../base/errors.ts'
import { withVariables } from '../../../base/shell/script.ts'
import { shell, suggest } from '../../../base/text/suggestion.ts'
import { armRestartTimer, disarmRestartTimer } from '../../../clients/ssh/restart-timer.ts'
import { runScriptOrThrow } from '../../../clients/ssh/run-or-throw.ts'
import type { ActionHandler, ClusterContext } from '../../../cluster/context/cluster-context.ts'
import { probeNodeScript, probeNodeScriptState, runNodeScriptOrThrow } from '../../../cluster/context/node-script.ts'
import { uploadInChunks } from '../../../cluster/context/upload-chunks.ts'
import { buildSudoExecCommand } from '../../../cluster/dcos/units.ts'
import type { StepContext } from '../../../engine/ports.ts'
import type { ActionOf } from '../../../plan/actions.ts'
import { bytesToStream } from '../../../store/bytes.ts'
import { readBackedUpIamDump } from './dumps.ts'
import {
  buildReloadIamScript,
  buildRestoreIamScript,
  buildSaveIamScript,
  getIamLogPath,
  getSavedIamDumpPath,
  getUploadedIamDumpPath,
  prepareUploadFolderScript,
} from './scripts.ts'

export const saveIamHandler: ActionHandler<'save-iam'> = {
  probe: probeNodeScript,
  async perform({ node }, ctx, stepContext) {
    const { run: runName } = stepContext
    const saveIamScript = buildSaveIamScript(runName)
    await runNodeScriptOrThrow(ctx, { node, script: saveIamScript, label: 'dump of the IAM database' }, stepContext)
    return `${getSavedIamDumpPath(runName)} on ${node}`
  },
}

export const restoreIamHandler: ActionHandler<'restore-iam'> = {
  probe: probeNodeScript,
  async perform(action, ctx, stepContext) {
    const { node, source, unsaved: skipsSave } = action
    const { state } = await probeNodeScriptState(ctx, node, stepContext)
    // A script that has started owns the uploaded file, and is only followed.
    const isScriptStarted = state !== 'absent' && state !== 'claimed'
    const dumpSha256 = isScriptStarted ? '' : await uploadDump(action, ctx, stepContext)
    const restoreScript = buildRestoreIamScript(stepContext.run, dumpSha256, !skipsSave)
    const nodeScript = { node, script: restoreScript, label: 'restore of the IAM database' }
    await runNodeScriptOrThrow(ctx, nodeScript, stepContext).catch((error: unknown) => {
      const logPath = getIamLogPath(stepContext.run)
      const suggestion = suggest`see why:  ${buildSudoExecCommand([node], shell`tail ${logPath}`)}`
      throw error instanceof OperationError ? Object.assign(error, { suggestion }) : error
    })
    await disarmRestartTimer(await ctx.hosts.host(node), getCleanUpTimerName(stepContext))
    return `the database of ${source.backup} was loaded on ${node}`
  },
}

const getCleanUpTimerName = ({ run }: StepContext) => ({ run, part: 'remove-iam-dump' })
const removeDumpAfterSeconds = 1800

/** Copies the dump to the master, and returns its digest. A timer removes it if dcosctl dies before the script starts. */
async function uploadDump(
  { node, source }: ActionOf<'restore-iam'>,
  ctx: ClusterContext,
  stepContext: StepContext,
): Promise<string> {
  const dumpBytes = await readBackedUpIamDump(ctx, source)
  const path = getUploadedIamDumpPath(stepContext.run)
  const host = () => ctx.hosts.host(node)
  const runOptions = { runAs: 'root', timeoutMs: 30_000 } as const
  await runScriptOrThrow(await host(), 'preparing a folder for the dump', prepareUploadFolderScript, runOptions)
  const cleanUpTimer = {
    ...getCleanUpTimerName(stepContext),
    script: withVariables('rm -f "$path"', { path }),
    delaySeconds: removeDumpAfterSeconds,
  }
  await armRestartTimer(await host(), cleanUpTimer)
  return (await uploadInChunks([{ host, runAs: 'root', path }], bytesToStream(dumpBytes), stepContext.signal)).sha256
}

export const reloadIamHandler: ActionHandler<'reload-iam'> = {
  probe: probeNodeScript,
  async perform({ node }, ctx, stepContext) {
    const reloadIamScript = buildReloadIamScript(stepContext.run)
    const outputLines = await runNodeScriptOrThrow(
      ctx,
      { node, script: reloadIamScript, label: 'restart of Bouncer and Admin Router' },
      stepContext,
    )
    const restarted = outputLines.flatMap(outputLine => /^restarting (\S+)$/.exec(outputLine)?.[1] ?? [])
    return restarted.length > 0 ? `restarted ${restarted.join(' and ')}` : 'neither runs, so nothing was restarted'
  },
}
