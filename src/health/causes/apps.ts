// Causes in what Marathon runs.
import { listSome } from '../../cluster/list-some.ts'
import { asRootOn, units } from '../../dcos/units.ts'
import { knownNow } from '../cluster-status.ts'
import type { CauseRow } from './cause.ts'

export const appsLost: CauseRow = {
  id: 'apps-lost',
  find({ masters, apps, backup }) {
    const [now, then] = [knownNow(apps)?.all, knownNow(backup)?.apps]
    if (!then || now === undefined || now >= then.count) return []
    const says = `Marathon has ${now} of the ${then.count} apps that it had in backup ${then.backup}.`
    const restore = `dcosctl restore ${then.backup} --only`
    if (now > 0) return [{ says, next: [`restore what is missing:  ${restore} marathon`] }]
    // New apps would run beside the old tasks. With its old znodes Marathon continues with those.
    const all = masters.map(({ name }) => name)
    const next = [
      `stop Marathon:  ${asRootOn(all, `systemctl stop ${units.marathon}`)}`,
      `then restore its znodes:  ${restore} path:/marathon --how overwrite`,
      `then start it:  ${asRootOn(all, `systemctl start ${units.marathon}`)}`,
    ]
    return [{ says, next }]
  },
}

const appsUnhealthy: CauseRow = {
  id: 'apps-unhealthy',
  find({ apps, backup }) {
    const { unhealthy = [], deploying } = knownNow(apps) ?? {}
    const ids = unhealthy.filter(id => !deploying?.apps.includes(id))
    if (ids.length === 0) return []
    const newest = knownNow(backup)?.newest?.backup
    const next = [
      'see what they lack:  dcosctl check apps-healthy',
      ...(newest ? [`see what was changed since the last backup:  dcosctl apps diff ${newest}`] : []),
    ]
    return [{ says: `Instances of ${listSome(ids)} are missing or fail their health checks.`, next }]
  },
}

export const appCauses: readonly CauseRow[] = [appsLost, appsUnhealthy]
