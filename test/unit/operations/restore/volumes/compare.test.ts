// Which volumes a scheduler destroys when it meets restored znodes.

import { describe, expect, test } from 'vitest'
import { getVolumeFolder } from '../../../../../src/clients/mesos/reservations.ts'
import { mayLeadToSchedulerZnode, readSchedulerZnode } from '../../../../../src/cluster/dcos/scheduler-znodes.ts'
import { compareVolumes, findVolumesAtRisk } from '../../../../../src/cluster/dcos/volumes.ts'
import { fetchVolumes } from '../../../../../src/cluster/discovery/mesos/volumes.ts'
import { checkSchema } from '../../../../../src/plan/checks.ts'
import type { RestoredZnodes } from '../../../../../src/plan/volumes.ts'
import { toPlannedZnodes } from '../../../../../src/plan/volumes.ts'
import { type FakeContext, fakeContext } from '../../../../utils/fake-world.ts'
import fc from '../../../../utils/fast-check.ts'
import {
  defined,
  earlierTree,
  giveRecordedVolumes,
  readZnodes,
  recordedTree,
  type SdkService,
  sdkTree,
  sdkVolume,
  type Tree,
  without,
} from './recorded.ts'

async function compare(fake: FakeContext, backup: Tree, live: Tree = {}, how: Partial<RestoredZnodes> = {}) {
  const restored = { znodes: readZnodes(backup), path: '/', how: 'mirror', ...how } as const
  const found = findVolumesAtRisk(await fetchVolumes(fake.ctx), readZnodes(live), restored)
  const names = (list: readonly { service: string }[]) => list.map(({ service }) => service).toSorted()
  return { ...found, lost: names(found.destroyed), waits: names(found.waiting), stay: names(found.orphaned) }
}

describe('Marathon', () => {
  const cluster = () => {
    const fake = fakeContext()
    giveRecordedVolumes(fake)
    return fake
  }
  const newer = ['/data/paused', '/data/queue', '/toplevel']

  test('keeps what it knows: running, suspended, and of a pod', async () => {
    const found = await compare(cluster(), recordedTree)

    expect(found).toMatchObject({ lost: [], waits: [], stay: [], unasked: [] })
    expect(found.bound.map(({ kind }) => kind).toSorted()).toEqual(['app', 'app', 'app', 'app', 'pod'])
  })

  test('destroys the volumes of newer apps and pods, and a newer one of an old app', async () => {
    expect((await compare(cluster(), earlierTree)).lost).toEqual(newer)
    expect((await compare(cluster(), without('data_orders.instance'))).destroyed).toMatchObject([
      { service: '/data/orders', folder: 'volumes/roles/data/data_orders#data#c747781b-0867-11f2-9928-fe717c771413' },
    ])
  })

  test.each([
    ['/marathon/state', 'merge', []],
    ['/marathon/state', 'overwrite', newer],
    ['/marathon', 'mirror', newer],
    ['/marathon/state/group', 'overwrite', newer],
    ['/marathon/state/instance', 'overwrite', []],
    ['/marathon/state/instance/f', 'mirror', ['/toplevel']],
    ['/marathon/state/apps', 'overwrite', []],
    ['/marathon/state/apps', 'mirror', ['/data/paused', '/toplevel']],
    ['/marathon/state/pods/c/data_queue', 'mirror', ['/data/queue']],
    ['/marathon/state/taskFailures', 'mirror', []],
  ] as const)('after a restore of %s as a %s, destroys %j', async (path, how, lost) => {
    expect((await compare(cluster(), earlierTree, recordedTree, { path, how })).lost).toEqual(lost)
  })

  test('is no concern of a restore of another scheduler', async () => {
    expect((await compare(cluster(), {}, earlierTree, { path: '/dcos-service-kafka' })).lost).toEqual([])
  })

  test('does not read a copy of its state at another path', async () => {
    const copy = Object.entries(recordedTree).map(([path, data]) => [path.replace('/marathon', '/copy'), data])

    expect((await compare(cluster(), { ...earlierTree, ...Object.fromEntries(copy) })).lost).toEqual(newer)
  })

  test('with another framework id leaves all volumes alone', async () => {
    const found = await compare(cluster(), without('framework-id', '.instance-'), recordedTree)

    expect(found.lost).toEqual([])
    expect(found.stay).toHaveLength(5)
  })

  test('is not asked about the volume of an app that somebody has deleted meanwhile', async () => {
    const path = Object.keys(recordedTree).find(each => each.includes('toplevel.instance')) ?? ''
    const deleted = Buffer.from(String(recordedTree[path]).replace('"goal":"Running"', '"goal":"Decommissioned"'))

    expect((await compare(cluster(), earlierTree, { ...recordedTree, [path]: deleted })).lost).toEqual(
      newer.slice(0, 2),
    )
  })

  test('is asked about it on a deactivated agent, since Marathon marks an instance without an app alike', async () => {
    const path = Object.keys(recordedTree).find(each => each.includes('toplevel.instance')) ?? ''
    const marked = Buffer.from(String(recordedTree[path]).replace('"goal":"Running"', '"goal":"Decommissioned"'))
    const seen = await fetchVolumes(cluster().ctx)

    for (const isDeactivated of [true, undefined]) {
      const volumes = seen.volumes.map(volume => ({ ...volume, isDeactivated }))
      const { destroyed } = compareVolumes({ ...seen, volumes }, readZnodes({ ...recordedTree, [path]: marked }))
      expect(destroyed).toMatchObject([{ service: '/toplevel', isReleased: false }])
    }
  })

  test('waits for a volume that is gone, but may still find one on an agent that is away', async () => {
    const fake = cluster()
    const onA1 = (await fetchVolumes(fake.ctx)).volumes.filter(({ node }) => node === 'a1').map(({ app }) => app)
    fake.agent('a1').reserved = []
    const away = cluster()
    away.agent('a1').awaited = true

    expect(onA1).not.toEqual([])
    expect((await compare(fake, recordedTree)).waits).toEqual(onA1.toSorted())
    expect(await compare(away, recordedTree)).toMatchObject({ waits: [], unasked: [{ node: 'a1' }] })
  })
})

test('an agent that is away matters only if there are volumes, and if it was there after the backup', async () => {
  const fake = fakeContext()
  fake.lost.push({ id: 'old-S7', since: '2026-11-01T00:00:00.000Z' })
  fake.unreachableAgents = 1
  const unasked = async (backup: Tree, live: Tree, savedAt: string) =>
    (await compare(fake, backup, live, { savedAt })).unasked

  expect(await unasked(without('.instance-'), {}, '2026-10-01T00:00:00Z')).toEqual([])
  expect(await unasked(recordedTree, {}, '2026-10-01T00:00:00Z')).toMatchObject([{ id: 'old-S7' }])
  expect(await unasked({}, recordedTree, '2026-10-01T00:00:00Z')).toHaveLength(1)
  expect(await unasked(recordedTree, {}, '2026-11-02T00:00:00Z')).toEqual([])
})

describe.each([
  ['before 0.57.3', { name: 'data/kafka', role: 'data__kafka-role', frameworkId: 'f-0002', isLabelled: false }],
  [
    'without refinement',
    { name: 'data/kafka', role: 'own', frameworkId: 'f-0002', isLabelled: false, isRefined: false },
  ],
  ['since 0.57.3', { name: 'data/kafka', role: 'data', frameworkId: 'f-0002', isLabelled: true }],
])('an SDK service %s', (_, kafka: SdkService) => {
  const withVolumes = (service: SdkService, ...ids: string[]) => {
    const fake = fakeContext()
    fake.agent('a1').reserved = ids.map(id => ({ role: service.role, ...sdkVolume(service, id) }))
    return fake
  }
  const first = { 'kafka-0-broker': { volume: '0' } }

  test('keeps the volumes of its tasks and of their executors, also in a scheduler of several services', async () => {
    const tasks = {
      ...first,
      b: { volume: '1', isOfExecutor: true },
      c: { volume: '2', namespace: 'other', override: 'PAUSED' },
    }

    expect(await compare(withVolumes(kafka, '0', '1', '2'), sdkTree(kafka, tasks))).toMatchObject({
      lost: [],
      waits: [],
    })
  })

  test('destroys that of a pod which was added since', async () => {
    const { destroyed } = await compare(withVolumes(kafka, '0', '1'), sdkTree(kafka, first))

    expect(destroyed).toMatchObject([{ service: 'data/kafka', node: 'a1', id: 'volume-1' }])
  })

  test('destroys that of a replaced pod, and waits for the old one', async () => {
    const found = await compare(withVolumes(kafka, 'new'), sdkTree(kafka, first))

    expect(found).toMatchObject({ lost: ['data/kafka'], waiting: [{ task: 'kafka-0-broker', kind: 'sdk' }] })
  })

  test.each([{ hasFailed: true }, { override: 'DECOMMISSIONED' }])('destroys that of a task with %j', async fate => {
    const tree = sdkTree(kafka, { task: { volume: '0', ...fate }, gone: { volume: '9', ...fate } })

    expect(await compare(withVolumes(kafka, '0'), tree)).toMatchObject({ lost: ['data/kafka'], waits: [] })
    expect((await compare(withVolumes(kafka, '0'), tree, tree)).lost).toEqual([])
  })

  test('leaves those of a wholly newer service alone', async () => {
    const other = {
      ...kafka,
      name: 'data/hdfs',
      frameworkId: 'f-0003',
      role: kafka.isLabelled ? kafka.role : 'hdfs-role',
    }
    const live = { ...sdkTree(kafka, {}), ...sdkTree(other, first) }

    expect(await compare(withVolumes(other, '0'), sdkTree(kafka, { t: { volume: 'x' } }), live)).toMatchObject({
      lost: [],
      stay: [`the role ${other.role}`],
    })
  })
})

test.each([
  [{}, 'volumes/roles/a b/id'],
  [{ path: { root: '/mnt/p' } }, '/mnt/p/volumes/roles/a b/id'],
  [{ mount: { root: '/dcos/volume0' } }, '/dcos/volume0'],
  [{ id: 'a/b', mount: { root: './csi/t/n/mounts' } }, 'csi/t/n/mounts/a%2Fb'],
])('a volume with the source %j is in %s', (source, folder) => {
  const resource = { name: 'disk', reservations: [], disk: { persistence: { id: 'id' }, source } }

  expect(getVolumeFolder({ role: 'a/b', resource })).toBe(folder)
})

const kafka = { name: 'k', role: 'r', frameworkId: 'f', isLabelled: true }
const everyKind = { ...recordedTree, ...sdkTree(kafka, { t: { volume: '0', namespace: 'n', override: 'PAUSED' } }) }

test('the walk through ZooKeeper reaches every znode that is read, and no old version', () => {
  const paths = readZnodes(everyKind).map(({ path }) => path.split('/'))
  const onTheWay = paths.flatMap(names => names.map((_, at) => names.slice(0, at + 1).join('/')))

  expect(onTheWay.filter(path => !mayLeadToSchedulerZnode(path))).toEqual([])
  expect(['/marathon/state/apps', '/marathon/state/group/2/root/1970'].filter(mayLeadToSchedulerZnode)).toEqual([])
})

test('whatever a znode holds, it is read without an error, and fits into a plan', async () => {
  const paths = readZnodes(everyKind).map(({ path }) => path)
  await fc.assert(
    fc.property(
      fc.constantFrom(...paths),
      fc.nat(),
      fc.uint8Array({ maxLength: 8 }),
      fc.nat(8),
      (path, at, bytes, cut) => {
        const whole = defined(everyKind[path])
        const from = at % (whole.length + 1)
        const data = Buffer.concat([whole.subarray(0, from), bytes, whole.subarray(from + cut)])
        const restored = {
          znodes: toPlannedZnodes([defined(readSchedulerZnode(path, () => data))]),
          path: '/',
          how: 'mirror',
        }
        checkSchema.parse({ type: 'volumes-kept', restored, accepted: [] })
      },
    ),
    { numRuns: 2000 },
  )
})
