// Real servers on 127.0.0.1, clients that write and delete, and the command that undoes a deletion.
import { expect, onTestFinished } from 'vitest'
import { type BatchClient, openBatchClient } from '../../../../../src/clients/zookeeper/batch/client.ts'
import { opCodes } from '../../../../../src/clients/zookeeper/batch/protocol.ts'
import { readCreatedChildCount } from '../../../../../src/clients/zookeeper/batch/stat.ts'
import { walkZnodes } from '../../../../../src/clients/zookeeper/walk/walk.ts'
import type { ClusterContext } from '../../../../../src/cluster/context/cluster-context.ts'
import { planRestore, type RestoreFlags } from '../../../../../src/operations/restore/plan-restore.ts'
import { applyConsent } from '../../../../../src/plan/consent.ts'
import { type DcosPlan, parsePlan } from '../../../../../src/plan/dcos-plan.ts'
import { listActions } from '../../../../../src/plan/types.ts'
import { actionHandlers } from '../../../../../src/runs/actions.ts'
import { gateChecks } from '../../../../../src/runs/gates.ts'
import { gateContextOf } from '../../../../utils/contexts.ts'
import { hangLimitMs } from '../../../../utils/hang-limit.ts'
import type { EnsembleMember } from '../../../clients/zookeeper/ensemble.ts'
import { getClassPath, type ServerRelease } from '../../../clients/zookeeper/releases.ts'
import { stepContext } from '../../../cluster/discovery/back-up-members.ts'
import { startMembers } from '../../../cluster/discovery/loopback-members.ts'

export interface SeenZnode {
  readonly data: string
  readonly perms: number
  /** The number of its next sequential child. */
  readonly counter: number
}

const flagsByMode = { persistent: 0, ephemeral: 1, sequential: 2, container: 4 }

function toClient(pipe: BatchClient) {
  const remove = (path: string) => pipe.call(opCodes.delete, `delete ${path}`, to => to.string(path).int(-1))

  async function read(root: string): Promise<Map<string, SeenZnode>> {
    const znodes = new Map<string, SeenZnode>()
    await walkZnodes(pipe, root, {
      onZnode: ({ path, data, acl, stat }) =>
        znodes.set(path, { data: String(data ?? ''), perms: acl[0]?.perms ?? 0, counter: readCreatedChildCount(stat) }),
    })
    return znodes
  }

  async function create(path: string, text = '', mode: keyof typeof flagsByMode = 'persistent'): Promise<string> {
    const opCode = mode === 'container' ? opCodes.createContainer : opCodes.create
    const reply = await pipe.call(opCode, `create ${path}`, to =>
      to.string(path).buffer(Buffer.from(text)).int(1).int(31).string('world').string('anyone').int(flagsByMode[mode]),
    )
    return reply.string()
  }

  return {
    read,
    remove,
    create,
    lease: (path: string, ttlMs: bigint) =>
      pipe.call(opCodes.createTtl, `lease ${path}`, to =>
        to.string(path).buffer(null).int(1).int(31).string('world').string('anyone').int(5).long(ttlMs),
      ),
    async createAll(paths: string): Promise<void> {
      for (const path of paths.split(' ')) await create(path, `data of ${path}`)
    },
    set: (path: string, text: string) =>
      pipe.call(opCodes.setData, `set ${path}`, to => to.string(path).buffer(Buffer.from(text)).int(-1)),
    setPerms: (path: string, perms: number) =>
      pipe.call(opCodes.setAcl, `protect ${path}`, to =>
        to.string(path).int(1).int(perms).string('world').string('anyone').int(-1),
      ),
    removeInMulti: (paths: readonly string[]) =>
      pipe.call(opCodes.multi, 'multi', to => {
        for (const path of paths) to.int(opCodes.delete).boolean(false).int(-1).string(path).int(-1)
        return to.int(-1).boolean(true).int(-1)
      }),
    async removeAll(root: string): Promise<void> {
      for (const path of [...(await read(root)).keys()].toSorted().toReversed()) await remove(path)
    },
    close: () => pipe.close(),
  }
}
export type Client = ReturnType<typeof toClient>

export const getRestoreAction = (plan: DcosPlan) =>
  listActions(plan).find(action => action.type === 'restore-subtree') ?? expect.unreachable()

/** The servers write a snapshot after every 25 to 50 transactions. */
export async function openScene(release: ServerRelease, memberCount = 1, jvmFlags: readonly string[] = []) {
  const classPath = await getClassPath(release)
  const cluster = await startMembers({
    members: memberCount,
    classPath,
    is34: release === '3.4.14',
    jvmFlags: ['-Dzookeeper.snapCount=50', '-Dzookeeper.preAllocSize=16', ...jvmFlags],
  })

  async function connect(): Promise<Client> {
    const pipe = await openBatchClient({ endpoints: cluster.members, timeoutMs: hangLimitMs })
    onTestFinished(() => pipe.close())
    return toClient(pipe)
  }

  /** Works in a session of its own, as zkCli.sh does. */
  async function inSession<T>(work: (client: Client) => Promise<T>): Promise<T> {
    const client = await connect()
    return work(client).finally(() => client.close())
  }

  await inSession(async ({ create }) => {
    await create('/dcosctl')
    await create('/dcosctl/token', '1\n')
  })

  async function plan(ctx: ClusterContext, flags: Partial<RestoreFlags>, backup?: string): Promise<DcosPlan> {
    await cluster.waitUntilLogged()
    const planned = await planRestore(ctx, backup, { how: 'merge', undelete: backup === undefined, ...flags })
    expect(parsePlan(planned)).toEqual(planned)
    return applyConsent(planned, { ...flags, reason: 'test' }, 'ann')
  }

  /** Runs the step and its gate. */
  async function run(ctx: ClusterContext, planned: DcosPlan): Promise<void> {
    const { type: _, ...restore } = getRestoreAction(planned)
    await actionHandlers['restore-subtree'].perform({ type: 'restore-subtree', ...restore }, ctx, {
      ...stepContext,
      token: 1,
    })
    const check = { type: 'subtree-as-backup', ...restore } as const
    expect(
      await gateChecks['subtree-as-backup'](check, ctx, gateContextOf({ signal: stepContext.signal })),
    ).toMatchObject({ passed: true })
  }

  async function undelete(path: string, flags: Partial<RestoreFlags> = {}, ctx = cluster.open().ctx) {
    const planned = await plan(ctx, { only: `path:${path}`, ...flags })
    await run(ctx, planned)
    return planned
  }

  const first = cluster.members[0] as EnsembleMember
  return { ...cluster, first, connect, inSession, plan, run, undelete }
}
