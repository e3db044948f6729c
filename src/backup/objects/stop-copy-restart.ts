// Stops a service on one master, copies its files there, and starts it again.
// One script on the node does it all, so the service comes back even if the connection is lost. A
// timer on the node starts it if that script dies.

import { OperationError } from '../../base/errors.ts'
import { readScript, withVariables } from '../../base/shell/script.ts'
import type { Host } from '../../clients/ssh/host.ts'
import { followNodeStep, getNodeStepState, startNodeStep } from '../../clients/ssh/node-step.ts'
import { armRestartTimer, disarmRestartTimer } from '../../clients/ssh/restart-timer.ts'
import { runScriptOrThrow } from '../../clients/ssh/run-or-throw.ts'
import { getStepFoldersAndUnit, partIdForAttempt } from '../../clients/ssh/step-name.ts'
import type { ActionHandler } from '../../cluster/context/cluster-context.ts'
import { describeScriptFailure } from '../../cluster/context/node-script.ts'
import { buildLogCopyScript } from '../../formats/replicated-log/hot-copy.ts'
import { zookeeperCopyScript } from '../../formats/zookeeper/hot-copy.ts'
import type { ServiceStoppedForBackup } from '../../plan/actions/backup.ts'
import {
  getServiceUnitAndCopyFolder,
  type ServiceUnitAndCopyFolder,
  stoppedCopyFolderPrefix,
} from './read-stopped-copy.ts'
import { rememberLeaderRegistryBeforeStop } from './replicated-logs.ts'

/** After this time, the node restarts the service by itself and the copy is abandoned. */
const maxDowntimeSeconds = 300
/** Seconds after which the node removes a copy that nobody fetched. */
const keepCopySeconds = 6 * 3600
/** After this long without a connection, we stop following the script. It keeps running on the node. */
const giveUpAfterMs = 120_000
const requestTimeoutMs = 60_000

export const copyStoppedHandler: ActionHandler<'copy-stopped'> = {
  async probe({ node, service }, ctx, { run, part: partId, attempt }) {
    const host = await ctx.hosts.host(node)
    if ((await getNodeStepState(host, { run, part: partIdForAttempt(partId, attempt) })).state === 'running')
      return 'under-way'
    const { unit, root, copyFolder } = await getServiceUnitAndCopyFolder(ctx, node, service, run)
    const probeScriptStdout = await runScriptOrThrow(host, `looking at ${unit}`, probeScript, {
      runAs: 'root',
      variables: { unit, root, folder: copyFolder },
      timeoutMs: requestTimeoutMs,
    })
    return probeScriptStdout.trim() === 'active copied' ? 'in-place' : 'absent'
  },

  async perform({ node, service }, ctx, { run: runName, part, attempt, token, signal, log }) {
    const getHost = () => ctx.hosts.host(node)
    const host = await getHost()
    const unitAndCopyFolder = await getServiceUnitAndCopyFolder(ctx, node, service, runName)
    const { unit, label } = unitAndCopyFolder
    if (service === 'mesos-master') await rememberLeaderRegistryBeforeStop(ctx)
    await armRestartTimer(host, {
      run: runName,
      part: restartTimerName(service),
      script: withVariables('systemctl start "$unit"', { unit }),
      delaySeconds: maxDowntimeSeconds,
    })
    const nodeStepId = { run: runName, part: partIdForAttempt(part, attempt) }
    await startNodeStep(host, { ...nodeStepId, script: buildCopyScript(service, unitAndCopyFolder), token })
    const onUnreachable = (disconnectReason: string) =>
      log(`lost the connection to ${node}, which continues on its own: ${disconnectReason}`, 'warning')
    let downtimeText = ''
    const onLine = (outputLine: string) => {
      const [, reportedDownSeconds] = /^down for (\d+) s$/.exec(outputLine) ?? []
      if (reportedDownSeconds === undefined) log(outputLine)
      else downtimeText = reportedDownSeconds
    }
    const outcome = await followNodeStep(getHost, nodeStepId, { onLine, signal, onUnreachable, giveUpAfterMs })
    if (outcome.state === 'ended' && outcome.exit === 0) return `${label} on ${node} was stopped for ${downtimeText} s`
    const outputTailSuffix = outcome.tail.length > 0 ? `: ${outcome.tail.slice(-3).join(' / ')}` : ''
    throw new OperationError(`${describeScriptFailure(`copy on ${node}`, outcome)}${outputTailSuffix}`)
  },
}

/** Starts the stopped service again. Always runs after the copy, even if the copy failed. */
export const startAgainHandler: ActionHandler<'start-again'> = {
  /** Always run the step, because the timer must be disarmed too. Starting and disarming are both idempotent. */
  probe: async () => 'absent',

  async perform({ node, service }, ctx, { run, stepsToAwait = [] }) {
    const host = await ctx.hosts.host(node)
    const { unit, label } = await getServiceUnitAndCopyFolder(ctx, node, service, run)
    for (const { part, attempt } of stepsToAwait) await endStep(host, { run, part: partIdForAttempt(part, attempt) })
    await runScriptOrThrow(host, `starting ${unit}`, startScript, {
      runAs: 'root',
      variables: { unit },
      timeoutMs: requestTimeoutMs * 2,
    })
    const restartTimerOutcome = await disarmRestartTimer(host, { run, part: restartTimerName(service) })
    return `${label} runs on ${node}${restartTimerOutcome === 'fired' ? "; the node's own timer had started it" : ''}`
  },
}

const restartTimerName = (service: ServiceStoppedForBackup): string => `stopped/${service}`

const probeScript = readScript(import.meta, 'scripts/probe-stopped-copy.sh')

/** Ends a copy script that is still running. Otherwise it could stop the service after we have started it. */
async function endStep(host: Host, nodeStepId: { readonly run: string; readonly part: string }): Promise<void> {
  if ((await getNodeStepState(host, nodeStepId)).state !== 'running') return
  const { unit } = getStepFoldersAndUnit(nodeStepId)
  await runScriptOrThrow(host, `ending ${unit}`, 'systemctl stop "$1.service"', {
    runAs: 'root',
    args: [unit],
    timeoutMs: requestTimeoutMs,
  })
}

const startScript = readScript(import.meta, 'scripts/start-unit.sh')

const stopAndCopyScript = readScript(import.meta, 'scripts/stop-and-copy.sh')

function buildCopyScript(
  serviceToStop: ServiceStoppedForBackup,
  { unit, root, logDataFolder = root, copyFolder }: ServiceUnitAndCopyFolder,
): string {
  const innerCopyScript =
    serviceToStop === 'zookeeper'
      ? withVariables(zookeeperCopyScript, { root, keepIn: copyFolder })
      : buildLogCopyScript({ root, logDataFolder }, { timeoutSeconds: maxDowntimeSeconds, localCopyFolder: copyFolder })
  const earlierCopiesPrefix = `${root}/${stoppedCopyFolderPrefix}`
  return withVariables(stopAndCopyScript, {
    service: serviceToStop,
    unit,
    root,
    logRoot: logDataFolder,
    folder: copyFolder,
    earlierCopies: earlierCopiesPrefix,
    copyScript: innerCopyScript,
    maxDowntimeSeconds,
    keepCopySeconds,
  })
}
