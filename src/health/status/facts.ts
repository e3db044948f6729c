// The facts that `dcosctl status` needs of every kind of cluster.

import { getStoreHealthStatuses } from '../../backup/copy/store-states.ts'
import { findLiveLosses } from '../../backup/read/open-losses.ts'
import { type ClusterContext, listMasterNames } from '../../cluster/context/cluster-context.ts'
import { compareMemberZnodeCounts } from '../../cluster/discovery/zookeeper/compare-members.ts'
import { getBackupStatus, getLocalScheduleStatus } from './backup-status.ts'
import { longMaxAgeMs, type Query, shortMaxAgeMs } from './cached-query.ts'
import { getQueryValueIfAnswered } from './cluster-status.ts'
import { getLockSummary } from './parts.ts'

/** @param dcosVersions the DC/OS versions of the masters, which decide what a backup can restore */
export function queryCommonFacts(ctx: ClusterContext, query: Query, dcosVersions: Promise<readonly string[]>) {
  const backup = query('backup', () => getBackupStatus(ctx, dcosVersions), longMaxAgeMs)
  const compareWithBackups = async () => findLiveLosses(ctx, getQueryValueIfAnswered(await backup)?.normal)
  return {
    compared: query('compared', () => compareMemberZnodeCounts(ctx, listMasterNames(ctx))).then(
      getQueryValueIfAnswered,
    ),
    lock: query('lock', () => getLockSummary(ctx), shortMaxAgeMs),
    backup,
    losses: query('losses', compareWithBackups, shortMaxAgeMs).then(getQueryValueIfAnswered),
    stores: query('stores', () => getStoreHealthStatuses(ctx), longMaxAgeMs),
    nightly: query('nightly', () => getLocalScheduleStatus(ctx.file), longMaxAgeMs),
  }
}

/** Like `Promise.all`, for the fields of an object. */
export async function awaitFields<T extends object>(fields: T): Promise<{ [K in keyof T]: Awaited<T[K]> }> {
  const resolvedEntries = await Promise.all(Object.entries(fields).map(async ([name, value]) => [name, await value]))
  return Object.fromEntries(resolvedEntries)
}
