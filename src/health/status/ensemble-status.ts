// Collects what `dcosctl status` shows for a ZooKeeper ensemble. If one part fails, the others still appear.

import type { ClusterContext } from '../../cluster/context/cluster-context.ts'
import { listMastersWithShell } from '../../cluster/context/kind.ts'
import { findRunningSteps, listMembersThatRunSteps } from '../../cluster/discovery/nodes/running-steps.ts'
import { enableLongerResponseCaching } from '../../cluster/discovery/request-cache.ts'
import { fetchMemberFault } from '../../cluster/discovery/zookeeper/ensemble.ts'
import { fetchZookeeperStateEvenIfReadOnly } from '../../cluster/discovery/zookeeper/zookeeper-server.ts'
import { formatHex } from '../../formats/zookeeper/damage.ts'
import { collectNodeEvidence } from '../causes/collect-evidence.ts'
import { fullDiagnosis, startChecksForDiagnosis } from '../causes/complete-diagnosis.ts'
import { diagnoseEnsemble } from '../causes/diagnose.ts'
import { listSuggestedCommandsForCauses } from '../causes/format-causes.ts'
import { mapQueryResult, QueryCache, shortMaxAgeMs } from './cached-query.ts'
import { type ClusterStatus, getQueryValueIfAnswered, type QueryResult } from './cluster-status.ts'
import { awaitFields, queryCommonFacts } from './facts.ts'
import { listStoreProblems } from './store-status.ts'

interface MemberRow {
  readonly name: string
  readonly address: string
  readonly server: QueryResult<{ readonly mode: string; readonly zxid: string; readonly version: string | null }>
}

export interface EnsembleStatus extends Omit<ClusterStatus, 'masters' | 'lostLogs' | 'agents' | 'apps'> {
  readonly kind: 'zookeeper'
  readonly members: readonly MemberRow[]
}

export async function getEnsembleStatus(
  ctx: ClusterContext,
  now = new Date(),
  { query = new QueryCache().startRound(now), ...options } = fullDiagnosis,
): Promise<EnsembleStatus> {
  enableLongerResponseCaching(ctx)
  const completeDiagnosis = startChecksForDiagnosis(ctx, query, diagnoseEnsemble, options)
  const queryMember = ({ name, address }: Pick<MemberRow, 'name' | 'address'>) =>
    awaitFields({
      name,
      address,
      server: query(`zookeeper ${name}`, () => fetchZookeeperStateEvenIfReadOnly(ctx, name)),
      fault: query(`fault ${name}`, () => fetchMemberFault(ctx, name), shortMaxAgeMs).then(getQueryValueIfAnswered),
      host:
        listMastersWithShell(ctx).includes(name) &&
        query(`evidence ${name}`, () => collectNodeEvidence(ctx, name), shortMaxAgeMs),
    })
  // Each member is asked separately, so that a hung one doesn't hide the others.
  const queryStepsOn = (name: string) => query(`steps ${name}`, () => findRunningSteps(ctx, [name]), shortMaxAgeMs)
  const { rows, steps, compared, lock, backup, losses, stores, nightly } = await awaitFields({
    rows: Promise.all(ctx.file.masters.map(queryMember)),
    steps: Promise.all(listMembersThatRunSteps(ctx).map(queryStepsOn)),
    ...queryCommonFacts(ctx, query, Promise.resolve([])),
  })
  const liveServerStates = rows.flatMap(({ server }) => getQueryValueIfAnswered(server) ?? [])
  const { run, activeRunName } = getQueryValueIfAnswered(lock) ?? {}
  const diagnosis = await completeDiagnosis({
    masters: rows.map(({ name, server }) => ({ name, zookeeper: mapQueryResult(server, ({ mode }) => mode) })),
    nodes: new Map(rows.flatMap(({ name, host }) => (host ? [[name, host]] : []))),
    memberFaults: ctx.file.members && new Map(rows.flatMap(({ name, fault }) => (fault ? [[name, fault]] : []))),
    losses,
    hasBackupStore: ctx.file.store !== undefined,
    backup,
    memberComparison: compared,
    run,
    activeRunName,
    steps: steps.flatMap(oneMemberResult => getQueryValueIfAnswered(oneMemberResult)?.steps ?? []),
    now,
  })
  const backupSuggestions = [
    ...listStoreProblems(stores).flatMap(storeProblem => storeProblem.suggestions),
    ...(getQueryValueIfAnswered(nightly)?.next ?? []),
  ]
  return {
    kind: 'zookeeper',
    cluster: ctx.file.cluster,
    members: rows.map(({ name, address, server }) => ({
      name,
      address,
      server: mapQueryResult(server, ({ mode, zxid, version = null }) => ({ mode, zxid: formatHex(zxid), version })),
    })),
    lock: mapQueryResult(lock, lockSummary => lockSummary?.message ?? null),
    backup,
    stores,
    nightly,
    ...diagnosis,
    next: [
      ...listSuggestedCommandsForCauses(diagnosis.causes),
      ...(liveServerStates.length === rows.length && !run ? backupSuggestions : []),
    ],
  }
}
