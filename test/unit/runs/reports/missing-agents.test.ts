// Agents that are down hold up a run, whether its plan knows them or not.
import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { invalidateRequestCache } from '../../../../src/cluster/discovery/request-cache.ts'
import { createInitialRunState } from '../../../../src/engine/state.ts'
import { planNodeRestart } from '../../../../src/operations/nodes/plan-restart.ts'
import { planUpgrade } from '../../../../src/operations/upgrade/plan.ts'
import { suggestForPausedRun } from '../../../../src/runs/reports/explain-outcome.ts'
import { nodesJoinedDuringRunError } from '../../../../src/runs/reports/missing-agents.ts'
import { chooseNextNode } from '../../../../src/runs/rollout/choose-node.ts'
import { mesosAgentMembershipProvider } from '../../../../src/runs/rollout/compare-agents.ts'
import { getRolloutStrategy } from '../../../../src/runs/rollout/strategy.ts'
import { createDirectoryStore } from '../../../../src/store/directory.ts'
import { laneOverviewOf } from '../../../utils/contexts.ts'
import { markGone } from '../../../utils/fake-node.ts'
import { fakeContext } from '../../../utils/fake-world.ts'
import { scratch } from '../../../utils/scratch.ts'

beforeEach(() => void vi.stubEnv('XDG_STATE_HOME', scratch()))
afterEach(() => void vi.unstubAllEnvs())

test('a pause offers to remove agents that are down and not in the plan, but not drained ones', async () => {
  const fake = fakeContext()
  const plan = await planNodeRestart(fake.ctx, { names: ['a1'], reason: 'test' })
  const since = '2026-11-20T02:11:00Z'
  fake.agent('a2').active = false
  fake.lost.push({ id: 'S8', since }, { id: 'S9', since, deactivated: true })
  invalidateRequestCache(fake.ctx)

  const absent = await mesosAgentMembershipProvider.findMissing(plan, fake.ctx)

  const by = { user: 'ann', host: 'control', pid: 1, token: 1 }
  const state = createInitialRunState({ event: 'run-started', run: 'r1', plan, by })
  const next = suggestForPausedRun({ part: 'preflight/agents-registered', why: 'gate', reason: '', absent }, state)
  expect(next.map(String).filter(point => point.includes('agent forget'))).toEqual([
    "if a2 is gone for good, remove its id:  dcosctl agent forget 68f22737-S1 --accept agent-may-return --reason '…'",
    "if S8 is gone for good, remove its id:  dcosctl agent forget S8 --accept agent-may-return --reason '…'",
  ])
})

test.each([
  ['look at the console of a1, and boot it', /^look at the console of a1/],
  [undefined, /^see why dcos-mesos-slave is down on a1/],
])('after a failed step on an agent that is down, its advice is kept: %s', async (suggestion, firstAdvice) => {
  const fake = fakeContext()
  const flags = { names: ['a1'], reboot: 'always', reason: 'test' } as const
  const plan = await getRolloutStrategy(fake.ctx).planMaintenance(fake.ctx, flags)
  const by = { user: 'ann', host: 'control', pid: 1, token: 1 }
  const absent = [{ node: 'a1', id: fake.agent('a1').id }]
  const stop = { part: 'agents/a1/reboot', why: 'step', reason: '', absent, ...(suggestion && { suggestion }) } as const
  const initial = createInitialRunState({ event: 'run-started', run: 'r1', plan, by })
  const lanes = new Map([['a1', { is: 'stopped', reason: '', stop } as const]])
  const state = { ...initial, rollings: new Map([...initial.rollings].map(([id, rest]) => [id, { ...rest, lanes }])) }

  expect(suggestForPausedRun(stop, state).map(String)).toEqual([
    expect.stringMatching(firstAdvice),
    expect.stringContaining('if a1 is gone for good, it leaves the run'),
    expect.stringContaining('dcosctl run hold a1'),
    expect.stringContaining('dcosctl run resume'),
    expect.stringContaining('dcosctl run abandon'),
  ])
})

test('an unreachable agent that is not in the plan counts as down, unless the run was let pass with it', async () => {
  const fake = fakeContext()
  const plan = await planNodeRestart(fake.ctx, { names: ['a1'], reason: 'test' })
  fake.lost.push({ id: 'S8', since: '2026-11-20T02:11:00Z' })
  invalidateRequestCache(fake.ctx)
  const agents = plan.stages.flatMap(({ parts }) => parts).filter(part => part.kind === 'rolling')
  const next = (isVerified: boolean) =>
    Promise.all(
      agents.map(part =>
        chooseNextNode(part, laneOverviewOf({ candidates: ['a1'], hasVerified: () => isVerified }), fake.ctx),
      ),
    )

  expect(await next(true)).toEqual([{ wait: 'at most 1 may be down, and S8 is' }])
  expect(await next(false)).toMatchObject([{ start: 'a1' }])
})

test('a restart of all agents, planned when Mesos listed none, names those that it has lost', async () => {
  const fake = fakeContext({ agents: 0 })
  fake.lost.push({ id: 'S8', since: '2026-11-20T02:11:00Z' })
  const plan = await planNodeRestart(fake.ctx, { names: [], agents: true, reason: 'test' })

  expect(await mesosAgentMembershipProvider.findMissing(plan, fake.ctx)).toEqual([
    { node: 'S8', id: 'S8', isGone: false },
  ])
})

test('an agent that a partial restart only waits for leaves it once it is gone', async () => {
  const fake = fakeContext()
  for (const name of ['a1', 'a2']) fake.agent(name).active = false
  const { id } = fake.agent('a2')
  const plan = await planNodeRestart(fake.ctx, { names: ['a1'], reason: 'test' })
  markGone(fake, id)
  invalidateRequestCache(fake.ctx)

  expect(await mesosAgentMembershipProvider.findMissing(plan, fake.ctx)).toContainEqual({
    node: 'a2',
    id,
    isGone: true,
  })
})

test('an agent that goes down for maintenance during a run is told from one that is gone', async () => {
  const fake = fakeContext()
  const plan = await planNodeRestart(fake.ctx, { names: [], agents: true, reason: 'test' })
  fake.maintenance.push(...fake.agents.splice(1, 1).map(({ address }) => address))
  invalidateRequestCache(fake.ctx)

  expect(await mesosAgentMembershipProvider.findMissing(plan, fake.ctx)).toEqual([
    { node: 'a2', id: '68f22737-S1', isGone: false, isUnknown: true, inMaintenance: true },
  ])
})

test('a restart without a node says so in its title', async () => {
  const plan = await planNodeRestart(fakeContext({ agents: 0 }).ctx, { names: [], agents: true, reason: 'test' })

  expect(plan.title).toBe('Restart nothing on orchard: Mesos lists no agents')
})

test('the end of an upgrade names a newcomer that is unreachable, but no id that was lost before', async () => {
  const fake = fakeContext({ store: createDirectoryStore(scratch()) })
  const script = 'echo "Expecting to upgrade DC/OS from 2.1.1 to 2.2.1."'
  for (const name of fake.masters) Object.assign(fake.node(name), { script })
  const [before, later] = ['2026-11-20T02:11:00Z', '2026-11-21T02:11:00Z']
  fake.lost.push({ id: 'S7', since: before }, { id: 'S8', since: before })
  const plan = await planUpgrade(fake.ctx, { scriptUrl: 'http://bootstrap.example/upgrade.sh' })
  // S8 came back, and was lost again.
  fake.lost.splice(1, 1, { id: 'S8', since: later }, { id: 'S9', since: later })

  const behind = await mesosAgentMembershipProvider.findBehind(plan, fake.ctx)

  const by = { user: 'ann', host: 'control', pid: 1, token: 1 }
  const state = createInitialRunState({ event: 'run-started', run: 'r1', plan, by })
  expect(nodesJoinedDuringRunError({ ...state, status: { is: 'finished', behind } })).toMatchObject({
    exitCode: 3,
    message: "Run r1 has finished, but 2 agents have joined meanwhile. S8, S9: is unreachable, and can't be checked.",
    next: [
      "bring S8 back; or if it is gone for good:  dcosctl agent forget S8 --accept agent-may-return --reason '…'",
      expect.stringContaining('agent forget S9'),
      expect.stringContaining('dcosctl upgrade --script-url'),
    ],
  })
})
