// From what `dcosctl status` saw to what it says first, and suggests. Each row of the table has an example.
import { expect, test } from 'vitest'
import { suggest } from '../../../src/base/text/suggestion.ts'
import { dcosUnits } from '../../../src/cluster/dcos/units.ts'
import { parseNodeDiagnostics, type SystemdUnitDiagnostics } from '../../../src/cluster/host/node-diagnostics.ts'
import {
  type ClusterEvidence,
  hasZookeeperQuorum,
  type NodeEvidenceWithClockOffset,
} from '../../../src/health/causes/cause.ts'
import { allDiagnosisRuleIds, diagnoseCluster, diagnoseEnsemble } from '../../../src/health/causes/diagnose.ts'
import { formatCauseSentences, listSuggestedCommandsForCauses } from '../../../src/health/causes/format-causes.ts'
import type {
  AgentsSummary,
  AppsSummary,
  MasterStatusRow,
  QueryResult,
} from '../../../src/health/status/cluster-status.ts'
import fc from '../../utils/fast-check.ts'

const backup = '2026-11-20T020000Z-7f3a'
const newest = { backup, finished: '2026-11-20T02:00:00Z', host: 'control', limits: [], isOutdated: false }
const backups = { newest, apps: { backup, count: 2 }, passedOver: [] }
const names = ['m1', 'm2', 'm3']
const down = { trouble: 'nothing listens', isDown: true } as const
const waits = { trouble: 'has no quorum', isDown: true, lacksQuorum: true } as const
const replaced = { trouble: 'the host key changed', isReplaced: true } as const
const pending = { trouble: 'no answer yet', isPending: true } as const

const masters = (changes: Record<string, Partial<MasterStatusRow>> = {}): Pick<ClusterEvidence, 'masters'> => ({
  masters: names.map((name, at) => ({
    name,
    address: `127.0.0.1${at}`,
    leads: [],
    version: { value: '2.1.1' },
    zookeeper: { value: at === 0 ? 'leader' : 'follower' },
    mesos: { value: at === 0 ? 'leading' : 'standby' },
    marathon: { value: at === 0 ? 'leading' : 'standby' },
    ...changes[name],
  })),
})
const host = (
  changes: Partial<NodeEvidenceWithClockOffset> = {},
  unit: Partial<SystemdUnitDiagnostics> = {},
): QueryResult<NodeEvidenceWithClockOffset> => {
  const units = (['zookeeper', 'mesosMaster', 'marathon', 'agent'] as const).map(
    (service): SystemdUnitDiagnostics => ({
      service,
      unit: dcosUnits[service],
      state: 'running',
      seconds: 3600,
      log: undefined,
      ...(unit.service === service && unit),
    }),
  )
  return {
    value: { now: 1, skewSeconds: [0, 1], rootFreeBytes: 1e10, fullDisks: [], certificates: [], units, ...changes },
  }
}
const nodes = (
  changes: Record<string, QueryResult<NodeEvidenceWithClockOffset>> = {},
): Pick<ClusterEvidence, 'nodes'> => ({
  nodes: new Map([...names.map(name => [name, host()] as const), ...Object.entries(changes)]),
})
const agents = (changes: Partial<AgentsSummary> = {}): Pick<ClusterEvidence, 'agents'> => ({
  agents: {
    value: {
      active: 3,
      inactive: [],
      deactivated: [],
      unreachable: [],
      mesos: {},
      used: { cpus: 0, memory: 0, disk: 0 },
      ...changes,
    },
  },
})
const apps = (changes: Partial<AppsSummary> = {}): Pick<ClusterEvidence, 'apps'> => ({
  apps: { value: { all: 2, pods: 0, unhealthy: [], deploying: { deployments: 0, apps: [] }, ...changes } },
})
const framework = { id: 'F1', name: 'marathon', canLaunchTasks: true, runningTasks: 3 }
const frameworks = (marathon: Partial<typeof framework>, ...others: readonly Partial<typeof framework>[]) => ({
  frameworks: {
    marathonLeader: 'm1',
    marathon: { ...framework, ...marathon },
    otherFrameworks: others.map(other => ({ ...framework, ...other })),
  },
})
const zookeeperOfM2 = (unit: Partial<SystemdUnitDiagnostics>, zookeeper: QueryResult<string> = down) => ({
  ...masters({ m2: { zookeeper } }),
  ...nodes({ m2: host({}, { service: 'zookeeper', ...unit }) }),
})

const healthy: ClusterEvidence = {
  cluster: { name: 'orchard', id: 'aa11bb22-0000-4000-8000-00000000cafe' },
  ...masters(),
  ...nodes(),
  ...agents(),
  ...apps(),
  lostLogs: [],
  lock: { value: null },
  run: undefined,
  backup: { value: backups },
  nightly: { value: null },
  localHost: { hostName: 'desk', backupCron: undefined, hasBackupStore: true },
  now: new Date('2026-11-20T05:00:00Z'),
}
const causes = (changes: Partial<ClusterEvidence>) => diagnoseCluster({ ...healthy, ...changes })
const ids = (changes: Partial<ClusterEvidence>) => causes(changes).map(({ id }) => id)
const next = (changes: Partial<ClusterEvidence>) => listSuggestedCommandsForCauses(causes(changes)).join('\n')

const foreign = [{ path: '/var/lib/dcos/old backup.tar', bytes: 2 ** 25, owner: 'root' }]
const full = [{ mount: '/var/lib/dcos', hasZookeeper: true, foreignFiles: foreign }]
const noQuorum = {
  ...masters({
    m1: { zookeeper: waits, mesos: down, marathon: down },
    m2: { zookeeper: down },
    m3: { zookeeper: down },
  }),
  ...nodes({ m2: host({ fullDisks: full }), m3: host({ fullDisks: full }) }),
  agents: down,
  apps: down,
}
const paused = { run: { message: 'The upgrade is paused.', next: ['continue it:  dcosctl run resume'] } }
const monday = new Date('2026-11-23T05:00:00Z')
const oldId = { id: 'S1', since: '2026-11-20T04:00:00Z', host: { node: 'a2', address: '127.0.0.22' }, newId: 'S7' }

const takenBy = { port: 2181, pid: 994, name: 'nc' }
const owners = { found: 'root', wanted: 'dcos_exhibitor', folders: ['/data'] }
const corruptLog = nodes({
  m2: host(
    {},
    { service: 'mesosMaster', state: 'restarting', log: 'Failed to recover the log: Corruption: 1 missing files' },
  ),
})
const hadThreeApps = { backup: { value: { ...backups, appsBefore: { backup: 'OLD', count: 3 } } } }

const crashingDns = {
  unit: 'dcos-net',
  isStopped: false,
  exit: { exitText: 'exit 1', exitCount: 4, secondsAgo: 1, excerpt: 'eaddrinuse' },
}
const taskFailure = { appId: '/web', agentId: 'S1', host: 'a1', time: '2026-11-20T04:58:00Z', message: 'no such image' }

const examples: Record<string, readonly [evidence: Partial<ClusterEvidence>, message: string, next: string]> = {
  run: [paused, 'is paused', 'dcosctl run resume'],
  'unit-failing': [
    nodes({ m1: host({ failingUnits: [crashingDns] }), m3: host({ failingUnits: [crashingDns] }) }),
    'dcos-net on m1, m3 fails each time it starts (exit 1, 4 restarts): "eaddrinuse"',
    'dcosctl node logs m1 m3 --unit dcos-net',
  ],
  'unit-unchecked': [
    nodes({ m2: host({ uncheckedUnits: [{ unit: 'dcos-net', silentProgram: 'systemctl' }] }) }),
    "dcos-net on m2 can't be checked (systemctl shows nothing)",
    'systemctl status dcos-net',
  ],
  'zookeeper-tls': [
    zookeeperOfM2(
      { seconds: 10 },
      { trouble: "ZooKeeper on m2 can't be asked: not trusted", suggestion: 'name the CA' },
    ),
    "ZooKeeper on m2 can't be asked: not trusted",
    'name the CA',
  ],
  'zookeeper-standalone': [
    zookeeperOfM2({ seconds: 10 }, { value: 'standalone' }),
    'ZooKeeper on m2 runs standalone',
    'dcosctl node diff m2',
  ],
  'wrong-myid': [
    {
      ...zookeeperOfM2({ state: 'stopped' }),
      memberFaults: new Map([['m2', { kind: 'myid', message: 'its myid is 3, not 2', suggestion: 'write 2' }]]),
    },
    "m2 can't join the others: its myid is 3, not 2",
    'write 2\nthen restart it:  dcosctl node exec m2 --sudo -- systemctl restart',
  ],
  'out-of-heap': [
    zookeeperOfM2({ state: 'restarting', log: 'java.lang.OutOfMemoryError: Java heap space' }),
    'ZooKeeper on m2 runs out of heap',
    "raise Java's -Xmx on m1, m2 and m3",
  ],
  'no-offers': [
    apps({
      unhealthy: ['/web'],
      withoutOffers: [{ appId: '/web', message: '/web gets no offers', suggestion: 'raise it' }],
    }),
    '/web gets no offers',
    'raise it',
  ],
  'etcd-unhealthy': [{ unhealthyEtcdNode: 'm1' }, 'etcd on m1 reports that it is not healthy', 'etcdctl alarm list'],
  'tasks-failing': [
    { taskFailures: [taskFailure] },
    'The last task of /web failed on a1: "no such image"',
    'dcosctl apps diff',
  ],
  'zookeeper-disk-full': [
    noQuorum,
    "full on m2 and m3. Not ZooKeeper's on m2: old backup.tar (32.0 MiB, root)",
    "dcosctl node exec m3 --sudo -- mv --backup=numbered -t /root '/var/lib/dcos/old backup.tar'",
  ],
  'disk-full': [
    nodes({ a4: host({ fullDisks: [{ mount: '/var/lib/mesos', hasZookeeper: false, foreignFiles: [] }] }) }),
    '/var/lib/mesos on a4 is full',
    'dcosctl disk a4 --prune',
  ],
  frozen: [zookeeperOfM2({ state: 'frozen' }), 'ZooKeeper on m2 is frozen', 'restart it:  dcosctl node'],
  'masters-lost': [
    masters({ m1: { version: replaced, zookeeper: replaced }, m2: { version: replaced }, m3: { zookeeper: waits } }),
    'm1 and m2 are not the machines that they were',
    'dcosctl recover latest',
  ],
  'recovery-unfinished': [
    { ...masters({ m2: { marathon: down } }), ...nodes({ m2: host({ isHeld: true }) }) },
    'keeps services stopped on m2',
    'dcosctl recover latest',
  ],
  'no-login': [
    nodes({ a2: { trouble: 'the host key of a2 changed', noLogin: ['compare it'] } }),
    'The host key of a2',
    'compare it',
  ],
  clock: [
    nodes({ m3: host({ skewSeconds: [301, 302] }) }),
    'The clock of m3 is 300 s off',
    'exec m3 --sudo -- timedatectl',
  ],
  'certificate-expired': [
    nodes({ m1: host({ certificates: [{ path: '/ca.crt', expiresAt: '2026-11-19T12:00:00Z' }] }) }),
    '/ca.crt on m1 expired at 2026-11-19 12:00 UTC',
    'renewed',
  ],
  'zookeeper-log-empty': [
    zookeeperOfM2({ log: 'java.io.EOFException: null', emptyLog: '/data/version-2/log.3' }),
    'its newest log is empty',
    'find /data/version-2/log.3 -maxdepth 0 -size -16c -delete',
  ],
  'zookeeper-damaged': [
    zookeeperOfM2({ log: 'Unable to load database on disk' }),
    "can't read its files",
    '--only zookeeper --node m2',
  ],
  stopped: [zookeeperOfM2({ state: 'stopped' }), 'stopped since 2026-11-20 04:00 UTC', 'start it:  dcosctl node'],
  failing: [
    {
      ...masters({ m3: { marathon: down } }),
      ...nodes({ m3: host({}, { service: 'marathon', state: 'restarting', log: 'Migration is already in progress' }) }),
    },
    'Marathon on m3 fails each time it starts: "Migration is',
    'dcosctl node logs m3 --unit dcos-marathon',
  ],
  'port-taken': [
    zookeeperOfM2({ portHolder: takenBy, log: 'Address already in use' }),
    'process 994 (nc) has its port 2181',
    'm2 --sudo -- kill 994',
  ],
  'wrong-owner': [
    zookeeperOfM2({ owners, seconds: 6, log: 'Cannot write to data directory' }),
    'some belong to root',
    'm2 --sudo -- chown -R',
  ],
  'replicated-log-damaged': [
    { ...masters({ m2: { mesos: down } }), ...corruptLog },
    "on m2 can't read its replicated log",
    '--only replicated-log --node m2',
  ],
  'agent-cut-off': [
    { ...agents({ inactive: ['a1'] }), ...nodes({ a1: host() }) },
    'on a1 runs, but Mesos has lost it',
    "exec a1 m1 m2 m3 --sudo -- 'ip route",
  ],
  'apps-lost-earlier': [hadThreeApps, '2 of the 3 apps that it had in backup OLD', 'backup diff OLD'],
  starting: [zookeeperOfM2({ seconds: 12 }), 'was started 12 s ago', 'wait a minute'],
  hung: [zookeeperOfM2({}, { ...down, isSilent: true }), 'runs, but does not answer', 'restart it'],
  'zookeeper-cut-off': [zookeeperOfM2({}, waits), 'ports 2888 and 3888', 'node logs m2'],
  'replicated-logs-lost': [
    { lostLogs: ['m1', 'm2'] },
    'm1 and m2 have no replicated log',
    'dcosctl restore latest --only replicated-log',
  ],
  'agent-refused': [
    agents({ refusals: [{ node: 'a2', message: 'Mesos refuses a2', suggestion: 'let it join' }] }),
    'Mesos refuses a2',
    'let it join',
  ],
  'agent-replaced': [agents({ unreachable: [oldId] }), 'a2 has the new id S7', 'dcosctl agent forget S1'],
  'no-answer-yet': [masters({ m2: { zookeeper: pending } }), 'm2 has not answered yet', ''],
  unexplained: [agents({ inactive: ['a1'] }), 'connection to a1', 'dcosctl support'],
  'framework-disconnected': [
    frameworks({ canLaunchTasks: false }),
    'Marathon on m1 is not connected to Mesos',
    'node logs m1',
  ],
  'tasks-missing': [
    { ...frameworks({}), ...apps({ ghosts: [{ appId: '/pay', count: 2 }] }) },
    'Marathon counts 2 running instances that Mesos does not have, and so starts no replacement for /pay.',
    'node restart m1',
  ],
  'volumes-unknown': [
    {
      ...apps({ unhealthy: ['/db'] }),
      volumes: {
        silentNodes: [],
        silentActiveNodes: [],
        volumeCount: 0,
        onDeactivated: [],
        waitingServices: ['/db'],
        causes: [{ message: '/db waits.', next: ['start it empty'] }],
      },
    },
    '/db waits.',
    'start it empty',
  ],
  'check-failed': [
    {
      failedChecks: [
        { id: 'one-version', title: 'Same version', observed: 'a1 refuses the key', next: ['add the key'] },
      ],
    },
    'The check "Same version" fails: a1 refuses the key',
    'add the key',
  ],
  'half-upgraded': [masters({ m1: { version: { value: '2.2.1' } } }), '2.1.1 and 2.2.1', 'dcosctl upgrade'],
  // No backup is suggested, which would lack them.
  'apps-lost': [{ ...apps({ all: 1 }), now: monday }, '1 of the 2 apps', `dcosctl restore ${backup} --only marathon`],
  'apps-unhealthy': [apps({ unhealthy: ['/web'] }), '/web', `dcosctl backup diff ${backup}`],
  'services-unhealthy': [
    apps({
      services: {
        value: [
          {
            name: 'kafka',
            state: 'unhealthy',
            message: 'a pod is down',
            suggestions: [suggest`see:  dcosctl frameworks list`],
          },
        ],
      },
    }),
    'The service kafka is unhealthy: a pod is down.',
    'dcosctl frameworks list',
  ],
  'deployment-stuck': [
    apps({
      stuck: [
        {
          id: 'd1',
          since: '2026-11-19T14:07:00Z',
          apps: ['/web'],
          problem: { message: '/web waits for memory' },
          lastGoodBackup: 'OLD',
        },
      ],
    }),
    'stuck since 2026-11-19 14:07 UTC: /web waits for memory. The last backup before it is OLD.',
    'dcosctl apps cancel d1',
  ],
  'members-disagree': [
    {
      memberComparison: {
        groups: [['m1', 'm3'], ['m2']],
        hasMajority: true,
        differenceTexts: ['m2 has 5 znodes fewer'],
        notCompared: [],
        leader: 'm1',
        liveMembers: [],
      },
    },
    'm2 has 5 znodes fewer',
    'restore --only zookeeper --node m2',
  ],
  'znodes-lost': [
    { losses: { znodes: { message: 'down from 3095', suggestions: ['see it'] } } },
    'down from 3095',
    'see it',
  ],
  'jobs-lost': [{ losses: { jobs: { message: 'down from 4', suggestions: ['see it'] } } }, 'down from 4', 'see it'],
  'backup-shrunk': [
    {
      backup: {
        value: {
          ...backups,
          normal: {
            sizes: {},
            peaks: [],
            doubts: [],
            copies: [],
            openLosses: [{ backup, part: 'apps', has: 2, had: 9, normal: { backup: 'OLD', atLeast: 9, atMost: 9 } }],
          },
        },
      },
    },
    '9 in OLD',
    'backup diff OLD',
  ],
  'backup-failed': [
    { lastTry: { at: '2026-11-20T04:00:00Z', exit: 4, code: 'FAILED', what: 'The disk is read-only' } },
    'read-only',
    'dcosctl backup',
  ],
  'agent-twice': [agents({ inactive: ['a2'], twice: ['a2'] }), 'a2 has a new id', 'wait'],
  'store-unusable': [{ backup: { trouble: 'S3 refuses the key' } }, 'S3 refuses the key', 'dcosctl backup'],
  'backup-missing': [
    { now: monday },
    'No backup since 2026-11-20 02:00 UTC',
    'dcosctl backup\nthen on control, see why',
  ],
  'backup-unusable': [
    { backup: { value: { ...backups, passedOver: [{ backup: 'B', why: 'damaged' }] } } },
    'damaged',
    'backup list',
  ],
  'step-running': [
    {
      ...zookeeperOfM2({ state: 'stopped' }),
      steps: [
        { node: 'm2', run: 'r1', part: 'masters/m2/upgrade', unit: 'u', since: 1, ageSeconds: 900, silentSeconds: 600 },
      ],
    },
    'masters/m2/upgrade of run r1 still runs on m2 after 15 min, and has printed nothing for 10 min',
    'systemctl stop dcosctl-r1-masters_2fm2_2fupgrade.service',
  ],
  'agents-behind': [
    { behind: [{ node: 'a4', version: '2.0.6', ofMasters: '2.1.1' }] },
    'a4 runs DC/OS 2.0.6, and the masters 2.1.1',
    'dcosctl upgrade',
  ],
  'backup-lost': [
    {
      stores: {
        value: [{ name: 'main', problem: { kind: 'lost', message: 'Is it mounted?', suggestions: ['mount it'] } }],
      },
    },
    'Is it mounted?',
    'mount it',
  ],
  'copy-missing': [
    {
      stores: {
        value: [
          { name: 'offsite', problem: { kind: 'unreachable', message: 'No bucket', suggestions: ['create it'] } },
        ],
      },
    },
    'No bucket',
    'create it',
  ],
  'schedule-broken': [
    { nightly: { value: { cron: '', problems: ['no cron runs'] } } },
    'no cron runs',
    'schedule show',
  ],
}

test('a healthy cluster with a backup of last night has no cause', () => {
  expect(causes({})).toEqual([])
})

test('every row has an example', () => {
  expect(new Set(Object.keys(examples))).toEqual(allDiagnosisRuleIds)
})

test.each(Object.entries(examples))('%s is the one cause of all its symptoms', (id, [evidence, message, suggests]) => {
  expect(causes(evidence)).toMatchObject([{ id, message: expect.stringContaining(message) }])
  expect(next(evidence)).toContain(suggests)
})

test('the master that only waits for the others is left alone', () => {
  expect(next(noQuorum)).not.toContain('m1')
  expect(next(noQuorum)).toMatch(/then look again: {2}dcosctl status$/)
})

test('what was not looked at, or has a fault of its own, is not explained away', () => {
  const withM1 = (m1: QueryResult<NodeEvidenceWithClockOffset>) => ({
    ...noQuorum,
    nodes: new Map([...noQuorum.nodes, ['m1', m1]]),
  })

  expect(ids(withM1({ trouble: 'the script failed' }))).toContain('unexplained')
  expect(ids(withM1(host({}, { service: 'marathon', state: 'stopped' })))).toEqual(['zookeeper-disk-full', 'stopped'])
  expect(ids(masters({ m3: { mesos: { value: 'standby-not-recovered' } } }))).toEqual(['unexplained'])
  expect(ids({ apps: { trouble: 'Marathon does not answer' } })).toEqual(['unexplained'])
})

test('nobody is told to start a service that a run has stopped, or may have', () => {
  const stopped = zookeeperOfM2({ state: 'stopped' })

  expect(next({ ...stopped, ...paused })).toBe('continue it:  dcosctl run resume')
  expect(next({ ...stopped, lock: pending })).toBe('')
})

test('a server is rebuilt only if it reports damage, and all others are known to serve', () => {
  const damaged = zookeeperOfM2({ log: 'CRC check failed' })

  expect(next(zookeeperOfM2({ log: 'Address already in use' }))).not.toContain('restore')
  expect(
    next({ ...damaged, ...masters({ m2: { zookeeper: down }, m3: { zookeeper: { trouble: 'no login' } } }) }),
  ).not.toContain('--node')
})

test('a replicated log is emptied only if all other masters are known to have theirs', () => {
  for (const mesos of [down, pending, { value: 'standby-not-recovered' } as const])
    expect(next({ ...corruptLog, ...masters({ m2: { mesos: down }, m3: { mesos } }) })).not.toContain('restore')
})

test("no process is ended and no owner changed unless the service's log complains of them", () => {
  expect(ids(zookeeperOfM2({ portHolder: takenBy, owners, log: 'OutOfMemoryError' }))).toEqual(['failing'])
})

test('nobody is told to end systemd, which holds the ports of socket units', () => {
  const holder = (line: string) =>
    parseNodeDiagnostics(`service zookeeper=2181\ntaken zookeeper=${line}`, String).units[0]?.portHolder

  expect(holder('2181 994 nc')).toEqual(takenBy)
  expect(holder('2181 1 systemd')).toBeUndefined()
})

test('nobody is told to wait for a ZooKeeper whose error does not pass', () => {
  expect(ids(zookeeperOfM2({ seconds: 6, log: 'Read-only file system' }))).toEqual(['failing'])
  expect(ids(zookeeperOfM2({ seconds: 6, log: 'ConnectException: Connection refused' }))).toEqual(['starting'])
})

test('apps that the newest backup lacks are no cause once they are back, and hide no missing backup', () => {
  expect(ids({ ...hadThreeApps, ...apps({ all: 3 }) })).toEqual([])
  expect(ids({ ...hadThreeApps, now: monday })).toEqual(['apps-lost-earlier', 'backup-missing'])
})

test("the control host's own wrong clock blames no node", () => {
  expect(ids(nodes(Object.fromEntries(names.map(name => [name, host({ skewSeconds: [900, 901] })]))))).toEqual([])
})

test('a Marathon without any app gets its znodes, so that it finds its tasks again', () => {
  expect(next(apps({ all: 0 })).split('\n')).toEqual([
    `unless they were meant to go, restore Marathon's znodes:  dcosctl restore ${backup} --only path:/marathon --how overwrite`,
  ])
})

test('a backup is missing when two that were due are', () => {
  const localHost = { ...healthy.localHost, backupCron: '0 2 * * 1-5' }

  expect(ids({ localHost, now: monday })).toEqual([])
  expect(ids({ localHost, now: new Date('2026-11-24T05:00:00Z') })).toEqual(['backup-missing'])
})

test('after a damaged backup a new one is suggested, but not while it would lack apps or hide a lost store', () => {
  const damaged = { backup: { value: { ...backups, passedOver: [{ backup: 'B', why: 'damaged' }] } } }
  const takesBackup = /dcosctl backup$/gm

  expect(next(damaged).match(takesBackup)).toHaveLength(1)
  expect(next({ ...damaged, now: monday }).match(takesBackup)).toHaveLength(1)
  expect(next({ ...damaged, ...apps({ all: 1 }) })).not.toMatch(takesBackup)
  expect(next({ ...damaged, ...examples['backup-lost']?.[0] })).not.toMatch(takesBackup)
})

test('a store is suggested if there is none, and a schedule if there is none', () => {
  expect(
    next({ backup: { trouble: 'no store' }, localHost: { ...healthy.localHost, hasBackupStore: false } }),
  ).toContain('store: {')
  expect(next({ backup: { value: { newest: null, apps: null, passedOver: [] } } })).toContain('backup schedule --cron')
})

test('many agents with one fault take four lines', () => {
  const refused = Array.from({ length: 40 }, (_, at) => [
    `a${at}`,
    { trouble: `a${at} refuses at 10.0.0.${at}`, noLogin: [] },
  ])

  expect(formatCauseSentences(causes(nodes(Object.fromEntries(refused)))).slice(3)).toEqual([
    'And 37 more like that; --json lists them.',
  ])
})

test('whatever a node answers, its silent ZooKeeper gets a cause and a next step', async () => {
  const name = fc.constantFrom(
    'now',
    'uptime',
    'room',
    'full /',
    'zookeeper /',
    'foreign /',
    'certificate /',
    ...['unit', 'journal', 'taken', 'listens', 'frozen'].map(key => `${key} zookeeper`),
    'owner',
    'user',
  )
  const text = fc.oneof(
    fc.string(),
    fc.constantFrom('999999999999999', '5 root /a', 'ActiveState=failed InactiveEnterTimestampMonotonic=1'),
  )
  await fc.assert(
    fc.property(fc.array(fc.tuple(name, text)), lines => {
      const value = parseNodeDiagnostics(
        ['service zookeeper=2181 dcos-exhibitor', ...lines.map(line => line.join('='))].join('\n'),
        String,
      )
      expect(next({ ...masters({ m2: { zookeeper: down } }), ...nodes({ m2: { value } }) })).toContain('dcosctl ')
    }),
  )
})

test('one replaced master of three is no reason for a recovery', () => {
  expect(next(masters({ m1: { version: replaced } }))).not.toContain('recover')
})

test('two masters with empty logs lead to a recovery, also while their Mesos is between two starts', () => {
  const installed = host({ hasEmptyReplicatedLog: true }, { service: 'mesosMaster', seconds: 3 })
  const starting = masters({ m1: { mesos: down }, m2: { mesos: down } })

  expect(ids({ ...starting, ...nodes({ m1: installed, m2: installed }) })).toEqual(['replicated-logs-lost'])
  expect(next({ ...starting, ...nodes({ m1: installed, m2: installed }) })).toContain('dcosctl recover latest')
  expect(next({ ...starting, ...nodes({ m1: installed }) })).not.toContain('recover')
  expect(next({ ...starting, ...nodes({ m1: installed, m2: installed, m3: installed }) })).not.toContain('recover')
})

const exit = (exitCount: number, excerpt = 'Failed to fetch') => ({
  exit: { exitText: 'signal ABRT', exitCount, secondsAgo: 5, excerpt },
  log: excerpt,
  seconds: 2,
})

test('a crash loop is never "wait a minute", even while the process runs', () => {
  const evidence = { ...agents({ inactive: ['a1'] }), ...nodes({ a1: host({}, { service: 'agent', ...exit(28) }) }) }

  expect(causes(evidence)).toMatchObject([
    {
      message:
        'The Mesos agent on a1 ended 28 times, last 5 s ago (signal ABRT), and systemd starts it again: "Failed to fetch".',
    },
  ])
  expect(next(evidence)).not.toContain('wait')
})

test('masters that fail in turn are one cause, which says that none leads', () => {
  const failed = (count: number, quote: string) => host({}, { service: 'mesosMaster', ...exit(count, quote) })
  const evidence = {
    ...masters({ m1: { mesos: down }, m2: { mesos: { value: 'elected-not-recovered' } } }),
    ...nodes({ m1: failed(2, 'At 10.0.0.1: no quorum'), m3: failed(1, 'At 10.0.0.3: no quorum') }),
    agents: down,
  }

  expect(causes(evidence)).toMatchObject([
    {
      nodes: ['m1', 'm3'],
      message: expect.stringMatching(/^The Mesos master on m1 and m3 ended 2 times.* No Mesos master leads\.$/),
    },
  ])
})

test('the same refused login on all masters is said once', () => {
  const refusal = (node: string) => ({ trouble: `the login on ${node} ended: expired`, noLogin: ['renew it'] })

  expect(causes(nodes({ m1: refusal('m1'), m2: refusal('m2'), m3: refusal('m3') }))).toMatchObject([
    { message: 'The login on m1, m2, m3 ended: expired.' },
  ])
})

test('an agent of the cluster file that Mesos does not list is diagnosed', () => {
  const shutDown = host({}, { service: 'agent', ...exit(28, 'Machine is `DOWN`') })

  expect(causes({ ...agents({ missing: ['a2'] }), ...nodes({ a2: shutDown }) })[0]?.message).toContain(
    'Machine is `DOWN`',
  )
  expect(causes(agents({ missing: ['a2'] }))[0]?.message).toBe('a2 is in the cluster file, but Mesos does not list it.')
})

test('a disconnected framework is a cause only while it has tasks', () => {
  expect(ids(frameworks({}, { name: 'kafka', canLaunchTasks: false }))).toEqual(['framework-disconnected'])
  expect(ids(frameworks({}, { name: 'kafka', canLaunchTasks: false, runningTasks: 0 }))).toEqual([])
})

test('tasks are not missed while agents are away', () => {
  const withGhosts = { ...frameworks({}), ...apps({ ghosts: [{ appId: '/pay', count: 2 }] }) }

  expect(ids({ ...withGhosts, ...agents({ inactive: ['a1'] }) })).toEqual(['unexplained'])
})

const pausedAtGate = (mayHaveStopped: readonly string[] | 'all') => ({
  run: { ...paused.run, next: ['restart it', 'resume'], pausedRun: { mayHaveStopped, nextAfterCause: ['resume'] } },
})

test('beside a paused run, the cause comes first, then its remedy, then the run', () => {
  const evidence = { ...zookeeperOfM2({ owners, log: 'Cannot write to data directory' }), ...pausedAtGate(['m2']) }

  expect(ids(evidence)).toEqual(['wrong-owner', 'run'])
  expect(next(evidence)).toMatch(/^give them back.*chown.*\nresume$/)
})

test('a service that is only starting does not replace the remedy of the gate', () => {
  const evidence = { ...zookeeperOfM2({ seconds: 20 }), ...pausedAtGate(['m2']) }

  expect(ids(evidence)).toEqual(['starting', 'run'])
  expect(next(evidence)).toMatch(/restart it\nresume$/)
})

test('one that listens behind a new firewall rule is not said to be starting', () => {
  const evidence = zookeeperOfM2({ state: 'running', seconds: 20 })
  expect(ids(evidence)).toContain('starting')
  expect(ids({ ...evidence, hasNewBlockingRule: true })).not.toContain('starting')
})

test('only what a paused run may have stopped is left out, with all that waits for it', () => {
  const stopped = {
    ...zookeeperOfM2({ state: 'stopped' }),
    ...masters({ m2: { zookeeper: down, mesos: down } }),
  }

  expect(ids({ ...stopped, ...pausedAtGate(['m2']) })).toEqual(['run'])
  expect(ids({ ...stopped, ...pausedAtGate('all') })).toEqual(['run'])
  expect(ids({ ...stopped, ...pausedAtGate(['m1']) })).toEqual(['stopped', 'run'])
})

test('no cause leads to `dcosctl check`, which would lead back', () => {
  for (const [evidence] of Object.values(examples)) expect(next(evidence)).not.toMatch(/dcosctl check$/m)
  expect(next({ run: { message: 'Paused.', next: [suggest`find out more:  dcosctl check`, 'resume'] } })).toBe('resume')
})

test('what a paused restore or recovery is repairing is no cause', () => {
  const stopped = host({ hasEmptyReplicatedLog: true }, { service: 'mesosMaster', state: 'stopped', ...exit(9) })
  const evidence = { ...masters({ m1: { mesos: down }, m2: { mesos: down } }), ...nodes({ m1: stopped, m2: stopped }) }

  expect(ids({ ...evidence, ...pausedAtGate('all') })).toEqual(['run'])
})

test('a unit is called unchecked only on the nodes where it is', () => {
  const unchecked = (...units: string[]) =>
    host({ uncheckedUnits: units.map(unit => ({ unit, silentProgram: 'journalctl' })) })

  expect(ids(nodes({ m1: unchecked('dcos-net'), m2: unchecked('dcos-net') }))).toHaveLength(1)
  expect(ids(nodes({ m1: unchecked('dcos-net'), m2: unchecked('dcos-net', 'dcos-etcd') }))).toHaveLength(2)
})

test('a failing unit is a cause beside a paused run, unless the run may have stopped it', () => {
  const stoppedDns = { unit: 'dcos-net', isStopped: true, exit: undefined }
  const beside = (unit: typeof crashingDns | typeof stoppedDns, touched: string) =>
    ids({ ...nodes({ m2: host({ failingUnits: [unit] }) }), ...pausedAtGate([touched]) })

  expect(beside(crashingDns, 'm2')).toEqual(['unit-failing', 'run'])
  expect(beside(stoppedDns, 'm1')).toEqual(['unit-failing', 'run'])
  expect(beside(stoppedDns, 'm2')).toEqual(['run'])
})

test('a task that failed long ago is not quoted', () => {
  const taskFailures = [{ ...taskFailure, time: '2026-11-19T04:58:00Z' }]

  expect(ids({ ...apps({ unhealthy: ['/web'] }), taskFailures })).toEqual(['apps-unhealthy'])
})

test('a disk without inodes is not called full, whoever uses it', () => {
  for (const hasZookeeper of [true, false]) {
    const evidence = nodes({
      m2: host({ fullDisks: [{ mount: '/var', lacksInodes: true, hasZookeeper, foreignFiles: [] }] }),
    })

    expect(causes(evidence)).toMatchObject([{ message: expect.stringContaining('/var on m2 has no inodes left') }])
    expect(next(evidence)).toContain('du -x --inodes')
  }
})

test('a unit that waits for others just after the boot is no crash loop', () => {
  const waiting = (isWaitingAtBoot: boolean) =>
    ids(zookeeperOfM2({ state: 'restarting', exit: { ...crashingDns.exit, isWaitingAtBoot } }))

  expect([waiting(true), waiting(false)]).toEqual([['starting'], ['failing']])
})

test('a server that runs standalone is a quorum only if it is the only one', () => {
  const rows = masters({
    m1: { zookeeper: { value: 'standalone' } },
    m2: { zookeeper: waits },
    m3: { zookeeper: down },
  })
  const evidence = { ...rows, ...nodes(), run: undefined, now: new Date() }

  expect(hasZookeeperQuorum(evidence)).toBe(false)
  expect(hasZookeeperQuorum({ ...evidence, masters: rows.masters.slice(0, 1) })).toBe(true)
})

test.each([
  ['zookeeper.service', 'read its log:  dcosctl node logs m2 --unit zookeeper.service --since 5m'],
  [undefined, 'read its log:  dcosctl node logs m2 --since 5m'],
])('an unexplained failure in an ensemble points to the log, since `support` is for DC/OS (unit: %s)', (unit, hint) => {
  const found = diagnoseEnsemble({ ...healthy, ...zookeeperOfM2({ unit }, { trouble: 'a strange answer' }) })

  expect(found).toMatchObject([{ id: 'unexplained', next: [hint] }])
})

test('a server that drops connections while it starts or ends is not taken for one with too many clients', () => {
  const hangUp = { trouble: 'it closes connections', hangsUp: true, suggestion: 'restart its clients' } as const
  const idsOf = (unit: Partial<SystemdUnitDiagnostics>) => ids(zookeeperOfM2(unit, hangUp))

  expect(idsOf({ seconds: 3 })).toEqual(['starting'])
  expect(idsOf({ exit: crashingDns.exit })).toEqual(['failing'])
  expect(idsOf({})).toEqual(['zookeeper-tls'])
})

test('a full heap is named also while the server serves between two crashes', () => {
  const log = 'java.lang.OutOfMemoryError: Java heap space'
  const idsWith = (text: string) => ids(zookeeperOfM2({ log: text, exit: crashingDns.exit }, { value: 'follower' }))

  expect([idsWith(log), idsWith('java.lang.OutOfMemoryError: unable to create native thread')]).toEqual([
    ['out-of-heap'],
    [],
  ])
})

test('a deployment that waits for Mesos is not rolled back', () => {
  const stuck = { id: 'd1', since: '2026-11-19T14:07:00Z', apps: ['/web'], lastGoodBackup: 'OLD' }

  expect(next(apps({ stuck: [{ ...stuck, problem: { message: 'a quota', suggestion: 'raise it' } }] }))).toBe(
    'raise it\nthen look again:  dcosctl status',
  )
})

test('an SDK service whose app is gone is first brought back, if there is a backup', () => {
  const volumes = { volumeCount: 3, silentNodes: [], silentActiveNodes: [], onDeactivated: [], waitingServices: [] }
  const lost = {
    ...frameworks({}, { id: 'F2', name: 'data/db', canLaunchTasks: false }),
    volumes: { ...volumes, causes: [], sdkServices: ['data/db'] },
  }
  const first = (changes: Partial<ClusterEvidence>) => String(causes({ ...lost, ...changes })[0]?.next[0])

  expect(first(apps({ all: 1 }))).toContain(`dcosctl restore ${backup} --only service:/data/db`)
  expect(first({ backup: { value: { ...backups, appsBefore: { backup: 'OLD', count: 3 } } } })).toContain('restore OLD')
  expect(first(apps({ schedulers: ['/data/db'] }))).toContain('frameworks list')
  expect(first({ backup: { value: { newest: null, apps: null, passedOver: [] } } })).toContain('frameworks list')
})
