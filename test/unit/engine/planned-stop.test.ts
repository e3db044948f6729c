// Where a rollout stops because it was told to, and which nodes get their hooks.
import { describe, expect, test } from 'vitest'
import { executePlan, executeResumedRun } from '../../../src/engine/engine.ts'
import { findWindowBlocker } from '../../../src/engine/window.ts'
import { FakeCluster } from './fake-cluster.ts'
import { carefulLane, note, plan, rolling, stage } from './plans.ts'
import { type ToyPlan, Workstation } from './workstation.ts'

const [masters, agents] = [
  ['m1', 'm2', 'm3'],
  ['a1', 'a2', 'a3'],
]
const rollout = (limits = {}, agentNames = agents): ToyPlan => ({
  ...plan(
    stage('masters', rolling('masters', masters.map(carefulLane))),
    stage('agents', rolling('agents', agentNames.map(carefulLane), limits)),
  ),
  runbook: 'upgrade',
})
const newWorkstation = () => new Workstation(new FakeCluster([...masters, ...agents]))
const upgraded = ({ points }: Workstation) => points.flatMap(point => /^before (\w+)\/upgrade$/.exec(point)?.[1] ?? [])
const planned = { run: 'paused', stop: { why: 'planned' } }

describe('a planned stop', () => {
  const plannedStops = [
    { after: 'masters', part: 'masters' },
    { after: 'canaries', part: 'agents' },
  ] as const

  test.each([
    [{ canaries: 1, soak: 60 }, ['a1']],
    [{ canaries: 2, soak: 60, atMost: 3 }, ['a1', 'a2']],
    [{ canaries: 0, atMost: 3 }, ['a1']],
    [{ canaries: 3 }, agents],
  ])('with %j lets no later node begin, and is made once', async (limits, canaries) => {
    const workstation = newWorkstation()

    expect(await executePlan({ ...rollout(limits), plannedStops }, 'r1', workstation.ports)).toMatchObject(planned)
    expect(upgraded(workstation)).toEqual(masters)
    expect(await workstation.resume()).toMatchObject(planned)
    expect(upgraded(workstation)).toEqual([...masters, ...canaries])
    expect(workstation.state.rollings.get('agents')?.hasSoaked).toBe('soak' in limits)
    expect(await workstation.resume()).toEqual({ run: 'finished' })
  })

  test('allows no agent to fail before it, also without canaries', async () => {
    const cluster = new FakeCluster([...masters, ...agents])
    for (const agent of agents) cluster.fault(agent, 'does-not-come-back')
    const limits = { canaries: 0, budget: { failures: 2 } }

    await executePlan({ ...rollout(limits), plannedStops: plannedStops.slice(1) }, 'r1', new Workstation(cluster).ports)

    expect(cluster.upgrades).toEqual([...masters, 'a1'])
  })

  test('is made although the process dies right before it', async () => {
    const whole = newWorkstation()
    await executePlan({ ...rollout(), plannedStops }, 'r1', whole.ports)
    for (let cutAt = whole.points.length - 6; cutAt < whole.points.length - 1; cutAt++) {
      const [cluster, disk] = [new FakeCluster([...masters, ...agents]), []]
      const dying = new Workstation(cluster, disk, { cutAt })
      await Promise.race([dying.died, executePlan({ ...rollout(), plannedStops }, 'r1', dying.ports)])
      const next = new Workstation(cluster, disk)
      if (next.state.status.is === 'paused') continue

      expect(await next.resume()).toMatchObject({ stop: { why: 'planned', part: 'masters' } })
    }
  })
})

describe('a window', () => {
  function withMinutes(workstation: Workstation, minutes: number, estimateLaneSeconds = () => 60) {
    const { processIdentity, clock } = workstation.ports
    const until = new Date(clock.now().getTime() + minutes * 60_000).toISOString()
    return { ...workstation.ports, processIdentity: { ...processIdentity, until }, estimateLaneSeconds }
  }

  test('with room for two masters of three begins none', async () => {
    const workstation = newWorkstation()

    const outcome = await executePlan(rollout(), 'r1', withMinutes(workstation, 2.5))

    expect(outcome).toMatchObject({ stop: { why: 'window', reason: expect.stringContaining('3 masters take') } })
    expect(upgraded(workstation)).toEqual([])
  })

  test('finishes masters that turn out to be slow, also after a resume, and then starts no agent', async () => {
    const workstation = newWorkstation()
    let seconds = 60
    workstation.at('begun m1/upgrade', () => {
      seconds = 9000
      workstation.stop.abort()
    })
    await executePlan(
      rollout(),
      'r1',
      withMinutes(workstation, 60, () => seconds),
    )
    const ports = withMinutes(workstation, -1)
    const interruption = { stop: new AbortController().signal, detach: new AbortController().signal }

    const outcome = await executeResumedRun(workstation.state, { ...ports, interruption })

    expect(outcome).toMatchObject({ stop: { why: 'window', part: 'agents' } })
    expect(upgraded(workstation)).toEqual(masters)
  })

  test('holds back no master where they run two versions already', async () => {
    const workstation = newWorkstation()
    const estimates = [{ of: 'masters', nodes: 2, each: 60 }]

    await executePlan({ ...rollout(), estimates }, 'r1', withMinutes(workstation, 0.1))

    expect(upgraded(workstation)).toEqual(masters)
  })

  test('may split the masters of a restart', async () => {
    const workstation = newWorkstation()
    await executePlan({ ...rollout(), runbook: 'restart-nodes' }, 'r1', withMinutes(workstation, 2.5))
    expect(upgraded(workstation)).toContain('m1')
  })

  test('that is too short is known beforehand', () => {
    const timed = { ...rollout(), estimates: [{ of: 'masters', nodes: 3, each: 60 }], until: '2027-01-15T05:00:00Z' }
    expect(findWindowBlocker(timed, Date.parse('2027-01-15T04:58Z'))).toContain('about 3 min')
    expect(findWindowBlocker(timed, Date.parse('2027-01-15T04:56Z'))).toBeUndefined()
  })
})

describe('the hooks of a node that is only checked', () => {
  const withHooks = (node: string) => {
    const hook = (what: string) => ({ ...note(`${node}-${what}`), isHook: true as const })
    return { node, parts: [hook('out'), ...carefulLane(node).parts, hook('in')] }
  }
  const both = plan(stage('agents', rolling('agents', ['a1', 'a2'].map(withHooks))))
  const hooksRun = ({ points }: Workstation) => points.flatMap(point => /^before note\/(.*)$/.exec(point)?.[1] ?? [])

  async function withA1Done() {
    const cluster = new FakeCluster(agents)
    await executePlan(
      plan(stage('agents', rolling('agents', [carefulLane('a1')]))),
      'r0',
      new Workstation(cluster).ports,
    )
    return { cluster, workstation: new Workstation(cluster) }
  }

  test('do not run', async () => {
    const { workstation } = await withA1Done()

    expect(await executePlan(both, 'r1', workstation.ports)).toEqual({ run: 'finished' })

    expect(hooksRun(workstation)).toEqual(['a2-out', 'a2-in'])
  })

  test('run after all if it needs the work by then', async () => {
    const { cluster, workstation } = await withA1Done()
    workstation.at('ask others-serve a1', () => Object.assign(cluster.node('a1'), { version: '1' }))

    await executePlan(both, 'r1', workstation.ports)

    expect(hooksRun(workstation)).toEqual(['a1-out', 'a1-in', 'a2-out', 'a2-in'])
    expect(workstation.points.indexOf('before note/a1-out')).toBeLessThan(
      workstation.points.indexOf('before a1/upgrade'),
    )
  })
})
