// Which services a restore restarts, what that needs, and how its run ends without them.
// @module-tag slow
import { describe, expect, test, vi } from 'vitest'
import { resumablePlanFields } from '../../../../../runbooks/common.ts'
import { servicesReturnGate } from '../../../../../runbooks/restore-zookeeper.ts'
import { readLiveSchedulerZnodes } from '../../../../../src/cluster/discovery/mesos/volumes.ts'
import { findRedeployments, findRestarts } from '../../../../../src/operations/restore/schedulers/find-restarts.ts'
import { assessVolumes } from '../../../../../src/operations/restore/volumes/survey.ts'
import { applyConsent, listMissingAcceptances } from '../../../../../src/plan/consent.ts'
import { formatListNote, onlyInReport } from '../../../../../src/plan/notes.ts'
import { buildRunReport } from '../../../../../src/runs/reports/format-run.ts'
import { type FakeTask, fakeContext } from '../../../../utils/fake-world.ts'
import { runOf } from '../../../sweep/faults.ts'
import {
  defined,
  giveRecordedVolumes,
  readZnodes,
  recordedTree,
  sdkTree,
  sdkVolume,
  type Tree,
} from '../volumes/recorded.ts'

vi.mock('../../../../../src/cluster/discovery/mesos/volumes.ts', { spy: true })

const kafka = { name: 'data/kafka', role: 'data', frameworkId: 'F2', isLabelled: true }

/** The brokers in `restarted`, and the apps whose ids have one of these words, have newer tasks than the backup. */
function cluster(restarted: readonly (number | string)[]) {
  const fake = fakeContext()
  giveRecordedVolumes(fake)
  for (const [index, agent] of fake.agents.entries())
    agent.reserved = [...(agent.reserved ?? []), sdkVolume(kafka, `v${index}`)]
  const brokers = (isNow: boolean) =>
    sdkTree(
      kafka,
      Object.fromEntries(
        fake.agents.map(({ id: agentId }, index) => [
          `kafka-${index}-broker`,
          { volume: `v${index}`, agentId, start: isNow && restarted.includes(index) ? 2 : 1 },
        ]),
      ),
    )
  const restart = ([path, data]: [string, Buffer]) =>
    restarted.some(word => path.includes(`${word}.instance`))
      ? [path, Buffer.from(String(data).replaceAll('_app.1', '_app.2'))]
      : [path, data]
  const saved = { ...recordedTree, ...brokers(false) }
  const live: Tree = { ...Object.fromEntries(Object.entries(recordedTree).map(restart)), ...brokers(true) }
  function runTasksOf(tree: Tree, isUp = (_id: string) => true) {
    const tasksAt = (isOfRoot: (root: string) => boolean) =>
      readZnodes(tree).flatMap(({ root, taskIds = [], agentId = fake.agent('a1').id, volumes }) =>
        taskIds
          .filter(id => isOfRoot(root) && isUp(id))
          .map(
            (id): FakeTask => ({ id, slave_id: agentId, state: 'TASK_RUNNING', ...(volumes && { holds: 'volume' }) }),
          ),
      )
    fake.frameworks.splice(
      0,
      2,
      {
        id: defined(fake.marathon.frameworkId ?? undefined),
        name: 'marathon',
        roles: [],
        connected: true,
        tasks: tasksAt(root => root === '/marathon'),
      },
      { id: 'F2', name: kafka.name, roles: ['data'], connected: true, tasks: tasksAt(root => root !== '/marathon') },
    )
  }
  runTasksOf(live)
  const app = (id: string, instances: number) => ({ id, instances, tasksRunning: instances, tasksUnhealthy: 0 })
  fake.marathon.apps = [app('/shop/web', 2), app('/toplevel', 1)]
  const open = () => ({ ...fake.ctx, cache: new Map() })
  async function assess(deactivated: readonly string[] = [], withNewerVolume?: string) {
    const ctx = open()
    const atRisk = await assessVolumes(ctx, { znodes: readZnodes(saved), path: '/', how: 'mirror' }, readZnodes(live))
    const destroyed = atRisk.volumes
      .filter(({ node }) => node === withNewerVolume)
      .map(volume => ({ ...volume, service: '/newer', root: '/marathon', isReleased: false }))
    const restarts = await findRestarts(
      ctx,
      { ...atRisk, destroyed },
      {
        deactivate: deactivated.map(node => ({ node, id: fake.agent(node).id })),
      },
    )
    const text = restarts.notes.flatMap(formatListNote).join('\n')
    return { ...restarts, text, needs: listMissingAcceptances(restarts) }
  }
  /** Runs the last gate of a restore. */
  async function finish(awaited: Awaited<ReturnType<typeof assess>>['awaited']) {
    vi.mocked(readLiveSchedulerZnodes).mockResolvedValue(readZnodes(saved))
    const timing = { within: 2, every: 1, steady: 0 }
    const parts = [servicesReturnGate(awaited, { cluster: timing, master: timing })]
    const run = runOf({
      ...resumablePlanFields('restore', fake.ctx.file.cluster),
      ...{ title: 'Restore', notes: [onlyInReport('The way back.')], accepted: [] },
      stages: [{ id: 'after', title: 'Check', parts }],
    })
    const outcome = await run.start(open())
    const waited = run.events.some(({ event }) => event === 'gate-unwell')
    return { outcome, waited, ...buildRunReport({ run: 'R', outcome, state: run.state() }) }
  }
  return { fake, saved, runTasksOf, assess, finish }
}

describe('the plan', () => {
  test('says nothing if the backup knows all tasks', async () => {
    expect(await cluster([]).assess()).toMatchObject({ text: '', needs: [] })
  })

  test('names a service that loses one broker, and needs nothing for it', async () => {
    expect(await cluster([1]).assess()).toMatchObject({
      text: expect.stringContaining('data/kafka: 1 of 3 instances'),
      needs: [],
    })
  })

  test('begins with the apps that lose all their instances, and needs end-newer-tasks for them', async () => {
    const { text, needs } = await cluster(['shop_web', 1]).assess()

    expect(text).toMatch(/^These services lose ALL .*\n.*\/shop\/web: 2 of 2 instances\n.*\n.*data\/kafka: 1 of 3/)
    expect(needs).toEqual(['end-newer-tasks'])
  })

  test.for([
    [[0, 1], 'data/kafka: 2 of 3'],
    [['toplevel'], '/toplevel: 1 of 1'],
  ] as const)('needs end-newer-tasks for %j', async ([restarted, line]) => {
    expect(await cluster(restarted).assess()).toMatchObject({
      text: expect.stringContaining(line),
      needs: ['end-newer-tasks'],
    })
  })

  test('needs an acceptance for each service that can not return', async () => {
    const site = cluster([1])

    expect((await site.assess(['a1'])).needs).toEqual([])
    expect((await site.assess(['a2'])).needs).toEqual(['app-outage:data/kafka'])
    const all = await cluster(['shop_web', 1]).assess(['a1', 'a2', 'a3'])
    expect(all.needs).toEqual(['end-newer-tasks', 'app-outage:/shop/web', 'app-outage:data/kafka'])
    expect(all.text).toContain('/shop/web stays at 0 of 2 instances: no agent is active')
    site.fake.agent('a2').reserved = []
    expect((await site.assess()).needs).toEqual(['app-outage:data/kafka'])
  })

  test('knows which acceptances --keep-volumes would bring', async () => {
    expect(await cluster([1]).assess([], 'a2')).toMatchObject({
      needs: [],
      risksOfKeeping: ['app-outage:data/kafka'],
    })
  })

  test('takes a bare app-outage for an app with one instance', async () => {
    const plan = { ...(await cluster(['toplevel']).assess(['a1', 'a2', 'a3'])), accepted: [] }

    expect(applyConsent(plan, { accept: ['app-outage', 'end-newer-tasks'], reason: 'r' }, 'ann').accepted).toHaveLength(
      2,
    )
  })

  test.for(['Mesos', 'Marathon'])('says so and needs nothing if %s has no leader', async service => {
    const { fake, assess } = cluster([0, 1, 2])
    if (service === 'Marathon') fake.marathon.leader = undefined
    else for (const name of fake.masters) fake.node(name).mesos = 'standby'

    expect(await assess()).toMatchObject({
      text: expect.stringContaining("Can't tell which services restart"),
      needs: [],
    })
  })
})

test.for([
  [1, 0.5, ['end-newer-tasks']],
  [3, 0.5, []],
  [3, 0, ['end-newer-tasks']],
  [4, 0.5, ['end-newer-tasks']],
] as const)(
  'another definition of an app with %i volumes and the capacity %d needs %j',
  async ([count, capacity, needs]) => {
    const fake = fakeContext()
    const tasks = Array.from({ length: count }, (_, index): FakeTask => {
      const id = `db.instance-0000000${index}-0843-11f2-bec4-e25bd83be2f2._app.1`
      return { id, slave_id: fake.agent('a1').id, state: 'TASK_RUNNING', holds: 'volume' }
    })
    fake.frameworks.push({ id: fake.marathon.frameworkId ?? '', name: 'marathon', roles: [], connected: true, tasks })
    fake.marathon.apps = [{ id: '/db', instances: count, tasksRunning: count, tasksUnhealthy: 0 }]
    const definition = {
      id: '/db',
      container: { volumes: [{ containerPath: 'data', persistent: { size: 1 } }] },
      upgradeStrategy: { minimumHealthCapacity: capacity },
    }

    const notes = await findRedeployments(fake.ctx, [{ kind: 'app', id: '/db', definition, dependsOn: [] }])

    expect(listMissingAcceptances({ notes })).toEqual(needs)
  },
)

describe('the run', () => {
  test('ends well once the restored tasks serve', async () => {
    const site = cluster(['shop_web', 0, 1])
    const { awaited } = await site.assess()
    site.runTasksOf(site.saved)

    expect(await site.finish(awaited)).toMatchObject({ waited: false, error: undefined })
  })

  test('counts no task that its scheduler is going to end, finishes, names the services, and exits with 3', async () => {
    const site = cluster(['shop_web', 0, 1])

    const { outcome, waited, error, text } = await site.finish((await site.assess()).awaited)

    expect({ outcome, waited, exit: error?.exitCode }).toEqual({ outcome: { run: 'finished' }, waited: true, exit: 3 })
    expect(error?.message).toContain('/shop/web (0 of 2), data/kafka (1 of 3)')
    expect(text).toContain('The way back.')
  })

  test('does not wait for what can not return, but names it', async () => {
    const site = cluster([1])
    const { awaited } = await site.assess(['a2'])
    site.runTasksOf(site.saved, id => !id.includes('kafka-1'))

    const { waited, error } = await site.finish(awaited)

    expect(waited).toBe(false)
    expect(error?.message).toContain('not back: data/kafka (2 of 3).')
  })

  test("exits with 3 if it can't tell", async () => {
    const site = cluster([])
    const { awaited } = await site.assess()
    site.fake.marathon.leader = undefined

    expect((await site.finish(awaited)).error?.message).toContain('/shop/web (unknown)')
  })
})
