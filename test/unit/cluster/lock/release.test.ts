// A run that has ended leaves no lock, whatever became of its session. Real ZooKeeper, and the real scripts for the disks.
// @module-tag slow
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test, vi } from 'vitest'
import { bootClock } from '../../../../src/clients/zookeeper/session/clock.ts'
import { openSession, type Session } from '../../../../src/clients/zookeeper/session/session.ts'
import type { World } from '../../../../src/cluster/context/world.ts'
import { lookAtDisks } from '../../../../src/cluster/lock/disks/look.ts'
import { takeClaim } from '../../../../src/cluster/lock/zookeeper/claim.ts'
import { paths, toBytes } from '../../../../src/cluster/lock/zookeeper/format.ts'
import { readLockState } from '../../../../src/cluster/lock/zookeeper/lock-state.ts'
import type { PlanLock } from '../../../../src/plan/types.ts'
import { knownRun } from '../../../../src/runs/find-run.ts'
import { membership } from '../../../../src/runs/membership.ts'
import { reportRun } from '../../../../src/runs/report.ts'
import { resumeRun } from '../../../../src/runs/resume.ts'
import { startRun } from '../../../../src/runs/start.ts'
import { refuseWhileBusyIn } from '../../../../src/runs/when-not-busy.ts'
import { unless } from '../../../utils/needs.ts'
import { scratch } from '../../../utils/scratch.ts'
import { type Ensemble, ensembleUnavailable, startEnsemble } from '../../clients/zookeeper/ensemble.ts'
import { planFor, worldAt } from '../../runs/killed/world.ts'
import { mastersOnDisk } from './disks/masters-on-disk.ts'

const timeoutMs = 60_000

describe('a run that has finished', unless(ensembleUnavailable), () => {
  let ensemble: Ensemble
  let session: Session
  const port = () => ensemble.members[0]?.port ?? 0

  beforeAll(async () => {
    ensemble = await startEnsemble({ members: 1, tickTime: 200, maxSessionTimeoutMs: timeoutMs })
    session = await openSession({ dial: ensemble.members, timeoutMs, clock: bootClock })
    await session.create('/cluster-id', Buffer.from(worldAt(port()).file.cluster.id), 'persistent')
  })
  afterAll(async () => {
    await session?.close()
    await ensemble?.stop()
  })
  beforeEach(async () => {
    vi.stubEnv('XDG_STATE_HOME', scratch())
    for (const path of [paths.claim, paths.holder]) if (await session.exists(path)) await session.delete(path, -1)
  })
  afterEach(() => {
    vi.unstubAllEnvs()
    vi.restoreAllMocks()
  })

  /** With a long session, whose holder asks rarely whether it still has the lock. */
  async function openWorld(): Promise<World> {
    const world = worldAt(port(), `${timeoutMs / 1000}s`)
    const { run } = await mastersOnDisk(['m1']).world.hosts.host('m1')
    const host = { ...(await world.hosts.host('m1')), run }
    return { ...world, hosts: { ...world.hosts, host: async () => host } }
  }

  const start = (world: World, lock: PlanLock) =>
    startRun(world, planFor(world, { lock, onFailure: 'pause' }), { quiet: true })
  const lockedBy = async () => (await readLockState(session)).claim?.node.run

  /** In the last thing that a run does before it finishes. */
  const atItsEnd = (effect: () => Promise<unknown>) =>
    vi.spyOn(membership, 'findBehind').mockImplementationOnce(() => effect().then(() => []))

  /** As after a restore whose process died between its two locks. */
  async function leaveLockOf(world: World, host: (own: string) => string): Promise<string> {
    const { run, state } = await start(world, 'changing-without-zookeeper')
    const { user = '', host: own = '', pid = 0 } = state.drivers[0] ?? {}
    const who = { user, host: host(own), pid }
    const claim = { format: 1, cluster: world.file.cluster.id, run, runbook: 'restore-zookeeper', who } as const
    const since = '2026-11-20T02:00:00.000Z'
    await session.create(paths.claim, toBytes({ ...claim, since, state: 'running', token: 1 }), 'persistent')
    return run
  }

  test.each<PlanLock>(['changing', 'changing-without-zookeeper'])(
    'releases the lock "%s" although it has not noticed yet that its session is over',
    async lock => {
      const world = await openWorld()
      // A restored ZooKeeper has the lock, but nothing that belonged to a session.
      atItsEnd(() => session.delete(paths.holder, -1))

      const { outcome } = await start(world, lock)

      expect(outcome).toEqual({ run: 'finished' })
      expect(await lockedBy()).toBeUndefined()
      expect((await lookAtDisks(world)).asked).toMatchObject([{ claim: undefined }])
    },
  )

  test('leaves the lock of another run alone', async () => {
    const who = { user: 'ben', host: 'laptop-b', pid: 7 }
    const other = { session, clock: bootClock, run: 'r2', runbook: 'upgrade', cluster: 'c', who, now: () => new Date() }
    atItsEnd(async () => {
      for (const path of [paths.claim, paths.holder]) await session.delete(path, -1)
      await (await takeClaim(other)).leave()
    })

    await start(await openWorld(), 'changing')

    expect(await lockedBy()).toBe('r2')
  })

  test('blocks no backup on another host, which has no journal of it', async () => {
    const world = await openWorld()
    await leaveLockOf(world, () => 'laptop-b')
    vi.stubEnv('XDG_STATE_HOME', scratch())

    await refuseWhileBusyIn(world)()

    expect(await lockedBy()).toBeUndefined()
  })

  test('does not make that host release the lock of a run that has not ended', async () => {
    const world = await openWorld()
    await leaveLockOf(world, () => 'laptop-b')
    const { claim } = await readLockState(session)
    if (claim) await session.multi([{ set: paths.claim, data: toBytes({ ...claim.node, run: 'r2' }), version: -1 }])

    await expect(refuseWhileBusyIn(world)()).rejects.toMatchObject({ code: 'LOCKED' })
    expect(await lockedBy()).toBe('r2')
  })

  test('has a lock that is left only in ZooKeeper released by `run resume`', async () => {
    const world = await openWorld()
    const run = await leaveLockOf(world, own => own)

    const result = await resumeRun(world, await knownRun('orchard', run), [], { quiet: true })

    expect(reportRun(result).text).toContain('The lock is released now.')
    expect(await lockedBy()).toBeUndefined()
  })
})
