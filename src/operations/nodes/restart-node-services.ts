// Restarts the DC/OS services of one node, as a step that outlives the connection.

import { OperationError } from '../../base/errors.ts'
import type { ActionHandler } from '../../cluster/context/action-handler.ts'
import {
  describeScriptFailure,
  formatLastScriptOutput,
  probeNodeScriptState,
  runOrReattachNodeScript,
} from '../../cluster/context/node-script.ts'
import { dcosUnits } from '../../cluster/dcos/units.ts'
import type { NodeService } from '../../plan/actions.ts'

export const restartNodeServicesHandler: ActionHandler<'restart-node'> = {
  async probe({ node }, ctx, stepContext) {
    const step = await probeNodeScriptState(ctx, node, stepContext)
    if (step.state === 'running') return 'under-way'
    if (step.state === 'unclear') return step
    return step.state === 'ended' && step.exit === 0 ? 'in-place' : 'absent'
  },

  /**
   * Runs the restart script on the node. An interrupted restart counts as a failed attempt; the next attempt starts
   * everything that it had stopped.
   */
  async perform({ node, service }, ctx, stepContext) {
    const says = 'restart script'
    const ended = await runOrReattachNodeScript(
      ctx,
      { node, script: service ? buildRestartServiceScript(service) : restartScript, says },
      stepContext,
    )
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

/**
 * Returns the script that restarts one service, but only if its unit is running, because a restore may have stopped it
 * on purpose. The first start may fail, because DC/OS services wait for each other by failing.
 */
const buildRestartServiceScript = (service: NodeService): string => `for unit in ${unitsByService[service]}; do
  case $(systemctl show -p ActiveState $unit) in *=active | *=activating) systemctl restart $unit; exit 0 ;; esac
done
echo 'it is stopped, and does not hang'
exit 1`

/**
 * The script that restarts all permanent DC/OS services of a node. `dcos.target.wants` links the services that a node
 * runs (dcos/dcos). Permanent ones have `Restart=always`; those started by timers don't. A single `systemctl restart`
 * hands the job to systemd, which restarts whatever it stops even if this script dies. That command fails, because the
 * services wait for each other by failing (`ExecStartPre=ping leader.mesos`) until systemd has retried often enough. So
 * the script only checks that systemd keeps trying; the gates check that all services end up running.
 */
const restartScript = `set -eu
units=''
for link in /etc/systemd/system/dcos.target.wants/*.service; do
  unit=\${link##*/}
  [ "$(systemctl show -p Restart "$unit")" != Restart=always ] || units="$units $unit"
done
[ -n "$units" ] || { echo 'there are no DC/OS services to restart'; exit 1; }
echo "restarting$units"
said=$(systemctl restart $units 2>&1) && exit
# Between two starts, a service is inactive for a moment.
for try in 1 2 3 4 5 6 7 8 9 10; do
  down=''
  for unit in $units; do
    state=$(systemctl show -p ActiveState "$unit")
    case $state in *=active | *=activating | *=reloading) ;; *) down="$down $unit (\${state#*=})" ;; esac
  done
  [ -n "$down" ] || { echo 'systemd goes on starting those that wait for others'; exit 0; }
  sleep 1
done
printf '%s\\n' "$said" "not started:$down"
exit 1`
