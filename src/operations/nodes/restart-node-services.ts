// Restarts the DC/OS services of one node, as a step that outlives the connection.

import { OperationError } from '../../base/errors.ts'
import { readScript, withVariables } from '../../base/shell/script.ts'
import type { ActionHandler } from '../../cluster/context/action-handler.ts'
import {
  describeScriptFailure,
  formatLastScriptOutput,
  probeNodeScript,
  runOrReattachNodeScript,
} from '../../cluster/context/node-script.ts'
import { dcosUnits } from '../../cluster/dcos/units.ts'
import type { NodeService } from '../../plan/actions.ts'

const restartServiceScript = readScript(import.meta, 'scripts/restart-service.sh')
const restartAllScript = readScript(import.meta, 'scripts/restart-all-services.sh')

export const restartNodeServicesHandler: ActionHandler<'restart-node'> = {
  probe: probeNodeScript,

  /**
   * Runs the restart script on the node. An interrupted restart counts as a failed attempt; the next attempt starts
   * everything that it had stopped.
   */
  async perform({ node, service }, ctx, stepContext) {
    const says = 'restart script'
    const script = service ? withVariables(restartServiceScript, { units: unitsByService[service] }) : restartAllScript
    const ended = await runOrReattachNodeScript(ctx, { node, script, says }, stepContext)
    if (ended.state === 'ended' && ended.exit === 0)
      return service ? 'systemd has restarted it' : `the DC/OS services of ${node} were restarted`
    throw new OperationError(`${describeScriptFailure(says, ended)}.${formatLastScriptOutput(ended)}`)
  },
}

const unitsByService: Readonly<Record<NodeService, string>> = {
  zookeeper: dcosUnits.zookeeper,
  mesos: dcosUnits.mesosMaster,
  marathon: dcosUnits.marathon,
  agent: `${dcosUnits.agent} ${dcosUnits.publicAgent}`,
}
