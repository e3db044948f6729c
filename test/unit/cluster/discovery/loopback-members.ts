// Real servers on 127.0.0.1 as the members of a cluster, whose files can be damaged while they keep serving.
// The real scripts read a copy of the files, so that one history serves many kinds of damage.
import { execFileSync } from 'node:child_process'
import { cpSync, readdirSync, readFileSync, rmSync, truncateSync } from 'node:fs'
import { join } from 'node:path'
import { Readable } from 'node:stream'
import { onTestFinished, vi } from 'vitest'
import { withVariables } from '../../../../src/base/shell/script.ts'
import { nothingListensError, ScriptFailedError } from '../../../../src/clients/ssh/errors.ts'
import type { Host, RunScriptOptions } from '../../../../src/clients/ssh/host.ts'
import { openBatchClient } from '../../../../src/clients/zookeeper/batch/client.ts'
import { parseSrvr } from '../../../../src/clients/zookeeper/session/four-letter.ts'
import { walkZnodes } from '../../../../src/clients/zookeeper/walk/walk.ts'
import type { ClusterContext } from '../../../../src/cluster/context/cluster-context.ts'
import { maxZxid } from '../../../../src/formats/zookeeper/choose-files.ts'
import { printDataFileHeadsAndTailsScript } from '../../../../src/formats/zookeeper/file-edges.ts'
import { createDirectoryStore } from '../../../../src/store/directory.ts'
import { hangLimitMs } from '../../../utils/hang-limit.ts'
import { scratch } from '../../../utils/scratch.ts'
import { type EnsembleMember, type EnsembleOptions, srvr, startEnsemble } from '../../clients/zookeeper/ensemble.ts'
import { connectAsApplication } from '../../clients/zookeeper/plain-client.ts'
import { fakeEnsemble } from '../ensemble/fake-ensemble.ts'

/** The bytes that are left of each damaged file. Undefined deletes it. */
export type Damage = Readonly<Record<string, number | undefined>>
export type Application = Awaited<ReturnType<typeof connectAsApplication>>

export const listDataFiles = ({ dataDir }: EnsembleMember): string[] =>
  readdirSync(join(dataDir, 'version-2'))
    .filter(name => /^(log|snapshot)\./.test(name))
    .sort()

export function copyWithDamage({ dataDir }: EnsembleMember, damage: Damage, to = scratch()): string {
  rmSync(join(to, 'version-2'), { recursive: true, force: true })
  cpSync(join(dataDir, 'version-2'), join(to, 'version-2'), { recursive: true, preserveTimestamps: true })
  for (const [name, bytes] of Object.entries(damage))
    if (bytes === undefined) rmSync(join(to, 'version-2', name))
    else truncateSync(join(to, 'version-2', name), bytes)
  return to
}

/** What a client can see of a znode: its data, and whether it may be written. */
export const describeZnode = (data: Buffer | null, acl: readonly { readonly perms: number }[] = []): string =>
  `${data ?? ''}${acl[0]?.perms === 31 ? '' : ' (read-only)'}`

export async function readServedTree(connect: EnsembleMember['connect']): Promise<Map<string, string>> {
  const client = await openBatchClient({ endpoints: [{ name: 'server', connect }], timeoutMs: hangLimitMs })
  const tree = new Map<string, string>()
  await walkZnodes(client, '/app', { onZnode: ({ path, data, acl }) => tree.set(path, describeZnode(data, acl)) })
  await client.close()
  return tree
}

export async function startMembers(options: Partial<EnsembleOptions> = {}) {
  const settings = ['preAllocSize=16', ...(options.settings ?? [])]
  const ensemble = await startEnsemble({ members: 3, tickTime: 2000, ...options, settings })
  onTestFinished(() => ensemble.stop())
  const { members } = ensemble
  const copies = members.map(() => scratch())
  const fake = fakeEnsemble(members.length)
  await fake.logIn()

  /** Returns a new command's view of the cluster. `sessions` counts those that it has opened. */
  function open(damages: Readonly<Record<string, Damage>> = {}, { hasLogin = true } = {}) {
    const store = createDirectoryStore(scratch())
    const seen = { sessions: 0, copies: 0 }
    const host = async (name: string): Promise<Host> => {
      const index = members.findIndex(member => member.name === name)
      const member = members[index] as EnsembleMember
      const sh = (script: string, { variables, args = [] }: Pick<RunScriptOptions, 'variables' | 'args'>) => {
        const root = copyWithDamage(member, damages[name] ?? {}, copies[index])
        const text = withVariables(script, { ...variables, root, dataDir: root, dataLogDir: root, logRoot: root })
        try {
          return execFileSync('sh', ['-c', text, 'sh', ...args], { maxBuffer: 1 << 28, stdio: 'pipe' })
        } catch (error) {
          const { status, stderr } = error as { status: number; stderr: Buffer }
          throw new ScriptFailedError(name, status, String(stderr), 'a script')
        }
      }
      const faked = await fake.ctx.hosts.host(name)
      return {
        ...faked,
        run: async (script, runOptions) =>
          script === printDataFileHeadsAndTailsScript || script.includes('setDataFolders')
            ? { exit: 0, stdout: String(sh(script, runOptions)), stderr: '' }
            : faked.run(script, runOptions),
        stream: async (script, runOptions) =>
          Readable.from(
            (async function* () {
              seen.copies++
              yield sh(script, runOptions)
            })(),
          ),
        async connect() {
          const socket = await member.connect(hangLimitMs).catch(() => {
            throw nothingListensError(member.name, '127.0.0.1', member.port)
          })
          const write = socket.write.bind(socket)
          socket.write = (bytes: Buffer, ...rest: never[]) => {
            socket.write = write
            const isSession = bytes.length > 4
            if (isSession) seen.sessions++
            if (isSession && !hasLogin) socket.destroy()
            return write(bytes, ...rest)
          }
          return socket
        },
      }
    }
    const ctx: ClusterContext = {
      ...fake.ctx,
      cache: new Map(),
      store: async () => store,
      hosts: { ...fake.ctx.hosts, host },
    }
    return { ctx, store, seen }
  }

  /** Any member may be the first to apply a transaction. */
  async function fetchLastZxid(): Promise<bigint> {
    const fetchAll = () => Promise.all(members.map(async ({ port }) => parseSrvr(await srvr(port)).zxid))
    return (await vi.waitFor(fetchAll, hangLimitMs)).reduce(maxZxid)
  }

  /** A member may apply a transaction before it has logged it, such as the end of a session. */
  async function waitUntilLogged(): Promise<void> {
    const last = Buffer.from((await fetchLastZxid()).toString(16).padStart(16, '0'), 'hex')
    const hasLogged = (member: EnsembleMember) =>
      listDataFiles(member).some(name => readFileSync(join(member.dataDir, 'version-2', name)).includes(last))
    await vi.waitUntil(() => members.every(hasLogged), hangLimitMs)
  }

  /** Returns the epoch, which an election that is repeated moves on by more than one. */
  async function write(work: (application: Application) => Promise<unknown>): Promise<number> {
    const application = await connectAsApplication(members)
    await work(application).finally(() => application.close())
    const fetchLeaderZxid = async () => parseSrvr(await srvr((await findLeader()).port)).zxid
    return Number((await vi.waitFor(fetchLeaderZxid, hangLimitMs)) >> 32n)
  }

  /** Restarting all begins a new epoch, and a new log on each. */
  async function restart(stopped: readonly EnsembleMember[] = members): Promise<void> {
    // A member that had not logged the last write would begin its next log with it.
    if (stopped.length > 1) await waitUntilLogged()
    await Promise.all(stopped.map(member => member.kill()))
    for (const member of stopped) member.start()
    await ensemble.serving()
  }

  async function findLeader(): Promise<EnsembleMember> {
    const modes = await Promise.all(members.map(ensemble.mode))
    return members[modes.findIndex(mode => mode === 'leader' || mode === 'standalone')] ?? findLeader()
  }
  return { ensemble, members, open, write, restart, findLeader, waitUntilLogged }
}
