// What `dcosctl status` suggests to type next, the most urgent first. Pure.
import { listAll } from '../cluster/list-some.ts'
import { logsOf, units, whyNoMarathon } from '../dcos/units.ts'
import { previousRuns } from '../formats/cron-expression.ts'
import { restoreAllLogs } from '../survey/lost-logs.ts'
import { howToNameStore } from '../world/open-store.ts'
import { type Agents, type Answer, type Apps, type ClusterStatus, knownNow } from './cluster-status.ts'

interface Seen extends Omit<ClusterStatus, 'next' | 'agents' | 'apps'> {
  readonly agents: Answer<Pick<Agents, 'active' | 'inactive' | 'unreachable' | 'refused'>>
  readonly apps: Answer<Pick<Apps, 'all' | 'unhealthy'>>
}

interface Here {
  readonly host: string
  readonly hasStore: boolean
  /** The schedule of backups in the cluster file. */
  readonly cron: string | undefined
}

/** @param lock what to do about an inactive run that holds the lock; it comes first */
export function whatNext(seen: Seen, lock: readonly string[], here: Here, now: Date): readonly string[] {
  // A run stops services itself: wait for its end.
  if ('value' in seen.lock && seen.lock.value !== null) return lock
  if (seen.lostLogs.length > 0) return [restoreAllLogs]
  const idle = seen.masters.flatMap(({ name, marathon }) => ('trouble' in marathon && marathon.isDown ? [name] : []))
  // That explains why nobody lists the apps.
  const hasNoMarathon = idle.length === seen.masters.length
  if (isUnhealthy(seen) || ('trouble' in seen.apps && !hasNoMarathon)) return ['find out what is wrong:  dcosctl check']
  if (hasNoMarathon) return [whyNoMarathon]
  if (isHalfUpgraded(seen)) return ['masters run different versions; finish the upgrade:  dcosctl upgrade']
  if (idle.length > 0) return [`see why Marathon does not run there:  ${logsOf('marathon', ...idle)}`]
  const restore = lostApps(seen)
  // A backup taken now would become the newest one, without those apps.
  return restore.length > 0 ? restore : backups(seen, here, now)
}

/** `check` explains the details. */
function isUnhealthy({ masters, agents }: Seen): boolean {
  const asked = [...masters.flatMap(({ version, zookeeper, mesos }) => [version, zookeeper, mesos]), agents]
  const notRecovered = masters.some(({ mesos }) => knownNow(mesos)?.includes('not recovered'))
  const { inactive = [], unreachable = [], refused = [] } = knownNow(agents) ?? {}
  const isAway = inactive.length + refused.length > 0 || unreachable.some(({ deactivated }) => !deactivated)
  return notRecovered || isAway || asked.some(answer => 'trouble' in answer)
}

function isHalfUpgraded({ masters }: Seen): boolean {
  const versions = masters.flatMap(({ version }) => knownNow(version) ?? [])
  return new Set(versions.filter(version => version !== 'unknown')).size > 1
}

function lostApps({ masters, apps, backup }: Seen): readonly string[] {
  const then = 'value' in backup ? backup.value.apps : null
  if (!then || !('value' in apps) || apps.value.all >= then.count) return []
  const restore = `dcosctl restore ${then.backup} --only`
  if (apps.value.all > 0)
    return [`the newest backup has ${then.count} apps; restore what is missing:  ${restore} marathon`]
  // New apps would run beside the old tasks. With its old znodes Marathon continues with those.
  const all = listAll(masters.map(({ name }) => name))
  return [
    `on ${all}, stop Marathon, which has lost its ${then.count} apps:  sudo systemctl stop ${units.marathon}`,
    `then restore its znodes:  ${restore} path:/marathon --how overwrite`,
    `then on ${all}:  sudo systemctl start ${units.marathon}`,
  ]
}

function backups({ backup, nightly }: Seen, { cron, host, hasStore }: Here, now: Date): readonly string[] {
  if ('trouble' in backup) return hasStore ? ['see what to do about the backups:  dcosctl backup list'] : howToNameStore
  const { newest, passedOver } = backup.value
  if (!newest || Date.parse(newest.finished) < secondLast(cron, now).getTime()) {
    const there = newest && newest.host !== host ? `on ${newest.host}, ` : ''
    return [
      'take a backup:  dcosctl backup',
      there === '' && knownNow(nightly) === null
        ? `then take one every night:  sudo dcosctl backup schedule --cron '${cron ?? '0 2 * * *'}'`
        : `then ${there}see why none was taken at night:  dcosctl backup schedule show`,
    ]
  }
  const hasProblem = 'value' in nightly && nightly.value && nightly.value.problems.length > 0
  return [
    ...(newest.isOutdated ? ["take a new backup; older ones can't restore everything:  dcosctl backup"] : []),
    ...(passedOver.length > 0 ? ['see why newer backups are not usable:  dcosctl backup list'] : []),
    ...(hasProblem ? ['see what is wrong with the schedule:  dcosctl backup schedule show'] : []),
  ]
}

const twoDays = 2 * 24 * 3600 * 1000

/** An upgrade may cause one night to be skipped; two are a problem. */
function secondLast(cron: string | undefined, now: Date): Date {
  const due = cron === undefined ? undefined : previousRuns({ text: cron }, 2, now).at(-1)
  return due ?? new Date(now.getTime() - twoDays)
}
