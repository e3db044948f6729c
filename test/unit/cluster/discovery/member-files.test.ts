// @module-tag heavy
// Whether a member's files make the tree that it serves, and what backups, gates and advice make of that.
import { readdirSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { Readable } from 'node:stream'
import { describe, expect, test } from 'vitest'
import type { Host } from '../../../../src/clients/ssh/host.ts'
import type { ClusterContext } from '../../../../src/cluster/context/cluster-context.ts'
import { compareMembersZnodeByZnode } from '../../../../src/cluster/discovery/zookeeper/compare-members.ts'
import { findStillIncomplete } from '../../../../src/cluster/discovery/zookeeper/incomplete-members.ts'
import { checkMemberFiles } from '../../../../src/cluster/discovery/zookeeper/member-files.ts'
import { filesCompleteCheck } from '../../../../src/cluster/gates/zookeeper/files-complete.ts'
import { membersHaveSameDataHealthCheck } from '../../../../src/health/checks/same-data.ts'
import { membersCanStartCheck } from '../../../../src/operations/members/trial/gates.ts'
import { readCurrentMemberZnodeTrees } from '../../../../src/operations/restore/zookeeper/current-tree.ts'
import { planZookeeperRebuild } from '../../../../src/operations/restore/zookeeper/plan-rebuild.ts'
import { writeSnapshotHandler } from '../../../../src/operations/restore/zookeeper/write-snapshot.ts'
import { gateContextOf } from '../../../utils/contexts.ts'
import { unless } from '../../../utils/needs.ts'
import { scratch } from '../../../utils/scratch.ts'
import { type EnsembleMember, ensembleUnavailable } from '../../clients/zookeeper/ensemble.ts'
import { backUp, stepContext } from './back-up-members.ts'
import { type Application, type Damage, listDataFiles, readServedTree, startMembers } from './loopback-members.ts'

const signal = new AbortController().signal
const withoutDigests = { jvmFlags: ['-Dzookeeper.digest.enabled=false'] }
const all = ['zk1', 'zk2', 'zk3']

const withHost = (ctx: ClusterContext, host: Host): ClusterContext => ({
  ...ctx,
  hosts: { ...ctx.hosts, host: async () => host },
})

/** Deletes the logs of these epochs, and each snapshot that was written after one of them began. */
const loseEpochs = (member: EnsembleMember, ...epochs: readonly number[]): Damage =>
  Object.fromEntries(
    listDataFiles(member).flatMap(name => {
      const zxid = BigInt(`0x${name.split('.')[1]}`)
      const isLost = name.startsWith('log')
        ? epochs.includes(Number(zxid >> 32n))
        : zxid > BigInt(Math.min(...epochs)) << 32n
      return isLost ? [[name, undefined]] : []
    }),
  )

describe('the files of a member', unless(ensembleUnavailable), () => {
  test('without digests are compared with the live tree where an epoch begins', async () => {
    const { members, open, write, restart, waitUntilLogged } = await startMembers(withoutDigests)
    const member = members[0] as EnsembleMember
    const firstEpoch = await write(async ({ create }) => {
      for (const path of ['', '/queue', '/queue/done', '/setting', '/secret']) await create(`/app${path}`, 'old')
    })
    const quiet = open()
    expect(await checkMemberFiles(quiet.ctx, 'zk1')).toMatchObject({ answer: 'yes' })
    // A member that has joined late got a snapshot of the epoch's start.
    const isWhole = firstEpoch === 1 || listDataFiles(member).includes(`snapshot.${firstEpoch}00000000`)
    expect(quiet.seen.sessions).toBe(isWhole ? 0 : 1)

    const epochs: readonly (readonly [(application: Application) => Promise<unknown>, string])[] = [
      [({ set }) => set('/app/setting', 'new'), '/app/setting is older in them'],
      [({ create }) => create('/app/queue/waiting'), '/app/queue/waiting is missing in them'],
      [({ delete: remove }) => remove('/app/queue/done'), '/app/queue/done was deleted, but is in them'],
      [({ makeReadOnly }) => makeReadOnly('/app/secret'), '/app/secret has an older ACL in them'],
      [({ create }) => create('/app/more'), '/app has 3 children in them, and 4 on the server'],
      [
        async ({ create, delete: remove }) => remove(await create('/app/setting/id', '', 'sequential')),
        '/app/setting has the sequence counter 0 in them, and 1 on the server',
      ],
    ]
    const epochNumbers: number[] = []
    for (const [work] of [...epochs, [async () => {}]] as const) {
      await restart()
      epochNumbers.push(await write(work))
    }
    // The queue changes between the copy and each question to the server.
    const checkWhileBusy = async (damage: Damage, options = {}) => {
      const { ctx } = open({ zk1: damage }, options)
      const host = await ctx.hosts.host('zk1')
      const connect: typeof host.connect = async (...args) => {
        await write(async ({ create, delete: remove }) => remove(await create('/app/queue/item', '', 'sequential')))
        return host.connect(...args)
      }
      return checkMemberFiles(withHost(ctx, { ...host, connect }), 'zk1')
    }

    expect(await checkWhileBusy(loseEpochs(member, 99))).toMatchObject({ answer: 'yes' })
    for (const [index, [, difference]] of epochs.entries())
      expect(await checkWhileBusy(loseEpochs(member, epochNumbers[index] ?? 0))).toMatchObject({
        answer: 'no',
        reason: expect.stringContaining(difference),
      })

    // The log is late: when the files are copied the second time, it does not have dcosctl's own session yet.
    await waitUntilLogged()
    const { ctx: late } = open({ zk1: loseEpochs(member, epochNumbers[3] ?? 0) })
    const host = await late.hosts.host('zk1')
    const copies: Buffer[][] = []
    const stream: typeof host.stream = async (...args) => {
      copies.push(await Array.fromAsync(await host.stream(...args)))
      return Readable.from(copies.at(copies.length === 2 ? 0 : -1) ?? [])
    }
    expect(await checkMemberFiles(withHost(late, { ...host, stream }), 'zk1')).toMatchObject({
      answer: 'no',
      reason: expect.stringContaining('/app/secret has an older ACL'),
    })

    // Without a session, only the count of an idle server shows anything.
    const lost = loseEpochs(member, firstEpoch)
    expect(await checkWhileBusy(lost, { hasLogin: false })).toMatchObject({ answer: 'unknown' })
    const withoutLogin = (damage: Damage) => open({ zk1: damage }, { hasLogin: false }).ctx
    expect(await checkMemberFiles(withoutLogin(lost), 'zk1')).toMatchObject({ answer: 'no' })
    const doubtful = loseEpochs(member, epochNumbers[0] ?? 0)
    expect(
      await filesCompleteCheck(
        { type: 'files-complete', members: ['zk1'] },
        withoutLogin(doubtful),
        gateContextOf({ signal }),
      ),
    ).toMatchObject({ passed: false, isUnproven: true, observed: expect.stringContaining('have nothing of epoch') })
    expect((await backUp(open({ zk1: doubtful }, { hasLogin: false }), ['zk1'])).content).toMatchObject({
      notComparedWithServer: expect.any(String),
    })
    // These files are exact and have no digest, so only the comparison keeps them out of a backup.
    // A copy of zk2 is rejected too, if its log is late.
    const { tree, content } = await backUp(open({ zk1: doubtful }), all)
    expect([tree.get('/app/setting'), content]).toMatchObject(['new', { from: expect.stringMatching(/^zk[23]$/) }])
  })

  test('that are incomplete have no vote, are not backed up, and keep their server running', async () => {
    const { members, open, write, restart, waitUntilLogged } = await startMembers()
    const firstEpoch = await write(({ create }) => create('/app'))
    await restart()
    await write(({ create }) => create('/app/later'))
    const served = await readServedTree((members[0] as EnsembleMember).connect)
    const damage = (...names: readonly string[]) =>
      open(
        Object.fromEntries(
          members.flatMap(member =>
            names.includes(member.name) ? [[member.name, loseEpochs(member, firstEpoch)]] : [],
          ),
        ),
      )
    const repair = expect.stringMatching(/restore --only zookeeper --node zk[12]$/)

    await waitUntilLogged()
    const intact = open()
    expect(await backUp(intact, all)).toMatchObject({ tree: served, absent: [] })
    expect(intact.seen).toEqual({ sessions: 0, copies: 1 })

    expect(await compareMembersZnodeByZnode(damage('zk1', 'zk2').ctx, all)).toMatchObject({
      groups: [['zk3']],
      incomplete: [{ name: 'zk1' }, { name: 'zk2' }],
    })
    const scope = { ctx: damage('zk1', 'zk2').ctx, masters: all }
    expect(await membersHaveSameDataHealthCheck.ask(scope as never, 0)).toMatchObject({
      passed: false,
      observed: expect.stringContaining('files on zk1 and zk2 lack data'),
      suggestion: repair,
    })
    await expect(planZookeeperRebuild(damage('zk1', 'zk2').ctx, 'zk3', [])).rejects.toThrow('Only zk3 is known to have')

    expect(await backUp(damage('zk1', 'zk2'), all)).toMatchObject({
      tree: served,
      absent: [],
      content: {
        kind: 'zookeeper-files',
        from: 'zk3',
        warnings: [{ args: expect.arrayContaining(['restore', 'zk1']) }],
      },
    })
    const stateFolder = scratch()
    const withState = ({ ctx, store }: ReturnType<typeof open>) => ({ ctx: { ...ctx, stateFolder }, store })
    const throughApi = await backUp(withState(damage(...all)), all)
    expect(await findStillIncomplete(withState(damage('zk2')).ctx)).toMatchObject([{ name: 'zk2' }])
    expect(throughApi).toMatchObject({ tree: served, content: { kind: 'zookeeper-znodes' } })
    expect(throughApi.absent).toEqual([
      expect.objectContaining({ why: expect.stringContaining('zk1, zk2 and zk3 lack data') }),
    ])

    expect((await readCurrentMemberZnodeTrees(damage('zk1', 'zk2').ctx)).incomplete).toEqual({
      members: ['zk1', 'zk2'],
      isAll: false,
    })
    expect((await readCurrentMemberZnodeTrees(damage(...all).ctx)).incomplete).toEqual({ members: all, isAll: true })

    const { ctx } = damage('zk1')
    expect(
      await filesCompleteCheck({ type: 'files-complete', members: all }, ctx, gateContextOf({ signal })),
    ).toMatchObject({
      passed: false,
      suggestion: repair,
    })
    expect(
      await filesCompleteCheck({ type: 'files-complete', members: ['zk2'] }, ctx, gateContextOf({ signal })),
    ).toMatchObject({
      passed: true,
    })
    expect(
      await membersCanStartCheck(
        { type: 'members-can-start', members: [{ node: 'zk1' }] },
        ctx,
        gateContextOf({ signal }),
      ),
    ).toMatchObject({
      passed: false,
      observed: expect.stringContaining('would lose what its files lack'),
      suggestion: repair,
    })
  })

  test('that end early get the time of syncLimit', async () => {
    const { members, open, write, waitUntilLogged } = await startMembers({ members: 1 })
    await write(({ create }) => create('/app'))
    await waitUntilLogged()
    const log = listDataFiles(members[0] as EnsembleMember).findLast(name => name.startsWith('log')) ?? ''
    const checkWithLateLog = async (syncLimit: string, lateMs: number) => {
      const damage: Record<string, number> = { [log]: 16 }
      const { ctx } = open({ zk1: damage })
      const settings = new Map([...Object.entries({ syncLimit, tickTime: '1000' })])
      const setupAtLogin = new Map([...(ctx.setupAtLogin ?? [])].map(([name, setup]) => [name, { ...setup, settings }]))
      const timer = setTimeout(() => delete damage[log], lateMs)
      return checkMemberFiles({ ...ctx, setupAtLogin }, 'zk1').finally(() => clearTimeout(timer))
    }

    expect(await checkWithLateLog('30', 2800)).toMatchObject({ answer: 'yes' })
    expect(await checkWithLateLog('1', 9000)).toMatchObject({ answer: 'no', reason: expect.stringContaining('end at') })
  })

  test('with a gap count as a different tree only once the member has started from them', async () => {
    const { members, open, write, restart, findLeader } = await startMembers(withoutDigests)
    const leader = await findLeader()
    const follower = members.findLast(member => member !== leader) as EnsembleMember
    const startsNewLog = async (path: string) => {
      await restart([follower])
      await write(({ create }) => create(path))
      await readServedTree(follower.connect)
      return listDataFiles(follower).findLast(name => name.startsWith('log')) ?? ''
    }
    await write(({ create }) => create('/app'))
    const lostLog = await startsNewLog('/app/lost')
    await startsNewLog('/app/kept')
    for (const name of listDataFiles(follower))
      if (name === lostLog || /^snapshot\..*[1-9a-f]$/.test(name)) rmSync(join(follower.dataDir, 'version-2', name))
    const compare = () => compareMembersZnodeByZnode(open().ctx, all)

    expect(await compare()).toMatchObject({ differenceTexts: [], incomplete: [{ name: follower.name }] })
    await restart([follower])
    expect((await compare()).fromFiles).toMatchObject({
      differenceTexts: [expect.stringContaining('/app/lost')],
      incomplete: [{ name: follower.name }],
    })
  })

  test('of a single server are replaced while it serves', async () => {
    const { members, open, write, restart } = await startMembers({ members: 1, settings: ['snapCount=20000'] })
    const { dataDir, connect } = members[0] as EnsembleMember
    await write(({ create }) => create('/app', 'kept'))
    await expect(planZookeeperRebuild(open().ctx, 'zk1', [])).rejects.toThrow('nobody has a copy')
    for (const name of readdirSync(join(dataDir, 'version-2'))) rmSync(join(dataDir, 'version-2', name))

    expect(await checkMemberFiles(open().ctx, 'zk1')).toMatchObject({ answer: 'no' })
    expect(await planZookeeperRebuild(open().ctx, 'zk1', [])).toMatchObject({ runbook: 'write-snapshot' })
    const { ctx } = open()
    const host = await ctx.hosts.host('zk1')
    const fullHost = { ...host, run: async () => ({ exit: 0, stdout: '70000\n', stderr: '' }) }
    const action = { type: 'write-snapshot', node: 'zk1' } as const
    await expect(writeSnapshotHandler.perform(action, withHost(ctx, fullHost), stepContext)).rejects.toThrow(
      'for a snapshot',
    )
    await writeSnapshotHandler.perform(action, ctx, stepContext)
    await restart()

    expect(await readServedTree(connect)).toEqual(new Map([['/app', 'kept']]))
  })

  test('may have a gap before their snapshot, as after the leader has sent one', async () => {
    const { ensemble, members, open, write, findLeader } = await startMembers({
      tickTime: 300,
      maxSessionTimeoutMs: 60_000,
      jvmFlags: ['-Dzookeeper.forceSnapshotSync=true'],
    })
    await write(({ create }) => create('/app'))
    const leader = await findLeader()
    // Clients go to the first member.
    const follower = members.findLast(member => member !== leader) as EnsembleMember
    follower.freeze()
    await expect.poll(async () => (await fetchFollowerCount(leader)) === 1).toBe(true)
    await write(({ create }) => create('/app/missed'))
    follower.thaw()
    await expect.poll(async () => (await fetchFollowerCount(leader)) === 2).toBe(true)
    await ensemble.serving()
    await write(({ create }) => create('/app/later'))

    expect(listDataFiles(follower).filter(name => name.startsWith('log'))).toHaveLength(1)
    expect(await checkMemberFiles(open().ctx, follower.name)).toMatchObject({ answer: 'yes' })
  })
})

async function fetchFollowerCount({ connect }: EnsembleMember): Promise<number> {
  const socket = await connect(10_000)
  socket.write('mntr')
  return Number(/zk_synced_followers\t(\d+)/.exec((await socket.toArray()).join(''))?.[1])
}
