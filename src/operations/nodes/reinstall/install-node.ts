// Moves the old DC/OS of a node aside, and runs the vendor's dcos_install.sh.
import { Failed } from '../../../base/errors.ts'
import { rootFolderFunctions } from '../../../clients/ssh/other-user.ts'
import { quote } from '../../../clients/ssh/quote.ts'
import { nodeBase } from '../../../clients/ssh/step-name.ts'
import type { Does } from '../../../cluster/context/does.ts'
import { lastLines, lookAtScript, sayEnd, scriptEnd } from '../../../cluster/context/node-script.ts'
import type { World } from '../../../cluster/context/world.ts'
import { installCommands, keptIn } from '../../../cluster/dcos/install-script.ts'
import { askNode } from '../../../cluster/discovery/node.ts'
import type { ActionOf } from '../../../plan/actions.ts'
import { recheckConfiguration } from './same-configuration.ts'

type Install = ActionOf<'install-node'>

export const installNode: Does<'install-node'> = {
  // Only this run's own installation counts, because broken packages may have the right version.
  async look(action, world, context) {
    const step = await lookAtScript(world, action.node, context)
    if (step.state === 'running') return 'under-way'
    if (step.state === 'unclear') return step
    return step.state === 'ended' && step.exit === 0 && (await isInstalled(world, action)) ? 'in-place' : 'absent'
  },

  /** A retry is safe: it moves aside whatever the previous attempt left. */
  async perform(action, world, context) {
    const { node, version } = action
    const says = 'install script'
    const { state } = await lookAtScript(world, node, context)
    if (state === 'absent' || state === 'claimed') await recheckConfiguration(world, action)
    const script = installScript(action, `${keptIn}/${context.run}.${context.attempt}`)
    const ended = await scriptEnd(world, { node, script, says }, context)
    if (ended.state !== 'ended' || ended.exit !== 0) throw new Failed(`${sayEnd(says, ended)}.${lastLines(ended)}`)
    if (await isInstalled(world, action)) return `${node} runs ${version}`
    throw new Failed(`${sayEnd(says, ended)}, but ${node} does not have all of DC/OS ${version}.${lastLines(ended)}`)
  },
}

async function isInstalled(world: World, { node, version }: Install): Promise<boolean> {
  const status = await askNode(world, node)
  return status.version === version && !status.brokenSwap
}

export const installScript = ({ role, url, sha256, resolvers }: Install, kept: string): string => `set -eu
umask 022
${rootFolderFunctions}
kept=${quote(kept)} role=${quote(role)} url=${quote(url)} sha256=${quote(sha256)} resolvers=${quote(resolvers.join(' '))}
folder=$(mktemp -d ${nodeBase}/script.XXXXXX)
trap 'rm -rf "$folder"' EXIT
${installCommands}`
