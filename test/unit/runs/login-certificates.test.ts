// What plans and pauses say of the certificate that has logged in.
import { afterEach, expect, test, vi } from 'vitest'
import * as lock from '../../../src/cluster/lock/lock-holder.ts'
import { planNodeRestart } from '../../../src/operations/nodes/plan-restart.ts'
import { listRollingParts } from '../../../src/plan/estimate.ts'
import { tryScheduledBackup } from '../../../src/runs/backup-command/trial.ts'
import { diagnoseExpiredCertificate } from '../../../src/runs/login-certificates.ts'
import { askFirstChecks } from '../../../src/runs/readiness.ts'
import { fakeContext } from '../../utils/fake-world.ts'

afterEach(() => void vi.restoreAllMocks())

const inMinutes = (minutes: number) => Date.now() + minutes * 60_000

function loggedInUntil(endMs: number, refusedBy: readonly string[] = []) {
  const { ctx } = fakeContext()
  const certificate = { place: 'the agent', base64: '', publicKey: '', principals: [], startMs: 0, endMs }
  const logins = { certificates: new Map([[certificate.place, certificate]]), refusedBy: new Set(refusedBy) }
  Object.assign(ctx.hosts, { logins })
  return ctx
}

test.each([
  { left: 50, estimate: 60, warns: true },
  { left: 70, estimate: 60, warns: false },
  { left: 50, estimate: 60, window: 40, warns: false },
  { left: 10, warns: true },
  { left: 20, warns: false },
])('a plan warns of a certificate that ends first, in minutes: %j', async ({ left, estimate, window, warns }) => {
  vi.spyOn(lock, 'findLockHolder').mockResolvedValue(undefined)
  const ctx = loggedInUntil(inMinutes(left))
  const plan = await planNodeRestart(ctx, { names: ['a1'], reason: 'r', accept: ['task-loss'] })
  const estimates = listRollingParts(plan).flatMap(({ id }) =>
    estimate ? { of: id, nodes: 1, each: estimate * 60 } : [],
  )
  const until = window === undefined ? {} : { until: new Date(inMinutes(window)).toISOString() }

  const { warnings } = await askFirstChecks({ ...plan, estimates, ...until }, ctx)

  expect(warnings.some(warning => warning.startsWith('The SSH certificate in the agent expires at'))).toBe(warns)
})

test.each([
  [50, 1],
  [70, 0],
])('the trial of a schedule that starts in an hour, with %i minutes left, gives %i warnings', async (left, count) => {
  const ctx = loggedInUntil(inMinutes(left))
  const plan = await planNodeRestart(ctx, { names: ['a1'], reason: 'r', accept: ['task-loss'] })
  const print = vi.fn()

  await tryScheduledBackup(
    ctx,
    plan,
    { blockers: [], warnings: [] },
    { storeNames: [], writes: false, nextBackupMs: inMinutes(60), print },
  )

  expect(print.mock.calls.flat()).toEqual(Array(count).fill(expect.stringMatching(/before\sthe\snext\sbackup/)))
})

test('a pause is put down to the certificate only if it has expired, and a login was refused', () => {
  expect(diagnoseExpiredCertificate(loggedInUntil(0, ['a1']))).toEqual({
    lines: ['The SSH certificate in the agent expired at 1970-01-01 00:00 UTC.'],
    suggestions: ['renew your SSH certificate'],
  })
  expect(diagnoseExpiredCertificate(loggedInUntil(0))).toBeUndefined()
  expect(diagnoseExpiredCertificate(loggedInUntil(inMinutes(5), ['a1']))).toBeUndefined()
})
