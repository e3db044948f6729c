// A step that still runs counts, whichever run started it, and none is followed in silence for ever.
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest'
import { startNodeStep } from '../../../src/clients/ssh/node-step.ts'
import { hasScriptStarted, runOrReattachNodeScript } from '../../../src/cluster/context/node-script.ts'
import { fetchNodeStatus } from '../../../src/cluster/discovery/nodes/node.ts'
import { updateAgentsNeedingAttention } from '../../../src/cluster/discovery/nodes/watched-agents.ts'
import { invalidateRequestCache } from '../../../src/cluster/discovery/request-cache.ts'
import { StepStillRunningError } from '../../../src/engine/errors.ts'
import { getEnsembleStatus } from '../../../src/health/status/ensemble-status.ts'
import {
  findRunningStepsAndOutdatedAgents,
  findRunningStepsOnMaster,
} from '../../../src/health/status/steps-and-outdated-agents.ts'
import { rolling } from '../../../src/plan/builders.ts'
import type { Check } from '../../../src/plan/checks.ts'
import { reportWhetherUpgradeCanStart } from '../../../src/runs/before-upgrade.ts'
import { explainRunningSteps, findStepsOfLostRun } from '../../../src/runs/reports/loose-ends.ts'
import { chooseNextNode } from '../../../src/runs/rollout/choose-node.ts'
import { createDirectoryStore } from '../../../src/store/directory.ts'
import { laneOverviewOf } from '../../utils/contexts.ts'
import { type FakeContext, fakeContext } from '../../utils/fake-world.ts'
import { scratch } from '../../utils/scratch.ts'
import { fakeEnsemble } from '../cluster/ensemble/fake-ensemble.ts'
import { verdictOf } from '../cluster/gates/verdict.ts'
import { contextOf } from '../operations/restore/restore-backup.ts'

beforeEach(() => void vi.stubEnv('XDG_STATE_HOME', scratch()))
afterEach(() => {
  vi.unstubAllEnvs()
  vi.restoreAllMocks()
})

/** A step of an earlier run. Returns how to end it. */
async function hangOn(fake: FakeContext, node: string): Promise<() => void> {
  const { host, steps } = fake.node(node)
  await startNodeStep(host, { run: 'old', part: `${node}/upgrade`, script: 'sleep infinity', token: 1 })
  return () => {
    for (const step of steps.begun.values()) step.state = 'ended'
  }
}

describe('before a master goes down', () => {
  const others = ['m1', 'm3']
  const gates: readonly Check[] = [
    { type: 'others-are-well', node: 'm2', others },
    { type: 'others-can-fill', node: 'm2', others },
    { type: 'ready-for-swap', what: 'zookeeper', masters: ['m2'], version: '2.1.1', room: 1 },
    { type: 'no-running-step', except: 'a1' },
  ]

  test.each(gates)('$ask fails while a step runs on another one', async check => {
    const fake = fakeContext()
    await hangOn(fake, 'm3')

    expect(await verdictOf(fake, check)).toMatchObject({
      passed: false,
      observed: 'm3/upgrade of run old still runs on m3',
    })
  })

  test('and passes once it has ended', async () => {
    const fake = fakeContext()
    const end = await hangOn(fake, 'm3')
    end()

    expect(await verdictOf(fake, { type: 'others-are-well', node: 'm2', others })).toMatchObject({ passed: true })
  })

  test('a master that can not say stops an upgrade, but not a rebuild', async () => {
    const fake = fakeContext()
    vi.spyOn(fake.node('m3').steps, 'answer').mockImplementation(() => {
      throw new Error('no session')
    })

    expect(await verdictOf(fake, { type: 'others-are-well', node: 'm2', others })).toMatchObject({
      passed: false,
      unknown: true,
    })
    expect(await verdictOf(fake, { type: 'others-can-fill', node: 'm2', others })).toMatchObject({ passed: true })
  })
})

describe('before an agent goes down', () => {
  const next = (fake: FakeContext, candidates: readonly string[], atMost = 1) => {
    const rules = {
      order: 'as-listed',
      atMost,
      canaries: 0,
      soak: 0,
      budget: { failures: 0 },
      patience: { within: 1, every: 1, steady: 0 },
    } as const
    const lanes = candidates.map(node => ({ node, parts: [] }))
    return chooseNextNode(rolling('agents', 'Agents', rules, lanes), laneOverviewOf({ candidates }), fake.ctx)
  }

  test('an agent with a step counts as down until that ends, also if it is not in the plan', async () => {
    const fake = fakeContext()
    const end = await hangOn(fake, 'a3')

    expect(await next(fake, ['a1'])).toMatchObject({
      wait: 'at most 1 may be down, and a3 is: a3/upgrade of run old still runs on a3',
    })
    expect(await next(fake, ['a1'], 2)).toMatchObject({ start: 'a1' })
    fake.node('a3').reachable = false
    expect(await next(fake, ['a1'])).toHaveProperty('wait')
    fake.node('a3').reachable = true
    end()
    expect(await next(fake, ['a1'])).toMatchObject({ start: 'a1' })
  })

  test('also one that was not active at the first look, as after a change of leader', async () => {
    const fake = fakeContext()
    await hangOn(fake, 'a3')
    fake.agent('a3').active = false
    await next(fake, ['a1'])
    fake.agent('a3').active = true
    invalidateRequestCache(fake.ctx)

    expect(await next(fake, ['a1'])).toMatchObject({ wait: expect.stringContaining('still runs on a3') })
  })

  test('and one that can not be asked, if a run has left a step there', async () => {
    const fake = fakeContext()
    await updateAgentsNeedingAttention(fake.ctx, { add: ['a3'] })
    for (const name of ['a2', 'a3']) fake.node(name).reachable = false

    expect(await next(fake, ['a1'])).toMatchObject({
      wait: "at most 1 may be down, and a3 is: can't tell whether a step still runs on a3",
    })
    fake.node('a3').reachable = true
    expect(await next(fake, ['a1'])).toMatchObject({ start: 'a1' })
  })

  test('none goes while a step runs on a master', async () => {
    const fake = fakeContext()
    await hangOn(fake, 'm2')

    expect(await next(fake, ['a1'], 3)).toMatchObject({ wait: 'm2/upgrade of run old still runs on m2' })
  })

  test('in a large cluster, an agent beyond the sample counts once the plan has asked it, also after a resume', async () => {
    const fake = fakeContext({ agents: 80 })
    await hangOn(fake, 'a77')
    await fetchNodeStatus(fake.ctx, 'a77')

    expect(await next(fake, ['a1'])).toHaveProperty('wait')
    const resumed = { ...fake, ctx: { ...fake.ctx, cache: new Map() } }
    expect(await next(resumed, ['a1'])).toHaveProperty('wait')
  })
})

test('check --before upgrade says no beside it', async () => {
  const fake = fakeContext({ store: createDirectoryStore(scratch()), file: { zookeeper: { sessionTimeout: '0.2s' } } })
  fake.node('m1').script = 'echo "Expecting to upgrade DC/OS from 2.1.1 to 2.2.1."'
  await hangOn(fake, 'm2')

  const { json } = await reportWhetherUpgradeCanStart(fake.ctx, 'http://bootstrap.example/upgrade.sh')

  expect(json.obstacles).toContainEqual(expect.objectContaining({ says: expect.stringContaining('still runs on m2') }))
})

test('the steps of a lost run are named, and status finds them afterwards', async () => {
  const fake = fakeContext({ agents: 80 })
  await Promise.all([hangOn(fake, 'm1'), hangOn(fake, 'a77')])
  fake.node('a2').reachable = false

  expect(explainRunningSteps(await findStepsOfLostRun(fake.ctx))).toMatchInlineSnapshot(`
    {
      "state": [
        "m1/upgrade of run old still runs on m1. Until it has ended, m1 counts as down.",
        "a77/upgrade of run old still runs on a77. Until it has ended, a77 counts as down.",
        "A step may still run on a2: a2 can't be reached: no route to host.",
      ],
      "suggestions": [
        "wait until it ends; see what it does:  dcosctl node exec m1 --sudo -- tail /var/lib/dcosctl/old/m1_2fupgrade/output",
        "or end it; while it replaces packages, that leaves DC/OS on m1 stopped and half installed:  dcosctl node exec m1 --sudo -- systemctl stop dcosctl-old-m1_2fupgrade.service",
        "wait until it ends; see what it does:  dcosctl node exec a77 --sudo -- tail /var/lib/dcosctl/old/a77_2fupgrade/output",
        "or end it; while it replaces packages, that leaves DC/OS on a77 stopped and half installed:  dcosctl node exec a77 --sudo -- systemctl stop dcosctl-old-a77_2fupgrade.service",
      ],
    }
  `)
  expect(await findRunningStepsOnMaster(fake.ctx, 'm1')).toMatchObject([{ run: 'old' }])
  expect((await findRunningStepsAndOutdatedAgents(fake.ctx, [])).steps).toMatchObject([{ node: 'a77' }])
})

describe('on an ensemble', () => {
  /** Has one member, because the fake members share their steps. */
  async function ensembleWithStep() {
    const fake = fakeEnsemble(1)
    const step = { run: 'old', part: 'members/zk1/upgrade', script: 'sleep infinity', token: 1 }
    await startNodeStep(await fake.ctx.hosts.host('zk1'), step)
    return fake
  }

  test('the step of a lost run is named', async () => {
    const { ctx } = await ensembleWithStep()

    expect(await findStepsOfLostRun(ctx)).toMatchObject({ steps: [{ node: 'zk1', run: 'old' }], unknown: [] })
  })

  test('another step does not take it for its own', async () => {
    const { ctx } = await ensembleWithStep()

    await expect(hasScriptStarted(ctx, 'zk1', contextOf())).rejects.toThrow('No second script was started')
  })

  test('status names it as the reason why ZooKeeper is stopped', async () => {
    const { ctx, member } = await ensembleWithStep()
    member(1).process = undefined

    const { causes, next } = await getEnsembleStatus(ctx, new Date(), {})

    expect(causes).toMatchObject([{ id: 'step-running', nodes: ['zk1'], explains: ['zookeeper:zk1'] }])
    expect(next[0]).toContain('dcosctl node exec zk1 --sudo -- tail')
  })

  test.each([
    ['sudo', { ssh: { sudo: false } }],
    ['a shell', { kind: 'connection-string' }],
  ])('without %s, nobody is asked and nothing is reported', async (_, change) => {
    const { ctx } = await ensembleWithStep()
    const file = { ...ctx.file, ...change } as typeof ctx.file

    expect(await findStepsOfLostRun({ ...ctx, file })).toEqual({ steps: [], unknown: [] })
  })
})

test('a silent step is reported each minute, and let go at the limit', async () => {
  const fake = fakeContext({ file: { patience: { silence: '3m' } } })
  const { steps } = fake.node('m1')
  steps.becomes = { exit: 0, output: 'downloading\n', ends: 'for-ever' }
  let now = 0
  vi.spyOn(performance, 'now').mockImplementation(() => now)
  const answer = steps.answer.bind(steps)
  vi.spyOn(steps, 'answer').mockImplementation((...args) => {
    now += 10_000
    return answer(...args)
  })
  const said: string[] = []
  const context = { ...contextOf(), log: (text: string) => said.push(text) }

  const error = await runOrReattachNodeScript(
    fake.ctx,
    { node: 'm1', script: 'x', label: 'upgrade script' },
    context,
  ).catch(thrown => thrown)

  expect(error).toBeInstanceOf(StepStillRunningError)
  expect(error.message).toBe('the upgrade script on m1 has printed nothing for 3 min. dcosctl has not ended it')
  expect(said.slice(1)).toEqual([
    'downloading',
    'the upgrade script has printed nothing for 60 s',
    'the upgrade script has printed nothing for 2 min',
  ])
  expect([...steps.begun.values()]).toMatchObject([{ state: 'running' }])
})
