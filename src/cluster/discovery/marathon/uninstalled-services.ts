// Tells the uninstallation of a DC/OS service from the loss of its znodes.
import { fetchAppStatuses } from '../../../clients/marathon/marathon.ts'
import type { Census, StoredCensus } from '../../../store/census.ts'
import { countNow, isCounted } from '../../../store/unit-loss.ts'
import type { ClusterContext } from '../../context/cluster-context.ts'
import { normalizeServiceName, serviceZnodePrefix } from '../../dcos/service-name.ts'
import { findRegisteredFrameworks } from '../mesos/frameworks.ts'
import { findMarathonLeader } from './marathon.ts'

/** A scheduler may also be an app of another Marathon. Then only Mesos shows it. */
async function listRootsOfSchedulers(ctx: ClusterContext): Promise<ReadonlySet<string>> {
  const [apps, { otherFrameworks }] = await Promise.all([
    findMarathonLeader(ctx).then(({ marathon }) => fetchAppStatuses(marathon)),
    findRegisteredFrameworks(ctx),
  ])
  const names = [
    ...apps.flatMap(({ id, labels }) => [id, labels?.DCOS_SERVICE_NAME ?? id]),
    ...otherFrameworks.flatMap(({ name, canLaunchTasks }) => (canLaunchTasks ? name : [])),
  ]
  return new Set(names.map(name => serviceZnodePrefix + normalizeServiceName(name)))
}

/** Adds the services that have shrunk and have no scheduler any more. Without an answer, none is uninstalled. */
export async function addUninstalledServices(
  ctx: ClusterContext,
  now: Census,
  before: StoredCensus | undefined,
): Promise<Census> {
  const shrunk = (before?.units ?? [])
    .filter(unit => unit.path.startsWith(serviceZnodePrefix) && isCounted(now, unit))
    .filter(unit => countNow(now, unit) < unit.atLeast)
  if (shrunk.length === 0) return now

  const inUse = await listRootsOfSchedulers(ctx).catch(() => undefined)
  return inUse ? { ...now, uninstalled: shrunk.flatMap(({ path }) => (inUse.has(path) ? [] : path)) } : now
}
