// Reads the state of ZooKeeper from its files, for when there is no quorum.

import { because, Failed } from '../../base/errors.ts'
import { failureOf } from '../../clients/ssh/errors.ts'
import type { Host } from '../../clients/ssh/host.ts'
import { dataFiles, higherZxid } from '../../formats/zookeeper/choose-files.ts'
import { logScript, memberScript } from '../../formats/zookeeper/hot-copy.ts'
import { lastRecordOf } from '../../formats/zookeeper/last-record.ts'
import { compareForElection, isReadable, type MemberOnDisk } from '../../plan/facts/member-on-disk.ts'
import { majorityOf } from '../../plan/facts/zookeeper-members.ts'
import type { ZookeeperServer } from '../../plan/facts/zookeeper-server.ts'
import { listVoters, nodeWord, observes, zookeeperOn } from '../context/kind.ts'
import { masterNames, type World } from '../context/world.ts'
import { inDataFolders } from './in-data-folders.ts'
import { provesDown } from './outage.ts'
import { serverState, ZooKeeperDown } from './zookeeper-server.ts'

const scriptTimeoutMs = 60_000
const idleTimeoutMs = 60_000

/**
 * Returns each master's epoch and last zxid, sorted as in a leader election. Masters that can't be read come last, with
 * the reason.
 */
export async function membersAtRest(world: Pick<World, 'hosts' | 'file'>): Promise<readonly MemberOnDisk[]> {
  const members = await Promise.all(
    masterNames(world).map(async (name): Promise<MemberOnDisk> => {
      try {
        return { name, ...(await memberAtRest(await world.hosts.host(name), zookeeperOn(world, name))) }
      } catch (error) {
        return { name, why: because(error) }
      }
    }),
  )
  return members.toSorted(compareForElection)
}

/** `unknown` holds the errors if enough servers to form a quorum can't be asked. */
export type Quorum = 'serves' | 'none' | { readonly unknown: readonly unknown[] }

/** Finds out whether any server has a quorum. Returns as soon as one has, without waiting for silent masters. */
export async function lookForQuorum(world: Pick<World, 'hosts' | 'file'>): Promise<Quorum> {
  const asked = masterNames(world).map(async name => {
    const { mode } = await serverState(world, name)
    if (mode === 'read-only') throw new ZooKeeperDown(name, { what: `ZooKeeper on ${name} is out of the quorum` })
  })
  try {
    await Promise.any(asked)
    return 'serves'
  } catch (error) {
    const reasons: readonly unknown[] = error instanceof AggregateError ? error.errors : [error]
    const unknown = reasons.filter(reason => !provesDown(reason))
    return unknown.length < majorityOf(listVoters(world).length) ? 'none' : { unknown }
  }
}

/** @throws Error if there is neither a snapshot nor a log */
async function memberAtRest(
  host: Host,
  server: ZookeeperServer,
): Promise<{ readonly epoch: number; readonly lastZxid: bigint }> {
  const { stdout, ...ended } = await host.run(inDataFolders(server, memberScript), {
    purpose: "listing ZooKeeper's files",
    as: server,
    args: [server.root],
    timeoutMs: scriptTimeoutMs,
  })
  const lines = stdout.split('\n')
  if (ended.exit !== 0 || !lines.includes('end'))
    throw new Failed(`ZooKeeper's files of ${host.name} can't be read: ${failureOf(ended)}`)
  const said = (word: string) =>
    lines.flatMap(line => (line.startsWith(`${word} `) ? [line.slice(word.length + 1)] : []))
  const { snapshots, logs } = dataFiles([...said('snapshot'), ...said('log')])
  const newest = snapshots.at(-1)
  if (!newest && logs.length === 0) throw new Failed(`${host.name} has no ZooKeeper data in ${server.root}`)
  const logged = await lastLogged(
    host,
    server,
    logs.map(({ file }) => file),
  )
  const lastZxid = higherZxid(logged ?? 0n, newest?.zxid ?? 0n)
  return { epoch: Number(said('currentEpoch')[0] ?? lastZxid >> 32n), lastZxid }
}

/** Returns the last zxid in the logs. The newest log may be empty, and then the one before it is read. */
async function lastLogged(host: Host, server: ZookeeperServer, logs: readonly string[]): Promise<bigint | undefined> {
  for (const name of logs.toReversed()) {
    const stdout = await host.stream(inDataFolders(server, logScript), {
      purpose: "reading ZooKeeper's log",
      as: server,
      args: [server.root, name],
      idleTimeoutMs,
    })
    const last = await lastRecordOf(stdout)
    if (last !== undefined) return last
  }
  return undefined
}

/**
 * Describes whether a transaction that no server has applied was committed, which it was if a majority of logs have it.
 * Logs of a later epoch prove nothing, since a new leader may have undone it.
 */
export async function committedAtRest(world: Pick<World, 'hosts' | 'file'>, zxid: bigint): Promise<string> {
  const all = listVoters(world).length
  const majority = majorityOf(all)
  const members = (await membersAtRest(world)).filter(({ name }) => !observes(world, name))
  const holders = members.filter(
    member => isReadable(member) && member.lastZxid >> 32n === zxid >> 32n && member.lastZxid >= zxid,
  )
  const where = `in the logs of ${holders.length} of ${all} ${nodeWord(world)}s`
  return holders.length >= majority ? `yes, ${where}` : `not known: ${where}, and ${majority} make a majority`
}
