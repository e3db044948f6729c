// What `dcosctl status` suggests for what it saw.
import { expect, test } from 'vitest'
import { whatNext } from '../../src/health/next.ts'

type Seen = Parameters<typeof whatNext>[0]

const backup = '2026-11-20T020000Z-7f3a'
const now = new Date('2026-11-20T05:00:00Z')
const master: Seen['masters'][number] = {
  name: 'm1',
  address: '127.0.0.11',
  leads: [],
  version: { value: '2.1.1' },
  zookeeper: { value: 'follower' },
  mesos: { value: 'standby' },
  marathon: { value: 'standby' },
}
const healthy: Seen = {
  cluster: { name: 'orchard', id: 'aa11bb22-0000-4000-8000-00000000cafe' },
  masters: [master, { ...master, name: 'm2' }, { ...master, name: 'm3' }],
  lostLogs: [],
  agents: { value: { active: 3, inactive: [], unreachable: [] } },
  apps: { value: { all: 2, unhealthy: [] } },
  lock: { value: null },
  backup: {
    value: {
      newest: { backup, finished: '2026-11-20T02:00:00Z', host: 'control', limits: [], isOutdated: false },
      apps: { backup, count: 2 },
      passedOver: [],
    },
  },
  nightly: { value: null },
}
const next = (seen: Partial<Seen>, lock: readonly string[] = [], cron?: string, at = now) =>
  whatNext({ ...healthy, ...seen }, lock, { host: 'desk', cron, hasStore: true }, at).join('\n')

test('nothing, for a healthy cluster with a backup of last night', () => {
  expect(next({})).toBe('')
})

test('a run that waits comes first, and alone', () => {
  expect(
    next(
      { lock: { value: 'upgrade 1 is paused' }, agents: { value: { active: 2, inactive: ['a1'], unreachable: [] } } },
      ['continue it:  dcosctl run resume'],
    ),
  ).toBe('continue it:  dcosctl run resume')
})

test('the health checks, where a node or a service has trouble', () => {
  const check = expect.stringMatching(/: {2}dcosctl check$/)

  expect(next({ agents: { value: { active: 2, inactive: ['a1'], unreachable: [] } } })).toEqual(check)
  expect(next({ apps: { trouble: 'Marathon does not answer' } })).toEqual(check)
  expect(next({ masters: [{ ...master, zookeeper: { trouble: 'refused' } }] })).toEqual(check)
  expect(next({ masters: [{ ...master, mesos: { value: 'standby, not recovered' } }] })).toEqual(check)
})

test('no rebuild of a ZooKeeper server: only the checks look whether its data may be at fault', () => {
  const [m1, m2, m3] = ['leader', undefined, 'follower'].map((mode, at) => ({
    ...master,
    name: `m${at + 1}`,
    zookeeper: mode === undefined ? { trouble: 'nothing listens', isDown: true as const } : { value: mode },
  }))
  const masters = m1 && m2 && m3 ? [m1, m2, m3] : []

  expect(next({ masters })).toBe('find out what is wrong:  dcosctl check')
  expect(next({ masters, lock: { value: 'upgrade 1 is running' } })).toBe('')
  expect(next({ masters: masters.slice(0, 2) })).not.toContain('restore')
  const unasked = masters.map(each => (each.name === 'm2' ? { ...each, zookeeper: { trouble: 'no login' } } : each))
  expect(next({ masters: unasked })).toBe('find out what is wrong:  dcosctl check')
})

test('a look into the log of a Marathon that is down, though another one leads', () => {
  const down = { ...master, marathon: { trouble: 'nothing listens', isDown: true as const } }

  expect(next({ masters: [master, down] })).toMatch(/: {2}dcosctl node logs m1 --unit dcos-marathon$/)
  expect(next({ masters: [down], apps: { trouble: 'no leader' } })).toMatch(/logs --masters --unit dcos-marathon$/)
})

test('the rest of an upgrade that was given up half way', () => {
  const masters = ['2.1.1', '2.2.1'].map(value => ({ ...master, version: { value } }))

  expect(next({ masters })).toBe('masters run different versions; finish the upgrade:  dcosctl upgrade')
})

test('a restore of the replicated logs, where too many masters have none', () => {
  expect(next({ lostLogs: ['m1', 'm2'] })).toMatch(/: {2}dcosctl restore latest --only replicated-log$/)
})

test('a restore of apps, where the newest backup has more than Marathon; no backup before that, which would lack them', () => {
  const later = new Date('2026-11-24T05:00:00Z')

  expect(next({ apps: { value: { all: 1, unhealthy: [] } } }, [], undefined, later)).toBe(
    `the newest backup has 2 apps; restore what is missing:  dcosctl restore ${backup} --only marathon`,
  )
})

test('a restore of the znodes of a Marathon without any app, while it is stopped: so it finds its tasks again', () => {
  expect(next({ apps: { value: { all: 0, unhealthy: [] } } }).split('\n')).toEqual([
    expect.stringMatching(/^on m1, m2 and m3, .*: {2}sudo systemctl stop dcos-marathon$/),
    `then restore its znodes:  dcosctl restore ${backup} --only path:/marathon --how overwrite`,
    'then on m1, m2 and m3:  sudo systemctl start dcos-marathon',
  ])
})

test('a backup, where two nights went without', () => {
  const monday = new Date('2026-11-23T05:00:00Z')
  const weekdays = '0 2 * * 1-5'

  expect(next({}, [], undefined, monday)).toMatch(/dcosctl backup\nthen on control, .*dcosctl backup schedule show$/)
  expect(next({}, [], weekdays, monday)).toBe('')
  expect(next({}, [], weekdays, new Date('2026-11-24T05:00:00Z'))).toMatch('dcosctl backup')
})

test('a store if there is none, and a schedule if there is none', () => {
  expect(
    whatNext(
      { ...healthy, backup: { trouble: 'no store' } },
      [],
      { host: 'desk', cron: undefined, hasStore: false },
      now,
    )[0],
  ).toContain('store: {')
  expect(next({ backup: { value: { newest: null, apps: null, passedOver: [] } } })).toContain('backup schedule --cron')
})
