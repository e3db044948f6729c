// Diagnosis rules for problems with Marathon apps, and for lost data.
import { listSome } from '../../base/text/list-some.ts'
import { quoteIfNeeded } from '../../clients/ssh/quote.ts'
import { asRootOn, units } from '../../cluster/dcos/units.ts'
import { knownNow } from '../cluster-status.ts'
import { describeZnodeLoss, znodesLostId } from '../znodes-lost.ts'
import { type CauseRow, type ClusterEvidence, type Found, sayMoment } from './cause.ts'

const appsLost: CauseRow = {
  id: 'apps-lost',
  find({ masters, apps, backup }) {
    const [now, then] = [knownNow(apps)?.all, knownNow(backup)?.apps]
    if (!then || now === undefined || now >= then.count) return []
    const says = `Marathon has ${now} of the ${then.count} apps that it had in backup ${then.backup}.`
    const restore = `dcosctl restore ${then.backup} --only`
    const { cannotRestore = [] } = then
    if (now > 0 || cannotRestore.includes('path')) {
      if (!cannotRestore.includes('marathon'))
        return [{ says, next: [`unless it was meant to go, restore what is missing:  ${restore} marathon`] }]
      const next = ['look for a backup that can, in each store:  dcosctl backup list']
      return [{ says: `${says} That backup can't restore them.`, next }]
    }
    // Restore Marathon's znodes so that it adopts the old tasks. Recreated apps would run beside them.
    const all = masters.map(({ name }) => name)
    const next = [
      `unless they were meant to go, stop Marathon:  ${asRootOn(all, `systemctl stop ${units.marathon}`)}`,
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
      ...(newest ? [`see what was changed, and when:  dcosctl backup diff ${newest}`] : []),
    ]
    return [{ says: `Instances of ${listSome(ids)} are missing or fail their health checks.`, next }]
  },
}

export const deploymentStuck: CauseRow = {
  id: 'deployment-stuck',
  find: ({ apps }) =>
    (knownNow(apps)?.stuck ?? []).map(({ id, since, apps: ids, why, lastGoodBackup: good }) => {
      const unhealthy = ids.filter(app => knownNow(apps)?.unhealthy.includes(app))
      const reason = why ?? (unhealthy.length > 0 && `instances of ${listSome(unhealthy)} are missing or unhealthy`)
      return {
        says: `The deployment of ${listSome(ids)} has been stuck since ${sayMoment(since)}${reason ? `: ${reason}` : ''}.${good ? ` The last backup before it is ${good}.` : ''}`,
        next: [
          ...(good ? [`see what was changed:  dcosctl apps diff ${good}`] : []),
          `roll it back:  dcosctl apps cancel ${quoteIfNeeded(id)}`,
          'then look again:  dcosctl status',
        ],
      }
    }),
}

export const znodesLost = {
  id: znodesLostId,
  find: ({ backup, znodes, zxid }: Pick<ClusterEvidence, 'backup' | 'znodes' | 'zxid'>): readonly Found[] =>
    describeZnodeLoss({ znodes, zxid }, knownNow(backup)?.newest),
} satisfies CauseRow

export const backupShrunk = {
  id: 'backup-shrunk',
  find({ backup }: Pick<ClusterEvidence, 'backup'>): readonly Found[] {
    const { shrunk } = knownNow(backup) ?? {}
    if (!shrunk) return []
    const says = `The newest backup may hold damage: it has ${shrunk.says}, the last one without it.`
    return [
      {
        says,
        next: [
          `see what is missing:  dcosctl backup diff ${shrunk.before}`,
          'then, when nothing is, take a backup:  dcosctl backup',
        ],
      },
    ]
  },
} satisfies CauseRow

/** Apps are also removed on purpose, so this is only reported until the next backup. */
const appsLostEarlier: CauseRow = {
  id: 'apps-lost-earlier',
  find({ apps, backup }) {
    const now = knownNow(apps)?.all
    const { apps: newest, appsBefore: before, shrunk } = knownNow(backup) ?? {}
    if (shrunk || !newest || !before || now === undefined || now < newest.count || now >= before.count) return []
    return [
      {
        says: `Marathon has ${now} of the ${before.count} apps that it had in backup ${before.backup}. The newest backup lacks the rest, too.`,
        next: [
          `see what is missing:  dcosctl backup diff ${before.backup}`,
          'or, if that is meant, take a backup:  dcosctl backup',
        ],
      },
    ]
  },
}

export const lossCauses: readonly CauseRow[] = [appsLost, znodesLost, backupShrunk]

export const appCauses: readonly CauseRow[] = [deploymentStuck, appsUnhealthy, appsLostEarlier]
