// The claim on real ZooKeeper servers: who gets it, who is told what, and that nobody holds it together with somebody else.
// @module-tag heavy

import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { createInterface } from 'node:readline'
import { fileURLToPath } from 'node:url'
import { afterAll, assert, beforeAll, beforeEach, expect, test } from 'vitest'
import { z } from 'zod'
import { DcosctlError } from '../../../../../src/base/errors.ts'
import { bootTimeClock } from '../../../../../src/clients/zookeeper/session/clock.ts'
import type { SessionOptions } from '../../../../../src/clients/zookeeper/session/connection.ts'
import {
  openZookeeperSession,
  resumeOrOpenSession,
  type ZookeeperSession,
} from '../../../../../src/clients/zookeeper/session/session.ts'
import type { HeldLock } from '../../../../../src/cluster/lock/held-lock.ts'
import {
  ClusterBusyError,
  ClusterLockedError,
  LockNotHeldError,
  ReadLockAlreadyHeldError,
} from '../../../../../src/cluster/lock/zookeeper/errors.ts'
import { lockZnodePaths } from '../../../../../src/cluster/lock/zookeeper/format.ts'
import {
  listReadLocks,
  readLockState,
  readLockStateWithoutSync,
} from '../../../../../src/cluster/lock/zookeeper/lock-state.ts'
import { acquireReadLock } from '../../../../../src/cluster/lock/zookeeper/read-lock.ts'
import {
  acquireZookeeperLock,
  adoptZookeeperLock,
  resumeZookeeperLock,
} from '../../../../../src/cluster/lock/zookeeper/write-lock.ts'
import { LockLostError } from '../../../../../src/engine/errors.ts'
import { hangLimitMs } from '../../../../utils/hang-limit.ts'
import { unless } from '../../../../utils/needs.ts'
import { type Ensemble, ensembleUnavailable, startEnsemble } from '../../../clients/zookeeper/ensemble.ts'
import { faultyWay } from '../../../clients/zookeeper/faulty-line.ts'
import { thrownBy, until } from '../../../clients/zookeeper/until.ts'

/** Real servers keep real time. A client has a sixth of this for each step. */
const timeoutMs = 12_000
/** For sessions whose end a test waits for. */
const shortTimeoutMs = timeoutMs / 2
/** For sessions that must outlive a frozen server. If another one stalls meanwhile, the ensemble elects several times. */
const longTimeoutMs = 3 * timeoutMs
const real = (sentence: string, body: () => Promise<void>) => test(sentence, unless(ensembleUnavailable), body)
const ana = { user: 'ana', host: 'laptop-a', pid: 11 }
const ben = { user: 'ben', host: 'laptop-b', pid: 22 }
const clock = bootTimeClock
const now = () => new Date('2026-11-20T03:00:00Z')

let ensemble: Ensemble
const sessions: ZookeeperSession[] = []

async function open(more: Partial<SessionOptions> = {}): Promise<ZookeeperSession> {
  const session = await openZookeeperSession({ endpoints: ensemble.members, timeoutMs, clock, ...more })
  sessions.push(session)
  return session
}

const take = (session: ZookeeperSession, run: string, who = ana): Promise<HeldLock> =>
  acquireZookeeperLock({ session, clock, run, runbook: 'upgrade', cluster: 'c-1', who, now })
const resume = (session: ZookeeperSession, run: string, who = ana, oldSessionTimeoutMs = 0): Promise<HeldLock> =>
  resumeZookeeperLock({ session, clock, run, who, now, oldSessionTimeoutMs })
const adopt = (session: ZookeeperSession, run: string, who = ben): Promise<HeldLock> =>
  adoptZookeeperLock({ session, clock, run, who, now })
const read = (session: ZookeeperSession, run: string, who = ben) =>
  acquireReadLock({ session, clock, run, runbook: 'backup', who, now })

/** Adopts as soon as it is let. */
const adoptWhenLet = (session: ZookeeperSession, run: string): Promise<HeldLock> =>
  until('adoption', () =>
    adopt(session, run).catch((thrown: unknown) => {
      if (thrown instanceof ClusterLockedError) return undefined
      throw thrown
    }),
  )

beforeAll(async () => {
  // On a busy machine, a server can stand still for longer than five of these ticks.
  const settings = ['syncLimit=15']
  if (!ensembleUnavailable)
    ensemble = await startEnsemble({ members: 3, tickTime: 200, maxSessionTimeoutMs: longTimeoutMs, settings })
})
beforeEach(async () => {
  if (ensembleUnavailable) return
  await ensemble.serving()
  await Promise.all(sessions.splice(0).map(session => session.close()))
  const broom = await open()
  for (const path of [lockZnodePaths.holder, lockZnodePaths.lock])
    if (await broom.exists(path)) await broom.delete(path, -1)
})
afterAll(async () => {
  for (const session of sessions) session.detach()
  await ensemble?.stop()
})

real('a claim says who, where, since when, and is gone after its release', async () => {
  const session = await open()
  const claim = await take(session, 'r1')

  expect((await readLockState(session)).lock?.node).toEqual({
    format: 1,
    cluster: 'c-1',
    run: 'r1',
    runbook: 'upgrade',
    who: ana,
    since: '2026-11-20T03:00:00.000Z',
    state: 'running',
    token: claim.hold.token,
  })
  expect((await session.exists(lockZnodePaths.holder))?.ephemeralOwner).toBe(session.id)
  await claim.hold.assertHeld()

  await claim.release()
  expect(await readLockState(session)).toEqual({ lock: undefined, holder: undefined })
  expect((await session.children(lockZnodePaths.rootPath)).toSorted()).toEqual(['reading', 'token'])
})

real('a second operator is refused and told who has it, while it runs and while it is paused', async () => {
  const session = await open()
  const claim = await take(session, 'r1')

  const running = await thrownBy(ClusterLockedError, take(await open(), 'r2', ben))
  expect(running.exitCode).toBe(11)
  expect(running.message).toMatch(
    /Run r1 \(upgrade\) by ana@laptop-a has held the lock on this cluster since 2026-11-20T03:00:00.000Z and is running/,
  )
  expect(running.message).toMatch(/ana@laptop-a \(process 11\) has been working on it/)

  await claim.leave()
  const paused = await thrownBy(ClusterLockedError, take(await open(), 'r2', ben))
  expect(paused.message).toMatch(/is paused; no process is working on it now/)
})

real('of many that race for a free cluster exactly one wins', async () => {
  for (let round = 0; round < 3; round += 1) {
    const rivals = await Promise.all(Array.from({ length: 6 }, () => open()))
    const outcomes = await Promise.allSettled(rivals.map((session, n) => take(session, `race-${round}-${n}`)))
    const winners = outcomes.flatMap(outcome => (outcome.status === 'fulfilled' ? [outcome.value] : []))
    const losers = outcomes.flatMap(outcome => (outcome.status === 'rejected' ? [outcome.reason] : []))
    expect(winners).toHaveLength(1)
    expect(losers.every(reason => reason instanceof ClusterLockedError)).toBe(true)
    await winners[0]?.release()
  }
})

real('of two that race to adopt a paused run exactly one wins', async () => {
  await (await take(await open(), 'r1')).leave()
  const rivals = await Promise.all([open(), open(), open()])
  const outcomes = await Promise.allSettled(rivals.map(session => adopt(session, 'r1')))
  expect(outcomes.filter(({ status }) => status === 'fulfilled')).toHaveLength(1)
})

real('a paused run is resumed on its workstation only, with a higher token', async () => {
  const first = await take(await open(), 'r1')
  await first.leave()

  const elsewhere = await thrownBy(ClusterLockedError, resume(await open(), 'r1', ben))
  expect(elsewhere.message).toMatch(/was started on another host/)
  await expect(resume(await open(), 'r9')).rejects.toThrow(ClusterLockedError)

  const again = await resume(await open(), 'r1')
  expect(again.hold.token).toBeGreaterThan(first.hold.token)
  expect((await readLockStateWithoutSync(await open())).lock?.node.state).toBe('running')
  await again.release()
  await expect(resume(await open(), 'r1')).rejects.toThrow(LockNotHeldError)
})

real('adopting is refused while the driver is alive, and raises the token once it is not', async () => {
  const first = await take(await open(), 'r1')
  const other = await open()
  const refused = await thrownBy(ClusterLockedError, adopt(other, 'r1'))
  expect(refused.message).toMatch(/Its process was active a moment ago/)

  await first.leave()
  const adopted = await adopt(other, 'r1')
  expect(adopted.hold.token).toBeGreaterThan(first.hold.token)
  expect((await readLockStateWithoutSync(other)).lock?.node).toMatchObject({
    run: 'r1',
    who: ben,
    since: '2026-11-20T03:00:00.000Z',
  })

  await expect(resume(await open(), 'r1', ana)).rejects.toThrow(ClusterLockedError)
})

real('after kill -9 the claim is taken up at once with the saved credentials', async () => {
  const script = fileURLToPath(new URL('claimant.ts', import.meta.url))
  const child = spawn(process.execPath, [script, 'r1', ...ensemble.members.map(({ port }) => String(port))], {
    stdio: ['ignore', 'pipe', 'inherit'],
  })
  const [line] = await once(createInterface(child.stdout), 'line')
  const { credentials, token } = z
    .object({ credentials: z.object({ id: z.string(), password: z.string(), lastZxid: z.string() }), token: z.int() })
    .parse(JSON.parse(String(line)))
  child.kill('SIGKILL')
  await once(child, 'exit')
  await expect(resume(await open(), 'r1')).rejects.toThrow(ClusterLockedError) // without them, its ghost still drives

  const session = await resumeOrOpenSession({ endpoints: ensemble.members, timeoutMs, clock, resume: credentials })
  sessions.push(session)
  const claim = await resume(session, 'r1')

  expect(session.id).toBe(credentials.id)
  expect(claim.hold.token).toBe(token + 1)
  await claim.hold.assertHeld()
  await claim.release()
})

real('a second process on the same workstation can not take a run from one that lives', async () => {
  const driver = await open()
  const claim = await take(driver, 'r1', { ...ana, pid: process.ppid })

  for (const second of [await open(), await open({ resume: driver.credentials })]) {
    const refused = await thrownBy(ClusterLockedError, resume(second, 'r1', { ...ana, pid: process.pid }))
    expect(refused.message).toContain(`Process ${process.ppid} on this host is still working on it`)
    await second.close()
  }

  await claim.hold.assertHeld()
  expect(claim.hold.lossSignal.aborted).toBe(false)
  await claim.release()
})

real('a claim is known to be ours, and a release to be done, although the answer was lost', async () => {
  const ways = ensemble.members.map(faultyWay)
  const multi = (path: string) => (frame: Buffer) => frame.readInt32BE(8) === 14 && frame.includes(path)
  const session = await open({ endpoints: ways })
  const lines: string[] = []
  session.listen(({ kind }) => lines.push(kind))

  for (const way of ways) way.loseAnswerTo(multi(lockZnodePaths.holder))
  const claim = await take(session, 'r1')
  expect(lines).toEqual(['suspended', 'connected'])
  expect(claim.hold.token).toBe((await readLockState(session)).lock?.node.token)

  const { state } = session
  const way = ways.find(({ name }) => state.kind === 'connected' && state.serverName === name)
  assert(way)
  for (const other of ways) other.loseAnswerTo(() => false)
  way.loseAnswerTo(multi(lockZnodePaths.holder))
  await claim.release()
  expect(await readLockState(session)).toEqual({ lock: undefined, holder: undefined })
})

real('without credentials the ghost of the crashed driver is waited for', async () => {
  const crashed = await open({ timeoutMs: shortTimeoutMs })
  await take(crashed, 'r1')
  crashed.detach()

  const claim = await resume(await open(), 'r1', ana, hangLimitMs)
  await claim.hold.assertHeld()
  await claim.release()
})

real('a driver cut off from all servers knows that it lost before a second one can adopt', async () => {
  const ways = ensemble.members.map(faultyWay)
  const session = await open({ endpoints: ways, timeoutMs: shortTimeoutMs })
  const claim = await take(session, 'r1')
  const rival = await open()
  let lostAt = Number.POSITIVE_INFINITY
  claim.hold.lossSignal.addEventListener('abort', () => {
    lostAt = performance.now()
  })

  for (const way of ways) way.cut()
  const asserted = claim.hold.assertHeld()
  asserted.catch(() => {})
  const adopted = await adoptWhenLet(rival, 'r1')
  const adoptedAt = performance.now()

  expect(lostAt).toBeLessThan(adoptedAt)
  await expect(asserted).rejects.toThrow(LockLostError)
  expect(adopted.hold.token).toBeGreaterThan(claim.hold.token)
})

real('a driver cut off in the middle of a quiet hour loses no later than one cut off at once', async () => {
  const ways = ensemble.members.map(faultyWay)
  const session = await open({ endpoints: ways, timeoutMs: shortTimeoutMs })
  const claim = await take(session, 'r1')
  const rival = await open()
  const start = performance.now()
  await until('several proofs', () => performance.now() - start > 1.25 * shortTimeoutMs)
  expect(claim.hold.lossSignal.aborted).toBe(false)

  for (const way of ways) way.cut()
  await adoptWhenLet(rival, 'r1')

  expect(claim.hold.lossSignal.aborted).toBe(true)
})

real('with all servers frozen the claim is lost before any of them could give it away', async () => {
  let stoppedAt: number | undefined
  const stoppable = { monotonic: () => stoppedAt ?? clock.monotonic() }
  const session = await open({ clock: stoppable })
  const claim = await acquireZookeeperLock({
    session,
    clock: stoppable,
    run: 'r1',
    runbook: 'upgrade',
    cluster: 'c-1',
    who: ana,
    now,
  })
  const rival = await open()

  for (const member of ensemble.members) member.freeze()
  try {
    stoppedAt = clock.monotonic() + timeoutMs - 1
    await until('the loss', () => claim.hold.lossSignal.aborted)
    await expect(claim.hold.assertHeld()).rejects.toThrow(LockLostError)
  } finally {
    for (const member of ensemble.members) member.thaw()
  }
  await ensemble.serving()
  session.detach()
  const adopted = await adoptWhenLet(rival.state.kind === 'connected' ? rival : await open(), 'r1')
  expect(adopted.hold.token).toBeGreaterThan(claim.hold.token)
})

real('the server of the driver freezes: the claim is kept over to the next server', async () => {
  const session = await open({ timeoutMs: longTimeoutMs })
  const claim = await take(session, 'r1')
  const { state } = session
  const frozen = ensemble.members.find(member => state.kind === 'connected' && state.serverName === member.name)
  assert(frozen)

  frozen.freeze()
  try {
    await claim.hold.assertHeld()
    expect(claim.hold.lossSignal.aborted).toBe(false)
  } finally {
    frozen.thaw()
  }
  await claim.release()
})

real('the leader of the ensemble freezes: the claim is kept through the election', async () => {
  const session = await open({ timeoutMs: longTimeoutMs })
  const claim = await take(session, 'r1')
  const findLeader = (members: Ensemble['members']) =>
    until('a leader', async () => members[(await Promise.all(members.map(ensemble.mode))).indexOf('leader')])
  const leader = await findLeader(ensemble.members)

  leader.freeze()
  try {
    await claim.hold.assertHeld()
    await findLeader(ensemble.members.filter(member => member !== leader))
    await claim.hold.assertHeld()
    expect(claim.hold.lossSignal.aborted).toBe(false)
  } finally {
    leader.thaw()
  }
  await claim.release()
})

real('a driver whose holder or claim was removed by hand loses it at the next question', async () => {
  const intruder = await open()
  const one = await take(await open(), 'r1')
  await intruder.delete(lockZnodePaths.holder, -1)
  await expect(one.hold.assertHeld()).rejects.toThrow(/removed, or its session ended/)
  expect(one.hold.lossSignal.reason).toBeInstanceOf(LockLostError)
  await intruder.delete(lockZnodePaths.lock, -1)

  const two = await take(await open(), 'r2')
  await intruder.delete(lockZnodePaths.lock, -1)
  await until('the loss, without being asked', () => two.hold.lossSignal.aborted)
})

real('who was replaced can neither change nor release the claim of the new driver', async () => {
  const first = await take(await open(), 'r1')
  await (await open()).delete(lockZnodePaths.holder, -1)
  const second = await adopt(await open(), 'r1')

  await expect(first.release()).rejects.toThrow(LockLostError)
  await expect(first.leave()).rejects.toThrow(LockLostError)
  await second.hold.assertHeld()
  expect((await readLockStateWithoutSync(await open())).lock?.node).toMatchObject({ state: 'running', who: ben })
})

real('a claim written by another version, or by nobody we know, is refused and left as it is', async () => {
  const session = await open()
  for (const text of ['{"format":2,"run":"r1"}', '{"format":1}', 'hello']) {
    await session.create(lockZnodePaths.lock, Buffer.from(text), 'persistent')
    for (const attempt of [take(session, 'r2'), resume(session, 'r1'), adopt(session, 'r1')]) {
      const error = await thrownBy(DcosctlError, attempt)
      expect(error.code).toBe('REFUSED')
      expect(error.message).toContain(lockZnodePaths.lock)
    }
    expect((await session.get(lockZnodePaths.lock)).data.toString()).toBe(text)
    await session.delete(lockZnodePaths.lock, -1)
  }
})

real('a reading run is refused beside a run at work, goes beside a paused one, and is seen', async () => {
  const changing = await open()
  const claim = await take(changing, 'r1')
  const session = await open()

  const busy = await thrownBy(ClusterBusyError, read(session, 'b1'))
  expect(busy.lock.run).toBe('r1')
  expect(await listReadLocks(changing)).toEqual([])

  await claim.leave()
  const reading = await read(session, 'b1')
  await reading.hold.assertHeld()
  expect(await listReadLocks(changing)).toMatchObject([{ run: 'b1', runbook: 'backup', who: ben }])
  await expect(read(await open(), 'b1')).rejects.toThrow(ReadLockAlreadyHeldError)

  const resumed = await resume(changing, 'r1') // not blocked by the reader, but sees it
  expect(await listReadLocks(changing)).toHaveLength(1)
  await reading.end()
  expect(await listReadLocks(changing)).toEqual([])
  await resumed.release()
})

real('a driver that died a moment ago counts as one; then a reading run is told that nobody drives', async () => {
  const crashed = await open({ timeoutMs: shortTimeoutMs })
  await take(crashed, 'r1')
  crashed.detach()
  const session = await open()

  await expect(read(session, 'b1')).rejects.toThrow(ClusterBusyError)
  await until('the end of the ghost', async () => !(await session.exists(lockZnodePaths.holder)))

  const refused = await thrownBy(ClusterLockedError, read(session, 'b1'))
  expect(refused.message).toMatch(
    /Run r1 \(upgrade\) by ana@laptop-a .* is interrupted; no process is working on it now/,
  )
  expect(await listReadLocks(session)).toEqual([])
})

real('of a reading and a changing run that start together at least one sees the other', async () => {
  for (let round = 0; round < 5; round += 1) {
    const [one, other] = await Promise.all([open(), open()])
    const [changing, reading] = await Promise.allSettled([take(one, 'r1'), read(other, 'b1')])
    if (changing.status === 'rejected') throw changing.reason
    const seen = await listReadLocks(one)
    if (reading.status === 'fulfilled') expect(seen).toHaveLength(1)
    else expect(reading.reason).toBeInstanceOf(ClusterBusyError)
    if (reading.status === 'fulfilled') await reading.value.end()
    await changing.value.release()
  }
})

real('the lock of a reading run vanishes with its process', async () => {
  const session = await open()
  const reading = await read(session, 'b1')
  const other = await open()
  expect(await listReadLocks(other)).toHaveLength(1)
  await session.close()
  expect(reading.hold.lossSignal.aborted).toBe(true)
  expect(await listReadLocks(other)).toEqual([])
})
