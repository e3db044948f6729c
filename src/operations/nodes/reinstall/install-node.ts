// Moves the old DC/OS of a node aside, and runs the vendor's dcos_install.sh.

import { OperationError } from '../../../base/errors.ts'
import { dcosctlDataDirOnNode } from '../../../base/node-data-dir.ts'
import { withVariables } from '../../../base/shell/script.ts'
import type { ActionHandler } from '../../../cluster/context/action-handler.ts'
import type { ClusterContext } from '../../../cluster/context/cluster-context.ts'
import {
  describeScriptFailure,
  formatLastScriptOutput,
  probeNodeScript,
  probeNodeScriptState,
  runOrReattachNodeScript,
} from '../../../cluster/context/node-script.ts'
import { installDcosScript, oldInstallDir } from '../../../cluster/dcos/install-script.ts'
import { fetchNodeStatus } from '../../../cluster/discovery/node.ts'
import type { ActionOf } from '../../../plan/actions.ts'
import { recheckInstallerMatchesMasters } from './same-configuration.ts'

type Install = ActionOf<'install-node'>

export const installNodeHandler: ActionHandler<'install-node'> = {
  // Checks whether this run has installed DC/OS on the node. The version alone proves nothing, because broken packages
  // may have the right one.
  async probe(action, ctx, stepContext) {
    const probed = await probeNodeScript(action, ctx, stepContext)
    return probed === 'in-place' && !(await isInstalled(ctx, action)) ? 'absent' : probed
  },

  /** Runs the install script on the node. A retry is safe: it moves aside whatever the previous attempt left. */
  async perform(action, ctx, stepContext) {
    const { node, version } = action
    const says = 'install script'
    const { state } = await probeNodeScriptState(ctx, node, stepContext)
    if (!action.inRecovery && (state === 'absent' || state === 'claimed'))
      await recheckInstallerMatchesMasters(ctx, action)
    const script = buildInstallScript(action, `${oldInstallDir}/${stepContext.run}.${stepContext.attempt}`)
    const ended = await runOrReattachNodeScript(ctx, { node, script, says }, stepContext)
    if (ended.state !== 'ended' || ended.exit !== 0)
      throw new OperationError(`${describeScriptFailure(says, ended)}.${formatLastScriptOutput(ended)}`)
    if (await isInstalled(ctx, action)) return `${node} runs ${version}`
    throw new OperationError(
      `${describeScriptFailure(says, ended)}, but ${node} does not have all of DC/OS ${version}.${formatLastScriptOutput(ended)}`,
    )
  },
}

async function isInstalled(ctx: ClusterContext, { node, version }: Install): Promise<boolean> {
  const status = await fetchNodeStatus(ctx, node)
  return status.version === version && !status.brokenSwap
}

export const buildInstallScript = ({ role, url, sha256, resolvers }: Install, kept: string): string =>
  withVariables(installDcosScript, {
    base: dcosctlDataDirOnNode,
    kept,
    role,
    url,
    sha256,
    resolvers: resolvers.join(' '),
  })
