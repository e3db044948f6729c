// Reads the state of ZooKeeper from its files, for when there is no quorum.

import { errorMessage, OperationError } from '../../../base/errors.ts'
import { formatScriptFailureReason } from '../../../clients/ssh/errors.ts'
import type { Host } from '../../../clients/ssh/host.ts'
import { maxZxid, parseDataFileNames } from '../../../formats/zookeeper/choose-files.ts'
import { listEpochsAndDataFilesScript, printLogWithoutPaddingScript } from '../../../formats/zookeeper/hot-copy.ts'
import { findLastZxidInLog } from '../../../formats/zookeeper/last-record.ts'
import { compareForElection, hasReadableMemberDisk, type MemberZxidOnDisk } from '../../../plan/facts/member-on-disk.ts'
import { containsQuorum, isPlainMajority } from '../../../plan/facts/quorum.ts'
import { getQuorumSize } from '../../../plan/facts/zookeeper-members.ts'
import type { ZookeeperServerSettings } from '../../../plan/facts/zookeeper-server.ts'
import { listMasterNames } from '../../context/cluster-context.ts'
import {
  getMasterOrMemberNoun,
  getZookeeperServerSettings,
  isObserver,
  listZookeeperVoters,
} from '../../context/kind.ts'
import { describePrivatePath } from '../../ensemble/private-mounts.ts'
import { isTransientOutage, provesServiceDown } from '../outage.ts'
import { isStray } from './stray-members.ts'
import {
  fetchZookeeperState,
  getDataFolderVariables,
  ReadOnlyModeError,
  type ZookeeperQueryContext,
  ZookeeperUnaskableError,
} from './zookeeper-server.ts'

const scriptTimeoutMs = 60_000
const idleTimeoutMs = 60_000

/**
 * Returns each master's epoch and last zxid, sorted as in a leader election. Masters that can't be read come last, with
 * the reason.
 */
export async function readMemberZxidsFromDisk(ctx: ZookeeperQueryContext): Promise<readonly MemberZxidOnDisk[]> {
  const memberDiskStates = await Promise.all(
    listMasterNames(ctx).map(async (memberName): Promise<MemberZxidOnDisk> => {
      try {
        const host = await ctx.hosts.host(memberName)
        if (isStray(ctx, memberName))
          return { name: memberName, why: 'it has a tree of its own, apart from the others' }
        const privateMountPath = ctx.setupAtLogin?.get(memberName)?.privatePath
        if (privateMountPath !== undefined) return { name: memberName, why: describePrivatePath(privateMountPath) }
        return { name: memberName, ...(await readMemberFromDisk(host, getZookeeperServerSettings(ctx, memberName))) }
      } catch (error) {
        return { name: memberName, why: errorMessage(error) }
      }
    }),
  )
  return memberDiskStates.toSorted(compareForElection)
}

/** Whether ZooKeeper has a quorum. `errors` holds the errors if enough servers to form one can't be asked. */
export type QuorumStatus = 'serves' | 'none' | { readonly errors: readonly unknown[] }

/** True if the quorum is unknown because of TLS, and at most some outages. Waiting would not help. */
export const isTlsRefused = (quorumStatus: QuorumStatus): boolean =>
  typeof quorumStatus === 'object' &&
  quorumStatus.errors.some(error => error instanceof ZookeeperUnaskableError) &&
  quorumStatus.errors.every(error => error instanceof ZookeeperUnaskableError || isTransientOutage(error))

export const probeQuorum = async (ctx: ZookeeperQueryContext): Promise<QuorumStatus> =>
  (await probeQuorumAndReadOnlyMode(ctx)).quorum

/**
 * Finds out whether any server has a quorum. Returns as soon as one has, without waiting for silent masters.
 * `isReadOnly` tells an outage from an election: a server turns read-only once it has waited for one (QuorumPeer.java).
 */
export async function probeQuorumAndReadOnlyMode(
  ctx: ZookeeperQueryContext,
): Promise<{ readonly quorum: QuorumStatus; readonly isReadOnly: boolean }> {
  try {
    await Promise.any(listMasterNames(ctx).map(masterName => fetchZookeeperState(ctx, masterName)))
    return { quorum: 'serves', isReadOnly: false }
  } catch (error) {
    const probeErrors: readonly unknown[] = error instanceof AggregateError ? error.errors : [error]
    const maybeUpNodes = listMasterNames(ctx).filter((_, masterIndex) => !provesServiceDown(probeErrors[masterIndex]))
    const inconclusiveErrors = probeErrors.filter(probeError => !provesServiceDown(probeError))
    return {
      quorum: containsQuorum(listZookeeperVoters(ctx), maybeUpNodes) ? { errors: inconclusiveErrors } : 'none',
      isReadOnly: probeErrors.some(probeError => probeError instanceof ReadOnlyModeError),
    }
  }
}

/**
 * Reads a ZooKeeper server's epoch and last zxid from its files.
 * @throws Error if there is neither a snapshot nor a log
 */
async function readMemberFromDisk(
  host: Host,
  settings: ZookeeperServerSettings,
): Promise<{ readonly epoch: number; readonly lastZxid: bigint }> {
  const { stdout, ...result } = await host.run(listEpochsAndDataFilesScript, {
    purpose: "listing ZooKeeper's files",
    runAs: settings,
    variables: getDataFolderVariables(settings),
    timeoutMs: scriptTimeoutMs,
  })
  const outputLines = stdout.split('\n')
  if (result.exit !== 0 || !outputLines.includes('end'))
    throw new OperationError(`ZooKeeper's files of ${host.name} can't be read: ${formatScriptFailureReason(result)}`)
  const getValuesWithPrefix = (linePrefix: string) =>
    outputLines.flatMap(line => (line.startsWith(`${linePrefix} `) ? [line.slice(linePrefix.length + 1)] : []))
  const { snapshots, logs } = parseDataFileNames([...getValuesWithPrefix('snapshot'), ...getValuesWithPrefix('log')])
  const snapshot = snapshots.at(-1)
  if (!snapshot && logs.length === 0) throw new OperationError(`${host.name} has no ZooKeeper data in ${settings.root}`)
  const lastLoggedZxid = await findLastLoggedZxid(host, settings, logs)
  const lastZxid = maxZxid(lastLoggedZxid ?? 0n, snapshot?.zxid ?? 0n)
  return { epoch: Number(getValuesWithPrefix('currentEpoch')[0] ?? lastZxid >> 32n), lastZxid }
}

/** Returns the last zxid in the logs. The newest log may be empty, and then the one before it is read. */
async function findLastLoggedZxid(
  host: Host,
  serverSettings: ZookeeperServerSettings,
  logFiles: readonly { readonly file: string }[],
): Promise<bigint | undefined> {
  for (const { file: logName } of logFiles.toReversed()) {
    const logStream = await host.stream(printLogWithoutPaddingScript, {
      isLarge: true,
      purpose: "reading ZooKeeper's log",
      runAs: serverSettings,
      variables: { ...getDataFolderVariables(serverSettings), logName },
      idleTimeoutMs,
    })
    const lastZxid = await findLastZxidInLog(logStream)
    if (lastZxid !== undefined) return lastZxid
  }
  return undefined
}

/**
 * Describes whether a transaction that no server has applied was committed, which it was if a majority of logs have it.
 * Logs of a later epoch prove nothing, since a new leader may have undone it.
 */
export async function describeWhetherZxidWasCommitted(ctx: ZookeeperQueryContext, zxid: bigint): Promise<string> {
  const voters = listZookeeperVoters(ctx)
  const voterCount = voters.length
  const voterDiskStates = (await readMemberZxidsFromDisk(ctx)).filter(({ name }) => !isObserver(ctx, name))
  const votersWithZxid = voterDiskStates.filter(
    member => hasReadableMemberDisk(member) && member.lastZxid >> 32n === zxid >> 32n && member.lastZxid >= zxid,
  )
  const logCountText = `in the logs of ${votersWithZxid.length} of ${voterCount} ${getMasterOrMemberNoun(ctx)}s`
  const voterNamesWithZxid = votersWithZxid.map(({ name }) => name)
  const needText = isPlainMajority(voters) ? `and ${getQuorumSize(voterCount)} make a majority` : 'which are no quorum'
  return containsQuorum(voters, voterNamesWithZxid) ? `yes, ${logCountText}` : `not known: ${logCountText}, ${needText}`
}
