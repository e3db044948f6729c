// A run that has ended leaves no lock, whatever became of its session. Real ZooKeeper, and the real scripts for the disks.
// @module-tag slow
import { spawnSync } from 'node:child_process'
import { chmodSync, readFileSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test, vi } from 'vitest'
import { bootTimeClock } from '../../../../src/clients/zookeeper/session/clock.ts'
import { openZookeeperSession, type ZookeeperSession } from '../../../../src/clients/zookeeper/session/session.ts'
import type { ClusterContext } from '../../../../src/cluster/context/cluster-context.ts'
import { readDiskLocks } from '../../../../src/cluster/lock/disks/disk-access.ts'
import { openLockSession, reopenLockSession } from '../../../../src/cluster/lock/session.ts'
import { encodeLockRecord, lockZnodePaths } from '../../../../src/cluster/lock/zookeeper/format.ts'
import { readLockState } from '../../../../src/cluster/lock/zookeeper/lock-state.ts'
import { acquireZookeeperLock } from '../../../../src/cluster/lock/zookeeper/write-lock.ts'
import type { RequiredLockKind } from '../../../../src/plan/types.ts'
import { createNoActiveRunAssertion } from '../../../../src/runs/backup-command/when-not-busy.ts'
import { loadRun } from '../../../../src/runs/find-run.ts'
import { buildRunReport } from '../../../../src/runs/reports/format-run.ts'
import { resumeRun } from '../../../../src/runs/resume.ts'
import { mesosAgentMembershipProvider } from '../../../../src/runs/rollout/compare-agents.ts'
import { startRun } from '../../../../src/runs/start.ts'
import { unless } from '../../../utils/needs.ts'
import { scratch } from '../../../utils/scratch.ts'
import { type Ensemble, ensembleUnavailable, startEnsemble } from '../../clients/zookeeper/ensemble.ts'
import { planFor, worldAt } from '../../runs/killed/world.ts'
import { mastersOnDisk } from './disks/masters-on-disk.ts'

const timeoutMs = 60_000

describe('a run that has finished', unless(ensembleUnavailable), () => {
  let ensemble: Ensemble
  let session: ZookeeperSession
  const port = () => ensemble.members[0]?.port ?? 0

  beforeAll(async () => {
    ensemble = await startEnsemble({ members: 1, tickTime: 200, maxSessionTimeoutMs: timeoutMs })
    session = await openZookeeperSession({ endpoints: ensemble.members, timeoutMs, clock: bootTimeClock })
    await session.create('/cluster-id', Buffer.from(worldAt(port()).file.cluster.id), 'persistent')
  })
  afterAll(async () => {
    await session?.close()
    await ensemble?.stop()
  })
  beforeEach(async () => {
    vi.stubEnv('XDG_STATE_HOME', scratch())
    for (const path of [lockZnodePaths.lock, lockZnodePaths.holder])
      if (await session.exists(path)) await session.delete(path, -1)
  })
  afterEach(() => {
    vi.unstubAllEnvs()
    vi.restoreAllMocks()
  })

  /** With a long session, whose holder asks rarely whether it still has the lock. */
  async function openContext(): Promise<ClusterContext> {
    const ctx = worldAt(port(), `${timeoutMs / 1000}s`)
    const { run } = await mastersOnDisk(['m1']).ctx.hosts.host('m1')
    const host = { ...(await ctx.hosts.host('m1')), run }
    return { ...ctx, hosts: { ...ctx.hosts, host: async () => host } }
  }

  const start = (ctx: ClusterContext, lock: RequiredLockKind) =>
    startRun(ctx, planFor(ctx, { lock, onFailure: 'pause' }), { quiet: true })
  const lockedBy = async () => (await readLockState(session)).lock?.node.run

  test("never begins in another cluster's ZooKeeper", async () => {
    const ctx = await openContext()
    const other = { ...ctx, file: { ...ctx.file, cluster: { ...ctx.file.cluster, id: 'another-id' } } }

    await expect(start(other, 'changing')).rejects.toThrow('This is the wrong cluster')
  })

  test("keeps its session's password where only you can read it", async () => {
    const folder = scratch()

    await (await openLockSession(await openContext(), folder)).close()

    expect(statSync(join(folder, 'session.json')).mode & 0o777).toBe(0o600)
  })

  test.each([
    ['another process that lives', process.ppid, false],
    ['a dead process', spawnSync('true').pid, true],
  ])('is resumed in its saved session only if its process is dead: %s', async (_, pid, isTakenOver) => {
    const [ctx, folder] = [await openContext(), scratch()]
    const ownPid = vi.spyOn(process, 'pid', 'get').mockReturnValue(pid)
    const first = await openLockSession(ctx, folder)
    ownPid.mockRestore()
    const saved = readFileSync(join(folder, 'session.json'), 'utf8')

    const second = await reopenLockSession(ctx, folder)

    // A server ends the connection of a session that is taken over, and answers its requests with SessionMoved.
    expect(second.id === first.id).toBe(isTakenOver)
    expect(readFileSync(join(folder, 'session.json'), 'utf8') !== saved).toBe(isTakenOver)
    await Promise.all([first.close(), second.close()])
  })

  test('is not continued from a journal that others can write', async () => {
    const ctx = await openContext()
    const known = await loadRun('orchard', (await start(ctx, 'changing')).run)
    chmodSync(known.folder, 0o777)

    await expect(resumeRun(ctx, known, [], { quiet: true })).rejects.toThrow('can be written by others')
  })

  /** In the last thing that a run does before it finishes. */
  const atItsEnd = (effect: () => Promise<unknown>) =>
    vi.spyOn(mesosAgentMembershipProvider, 'findBehind').mockImplementationOnce(() => effect().then(() => []))

  /** As after a restore whose process died between its two locks. */
  async function leaveLockOf(ctx: ClusterContext, host: (own: string) => string): Promise<string> {
    const { run, state } = await start(ctx, 'changing-without-zookeeper')
    const { user = '', host: own = '', pid = 0 } = state.drivers[0] ?? {}
    const who = { user, host: host(own), pid }
    const claim = { format: 1, cluster: ctx.file.cluster.id, run, runbook: 'restore-zookeeper', who } as const
    const since = '2026-11-20T02:00:00.000Z'
    await session.create(
      lockZnodePaths.lock,
      encodeLockRecord({ ...claim, since, state: 'running', token: 1 }),
      'persistent',
    )
    return run
  }

  test.each<RequiredLockKind>(['changing', 'changing-without-zookeeper'])(
    'releases the lock "%s" although it has not noticed yet that its session is over',
    async lock => {
      const ctx = await openContext()
      // A restored ZooKeeper has the lock, but nothing that belonged to a session.
      atItsEnd(() => session.delete(lockZnodePaths.holder, -1))

      const { outcome } = await start(ctx, lock)

      expect(outcome).toEqual({ run: 'finished' })
      expect(await lockedBy()).toBeUndefined()
      expect((await readDiskLocks(ctx)).reached).toMatchObject([{ lock: undefined }])
    },
  )

  test('leaves the lock of another run alone', async () => {
    const who = { user: 'ben', host: 'laptop-b', pid: 7 }
    const other = {
      session,
      clock: bootTimeClock,
      run: 'r2',
      runbook: 'upgrade',
      cluster: 'c',
      who,
      now: () => new Date(),
    }
    atItsEnd(async () => {
      for (const path of [lockZnodePaths.lock, lockZnodePaths.holder]) await session.delete(path, -1)
      await (await acquireZookeeperLock(other)).leave()
    })

    await start(await openContext(), 'changing')

    expect(await lockedBy()).toBe('r2')
  })

  test('blocks no backup on another host, which has no journal of it', async () => {
    const ctx = await openContext()
    await leaveLockOf(ctx, () => 'laptop-b')
    vi.stubEnv('XDG_STATE_HOME', scratch())

    await createNoActiveRunAssertion(ctx)()

    expect(await lockedBy()).toBeUndefined()
  })

  test('does not make that host release the lock of a run that has not ended', async () => {
    const ctx = await openContext()
    await leaveLockOf(ctx, () => 'laptop-b')
    const { lock: claim } = await readLockState(session)
    if (claim)
      await session.multi([
        { set: lockZnodePaths.lock, data: encodeLockRecord({ ...claim.node, run: 'r2' }), version: -1 },
      ])

    await expect(createNoActiveRunAssertion(ctx)()).rejects.toMatchObject({ code: 'LOCKED' })
    expect(await lockedBy()).toBe('r2')
  })

  test('has a lock that is left only in ZooKeeper released by `run resume`', async () => {
    const ctx = await openContext()
    const run = await leaveLockOf(ctx, own => own)

    const result = await resumeRun(ctx, await loadRun('orchard', run), [], { quiet: true })

    expect(buildRunReport(result).text).toContain('The lock is released now.')
    expect(await lockedBy()).toBeUndefined()
  })
})
