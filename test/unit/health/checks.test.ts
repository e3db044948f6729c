// Each check of the production checklist passes on a healthy cluster, and fails on what it is for.
import { describe, expect, test, vi } from 'vitest'
import { type HostFacts, parseHostFacts } from '../../../src/cluster/dcos/host-facts.ts'
import { zookeeperTransactionsDir } from '../../../src/cluster/dcos/service-data.ts'
import type { MetricsReading } from '../../../src/health/checklist/history.ts'
import { getHealthChecksForClusterKind } from '../../../src/health/checks/index.ts'
import { agent, ago, app, disk, healthy, inDays, manifestOf, object, observed, type Seen } from './seen-cluster.ts'

const host = (more: Partial<HostFacts>): Partial<Seen> => ({ host: { ...healthy.host, ...more } })
const metric = (more: Seen['metrics']): Partial<Seen> => ({ metrics: { ...healthy.metrics, ...more } })
const mntr = (more: Seen['mntr']): Partial<Seen> => ({ mntr: { ...healthy.mntr, ...more } })

const reading = (hours: number, more: Partial<MetricsReading> = {}): MetricsReading => ({
  at: ago(hours * 60).toISOString(),
  leader: { master: 'm1', seconds: 86_400 - hours * 3600, failed: 10, lost: 0, removed: 0, returned: 0 },
  zookeeper: { znodes: 4000, bytes: 800_000, clients: 200, watches: 1500 },
  starts: { 'm1 dcos-marathon': { last: 9_000_000, restarts: 4 } },
  ...more,
})

const away = (agents: number): MetricsReading => {
  const { leader, ...rest } = reading(2)
  return { ...rest, leader: leader && { ...leader, away: agents } }
}

const withZnodeOf = (kib: number) =>
  manifestOf({
    objects: [object('zookeeper/m2.tar.zst', 'zookeeper-files', { largestZnode: { path: '/a', bytes: kib * 1024 } })],
  })

const withChildListOf = (bytes: number, kind: 'zookeeper-files' | 'zookeeper-znodes', dataBytes = 1) => {
  const sizes = { largestZnode: { path: '/a', bytes: dataBytes }, longestChildList: { path: '/queue', bytes } }
  return manifestOf({ objects: [object('zookeeper/m2.tar.zst', kind, sizes)] })
}

/** For each check, what makes it fail. */
const broken: Readonly<Record<string, Partial<Seen>>> = {
  'number-of-masters': { masters: ['m1', 'm2', 'm3', 'm4'] },
  'hosts-answer': { hostTrouble: 'sudo wants a password' },
  'steps-run': { stepProblem: 'systemctl show ended with exit 1' },
  'clock-in-sync': host({ clock: { isInSync: false, text: 'off by 212 ms' } }),
  'no-swapping': host({ swappedKib: 2000 }),
  'disk-space': host({ disks: [{ folder: '/var/log', mount: '/', totalKib: 100_000_000, freeKib: 9_000_000 }] }),
  'zookeeper-own-disk': host({ disks: [{ folder: zookeeperTransactionsDir, mount: '/', ...disk }] }),
  'zookeeper-slow-disk': host({ slowFsyncs: 2 }),
  'zookeeper-too-large': host({ lenErrorCount: 1 }),
  'kernel-healthy': host({ hungTasks: 3 }),
  'masters-close': host({ rttMsByMaster: { ...healthy.host.rttMsByMaster, '127.0.0.12': 31.4 } }),
  requirements: host({ noexec: ['/var/lib/dcos'] }),
  ipv6: host({ lacksNeededIpv6: true }),
  distribution: host({ osReleaseId: 'debian' }),
  'docker-answers': host({ isDockerResponsive: false }),
  'out-of-memory': host({ oomKillCount: 1 }),
  'package-swap': host({ interruptedPackageSwap: 'install_progress' }),
  'iam-replicated': host({ iamRanges: 3 }),
  'no-automatic-updates': host({ autoUpdaters: ['yum-cron.service'] }),
  'no-unwanted-services': host({ unwantedUnits: ['firewalld'] }),
  'one-docker': { dockers: ['19.03.13', '20.10.7'] },
  'mesos-quorum': { flags: { quorum: '2' } },
  'masters-stay-up': metric({ 'master/uptime_secs': 12 }),
  'overlay-recovered': metric({ 'overlay/master/log/recovered': 0 }),
  'overlay-subnets': { wrongOverlayOn: 'a2' },
  'frameworks-connected': { lostFrameworks: ['marathon'] },
  'agents-connected': metric({ 'master/slaves_unreachable': 1 }),
  'agent-attributes': { agents: [...healthy.agents, { ...agent('10.0.0.4', 1), attributeNames: [] }] },
  'reservations-used': { rolesInUse: new Set(['marathon']) },
  'reserved-share': {
    agents: [{ ...agent('10.0.0.1', 1), reserved: { kafka: { cpus: 3, mem: 1024, disk: 0 } } }],
  },
  'agent-headroom': host({ memoryKib: 15 * 1024 * 1024 }),
  capacity: { agents: [agent('10.0.0.1', 3), agent('10.0.0.2', 3), agent('10.0.0.3', 3)] },
  'apps-healthy': { apps: [app({ tasksRunning: 2 })] },
  'deployments-end': {
    deployments: [{ id: 'd1', affectedApps: ['/web'], affectedPods: [], version: ago(20).toISOString() }],
  },
  'images-fixed': { apps: [app({ images: ['registry.example/web'] })] },
  'versions-replaced': { apps: [app({ id: '/web-next', labels: { DCOSCTL_REPLACES: '2026-12-01' } })] },
  'services-healthy': {
    apps: [app({ labels: { DCOS_COMMONS_API_VERSION: 'v1' } })],
    sdkServices: [
      { name: 'kafka', state: 'unhealthy', message: '2 of its 3 pods serve', suggestions: ['see why in its logs'] },
    ],
  },
  'apps-placed': { queued: [{ appId: '/large', since: ago(11), waits: 'for-offers' }] },
  'apps-stay-up': { queued: [{ appId: '/loop', since: ago(1), waits: 'after-failures' }] },
  'backup-fresh': { backup: undefined },
  'backup-intact': {
    damagedBackups: [{ backup: '2026-11-20T020000Z-7f3a', kind: 'damaged', brief: 'damaged', why: 'a is missing' }],
  },
  'backup-complete': { backup: manifestOf({ absent: [{ what: 'bootstrap genconf', why: 'no bootstrap host' }] }) },
  'replicated-logs-whole': {
    backup: manifestOf({
      objects: [
        object('replicated-log/m2.tar.zst', 'replicated-logs', {
          incomplete: [{ from: 'm1', why: 'it lacks position 3' }],
        }),
      ],
    }),
  },
  'backup-present': {
    stores: [{ name: 'main', problem: { kind: 'lost', message: 'gone', suggestions: ['mount it'] } }],
  },
  'backup-copied': {
    stores: [
      ...healthy.stores,
      { name: 'offsite', problem: { kind: 'behind', message: 'old', suggestions: ['copy'] } },
    ],
  },
  'backup-schedule': { nightly: { cron: '0 2 * * *', problems: ["it can't start"] } },
  'backup-safe': { storeSafety: { observed: 's3://backups keeps no versions', suggestion: 'switch on versioning' } },
  'backup-encrypted': { backup: manifestOf({ encryption: 'none' }) },
  'mesos-teardown': { flags: { authenticate_http_readwrite: 'false' }, mastersOpenWithoutLogin: ['m1'] },
  'exhibitor-open': { mastersOpenWithoutLogin: ['m2'] },
  'zookeeper-password': host({ hasDefaultPassword: true }),
  'security-mode': host({ mode: 'permissive' }),
  'secrets-private': host({ readable: ['/var/lib/dcos/exhibitor/zookeeper'] }),
  certificate: { certificate: new Date('2025-04-26T00:00:00Z') },
  authority: host({ caCertificates: [{ subject: 'CN=DC/OS', expiresAt: inDays(12) }] }),
  'tasks-failed': { past: [reading(1)], ...metric({ 'master/tasks_failed': 1000 }) },
  'tasks-lost': { past: [reading(1)], ...metric({ 'master/tasks_lost': 1 }) },
  'agents-stay': { past: [reading(1)], ...metric({ 'master/slave_removals': 1 }) },
  'agents-return': { past: [reading(1)], ...metric({ 'master/slave_reregistrations': 2 }) },
  'zookeeper-clients': { past: [reading(1)], ...mntr({ zk_watch_count: 3000 }) },
  'services-stay-up': { past: [reading(1, { starts: { 'm1 dcos-marathon': { last: 1, restarts: 1 } } })] },
  'zookeeper-growth': { past: [reading(1)], ...mntr({ zk_znode_count: 9000 }) },
  'zookeeper-in-sync': mntr({ zk_synced_followers: 1 }),
  'zookeeper-latency': mntr({ zk_avg_latency: 51 }),
  'zookeeper-slowest': mntr({ zk_max_latency: 101 }),
  'zookeeper-queue': mntr({ zk_outstanding_requests: 11 }),
  'zookeeper-znodes': mntr({ zk_znode_count: 1_000_001 }),
  'survives-reboot': { bootProblem: 'a boot would not start dcos-exhibitor' },
  'znode-size': { backup: withZnodeOf(600) },
  'zookeeper-size': mntr({ zk_approximate_data_size: 2 ** 31 }),
  'zookeeper-watches': mntr({ zk_watch_count: 20_001 }),
  'zookeeper-files': mntr({ zk_open_file_descriptor_count: 4000 }),
}

/**
 * Those that compare members have their examples in test/unit/clients/zookeeper/diverged-members.test.ts, losses in
 * losses.test.ts, and backup-opened in what-was-seen.test.ts.
 */
const checklist = getHealthChecksForClusterKind('dcos').filter(
  ({ id, isBasic, onRequest, findsLoss }) => !isBasic && !onRequest && !findsLoss && id !== 'backup-opened',
)

test('every check of the list has an example of what makes it fail', () => {
  expect(Object.keys(broken).toSorted()).toEqual(checklist.map(({ id }) => id).toSorted())
})

test.each(checklist.map(check => [check.id, check] as const))('%s', async (id, { ask, limit }) => {
  const usual = limit?.usual ?? 0
  const past = [reading(1)]
  expect(await ask(observed({ ...healthy, past }), usual)).toMatchObject({ passed: true })
  const found = await ask(observed({ ...healthy, ...broken[id] }), usual)
  expect(found.passed).toBe(false)
  expect(found.next?.[0] ?? found.suggestion).toEqual(expect.stringMatching(/./))
  expect(found.observed).not.toMatch(/undefined|NaN/)
})

const severityOf = async (id: string, seen: Partial<Seen>) => {
  const check = getHealthChecksForClusterKind('dcos').find(each => each.id === id)
  const found = await check?.ask(observed({ ...healthy, ...seen }), check.limit?.usual ?? 0)
  return found?.passed ? 'healthy' : (found?.severity ?? check?.severity)
}

const gib = 1024 * 1024
const full = (folder: string, totalKib: number, freeKib: number) =>
  host({ disks: [{ folder, mount: folder, totalKib, freeKib }] })

test.each([
  ['number-of-masters', { masters: ['m1', 'm2', 'm3'] }, 'warning'],
  ['number-of-masters', { masters: ['m1', 'm2', 'm3', 'm4', 'm5', 'm6'] }, 'error'],
  ['disk-space', full('/var/log', 100 * gib, 19 * gib), 'warning'],
  ['disk-space', full('/var/log', 100 * gib, 9 * gib), 'error'],
  ['disk-space', full(zookeeperTransactionsDir, 10 * gib, 1.9 * gib), 'error'],
  ['disk-space', full(zookeeperTransactionsDir, 4 * gib, 1.9 * gib), 'error'],
  ['disk-space', full('/var/lib/dcos', 4 * gib, 1.9 * gib), 'healthy'],
  ['agents-connected', metric({ 'master/slaves_disconnected': 2 }), 'warning'],
  ['agents-connected', { ...metric({ 'master/slaves_disconnected': 2 }), past: [away(2)] }, 'warning'],
  ['agents-connected', { ...metric({ 'master/slaves_disconnected': 2 }), past: [away(1), reading(1)] }, 'error'],
  ['masters-stay-up', metric({ 'master/uptime_secs': 12 }), 'warning'],
  ['masters-stay-up', { ...metric({ 'master/uptime_secs': 12 }), ...host({ mesosStarts: 3 }) }, 'error'],
  ['zookeeper-in-sync', mntr({ zk_pending_syncs: 2 }), 'warning'],
  ['one-docker', host({ isDockerHeld: false }), 'note'],
  ['one-docker', host({ isDockerHeld: undefined }), 'healthy'],
  ['images-fixed', { apps: [app({ images: ['web:latest'] })] }, 'note'],
  ['images-fixed', { apps: [app({ images: [`web@sha256:${'0'.repeat(64)}`] })] }, 'healthy'],
  // 60 % more in a week is less than 20 % a day.
  ['zookeeper-growth', { past: [reading(7 * 24)], ...mntr({ zk_znode_count: 6400 }) }, 'healthy'],
  ['zookeeper-growth', { past: [reading(2 * 24)], ...mntr({ zk_znode_count: 6400 }) }, 'note'],
  ['agents-connected', metric({ 'master/slaves_disconnected': 2, 'master/slaves_unreachable': 2 }), 'error'],
  ['znode-size', { backup: withZnodeOf(1023) }, 'warning'],
  ['znode-size', { backup: withZnodeOf(1024) }, 'error'],
  ['znode-size', { backup: manifestOf({ objects: [object('zookeeper/m2.tar.zst', 'zookeeper-files')] }) }, 'note'],
  ['znode-size', { backup: undefined }, 'note'],
  // A backup of 0.10 knows nothing of lists of children.
  ['znode-size', { backup: withZnodeOf(1) }, 'note'],
  ['znode-size', { backup: withChildListOf(512 * 1024, 'zookeeper-files') }, 'healthy'],
  ['znode-size', { backup: withChildListOf(512 * 1024 + 1, 'zookeeper-files') }, 'warning'],
  ['znode-size', { backup: withChildListOf(2 ** 21, 'zookeeper-znodes') }, 'warning'],
  ['znode-size', { backup: withChildListOf(2 ** 21, 'zookeeper-znodes', 2 ** 20) }, 'error'],
  ['frameworks-connected', { lostFrameworks: ['kafka'] }, 'warning'],
  ['frameworks-connected', { lostFrameworks: ['kafka', 'marathon'] }, 'error'],
  ['agent-attributes', { agents: [{ ...agent('10.0.0.1', 1), attributeNames: [] }] }, 'note'],
] as const)('%s is as bad as what it finds: %j', async (id, seen, severity) => {
  expect(await severityOf(id, seen)).toBe(severity)
})

describe('tasks that end badly', () => {
  const day = 24 * 60
  /** Five nights, and how many tasks had failed by then: one a minute, but for one bad night. */
  const nights = (killed?: number) =>
    [0, day, 1001 * day, 1002 * day, 1003 * day].map((failed, night) => {
      const leader = { master: 'm1', seconds: night, failed, lost: 0, removed: 0, returned: 0 }
      return reading((5 - night) * 24, { leader: killed === undefined ? leader : { ...leader, killed } })
    })
  const since = (failed: number, killed: number, past: readonly MetricsReading[]) => {
    const counts = { 'master/tasks_failed': 1003 * day + failed * day, 'master/tasks_killed': killed * day }
    return severityOf('tasks-failed', { past, ...metric(counts) })
  }

  test('are compared with the median of the nights before: a single bad one hides nothing', async () => {
    expect(await since(4, 0, nights())).toBe('healthy')
    expect(await since(6, 0, nights())).toBe('warning')
  })

  test('are also those that were killed, unless older readings do not count these', async () => {
    expect(await since(1, 5, nights(0))).toBe('warning')
    expect(await since(1, 5, nights())).toBe('healthy')
  })
})

test('apps and pods that a deployment changes are not called unhealthy', async () => {
  const apps = ['/web', '/pod'].map(id => app({ id, tasksRunning: 2 }))
  const deployments = [{ id: 'd1', affectedApps: ['/web'], affectedPods: ['/pod'] }]

  expect(await severityOf('apps-healthy', { apps })).toBe('warning')
  expect(await severityOf('apps-healthy', { apps, deployments })).toBe('healthy')
})

/** A host that answers and says nothing is healthy to these, for this reason. */
const healthyIfAbsent: Readonly<Record<string, string>> = {
  'hosts-answer': 'it has answered',
  'package-swap': 'only an interrupted upgrade leaves a trace',
  'iam-replicated': 'older versions have no such database',
  'one-docker': 'a node need not have Docker',
  'masters-stay-up': 'Mesos itself tells its uptime',
  'security-mode': 'open DC/OS has no modes',
  'secrets-private': 'only readable folders are named',
  authority: 'open DC/OS has none',
}

test.each(checklist)('$id does not call healthy what nobody could measure', async ({ id, ask, limit, severity }) => {
  const blank = observed({ ...healthy, host: parseHostFacts(''), mntr: {} })
  const measuring = (['inspectMasters', 'inspectNodes', 'fetchMntr'] as const).map(source => vi.spyOn(blank, source))

  const finding = await ask(blank, limit?.usual ?? 0)

  const isMeasuring = measuring.some(({ mock }) => mock.calls.length > 0)
  const usual = await severityOf(id, {})
  const unmeasured = severity === 'note' || usual === 'note' ? ['note', 'warning'] : ['warning']
  const expected = isMeasuring && !(id in healthyIfAbsent) ? unmeasured : [usual]
  expect(expected, finding.observed).toContain(finding.passed ? 'healthy' : (finding.severity ?? severity))
})
