// Upgrades one node with DC/OS' own upgrade script.
// Exit 0 of that script proves nothing, because its checks are broken since 1.12 (dcos/dcos). So
// look at the version file; gates check the rest.

import { setTimeout as wait } from 'node:timers/promises'
import { Failed } from '../../base/errors.ts'
import { nodeBase } from '../../clients/ssh/step-name.ts'
import type { Does } from '../../cluster/context/does.ts'
import { lastLines, lookAtScript, sayEnd, scriptEnd } from '../../cluster/context/node-script.ts'
import type { World } from '../../cluster/context/world.ts'
import { startServices, swapFunctions } from '../../cluster/dcos/interrupted-swap.ts'
import type { NodeStatus } from '../../cluster/dcos/node.ts'
import { beforeAgentUpgrade } from '../../cluster/dcos/upgrade-script.ts'
import { askAsRoot, askNode } from '../../cluster/discovery/node.ts'
import { InDoubt } from '../../engine/errors.ts'
import type { StepContext } from '../../engine/ports.ts'
import type { ActionOf, Role } from '../../plan/actions.ts'
import { downloadedScript, downloadScript } from './download-script.ts'

export const upgradeNode: Does<'upgrade-node'> = {
  async look({ node, script }, world, context) {
    const step = await lookAtScript(world, node, context)
    if (step.state === 'running') return 'under-way'
    if (step.state === 'unclear') return step
    const said = await askNode(world, node)
    if (said.brokenSwap) return { unclear: brokenSwap(node, said.brokenSwap), canRepair: true }
    // A reboot finishes an interrupted installation, but doesn't start the services.
    if (isInstalled(said, script)) return said.isStopped ? 'absent' : 'in-place'
    if (said.version === script.from) return 'absent'
    return { unclear: `${node} runs ${said.version ?? 'an unknown version'}, neither ${script.from} nor ${script.to}` }
  },

  async perform(action, world, context) {
    const { node, role, script } = action
    if ((await lookAtScript(world, node, context)).state !== 'running') {
      const before = await askNode(world, node)
      if (before.brokenSwap && !context.repairs)
        throw new InDoubt(brokenSwap(node, before.brokenSwap), { canRepair: true })
      if (!before.brokenSwap && isInstalled(before, script) && before.isStopped) {
        await startAgain(world, node)
        return `${node} runs ${script.to}; its services were stopped, and were started`
      }
    }
    const says = 'upgrade script'
    const text = context.repairs ? repairScript(role, script) : nodeScript(role, script)
    const ended = await scriptEnd(world, { node, script: text, says }, context)
    const wasCutOff = ended.state === 'lost'
    const said = await (wasCutOff ? afterBoot(world, node, context) : askNode(world, node))
    if (said.brokenSwap) {
      const why = context.repairs ? `. The repair did not succeed.${lastLines(ended)}` : ''
      throw new InDoubt(brokenSwap(node, said.brokenSwap) + why, { canRepair: true })
    }
    if (wasCutOff && isInstalled(said, script) && said.isStopped) await startAgain(world, node)
    const runs = `${node} runs ${said.version ?? 'an unknown version'}`
    const isThere = isInstalled(said, script)
    if (ended.state === 'ended' && ended.exit === 0 && isThere) return runs
    if (wasCutOff && isThere) return `${runs}; its script was interrupted: ${ended.why}`
    const lacks = said.version === script.to && !isThere ? ' without the new configuration' : ''
    throw new Failed(`${sayEnd(says, ended)}, and ${runs}${lacks}.${lastLines(ended)}`)
  },
}

const isInstalled = ({ version, packages }: NodeStatus, script: ActionOf<'upgrade-node'>['script']): boolean =>
  version === script.to && (script.packages === undefined || packages === script.packages)

/** Starts the services that pkgpanda stopped. Its recovery at boot doesn't start them. */
const startAgain = (world: World, node: string): Promise<string> =>
  askAsRoot(world, node, startServices, { purpose: 'starting its services', timeoutMs: 60_000 })

/** DC/OS completes an interrupted installation when the node boots, if nothing was moved yet. */
const setupTimeoutMs = 120_000
const setupPollIntervalMs = 1_000

/** Waits for an interrupted installation to be completed, but not forever. */
async function afterBoot(world: World, node: string, { signal, say }: StepContext): Promise<NodeStatus> {
  const begun = performance.now()
  let told = false
  for (;;) {
    const said = await askNode(world, node)
    if (!said.brokenSwap || performance.now() - begun > setupTimeoutMs) return said
    if (!told)
      say(
        `the script was interrupted; waiting up to ${setupTimeoutMs / 1000} s for the boot to finish the installation`,
      )
    told = true
    await wait(setupPollIntervalMs, undefined, { signal })
  }
}

const brokenSwap = (node: string, sign: string): string =>
  `the installation of packages was interrupted on ${node} (${sign}), and its services are stopped. dcosctl can repair it`

type Script = ActionOf<'upgrade-node'>['script']

/**
 * Returns the script that repairs an interrupted installation. If nothing was moved yet, it reruns the upgrade script
 * (pkgpanda starts over) without its checks, which would fail while the services are stopped. Otherwise it finishes the
 * remaining moves.
 */
const repairScript = (role: Role, script: Script): string => `${swapFunctions}
if isTorn && ! isUnmoved; then
  finishSwap && ${startServices}
  exit
fi
${nodeScript(role, script, '--skip-checks')}`

/** Returns the script that root runs on the node to download and run the upgrade script. */
function nodeScript(role: Role, script: Script, flags = ''): string {
  return `set -eu
umask 022
folder=$(mktemp -d ${nodeBase}/script.XXXXXX)
trap 'rm -rf "$folder"' EXIT${downloadScript(script)}
${role === 'agent' ? beforeAgentUpgrade : ''}bash ${downloadedScript} ${flags}
`
}
