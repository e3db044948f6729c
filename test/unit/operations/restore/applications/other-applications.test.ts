// What a restore says of ClickHouse, Marathon and Mesos.
import { expect, test } from 'vitest'
import { dcosInstallations } from '../../../../../src/operations/restore/applications/index.ts'
import { formatSessions } from '../../../../../src/operations/restore/applications/znodes.ts'
import { summaryNotes } from '../../../../utils/plan-notes.ts'
import { assess, change, empty, refusalOf, running, stopped } from './recordings.ts'

const clickhouse = { root: '/ch', mode: 'mirror' } as const

test.for(['/ch', '/ch/t', '/ch/t/replicas/r1/parts'])('a running ClickHouse refuses %s', root => {
  expect(refusalOf({ ...clickhouse, root, live: [running] })).toContain(
    'ClickHouse runs on the data in /ch/t: replica r1 on localhost.',
  )
})

test('a stopped ClickHouse needs an acceptance, with its newer parts and its own remedy named', () => {
  const restore = { ...clickhouse, live: [stopped] }

  expect(refusalOf(restore)).toMatch(
    /1 newer part \(2_0_0_0\).*detached.*SYSTEM RESTORE REPLICA.*lose-clickhouse-parts/s,
  )
  const found = assess({ ...restore, accept: ['lose-clickhouse-parts'] })
  expect(found.text).toMatch(/2_0_0_0.*SYSTEM RESTORE REPLICA/s)
  expect(found.stoppedApps).toMatchObject([{ id: 'clickhouse', roots: ['/ch/t'] }])
})

test('after a total loss, the operator is asked whether ClickHouse is stopped', () => {
  expect(refusalOf({ ...clickhouse, live: [empty], accept: ['lose-clickhouse-parts'] })).toMatch(
    /Is ClickHouse stopped\?.*replica r1 on localhost.*--accept clickhouse-is-stopped/s,
  )
})

// The categories are those of mesosphere/marathon ZkStoreSerialization.scala.
const marathon = (...instances: readonly string[]) =>
  change(empty, {
    '/prod/state/framework-id': '',
    '/prod/state/group': '',
    '/prod/state/instance/1/deleted': '',
    ...Object.fromEntries(instances.map(id => [`/prod/state/instance/1/${id}`, '{}'])),
  })

test('a whole restore counts the instances that Marathon will kill and start', () => {
  const { text, notes } = assess({
    root: '/',
    mode: 'whole',
    from: marathon('a', 'deleted'),
    live: [marathon('a', 'b', 'c')],
  })

  expect(text).toMatch(/2 instances were started.*\n1 instance has ended/)
  expect(summaryNotes({ notes })).toEqual([
    {
      topic: 'loss',
      text: expect.stringContaining('will kill their tasks'),
      losses: [{ what: expect.any(String), count: 2 }],
    },
  ])
})

test('Mesos gets a warning: anywhere by its znodes, and on DC/OS at its usual path', () => {
  const leader = { bytes: 'm1:8080', text: 'm1:8080', isEphemeral: true, mtimeMs: 0 }
  const live = [new Map(marathon()).set('/prod/leader-curator/latch-0', leader)]
  const onDcos = (root: string) =>
    assess({ root, from: empty, live: [empty], installationById: dcosInstallations }).text

  expect(assess({ root: '/m', from: change(empty, { '/m/log_replicas': '' }), live }).text).toMatch(
    /^\/m is the election/,
  )
  expect(onDcos('/')).toMatch(/systemctl stop dcos-mesos-master/)
  expect(onDcos('/shop')).toBe('')
})

test('sessions are named with their znodes', () => {
  const ephemerals = new Map(Object.entries({ '/a/2': 0x1an, '/a/1': 0x1an, '/b': -1n }))

  expect(formatSessions(ephemerals)).toBe('0x1a (/a/1 and 1 more), 0xffffffffffffffff (/b)')
})

const instance = (app: string, n: number, incarnation = 1, more = {}) => {
  const id = `${app}.instance-0000000${n}-0843-11f2-bec4-e25bd83be2f2`
  const taskId = `${id}._app.${incarnation}`
  const json = { tasksMap: { [taskId]: { taskId } }, state: { condition: 'Running' }, ...more }
  return { [`/prod/state/instance/1/${id}`]: JSON.stringify(json) }
}

test('a task that was started again is killed too, and the apps that lose all instances are named', () => {
  const stopped = { state: { condition: 'Killed' } }
  const from = change(marathon(), {
    ...instance('web', 1),
    ...instance('web', 2),
    ...instance('db', 3),
    ...instance('idle', 5),
  })
  const live = change(from, {
    ...instance('web', 1, 2),
    ...instance('db', 3, 2),
    ...instance('new', 4),
    ...instance('idle', 5, 2, stopped),
  })

  const { text, notes } = assess({ root: '/', mode: 'whole', from, live: [live] })

  expect(text).toContain('These apps lose all their instances at once: /db, /new.')
  expect(notes.flatMap(({ losses = [] }) => losses.map(({ count }) => count))).toEqual([1, 2])
  expect(assess({ root: '/prod', mode: 'mirror', from, live: [live] }).text).toBe(text)
  expect(assess({ root: '/prod', mode: 'merge', from, live: [live] }).text).toBe('')
})

test("where no agent can be asked, Marathon's newer volumes are known from its znodes, and need an acceptance", () => {
  const withVolume = instance('db', 1, 1, { reservation: { volumeIds: [{ persistenceId: 'db#data#1' }] } })
  const restore = { root: '/prod', from: marathon(), live: [change(marathon(), withVolume)] }

  for (const mode of ['mirror', 'overwrite'] as const)
    expect(refusalOf({ ...restore, mode })).toMatch(/will destroy.*db#data#1.*--accept lose-volumes/s)
  expect(assess({ ...restore, mode: 'merge' }).text).not.toContain('volume')
  expect(assess({ ...restore, mode: 'mirror', from: restore.live[0] }).text).not.toContain('volume')
  expect(assess({ ...restore, mode: 'mirror', accept: ['lose-volumes'] }).text).toContain('db#data#1')
})
