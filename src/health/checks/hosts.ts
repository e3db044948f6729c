// Health checks for the nodes' hosts: clock, memory, disks, and errors in the systemd journal.

import { type Complaint, notMeasured } from '../../base/complaint.ts'
import { complainOfClock, complainOfDisks, freeSpace } from '../../cluster/dcos/host-complaints.ts'
import type { NodeHost } from '../../cluster/dcos/node-host.ts'
import { dcosData, zookeeperTransactions } from '../../cluster/dcos/service-data.ts'
import { logsOf } from '../../cluster/dcos/units.ts'
import type { NodeName } from '../../plan/types.ts'
import { onAnswering } from '../answers.ts'
import type { HealthCheck } from '../health-check.ts'
import { askWhy, onAllNodes, onMasters } from '../on-hosts.ts'

const requirements = 'https://docs.d2iq.com/mesosphere/dcos/2.2/installing/production/system-requirements/'
const bun = 'https://github.com/mesosphere/bun/blob/master/checks/search_checks.yaml'
const administration = 'https://zookeeper.apache.org/doc/current/zookeeperAdmin.html'

/**
 * Reports a problem if the journal has more than `atMost` matching entries.
 * @param found undefined if the journal could not be read to its end
 */
const inJournal = (found: number | undefined, atMost: number, says: (found: number) => string): Complaint => {
  if (found === undefined) return notMeasured('what is in its journal')
  return found > atMost ? `${says(found)} in 24 hours` : undefined
}

export const hostChecks: readonly HealthCheck[] = [
  onAllNodes({
    id: 'clock-in-sync',
    title: 'Nodes: clocks are in sync',
    category: 'nodes',
    severity: 'error',
    why: "Certificates, logins and the IAM database depend on the time. CockroachDB stops when the masters' clocks drift apart. DC/OS' own check, if the cluster has it, also fails at more than 100 ms.",
    source: 'https://github.com/dcos/dcos-checks',
    saw: 'in sync on every node',
    wanted: 'a clock that NTP keeps in sync',
    remedy: 'see why on that node:  timedatectl',
    complaint: complainOfClock,
  }),
  onMasters({
    id: 'no-swapping',
    title: 'Masters: ZooKeeper and Mesos are not swapped out',
    category: 'masters',
    severity: 'warning',
    why: 'A server that is swapped out answers so slowly that its clients lose their sessions.',
    source: `${administration}#sc_commonProblems`,
    saw: 'neither is swapped out',
    wanted: 'neither of them in swap space',
    remedy: 'free memory on that master, then switch swap off:  sudo swapoff -a',
    complaint({ swappedKib }) {
      if (swappedKib === undefined) return notMeasured('what is swapped out')
      return swappedKib > 0 ? `${Math.ceil(swappedKib / 1024)} MB swapped out` : undefined
    },
  }),
  onAllNodes({
    id: freeSpace.id,
    title: 'Nodes: the disks have free space',
    category: 'nodes',
    severity: 'error',
    why: 'ZooKeeper, Mesos, Docker and the journal write all the time. They stop when a disk is full, and an upgrade needs room for new packages. This is an error below half of the limit, or if ZooKeeper has less than 2 GB left, else a warning.',
    source: `${requirements} (our own limit)`,
    limit: { usual: freeSpace.usual, unit: '% free' },
    saw: 'enough on every file system',
    wanted: 'more free space for DC/OS, its packages, logs and containers',
    remedy: 'see what fills it:  dcosctl disk',
    complaint: complainOfDisks,
  }),
  onMasters({
    id: 'zookeeper-own-disk',
    title: 'ZooKeeper: its data is on a separate disk',
    category: 'zookeeper',
    severity: 'note',
    why: 'ZooKeeper waits for the disk at every change. If logs and packages are on the same disk, it also waits for them.',
    source: requirements,
    saw: 'on a separate disk on every master',
    wanted: `${dcosData} on a file system of its own`,
    remedy: `mount a fast disk at ${dcosData}, one master at a time`,
    complaint({ disks }) {
      const mount = disks.find(({ folder }) => folder === zookeeperTransactions)?.mount
      if (mount === undefined) return "can't tell where its data is"
      return mount === '/' ? 'its data is on /' : undefined
    },
  }),
  onMasters({
    id: 'zookeeper-slow-disk',
    title: 'ZooKeeper: writes to its log are fast',
    category: 'zookeeper',
    severity: 'warning',
    why: 'While ZooKeeper writes to its log, every client waits. Writes that take more than a second are counted here.',
    source: bun,
    limit: { usual: 1, unit: 'slow writes in 24 hours' },
    saw: 'no master had more than the limit',
    wanted: 'a disk that keeps up',
    remedy: `see when, and what else wrote then:  ${logsOf('zookeeper')} --since 24h | grep fsync-ing`,
    complaint: ({ slowSyncs }, limit) => inJournal(slowSyncs, limit, found => `${found} slow writes`),
  }),
  onMasters({
    id: 'zookeeper-too-large',
    title: 'ZooKeeper: no request is too large',
    category: 'zookeeper',
    severity: 'error',
    why: 'ZooKeeper disconnects clients that send or request more than 1 MB at once. If that is Marathon, it keeps losing its leadership.',
    source: bun,
    saw: 'none refused in the last 24 hours',
    wanted: 'no request above jute.maxbuffer (1 MB)',
    remedy: 'find the large znode:  dcosctl inspect zookeeper FILE --stats',
    complaint: ({ tooLarge }) => inJournal(tooLarge, 0, found => `${found} refused`),
  }),
  onAllNodes({
    id: 'out-of-memory',
    title: 'Nodes: no process was killed for lack of memory',
    category: 'nodes',
    severity: 'warning',
    why: 'When memory runs out, the kernel kills the process that uses most of it. On a master that is ZooKeeper, Mesos or Marathon. On an agent it is a task, often one whose own limit is too low.',
    source: bun,
    saw: 'none in the last 24 hours',
    wanted: 'enough memory for all',
    remedy: "see what was killed, on that node:  journalctl -k | grep -A 30 'invoked oom-killer'",
    complaint: ({ outOfMemory }) => inJournal(outOfMemory, 0, found => `${found} killed`),
  }),
  onAllNodes({
    id: 'kernel-healthy',
    title: 'Nodes: the kernel reports no problems',
    category: 'nodes',
    severity: 'warning',
    why: 'A process that is blocked for minutes waits for a disk or network file system that does not answer. On old EL7 kernels, Docker uses up kernel memory until no container can start.',
    source: bun,
    saw: 'nothing in the last 24 hours',
    wanted: 'no blocked processes, and enough kernel memory',
    remedy: "see which, on that node:  journalctl -k | grep -e 'blocked for more' -e SLUB",
    complaint({ blocked, kernelMemory }) {
      const slub = inJournal(kernelMemory, 0, () => 'out of kernel memory')
      return inJournal(blocked, 0, found => `processes blocked for minutes, ${found} times`) ?? slub
    },
  }),
]

/** Checks the latency between masters. Masters that don't answer are skipped: another check reports them. */
export const mastersClose: HealthCheck = {
  id: 'masters-close',
  title: 'Masters: the network between them is fast',
  category: 'masters',
  severity: 'warning',
  why: 'Every change waits until a majority of the masters has it. Put masters in different racks or zones, but not in different regions.',
  source: `${requirements} (our own limit)`,
  limit: { usual: 10, unit: 'ms there and back' },
  async ask({ masterHosts, world }, limit) {
    const answers = await masterHosts()
    const there = answers.flatMap(answer => ('value' in answer ? [answer.node] : []))
    const complaint = ({ trips }: NodeHost, node: NodeName): Complaint => {
      const ways = there
        .filter(other => other !== node)
        .map(other => ({ other, ms: trips[world.nodes.get(other)?.address ?? other] }))
      const far = ways.filter(({ ms }) => ms !== undefined && ms > limit)
      if (far.length > 0) return far.map(({ other, ms }) => `${ms} ms to ${other}`).join(', ')
      const unknown = ways.filter(({ ms }) => ms === undefined)
      return unknown.length > 0
        ? notMeasured(`how far ${unknown.map(({ other }) => other).join(' and ')} is`)
        : undefined
    }
    const words = {
      saw: 'all answer each other in time',
      wanted: `at most ${limit} ms between any two masters`,
      remedy: 'look for a slow connection, a firewall or an overloaded host between them',
    }
    return onAnswering(answers, words, askWhy, complaint)
  },
}
