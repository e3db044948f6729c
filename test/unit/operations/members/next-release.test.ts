// What plans, gates and `check` do about a member whose next start has another release.

import { describe, expect, test } from 'vitest'
import type { ClusterContext } from '../../../../src/cluster/context/cluster-context.ts'
import { runHealthChecks, selectHealthChecks } from '../../../../src/health/checklist/select-checks.ts'
import { planMemberMaintenance } from '../../../../src/operations/maintain/plan-members.ts'
import { planConfigure } from '../../../../src/operations/members/configure/plan.ts'
import { findServerJarScript } from '../../../../src/operations/members/next-release/on-host.ts'
import { addNextReleaseWarnings } from '../../../../src/operations/members/next-release/plan-notes.ts'
import { judgeTrialRelease } from '../../../../src/operations/members/next-release/trial-release.ts'
import { planMemberRestart } from '../../../../src/operations/members/plan-restart.ts'
import type { Check } from '../../../../src/plan/checks.ts'
import { listMissingAcceptances } from '../../../../src/plan/consent.ts'
import { parsePlan } from '../../../../src/plan/dcos-plan.ts'
import { getNoteText } from '../../../../src/plan/notes.ts'
import { listChecks } from '../../../../src/plan/types.ts'
import { gateChecks } from '../../../../src/runs/gates.ts'
import { createDirectoryStore } from '../../../../src/store/directory.ts'
import { gateContextOf } from '../../../utils/contexts.ts'
import { scratch } from '../../../utils/scratch.ts'
import { fakeEnsemble } from '../../cluster/ensemble/fake-ensemble.ts'
import { formatShortPlan } from '../../plan/plan-text.ts'

const all = ['zk1', 'zk2', 'zk3']

/** All run 3.9.5. */
function ensemble(nextVersionOfZk2: string) {
  const fake = fakeEnsemble()
  fake.member(2).nextVersion = nextVersionOfZk2
  const store = createDirectoryStore(scratch())
  const ctx = { ...fake.ctx, store: async () => store }
  const ask = <A extends Check['type']>(check: Extract<Check, { type: A }>) =>
    gateChecks[check.type](check, ctx, gateContextOf())
  const check = async () =>
    (await runHealthChecks(ctx, selectHealthChecks('next-release', false, false, 'zookeeper')))[0]
  return { ...fake, ctx, ask, check }
}

/** A restore has the same gate `members-ready` as a restart. */
async function listRestoreNotes(ctx: ClusterContext): Promise<readonly string[]> {
  const plan = { ...(await planMemberRestart(ctx, all, { reason: 'r' })), notes: [] }
  return (await addNextReleaseWarnings(ctx, plan)).notes.map(getNoteText)
}

const patching = { names: all, command: 'true', reboot: 'never', reason: 'r' } as const
const keepsRelease = { type: 'keeps-release', node: 'zk2' } as const

describe.each(['3.8.6', '3.9.4', '3.10.0'])('a next start with %s after 3.9.5', nextVersion => {
  const text = `zk2: 3.9.5 now, ${nextVersion} at its next start`

  test('needs an acceptance for a restart, a maintenance and a change of settings', async () => {
    const { ctx } = ensemble(nextVersion)
    const restart = await planMemberRestart(ctx, all, { reason: 'r' })
    const change = await planConfigure(ctx, { names: all, set: ['maxClientCnxns=9'], reason: 'r' })

    for (const plan of [restart, change, await planMemberMaintenance(ctx, patching)]) {
      expect(listMissingAcceptances(plan)).toEqual(['other-release'])
      expect(formatShortPlan(plan)).toContain(text)
      expect(listChecks(plan)).toContainEqual({ ...keepsRelease, accepted: nextVersion })
    }
    expect(listMissingAcceptances(await planMemberRestart(ctx, ['zk3'], { reason: 'r' }))).toEqual([])
  })

  test('pauses a run before the stop, unless just that release was accepted', async () => {
    const { ask } = ensemble(nextVersion)

    expect(await ask(keepsRelease)).toMatchObject({ passed: false, observed: text, waiting: 'final' })
    expect(await ask({ ...keepsRelease, accepted: '3.7.2' })).toMatchObject({ passed: false })
    expect(await ask({ ...keepsRelease, accepted: nextVersion })).toMatchObject({ passed: true })
  })

  test('is a warning of `check`, and of a restore', async () => {
    const { ctx, check } = ensemble(nextVersion)

    expect(await check()).toMatchObject({ healthy: false, severity: 'warning', observed: text })
    expect(await listRestoreNotes(ctx)).toEqual([`Warning: ${text}.`])
  })

  test('is only a warning for a member that is down', async () => {
    const { ctx, ask, member } = ensemble(nextVersion)
    member(2).process = undefined
    const plan = await planMemberRestart(ctx, ['zk2'], { reason: 'r' })
    const warning = `${nextVersion} at its next start, but zk3 runs 3.9.5`

    expect(listMissingAcceptances(plan)).toEqual([])
    expect(plan.notes.map(getNoteText)).toContain(`Warning: zk2: ${warning}.`)
    expect(await ask(keepsRelease)).toMatchObject({ passed: true, warning })
  })
})

test('a newer patch release is only a note', async () => {
  const { ctx, ask, check } = ensemble('3.9.10')
  const plan = parsePlan(await planMemberRestart(ctx, all, { reason: 'r' }))

  expect(listMissingAcceptances(plan)).toEqual([])
  expect(plan.notes.map(getNoteText)).toContain('zk2: 3.9.5 now, 3.9.10 at its next start.')
  expect(await ask(keepsRelease)).toEqual({ passed: true, observed: expect.any(String), expected: expect.any(String) })
  expect(await check()).toMatchObject({ severity: 'note' })
})

test('a release that stays is not mentioned, and one that is unknown is', async () => {
  const { ctx, ask, check, member } = ensemble('3.9.5')
  expect(await check()).toMatchObject({ healthy: true })
  expect(await listRestoreNotes(ctx)).toEqual([])

  member(2).answer = script => (script === findServerJarScript ? { exit: 1, stdout: '', stderr: 'no' } : undefined)
  const unknown = expect.stringContaining("can't tell the release of its next start")
  expect(await check()).toMatchObject({ healthy: false, observed: unknown })
  expect(await ask(keepsRelease)).toMatchObject({ passed: true, warning: unknown })
  expect((await planMemberRestart(ctx, all, { reason: 'r' })).notes.map(getNoteText)).toContainEqual(unknown)
})

test('an upgrade pauses if a member that it has done would go back', async () => {
  const { ask, member } = ensemble('3.9.5')
  const lasts = { type: 'upgrade-lasts', members: all, version: '3.9.5' } as const
  // Its package is installed already.
  Object.assign(member(1), { version: '3.8.6', nextVersion: '3.9.5' })
  expect(await ask(lasts)).toEqual({ passed: true, observed: expect.any(String), expected: expect.any(String) })

  member(2).nextVersion = '3.8.6'
  expect(await ask(lasts)).toMatchObject({ passed: false, observed: 'zk2: 3.9.5 now, 3.8.6 at its next start' })
  expect(await ask({ ...lasts, onlyReports: true })).toMatchObject({ passed: true, warning: expect.any(String) })
})

test('a maintenance pauses after the first member that its command has downgraded', async () => {
  const { ctx, ask } = ensemble('3.9.5')
  const checks = listChecks(await planMemberMaintenance(ctx, patching))

  expect(checks).toContainEqual({ type: 'not-downgraded', node: 'zk2', version: '3.9.5' })
  expect(await ask({ type: 'not-downgraded', node: 'zk2', version: '3.8.6' })).toMatchObject({ passed: true })
  expect(await ask({ type: 'not-downgraded', node: 'zk2', version: '3.9.7' })).toMatchObject({ passed: false })
})

test('a trial fails if the copy serves with a release that the plan does not have', () => {
  const accepted = [{ what: 'other-release', by: 'me', reason: 'r' }]
  const [from, to] = [
    { version: '3.8.6', folder: '/a' },
    { version: '3.9.5', folder: '/b' },
  ]
  const programs = { home: '/opt/zk', isLink: true, from, to }

  expect(judgeTrialRelease({}, '3.9.5', '3.8.6', { accepted: [] })).toBe('runs 3.8.6, and the live one 3.9.5')
  expect(judgeTrialRelease({}, '3.9.5', '3.8.6', { accepted })).toBeUndefined()
  expect(judgeTrialRelease({}, '3.9.5', '3.9.7', { accepted: [] })).toBeUndefined()
  expect(judgeTrialRelease({}, undefined, '3.8.6', { accepted: [] })).toBeUndefined()
  expect(judgeTrialRelease({ programs }, '3.8.6', '3.9.5', { accepted: [] })).toBeUndefined()
  expect(judgeTrialRelease({ programs }, '3.8.6', '3.8.6', { accepted: [] })).toContain('although /opt/zk holds 3.9.5')
})
