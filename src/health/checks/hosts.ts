// Health checks for the nodes' hosts: clock, memory, disks, and errors in the systemd journal.

import { type NodeCheckProblem, notMeasuredWarning } from '../../base/findings.ts'
import { suggest } from '../../base/text/suggestion.ts'
import type { HostFacts } from '../../cluster/dcos/host-facts.ts'
import { findClockSyncProblem, findLowDiskSpaceProblem, freeDiskSpaceLimit } from '../../cluster/dcos/host-problems.ts'
import { dcosDataDir, zookeeperTransactionsDir } from '../../cluster/dcos/service-data.ts'
import { buildNodeLogsCommand } from '../../cluster/dcos/units.ts'
import type { NodeName } from '../../plan/types.ts'
import { evaluateRespondingNodes } from '../checklist/combine-answers.ts'
import type { HealthCheck } from '../checklist/health-check.ts'
import {
  defineMasterAndAgentHostCheck,
  defineMasterHostCheck,
  runLoginCheckSuggestion,
} from '../checklist/host-checks.ts'

const requirementsUrl = 'https://docs.d2iq.com/mesosphere/dcos/2.2/installing/production/system-requirements/'
const bunChecksUrl = 'https://github.com/mesosphere/bun/blob/master/checks/search_checks.yaml'
const zookeeperAdminUrl = 'https://zookeeper.apache.org/doc/current/zookeeperAdmin.html'

/**
 * Reports a problem if the journal has more than `maxEntryCount` matching entries.
 * @param journalEntryCount undefined if the journal could not be read to its end
 */
const checkJournalCount = (
  journalEntryCount: number | undefined,
  maxEntryCount: number,
  describeCount: (count: number) => string,
): NodeCheckProblem => {
  if (journalEntryCount === undefined) return notMeasuredWarning('what is in its journal')
  return journalEntryCount > maxEntryCount ? `${describeCount(journalEntryCount)} in 24 hours` : undefined
}

export const hostHealthChecks: readonly HealthCheck[] = [
  defineMasterAndAgentHostCheck({
    id: 'clock-in-sync',
    title: 'Nodes: clocks are in sync',
    category: 'nodes',
    severity: 'error',
    why: "Certificates, logins and the IAM database depend on the time. CockroachDB stops when the masters' clocks drift apart. DC/OS' own check, if the cluster has it, also fails at more than 100 ms. With `check_time: false` in config.yaml, this is only a warning.",
    source: 'https://github.com/dcos/node-checks',
    okText: 'in sync on every node',
    expected: 'a clock that NTP keeps in sync',
    suggestion: suggest`see why on that node:  timedatectl`,
    findProblem: findClockSyncProblem,
  }),
  defineMasterHostCheck({
    id: 'no-swapping',
    title: 'Masters: ZooKeeper and Mesos are not swapped out',
    category: 'masters',
    severity: 'warning',
    why: 'A server that is swapped out answers so slowly that its clients lose their sessions.',
    source: `${zookeeperAdminUrl}#sc_commonProblems`,
    okText: 'neither is swapped out',
    expected: 'neither of them in swap space',
    suggestion: suggest`free memory on that master, then switch swap off:  sudo swapoff -a`,
    findProblem({ swappedKib: serversSwappedKib }) {
      if (serversSwappedKib === undefined) return notMeasuredWarning('what is swapped out')
      return serversSwappedKib > 0 ? `${Math.ceil(serversSwappedKib / 1024)} MB swapped out` : undefined
    },
  }),
  defineMasterAndAgentHostCheck({
    id: freeDiskSpaceLimit.id,
    title: 'Nodes: the disks have free space',
    category: 'nodes',
    severity: 'error',
    why: 'ZooKeeper, Mesos, Docker and the journal write all the time. They stop when a disk is full, and an upgrade needs room for new packages. This is an error below half of the limit, or if ZooKeeper has less than 2 GB left, else a warning.',
    source: `${requirementsUrl} (our own limit)`,
    limit: { usual: freeDiskSpaceLimit.usual, unit: '% free' },
    okText: 'enough on every file system',
    expected: 'more free space for DC/OS, its packages, logs and containers',
    suggestion: suggest`see what fills it:  dcosctl disk`,
    findProblem: findLowDiskSpaceProblem,
  }),
  defineMasterHostCheck({
    id: 'zookeeper-own-disk',
    title: 'ZooKeeper: its data is on a separate disk',
    category: 'zookeeper',
    severity: 'note',
    why: 'ZooKeeper waits for the disk at every change. If logs and packages are on the same disk, it also waits for them.',
    source: requirementsUrl,
    okText: 'on a separate disk on every master',
    expected: `${dcosDataDir} on a file system of its own`,
    suggestion: `mount a fast disk at ${dcosDataDir}, one master at a time`,
    findProblem({ disks }) {
      const zookeeperMount = disks.find(({ folder }) => folder === zookeeperTransactionsDir)?.mount
      if (zookeeperMount === undefined) return "can't tell where its data is"
      return zookeeperMount === '/' ? 'its data is on /' : undefined
    },
  }),
  defineMasterHostCheck({
    id: 'zookeeper-slow-disk',
    title: 'ZooKeeper: writes to its log are fast',
    category: 'zookeeper',
    severity: 'warning',
    why: 'While ZooKeeper writes to its log, every client waits. Writes that take more than a second are counted here.',
    source: bunChecksUrl,
    limit: { usual: 1, unit: 'slow writes in 24 hours' },
    okText: 'no master had more than the limit',
    expected: 'a disk that keeps up',
    suggestion: suggest`see when, and what else wrote then:  ${buildNodeLogsCommand('zookeeper')} --since 24h | grep fsync-ing`,
    findProblem: ({ slowFsyncs }, maxCount) => checkJournalCount(slowFsyncs, maxCount, count => `${count} slow writes`),
  }),
  defineMasterHostCheck({
    id: 'zookeeper-too-large',
    title: 'ZooKeeper: no request is too large',
    category: 'zookeeper',
    severity: 'error',
    why: 'ZooKeeper disconnects clients that send or request more than 1 MB at once. If that is Marathon, it keeps losing its leadership.',
    source: bunChecksUrl,
    okText: 'none refused in the last 24 hours',
    expected: 'no request above jute.maxbuffer (1 MB)',
    suggestion: suggest`find the large znode:  dcosctl inspect zookeeper FILE --stats`,
    findProblem: ({ lenErrorCount }) => checkJournalCount(lenErrorCount, 0, requestCount => `${requestCount} refused`),
  }),
  defineMasterAndAgentHostCheck({
    id: 'out-of-memory',
    title: 'Nodes: no process was killed for lack of memory',
    category: 'nodes',
    severity: 'warning',
    why: 'When memory runs out, the kernel kills the process that uses most of it. On a master that is ZooKeeper, Mesos or Marathon. On an agent it is a task, often one whose own limit is too low.',
    source: bunChecksUrl,
    okText: 'none in the last 24 hours',
    expected: 'enough memory for all',
    suggestion: suggest`see what was killed, on that node:  journalctl -k | grep -A 30 'invoked oom-killer'`,
    findProblem: ({ oomKillCount }) => checkJournalCount(oomKillCount, 0, killedCount => `${killedCount} killed`),
  }),
  defineMasterAndAgentHostCheck({
    id: 'kernel-healthy',
    title: 'Nodes: the kernel reports no problems',
    category: 'nodes',
    severity: 'warning',
    why: 'A process that is blocked for minutes waits for a disk or network file system that does not answer. On old EL7 kernels, Docker uses up kernel memory until no container can start.',
    source: bunChecksUrl,
    okText: 'nothing in the last 24 hours',
    expected: 'no blocked processes, and enough kernel memory',
    suggestion: suggest`see which, on that node:  journalctl -k | grep -e 'blocked for more' -e SLUB`,
    findProblem({ hungTasks: hungCount, kernelAllocFailures }) {
      const memoryProblem = checkJournalCount(kernelAllocFailures, 0, () => 'out of kernel memory')
      return checkJournalCount(hungCount, 0, count => `processes blocked for minutes, ${count} times`) ?? memoryProblem
    },
  }),
]

/** Checks the latency between masters. Masters that don't answer are skipped: another check reports them. */
export const masterLatencyHealthCheck: HealthCheck = {
  id: 'masters-close',
  title: 'Masters: the network between them is fast',
  category: 'masters',
  severity: 'warning',
  why: 'Every change waits until a majority of the masters has it. Put masters in different racks or zones, but not in different regions.',
  source: `${requirementsUrl} (our own limit)`,
  limit: { usual: 10, unit: 'ms there and back' },
  async ask({ inspectMasters, ctx }, maxRoundTripMs) {
    const masterHostAnswers = await inspectMasters()
    const liveMasterNames = masterHostAnswers.flatMap(hostAnswer => ('value' in hostAnswer ? [hostAnswer.node] : []))
    const findLatencyProblem = ({ rttMsByMaster }: HostFacts, masterName: NodeName): NodeCheckProblem => {
      const peerLatencies = liveMasterNames
        .filter(peerMasterName => peerMasterName !== masterName)
        .map(peerName => ({ other: peerName, rttMs: rttMsByMaster[ctx.nodes.get(peerName)?.address ?? peerName] }))
      const slowLinks = peerLatencies.filter(({ rttMs }) => rttMs !== undefined && rttMs > maxRoundTripMs)
      if (slowLinks.length > 0) return slowLinks.map(({ other, rttMs }) => `${rttMs} ms to ${other}`).join(', ')
      const unmeasuredLinks = peerLatencies.filter(({ rttMs }) => rttMs === undefined)
      return unmeasuredLinks.length > 0
        ? notMeasuredWarning(`how far ${unmeasuredLinks.map(({ other }) => other).join(' and ')} is`)
        : undefined
    }
    const wording = {
      observed: 'all answer each other in time',
      expected: `at most ${maxRoundTripMs} ms between any two masters`,
      suggestion: 'look for a slow connection, a firewall or an overloaded host between them',
    }
    return evaluateRespondingNodes(masterHostAnswers, wording, runLoginCheckSuggestion, findLatencyProblem)
  },
}
