// Collects what the cluster file adds to the plan of a rollout of DC/OS, and what its run begins to watch.

import type { RolloutSettings } from '../../../runbooks/rollout.ts'
import { type AgentStatus, isAgentDeactivated } from '../../plan/facts/agent-status.ts'
import { findBottleneck, type ServicesView } from '../../plan/facts/may-go-down.ts'
import { followTasks, getServiceKey, listCrashingServices } from '../../plan/facts/task-ledger.ts'
import { copyMemory, type RunMemory } from '../../plan/memory.ts'
import type { NodeName } from '../../plan/types.ts'
import type { ClusterContext } from '../context/cluster-context.ts'
import { getLedgerSettings } from './marathon/ledger-settings.ts'
import { tryReadinessChecks } from './marathon/readiness.ts'
import { fetchTaskSnapshot } from './marathon/task-snapshot.ts'
import { discoverZones } from './mesos/zones.ts'

export interface FirstLook extends ServicesView {
  /** In seconds since 1970. */
  readonly now: number
  readonly drainedNodes: ReadonlySet<NodeName>
  /** By app, whether a running instance passes its readiness checks. Undefined if none was asked yet. */
  readonly askableApps?: ReadonlyMap<string, boolean>
}

/** Returns the services, and the ledger with which a run would begin. */
export async function discoverServices(ctx: ClusterContext): Promise<FirstLook> {
  const snapshot = await fetchTaskSnapshot(ctx)
  const no = () => false
  const rules = { ...getLedgerSettings(ctx.file), isAccepted: no, isTouched: no, isOpen: no, isExcused: no }
  const known: RunMemory = { ...copyMemory(), apps: new Map(snapshot.instancesByApp.keys().map(id => [id, 'present'])) }
  const { services, now, drainedNodes } = snapshot
  return { ...followTasks(known, snapshot, rules), services, now, drainedNodes }
}

/**
 * @param agents those that go down zone by zone
 * @throws as `discoverZones`
 */
export async function discoverRolloutSettings(
  ctx: ClusterContext,
  agents: readonly { readonly name: NodeName; readonly state: AgentStatus }[],
  { look, endsTasks = false }: { readonly look?: FirstLook | undefined; readonly endsTasks?: boolean } = {},
): Promise<RolloutSettings> {
  const [{ services, ledger }, zones] = await Promise.all([look ?? discoverServices(ctx), discoverZones(ctx, agents)])
  const { frameworks = {}, ignoredGroups = [] } = ctx.file.upgrade
  const tasksByApp = Map.groupBy(ledger.tasks.values(), ({ service, isApp }) => isApp && service)
  const wanted = [...services.values()].filter(({ kind, isIgnored }) => kind !== 'framework' && !isIgnored)
  const crashing = listCrashingServices(ledger)
  // Work on an agent that is meant to keep its tasks may still end them.
  const askableApps = look?.askableApps ?? (await tryReadinessChecks(ctx, agents.length > 0 ? wanted : []))
  const apps = wanted.map(({ name: id, wantedCount: instances, version = '' }) => {
    const tasks = tasksByApp.get(id) ?? []
    const volumes = tasks.flatMap(({ holds, node }) => (holds === 'volume' ? node : []))
    const hasCrashed = crashing.has(getServiceKey({ service: id, isApp: true }))
    const isAskable = askableApps.get(id)
    const isStable = tasks.length === instances && !hasCrashed
    return {
      id,
      instances,
      serving: tasks.length,
      ...(volumes.length > 0 && { volumes }),
      ...(isStable ? { stableVersion: version } : { unstable: { version, hasCrashed } }),
      ...(isAskable !== undefined && { isAskable }),
    }
  })
  const drainedAgents = agents.filter(isAgentDeactivated).map(({ name }) => name)
  const bottleneck = findBottleneck(services, new Set(agents.map(({ name }) => name)), endsTasks)
  return { hooks: ctx.file.hooks, zones, bottleneck, drainedAgents, watched: { apps, frameworks, ignoredGroups } }
}
