// kill -9 before and after every write of a run's journal: what it left locked is released by the next run of this workstation, or by hand.
// @module-tag heavy
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { join } from 'node:path'
import { afterAll, beforeAll, beforeEach, expect, test, vi } from 'vitest'
import { bootTimeClock } from '../../../../src/clients/zookeeper/session/clock.ts'
import { openZookeeperSession, type ZookeeperSession } from '../../../../src/clients/zookeeper/session/session.ts'
import { findLockHolder } from '../../../../src/cluster/lock/lock-holder.ts'
import { lockZnodePaths } from '../../../../src/cluster/lock/zookeeper/format.ts'
import { readLockState } from '../../../../src/cluster/lock/zookeeper/lock-state.ts'
import { acquireZookeeperLock } from '../../../../src/cluster/lock/zookeeper/write-lock.ts'
import type { RunEvent } from '../../../../src/engine/events.ts'
import { createJournal } from '../../../../src/engine/journal-file.ts'
import { getRunFolder, getRunsFolder, listRuns } from '../../../../src/engine/runs.ts'
import { systemClock } from '../../../../src/engine/system-clock.ts'
import { endUpgradeForRollback } from '../../../../src/entry/rollback.ts'
import { stage, step } from '../../../../src/plan/builders.ts'
import type { DcosPlan } from '../../../../src/plan/dcos-plan.ts'
import { abandonCrashedBackups } from '../../../../src/runs/abandon-crashed-backups.ts'
import { loadRun } from '../../../../src/runs/find-run.ts'
import { buildRunReport } from '../../../../src/runs/reports/format-run.ts'
import { toRunTableRows } from '../../../../src/runs/reports/show-runs.ts'
import { describeLockForRunList } from '../../../../src/runs/reports/unlisted-lock.ts'
import { abandonRun, pickRunToContinue, resumeRun } from '../../../../src/runs/resume.ts'
import { startRun } from '../../../../src/runs/start.ts'
import { unless } from '../../../utils/needs.ts'
import { scratch } from '../../../utils/scratch.ts'
import { type Ensemble, ensembleUnavailable, startEnsemble } from '../../clients/zookeeper/ensemble.ts'
import { planFor, worldAt } from './world.ts'

const preload = join(import.meta.dirname, '../../store/kill/die-at-file-call.ts')
const program = join(import.meta.dirname, 'program.ts')

let ensemble: Ensemble
let session: ZookeeperSession
let port = 0
beforeAll(async () => {
  if (ensembleUnavailable) return
  ensemble = await startEnsemble({ members: 1, tickTime: 200 })
  port = ensemble.members[0]?.port ?? 0
  session = await openZookeeperSession({ endpoints: ensemble.members, timeoutMs: 4000, clock: bootTimeClock })
  await session.create('/cluster-id', Buffer.from(worldAt(port).file.cluster.id), 'persistent')
})
afterAll(async () => {
  await session?.close()
  await ensemble?.stop()
})
beforeEach(async () => {
  vi.stubEnv('XDG_STATE_HOME', scratch())
  if (!ensembleUnavailable) await unlock()
})

/** As if nobody had ever held it. */
async function unlock(): Promise<void> {
  for (const path of [lockZnodePaths.lock, lockZnodePaths.holder])
    if (await session.exists(path)) await session.delete(path, -1)
}

type How = Pick<DcosPlan, 'lock' | 'onFailure'>
const backup: How = { lock: 'changing', onFailure: 'end' }
const upgrade: How = { lock: 'changing', onFailure: 'pause' }

/** Before or after its journal was written for the n-th time. */
async function killed(at: string, { lock, onFailure }: How = backup): Promise<void> {
  const env = { ...process.env, DIE_AT: at, DIE_COUNTS: 'appendFile' }
  const child = spawn(process.execPath, ['--import', preload, program, String(port), lock, onFailure], { env })
  expect(await once(child, 'exit')).toEqual([null, 'SIGKILL'])
}

const isLocked = async () => (await readLockState(session)).lock !== undefined

async function nextRun(): Promise<string> {
  const ctx = worldAt(port)
  return (await startRun(ctx, planFor(ctx, backup), { quiet: true })).outcome.run
}

const started = { before: '1:before', after: '1:after' }
const finished = { before: '2:before', after: '2:after' }

test.each([
  ['it took the lock, before its first record', started.before],
  ['its last step, before that was recorded', finished.before],
  ['it finished, before it released the lock', finished.after],
])(
  'a backup is killed right after %s: the next one gets the lock at once',
  unless(ensembleUnavailable),
  async (_, at) => {
    await killed(at)
    expect(await isLocked()).toBe(true)

    expect(await nextRun()).toBe('finished')
    expect(await isLocked()).toBe(false)
  },
)

test(
  'a changing run does not take a killed backup for one that is still reading',
  unless(ensembleUnavailable),
  async () => {
    await killed(started.after, { lock: 'reading', onFailure: 'end' })

    expect(await nextRun()).toBe('finished')
  },
)

test.each(['resume', 'abandon'])(
  '`run %s` without a name releases the lock of a run that had finished',
  unless(ensembleUnavailable),
  async verb => {
    await killed(finished.after, upgrade)
    const ctx = worldAt(port)

    const run = await pickRunToContinue(ctx, undefined)
    const left =
      verb === 'resume'
        ? await resumeRun(ctx, await loadRun('orchard', run), [], { quiet: true })
        : await abandonRun(ctx, run, 'it is over', { quiet: true })

    expect(buildRunReport(left)).toMatchObject({ error: undefined, json: { run, status: 'finished' } })
    expect(buildRunReport(left).text).toContain('The lock is released now.')
    expect(await isLocked()).toBe(false)
  },
)

test(
  'an upgrade that was killed keeps the lock: a person decides what becomes of it',
  unless(ensembleUnavailable),
  async () => {
    await killed(started.after, upgrade)

    await expect(nextRun()).rejects.toMatchObject({ code: 'LOCKED' })
    expect(await isLocked()).toBe(true)
  },
)

test(
  'a run that was killed is listed as interrupted, and one that holds the lock from another host is named',
  unless(ensembleUnavailable),
  async () => {
    await killed(started.after, upgrade)
    const ctx = worldAt(port)
    const listed = await listRuns(getRunsFolder(process.env, 'orchard'))
    const own = await describeLockForRunList(ctx, listed)
    const held = await findLockHolder(ctx)
    await unlock()
    const who = { user: 'ben', host: 'laptop-b', pid: 7 }
    const now = () => new Date('2026-11-20T03:00:00Z')
    const claim = await acquireZookeeperLock({
      session,
      clock: bootTimeClock,
      run: 'r1',
      runbook: 'upgrade',
      cluster: 'c',
      who,
      now,
    })

    const elsewhere = await describeLockForRunList(ctx, listed)
    await claim.release()

    expect(toRunTableRows(listed)).toMatchObject([{ status: 'interrupted' }])
    expect(held?.driver).toBeUndefined() // although its session lives on for a while
    expect(own.text).toEqual([]) // The list shows it.
    expect(elsewhere.text.join(' ')).toContain(
      'Lock on orchard: upgrade r1 is running, active on laptop-b (ben); started 2026-11-20T03:00:00.000Z by ben@laptop-b.',
    )
  },
)

test(
  'a run whose lock was released elsewhere can still be abandoned on its own host',
  unless(ensembleUnavailable),
  async () => {
    await killed(started.after, upgrade)
    await unlock()
    const ctx = worldAt(port)

    const { run, outcome } = await abandonRun(ctx, undefined, 'it was released as lost', { quiet: true })

    expect(outcome).toEqual({ run: 'abandoned' })
    expect((await loadRun(ctx.file.cluster.name, run)).state.status).toMatchObject({ is: 'abandoned' })
  },
)

/** dcosctl gets SIGTERM at its first login. */
function worldWithSignal() {
  const ctx = worldAt(port)
  const host = vi.fn(ctx.hosts.host).mockImplementationOnce(name => {
    process.emit('SIGTERM', 'SIGTERM')
    return ctx.hosts.host(name)
  })
  return { ...ctx, hosts: { ...ctx.hosts, host } }
}

test(
  'no rollback follows a signal that came while its upgrade was abandoned',
  unless(ensembleUnavailable),
  async () => {
    await killed(started.after, upgrade)

    await expect(endUpgradeForRollback(worldWithSignal(), await loadRun('orchard', undefined))).rejects.toMatchObject({
      code: 'INTERRUPTED',
    })
    expect(await isLocked()).toBe(false)
  },
)

test(
  'no backup follows a signal that came while a killed one was cleaned up',
  unless(ensembleUnavailable),
  async () => {
    await killed(started.after, backup)

    const ctx = worldWithSignal()
    const runs = await listRuns(getRunsFolder(process.env, ctx.file.cluster.name))

    await expect(abandonCrashedBackups(ctx, runs)).rejects.toMatchObject({ code: 'INTERRUPTED' })
    expect(await isLocked()).toBe(false)
  },
)

test('no rollback starts if its upgrade has gone on since the plan', unless(ensembleUnavailable), async () => {
  const ctx = worldAt(port)
  const restart = step('restart', 'Restart', { type: 'restart-member', node: 'm1' })
  const plan = { ...planFor(ctx, upgrade), stages: [stage('members', 'Members', [restart])] }
  async function planRollback(run: string, ...later: RunEvent[]) {
    const journal = await createJournal(getRunFolder(getRunsFolder(process.env, 'orchard'), run), systemClock)
    await journal.append([{ event: 'run-started', run, plan, by: { user: 'ann', host: 'h', pid: 1, token: 1 } }])
    const planned = await loadRun('orchard', run)
    await journal.append(later)
    await journal.close()
    return planned
  }
  const same = await planRollback('2026-11-20T020000Z-0001')
  const resumed = await planRollback('2026-11-20T020000Z-0002', { event: 'step-started', part: 'members/restart' })

  await expect(endUpgradeForRollback(ctx, same)).resolves.toBeUndefined()
  await expect(endUpgradeForRollback(ctx, resumed)).rejects.toThrow('has gone on since the plan')
})
