// Planning shares one answer of each member and one session. What must be up to date is asked again.

import { afterEach, describe, expect, test, vi } from 'vitest'
import { planBackupByMethod } from '../../../../src/backup/create/backup-method.ts'
import { bootTimeClock } from '../../../../src/clients/zookeeper/session/clock.ts'
import type { ContextCache } from '../../../../src/cluster/context/cache.ts'
import type { ClusterContext } from '../../../../src/cluster/context/cluster-context.ts'
import { withSurvey } from '../../../../src/cluster/discovery/request-cache.ts'
import { compareMemberZnodeCounts } from '../../../../src/cluster/discovery/zookeeper/compare-members.ts'
import { rememberDivergedMembers } from '../../../../src/cluster/discovery/zookeeper/diverged-members.ts'
import { fetchZookeeperState } from '../../../../src/cluster/discovery/zookeeper/zookeeper-server.ts'
import {
  reuseZookeeperSession,
  withZookeeperSession,
} from '../../../../src/cluster/discovery/zookeeper/zookeeper-session.ts'
import { openLockSession } from '../../../../src/cluster/lock/session.ts'
import { createNoActiveRunAssertion } from '../../../../src/runs/backup-command/when-not-busy.ts'
import { noteTexts } from '../../../utils/plan-notes.ts'
import { fakeEnsemble } from '../ensemble/fake-ensemble.ts'

const names = ['zk1', 'zk2', 'zk3']
const askAll = (ctx: ClusterContext) => Promise.all(names.map(name => fetchZookeeperState(ctx, name)))
const plan = (ctx: ClusterContext, survey: ContextCache) =>
  planBackupByMethod(ctx, { store: 'a store', encryption: 'none' }, { survey }, 'me')

afterEach(() => void vi.restoreAllMocks())

describe('a survey', () => {
  test('has one answer of a member, and whoever is outside of it asks again', async () => {
    const { ctx, member } = fakeEnsemble()
    const surveyCtx = withSurvey(ctx)
    await askAll(surveyCtx)
    member(2).znodes = 13

    expect(await fetchZookeeperState(surveyCtx, 'zk2')).toMatchObject({ znodes: 12 })
    expect(await fetchZookeeperState(ctx, 'zk2')).toMatchObject({ znodes: 13 })
  })

  test('keeps no failure', async () => {
    const { ctx, member } = fakeEnsemble()
    const surveyCtx = withSurvey(ctx)
    member(2).mode = 'looking'
    await expect(fetchZookeeperState(surveyCtx, 'zk2')).rejects.toThrow('no quorum')
    member(2).mode = 'follower'

    expect(await fetchZookeeperState(surveyCtx, 'zk2')).toMatchObject({ mode: 'follower' })
  })

  test('keeps no answer through a long wait', async () => {
    const { ctx, member } = fakeEnsemble()
    const surveyCtx = withSurvey(ctx)
    await askAll(surveyCtx)
    member(2).process = undefined
    vi.spyOn(performance, 'now').mockReturnValue(performance.now() + 11_000)

    await expect(fetchZookeeperState(surveyCtx, 'zk2')).rejects.toThrow('not running')
  })

  test('gives no answer to the comparison of members', async () => {
    const { ctx, member } = fakeEnsemble()
    const surveyCtx = withSurvey(ctx)
    await askAll(surveyCtx)
    member(3).znodes = 7

    expect((await compareMemberZnodeCounts(surveyCtx, names)).groups).toEqual([['zk1', 'zk2'], ['zk3']])
  })

  test('is repeated if a member has stopped by the time of the comparison', async () => {
    const { ctx, member } = fakeEnsemble()
    const survey: ContextCache = new Map()
    await askAll(withSurvey(ctx, survey))
    member(2).process = undefined

    expect(noteTexts(await plan(ctx, survey)).join()).toContain('zk2 is not used as a source')
  })

  test.each<[string, (ctx: ClusterContext, survey: ContextCache) => Promise<unknown>]>([
    ['serves one plan, and not that for the next store', plan],
    ['begins anew with each search for an active run', (ctx, survey) => createNoActiveRunAssertion(ctx, survey)()],
  ])('%s', async (_, use) => {
    const { ctx, member } = fakeEnsemble()
    const survey: ContextCache = new Map()
    await askAll(withSurvey(ctx, survey))
    member(1).mode = 'follower'
    member(2).mode = 'leader'
    await use(ctx, survey)

    expect(JSON.stringify(await plan(ctx, survey))).toContain('"from":"zk1","orElse":["zk3","zk2"]')
  })
})

describe('a session that has served its purpose', () => {
  const use = (ctx: ClusterContext, overrides = {}) => withZookeeperSession(ctx, async session => session, overrides)

  /** Returns whether the lock gets the session that was used before `meanwhile`. */
  async function goesToLock(meanwhile: (ctx: ClusterContext) => unknown, overrides = {}): Promise<boolean> {
    const { ctx } = fakeEnsemble()
    return reuseZookeeperSession(ctx, async () => {
      const used = await use(ctx, overrides)
      await meanwhile(ctx)
      const ofLock = await openLockSession(ctx, undefined)
      expect(await use(ctx)).not.toBe(ofLock)
      await ofLock.close()
      return ofLock === used
    })
  }

  test('goes to the lock, and then to nobody else', async () => {
    vi.spyOn(bootTimeClock, 'monotonic').mockReturnValue(0)

    expect(await goesToLock(() => {})).toBe(true)
  })

  test('does not if much of its lease is over', async () => {
    const later = () => vi.spyOn(bootTimeClock, 'monotonic').mockReturnValue(bootTimeClock.monotonic() + 9000)

    expect(await goesToLock(later)).toBe(false)
  })

  test('does not if its server has other data than the majority', async () => {
    const comparison = { groups: [['zk2', 'zk3'], ['zk1']], hasMajority: true }
    const diverge = async (ctx: ClusterContext) => {
      const { ctx: healthy } = fakeEnsemble()
      rememberDivergedMembers(ctx, { ...(await compareMemberZnodeCounts(healthy, names)), ...comparison })
    }

    expect(await goesToLock(diverge)).toBe(false)
  })

  test('does not if it has another chroot', async () => {
    expect(await goesToLock(() => {}, { chroot: '/other' })).toBe(false)
  })

  test('is not taken by whoever needs another chroot', async () => {
    const { ctx } = fakeEnsemble()

    await reuseZookeeperSession(ctx, async () => {
      const used = await use(ctx)
      expect(await use(ctx, { chroot: '/other' })).not.toBe(used)
    })
  })

  test('is closed after a failure, at the end of the work, and at once outside of it', async () => {
    const { ctx } = fakeEnsemble()

    const last = await reuseZookeeperSession(ctx, async () => {
      const first = await use(ctx)
      await expect(withZookeeperSession(ctx, session => session.get('/none'))).rejects.toThrow()
      expect(first.state.kind).toBe('closed')
      return use(ctx)
    })

    expect([last.state.kind, (await use(ctx)).state.kind]).toEqual(['closed', 'closed'])
  })
})
