// A cluster as the health checks observe it: healthy until a test says otherwise. Nothing in it is a real service.

import type { MarathonAppStatus } from '../../../src/clients/marathon/marathon.ts'
import type { MesosAgentSummary } from '../../../src/clients/mesos/cluster-summary.ts'
import { parseMntr } from '../../../src/clients/zookeeper/session/four-letter.ts'
import type { HostFacts } from '../../../src/cluster/dcos/host-facts.ts'
import { zookeeperTransactionsDir } from '../../../src/cluster/dcos/service-data.ts'
import type { HealthCheckDataSource } from '../../../src/health/checklist/health-check-data.ts'
import type { Manifest } from '../../../src/store/manifest.ts'
import { fakeContext } from '../../utils/fake-world.ts'
import { contentOf } from '../store/content-of.ts'
import { assessed } from '../store/list-backups.ts'

/** What a test says of the cluster: answers of real servers, shortened. */
export interface Seen extends Pick<HealthCheckDataSource, 'masters' | 'past'> {
  readonly apps: AnswerOf<'fetchApps'>
  readonly deployments: AnswerOf<'getDeployments'>
  readonly queued: AnswerOf<'fetchQueue'>
  readonly sdkServices: AnswerOf<'fetchSdkServices'>
  readonly rolesInUse: AnswerOf<'fetchRoles'>
  readonly mastersOpenWithoutLogin: AnswerOf<'findOpenMasters'>
  readonly storeSafety: AnswerOf<'assessStore'>
  readonly damagedBackups: AnswerOf<'findDamagedBackups'>
  readonly stores: AnswerOf<'getStores'>
  readonly nightly: AnswerOf<'getSchedule'>
  readonly wrongOverlayOn?: string
  readonly mntr: Readonly<Record<string, string | number>>
  readonly metrics: Readonly<Record<string, number>>
  readonly flags: Readonly<Record<string, string>>
  readonly host: HostFacts
  readonly hostTrouble?: string
  readonly stepProblem?: string
  /** Versions of Docker, a master each. */
  readonly dockers?: readonly string[]
  readonly agents: readonly MesosAgentSummary[]
  readonly lostFrameworks: readonly string[]
  readonly bootProblem?: string
  readonly certificate: Date | string
  readonly backup: Manifest | undefined
}
type AnswerOf<K extends keyof HealthCheckDataSource> = HealthCheckDataSource[K] extends (
  ...args: never[]
) => Promise<infer Answer>
  ? Answer
  : never

const now = Date.parse('2026-11-20T03:00:00Z')
export const ago = (minutes: number): Date => new Date(now - minutes * 60_000)
export const inDays = (days: number): Date => new Date(now + days * 86_400_000)

export const agent = (hostname: string, cpus: number): MesosAgentSummary => ({
  hostname,
  attributeNames: ['rack'],
  isDeactivated: false,
  total: { cpus: 4, mem: 15_360, disk: 100_000 },
  usage: { cpus, mem: 512, disk: 0 },
  reserved: { slave_public: { cpus: 3, mem: 15_000, disk: 0 }, kafka: { cpus: 1, mem: 2048, disk: 0 } },
})

export const app = (more: Partial<MarathonAppStatus> = {}): MarathonAppStatus => ({
  id: '/web',
  instances: 3,
  tasksRunning: 3,
  tasksUnhealthy: 0,
  images: ['registry.example/web:1.2.3'],
  ...more,
})

export const disk = { totalKib: 100_000_000, freeKib: 40_000_000 }

export const object = (name: string, kind: string, facts = {}) => ({
  name,
  bytes: 1,
  sha256: '0'.repeat(64),
  plainBytes: 1,
  plainSha256: '0'.repeat(64),
  level: 'stored' as const,
  content: contentOf(kind, facts),
})

export const manifestOf = (more: Partial<Manifest> = {}, apps = 12): Manifest => ({
  format: 'dcosctl-backup',
  version: 1,
  backup: '2026-11-20T020000Z-7f3a',
  dcosctl: '0.1.0',
  host: 'control',
  cluster: { name: 'orchard', id: 'aa11bb22' },
  started: '2026-11-20T02:00:00Z',
  finished: '2026-11-20T02:01:00Z',
  way: 'files',
  encryption: 'age',
  levels: { decoded: true, stored: true },
  objects: [
    object('zookeeper/m2.tar.zst', 'zookeeper-files', {
      znodesInSnapshot: 4000,
      largestZnode: { path: '/marathon/state/group/1/root', bytes: 61_440 },
      longestChildList: { path: '/marathon/state/instance', bytes: 9000 },
    }),
    object('mesos/m2.tar.zst', 'replicated-logs'),
    object('marathon/groups.json.zst', 'marathon-groups', { apps }),
  ],
  absent: [{ what: 'etcd', why: 'this cluster has none (there is no dcos-etcdctl)', kind: 'not-needed' }],
  sums: '0'.repeat(64),
  ...more,
})

export const healthy: Seen = {
  masters: ['m1', 'm2', 'm3', 'm4', 'm5'],
  mntr: {
    zk_version: '3.4.14-4c25d48',
    zk_server_state: 'leader',
    zk_avg_latency: 1,
    zk_max_latency: 40,
    zk_min_latency: 0,
    zk_outstanding_requests: 0,
    zk_znode_count: 4211,
    zk_approximate_data_size: 812_331,
    zk_open_file_descriptor_count: 60,
    zk_max_file_descriptor_count: 4096,
    zk_synced_followers: 4,
    zk_pending_syncs: 0,
    zk_watch_count: 300,
    zk_num_alive_connections: 40,
  },
  metrics: {
    'master/elected': 1,
    'master/uptime_secs': 86_400,
    'master/tasks_failed': 12,
    'master/tasks_lost': 0,
    'master/slaves_connected': 60,
    'master/slaves_disconnected': 0,
    'master/slaves_unreachable': 0,
    'overlay/master/log/recovered': 1,
  },
  flags: { quorum: '3', authenticate_http_readwrite: 'true', authorizers: 'com_mesosphere_dcos_SecurityAuthorizer' },
  host: {
    interruptedPackageSwap: undefined,
    scheduledReboots: [],
    systemd: 219,
    clock: { isInSync: true, text: 'in sync' },
    osReleaseId: 'centos',
    memoryKib: 16 * 1024 * 1024,
    swappedKib: 0,
    version: '2.1.1',
    noexec: [],
    hasIpset: true,
    lacksNeededIpv6: false,
    hasIpv6: true,
    kernel: '3.10.0-1160.el7.x86_64',
    mode: 'strict',
    mesosStarts: 0,
    slowFsyncs: 0,
    lenErrorCount: 0,
    oomKillCount: 0,
    hungTasks: 0,
    kernelAllocFailures: 0,
    disks: [
      { folder: '/', mount: '/', ...disk },
      { folder: zookeeperTransactionsDir, mount: '/var/lib/dcos', ...disk },
    ],
    caCertificates: [{ subject: 'CN=DC/OS', expiresAt: inDays(3000) }],
    hasDefaultPassword: false,
    autoUpdaters: [],
    unwantedUnits: [],
    docker: '19.03.13',
    isDockerHeld: true,
    isDockerResponsive: true,
    readable: [],
    iamRanges: 0,
    rttMsByMaster: Object.fromEntries([11, 12, 13, 14, 15].map(last => [`127.0.0.${last}`, 0.31])),
    starts: { 'dcos-marathon': { last: 9_000_000, restarts: 4 } },
  },
  agents: [agent('127.0.0.21', 1), agent('127.0.0.22', 2), agent('127.0.0.23', 1)],
  lostFrameworks: [],
  rolesInUse: new Set(['kafka']),
  certificate: inDays(400),
  apps: [app()],
  deployments: [],
  queued: [{ appId: '/new', since: ago(1), waits: 'for-offers' }],
  sdkServices: [],
  backup: manifestOf(),
  damagedBackups: [],
  storeSafety: { observed: 's3://backups keeps versions of what is deleted' },
  stores: [{ name: 'main', newest: null, problem: null }],
  nightly: { cron: '0 2 * * *', problems: [] },
  mastersOpenWithoutLogin: [],
  past: [],
}

export function observed(seen: Seen): HealthCheckDataSource {
  const { masters, mntr, metrics, flags, host, hostTrouble, agents, lostFrameworks, certificate, backup } = seen
  const text = Object.entries(mntr).map(([key, value]) => `${key}\t${value}\n`)
  const ofEach = <T>(value: T) => masters.map(node => ({ node, value }))
  const hostsOf = (nodes: readonly string[]) =>
    nodes.map((node, at) =>
      hostTrouble === undefined
        ? { node, value: { ...host, docker: seen.dockers?.[at] ?? host.docker } }
        : { node, trouble: hostTrouble },
    )
  return {
    ctx: fakeContext({ masters: 5 }).ctx,
    masters,
    survey: new Map(),
    fetchSrvr: async () =>
      ofEach({ mode: 'follower', zxid: 1n, version: '3.4.14', znodes: Number(mntr.zk_znode_count) }),
    getLockHolder: async () => undefined,
    inspectMembers: async () => [],
    fetchMntr: async () => ofEach(parseMntr(text.join(''))),
    fetchMetrics: async () => ofEach(metrics),
    compareOverlay: async () => ({
      passed: !seen.wrongOverlayOn,
      observed: 'subnets',
      expected: 'its own',
      isComplete: true,
      ...(seen.wrongOverlayOn && { node: seen.wrongOverlayOn }),
    }),
    fetchFlags: async () => flags,
    fetchSummary: async () => ({
      agents,
      frameworks: lostFrameworks.map(name => ({ id: name, name, canLaunchTasks: false, runningTasks: 0 })),
    }),
    fetchRoles: async () => seen.rolesInUse,
    inspectMasters: async () => hostsOf(masters),
    getElection: () => Promise.reject(new Error('elections have tests of their own')),
    inspectNodes: async () => ({
      silentAgents: [],
      hosts: hostsOf([...masters, ...agents.map(({ hostname }) => hostname)]),
    }),
    findStepProblems: async () => ({ silentAgents: [], problems: ofEach(seen.stepProblem) }),
    inspectBoots: async () => ({
      silentAgents: [],
      hosts: ofEach({
        problem: seen.bootProblem === undefined ? undefined : { message: seen.bootProblem, suggestion: 'enable it' },
        warning: undefined,
      }),
      sampleNote: undefined,
    }),
    getCertExpiries: async () => ofEach(certificate),
    fetchApps: async () => seen.apps,
    getDeployments: async () => seen.deployments,
    fetchQueue: async () => seen.queued,
    fetchSdkServices: async () => seen.sdkServices,
    getNewestBackup: async () => backup && assessed(backup),
    getNormalSizes: () => Promise.reject(new Error('losses have tests of their own')),
    getVerifiedBackups: () => Promise.reject(new Error('so has backup-opened')),
    findDamagedBackups: async () => seen.damagedBackups,
    getStores: async () => seen.stores,
    getSchedule: async () => seen.nightly,
    findUndeleteHint: async () => undefined,
    assessStore: async () => seen.storeSafety,
    findOpenMasters: async () => seen.mastersOpenWithoutLogin,
    now,
    past: seen.past,
    periodSeconds: 86_400,
    runGate: async check => {
      if (check.type === 'agents-registered') return { passed: false, observed: 'a2 not active', expected: '3 active' }
      if (check.type !== 'backup-fresh') throw new Error('gates have tests of their own')
      const known = { observed: backup?.backup ?? 'no backup', expected: `a backup at most ${check.atMost} s old` }
      return backup
        ? { passed: true, ...known }
        : { passed: false, ...known, suggestion: 'take a backup:  dcosctl backup' }
    },
  }
}
