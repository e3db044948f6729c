// Health checks for a ZooKeeper ensemble. They only send `srvr`: since 3.5.3, servers refuse the other four-letter
// commands by default.

import { type NodeCheckProblem, notMeasuredWarning } from '../../base/findings.ts'
import { pollUntil } from '../../base/poll.ts'
import { formatBytes, formatCount, formatFullList, formatShortList } from '../../base/text/format.ts'
import { prefixSuggestion, type Suggestion, suggest } from '../../base/text/suggestion.ts'
import type { ClusterContext } from '../../cluster/context/cluster-context.ts'
import { getClusterKindAdapter, listZookeeperVoters } from '../../cluster/context/kind.ts'
import { findChangedSettings } from '../../cluster/discovery/zookeeper/changed-settings.ts'
import { fetchZookeeperMembers } from '../../cluster/discovery/zookeeper/zookeeper-members.ts'
import { removeOtherReleaseAdvice } from '../../cluster/ensemble/class-path.ts'
import { listLooseFolders } from '../../cluster/ensemble/container/inspect.ts'
import { createContainerSuggestion, isContainerLost } from '../../cluster/ensemble/container/location.ts'
import { hasContainers, suggestMovingToBindMounts } from '../../cluster/ensemble/container/refusals.ts'
import { suggestRenewingMembers } from '../../cluster/ensemble/identity.ts'
import { describePrivatePath } from '../../cluster/ensemble/private-mounts.ts'
import { describeKnownDataLossBug } from '../../cluster/ensemble/release-faults.ts'
import { describeUntestedRelease, isNewerThanReleaseList } from '../../cluster/ensemble/releases.ts'
import { getServerManager } from '../../cluster/ensemble/server.ts'
import { hasAutopurge, isTemporaryFolder } from '../../cluster/ensemble/setting-risks.ts'
import { suggestMovingData } from '../../cluster/host/next-boot.ts'
import type { WithRequiredClusterFeature } from '../../plan/facts/cluster-kind.ts'
import { countTolerableFailures, hasQuorumWithout, isPlainMajority } from '../../plan/facts/quorum.ts'
import { findQuorumProblem } from '../../plan/facts/zookeeper-members.ts'
import { failVerdict, passVerdict, unknownVerdict } from '../../plan/verdict.ts'
import { combineNodeAnswers, evaluateRespondingNodes, getSuccessfulAnswerValues } from '../checklist/combine-answers.ts'
import type { HealthCheck } from '../checklist/health-check.ts'
import type { HealthCheckDataSource, PerNodeResult } from '../checklist/health-check-data.ts'

const adminGuideUrl = 'https://zookeeper.apache.org/doc/current/zookeeperAdmin.html'
const checkDefaults = { category: 'zookeeper', severity: 'warning', isBasic: true, source: adminGuideUrl } as const

interface PerMemberCheck<T>
  extends Pick<HealthCheck, 'id' | 'title' | 'why'>,
    Partial<Pick<HealthCheck, 'limit' | 'severity' | 'source'>> {
  readonly expected: string
  readonly suggestion: Suggestion
  /** For an ensemble with containers. */
  readonly containerRemedy?: Suggestion
  /** Takes the place of both, if the facts call for it. */
  findRemedy?(allMemberFacts: readonly T[]): Suggestion | undefined
  /** Returns the text to report if no member has a problem. */
  observed(allMemberFacts: readonly T[]): string
  findProblem(memberFacts: T, checkThreshold: number, allMemberFacts: readonly T[]): NodeCheckProblem
}

const perMemberCheck =
  <T>(fetchMemberAnswers: (dataSource: HealthCheckDataSource) => Promise<readonly PerNodeResult<T>[]>) =>
  ({
    observed,
    expected,
    findProblem,
    containerRemedy,
    findRemedy,
    ...checkFields
  }: PerMemberCheck<T>): HealthCheck => ({
    ...checkDefaults,
    ...checkFields,
    async ask(dataSource, checkThreshold) {
      const memberAnswers = await fetchMemberAnswers(dataSource)
      const allMemberFacts = getSuccessfulAnswerValues(memberAnswers)
      const suggestion =
        findRemedy?.(allMemberFacts) ??
        ((hasContainers(dataSource.ctx.file) && containerRemedy) || checkFields.suggestion)
      const wording = { observed: allMemberFacts.length > 0 ? observed(allMemberFacts) : '', expected, suggestion }
      return evaluateRespondingNodes(memberAnswers, wording, suggest`see why:  dcosctl check`, memberFacts =>
        findProblem(memberFacts, checkThreshold, allMemberFacts),
      )
    },
  })

type MemberHostFacts = Extract<
  Awaited<ReturnType<HealthCheckDataSource['inspectMembers']>>[number],
  { value: unknown }
>['value']

const queryHosts = perMemberCheck(({ inspectMembers }) => inspectMembers())
const hostCheck = (...checkDefinitionArgs: Parameters<typeof queryHosts>): WithRequiredClusterFeature<HealthCheck> => ({
  ...queryHosts(...checkDefinitionArgs),
  needs: 'member-hosts',
})
const serverCheck = perMemberCheck(async ({ fetchSrvr }) =>
  (await fetchSrvr()).filter(serverAnswer => !('value' in serverAnswer && serverAnswer.value.takesNoClients)),
)

/** How long a follower may take to catch up. Under load it is always slightly behind. */
const catchUpTimeoutSeconds = 3
/** The size by which a ZooKeeper transaction log grows at a time (preAllocSize). */
const logPreallocBytes = 64 * 1024 * 1024
/** With fewer, something else may fill the disk, as right after a prune. `dcosctl disk` tells which. */
const manySnapshots = 10
const findLargeZnodesSuggestion = suggest`see what is large:  dcosctl inspect zookeeper latest --stats`
/** `node add` refuses containers. */
const suggestAdding = ({ file }: ClusterContext, words: string, count: number): Suggestion =>
  hasContainers(file)
    ? `${words}, in the containers' list of servers`
    : suggest`${words}:  dcosctl node add ${Array(count).fill('HOST')} --plan`

export const ensembleHealthChecks: readonly WithRequiredClusterFeature<HealthCheck>[] = [
  {
    ...checkDefaults,
    id: 'hosts-answer',
    needs: 'member-hosts',
    title: 'Members: each host matches the cluster file',
    category: 'nodes',
    severity: 'error',
    why: "dcosctl can't back up or restore a member that it can't log in to, or whose address, port or folders have changed, or whose container is gone.",
    async ask({ inspectMembers, fetchSrvr, masters: memberNames }) {
      const messageIfHealthy = `${memberNames.length} of ${memberNames.length} are as in the cluster file`
      const wording = {
        observed: messageIfHealthy,
        expected: 'a login on every member, with sudo or as the user of the server',
        suggestion: suggest`see the whole error:  dcosctl node exec --members --sudo -- true`,
      }
      const [hosts, servers] = await Promise.all([inspectMembers(), fetchSrvr()])
      const serves = (node: string) => servers.some(answer => answer.node === node && 'value' in answer)
      // A unit has no container while it is stopped.
      const isLost = (host: MemberHostFacts): boolean =>
        isContainerLost(host.member, host) || (host.isContainerGone === true && serves(host.member.name))
      const lost = getSuccessfulAnswerValues(hosts).find(isLost)?.member
      const suggestion = lost
        ? prefixSuggestion(
            `${createContainerSuggestion}; or, if it has another name now, `,
            suggestRenewingMembers(lost),
          )
        : wording.suggestion
      return combineNodeAnswers(hosts, { ...wording, suggestion }, host => {
        if (isLost(host)) return host.whySettingsAreUnknown
        const isRuntimeSilent = host.isContainerGone === false
        return isRuntimeSilent ? notMeasuredWarning(`how its container is: ${host.whySettingsAreUnknown}`) : undefined
      })
    },
  },
  {
    ...checkDefaults,
    id: 'settings-as-in-file',
    needs: 'member-hosts',
    title: 'Members: their settings on the disk fit the cluster file',
    category: 'nodes',
    why: 'Backups follow the running servers. Restarts, upgrades and restores are refused while zoo.cfg names other members, folders or another port. A wrong myid, or a list without the other members, is an error.',
    async ask({ ctx, inspectMembers }) {
      await inspectMembers()
      const zooCfgDrift = findChangedSettings(ctx)
      const expected = 'the members, folders and port of the cluster file'
      return zooCfgDrift
        ? {
            passed: false,
            ...(zooCfgDrift.isFault && { severity: 'error' }),
            observed: zooCfgDrift.message,
            expected,
            next: zooCfgDrift.suggestions,
          }
        : passVerdict('no difference', expected)
    },
  },
  {
    ...checkDefaults,
    id: 'zookeeper-quorum',
    title: 'ZooKeeper: one leader, all others follow',
    severity: 'error',
    why: 'Without a majority of its voters, ZooKeeper answers no client. While one is out, the next failure may be too much.',
    ask: ({ runGate, masters }) => runGate({ type: 'zookeeper-quorum', masters }),
  },
  {
    ...checkDefaults,
    id: 'zookeeper-in-sync',
    title: 'ZooKeeper: all followers are in sync',
    why: 'Clients of a member that lags behind read old data.',
    async ask({ ctx, masters: members, fetchSrvr }) {
      const serving = (await fetchSrvr()).flatMap(serverAnswer => ('value' in serverAnswer ? [serverAnswer.node] : []))
      const memberStates = await pollUntil(
        catchUpTimeoutSeconds,
        () => fetchZookeeperMembers(ctx, serving),
        polledMemberStates => polledMemberStates.every(({ state }) => state !== 'behind'),
      )
      const quorumProblem = findQuorumProblem(memberStates)
      const expected = 'every member at the zxid of the leader'
      if (quorumProblem === undefined)
        return passVerdict(`${serving.length} of ${members.length} serve, and none of them lags behind`, expected)
      const { lagSuggestion, knowsAllServers } = getClusterKindAdapter(ctx)
      if (memberStates.some(({ state }) => state === 'leads'))
        return failVerdict(quorumProblem, expected, lagSuggestion)
      return serving.length === members.length && !knowsAllServers(ctx)
        ? {
            passed: false,
            unknown: true,
            severity: 'note',
            observed: "can't tell without the leader",
            expected,
            suggestion: 'name every server in the cluster file',
          }
        : unknownVerdict("can't tell: no leader answers", expected)
    },
  },
  {
    ...checkDefaults,
    id: 'number-of-voters',
    needs: 'member-hosts',
    title: 'ZooKeeper: an odd number of members votes',
    why: 'Four voters survive one failure, as three do. Two survive none. Groups and weights count as ZooKeeper counts them.',
    async ask({ ctx, fetchSrvr }) {
      await fetchSrvr()
      const voters = listZookeeperVoters(ctx)
      const criticalVoters = voters.map(({ name }) => name).filter(voterName => !hasQuorumWithout(voters, voterName))
      const voterCountText = formatCount(voters.length, 'voter')
      const wording = {
        observed: `${voterCountText}, ${countTolerableFailures(voters) || 'none'} may fail`,
        expected: '3, 5 or 7 voters',
      }
      if (voters.length === 1)
        return { ...wording, passed: false, severity: 'note', suggestion: suggestAdding(ctx, 'add two members', 2) }
      if (isPlainMajority(voters))
        return voters.length % 2 === 1
          ? { ...wording, passed: true }
          : { ...wording, passed: false, suggestion: suggestAdding(ctx, 'make one an observer, or add a member', 1) }
      if (criticalVoters.length === 0) return { ...wording, passed: true }
      return failVerdict(
        `${voterCountText}; by their groups and weights, ${formatShortList(criticalVoters)} may not fail`,
        'a quorum without any one member',
        'change the lines group.N and weight.N in zoo.cfg',
      )
    },
  },
  hostCheck({
    id: 'disk-space',
    title: 'Members: the disks have free space',
    severity: 'error',
    why: "A server stops when it can't write its log, and may not start again. This is an error below half of the limit, or without room for two snapshots and two logs, else a warning.",
    limit: { usual: 20, unit: '% free' },
    observed: allHostFacts =>
      `at least ${formatBytes(1024 * Math.min(...allHostFacts.flatMap(({ disks }) => disks.map(({ freeKib }) => freeKib)), Number.MAX_SAFE_INTEGER))} free`,
    expected: 'more room for snapshots and logs',
    suggestion: suggest`see what fills them, such as .dcosctl-restore-* in the data folders:  dcosctl disk`,
    findRemedy: allHostFacts =>
      allHostFacts.some(({ snapshotCount }) => snapshotCount > manySnapshots)
        ? suggest`delete old snapshots and logs; it shows first what it would delete:  dcosctl disk --prune`
        : undefined,
    findProblem({ disks, snapshotBytes }, minFreePercent) {
      if (disks.length < 2) return notMeasuredWarning('how full its disks are')
      const findDiskWithFreeBelow = (freeThresholdPercent: number) =>
        disks.find(
          ({ kib: totalKib, freeKib }) =>
            freeKib * 100 < totalKib * freeThresholdPercent || freeKib * 1024 < 2 * (snapshotBytes + logPreallocBytes),
        )
      const nearlyFullDisk = findDiskWithFreeBelow(minFreePercent / 2)
      const lowSpaceDisk = nearlyFullDisk ?? findDiskWithFreeBelow(minFreePercent)
      if (!lowSpaceDisk) return undefined
      const freeSpaceMessage = `${formatBytes(lowSpaceDisk.freeKib * 1024)} free on ${lowSpaceDisk.mountPoint}`
      return nearlyFullDisk ? freeSpaceMessage : { message: freeSpaceMessage, severity: 'warning' }
    },
  }),
  hostCheck({
    id: 'data-not-in-tmp',
    title: 'Members: the data is not in /tmp',
    why: "The samples of ZooKeeper and Kafka, and Debian 12's package, keep it there. A reboot or a cleaning job deletes it.",
    observed: allHostFacts => `in ${[...new Set(allHostFacts.map(({ dataDir }) => dataDir))].join(', ')}`,
    expected: 'folders that survive a reboot',
    suggestion: suggestMovingData,
    containerRemedy:
      'one member at a time: stop it, move the folder, mount it from there, and correct dataDir and dataLogDir in the cluster file',
    findProblem: ({ dataDir, dataLogDir }) => [dataDir, dataLogDir].find(isTemporaryFolder),
  }),
  hostCheck({
    id: 'data-on-volumes',
    title: 'Members: the data would outlive its container',
    severity: 'error',
    why: 'Data on no volume is gone when the container is recreated, as for each upgrade. An anonymous volume is a warning: the next container may get an empty one. So are other volumes than the cluster file has.',
    observed: allHostFacts =>
      allHostFacts.some(({ member }) => member.container)
        ? 'on named volumes or bind mounts'
        : 'no member is in a container',
    expected: 'named volumes or bind mounts',
    suggestion: 'restore the data if it is missing, and correct dataDir and dataLogDir in the cluster file',
    findRemedy: allHostFacts => allHostFacts.flatMap(facts => suggestMovingToBindMounts(facts.member, facts) ?? [])[0],
    findProblem(setup) {
      if (setup.whySettingsAreUnknown) return notMeasuredWarning('its volumes without a container')
      const [unmounted, anonymous] = [listLooseFolders(setup, 'none'), listLooseFolders(setup, 'anonymous')]
      if (unmounted.length > 0) return `no volume for ${formatFullList(unmounted)}`
      const message = anonymous.length > 0 ? `an anonymous volume for ${formatFullList(anonymous)}` : setup.movedData
      return message === undefined ? undefined : { message, severity: 'warning' }
    },
  }),
  hostCheck({
    id: 'zookeeper-purging',
    title: 'ZooKeeper: old snapshots and logs are deleted',
    why: 'By default ZooKeeper deletes nothing, until the disk is full.',
    observed: () => 'on every member',
    expected: 'autopurge, or zkCleanup.sh in cron',
    suggestion: suggest`turn it on:  dcosctl node configure --members --set autopurge.purgeInterval=1 --reason '…'`,
    containerRemedy:
      "set autopurge.purgeInterval=1 in the zoo.cfg that you mount, or by your image's variable for it, and recreate the containers",
    findProblem: ({ settings: zooCfg, isPurgedByCron, snapshotCount, whySettingsAreUnknown }) =>
      isPurgedByCron || hasAutopurge(zooCfg)
        ? undefined
        : whySettingsAreUnknown
          ? notMeasuredWarning('its settings without a container')
          : `never purged${snapshotCount > 10 ? ` (${snapshotCount} snapshots)` : ''}`,
  }),
  hostCheck({
    id: 'clock-in-sync',
    title: 'Members: their clocks agree',
    why: "Znodes get their times from the leader's clock. After an election, TTL znodes and `restore --at TIME` go by another one.",
    limit: { usual: 1000, unit: 'ms' },
    observed: () => 'none is ahead of the others',
    expected: 'clocks that NTP keeps in sync',
    suggestion: suggest`see which is right:  dcosctl node exec --members -- timedatectl`,
    findProblem({ clockSkewMs: skewRangeMs }, maxSkewMs, allHostFacts) {
      const clockAheadMs = skewRangeMs.min - Math.min(...allHostFacts.map(hostFacts => hostFacts.clockSkewMs.max))
      if (Number.isNaN(clockAheadMs)) return notMeasuredWarning('what time it is')
      return clockAheadMs > maxSkewMs ? `${(clockAheadMs / 1000).toFixed(1)} s ahead of another member` : undefined
    },
  }),
  hostCheck({
    id: 'zookeeper-unit',
    title: 'Members: a restore can stop and start ZooKeeper',
    why: "A server that somebody started by hand can't be stopped through its unit.",
    observed: allHostFacts => [...new Set(allHostFacts.map(({ member }) => getServerManager(member).label))].join(', '),
    expected: 'servers that run as the cluster file says',
    suggestion: 'start it through a systemd unit, and name that in the cluster file',
    containerRemedy: 'change the container, or the `unit` of its member in the cluster file',
    findProblem: ({ member: memberConfig, stopObstacle, otherUser, whySettingsAreUnknown }) =>
      stopObstacle ??
      (whySettingsAreUnknown && !memberConfig.unit ? notMeasuredWarning('without a container') : undefined) ??
      (otherUser && `ZooKeeper runs as ${otherUser}, not as ${memberConfig.runAs}`),
  }),
  hostCheck({
    id: 'data-folders',
    title: 'Members: a restore can replace the data',
    why: 'A restore renames version-2 within its folder. As root, dcosctl writes below no folder that others can write to; that can stop backups too.',
    observed: () => 'a restore can replace them',
    expected: 'folders in which a restore can work',
    suggestion: 'change the folders before you need a restore',
    findProblem({ badFolder: folderProblem, privatePath, isContainerGone }) {
      if (isContainerGone && folderProblem) return notMeasuredWarning('its folders without a container')
      return privatePath === undefined ? folderProblem : describePrivatePath(privatePath)
    },
  }),
  serverCheck({
    id: 'zookeeper-znodes',
    title: 'ZooKeeper: there are not too many znodes',
    why: 'All znodes are held in memory, and written into every snapshot.',
    limit: { usual: 1_000_000, unit: 'znodes' },
    observed: allServerStats => `${Math.max(...allServerStats.map(({ znodes = 0 }) => znodes))} znodes`,
    expected: 'fewer znodes',
    suggestion: findLargeZnodesSuggestion,
    findProblem({ znodes }, maxZnodes) {
      if (znodes === undefined) return notMeasuredWarning('how many there are')
      return znodes > maxZnodes ? `${znodes} znodes` : undefined
    },
  }),
  hostCheck({
    id: 'zookeeper-size',
    title: 'ZooKeeper: its snapshots are not too large',
    why: 'A member that starts has initLimit ticks to get and load a whole snapshot. If that is too short, it never joins.',
    limit: { usual: 1024, unit: 'MB' },
    observed: allHostFacts =>
      allHostFacts.some(({ snapshotCount }) => snapshotCount > 0)
        ? `snapshots of ${formatBytes(Math.max(...allHostFacts.map(memberFacts => memberFacts.snapshotBytes)))}`
        : 'no snapshot yet',
    expected: 'less data',
    suggestion: findLargeZnodesSuggestion,
    findProblem: ({ snapshotBytes }, maxSnapshotMb) =>
      snapshotBytes > maxSnapshotMb * 1024 * 1024 ? `a snapshot of ${formatBytes(snapshotBytes)}` : undefined,
  }),
  serverCheck({
    id: 'zookeeper-release',
    title: 'ZooKeeper: its release is not known to lose data',
    why: "Some releases lose committed writes. dcosctl backs them up and restores them all the same. It can't see fixes that a distribution has added. A release that is newer than dcosctl's list is a note.",
    source: 'https://zookeeper.apache.org/releases.html',
    observed: allServerStats => [...new Set(allServerStats.map(({ version }) => version))].join(', '),
    expected: 'a release that is known, and has the fix',
    suggestion: 'take a backup, then upgrade one member at a time, the leader last',
    findRemedy(allServerStats) {
      const versions = allServerStats.flatMap(({ version }) => version ?? [])
      if (versions.some(describeKnownDataLossBug) || !versions.some(isNewerThanReleaseList)) return undefined
      return 'update dcosctl before you change the ensemble; backups and restores go on as before'
    },
    findProblem({ version }) {
      if (version === undefined) return notMeasuredWarning('its version')
      const untested = describeUntestedRelease(version, Date.now())
      return untested === undefined ? describeKnownDataLossBug(version) : { message: untested, severity: 'note' }
    },
  }),
]

const { isBasic: _, ...oneRelease } = perMemberCheck(({ findMixedReleases }) => findMixedReleases())({
  id: 'one-release',
  title: 'ZooKeeper: one release is on its class path',
  why: 'An archive that is unpacked over an installation leaves the old jars. Their names then decide which release runs, also after you go back.',
  observed: () => 'on every member that runs',
  expected: 'the jars of one release',
  suggestion: removeOtherReleaseAdvice,
  findProblem: mixedReleasesText => mixedReleasesText,
})
export const oneReleaseHealthCheck: HealthCheck = oneRelease
