// A restore by path writes no znode of a scheduler that runs. ZooKeeper is real, and systemd and Marathon are simulated.
// @module-tag heavy
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest'
import { opCodes } from '../../../../../src/clients/zookeeper/batch/protocol.ts'
import { walkZnodes } from '../../../../../src/clients/zookeeper/walk/walk.ts'
import type { ClusterContext } from '../../../../../src/cluster/context/cluster-context.ts'
import { listAncestors } from '../../../../../src/formats/zookeeper/znode-path.ts'
import { planRestore } from '../../../../../src/operations/restore/plan-restore.ts'
import { planSchedulerStop } from '../../../../../src/operations/restore/schedulers/plan-stop.ts'
import { findBackupFirst } from '../../../../../src/operations/restore/way-back.ts'
import { listMissingAcceptances } from '../../../../../src/plan/consent.ts'
import { type DcosPlan, parsePlan } from '../../../../../src/plan/dcos-plan.ts'
import { listActions } from '../../../../../src/plan/types.ts'
import { fakeMetronome, withServices } from '../../../../utils/fake-apps.ts'
import { fakeContext } from '../../../../utils/fake-world.ts'
import { unless } from '../../../../utils/needs.ts'
import { noteTexts, reportTexts } from '../../../../utils/plan-notes.ts'
import { scratch } from '../../../../utils/scratch.ts'
import { SimulatedMarathon } from '../../../clients/marathon/in-process.ts'
import { ensembleUnavailable } from '../../../clients/zookeeper/ensemble.ts'
import { verdictOf } from '../../../cluster/gates/verdict.ts'
import { runOf } from '../../../sweep/faults.ts'
import { backUp, backup, withoutSample, zookeeperMasters } from '../../../sweep/zookeeper-masters.ts'
import { create, held, realServer } from '../subtree/real-tree.ts'
import {
  defined,
  earlierTree,
  giveRecordedVolumes,
  holderOf,
  readZnodes,
  recordedTree,
  sdkTree,
  sdkVolume,
  type Tree,
  without,
} from '../volumes/recorded.ts'

const rootGroup = '/marathon/state/group/2/root'
const version = '/marathon/state/internal:storage:version'
const kafkaRoot = '/dcos-service-kafka'
const kafka = { name: 'kafka', role: 'kafka-role', frameworkId: 'F2', isLabelled: true }
const kafkaWith = (...numbers: number[]) =>
  sdkTree(kafka, Object.fromEntries(numbers.map(number => [`kafka-${number}-broker`, { volume: `v${number}` }])))
const schedulerApp = (brokers: number) => ({
  id: '/kafka',
  cmd: 'schedule',
  instances: 1,
  env: { BROKER_COUNT: String(brokers) },
  labels: { DCOS_COMMONS_API_VERSION: 'v1', DCOS_SERVICE_NAME: 'kafka' },
})

const withParents = (tree: Tree): Tree => {
  const paths = Object.keys(tree).flatMap(path =>
    [...path.matchAll(/(?!^)\/|$/g)].map(({ index }) => path.slice(0, index)),
  )
  return Object.fromEntries([...new Set(paths)].sort().map(path => [path, tree[path] ?? Buffer.alloc(0)]))
}

describe('on a real server', unless(ensembleUnavailable), () => {
  const server = realServer()
  const remove = async (path: string) =>
    (await server.pipe()).call(opCodes.delete, 'delete', to => to.string(path).int(-1))
  const read = async (top: string): Promise<Tree> =>
    Object.fromEntries(
      [...(await held(await server.pipe(), top))].map(([path, { data }]) => [path, Buffer.from(data ?? '', 'base64')]),
    )
  beforeEach(() => void vi.stubEnv('XDG_STATE_HOME', scratch()))
  afterEach(async () => {
    vi.unstubAllEnvs()
    const pipe = await server.pipe()
    const paths: string[] = []
    await walkZnodes(pipe, '/', {
      isWanted: path => path !== '/zookeeper',
      onZnode: ({ path }) => void paths.push(path),
    })
    for (const path of paths.sort().slice(1).reverse())
      await pipe.call(opCodes.delete, 'delete', to => to.string(path).int(-1))
  })

  /** The schedulers at `running` have their ephemeral znodes until their units or apps are stopped. */
  async function cluster(live: Tree, saved: Tree, running: readonly string[], groups?: object) {
    const leaseOf = (root: string) => `${root}/${root.includes('service') ? 'lock/leases' : 'leader-curator'}/one`
    const pipe = await server.pipe()
    const leases = Object.fromEntries(running.map(root => [leaseOf(root), Buffer.from('10.0.0.1')]))
    for (const [path, data] of Object.entries(withParents({ ...live, ...leases, '/dcosctl/token': Buffer.from('1') })))
      await create(pipe, path, data, path in leases ? 1 : 0)
    const world = await zookeeperMasters(1, {}, () => server.member.connect(10_000))
    const master = world.master('m1')
    for (const root of running) master.write(`/run/dcos/units/dcos-${root.slice(1)}`, 'active\n')
    await backUp(world.ctx, withParents(saved), groups)
    const marathon = new SimulatedMarathon()
    const faults = { keepsLease: false, afterStop: async () => {} }
    /** What ZooKeeper had when a scheduler started. */
    const starts: Tree[] = []
    async function follow(root: string, runs: boolean) {
      const hasLease = leaseOf(root) in (await read(root))
      if (!running.includes(root) || faults.keepsLease || runs === hasLease) return
      if (runs) starts.push(await read(root))
      for (const path of runs ? listAncestors(leaseOf(root)) : []) await create(pipe, path).catch(() => {})
      await (runs
        ? create(pipe, leaseOf(root), Buffer.from('10.0.0.1'), 1)
        : remove(leaseOf(root)).then(faults.afterStop))
    }
    const base = marathon.within(world.ctx)
    const host: ClusterContext['hosts']['host'] = async name => {
      const found = await base.hosts.host(name)
      return {
        ...found,
        async run(script, options) {
          const result = await found.run(script, options)
          for (const root of ['/marathon', '/metronome'])
            if (options.purpose.startsWith('systemctl'))
              await follow(root, master.read(`/run/dcos/units/dcos-${root.slice(1)}`) !== '')
          return result
        },
        async http(request) {
          const answer = await found.http(request)
          if (request.method === 'PUT') await follow(kafkaRoot, JSON.parse(String(request.body)).instances > 0)
          return answer
        },
      }
    }
    const open = () => ({ ...base, hosts: { ...base.hosts, host }, cache: new Map() })
    const plan = async (only: string, how: 'merge' | 'overwrite' | 'mirror' = 'merge') =>
      parsePlan(await planRestore(open(), backup, { only, how }))
    /** Only the part that stops, writes and starts. */
    const toRun = (whole: DcosPlan) =>
      runOf(withoutSample({ ...whole, stages: whole.stages.filter(({ id }) => id === 'subtree') }))
    const units = () => master.read('/run/dcos/units/log').match(/^\w+ dcos-m\w+$/gm)
    const kafkaApp = async () => (await marathon.call('GET', '/v2/apps/kafka')).answer
    return { ...world, marathon, faults, starts, open, plan, toRun, units, kafkaApp }
  }

  const stops = (plan: DcosPlan) => listActions(plan).some(action => action.type === 'stop-schedulers')

  test.for(['marathon', 'metronome'])('%s is stopped, and starts with the restored znodes', async name => {
    const path = `/${name}/state/x`
    const site = await cluster({ [path]: Buffer.from('new') }, { [path]: Buffer.from('old') }, [`/${name}`])
    expect(stops(await site.plan(`path:/${name}`))).toBe(false)

    const plan = await site.plan(`path:${path}`, 'overwrite')

    expect(await site.toRun(plan).start(site.open())).toEqual({ run: 'finished' })
    expect(site.units()).toEqual([`stop dcos-${name}`, `start dcos-${name}`])
    expect(site.starts.map(tree => String(tree[path]))).toEqual(['old'])
    expect(plan.stages.at(-1)?.parts[0]?.id).toBe(`after/${name}-answers`)
  })

  const older = without('shop_web.instance')

  test('nothing is written while it keeps its lease, and the pause starts it again', async () => {
    const site = await cluster(recordedTree, older, ['/marathon'])
    const run = site.toRun(await site.plan('path:/marathon', 'mirror'))
    site.faults.keepsLease = true

    expect(await run.start(site.open())).toMatchObject({ run: 'paused', stop: { part: 'subtree/schedulers-stopped' } })

    expect(Object.keys(await read('/marathon')).join()).toContain('shop_web.instance')
    expect(site.units()?.at(-1)).toBe('start dcos-marathon')
    site.faults.keepsLease = false
    await create(await server.pipe(), '/marathon/state/instance/6/since-the-plan')
    expect(await run.resume(site.open())).toEqual({ run: 'finished' })
    expect(Object.keys(defined(site.starts.at(-1))).join()).not.toContain('shop_web.instance')
  })

  test.for(['resume', 'abandon'] as const)('after a crash, `run %s` starts it again', async command => {
    const site = await cluster(recordedTree, older, ['/marathon'])
    const run = site.toRun(await site.plan('path:/marathon', 'mirror'))
    await run.start(site.open())
    run.events.length =
      run.events.findIndex(event => event.event === 'step-finished' && event.part === 'subtree/restore') + 1
    await site.master('m1').sh('systemctl stop dcos-marathon')
    // As Marathon does once it runs.
    await remove('/marathon/state/taskFailures/c/data_queue/2027-01-04T17:53:48.639Z')

    expect(await run[command](site.open())).toEqual({ run: command === 'resume' ? 'finished' : 'abandoned' })

    expect(site.master('m1').read('/run/dcos/units/dcos-marathon')).toBe('active\n')
  })

  test('one that its timer has started too early is restarted', async () => {
    const site = await cluster(recordedTree, older, ['/marathon'])
    site.faults.afterStop = async () =>
      void (await site.master('m1').sh('for fire in $(find /var/lib/dcosctl/ -name fire); do : >"$fire"d; done'))

    await site.toRun(await site.plan('path:/marathon', 'mirror')).start(site.open())

    expect(site.units()?.at(-1)).toBe('restart dcos-marathon')
  })

  test('a volume that it has created just before its stop pauses the run', async () => {
    const site = await cluster(recordedTree, without('data_paused.instance'), ['/marathon'])
    const run = site.toRun(await site.plan('path:/marathon', 'mirror'))
    site.faults.afterStop = async () => giveRecordedVolumes(site.fake)

    expect(await run.start(site.open())).toMatchObject({ stop: { part: 'subtree/volumes-after-stop' } })
  })

  test('one that the operator has stopped stays so, and pauses the run if it starts after the plan', async () => {
    const site = await cluster(recordedTree, older, [])
    const plan = await site.plan('path:/marathon', 'mirror')
    expect(stops(plan)).toBe(false)
    const pipe = await server.pipe()
    await create(pipe, '/marathon/leader-curator')
    await create(pipe, '/marathon/leader-curator/one', null, 1)

    expect(await site.toRun(plan).start(site.open())).toMatchObject({ stop: { part: 'subtree/schedulers-stopped' } })
  })

  test('the scheduler of an SDK service is scaled to 0 and back', async () => {
    const site = await cluster(kafkaWith(0), kafkaWith(0, 1), [kafkaRoot])
    await expect(site.plan(`path:${kafkaRoot}`)).rejects.toMatchObject({
      code: 'REFUSED',
      message: expect.stringMatching(/the scheduler of kafka runs on 10.0.0.1.*has no app for it/),
      next: [expect.stringContaining('app stop'), expect.stringContaining('app start')],
    })
    await site.marathon.call('POST', '/v2/apps', schedulerApp(2))
    await expect(site.plan('path:/')).rejects.toThrow("would change Marathon's znodes")

    expect(await site.toRun(await site.plan(`path:${kafkaRoot}/Tasks`)).start(site.open())).toEqual({ run: 'finished' })

    expect(site.starts.map(tree => `${kafkaRoot}/Tasks/kafka-1-broker` in tree)).toEqual([true])
    expect(await site.kafkaApp()).toMatchObject({ app: { instances: 1 } })
  })

  test('a Marathon on Marathon is refused while it runs', async () => {
    const path = '/universe/mom/state/x'
    const site = await cluster({ [path]: Buffer.from('new') }, { [path]: Buffer.from('old') }, ['/universe/mom'])

    for (const top of ['/universe', path])
      await expect(site.plan(`path:${top}`, 'overwrite')).rejects.toThrow('the scheduler at /universe/mom runs')
  })

  test("another version's state is restored only as a whole, and only if it is older", async () => {
    const ofMinor = (minor: number) => {
      const data = Buffer.from(defined(recordedTree[version]))
      data[data.indexOf(Buffer.from([8, 110, 16])) + 3] = minor
      return { ...older, [version]: data }
    }
    const site = await cluster(recordedTree, ofMinor(99), [])

    expect(noteTexts(await site.plan('path:/marathon', 'mirror')).join()).toContain('another version of Marathon')
    await expect(site.plan('path:/marathon', 'overwrite')).rejects.toThrow('only as a whole')
    await expect(site.plan('path:/marathon/state/instance', 'mirror')).rejects.toThrow('only as a whole')
    await (await server.pipe()).call(opCodes.setData, 'set', to =>
      to.string(version).buffer(ofMinor(98)[version]).int(-1),
    )
    await expect(site.plan('path:/marathon', 'mirror')).rejects.toThrow("can't read newer state")
  })

  test('it needs what a whole restore needs for the tasks that it ends', async () => {
    const site = await cluster(recordedTree, without('toplevel.instance'), ['/marathon'])
    await site.marathon.call('POST', '/v2/apps', { id: '/toplevel', cmd: 'serve' })
    const id = defined(readZnodes(recordedTree).find(({ owner }) => owner === '/toplevel')?.task)
    const tasks = [{ id, slave_id: site.fake.agent('a1').id, state: 'TASK_RUNNING', holds: 'volume' }] as const
    site.fake.frameworks.push({ id: 'F1', name: 'marathon', roles: [], connected: true, tasks })

    expect(listMissingAcceptances(await site.plan('path:/marathon', 'mirror'))).toEqual(['end-newer-tasks'])
  })

  describe('--only service:NAME', () => {
    test('gives one app its definition and instances, although the volumes of others are unknown too', async () => {
      const site = await cluster(earlierTree, recordedTree, ['/marathon'])
      giveRecordedVolumes(site.fake)
      for (const agent of site.fake.agents) agent.deactivated = true
      const definitionsOf = (tree: Tree) => readZnodes(tree).flatMap(({ definitions = [] }) => definitions)

      const plan = await site.plan('service:/data/paused')

      expect(listMissingAcceptances(plan)).toEqual([])
      expect(findBackupFirst(plan)).toBeUndefined()
      expect(reportTexts(plan).join()).toContain(`dcosctl node activate ${holderOf(site.fake).name}`)
      expect(await site.toRun(plan).start(site.open())).toEqual({ run: 'finished' })
      const started = defined(site.starts[0])
      const own = (name: string) => name.includes('data_paused')
      expect(
        Object.keys(started).filter(
          path => !(path in earlierTree) && path.split('/').length > 5 && !path.startsWith(rootGroup),
        ),
      ).toEqual(
        Object.keys(recordedTree)
          .filter(own)
          .toSorted((a, b) => Object.keys(started).indexOf(a) - Object.keys(started).indexOf(b)),
      )
      expect(definitionsOf(started).toSorted()).toEqual(
        [...definitionsOf(earlierTree), ...definitionsOf(recordedTree).filter(own)].toSorted(),
      )
      expect(stops(await site.plan('service:/data/paused'))).toBe(false)
      await expect(site.plan('service:/data/none')).rejects.toThrow('has no app or pod /data/none')
    })

    test('removes an instance that the backup lacks, but not with its volume', async () => {
      const [path = '', data] = defined(Object.entries(recordedTree).find(([key]) => key.includes('paused.instance')))
      const site = await cluster(recordedTree, without('paused.instance'), ['/marathon'])
      const plan = await site.plan('service:/data/paused')
      expect(findBackupFirst(plan)?.action.back).toEqual({ only: 'service:/data/paused' })
      giveRecordedVolumes(site.fake)
      expect(listMissingAcceptances(await site.plan('service:/data/paused'))).toEqual(['lose-volumes'])
      expect((await read(path))[path]).toEqual(data)
      for (const agent of site.fake.agents) agent.reserved = []

      await site.toRun(plan).start(site.open())

      expect(site.starts[0]?.[path]).toHaveLength(0)
    })

    test('says that it creates a deleted scheduler, also if the znodes are as they were', async () => {
      const site = await cluster(kafkaWith(0), kafkaWith(0), [], { id: '/', apps: [schedulerApp(1)], groups: [] })

      const notes = JSON.stringify((await site.plan('service:kafka')).notes)

      expect(notes).toContain('The scheduler /kafka is created with its settings from the backup.')
      expect(notes).not.toContain('Nothing to do')
    })

    test('starts an SDK service with the settings that fit its znodes, also after a pause', async () => {
      const groups = { id: '/', apps: [schedulerApp(2)], groups: [] }
      const site = await cluster(kafkaWith(0), kafkaWith(0, 1), [kafkaRoot], groups)
      await site.marathon.call('POST', '/v2/apps', schedulerApp(1))
      const run = site.toRun(await site.plan('service:kafka'))
      site.faults.keepsLease = true
      expect(await run.start(site.open())).toMatchObject({ run: 'paused' })
      expect(await site.kafkaApp()).toMatchObject({ app: { instances: 1, env: { BROKER_COUNT: '1' } } })
      site.faults.keepsLease = false

      expect(await run.resume(site.open())).toEqual({ run: 'finished' })

      expect(await site.kafkaApp()).toMatchObject({ app: { instances: 1, env: { BROKER_COUNT: '2' } } })
      expect(site.starts.map(tree => `${kafkaRoot}/Tasks/kafka-1-broker` in tree)).toEqual([true])
    })
  })

  describe('older settings of an SDK scheduler', () => {
    const groups = { id: '/', apps: [schedulerApp(1)], groups: [] }
    const needs = async (site: Awaited<ReturnType<typeof cluster>>) =>
      listMissingAcceptances(await site.plan('marathon:/kafka', 'overwrite'))

    test('need an acceptance if it has a newer volume, whether or not its app was deleted', async () => {
      const site = await cluster(kafkaWith(0, 1), kafkaWith(0), [], groups)

      expect(await needs(site)).toEqual(['lose-volumes'])
      await site.marathon.call('POST', '/v2/apps', schedulerApp(2))
      expect(await needs(site)).toEqual(['lose-volumes'])
      await site.marathon.call('PUT', '/v2/apps/kafka?force=true', { ...schedulerApp(1), instances: 0 })
      expect(await needs(site)).toEqual([])
    })

    test('need none without a newer volume', async () => {
      expect(await needs(await cluster(kafkaWith(0), kafkaWith(0), [], groups))).toEqual([])
    })

    test("need it if dcosctl can't tell", async () => {
      const site = await cluster({}, kafkaWith(0), [], groups)

      expect(await needs(site)).toEqual(['lose-volumes'])
      expect(noteTexts(await site.plan('marathon:/kafka')).join()).toContain("can't tell: it finds no tasks in")
    })

    test('need it if they stay, and a restore by path adds a node with a volume', async () => {
      const site = await cluster(kafkaWith(0), kafkaWith(0, 1), [], { ...groups, apps: [schedulerApp(2)] })
      Object.assign(site.fake.agent('a1'), {
        reserved: ['v0', 'v1'].map(id => sdkVolume(kafka, id)),
        deactivated: true,
      })
      await site.marathon.call('POST', '/v2/apps', schedulerApp(1))

      expect(listMissingAcceptances(await site.plan(`path:${kafkaRoot}`))).toEqual(['lose-volumes'])
      expect(listMissingAcceptances(await site.plan('service:kafka'))).toEqual([])
      await site.marathon.call('PUT', '/v2/apps/kafka?force=true', schedulerApp(2))
      expect(listMissingAcceptances(await site.plan(`path:${kafkaRoot}`))).toEqual([])
    })

    test("need it in a restore of Marathon's znodes too", async () => {
      const toplevel = (...names: string[]) =>
        sdkTree({ ...kafka, name: 'toplevel' }, Object.fromEntries(names.map(name => [name, { volume: name }])))
      const site = await cluster({ ...earlierTree, ...toplevel('a', 'b') }, { ...recordedTree, ...toplevel('a') }, [])

      expect(listMissingAcceptances(await site.plan('path:/marathon', 'overwrite'))).toEqual(['lose-volumes'])
      expect(listMissingAcceptances(await site.plan('path:/marathon', 'merge'))).toEqual([])
    })
  })
})

test('Metronome is back once it has a leader', async () => {
  const fake = fakeContext()
  const ctx = withServices(fake.ctx, { 9000: fakeMetronome() })

  expect(await verdictOf(fake, { type: 'metronome-answers' })).toMatchObject({ passed: false })
  expect(await verdictOf({ ...fake, ctx }, { type: 'metronome-answers' })).toMatchObject({ passed: true })
})

describe('a Marathon that runs', () => {
  const running = [{ root: '/marathon', name: 'Marathon', servers: ['10.0.0.1:8080'], isChanged: true }]

  test('is refused on a master that does not answer', async () => {
    const fake = fakeContext({ masters: 1 })
    fake.node('m1').reachable = false

    await expect(planSchedulerStop(fake.ctx, '/marathon', running)).rejects.toMatchObject({
      message: expect.stringContaining('no answer from m1'),
      next: [expect.stringContaining('systemctl stop dcos-marathon'), expect.stringContaining('start dcos-marathon')],
    })
  })

  test('is refused on a plain ensemble', async () => {
    const { ctx } = fakeContext()
    const file = { ...ctx.file, kind: 'zookeeper' } as const

    await expect(planSchedulerStop({ ...ctx, file }, '/marathon', running)).rejects.toThrow(
      'only the servers of ZooKeeper',
    )
  })
})
