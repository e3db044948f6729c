// Tries to break each guarantee, by its number in the manual. Each attempt throws if it succeeds.
import assert from 'node:assert/strict'
import { findUnfinishedRun } from '../upgrades/journals.ts'
import type { Machine } from '../upgrades/machine.ts'
import type { Screen } from '../upgrades/terminal.ts'
import { after, passTime } from '../upgrades/virtual-time.ts'
import type { World } from './world.ts'

type Attempt = (world: World) => Promise<void>

const agents = ['a1', 'a2', 'a3', 'a4', 'a5']

function assertPaused({ exit, text }: Screen, finding: RegExp): void {
  assert.match(text, finding)
  assert.equal(exit, 20)
}

const assertFinished = ({ exit, text }: Screen): void => assert.equal(exit, 0, text)

const forEach = <T>(values: Record<string, T>, attempt: (value: T) => Attempt): Record<string, Attempt> =>
  Object.fromEntries(Object.entries(values).map(([name, value]) => [name, attempt(value)]))

/** So many nodes are done when the harm comes, and the resume must stop no other. */
const duringPause =
  (done: number, harm: (world: World, last: Machine) => unknown, finding: RegExp): Attempt =>
  async world => {
    await world.upgradeOnly(done)
    await passTime(60)
    await harm(world, world.machine(world.stopped.at(-1) ?? ''))
    assertPaused(await world.type('run resume'), finding)
    assert.equal(world.stopped.length, done)
  }

/** Its script leaves it stopped, with the new packages in place. */
function failScriptOnce(world: World, machine: Machine): void {
  const { steps } = machine.node
  const { onStart } = steps
  steps.onStart = step => {
    steps.onStart = onStart
    machine.stopServices()
    machine.finishInstallation(world.simulation.scenario.target)
    Object.assign(step, { state: 'ended', exit: 1 })
  }
}

const breakEtcd = ({ node }: Machine) => Object.assign(node, { etcd: { exit: 1, stdout: 'unhealthy\n' } })

function loseAppsWithMarathon({ fake }: World): void {
  fake.marathon.apps.splice(0)
  Object.defineProperty(fake.marathon, 'version', { get: () => '2.0.0', set: () => {} })
}

function drain(world: World, name: string): void {
  const agent = world.machine(name)
  agent.drain = Object.assign(world.simulation.cluster.entryOf(agent) ?? {}, { drain: 'DRAINED' as const }).drain
}

const findLeader = ({ simulation }: World) => simulation.cluster.masters.find(({ node }) => node.mesos === 'leading')

export const attempts: Readonly<Record<string, Record<string, Attempt>>> = {
  'other-masters': {
    etcd: duringPause(1, (_, master) => breakEtcd(master), /has no healthy etcd/),
    CockroachDB: duringPause(1, (_, { node }) => Object.assign(node, { hostSays: ['iam=no-majority'] }), /majority/),
    Marathon: duringPause(
      1,
      (_, { node }) => Object.assign(node.faults, { marathon: 'closed' }),
      /Marathon is not run/,
    ),
    "DC/OS' checks": duringPause(1, (world, { name }) => world.sicken(name), /fails DC\/OS' checks/),
    'a pending reboot': duringPause(
      1,
      (_, { node }) => Object.assign(node, { hostSays: ['locksmithd=pending'] }),
      /reboot/,
    ),
    'after the last master': duringPause(3, (_, master) => breakEtcd(master), /has no healthy etcd/),
    'between two agents': duringPause(5, world => breakEtcd(world.machine('m1')), /m1 has no healthy etcd/),
    async 'between the drain and the reboot'(world) {
      world.when('a1', 'is drained', () => world.sicken('m2'))
      world.when('a1', 'boots', () => assert.fail('a1 has rebooted'))
      assertPaused(await world.type('node maintain a1 --reboot always --reason test'), /m2 fails DC\/OS' checks/)
    },
    async 'while another gate waits for a job'(world) {
      const job = { id: 'job', slave_id: world.machine('a3').node.idOnDisk ?? '', state: 'TASK_RUNNING' }
      const batch = { id: 'F2', name: 'batch', roles: ['*'], connected: true, checkpoint: false, tasks: [job] }
      world.whenBack('a2', () => {
        world.fake.frameworks.push(batch)
        after(120, () => breakEtcd(world.machine('m1')))
        after(180, () => Object.assign(job, { state: 'TASK_FINISHED' }))
      })
      assertPaused(await world.upgrade(), /m1 has no healthy etcd/)
      assert.deepEqual(world.stoppedAgents, ['a1', 'a2'])
    },
    ...forEach(
      { 'a restart': 'node restart m1', 'a reboot': 'node maintain a1 --reboot always' },
      line => async world => {
        breakEtcd(world.machine('m2'))
        assertPaused(await world.type(`${line} --accept task-loss --reason test`), /m2 has no healthy etcd/)
        assert.deepEqual(world.stopped, [])
      },
    ),
  },

  'own-health': {
    async 'a master'(world) {
      world.sicken('m3')
      assertPaused(await world.upgrade(), /m3 fails DC\/OS' checks/)
      assert.deepEqual(world.stopped, [])
    },
    'an agent': duringPause(5, world => world.sicken('a3'), /a3 fails DC\/OS' checks/),
    "an agent's disk": duringPause(5, world => Object.assign(world.machine('a3').node, { freeKib: 0 }), /a3 .* disks/),
    ...forEach({ 'the restart of a sick master': 'm2', 'the restart of a sick agent': 'a2' }, name => async world => {
      const { node } = world.machine(name)
      const healthy = structuredClone({ checks: node.checks, etcd: node.etcd })
      world.sicken(name)
      breakEtcd(world.machine(name))
      world.whenBack(name, () => Object.assign(node, healthy))
      assertFinished(await world.type(`node restart ${name} --reason test`))
    }),
    async 'after an attempt that has stopped nothing'(world) {
      const { node } = world.machine('a2')
      node.steps.onStart = step => void Object.assign(step, { state: 'ended', exit: 22 })
      assert.equal((await world.upgrade()).exit, 21)
      node.freeKib = 0
      assertPaused(await world.type('run resume'), /a2 .* disks/)
    },
    async 'the restart of a master that is down'(world) {
      world.machine('m2').stopServices()
      await passTime(120)
      assertFinished(await world.type('node restart m2 --reason test'))
    },
  },

  'absent-agents': {
    'before a master': duringPause(1, world => world.machine('a4').stopServices(), /a4 not active/),
    'an agent that has joined since': duringPause(
      1,
      async ({ simulation }) => {
        const agent = simulation.cluster.addAgent()
        agent.stopServices()
        await passTime(400)
      },
      /is unreachable/,
    ),
    async 'before an agent, although the limit has room'(world) {
      world.limits.atMost = 3
      await duringPause(4, () => world.machine('a1').stopServices(), /a1 .* is unreachable/)(world)
    },
    ...forEach({ 'a repair of a master': 'm2', 'a repair of an agent': 'a2' }, name => async world => {
      for (const down of ['a4', name]) world.machine(down).stopServices()
      await passTime(60)
      assertFinished(await world.type(`node restart ${name} --reason test`))
    }),
  },

  canaries: {
    ...forEach({ 'early in the soak': 60, 'at its end': 299 }, seconds => async world => {
      world.whenBack('a1', () => after(seconds, () => world.sicken('a1')))
      assertPaused(await world.upgrade(), /a1 fails DC\/OS' checks/)
      assert.equal((await findUnfinishedRun('orchard'))?.rollings.get('agents')?.hasSoaked, false)
      assertPaused(await world.type('run resume'), /a1 fails DC\/OS' checks/)
      assert.deepEqual(world.stoppedAgents, ['a1'])
    }),
    async 'the first agent is drained'(world) {
      drain(world, 'a1')
      for (const name of agents) world.whenBack(name, () => after(150, () => world.sicken(name)))
      assertPaused(await world.upgrade(), /a2 fails DC\/OS' checks/)
      assert.deepEqual(world.stoppedAgents, ['a1', 'a2'])
    },
    async 'the canary is drained in the soak'(world) {
      world.whenBack('a1', () => after(100, () => [drain(world, 'a1'), world.sicken('a1')]))
      assertPaused(await world.upgrade(), /a1 fails DC\/OS' checks/)
    },
    'after the soak': duringPause(6, world => world.sicken('a1'), /a1 fails DC\/OS' checks/),
    'the last turn': duringPause(6, world => world.sicken('a3'), /a3 fails DC\/OS' checks/),
    'at the end': duringPause(8, world => world.sicken('a1'), /a1 fails DC\/OS' checks/),
  },

  'finished-agents': {
    async 'an early agent fails before the end'(world) {
      world.whenBack('a4', () => world.sicken('a2'))
      const pause = await world.upgrade()
      assertPaused(pause, /a2 fails DC\/OS' checks/)
      world.sicken('a3')
      assertPaused(await world.override(pause), /did not pass[^:]*: a3 fails DC\/OS' checks/)
    },
    async 'as many as may fail'(world) {
      world.limits.failures = 1
      world.whenBack('a4', () => world.sicken('a2'))
      assertFinished(await world.upgrade())
    },
    ...forEach({ 'a restart': 'node restart', 'a reboot': 'node maintain --reboot always' }, line => async world => {
      world.whenBack('a4', () => world.sicken('a2'))
      assertPaused(await world.type(`${line} --agents --accept task-loss --reason test`), /a2 fails DC\/OS' checks/)
    }),
  },

  'missing-tasks': {
    ...forEach(
      Object.fromEntries(['TASK_FAILED', 'TASK_KILLED', 'TASK_FINISHED', 'forgotten'].map(state => [state, state])),
      state => async world => {
        const { end } = world.addStore()
        for (const name of agents) world.whenBack(name, () => after(200, () => end(name, state)))
        assertPaused(await world.upgrade(), /store lacks 1 task that ran on a1/)
        assert.deepEqual(world.stoppedAgents, ['a1'])
      },
    ),
    async 'a framework vanishes with the leader'(world) {
      world.addStore()
      world.whenBack(findLeader(world)?.name ?? '', () => world.fake.frameworks.splice(0))
      assertPaused(await world.upgrade(), /store lacks 5 tasks/)
      assert.deepEqual(world.stoppedAgents, [])
    },
    async 'a replica with a volume finishes before its turn'(world) {
      const { end } = world.addStore()
      await duringPause(1, () => end('a4', 'TASK_FINISHED'), /store lacks 1 task that ran on a4/)(world)
    },
    ...forEach(
      { 'a new replica on an upgraded agent': 'a1', 'the successor from a drained agent': 'a2' },
      node => async world => {
        const { store, end } = world.addStore({ holds: 'reservation' })
        await world.upgradeOnly(4)
        if (node === 'a2') {
          drain(world, 'a1')
          end('a1', 'TASK_KILLED')
        }
        const task = { id: 'new', slave_id: world.machine(node).node.idOnDisk ?? '', state: 'TASK_RUNNING' }
        store.tasks.push(Object.assign(task, { holds: 'reservation' as const }))
        world.whenBack('a3', () => Object.assign(task, { state: 'TASK_FAILED' }))
        assertPaused(await world.type('run resume'), new RegExp(`store lacks 1 task that ran on ${node}`))
      },
    ),
    async 'a store that starts during the run'(world) {
      await world.upgradeOnly(4)
      const { end } = world.addStore()
      world.whenBack('a2', () => end('a2', 'TASK_FAILED'))
      assertPaused(await world.type('run resume'), /store lacks 1 task that ran on a2/)
    },
    async 'on an agent that has failed within the budget'(world) {
      world.limits.failures = 2
      const { end } = world.addStore()
      for (const name of agents.slice(1)) world.whenBack(name, () => end(name, 'TASK_FAILED'))
      await world.upgrade()
      assert.deepEqual(world.stoppedAgents, ['a1', 'a2'])
    },
  },

  'vanished-apps': {
    ...forEach({ 'with the first master': 1, 'with the last one': 3 }, done => async world => {
      await world.upgradeOnly(done)
      loseAppsWithMarathon(world)
      assertPaused(await world.type('run resume'), /did not pass: \/web has vanished/)
      assert.deepEqual([world.stopped.length, world.stoppedAgents], [3, []])
    }),
    'most apps at once': async world => {
      const { apps } = world.fake.marathon
      apps.push({ id: '/db', instances: 1, tasksRunning: 1, tasksUnhealthy: 0 })
      await duringPause(1, () => apps.splice(0), /did not pass: \/web, \/db have vanished at once/)(world)
    },
  },

  'failure-budget': {
    async 'a resume while the failed agent is checked again'(world) {
      world.limits.atMost = 2
      const { checks } = world.machine('a3').node
      const healthy = { ...checks }
      for (const name of ['a2', 'a3']) world.whenBack(name, () => world.sicken(name))
      await world.upgrade()
      Object.assign(checks, healthy)
      await world.type('run resume', { event: '"lane-started"', afterWrites: 1, afterSeconds: 30, how: 'kill' })
      assertPaused(await world.type('run resume'), /a2 runs 2.2.1 and its checks pass/)
      assert.deepEqual(world.stoppedAgents.toSorted(), ['a1', 'a2', 'a3'])
      await world.type('run hold a2 --reason later')
      assertPaused(await world.type('run resume'), /all other nodes are done/)
    },
    async 'an agent that waited for a job'(world) {
      world.limits.atMost = 2
      const job = { id: 'job', slave_id: world.machine('a3').node.idOnDisk ?? '', state: 'TASK_RUNNING' }
      const batch = { id: 'F2', name: 'batch', roles: ['*'], connected: true, checkpoint: false, tasks: [job] }
      world.whenBack('a1', () => world.fake.frameworks.push(batch))
      world.machine('a2').node.steps.onStart = step => {
        Object.assign(step, { state: 'ended', exit: 1 })
        after(200, () => Object.assign(job, { state: 'TASK_FINISHED' }))
      }
      assert.equal((await world.upgrade()).exit, 21)
      assert.equal((await world.type('run resume')).exit, 21)
      assert.deepEqual(world.stoppedAgents, ['a1'])
    },
  },

  'no-answer': {
    CockroachDB: duringPause(
      1,
      (_, { node }) => Object.assign(node, { hostSays: ['iam=silent'] }),
      /no answer from Cock/,
    ),
    'a canary': duringPause(4, (_, canary) => Object.assign(canary, { isCutOff: true }), /a1 can't be checked/),
    "DC/OS' checks": duringPause(4, (_, { node }) => Object.assign(node.checks, { cluster: '' }), /did not answer/),
  },

  overrides: {
    async 'a known check of a master'(world) {
      world.sicken('m1', 'clock_sync')
      assertFinished(await world.override(await world.upgrade()))
    },
    async 'another check of that master'(world) {
      world.sicken('m1', 'clock_sync')
      world.whenBack('a1', () => world.sicken('m1', 'components'))
      assertPaused(await world.override(await world.upgrade()), /check components/)
      assert.deepEqual(world.stoppedAgents, ['a1'])
    },
    async 'one lost replica, and not the next'(world) {
      const { end } = world.addStore()
      for (const name of ['a1', 'a3']) world.whenBack(name, () => end(name, 'TASK_FAILED'))
      const second = await world.override(await world.upgrade())
      assertPaused(second, /store lacks 1 task that ran on a3/)
      assertFinished(await world.override(second))
    },
    async "a task's loss, and not the wait for its return"(world) {
      const { end } = world.addStore()
      world.whenBack('a1', () => end('a1', 'TASK_LOST'))
      assertPaused(await world.override(await world.upgrade()), /store lacks 1 task/)
      assert.deepEqual(world.stoppedAgents, ['a1'])
    },
    async 'one task, and not its framework'(world) {
      const slave_id = world.machine('a1').node.idOnDisk ?? ''
      const tasks = ['RUNNING', 'STAGING'].map(state => ({ id: state, slave_id, state: `TASK_${state}` }))
      world.fake.frameworks.push({ id: 'F2', name: 'batch', roles: ['*'], connected: true, tasks })
      world.whenBack('a1', () => tasks.map(task => Object.assign(task, { state: 'TASK_LOST' })))
      assertPaused(await world.override(await world.upgrade()), /has lost 1 task: batch: RUNNING on a1/)
    },
    async 'no answer, and not what is found later'(world) {
      const canary = world.machine('a1')
      world.when('a1', 'script ended', () => after(1, () => Object.assign(canary, { isCutOff: true })))
      const pause = await world.upgrade()
      canary.isCutOff = false
      world.sicken('a1')
      assertPaused(await world.override(pause), /check components/)
    },
    async 'what has changed before the resume'(world) {
      world.whenBack('a1', () => after(100, () => world.sicken('a1')))
      const pause = await world.upgrade()
      breakEtcd(world.machine('m1'))
      assertPaused(await world.override(pause), /m1 has no healthy etcd/)
    },
    async "an agent's absence, and not its later new id"(world) {
      const agent = world.machine('a5')
      let backCount = 0
      world.whenBack('a5', () => backCount++ === 0 && agent.stopServices())
      const pause = await world.upgrade()
      after(60, () => {
        world.simulation.cluster.changeId(agent)
        agent.startServices()
      })
      const second = await world.override(pause)
      assertPaused(second, /a5 .*new id/)
      assertFinished(await world.override(second))
    },
    async 'the rest of the soak'(world) {
      world.whenBack('a1', () => after(100, () => world.sicken('a1', 'clock_sync')))
      const pause = await world.upgrade()
      after(200, () => world.sicken('a1', 'components'))
      assertPaused(await world.override(pause), /check components/)
      assert.deepEqual(world.stoppedAgents, ['a1'])
    },
    async 'a vanished app'(world) {
      await world.upgradeOnly(1)
      loseAppsWithMarathon(world)
      assertFinished(await world.override(await world.type('run resume')))
    },
  },

  'node-left-down': {
    ...forEach({ 'a master': 1, 'the first master': 0 }, done => async world => {
      if (done > 0) await world.upgradeOnly(done)
      const untouched = world.simulation.cluster.masters.filter(({ name }) => !world.stopped.includes(name))
      for (const master of untouched) failScriptOnce(world, master)
      assert.equal((await (done > 0 ? world.type('run resume') : world.upgrade())).exit, 21)
      const [down, other] = untouched.toSorted((a, b) => Number(a.isUp) - Number(b.isUp))
      assert.equal(down?.isUp, false)
      Object.assign(other?.node ?? {}, { hostSays: ['iam=no-majority'] })
      await world.type('run resume')
      assert.equal(down?.isUp, true)
    }),
    async 'an agent'(world) {
      failScriptOnce(world, world.machine('a2'))
      assert.equal((await world.upgrade()).exit, 21)
      world.machine('a5').stopServices()
      breakEtcd(world.machine('m1'))
      await world.type('run resume')
      assert.equal(world.machine('a2').isUp, true)
    },
  },

  'ordinary-work': {
    async 'an app is scaled down, and another was broken'(world) {
      const [app] = world.fake.marathon.apps
      world.fake.marathon.apps.push({ ...(app ?? assert.fail('no app')), id: '/broken', tasksRunning: 0 })
      world.whenBack('a2', () => Object.assign(app ?? {}, { instances: 1, tasksRunning: 1 }))
      assertFinished(await world.upgrade())
    },
    async 'an app is scaled up without room, and then deleted'(world) {
      const { apps } = world.fake.marathon
      world.whenBack('a1', () => Object.assign(apps[0] ?? {}, { instances: 4 }))
      world.whenBack('a4', () => apps.splice(0))
      const screen = await world.upgrade()
      assertFinished(screen)
      assert.match(screen.text, /Deleted during the run: \/web\./)
    },
    async 'a replica was down, and another one restarts'(world) {
      const { store, end } = world.addStore()
      end('a4', 'TASK_FAILED')
      world.whenBack('a1', () => {
        end('a1', 'TASK_FAILED')
        const successor = { id: 'new', slave_id: world.machine('a1').node.idOnDisk ?? '', state: 'TASK_RUNNING' }
        after(200, () => store.tasks.push({ ...successor, holds: 'volume' }))
      })
      assertFinished(await world.upgrade())
    },
    async 'a job with a reservation finishes before its turn, and Mesos forgets it'(world) {
      const { end } = world.addStore({ holds: 'reservation' })
      world.whenBack('a1', () => end('a5', 'TASK_FINISHED'))
      world.whenBack('a3', () => end('a5', 'forgotten'))
      assertFinished(await world.upgrade())
    },
    async 'the chosen master becomes the leader'(world) {
      await world.upgrade({ event: '"lane-started"', afterWrites: 1, afterSeconds: 0, how: 'Ctrl-C' })
      const chosen = (await findUnfinishedRun('orchard'))?.rollings.get('masters')?.choices[0]?.node
      while (findLeader(world)?.name !== chosen) {
        world.simulation.cluster.moveLeader()
        await passTime(90)
      }
      assertFinished(await world.type('run resume'))
      assert.equal(world.stopped[2], chosen)
    },
  },
}
