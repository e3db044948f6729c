// Restarts the DC/OS services of one node, as a step that outlives the connection.

import { readScript, withVariables } from '../../base/shell/script.ts'
import type { ActionHandler } from '../../cluster/context/cluster-context.ts'
import { probeNodeScript, runNodeScriptOrThrow } from '../../cluster/context/node-script.ts'
import { dcosUnits } from '../../cluster/dcos/units.ts'
import type { NodeService } from '../../plan/actions/node.ts'

const restartServiceScript = readScript(import.meta, 'scripts/restart-service.sh')
const restartAllScript = readScript(import.meta, 'scripts/restart-all-services.sh')

export const restartNodeHandler: ActionHandler<'restart-node'> = {
  probe: probeNodeScript,

  /**
   * Runs the restart script on the node. An interrupted restart counts as a failed attempt; the next attempt starts
   * everything that it had stopped.
   */
  async perform({ node, service }, ctx, stepContext) {
    const script = service ? withVariables(restartServiceScript, { units: unitsByService[service] }) : restartAllScript
    await runNodeScriptOrThrow(ctx, { node, script, label: 'restart script' }, stepContext)
    return service ? 'systemd has restarted it' : `the DC/OS services of ${node} were restarted`
  },
}

const unitsByService: Readonly<Record<NodeService, string>> = {
  zookeeper: dcosUnits.zookeeper,
  mesos: dcosUnits.mesosMaster,
  marathon: dcosUnits.marathon,
  agent: `${dcosUnits.agent} ${dcosUnits.publicAgent}`,
}
