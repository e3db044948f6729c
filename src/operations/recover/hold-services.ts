// Stops DC/OS on a master and keeps it stopped, and lets its services start again.
import { readScript, withVariables } from '../../base/shell/script.ts'
import type { ActionHandler } from '../../cluster/context/action-handler.ts'
import { clusterIdFile } from '../../cluster/dcos/master-files.ts'
import { getHoldFile } from '../../cluster/dcos/recovery-hold.ts'
import { dcosUnits, setupUnit } from '../../cluster/dcos/units.ts'
import { type ActionOf, heldServices } from '../../plan/actions.ts'
import { createNodeScriptHandler } from './node-script-handler.ts'

export const buildHoldScript = ({ hadClusterId }: ActionOf<'hold-master'>, clusterId: string, run: string): string =>
  withVariables(readScript(import.meta, 'scripts/hold.sh'), {
    clusterIdFile: `/${clusterIdFile}`,
    wanted: clusterId,
    planned: hadClusterId ?? '',
    run,
    holds: heldServices.map(getHoldFile).join(' '),
    zookeeperHold: getHoldFile('zookeeper'),
    units: [...heldServices.map(service => `${dcosUnits[service]}.service`), setupUnit].join(' '),
  })

export const holdMasterHandler: ActionHandler<'hold-master'> = createNodeScriptHandler((action, { file }, run) =>
  buildHoldScript(action, file.cluster.id, run),
)

export const buildReleaseScript = ({ services }: ActionOf<'release-services'>): string =>
  withVariables(readScript(import.meta, 'scripts/release.sh'), { holds: services.map(getHoldFile).join(' ') })

export const releaseServicesHandler: ActionHandler<'release-services'> = createNodeScriptHandler(buildReleaseScript)
