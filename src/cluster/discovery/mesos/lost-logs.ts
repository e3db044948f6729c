// Finds masters whose replicated logs are empty and can't recover by themselves.
import { shell, suggest } from '../../../base/text/suggestion.ts'
import type { NodeName } from '../../../plan/types.ts'
import { type ClusterContext, listMasterNames } from '../../context/cluster-context.ts'
import { getMasterHealth } from './master-health.ts'

/**
 * Returns true if a majority of the masters has a complete replicated log, which Mesos needs to fill an empty one
 * (apache/mesos src/log/recover.cpp).
 */
export const canRecoverEmptyReplicatedLogs = (intactLogs: number, total: number): boolean => intactLogs > total / 2

/**
 * The uptime after which a master whose log has not recovered counts as stuck. On Mesos 1.12, recovery took 0.2 s after
 * a start with an intact log, and 0.8 s with an empty one.
 */
const recoveryTimeoutSeconds = 10

/**
 * Returns the masters whose replicated log can't recover, or none if a majority has a complete log. An unreachable
 * master is assumed to still have its log.
 */
export async function findMastersWithLostReplicatedLogs(ctx: ClusterContext): Promise<readonly NodeName[]> {
  const masterNames = listMasterNames(ctx)
  const nameIfStuckPerMaster = await Promise.all(
    masterNames.map(async masterName => {
      const health = await getMasterHealth(ctx, masterName).catch(() => undefined)
      return health && !health.recovered && health.uptimeSeconds >= recoveryTimeoutSeconds ? [masterName] : []
    }),
  )
  const lostMasters = nameIfStuckPerMaster.flat()
  return canRecoverEmptyReplicatedLogs(masterNames.length - lostMasters.length, masterNames.length) ? [] : lostMasters
}

export const describeLostReplicatedLogs = (mastersWithLostLogs: readonly NodeName[]): string =>
  `${mastersWithLostLogs.join(' and ')} ${mastersWithLostLogs.length === 1 ? 'has' : 'have'} no replicated log to recover from`

const restoreCommand = shell`dcosctl restore latest --only replicated-log`
export const restoreReplicatedLogsSuggestion = suggest`restore the logs of all masters:  ${restoreCommand}`
