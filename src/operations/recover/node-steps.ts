// The steps of a recovery that are one script on one node.
import { readScript, withVariables } from '../../base/shell/script.ts'
import { escapeUnitName } from '../../clients/ssh/step-name.ts'
import type { ActionHandler, ClusterContext } from '../../cluster/context/cluster-context.ts'
import { probeNodeScript, runNodeScriptOrThrow } from '../../cluster/context/node-script.ts'
import { clusterIdFile } from '../../cluster/dcos/master-files.ts'
import { getHoldFile } from '../../cluster/dcos/recovery-hold.ts'
import {
  defaultMesosMasterDataLocation,
  etcdDataLocation,
  iamDataLocation,
  zookeeperDataLocation,
} from '../../cluster/dcos/service-data.ts'
import { agentUnitsThatReadClusterId, dcosUnits, setupUnit } from '../../cluster/dcos/units.ts'
import { fetchNodeStatus } from '../../cluster/discovery/nodes/node.ts'
import type { EngineActionHandler } from '../../engine/ports.ts'
import { heldServices } from '../../plan/actions/recovery.ts'
import type { ActionOf } from '../../plan/actions.ts'
import type { ActionData, NodeName } from '../../plan/types.ts'

/** The script must be safe to repeat. Its last line of output is the step's evidence. */
export const handleWithNodeScript = <A extends ActionData & { readonly node: NodeName }>(
  buildScript: (action: A, ctx: ClusterContext, runId: string) => string | Promise<string>,
): EngineActionHandler<A, ClusterContext> => ({
  probe: probeNodeScript,

  async perform(action, ctx, stepContext) {
    const script = await buildScript(action, ctx, stepContext.run)
    const outputLines = await runNodeScriptOrThrow(ctx, { node: action.node, script, label: 'script' }, stepContext)
    return outputLines.at(-1) ?? 'done'
  },
})

export const buildHoldScript = ({ hadClusterId }: ActionOf<'hold-master'>, clusterId: string, runId: string): string =>
  withVariables(readScript(import.meta, 'scripts/hold.sh'), {
    clusterIdFile: `/${clusterIdFile}`,
    wanted: clusterId,
    planned: hadClusterId ?? '',
    run: runId,
    holds: heldServices.map(getHoldFile).join(' '),
    zookeeperHold: getHoldFile('zookeeper'),
    units: [...heldServices.map(heldService => `${dcosUnits[heldService]}.service`), setupUnit].join(' '),
  })

export const holdMasterHandler: ActionHandler<'hold-master'> = handleWithNodeScript((action, { file }, runId) =>
  buildHoldScript(action, file.cluster.id, runId),
)

export const buildReleaseScript = ({ services }: ActionOf<'release-services'>): string =>
  withVariables(readScript(import.meta, 'scripts/release.sh'), { holds: services.map(getHoldFile).join(' ') })

export const releaseServicesHandler: ActionHandler<'release-services'> = handleWithNodeScript(buildReleaseScript)

const databases = { iam: iamDataLocation, etcd: etcdDataLocation } as const

export const buildPrepareFoldersScript = ({ startsEmpty }: ActionOf<'prepare-data-folders'>, runId: string): string =>
  withVariables(readScript(import.meta, 'scripts/prepare-folders.sh'), {
    zookeeperUnit: zookeeperDataLocation.unit,
    zookeeperRoot: zookeeperDataLocation.root,
    mesosUnit: defaultMesosMasterDataLocation.unit,
    databases: startsEmpty.map(dbName => `${databases[dbName].unit}:${databases[dbName].root}`).join(' '),
    aside: `.dcosctl-restore-${escapeUnitName(runId)}`,
    moveAsideScript: readScript(import.meta, 'scripts/move-aside.sh'),
  })

export const prepareDataFoldersHandler: ActionHandler<'prepare-data-folders'> = handleWithNodeScript(
  (action, _, runId) => buildPrepareFoldersScript(action, runId),
)

const resetScriptHandler = handleWithNodeScript<ActionOf<'reset-cluster-id'>>((_, { file: clusterFile }, runId) =>
  withVariables(readScript(import.meta, 'scripts/reset-cluster-id.sh'), {
    clusterIdFile: `/${clusterIdFile}`,
    clusterId: clusterFile.cluster.id,
    run: runId,
    units: agentUnitsThatReadClusterId.join(' '),
  }),
)

export const resetClusterIdHandler: ActionHandler<'reset-cluster-id'> = {
  /** Asks the agent now, because it takes the temporary id whenever one of those units restarts. */
  async probe(action, ctx, stepContext) {
    const probeResult = await resetScriptHandler.probe(action, ctx, stepContext)
    if (probeResult !== 'absent') return probeResult
    const { clusterId: agentClusterId = ctx.file.cluster.id } = await fetchNodeStatus(ctx, action.node)
    return agentClusterId === ctx.file.cluster.id ? 'in-place' : 'absent'
  },
  perform: resetScriptHandler.perform,
}
