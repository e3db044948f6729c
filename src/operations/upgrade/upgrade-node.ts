// Upgrades one node with DC/OS' own upgrade script.
// Exit 0 of that script proves nothing, because its checks are broken since 1.12 (dcos/dcos). So
// look at the version file; gates check the rest.

import { OperationError } from '../../base/errors.ts'
import { dcosctlDataDirOnNode } from '../../base/node-data-dir.ts'
import { pollUntil } from '../../base/poll.ts'
import { redactUrl } from '../../base/redact-url.ts'
import { readScript, type ScriptVariables, withVariables } from '../../base/shell/script.ts'
import type { ActionHandler, ClusterContext } from '../../cluster/context/cluster-context.ts'
import {
  describeScriptFailure,
  formatLastScriptOutput,
  probeNodeScriptState,
  runOrReattachNodeScript,
} from '../../cluster/context/node-script.ts'
import { startDcosServicesCommand } from '../../cluster/dcos/interrupted-swap.ts'
import { hasInstalled, type NodeStatus } from '../../cluster/dcos/node.ts'
import { fetchNodeStatus, runAsRootOnNode } from '../../cluster/discovery/nodes/node.ts'
import { StepInDoubtError } from '../../engine/errors.ts'
import type { StepContext } from '../../engine/ports.ts'
import type { PinnedUpgradeScript } from '../../plan/actions/upgrade.ts'

const upgradeScript = readScript(import.meta, 'scripts/upgrade.sh')
const repairScript = withVariables(readScript(import.meta, 'scripts/repair.sh'), {
  startServicesScript: startDcosServicesCommand,
})

/**
 * pkgpanda prints this for each unit that is new, and then stays silent for long (dcos/dcos pkgpanda/__init__.py,
 * remove_unit_files). Shown as the step's progress, it reads like a failure.
 */
const harmlessLine = /^dcos-\S+ not found$/

export const upgradeNodeHandler: ActionHandler<'upgrade-node'> = {
  async probe({ node, script: scriptPin }, ctx, stepContext) {
    const upgradeScriptState = await probeNodeScriptState(ctx, node, stepContext)
    if (upgradeScriptState.state === 'running') return 'under-way'
    if (upgradeScriptState.state === 'unclear') return upgradeScriptState
    const status = await fetchNodeStatus(ctx, node)
    if (status.brokenSwap) return { unclear: formatInterruptedInstall(node, status.brokenSwap), canRepair: true }
    // A reboot finishes an interrupted installation, but doesn't start the services.
    if (isInstalled(status, scriptPin)) return status.isStopped ? 'absent' : 'in-place'
    if (status.version === scriptPin.from) return 'absent'
    return {
      unclear: `${node} runs ${status.version ?? 'an unknown version'}, neither ${scriptPin.from} nor ${scriptPin.to}`,
    }
  },

  async perform(action, ctx, stepContext) {
    const { node, role, script } = action
    if ((await probeNodeScriptState(ctx, node, stepContext)).state !== 'running') {
      const statusBeforeScript = await fetchNodeStatus(ctx, node)
      if (statusBeforeScript.brokenSwap && !stepContext.mayRepair)
        throw new StepInDoubtError(formatInterruptedInstall(node, statusBeforeScript.brokenSwap), { canRepair: true })
      if (!statusBeforeScript.brokenSwap && isInstalled(statusBeforeScript, script) && statusBeforeScript.isStopped) {
        await startStoppedServices(ctx, node)
        return `${node} runs ${script.to}; its services were stopped, and were started`
      }
    }
    const scriptLabel = 'upgrade script'
    const scriptVariables = { base: dcosctlDataDirOnNode, role, ...getDownloadVariables(script) }
    const scriptText = withVariables(stepContext.mayRepair ? repairScript : upgradeScript, scriptVariables)
    const log: typeof stepContext.log = (line, level) => {
      if (!harmlessLine.test(String(line))) stepContext.log(line, level)
    }
    const nodeScript = { node, script: scriptText, label: scriptLabel }
    const result = await runOrReattachNodeScript(ctx, nodeScript, { ...stepContext, log })
    const wasScriptLost = result.state === 'lost'
    const status = await (wasScriptLost ? waitForBootRecovery(ctx, node, stepContext) : fetchNodeStatus(ctx, node))
    if (status.brokenSwap) {
      const failureNote = stepContext.mayRepair ? `. The repair did not succeed.${formatLastScriptOutput(result)}` : ''
      throw new StepInDoubtError(formatInterruptedInstall(node, status.brokenSwap) + failureNote, { canRepair: true })
    }
    if (wasScriptLost && isInstalled(status, script) && status.isStopped) await startStoppedServices(ctx, node)
    const runningVersionMessage = `${node} runs ${status.version ?? 'an unknown version'}`
    const isUpgradedNow = isInstalled(status, script)
    if (result.state === 'ended' && result.exit === 0 && isUpgradedNow) return runningVersionMessage
    if (wasScriptLost && isUpgradedNow) return `${runningVersionMessage}; its script was interrupted: ${result.reason}`
    const missingConfigSuffix = status.version === script.to && !isUpgradedNow ? ' without the new configuration' : ''
    throw new OperationError(
      `${describeScriptFailure(scriptLabel, result)}, and ${runningVersionMessage}${missingConfigSuffix}.${formatLastScriptOutput(result)}`,
    )
  },
}

const isInstalled = (nodeStatus: NodeStatus, { to, packages: packagesHash }: PinnedUpgradeScript): boolean =>
  hasInstalled(nodeStatus, { version: to, packages: packagesHash })

/** Starts the services that pkgpanda stopped. Its recovery at boot doesn't start them. */
export const startStoppedServices = (ctx: ClusterContext, node: string): Promise<string> =>
  runAsRootOnNode(ctx, node, startDcosServicesCommand, { purpose: 'starting its services', timeoutMs: 60_000 })

/**
 * How long to wait for a rebooted node to complete an interrupted installation. DC/OS does that at boot, if no package
 * was moved yet.
 */
const setupTimeoutMs = 120_000
const setupPollIntervalMs = 1_000

/** Waits for an interrupted installation to be completed, but not forever. */
async function waitForBootRecovery(
  ctx: ClusterContext,
  node: string,
  { signal, log }: StepContext,
): Promise<NodeStatus> {
  const isSettled = (status: NodeStatus) => !status.brokenSwap
  const firstStatus = await fetchNodeStatus(ctx, node)
  if (isSettled(firstStatus)) return firstStatus
  const seconds = setupTimeoutMs / 1000
  log(`the script was interrupted; waiting up to ${seconds} s for the boot to finish the installation`, 'warning')
  return pollUntil(seconds, () => fetchNodeStatus(ctx, node), isSettled, { intervalMs: setupPollIntervalMs, signal })
}

const formatInterruptedInstall = (node: string, brokenSwapSymptom: string): string =>
  `the installation of packages was interrupted on ${node} (${brokenSwapSymptom}), and its services are stopped. dcosctl can repair it`

/** Returns the variables of cluster/dcos/scripts/node-upgrade-script.sh. */
export const getDownloadVariables = ({ url, sha256 }: PinnedUpgradeScript): ScriptVariables => ({
  scriptUrl: url,
  shownScriptUrl: redactUrl(url),
  sha256,
})
