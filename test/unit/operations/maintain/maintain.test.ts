// The guards of `node maintain`: apps keep their capacity, and a host is rebooted once.

import { mkdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterEach, describe, expect, test, vi } from 'vitest'
import { noteCommandStart, readCommandStart } from '../../../../src/cluster/context/command-start.ts'
import { addTimeEstimates } from '../../../../src/cluster/discovery/estimates.ts'
import { invalidateRequestCache } from '../../../../src/cluster/discovery/request-cache.ts'
import * as batchClient from '../../../../src/cluster/discovery/zookeeper/zookeeper-batch-client.ts'
import { mastersReachAgentCheck } from '../../../../src/cluster/gates/nodes/registration.ts'
import { machineScript } from '../../../../src/cluster/host/machine-state.ts'
import * as journalFile from '../../../../src/engine/journal-file.ts'
import { createInitialRunState } from '../../../../src/engine/state.ts'
import * as sdk from '../../../../src/operations/frameworks/plans-complete-gate.ts'
import { dockerSupportedCheck, survivesRebootCheck } from '../../../../src/operations/maintain/gates.ts'
import { listLaggingPartitions } from '../../../../src/operations/maintain/kafka-gate.ts'
import type { MaintainFlags } from '../../../../src/operations/maintain/request.ts'
import { noteMachineState, sameMachineCheck } from '../../../../src/operations/maintain/same-machine-gate.ts'
import { rebootNodeHandler } from '../../../../src/operations/maintain/steps.ts'
import { planNodeRestart } from '../../../../src/operations/nodes/plan-restart.ts'
import type { DcosPlan } from '../../../../src/plan/dcos-plan.ts'
import { offersOverride } from '../../../../src/plan/override.ts'
import { flattenPart, listChecks } from '../../../../src/plan/types.ts'
import { gateChecks } from '../../../../src/runs/gates.ts'
import { chooseNextNode } from '../../../../src/runs/rollout/choose-node.ts'
import { mayGoDownCheck } from '../../../../src/runs/rollout/may-go-down-gate.ts'
import { getRolloutStrategy } from '../../../../src/runs/rollout/strategy.ts'
import { describeSettingsDrift } from '../../../../src/runs/settings-drift.ts'
import { createDirectoryStore } from '../../../../src/store/directory.ts'
import { withConsent } from '../../../utils/consent.ts'
import { gateContextOf, laneOverviewOf, stepContextOf } from '../../../utils/contexts.ts'
import { printBootFacts } from '../../../utils/fake-node.ts'
import { fakeRun } from '../../../utils/fake-run.ts'
import { type FakeContext, fakeContext } from '../../../utils/fake-world.ts'
import { noteTexts, reportTexts } from '../../../utils/plan-notes.ts'
import { scratch } from '../../../utils/scratch.ts'
import { fakeEnsemble } from '../../cluster/ensemble/fake-ensemble.ts'

afterEach(() => void vi.restoreAllMocks())

const { signal } = new AbortController()
const readOwnBootId = () => readFileSync('/proc/sys/kernel/random/boot_id', 'utf8').trim()

const tasksOn = (fake: FakeContext, nodes: readonly string[]) =>
  nodes.map((node, index) => ({
    id: `web.instance-0000000${index}-0000-4000-8000-000000000000._app.1`,
    slave_id: fake.agent(node).id,
    state: 'TASK_RUNNING',
  }))

/** /web has an instance on each of `webNodes`. a1 and a2 are in one rack, a3 and a4 in another. */
function cluster(webNodes: readonly string[] = [], limits = {}, app = {}): FakeContext {
  const fake = fakeContext({ agents: 4, file: { upgrade: { agents: { atMost: 3, ...limits } } } })
  fake.marathon.apps = [
    { id: '/web', instances: webNodes.length, tasksRunning: webNodes.length, tasksUnhealthy: 0, ...app },
  ]
  fake.frameworks.push({
    id: '68f22737-0001',
    name: 'marathon',
    roles: [],
    connected: true,
    tasks: tasksOn(fake, webNodes),
  })
  for (const [index, agent] of fake.agents.entries()) agent.placement = { attributes: { rack: index < 2 ? 1 : 2 } }
  fake.ctx.addAgents(fake.agents)
  return fake
}

function clusterWithKafka(): FakeContext {
  const fake = cluster()
  const tasks = tasksOn(fake, ['a1', 'a2']).map(task => ({ ...task, holds: 'reservation' as const }))
  const labels = { DCOS_COMMONS_API_VERSION: 'v1', DCOS_SERVICE_NAME: 'kafka' }
  fake.marathon.apps.push({ id: '/kafka', instances: 1, tasksRunning: 1, tasksUnhealthy: 0, labels })
  fake.frameworks.push({ id: 'F', name: 'kafka', roles: [], connected: true, tasks })
  return fake
}

const plan = ({ ctx }: Pick<FakeContext, 'ctx'>, flags: Partial<MaintainFlags> = {}) =>
  getRolloutStrategy(ctx).planMaintenance(ctx, { names: [], agents: true, reboot: 'always', reason: 'test', ...flags })

function rolloutOf({ stages }: DcosPlan) {
  const rolling = stages.flatMap(({ parts }) => parts).find(part => part.kind === 'rolling')
  if (!rolling) throw new Error('the plan has no rollout')
  return rolling
}

const firstLane = (planned: DcosPlan): string | undefined =>
  rolloutOf(planned)
    .lanes[0]?.parts.flatMap(flattenPart)
    .map(part => (part.kind === 'step' ? part.action.type : part.check.type))
    .join(' ')

describe('gates', () => {
  const canLose = ({ ctx, agent }: FakeContext, node = 'a1') =>
    mayGoDownCheck(
      { type: 'may-go-down', node, id: agent(node).id, stop: { kind: 'ends-all' } },
      ctx,
      gateContextOf({ signal }),
    )

  test('an instance that runs counts only once it is healthy', async () => {
    const withHealthy = (tasksHealthy: number) => cluster(['a1', 'a2'], {}, { healthChecks: [{}], tasksHealthy })
    expect(await canLose(withHealthy(2))).toMatchObject({ passed: true })
    expect(await canLose(withHealthy(1))).toMatchObject({
      passed: false,
      differences: [expect.stringContaining('/web')],
    })
  })

  test('an app that holds up an agent can be overridden, and the remedy says how', async () => {
    expect(offersOverride((await canLose(cluster(['a1']))).suggestion)).toBe(true)
  })

  test('an app that has lost all its health since the plan is waited for, also at a lower capacity', async () => {
    const app = { healthChecks: [{}], tasksHealthy: 0, upgradeStrategy: { minimumHealthCapacity: 0.5 } }
    expect(await canLose(cluster(['a1', 'a2'], {}, app))).toMatchObject({
      passed: false,
      differences: ['app /web lacks 2', 'app /web lacks 1'],
    })
  })

  test.each([
    [{ instances: 3, tasksRunning: 3 }, true],
    [undefined, true],
    [{ instances: 3, tasksRunning: 2 }, false],
    [{ instances: 3, tasksRunning: 3, tasksUnhealthy: 1 }, false],
  ])('after an app of 4 has become %j, the next agent and the end of the run pass: %s', async (change, passed) => {
    const fake = cluster(['a1', 'a2', 'a3', 'a4'])
    const run = fakeRun(fake, await plan(fake))
    fake.marathon.apps = change ? fake.marathon.apps.map(app => ({ ...app, ...change })) : []
    for (const gate of ['agents/a1/can-lose-tasks', 'after/as-before'])
      expect(await run.ask(gate)).toMatchObject({ passed })
  })

  test('an agent that has got a new id since the plan is judged by the tasks that it has now', async () => {
    const check = { type: 'may-go-down', node: 'a1', id: 'old-S9', stop: { kind: 'ends-all' } } as const
    expect(await mayGoDownCheck(check, cluster(['a1']).ctx, gateContextOf({ signal }))).toMatchObject({
      passed: false,
      differences: [expect.stringContaining('/web')],
    })
  })

  test('the end of a run names an agent that was replaced after its turn', async () => {
    const fake = cluster()
    const check = listChecks(await plan(fake)).findLast(check => check.type === 'as-before') ?? expect.unreachable()
    fake.agent('a1').id = 'new-S9'
    invalidateRequestCache(fake.ctx)
    const ask = (newIds: ReadonlyMap<string, string>) =>
      gateChecks['as-before'](
        check,
        fake.ctx,
        gateContextOf({ signal, run: { dropped: new Set(), held: new Set(), newIds } }),
      )

    expect(await ask(new Map())).toMatchObject({ passed: true, warning: expect.stringContaining('other machines: a1') })
    expect(await ask(new Map([['a1', 'new-S9']]))).not.toHaveProperty('warning')
  })

  test('the end of a run names an app whose instances have gathered on one agent', async () => {
    const fake = cluster(['a1', 'a2'])
    const check = listChecks(await plan(fake)).find(check => check.type === 'as-before') ?? expect.unreachable()
    expect(await gateChecks['as-before'](check, fake.ctx, gateContextOf({ signal }))).not.toHaveProperty('warning')
    for (const framework of fake.frameworks) framework.tasks = tasksOn(fake, ['a1', 'a1'])
    expect((await gateChecks['as-before'](check, fake.ctx, gateContextOf({ signal }))).warning).toContain(
      'all 2 instances of /web run on a1',
    )
  })

  test('instances on disconnected agents are no reserve, and such an agent has nothing to lose', async () => {
    const fake = cluster(['a1', 'a2'], {}, { upgradeStrategy: { minimumHealthCapacity: 0.5 } })
    fake.agent('a2').active = false
    expect(await canLose(fake)).toMatchObject({ passed: false })
    expect(await canLose(fake, 'a2')).toMatchObject({ passed: true })
  })

  test("an agent with a task of an SDK service waits for the service's plans", async () => {
    vi.spyOn(sdk, 'plansCompleteCheck').mockResolvedValue({ passed: false, observed: 'it recovers', expected: '' })
    const fake = clusterWithKafka()
    expect(await canLose(fake)).toMatchObject({ passed: false, observed: 'in kafka, it recovers' })
    expect(await canLose(fake, 'a3')).toMatchObject({ passed: true })
  })

  test('so does the end of its turn', async () => {
    const plans = vi.spyOn(sdk, 'plansCompleteCheck').mockResolvedValue({ passed: true, observed: '', expected: '' })
    const fake = clusterWithKafka()
    const run = fakeRun(fake, await plan(fake))
    await run.ask('agents/a1/can-lose-tasks')
    plans.mockResolvedValue({ passed: false, observed: 'it recovers', expected: '' })
    expect(await run.ask('agents/a1/tasks-return')).toMatchObject({ passed: false, observed: 'in kafka, it recovers' })
    expect(await run.ask('agents/a3/tasks-return')).toMatchObject({ passed: true })
  })

  test('the override of an app does not hide an SDK service that recovers', async () => {
    vi.spyOn(sdk, 'plansCompleteCheck').mockResolvedValue({ passed: false, observed: 'it recovers', expected: '' })
    const fake = clusterWithKafka()
    fake.frameworks.push({ id: 'G', name: 'batch', roles: [], connected: true, tasks: tasksOn(fake, ['a1']) })
    expect(await canLose(fake)).toMatchObject({
      passed: false,
      differences: [expect.stringContaining('batch'), expect.stringContaining('in kafka')],
    })
  })

  test('an agent that a new leader still waits for is not taken for one without tasks', async () => {
    const fake = cluster()
    Object.assign(fake.agent('a1'), { active: false, awaited: true })
    expect(await canLose(fake)).toMatchObject({
      passed: false,
      observed: expect.stringContaining('its tasks are unknown'),
    })
  })

  test.each([
    [true, 'would stay drained'],
    [false, 'would be activated'],
  ])('an agent whose state has changed since the plan does not begin: %s, %s', async (deactivated, finding) => {
    const fake = cluster()
    fake.agent('a1').deactivated = deactivated
    const check = listChecks(await plan(fake)).find(check => check.type === 'may-go-down') ?? expect.unreachable()
    const ask = (isRetry = false) => mayGoDownCheck(check, fake.ctx, gateContextOf({ signal, isRetry }))
    expect(await ask()).toMatchObject({ passed: true })

    fake.agent('a1').deactivated = !deactivated
    invalidateRequestCache(fake.ctx)

    expect(await ask()).toMatchObject({ passed: false, observed: expect.stringContaining(finding) })
    expect(await ask(true)).toMatchObject({ passed: true })
  })

  test.each([
    ['18.09.1', '19.03.13', true],
    ['20.10.7', '20.10.7', true],
    ['19.03.13', '20.10.7', false],
    ['19.03.13', '', false],
  ])('Docker from %j to %j passes: %s', async (before, after, passed) => {
    const { ctx, node } = cluster()
    node('a1').bootSays = { Docker: after }
    const check = { type: 'docker-supported', node: 'a1', version: '2.1.1', before: { Docker: before } } as const
    expect(await dockerSupportedCheck(check, ctx, gateContextOf({ signal }))).toMatchObject({ passed })
  })

  test.each([
    ['17.12.1-ce', true],
    ['26.1.4', false],
  ])('on DC/OS 1.12, a new Docker %s passes: %s', async (after, passed) => {
    const { ctx, node } = cluster()
    node('a1').bootSays = { Docker: after }
    const check = { type: 'docker-supported', node: 'a1', version: '1.12.5', before: { Docker: '17.06.2-ce' } } as const
    expect(await dockerSupportedCheck(check, ctx, gateContextOf({ signal }))).toMatchObject({ passed })
  })

  test('a host whose boot does not start what it needs would not come back', async () => {
    const { ctx, node } = cluster()
    node('a1').bootSays = { needs: 'docker.service' }
    expect(
      await survivesRebootCheck({ type: 'survives-reboot', nodes: ['a1'] }, ctx, gateContextOf({ signal })),
    ).toMatchObject({
      passed: false,
      observed: expect.stringContaining('docker'),
    })
  })

  test('an agent that a standby master can no longer reach does not pass', async () => {
    const { ctx, node } = cluster()
    const ask = () =>
      mastersReachAgentCheck({ type: 'masters-reach-agent', node: 'a1' }, ctx, gateContextOf({ signal }))
    expect(await ask()).toMatchObject({ passed: true })
    const { host } = node('m3')
    const run = host.run.bind(host)
    const refuse = (base64: string) => btoa(atob(base64).replace('5051: open', '5051: Connection refused'))
    host.run = async (script, options) => {
      const result = await run(script, options)
      return { ...result, stdout: result.stdout.replaceAll(/[A-Za-z\d+/]{24,}=*/g, refuse) }
    }

    expect(await ask()).toMatchObject({ passed: false, observed: "m3 can't connect to port 5051 of a1: refused" })

    for (const master of ['m1', 'm2', 'm3']) node(master).host.run = () => Promise.reject(new Error('no answer'))
    expect(await ask()).toMatchObject({ passed: false, unknown: true })
  })

  test('a machine that has lost the mount of its data is not the same', async () => {
    const { ctx, node } = cluster()
    const ask = (run: string) =>
      sameMachineCheck({ type: 'same-machine', node: 'a1' }, ctx, gateContextOf({ signal, run: { run } as never }))
    node('a1').bootSays = { data: 'xfs /srv srv.mount /srv/mesos', mount: '/srv xfs rw /dev/sdb 1-2' }
    await noteMachineState(ctx, 'a1', stepContextOf({ run: 'this' }))
    expect(await ask('this')).toMatchObject({ passed: true })

    node('a1').bootSays = {}

    expect(await ask('this')).toMatchObject({ passed: false, observed: 'after its boot, /srv is no longer mounted' })
    expect(await ask('another')).toMatchObject({ passed: true })
  })

  test('an agent that Mesos has listed all along is back only once it answers', async () => {
    const { ctx, node, agent } = cluster()
    const ask = () =>
      gateChecks['agent-registered'](
        { type: 'agent-registered', node: 'a1', id: agent('a1').id, asksAgent: true },
        ctx,
        gateContextOf({ signal }),
      )
    expect(await ask()).toMatchObject({ passed: true })
    node('a1').flags = undefined
    expect(await ask()).toMatchObject({ passed: false })
    vi.spyOn(node('a1').host, 'http').mockResolvedValue({ status: 503, headers: {}, body: Buffer.alloc(0) })
    expect(await ask()).toMatchObject({ passed: false })
  })

  test('a partition lags unless each replica is in sync and its broker is registered', () => {
    const state = (...isr: number[]) => ({ leader: 1, leader_epoch: 0, isr })
    const znodes = Object.entries({
      'brokers/ids/1': {},
      'brokers/ids/2': {},
      'brokers/topics/t': { partitions: { 0: [1, 2], 1: [1, 2], 2: [3], 3: [1] } },
      'brokers/topics/t/partitions/0/state': state(2, 1),
      'brokers/topics/t/partitions/1/state': state(1),
      'brokers/topics/t/partitions/2/state': state(3),
      'brokers/topics/u': 'damaged',
    }).map(([path, value]) => {
      const text = JSON.stringify(value)
      return [path, { bytes: text, text, isEphemeral: false, mtimeMs: 0 }] as const
    })

    expect(listLaggingPartitions(new Map(znodes))).toEqual([
      't-1 (broker 2)',
      't-2 (broker 3)',
      't-3 (broker 1)',
      'u (unreadable)',
    ])
  })
})

describe('the plan', () => {
  test('drains first, and checks the host between the command and the reboot', async () => {
    expect(firstLane(await plan(cluster(), { command: 'true' }))).toMatch(
      /may-go-down can-drain healthy-before-turn still-healthy move-instances may-go-down can-drain healthy-before-turn still-healthy drain-agent reopen-agent agent-state healthy-before-turn still-healthy run-command docker-supported .*survives-reboot .*healthy-before-turn still-healthy reboot-node machine-registered deactivate-agent same-machine docker-supported node-is-well machine-registered masters-reach-agent activate-agent .*tasks-return/,
    )
  })

  test("asks whether an app would stop Marathon's launches", async () => {
    expect(listChecks(await plan(cluster()))).toContainEqual({ type: 'group-by-has-number' })
  })

  test('checks the Docker of a master after its boot', async () => {
    const fake = fakeContext({ store: createDirectoryStore(scratch()) })
    expect(firstLane(await plan(fake, { agents: false, masters: true }))).toMatch(/reboot-node .*docker-supported/)
  })

  test('takes a backup before masters and members, and tries a member between the command and the reboot', async () => {
    const { ctx } = fakeContext({ store: createDirectoryStore(scratch()) })
    const ensemble = fakeEnsemble()
    await ensemble.logIn()
    const ofMasters = await plan({ ctx }, { agents: false, masters: true })
    const ofMembers = await plan(
      { ctx: { ...ensemble.ctx, store: ctx.store } },
      { agents: false, masters: true, command: 'true' },
    )
    const listStages = ({ stages }: DcosPlan): string => stages.map(({ id }) => id).join(' ')
    expect(listStages(ofMasters)).toContain('backup masters')
    expect(listStages(ofMembers)).toContain('backup members')
    expect(firstLane(ofMembers)).toMatch(/run-install-command .*members-can-start .*reboot-node/)
  })

  test('with --keep-tasks, drains nothing, compares the tasks, and refuses a reboot', async () => {
    const flags = { command: 'true', keepsTasks: true }
    const lane = firstLane(await plan(cluster(['a1']), { ...flags, reboot: 'never' }))
    expect(lane).toMatch(/may-go-down healthy-before-turn still-healthy run-command .*tasks-kept/)
    expect(lane).not.toMatch(/drain|activate|reboot/)
    await expect(plan(cluster(), { ...flags, reboot: 'if-needed' })).rejects.toThrow("--keep-tasks can't be used")
  })

  test('refuses an empty command by the name of its flag', async () => {
    await expect(plan(cluster(), { command: '' })).rejects.toThrow('--command is empty')
  })

  test('refuses to end tasks that can only return to an agent that stays deactivated', async () => {
    const withVolume = cluster(['a1'], {}, { container: { volumes: [{ persistent: { size: 1 } }] } })
    for (const fake of [withVolume, clusterWithKafka()]) {
      fake.agent('a1').deactivated = true
      await expect(plan(fake, { accept: ['app-outage'] })).rejects.toThrow('a1 is deactivated')
      await expect(plan(fake, { command: 'true', reboot: 'never', keepsTasks: true })).resolves.toBeDefined()
    }
  })

  test('without a reboot, too, asks after the command whether the agent can start', async () => {
    expect(firstLane(await plan(cluster(), { command: 'true', reboot: 'never' }))).toMatch(
      /run-command .*attributes-kept .*activate-agent/,
    )
  })

  test('takes its estimate only from a run that did the same work', async () => {
    const quickPlan = await plan(cluster(), { command: 'true', reboot: 'never' })
    const rebootPlan = await plan(cluster())
    const lane = { rolling: rolloutOf(quickPlan).id, node: 'a1' }
    const events = [
      { event: 'run-started', run: 'r1', plan: quickPlan, by: { user: 'ann', host: 'control', pid: 1, token: 1 } },
      { event: 'lane-started', reason: '', ...lane },
      { event: 'lane-finished', ...lane },
    ] as const
    vi.spyOn(journalFile, 'readJournal').mockResolvedValue(
      events.map((event, seq) => ({ seq, at: new Date(seq * 3000).toISOString(), event })),
    )
    const runs = scratch()
    mkdirSync(join(runs, 'r1'))

    expect((await addTimeEstimates(quickPlan, new Set(), runs)).estimates).toMatchObject([{ each: 3 }])
    expect((await addTimeEstimates(rebootPlan, new Set(), runs)).estimates).toEqual(rebootPlan.estimates)
  })

  test('before Mesos 1.9, drains nothing and says what ends', async () => {
    const fake = cluster(['a1', 'a2'])
    fake.node('m1').mesosVersion = '1.8.2'
    const planned = await plan(fake, { command: 'true' })
    expect(firstLane(planned)).not.toMatch(/drain|activate/)
    expect(firstLane(planned)).toContain('may-go-down healthy-before-turn still-healthy reboot-node')
    expect(noteTexts(planned).join()).toContain('ends the tasks on that agent')
  })

  test('does not activate an agent that somebody had deactivated', async () => {
    const fake = cluster()
    fake.agent('a1').deactivated = true
    expect(firstLane(await plan(fake))).not.toContain(' activate-agent')
  })

  test('skips an unreachable agent only if it is out of service, and says so', async () => {
    const fake = cluster()
    fake.node('a1').reachable = false
    await expect(plan(fake)).rejects.toThrow("a1 can't be reached")
    fake.agent('a1').deactivated = true
    invalidateRequestCache(fake.ctx)
    const planned = await plan(fake)
    expect(rolloutOf(planned).lanes.map(({ node }) => node)).toEqual(['a2', 'a3', 'a4'])
    expect(noteTexts(planned)).toContain('Skipped, because out of service and unreachable: a1.')
    await expect(plan(fake, { agents: false, names: ['a1'] })).rejects.toThrow("a1 can't be reached")
  })

  test('a restart also names the agent that it skips', async () => {
    const fake = cluster()
    fake.lost.push({ id: 'S9', since: '2026-11-20T02:11:00Z', deactivated: true })
    const planned = await planNodeRestart(fake.ctx, { names: [], masters: false, agents: true, reason: 'test' })
    expect(reportTexts(planned)).toEqual([expect.stringMatching(/^Skipped, .*S9/)])
  })

  test('keeps its soak, and says so once the cluster file has another', async () => {
    const planned = await plan(cluster([], { soak: '1m' }))
    const by = { user: 'ann', host: 'desk', pid: 1, token: 1 }
    const state = createInitialRunState({ event: 'run-started', run: 'r1', plan: planned, by })
    expect(describeSettingsDrift(state, cluster([], { soak: '2m' }).ctx.file)).toEqual([
      'The run uses 1 min as upgrade.agents.soak; the cluster file has 2 min.',
    ])
  })

  test('says that the reboot of its jump host cuts dcosctl off', async () => {
    const fake = cluster()
    Object.assign(fake.ctx.file.ssh, { jump: `core@${fake.node('a2').address}:22` })
    expect(noteTexts(await plan(fake)).join()).toContain('a2 is your jump host')
    expect(noteTexts(await plan(fake, { reboot: 'never', command: 'true' })).join()).not.toContain('jump host')
  })

  test('needs an acceptance for the outage of an app', async () => {
    await expect(withConsent(plan(cluster(['a2'])))).rejects.toThrow('is DOWN until it runs elsewhere: /web')
    const flags = { accept: ['app-outage'], reason: 'test' }
    expect((await withConsent(plan(cluster(['a2']), flags), flags)).accepted).toMatchObject([{ what: 'app-outage' }])
  })

  test('refuses the control host, a shared host, and one that has no sign for if-needed', async () => {
    const fake = cluster()
    await expect(plan(fake, { reboot: 'if-needed' })).rejects.toThrow("can't tell whether a reboot is needed")
    fake.node('a2').bootId = fake.node('a1').bootId
    await expect(plan(fake)).rejects.toThrow('share a host')
    fake.node('a2').bootId = readOwnBootId()
    await expect(plan(fake)).rejects.toThrow('never reboots its own host')
  })
})

describe('the next agent', () => {
  const zoneBy = { attribute: 'rack' }

  async function chooserOf(fake: FakeContext) {
    const rolling = rolloutOf(await plan(fake))
    return async (
      candidates: string[],
      { underWay = [], begun = [] }: { underWay?: string[]; begun?: string[] } = {},
    ) => {
      invalidateRequestCache(fake.ctx)
      const choice = await chooseNextNode(
        rolling,
        laneOverviewOf({ candidates, underWay, listBegun: () => begun }),
        fake.ctx,
      )
      return 'start' in choice ? choice.start : choice.wait
    }
  }

  test('shares no app with one that is at work', async () => {
    const next = await chooserOf(cluster(['a1', 'a2']))
    expect(await next(['a2', 'a3'], { underWay: ['a1'] })).toBe('a3')
    expect(await next(['a2'], { underWay: ['a1'] })).toContain('/web also runs on a1')
  })

  test('shares no app with one that has failed, whose tasks Mesos may list although it is off', async () => {
    const next = await chooserOf(cluster(['a1', 'a2']))
    expect(await next(['a2'], { begun: ['a1'] })).toContain('/web also runs on a1')
    expect(await next(['a1', 'a2'], { begun: ['a1', 'a2'] })).toBe('a1')
  })

  test('is not one that would be turned back at its step', async () => {
    const next = await chooserOf(cluster(['a1', 'a2']))
    const lanes = { underWay: ['a3'], begun: ['a1', 'a2', 'a3'] }
    expect(await next(['a1', 'a2'], lanes)).toBe(await next(['a1'], lanes))
  })

  test('shares no SDK service with one whose tasks have ended', async () => {
    vi.spyOn(sdk, 'plansCompleteCheck').mockResolvedValue({ passed: true, observed: '', expected: '' })
    const fake = clusterWithKafka()
    const planned = await plan(fake)
    const run = fakeRun(fake, planned)
    await run.ask('agents/a1/can-lose-tasks')
    fake.frameworks.at(-1).tasks.shift()
    const lanes = { candidates: ['a2'], underWay: ['a1'], run: run.state }
    expect(await chooseNextNode(rolloutOf(planned), laneOverviewOf(lanes), fake.ctx)).toEqual({
      wait: 'a2 waits, since kafka also runs on a1',
    })
  })

  test('shares no framework whose volumes are newer than the plan', async () => {
    const fake = cluster()
    const next = await chooserOf(fake)
    const tasks = tasksOn(fake, ['a1', 'a2']).map(task => ({ ...task, holds: 'volume' as const }))
    fake.frameworks.push({ id: 'F', name: 'store', roles: [], connected: true, tasks })
    expect(await next(['a2'], { underWay: ['a1'] })).toContain('store also runs on a1')
  })

  test('waits for one that this run has left drained, which itself may always go on', async () => {
    const fake = cluster([], { atMost: 1 })
    const next = await chooserOf(fake)
    fake.agent('a1').drain = 'DRAINED'
    expect(await next(['a2'], { begun: ['a1'] })).toContain('at most 1 may be down')
    fake.agent('a3').active = false
    expect(await next(['a1'], { begun: ['a1'] })).toBe('a1')
  })

  test('waits while an agent of another zone is down', async () => {
    const fake = cluster([], { zoneBy })
    const next = await chooserOf(fake)
    expect(await next(['a2', 'a3'], { underWay: ['a1'] })).toBe('a2')
    expect(await next(['a3'], { underWay: ['a1'] })).toContain('a1 in another zone')
    expect(await next(['a3'], { begun: ['a1'] })).toContain('a1 in another zone')
    fake.agent('a4').active = false
    expect(await next(['a1'])).toContain('a4 in another zone')
    expect(await next(['a1', 'a4'])).toBe('a4')
    expect(await next(['a4'], { begun: ['a1'] })).toContain('a1 in another zone')
  })
})

describe('a reboot', () => {
  function host(journaledBootId?: string) {
    const { ctx, node } = cluster()
    const a1 = node('a1')
    const events: string[] = []
    let name = journaledBootId
    a1.steps.onStart = step => {
      step.state = 'ended'
      if (!step.script.includes(a1.bootId)) return
      events.push('rebooted')
      a1.bootId = `new-boot-${events.length}`
      step.state = 'lost'
    }
    const context = stepContextOf({
      run: 'r1',
      part: 'agents/a1/reboot',
      mayRepair: false,
      signal,
      finished: () => [],
      planned: () => [],
      nameOf: () => name,
      async recordName(bootId) {
        name = bootId
        events.push('journaled')
      },
    })
    const reboot = ({ attempt = 1, onlyIfNeeded = false } = {}) =>
      rebootNodeHandler.perform({ type: 'reboot-node', node: 'a1', onlyIfNeeded, timeLimit: 0 }, ctx, {
        ...context,
        attempt,
      })
    return { a1, events, reboot }
  }

  test('happens once, however often its step is taken up again', async () => {
    const { events, reboot } = host()
    for (const attempt of [1, 1, 2]) await reboot({ attempt })
    expect(events).toEqual(['journaled', 'rebooted'])
  })

  test("does not begin while the machine can't be noted, until the operator resumes", async () => {
    const { a1, events, reboot } = host()
    const run = a1.host.run.bind(a1.host)
    a1.host.run = (script, options) =>
      script === machineScript ? Promise.reject(new Error('no answer')) : run(script, options)

    await expect(reboot()).rejects.toThrow("can't be noted")
    expect(events).toEqual([])
    await reboot({ attempt: 2 })
    expect(events).toEqual(['journaled', 'rebooted'])
  })

  test('fails while the host has its old boot', async () => {
    const { a1, reboot } = host()
    a1.steps.onStart = () => {}
    await expect(reboot()).rejects.toThrow('It has not gone down')
  })

  test('that was journaled elsewhere never hits the control host', async () => {
    const { a1, events, reboot } = host(readOwnBootId())
    a1.bootId = readOwnBootId()
    await expect(reboot({ attempt: 2 })).rejects.toThrow('never reboots its own host')
    expect(events).toEqual([])
  })

  test('is left out if it is not needed, and never hits the control host of a resume', async () => {
    const { a1, events, reboot } = host()
    await expect(reboot({ onlyIfNeeded: true })).rejects.toThrow('gives no answer')
    a1.bootSays = { 'needs-reboot': 'no' }
    await reboot({ onlyIfNeeded: true })
    a1.bootId = readOwnBootId()
    await expect(reboot()).rejects.toThrow('never reboots its own host')
    expect(events).toEqual([])
  })
})

test('an agent that Mesos has down for maintenance is refused by name, and named when it is left out', async () => {
  const fake = cluster()
  const [a4] = fake.agents.splice(3)
  fake.maintenance.push(a4?.address ?? '')

  await expect(plan(fake, { names: ['a4'], agents: false })).rejects.toThrow('a4 is down for maintenance')
  expect(reportTexts(await plan(fake, { names: [], agents: true })).join()).toContain('in maintenance: a4')
})

test('the result names an agent that stays drained', async () => {
  const fake = cluster()
  Object.assign(fake.agent('a1'), { drain: 'DRAINED' })
  expect(reportTexts(await plan(fake)).join()).toContain('Not activated, because not active before: a1.')
})

test("the start of a command is noted by the agent's clock, with which its tasks are compared", async () => {
  const { ctx, node } = cluster()
  vi.spyOn(node('a1').host, 'run').mockResolvedValueOnce({ exit: 0, stdout: '950\n', stderr: '' })

  await noteCommandStart(ctx, 'a1', stepContextOf({ run: 'r1' }))

  expect(await readCommandStart(ctx, 'a1', 'r1')).toBe(950)
})

describe('a member', () => {
  async function planMembers() {
    const ensemble = fakeEnsemble()
    await ensemble.logIn()
    const ctx = { ...ensemble.ctx, store: async () => createDirectoryStore(scratch()) }
    return { ensemble, planned: await plan({ ctx }, { agents: false, masters: true }) }
  }

  test('gets a trial start in its own turn, also without a command', async () => {
    expect(firstLane((await planMembers()).planned)).toMatch(/members-can-start .*reboot-node/)
  })

  test('is asked for a broker in its own turn, since one may have started after the plan', async () => {
    const { ensemble, planned } = await planMembers()
    const check = listChecks(planned).find(check => check.type === 'kafka-in-sync') ?? expect.unreachable()
    const ask = () => gateChecks['kafka-in-sync'](check, ensemble.ctx, gateContextOf({ signal }))
    expect(await ask()).toMatchObject({ passed: true })

    const withBroker = { exit: 0, stdout: printBootFacts('boot', { broker: 'yes' }), stderr: '' }
    for (const id of [1, 2, 3]) ensemble.member(id).answer = () => withBroker
    vi.spyOn(batchClient, 'withBatchClient').mockRejectedValue(new Error('ZooKeeper was asked'))

    await expect(ask()).rejects.toThrow('ZooKeeper was asked')
  })
})
