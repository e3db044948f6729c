// What a saved plan has approved holds, however it is run: its window, its planned stops and its hooks.
import { execFileSync } from 'node:child_process'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { dcosctlVersion } from '../../../src/base/version.ts'
import type { RunEvent } from '../../../src/engine/events.ts'
import { createOverrideGateEvent } from '../../../src/engine/operator-decisions.ts'
import { replayRunEvents } from '../../../src/engine/state.ts'
import type { DcosPlan } from '../../../src/plan/dcos-plan.ts'
import { listRollouts } from '../../../src/plan/estimate.ts'
import { listActions } from '../../../src/plan/types.ts'
import { formatTicketDetails } from '../../../src/runs/change-ticket.ts'
import { getRunError } from '../../../src/runs/reports/explain-outcome.ts'
import { askCheckHook, runHookHandler } from '../../../src/runs/rollout/hooks.ts'
import { addPlannedStops } from '../../../src/runs/rollout/planned-stops.ts'
import { getRolloutStrategy } from '../../../src/runs/rollout/strategy.ts'
import { applyWindow } from '../../../src/runs/rollout/window.ts'
import {
  holdToExpectedPlan,
  readSavedPlanForCommand,
  replanAndCompare,
  savePlan,
} from '../../../src/runs/saved-plan.ts'
import { createDirectoryStore } from '../../../src/store/directory.ts'
import { stepContextOf } from '../../utils/contexts.ts'
import { type FakeContext, fakeContext } from '../../utils/fake-world.ts'
import { reportTexts } from '../../utils/plan-notes.ts'
import { scratch } from '../../utils/scratch.ts'

const hooks = { beforeNode: 'balancer leave', afterNode: 'balancer join', check: 'alarms' }
const until = '2027-01-16T05:00:00.000Z'
const [evening, morning] = [Date.parse('2027-01-15T22:00Z'), Date.parse('2027-01-16T05:01Z')]
const by = { user: 'ann', host: 'desk', pid: 1, token: 1 }
const stateAfter = (...events: readonly RunEvent[]) => replayRunEvents(events) ?? expect.unreachable()

function cluster(file = {}): FakeContext {
  const fake = fakeContext({ file, store: createDirectoryStore(scratch()) })
  for (const name of [...fake.masters, 'a1', 'a2', 'a3'])
    fake.node(name).script = 'echo "Expecting to upgrade DC/OS from 2.1.1 to 2.2.1."\n'
  return fake
}

const planUpgrade = async ({ ctx }: FakeContext): Promise<DcosPlan> => ({
  ...(await getRolloutStrategy(ctx).planUpgrade(ctx, { scriptUrl: 'http://bootstrap.example/upgrade.sh' })),
  release: dcosctlVersion,
})

async function save(plan: DcosPlan): Promise<string> {
  const path = join(scratch(), 'plan.json')
  await savePlan(path, plan)
  return path
}

test('a ticket gets the author, the time, a line for sha256sum, and the way back of an upgrade', async () => {
  const plan = await planUpgrade(cluster())
  const folder = scratch()
  const sha256 = await savePlan(join(folder, 'plan.json'), plan)

  const text = formatTicketDetails(plan, { path: 'plan.json', sha256, madeBy: 'ann@desk', madeAt: new Date(evening) })

  expect(text).toContain('Made by ann@desk on 2027-01-15 22:00:00 UTC.')
  expect(text).toContain(execFileSync('sha256sum', ['plan.json'], { cwd: folder, encoding: 'utf8' }))
  expect(text).toMatch(/dcosctl run abandon .*\n {2}dcosctl recover RUN --keep-volumes/)
})

test('a ticket names no way back once an agent is upgraded', async () => {
  const plan = { ...(await planUpgrade(cluster())), alreadyUpgraded: ['a1'] }

  const text = formatTicketDetails(plan, { path: 'p', sha256: '', madeBy: 'ann@desk', madeAt: new Date(evening) })

  expect(text).not.toContain('dcosctl')
})

const ways = {
  'upgrade FILE': async (fake: FakeContext, path: string) =>
    replanAndCompare(fake.ctx, await readSavedPlanForCommand(path, 'upgrade', [])),
  '--expect-plan': async (fake: FakeContext, path: string) => holdToExpectedPlan(await planUpgrade(fake), path),
}

describe.each(Object.entries(ways))('%s', (_, run) => {
  const edited = (fake: FakeContext, changes: object) => ({
    ...fake,
    ctx: { ...fake.ctx, file: { ...fake.ctx.file, ...changes } },
  })

  test('keeps the saved window, unless --until replaces it', async () => {
    const fake = cluster()
    const plan = await run(fake, await save(applyWindow(await planUpgrade(fake), until, evening)))

    expect(applyWindow(plan, undefined, evening)).toMatchObject({ until })
    expect(() => applyWindow(plan, undefined, morning)).toThrow('has ended at 2027-01-16 05:00 UTC')
    const lifted = applyWindow(plan, 'none', morning)
    expect(lifted.until).toBeUndefined()
    expect(reportTexts(lifted)).toEqual([expect.stringContaining("--until has replaced the saved plan's window")])
  })

  test('refuses a hook that is gone or runs another program, but not other arguments', async () => {
    const fake = cluster({ hooks })
    const path = await save(await planUpgrade(fake))
    const withHooks = (changes: object) => run(edited(fake, { hooks: { ...fake.ctx.file.hooks, ...changes } }), path)

    await expect(withHooks({ afterNode: 'true' })).rejects.toThrow(
      'afterNode runs balancer in the plan, and would run true',
    )
    await expect(withHooks({ check: undefined })).rejects.toThrow('hooks.check runs alarms in the plan')
    await expect(withHooks({ beforeNode: 'balancer --token new leave' })).resolves.toBeDefined()
  })

  test('says what it could not compare in the plan of an older release', async () => {
    const fake = cluster({ hooks })
    const { release: _release, hooks: _hooks, ...older } = await planUpgrade(fake)

    expect(reportTexts(await run(fake, await save(older)))).toEqual([expect.stringContaining('An early release')])
    expect(reportTexts(await run(fake, await save(await planUpgrade(fake))))).toEqual([])
  })

  test('does not pass over the copy to a store that was added since', async () => {
    const fake = cluster()
    const path = await save(await planUpgrade(fake))
    await expect(run(edited(fake, { copies: { far: { directory: '/far' } } }), path)).rejects.toThrow('backup/copy')
  })
})

describe('a planned stop', () => {
  test('of a saved plan can not be left out', async () => {
    const fake = cluster()
    const path = await save(addPlannedStops(await planUpgrade(fake), ['masters']))

    expect(addPlannedStops(await ways['upgrade FILE'](fake, path), ['canaries']).plannedStops).toEqual([
      { after: 'masters', part: 'backup-2' },
      { after: 'canaries', part: 'agents' },
    ])
    await expect(ways['--expect-plan'](fake, path)).rejects.toThrow('--pause-after masters is in the plan')
  })

  test('that the plan has no place for is refused', async () => {
    const { ctx } = cluster()
    const plan = await getRolloutStrategy(ctx).planRestart(ctx, { names: ['a1'], reason: 'test' })
    expect(() => addPlannedStops(plan, ['masters'])).toThrow("can't pause after the masters")
  })

  async function adviceAfterMasters(upgradedBefore: readonly string[]) {
    const fake = cluster()
    for (const name of upgradedBefore) fake.node(name).version = '2.2.1'
    const plan = addPlannedStops(await planUpgrade(fake), ['masters'])
    const state = stateAfter({ event: 'run-started', run: 'r1', plan, by })
    const stop = { part: 'backup-2', why: 'planned', reason: 'the masters are done' } as const
    const error = getRunError({ run: 'r1', state, outcome: { run: 'paused', stop } })
    expect(error?.exitCode).toBe(26)
    return [error?.state, ...(error?.next ?? [])].join('\n')
  }

  test.each([
    [
      [],
      /way back is open.*run resume.*run abandon.*recover r1 --keep-volumes --accept lose-newer-data --accept end-newer-tasks/s,
    ],
    [['m1'], /way back is open.*earlier upgrade.*recover BACKUP/s],
    [['m1', 'm2', 'm3', 'a2'], /way back is closed, since the new version is on a2(?!.*recover)/s],
  ])('after %j were upgraded earlier tells the way back', async (upgradedBefore, advice) => {
    expect(await adviceAfterMasters(upgradedBefore)).toMatch(advice)
  })
})

test('a check hook without its command names every hook that is lost, and can be waived', async () => {
  const plan = await planUpgrade(cluster({ hooks }))
  const started = { event: 'run-started', run: 'r1', plan, by } as const
  const waiver = createOverrideGateEvent(stateAfter(started), 'hooks.check', 'ann', 'no alarms')
  const ask = (...events: readonly RunEvent[]) =>
    askCheckHook(
      cluster().ctx,
      new AbortController().signal,
      { run: 'r1', node: 'm1', nodesOut: [] },
      stateAfter(started, ...events),
    )

  expect(String((await ask()).suggestion)).toContain(
    '--override hooks.beforeNode --override hooks.afterNode --override hooks.check',
  )
  expect(await ask(waiver)).toMatchObject({ passed: true })
})

test('a hook without its command fails until it is waived, and no node is taken out meanwhile', async () => {
  const plan = await planUpgrade(cluster({ hooks }))
  const { ctx } = cluster({ hooks: { beforeNode: 'true' } })
  const started = { event: 'run-started', run: 'r1', plan, by } as const
  const perform = (hook: 'beforeNode' | 'afterNode', ...waived: readonly string[]) => {
    const waivers = waived.map(name => createOverrideGateEvent(stateAfter(started), name, 'ann', 'no balancer'))
    const { accepted } = stateAfter(started, ...waivers)
    return runHookHandler.perform(
      { type: 'run-hook', node: 'm1', hook },
      ctx,
      stepContextOf({
        run: 'r1',
        part: 'masters/m1/hook',
        planned: () => listActions(plan),
        isAccepted: name => accepted.has(name),
      }),
    )
  }

  expect(listRollouts(plan)).toHaveLength(2)
  for (const hook of ['beforeNode', 'afterNode'] as const)
    await expect(perform(hook, 'hooks.beforeNode')).rejects.toMatchObject({
      next: [expect.stringContaining('run resume --override hooks.afterNode')],
    })
  await expect(perform('beforeNode', 'hooks.afterNode')).resolves.toContain('exit 0')
  await expect(perform('afterNode', 'hooks.afterNode')).resolves.toContain('waived')
})
