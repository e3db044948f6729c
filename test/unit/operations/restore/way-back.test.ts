// The backup with which a restore begins: when it is taken, what goes back to it, and that it counts for nothing else.
// @module-tag heavy
import { afterEach, beforeAll, beforeEach, describe, expect, test, vi } from 'vitest'
import { buildStopReplaceDataStartBlock } from '../../../../runbooks/restore-zookeeper.ts'
import { planPrune } from '../../../../src/backup/prune/plan.ts'
import { resolveBackupName } from '../../../../src/backup/read/find-backup.ts'
import { getSuggestedArgs } from '../../../../src/base/text/suggestion.ts'
import { opCodes } from '../../../../src/clients/zookeeper/batch/protocol.ts'
import { getGateTimeouts } from '../../../../src/cluster/config/time-limits.ts'
import type { ClusterContext } from '../../../../src/cluster/context/cluster-context.ts'
import { findNormalSizesInStores, getBackupCatalog } from '../../../../src/cluster/discovery/store/newest-backup.ts'
import { summarizeLockHolder } from '../../../../src/health/status/lock-summary.ts'
import { describeFurtherBackups } from '../../../../src/operations/restore/further-backup.ts'
import { planRestore, type RestoreFlags } from '../../../../src/operations/restore/plan-restore.ts'
import {
  describeWayBack,
  findBackupFirst,
  refuseIfBackupCannotBeStored,
  withBackupFirst,
} from '../../../../src/operations/restore/way-back.ts'
import { stage, step } from '../../../../src/plan/builders.ts'
import type { DcosPlan } from '../../../../src/plan/dcos-plan.ts'
import { createDirectoryStore } from '../../../../src/store/directory.ts'
import { type Store, StoreError } from '../../../../src/store/store.ts'
import { accepting } from '../../../utils/consent.ts'
import { fakeMarathon, withServices } from '../../../utils/fake-apps.ts'
import { fakeContext } from '../../../utils/fake-world.ts'
import { unless } from '../../../utils/needs.ts'
import { scratch } from '../../../utils/scratch.ts'
import { ensembleUnavailable } from '../../clients/zookeeper/ensemble.ts'
import { takeBackupAt } from '../../store/history.ts'
import { runOf } from '../../sweep/faults.ts'
import { backUp, backup, byFirstBytes } from '../../sweep/zookeeper-masters.ts'
import { create, held, realServer } from './subtree/real-tree.ts'

beforeEach(() => void vi.stubEnv('XDG_STATE_HOME', scratch()))
afterEach(() => void vi.unstubAllEnvs())

const run = '2026-11-21T030000Z-0001'
const before = `${run}-before`
const dayMs = 86_400_000

function readOnly(store: Store): Store {
  const deny = () => Promise.reject(new StoreError('denied', store.where, 'it is read-only'))
  return { ...store, check: deny, put: deny, createExclusive: deny }
}

describe('a restore by path', { ...unless(ensembleUnavailable), timeout: 120_000 }, () => {
  const server = realServer()
  beforeAll(async () => {
    const pipe = await server.pipe()
    await create(pipe, '/dcosctl')
    await create(pipe, '/dcosctl/token', Buffer.from('1\n'))
  })
  let worlds = 0

  /** The backup has `config`, with an older value than now. */
  async function world() {
    const root = `/w${++worlds}`
    const pipe = await server.pipe()
    await create(pipe, root, Buffer.from(''))
    await create(pipe, `${root}/config`, Buffer.from('newer'))
    const store = createDirectoryStore(scratch())
    const { ctx } = fakeContext({ masters: 1, store, file: { retention: { keep: { last: 1 } } } })
    await backUp(ctx, { [root]: '', [`${root}/config`]: 'older' })
    const host = async (name: string) => {
      const fake = await ctx.hosts.host(name)
      const connect = () => server.member.connect(10_000)
      return {
        ...fake,
        connect: (port: number, options: { timeoutMs: number }) =>
          byFirstBytes(() => fake.connect(port, options), connect),
      }
    }
    const open = (used = store): ClusterContext => ({
      ...ctx,
      cache: new Map(),
      hosts: { ...ctx.hosts, host },
      store: async () => used,
    })
    return {
      root,
      store,
      open,
      plan: (flags: Partial<RestoreFlags> = {}, from = backup) =>
        accepting(
          planRestore(open(), from, { only: `path:${root}`, how: 'overwrite', reason: 'a test', ...flags }),
          ...(flags.accept ?? []),
        ),
      config: async () => atob((await held(pipe, root)).get(`${root}/config`)?.data ?? ''),
    }
  }

  test('begins with a backup, and the command that it prints goes back', async () => {
    const { root, open, plan, config } = await world()
    const restore = runOf(await plan(), run)

    expect(await restore.start(open())).toMatchObject({ run: 'finished' })
    expect(await config()).toBe('older')
    expect(describeWayBack(restore.state()).map(line => getSuggestedArgs(line).join(' '))).toEqual([
      `dcosctl restore ${before} --only path:${root} --how overwrite`,
    ])

    expect(await runOf(await plan({}, before), '2026-11-21T040000Z-0002').start(open())).toMatchObject({
      run: 'finished',
    })
    expect(await config()).toBe('newer')
  })

  describe('that is resumed', () => {
    /** The run pauses at its write, since the lock's token is not its own. */
    async function pauseAfterBackup() {
      const site = await world()
      const pipe = await server.pipe()
      const set = (path: string, text: string) =>
        pipe.call(opCodes.setData, 'set', to => to.string(path).buffer(Buffer.from(text)).int(-1))
      const restore = runOf(await site.plan(), run)
      await set('/dcosctl/token', '2\n')
      expect(await restore.start(site.open())).toMatchObject({ run: 'paused' })
      await set('/dcosctl/token', '1\n')
      return { ...site, set, restore }
    }

    test('takes no further backup if nobody has written there', async () => {
      const { open, restore } = await pauseAfterBackup()

      expect(await restore.resume(open())).toMatchObject({ run: 'finished' })

      expect(await (await getBackupCatalog(open())).beforeRestores()).toHaveLength(1)
    })

    test('first backs up what was written during the pause, and keeps its way back', async () => {
      const { root, open, set, restore, plan, config } = await pauseAfterBackup()
      await set(`${root}/config`, 'written in the pause')

      expect(await restore.resume(open())).toMatchObject({ run: 'finished' })

      expect(await config()).toBe('older')
      expect(String(describeWayBack(restore.state()))).toContain(before)
      const further = getSuggestedArgs(describeFurtherBackups(restore.state())[0] ?? '').at(-1)
      await runOf(await plan({}, further), '2026-11-21T040000Z-0002').start(open())
      expect(await config()).toBe('written in the pause')
    })
  })

  test('is undone from that backup also by the advice of status, and not from its own source', async () => {
    const { open, plan } = await world()
    await runOf(await plan(), run).start(open())
    const who = { user: 'ann', host: 'desk', pid: 1, token: 1 }
    const lock = { cluster: open().file.cluster.id, run, runbook: 'restore', who, since: '2026-11-21T03:00:00Z' }

    const summary = await summarizeLockHolder(open(), { ...lock, restores: { only: 'path:/w', how: 'mirror' } })

    expect(summary.run.next.join()).toContain(`dcosctl restore ${before} --only path:/w`)
  })

  test('leaves a backup that is neither the latest nor a baseline, and that prune keeps for 30 days', async () => {
    const { open, plan, store } = await world()
    await runOf(await plan(), run).start(open())
    const { cluster } = open().file
    const nightly = await takeBackupAt(store, cluster, '2026-11-20T05')
    const decisionsAfter = async (days: number) => {
      const { decisions } = await planPrune(open(), new Date(Date.now() + days * dayMs))
      return Object.fromEntries(decisions.map(({ backup, isKept }) => [backup, isKept]))
    }

    expect(await resolveBackupName(open(), 'latest')).toBe(nightly)
    expect(JSON.stringify(await findNormalSizesInStores(open()))).not.toContain(before)
    expect(await (await getBackupCatalog(open())).beforeRestores()).toMatchObject([
      { manifest: { beforeRestore: { run } } },
    ])
    expect(await decisionsAfter(29)).toEqual({ [nightly]: true, [before]: true })
    expect(await decisionsAfter(31)).toEqual({ [nightly]: true, [before]: false })
  })

  test('needs none for a merge, or where it only creates', async () => {
    const { root, plan } = await world()

    expect(findBackupFirst(await plan({ how: 'merge' }))).toBeUndefined()
    expect(findBackupFirst(await plan({ how: 'mirror', into: `${root}-copy` }))).toBeUndefined()
    expect(findBackupFirst(await plan({ how: 'merge', 'keep-volumes': true }))).toMatchObject({
      action: { keepsVolumes: true },
    })
  })

  describe('of all, while no member has its tree on disk,', () => {
    /** Returns only the backup of such a plan. */
    async function planRescue(ctx: ClusterContext, base: DcosPlan): Promise<DcosPlan> {
      const action = {
        ...({ type: 'stage-kept-zookeeper', source: { run, node: 'm1', sha256: '0'.repeat(64) } } as const),
        ...({
          masters: ['m1'],
          at: '0x1',
          marks: 'none',
          room: 1,
          incomplete: { members: ['m1'], isAll: true },
        } as const),
      }
      const swap = buildStopReplaceDataStartBlock('zookeeper', 'ZooKeeper', {
        masters: ['m1'],
        timeouts: getGateTimeouts(ctx.file),
      })
      const stages = [stage('lay', 'Lay', [step('image', 'Copy', action)]), stage('swap', 'Swap', [swap])]
      const plan = await withBackupFirst(ctx, { ...base, stages }, { accepted: [] })
      expect(plan.stages.map(({ id }) => id)).toEqual(['lay', 'way-back', 'swap'])
      return { ...plan, stages: plan.stages.slice(1, 2) }
    }

    test('saves it through the API right before the stop', async () => {
      const { open, plan } = await world()
      const rescue = runOf(await planRescue(open(), await plan()), run)

      expect(await rescue.start(open())).toMatchObject({ run: 'finished' })
      expect(await (await getBackupCatalog(open())).beforeRestores()).toMatchObject([{ manifest: { way: 'api' } }])
      expect(describeWayBack(rescue.state()).map(line => getSuggestedArgs(line).join(' '))).toEqual([
        `dcosctl restore ${before} --only path:/ --how mirror`,
      ])
    })

    test('gives that two minutes', async () => {
      const { open, plan } = await world()
      const rescue = runOf(await planRescue(open(), await plan()), run)
      const timeout = AbortSignal.timeout.bind(AbortSignal)
      using _ = vi.spyOn(AbortSignal, 'timeout').mockImplementation(ms => timeout(ms === 120_000 ? 0 : ms))

      expect(JSON.stringify(await rescue.start(open()))).toMatch(/paused.*not be saved within 2 min.*no-way-back/)
    })
  })

  test('changes nothing without that backup, unless that is accepted', async () => {
    const { open, plan, store, config } = await world()
    const ctx = () => open(readOnly(store))

    await expect(refuseIfBackupCannotBeStored(ctx(), await plan())).rejects.toMatchObject({
      missingFlags: [{ name: 'accept', value: 'no-way-back' }],
    })
    const paused = await runOf(await plan()).start(ctx())
    expect(JSON.stringify(paused)).toMatch(/paused.*read-only.*no-way-back/)
    expect(await config()).toBe('newer')

    const accepted = await plan({ accept: ['no-way-back'] })
    await refuseIfBackupCannotBeStored(ctx(), accepted)
    const restore = runOf(accepted)
    expect(await restore.start(ctx())).toMatchObject({ run: 'finished' })
    expect([await config(), describeWayBack(restore.state())]).toEqual(['older', []])
  })
})

describe('a restore of apps', () => {
  const app = (id: string, cmd = 'serve') => ({ id, cmd, instances: 1 })
  async function planOver(live: readonly ReturnType<typeof app>[]) {
    const store = createDirectoryStore(scratch())
    const ctx = withServices(fakeContext({ store }).ctx, { 8080: fakeMarathon(live) })
    const name = await takeBackupAt(store, ctx.file.cluster, '2026-11-20T02', { apps: [app('/web'), app('/api')] })
    return planRestore(ctx, name, { only: 'marathon', how: 'overwrite' })
  }

  test.each([
    ['overwrites', [app('/web', 'newer'), app('/api')], 'overwrite'],
    ['overwrites and creates', [app('/web', 'newer')], 'mirror'],
    ['only creates', [app('/web')], undefined],
  ])('that %s has the mode that undoes that, if it needs one', async (_, live, how) => {
    expect(findBackupFirst(await planOver(live))?.action.back).toEqual(how && { only: 'marathon', how })
  })
})

test('--keep-volumes takes no backup, and needs no acceptance, while ZooKeeper is down', async () => {
  const fake = fakeContext()
  for (const name of fake.masters) fake.node(name).reachable = false
  const plan = { stages: [{ id: 'swap', parts: [{ kind: 'step', action: {} }] }], notes: [] } as unknown as DcosPlan

  expect(await withBackupFirst(fake.ctx, plan, { keepVolumes: true, accepted: [] })).toBe(plan)
})
