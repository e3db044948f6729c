// What a restart does to the tasks of all frameworks: before it, in the plan, and afterwards.
import { describe, expect, test, vi } from 'vitest'
import { unitStartsScript } from '../../../../src/cluster/next-start/units.ts'
import { planNodeRestart } from '../../../../src/operations/nodes/plan-restart.ts'
import { planTaskLoss } from '../../../../src/operations/upgrade/task-loss.ts'
import { gateChecks } from '../../../../src/runs/gates.ts'
import { withConsent } from '../../../utils/consent.ts'
import { gateContextOf } from '../../../utils/contexts.ts'
import { executorPid, type FakeStart, settingsFile } from '../../../utils/fake-start.ts'
import { type FakeContext, type FakeTask, fakeContext } from '../../../utils/fake-world.ts'
import { firstList, noteTexts } from '../../../utils/plan-notes.ts'
import { verdictOf } from './verdict.ts'

const agentId = '68f22737-S0'
const own = `/var/lib/mesos/slave/meta/slaves/${agentId}`
const task = (id: string, more: Partial<FakeTask> = {}): FakeTask => ({
  id,
  slave_id: agentId,
  state: 'TASK_RUNNING',
  ...more,
})

function clusterWith(tasks: FakeTask[], checkpoint = true): FakeContext {
  const fake = fakeContext({ file: { zookeeper: { sessionTimeout: '0.2s' } } })
  fake.frameworks.push({ id: 'F1', name: 'batch', roles: [], connected: true, checkpoint, tasks })
  return fake
}

const surviveWith = (more: object) =>
  ({
    type: 'may-go-down',
    node: 'a1',
    stop: { kind: 'restart', accepted: [], acceptedFrameworks: [], ...more },
  }) as const
const survive = surviveWith({})

describe('before an agent goes down', () => {
  test('the task of a framework that does not checkpoint holds it up', async () => {
    expect(
      await verdictOf(clusterWith([task('job'), task('done', { state: 'TASK_FINISHED' })], false), survive),
    ).toEqual({
      passed: false,
      observed: '1 task would end: batch: job on a1 (the framework does not checkpoint)',
      expected: 'no task ends but those that you accepted',
      differences: ['the end of task job of batch'],
      suggestion: "resume when they have finished, or let them end:  dcosctl run resume --override GATE --reason '…'",
    })
  })

  test.each<[string, (start: FakeStart) => unknown, Partial<FakeTask>?]>([
    ['the agent would lack the containerizer docker', () => {}, { isDocker: true }],
    ['it is still starting', () => {}, { state: 'TASK_STAGING' }],
    [
      'its executor waits only 30 s for the agent',
      start => Object.assign(start.environment, { MESOS_RECOVERY_TIMEOUT: '30secs' }),
    ],
    [
      'the agent would wait only 0.1 s for its executor',
      start => Object.assign(start.files, { [settingsFile]: 'MESOS_EXECUTOR_REREGISTRATION_TIMEOUT=100ms' }),
    ],
    [
      'systemd stops its executor with the agent',
      start =>
        start.sections.push(['members', `/proc/${executorPid}/cgroup:0::/system.slice/dcos-mesos-slave.service`]),
    ],
    [
      'the agent has no checkpoint of it',
      start => Object.assign(start.files, { [`${own}/frameworks/F1/framework.pid`]: '' }),
    ],
    ["the agent's checkpoints are from another boot", start => start.sections.push(['boot', 'next-boot'])],
  ])('a task would end because %s', async (reason, change, fields) => {
    const fake = clusterWith([task('job', fields)])
    change(fake.node('a1').start)

    expect((await verdictOf(fake, survive)).observed).toBe(`1 task would end: batch: job on a1 (${reason})`)
  })

  test('a task that has finished since the leader listed it needs no checkpoint', async () => {
    const fake = clusterWith([
      task('job', { knownTo: 'master' }),
      task('job', { knownTo: 'agent', state: 'TASK_FINISHED' }),
    ])
    fake.node('a1').start.files[`${own}/frameworks/F1/framework.pid`] = ''

    const plan = await planNodeRestart(fake.ctx, { names: ['a1'], masters: false, agents: false, reason: 'a test' })

    expect(firstList(plan)).toBeUndefined()
  })

  test('an upgrade needs a longer recovery time-out than a restart', async () => {
    const fake = clusterWith([task('job')])
    fake.node('a1').start.environment.MESOS_RECOVERY_TIMEOUT = '2mins'

    expect(await verdictOf(fake, survive)).toMatchObject({ passed: true, observed: '1 task will keep running' })
    expect(await verdictOf(fake, surviveWith({ target: { version: '2.2.1' } }))).toMatchObject({ passed: false })
  })

  test('an agent that is upgraded already is not stopped, so its tasks hold nothing up', async () => {
    const ask = (target: { version: string; packages?: string }) =>
      verdictOf(clusterWith([task('job')], false), surviveWith({ target }))

    expect(await ask({ version: '2.1.1' })).toMatchObject({ passed: true })
    expect(await ask({ version: '2.1.1', packages: 'ff'.repeat(32) })).toMatchObject({ passed: false })
  })

  test('an acceptance covers the tasks that the plan named, and later ones only by their framework', async () => {
    const accepted = [{ framework: 'F1', ids: ['job'] }]
    const fake = clusterWith([task('job'), task('later')], false)

    expect((await verdictOf(fake, surviveWith({ accepted }))).observed).toContain(
      '1 task would end: batch: later on a1',
    )
    expect(await verdictOf(fake, surviveWith({ acceptedFrameworks: ['F1'] }))).toMatchObject({ passed: true })
  })

  test('the leader is asked if the agent does not answer, unless the agent is down already', async () => {
    const fake = clusterWith([task('job')], false)
    fake.node('a1').flags = undefined
    const down = clusterWith([task('job')], false)
    down.node('a1').flags = undefined
    down.agent('a1').active = false

    expect([(await verdictOf(fake, survive)).passed, (await verdictOf(down, survive)).passed]).toEqual([false, true])
  })
})

describe('the plan', () => {
  const plan = (fake: FakeContext, flags: object = {}) =>
    withConsent(planNodeRestart(fake.ctx, { names: ['a1'], reason: 'r', ...flags }), { reason: 'r', ...flags })
  const withJob = () => clusterWith([task('job'), task('elsewhere', { slave_id: '68f22737-S1' })], false)

  test('names the tasks that end, and does not run without an acceptance', async () => {
    const lines = ['batch: job on a1 (the framework does not checkpoint)']

    expect((await plan(withJob(), { plan: true })).notes.slice(0, 2)).toMatchObject([
      { topic: 'loss', text: '1 task will end', items: lines, risk: { name: 'task-loss' } },
      { topic: 'stop', text: 'batch loses 1 of 2 tasks with a1.' },
    ])
    await expect(plan(withJob())).rejects.toThrow(`1 task will end:\n- ${lines[0]}`)
    expect(await plan(withJob(), { accept: ['task-loss'] })).toMatchObject({
      notes: expect.arrayContaining([
        expect.objectContaining({ topic: 'loss', text: '1 task will end', items: lines }),
      ]),
      accepted: [{ what: 'task-loss', by: 'ann', reason: 'r' }],
    })
  })

  test("also names those that only the agent's host shows", async () => {
    await expect(plan(clusterWith([task('job', { isDocker: true })]))).rejects.toThrow('lack the containerizer docker')
  })

  test('names an agent that could not be asked, with or without tasks that are known to end', async () => {
    const fake = clusterWith([task('job', { isDocker: true })])
    const { host } = fake.node('a1')
    const { run } = host
    vi.spyOn(host, 'run').mockImplementation(async (script, options) =>
      script === unitStartsScript ? { exit: 1, stdout: '', stderr: 'Connection timed out' } : run(script, options),
    )

    expect(firstList(await plan(fake))).toMatchObject({
      text: 'Tasks may end on a1, which could not be asked',
      items: [],
    })
    fake.frameworks.push({ id: 'F2', name: 'cron', roles: [], connected: true, checkpoint: false, tasks: [task('t')] })
    const summary = firstList(await plan({ ...fake, ctx: { ...fake.ctx, cache: new Map() } }, { plan: true }))
    expect(summary?.items?.at(-1)).toBe('More may end on a1, which could not be asked')
  })

  test('for a hung agent alone needs the acceptance too, if Mesos has a leader to ask', async () => {
    const [hung, leaderless] = [withJob(), withJob()]
    for (const fake of [hung, leaderless]) fake.node('a1').flags = undefined
    for (const name of ['m1', 'm2', 'm3']) leaderless.node(name).mesos = 'standby'
    const service = 'agent'

    await expect(plan(hung, { service })).rejects.toThrow('batch: job on a1')
    expect(firstList(await plan(hung, { service, accept: ['task-loss'] }))?.text).toBe('1 task will end')
    expect(firstList(await plan(withJob(), { service }))).toBeUndefined()
    expect(noteTexts(await plan(leaderless, { service })).at(-1)).toContain("can't tell whether tasks will end")
  })

  test('that was saved accepts the tasks that it named, and no others', async () => {
    const restarts = { stopped: [{ name: 'a1', id: agentId, state: 'active' }], reinstalls: true } as const
    const { ctx } = clusterWith([task('job'), task('later')], false)
    const again = async (savedPlan: Awaited<ReturnType<typeof plan>>) =>
      (await planTaskLoss(ctx, restarts, { savedPlan })).tasks.accepted

    expect((await again(await plan(withJob(), { accept: ['task-loss'] }))).get('a1')).toEqual([
      { framework: 'F1', ids: ['job'] },
    ])
    expect(await again(await plan(fakeContext()))).toEqual(new Map())
  })
})

describe('afterwards', () => {
  const statuses = (startedAt: number, state: string, endedAt: number) => ({
    state,
    statuses: [
      { state: 'TASK_RUNNING', timestamp: startedAt },
      { state, timestamp: endedAt },
    ],
  })
  const a1 = (ids: readonly string[], accepted: readonly string[] = []) => ({
    ...{ node: 'a1', id: agentId },
    running: [{ framework: 'F1', ids }],
    accepted: [{ framework: 'F1', ids: accepted }],
  })
  const a2 = { node: 'a2', id: '68f22737-S1', running: [], accepted: [] }
  const kept = (...agents: readonly (typeof a2 | ReturnType<typeof a1>)[]) =>
    ({ type: 'tasks-kept', agents, acceptedFrameworks: [] }) as const

  test('tasks that have ended by themselves, or as accepted, are counted', async () => {
    const ended = ['FINISHED', 'KILLED', 'FAILED', 'LOST'].map(state => task(state, statuses(1, `TASK_${state}`, 2000)))
    const fake = clusterWith([task('runs'), ...ended, task('only-agent', { state: 'TASK_FINISHED', knownTo: 'agent' })])
    const planned = a1(['runs', 'FINISHED', 'KILLED', 'FAILED', 'LOST', 'only-agent', 'unknown'], ['LOST'])

    expect(await verdictOf(fake, kept(planned, a2))).toMatchObject({
      passed: true,
      observed:
        '1 still running, 2 finished, 1 killed by their framework, 1 failed, 1 ended as accepted, 1 ended, and Mesos no longer knows how',
    })
  })

  test.each(['TASK_LOST', 'TASK_GONE', 'TASK_DROPPED', 'TASK_UNREACHABLE'])('%s fails the check', async state => {
    const fake = clusterWith([task('job', { state, knownTo: 'master' })])

    for (const check of [kept(a1(['job'])), kept(a1(['job']), a2)])
      expect(await verdictOf(fake, check)).toMatchObject({
        passed: false,
        observed: `Mesos has lost 1 task: batch: job on a1 (${state})`,
      })
  })

  test('a task that the plan did not know counts if it ran, and was lost since', async () => {
    const fake = clusterWith([
      task('later', statuses(950, 'TASK_LOST', 960)),
      task('earlier', statuses(1, 'TASK_LOST', 899)),
      task('never-ran', { state: 'TASK_LOST', statuses: [{ state: 'TASK_LOST', timestamp: 960 }] }),
    ])

    const run = { run: '1970-01-01T001500Z-0a0a', dropped: new Set<string>(), held: new Set<string>() }

    const { observed } = await gateChecks['tasks-kept'](kept(a1([]), a2), fake.ctx, gateContextOf({ run }))

    expect(observed).toBe('Mesos has lost 1 task: batch: later on a1 (TASK_LOST)')
  })

  test('a task whose executor the agent found dead is lost, although Mesos calls it failed', async () => {
    const fake = clusterWith([
      task('job', statuses(1, 'TASK_FAILED', 1001)),
      task('new', statuses(1001, 'TASK_FAILED', 1002)),
    ])

    expect((await verdictOf(fake, kept(a1(['job'])))).observed).toMatch(/^Mesos has lost 1 task: batch: job on a1/)
  })

  test("after the operator's command, a task that has failed since then is lost, as by a restart of Docker", async () => {
    const fake = clusterWith([
      task('ended', statuses(1, 'TASK_FAILED', 960)),
      task('earlier', statuses(1, 'TASK_FAILED', 940)),
      task('job', statuses(1, 'TASK_FINISHED', 960)),
      task('new', statuses(955, 'TASK_FAILED', 960)),
    ])
    const run = { run: '1970-01-01T001500Z-0a0a', dropped: new Set<string>(), held: new Set<string>() }
    fake.node('a1').noteByFile = { '/var/lib/dcosctl/command.before': `${run.run}\n950\n` }
    const check = { ...kept(a1(['earlier', 'job'])), isAfterCommand: true } as const

    const { observed } = await gateChecks['tasks-kept'](check, fake.ctx, gateContextOf({ run }))

    expect(observed).toBe('1 task has ended since the command began: batch: ended on a1 (TASK_FAILED)')
  })

  test('an override of the gate before the restart is not asked for again', async () => {
    const { ctx } = clusterWith([task('job', { state: 'TASK_LOST' })])
    const ask = (name: string) =>
      gateChecks['tasks-kept'](
        kept(a1(['job']), a2),
        ctx,
        gateContextOf({
          run: {
            ...{ dropped: new Set(), held: new Set() },
            accepted: new Set([name]),
          },
        }),
      )

    const verdicts = await Promise.all(
      ['job of batch', 'other of batch', 'job of other'].map(task => ask(`the end of task ${task}`)),
    )

    expect(verdicts.map(({ passed }) => passed)).toEqual([true, false, false])
  })
})
