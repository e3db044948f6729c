// For each gate of an upgrade: clusters in which its title is false, and clusters that do not answer its question.
import { NodeTimeoutError } from '../../../../src/clients/ssh/errors.ts'
import { runDcosChecksScript } from '../../../../src/cluster/dcos/check-runner.ts'
import { hostFactsForUpgradeScript } from '../../../../src/cluster/dcos/host-facts.ts'
import { nodeStatusScript } from '../../../../src/cluster/dcos/node.ts'
import { diagnoseEtcdScript } from '../../../../src/cluster/dcos/programs.ts'
import { agentElectionScript, masterElectionScript } from '../../../../src/cluster/discovery/nodes/election-survey.ts'
import { hostProbesScript } from '../../../../src/cluster/next-start/probes.ts'
import { unitStartsScript } from '../../../../src/cluster/next-start/units.ts'
import type { FakeNode } from '../../../utils/fake-node.ts'
import { settingsFile } from '../../../utils/fake-start.ts'
import { masters, type Scene } from './scene.ts'

type Change = (scene: Scene) => unknown

export interface Row {
  /** `only warns` is for a skipped trial, and for a missing answer where no quorum, data or tasks are at stake. */
  readonly kind: 'is false' | 'gets no answer' | 'only warns'
  readonly when: string
  readonly change: Change
  /** What the finding or the warning must name. */
  readonly culprit: string | RegExp
}

const rowOf =
  (kind: Row['kind']) =>
  (when: string, culprit: Row['culprit'], ...changes: readonly Change[]): Row => ({
    kind,
    when,
    culprit,
    change: scene => changes.map(change => change(scene)),
  })
const isFalse = rowOf('is false')
const noAnswer = rowOf('gets no answer')
const onlyWarns = rowOf('only warns')

const set =
  (node: string, fields: Partial<FakeNode>): Change =>
  scene =>
    Object.assign(scene.node(node), fields)

const timeOut = (node: string) => new NodeTimeoutError(node, { what: `${node} did not answer in time` })

/** Without a `result`, the script times out. All others still work. */
const onScript =
  (node: string, part: string, result?: { readonly exit: number; readonly stdout: string }): Change =>
  scene => {
    const { host } = scene.node(node)
    const { run } = host
    host.run = async (script, options) => {
      if (!script.includes(part)) return run(script, options)
      if (result) return { ...result, stderr: '' }
      throw timeOut(node)
    }
  }
const printsNothing = { exit: 0, stdout: '' }

/** The requests that match, as `PORT PATH BODY`, time out. All others still work. */
const silence =
  (nodes: readonly string[], pattern: RegExp): Change =>
  scene => {
    for (const { name, host } of nodes.map(scene.node)) {
      const { http } = host
      host.http = async request => {
        if (pattern.test(`${request.port} ${request.path} ${request.body ?? ''}`)) throw timeOut(name)
        return http(request)
      }
    }
  }
const silenceZookeeper =
  (node: string): Change =>
  scene =>
    Object.assign(scene.node(node).host, { connect: () => Promise.reject(timeOut(node)) })
const silenceAgentList = silence(masters, /^5050 \/(slaves|state) /)
const silenceTaskList = silence(masters, /^5050 (\/frameworks|.*GET_TASKS)/)
const silenceAppList = silence(masters, /^8080 \/v2\/apps/)

const failedChecks = '{"status":2,"checks":{"components":{"status":2,"output":"dcos-net is down"}}}'
const setChecks =
  (node: string, kind: keyof FakeNode['checks'], text: string): Change =>
  scene =>
    Object.assign(scene.node(node).checks, { [kind]: text })
const disconnect =
  (agent: string): Change =>
  scene =>
    Object.assign(scene.agent(agent), { active: false })
const unlist =
  (agent: string): Change =>
  scene =>
    scene.agents.splice(scene.agents.indexOf(scene.agent(agent)), 1)
const giveNewId =
  (agent: string): Change =>
  scene =>
    Object.assign(scene.agent(agent), { id: '68f22737-S99' })
const setApp =
  (fields: object): Change =>
  ({ marathon }) =>
    Object.assign(marathon.apps[0] ?? {}, fields)
const deleteApp: Change = ({ marathon }) => marathon.apps.pop()
const setTask =
  (framework: 'db' | 'queue' | 'batch', agent: string, fields: object): Change =>
  scene =>
    Object.assign(scene.task(framework, agent), fields)
const setHooks =
  (hooks: object): Change =>
  ({ ctx }) =>
    Object.assign(ctx.file.hooks ?? {}, hooks)
const breakStore =
  (message: string, ...methods: readonly (keyof Scene['store'])[]): Change =>
  ({ store }) => {
    for (const method of methods)
      Object.assign(store, {
        [method]() {
          throw new Error(message)
        },
      })
  }

/** The newest line is the first. */
const etcdCrashes = [8990, 8980, 8970].flatMap(second => [
  `journal dcos-etcd=[${second}.5] m2 systemd[1]: dcos-etcd.service: main process exited, code=exited, status=2`,
  `journal dcos-etcd=[${second}.0] m2 systemd[1]: Started etcd.`,
])

const allServing = (master: string): readonly Row[] => [
  isFalse(`Exhibitor calls ${master} down`, master, scene =>
    Object.assign(scene.row(scene.node(master).address), { code: 1, description: 'down' }),
  ),
  isFalse('Exhibitor knows only two servers', 'knows 2 servers', ({ exhibitor }) => exhibitor.rows.pop()),
  noAnswer('no Exhibitor answers', 'did not answer', silence(masters, /^8181 /)),
]

const zookeeperQuorum = (master: string): readonly Row[] => [
  isFalse(`ZooKeeper does not serve on ${master}`, master, set(master, { zookeeper: 'not-serving' })),
  isFalse('two ZooKeeper servers lead', '2 leaders', set(master, { zookeeper: 'leader' })),
  isFalse('no ZooKeeper server leads', '0 leaders', set('m1', { zookeeper: 'follower' })),
  noAnswer(`ZooKeeper is silent on ${master}`, master, silenceZookeeper(master)),
]

const oneMesosLeader = (master: string): readonly Row[] => [
  isFalse('no Mesos master leads', /no master is leading/i, set('m1', { mesos: 'standby' })),
  isFalse('two Mesos masters lead', /2 leaders|m1.*m[23]/, set(master, { mesos: 'leading' })),
  isFalse('the elected master has not recovered', 'm1', set('m1', { mesos: 'elected-not-recovered' })),
  isFalse(`${master} knows no leader`, master, set(master, { namesLeader: undefined })),
  noAnswer(`${master} does not say who leads`, master, silence([master], /^5050 \/redirect/)),
]

const registrarRecovered = (master: string): readonly Row[] => [
  isFalse(`${master} has not recovered its registrar log`, master, set(master, { recovered: false })),
  noAnswer(`${master} gives no metrics`, master, silence([master], /^5050 \/metrics/)),
]

const marathonConnected = (master: string): readonly Row[] => [
  isFalse(`Marathon is down on ${master}`, master, set(master, { faults: { marathon: 'closed' } })),
  isFalse(`Marathon answers 503 on ${master}`, master, set(master, { faults: { marathon: '503' } })),
  isFalse('Marathon has no leader', /leader/, ({ marathon }) => Object.assign(marathon, { leader: undefined })),
  isFalse('Marathon is not connected to Mesos', 'Marathon', ({ marathon }) =>
    Object.assign(marathon, { inMesos: { connected: false } }),
  ),
  noAnswer(`Marathon is silent on ${master}`, master, silence([master], /^8080 /)),
  noAnswer('Mesos does not list its frameworks', 'did not answer', silence(masters, /^5050 \/state-summary/)),
]

const databases = (master: string): readonly Row[] => [
  isFalse(`${master} lacks the overlay log`, new RegExp(`${master}.*overlay`), set(master, { overlayRecovered: 0 })),
  ...['3', 'no-majority', 'no-copies'].map(state =>
    isFalse(
      `CockroachDB on ${master} says ${state}`,
      new RegExp(`${master}.*CockroachDB`),
      set(master, { hostSays: [`iam=${state}`] }),
    ),
  ),
  isFalse(
    `etcd is unhealthy on ${master}`,
    new RegExp(`${master}.*etcd`),
    set(master, { etcd: { exit: 1, stdout: 'unhealthy\n' } }),
  ),
  isFalse(`${master} is no member of etcd`, `list ${master}`, scene => {
    const m1 = scene.node('m1')
    m1.etcd = { exit: 0, stdout: m1.etcd.stdout.replace(`etcd-${scene.node(master).address}`, '') }
  }),
  noAnswer(`CockroachDB is silent on ${master}`, master, set(master, { hostSays: ['iam=silent'] })),
  noAnswer(`the script about ${master}'s host times out`, master, onScript(master, hostFactsForUpgradeScript)),
  noAnswer(`etcd is silent on ${master}`, master, onScript(master, diagnoseEtcdScript)),
  noAnswer(`etcd prints nothing on ${master}`, master, onScript(master, diagnoseEtcdScript, printsNothing)),
]

/** A gate whose title names the node need not name it again. */
const dcosChecks = (node: string, name = node): readonly Row[] => [
  ...(['node-poststart', 'cluster'] as const).flatMap(kind => [
    isFalse(`a ${kind} check fails on ${node}`, new RegExp(`${name}.*dcos-net`), setChecks(node, kind, failedChecks)),
    noAnswer(`the ${kind} checks print nothing on ${node}`, new RegExp(`${name}.*${kind}`), setChecks(node, kind, '')),
  ]),
  noAnswer(`the checks time out on ${node}`, node, onScript(node, runDcosChecksScript)),
  noAnswer(
    `${node} has no check runner`,
    new RegExp(`${name}.*runner`),
    onScript(node, runDcosChecksScript, { exit: 0, stdout: 'runner=none\n' }),
  ),
]

const agentsRegistered = (agent: string): readonly Row[] => [
  isFalse(`${agent} has disconnected`, agent, disconnect(agent)),
  isFalse(`Mesos does not list ${agent}`, agent, unlist(agent)),
  noAnswer('Mesos does not list its agents', 'did not answer', silenceAgentList),
]

const hostIsHealthy = (node: string, name = node): readonly Row[] => [
  isFalse(`the clock of ${node} is off`, new RegExp(`${name}.*clock`), set(node, { hostSays: ['iam=0', 'clock=no'] })),
  isFalse(`a disk of ${node} is full`, new RegExp(`${name}.*disks`), set(node, { freeKib: 100 })),
  onlyWarns(`${node} can't tell about its clock`, node, set(node, { hostSays: ['iam=0', 'clock='] })),
  noAnswer(`${node} says nothing about its host`, node, onScript(node, hostFactsForUpgradeScript)),
]

const canStart = (node: string): readonly Row[] => [
  isFalse(`Mesos' unit is masked on ${node}`, node, scene =>
    Object.assign(scene.node(node).start.properties, { LoadState: 'masked' }),
  ),
  noAnswer(`systemd is silent on ${node}`, node, onScript(node, unitStartsScript)),
  noAnswer(`the probes time out on ${node}`, node, onScript(node, hostProbesScript)),
]

const masterCanStart = (master: string): readonly Row[] => [
  ...canStart(master),
  noAnswer(`Mesos does not run on ${master}`, master, set(master, { units: [] })),
  noAnswer(`systemd prints nothing on ${master}`, 'systemd', onScript(master, unitStartsScript, printsNothing)),
]

const mastersCanLead: readonly Row[] = [
  isFalse('a firewall blocks the elections of m2', 'm2', set('m2', { blockedPorts: { 3888: 'Connection refused' } })),
  isFalse("m2 can't write snapshots", 'm2', set('m2', { electionSays: ['snapshots denied=root .'] })),
  isFalse('Mesos on m2 has a wrong quorum', 'm2', set('m2', { masterFlags: { quorum: '3' } })),
  noAnswer('the trial times out on m2', 'm2', onScript('m2', masterElectionScript)),
  noAnswer('m2 does not tell its flags', 'm2', silence(['m2'], /^5050 \/flags/)),
  onlyWarns(
    "m2's bash can't try ports",
    'm2',
    set('m2', { electionSays: ['bash: /dev/tcp/127.0.0.11/5050: No such file or directory'] }),
  ),
  onlyWarns('the trial times out on a1', 'a1', onScript('a1', agentElectionScript)),
]

const nodeIsWell = (node: string): readonly Row[] => [
  isFalse(`${node} has the old version`, '2.1.1', set(node, { version: '2.1.1' })),
  isFalse(`${node} is half installed`, 'interrupted', set(node, { swap: 'install_progress' })),
  isFalse(`Mesos does not run on ${node}`, 'dcos-mesos', set(node, { units: [] })),
  noAnswer(`${node} does not tell its version`, node, onScript(node, nodeStatusScript)),
  ...dcosChecks(node, ''),
]

const oneVersion = (node: string): readonly Row[] => [
  isFalse(`${node} has the old version`, `2.1.1 on ${node}`, set(node, { version: '2.1.1' })),
  isFalse(`${node} is half installed`, node, set(node, { swap: 'install_progress' })),
  noAnswer(`${node} has no file with its version`, node, set(node, { version: undefined })),
  noAnswer(`${node} does not tell its version`, node, onScript(node, nodeStatusScript)),
]

const appsAsBefore: readonly Row[] = [
  isFalse('an app lacks a task', '/web', setApp({ tasksRunning: 2 })),
  isFalse('an app has an unhealthy task', '/web', setApp({ tasksUnhealthy: 1 })),
  noAnswer('Marathon does not list its apps', 'did not answer', silenceAppList),
  noAnswer('Marathon does not list its pods', 'did not answer', silence(masters, /^8080 \/v2\/pods/)),
  noAnswer('Mesos does not list its agents', 'did not answer', silenceAgentList),
]

const tasksKept = (agent: string): readonly Row[] => [
  isFalse(`a job on ${agent} is lost`, agent, setTask('batch', agent, { state: 'TASK_LOST' })),
  ...['master', 'agent'].map(knownTo =>
    isFalse(`only the ${knownTo} knows of a lost job`, agent, setTask('batch', agent, { state: 'TASK_LOST', knownTo })),
  ),
  noAnswer('nobody lists the tasks', 'did not answer', silenceTaskList, silence([agent], /^5051 /)),
  noAnswer(
    `the leader has forgotten a job, and ${agent} is silent`,
    agent,
    setTask('batch', agent, { state: 'TASK_LOST', knownTo: 'agent' }),
    silence([agent], /^5051 /),
  ),
]

const tasksRun = (agent: string): readonly Row[] => [
  ...['TASK_FAILED', 'TASK_KILLED', 'TASK_LOST', 'TASK_STAGING'].map(state =>
    isFalse(`the replica on ${agent} is in ${state}`, new RegExp(`db.*${agent}`), setTask('db', agent, { state })),
  ),
  isFalse(
    `the broker on ${agent} vanishes`,
    new RegExp(`queue.*${agent}`),
    setTask('queue', agent, { knownTo: 'nobody' }),
  ),
  isFalse(
    `the replica on ${agent} fails, and one starts where its volume is not`,
    new RegExp(`db.*${agent}`),
    setTask('db', agent, { state: 'TASK_FAILED' }),
    scene => scene.tasksOf('db').push({ ...scene.task('db', agent === 'a4' ? 'a1' : 'a4'), id: 'db-new' }),
  ),
  isFalse('a framework with replicas vanishes', 'db', ({ frameworks }) => frameworks.shift()),
  noAnswer('Mesos does not list its tasks', 'did not answer', silenceTaskList),
]

const replicaFinishes = (agent: string): Row =>
  isFalse(
    `the replica on ${agent} finishes`,
    new RegExp(`db.*${agent}`),
    setTask('db', agent, { state: 'TASK_FINISHED' }),
  )

const hookPasses: readonly Row[] = [
  isFalse('hooks.check fails', /hooks.check.*disk alarm/, setHooks({ check: 'echo disk alarm; exit 1' })),
  noAnswer('hooks.check hangs', 'hooks.check', setHooks({ check: 'sleep 3600', timeLimit: '0.05s' })),
  noAnswer('hooks.check is not in the cluster file any more', 'hooks.check', setHooks({ check: undefined })),
]

const mastersAreHealthy = (master: string): readonly Row[] =>
  [allServing, zookeeperQuorum, oneMesosLeader, registrarRecovered, marathonConnected, databases, dcosChecks].flatMap(
    rowsFor => rowsFor(master),
  )

/** For each of the conditions that `still-healthy` asks. */
export const rowsByCondition = {
  'the masters': mastersAreHealthy('m2'),
  "the masters' hosts": hostIsHealthy('m2'),
  "the schedulers' znodes": [
    isFalse(
      'Marathon has lost its znodes',
      '/web only in its memory',
      ...masters.map(name => set(name, { listZnodes: () => [] })),
    ),
    onlyWarns(
      'ZooKeeper opens no session',
      "schedulers' znodes",
      ...masters.map(name => set(name, { listZnodes: undefined })),
    ),
  ],
  'the agents': agentsRegistered('a4'),
  'the agents that are done': dcosChecks('a1'),
  'the tasks': [...tasksRun('a1'), noAnswer('Marathon does not list its apps', 'did not answer', silenceAppList)],
  'hooks.check': hookPasses,
} satisfies Record<string, readonly Row[]>

const stillHealthy = (['the masters', 'the agents', 'the tasks', 'hooks.check'] as const).flatMap(
  condition => rowsByCondition[condition],
)
/** The masters are finished first. */
const appVanishes = isFalse("an app vanishes with Marathon's old version", '/web', deleteApp, ({ marathon }) =>
  Object.assign(marathon, { version: '9.9.9' }),
)
const canaryPasses = rowsByCondition['the agents that are done']

/** m1 leads, so m3 follows m2. a1 is the canary, and a3 follows a2. The other lanes have the same gates. */
const filesComplete = (node: string): readonly Row[] => [
  isFalse(`the logs of ${node} end early`, node, set(node, { zxid: 0x200001000n })),
  noAnswer(`${node} can't be reached`, node, set(node, { reachable: false })),
  onlyWarns(`the files of ${node} can't be copied`, node, set(node, { streams: [] })),
]

export const rowsByGate: Readonly<Record<string, readonly Row[]>> = {
  'preflight/all-serving': allServing('m2'),
  'preflight/zookeeper-quorum': zookeeperQuorum('m2'),
  'preflight/one-mesos-leader': oneMesosLeader('m2'),
  'preflight/registrar-recovered': registrarRecovered('m2'),
  'preflight/marathon-connected': marathonConnected('m2'),
  'preflight/databases': [
    ...databases('m2'),
    isFalse('only m2 has no etcd, and all run one version', 'm2', set('m2', { etcd: { exit: 0, stdout: 'none\n' } })),
    isFalse(
      'm2 has lost the folder of CockroachDB, and m1 counts ranges that lack copies',
      /m[12].*CockroachDB/,
      set('m2', { hostSays: [] }),
      set('m1', { hostSays: ['iam=3'] }),
    ),
  ],
  'preflight/node-checks': dcosChecks('m2'),
  'preflight/agents-registered': agentsRegistered('a4'),
  'preflight/no-deployments': [
    isFalse('an app is being deployed', '/web', ({ marathon }) =>
      marathon.deployments.push({ id: 'd1', affectedApps: ['/web'] }),
    ),
    noAnswer('Marathon does not list its deployments', 'did not answer', silence(masters, /^8080 \/v2\/deployments/)),
  ],
  'preflight/group-by-has-number': [
    isFalse(
      "an app has GROUP_BY without a number, by which only the target's Marathon divides",
      '/web',
      ({ marathon }) => {
        marathon.version = '1.10.26'
        Object.assign(marathon.apps[0] ?? {}, { constraints: [['hostname', 'GROUP_BY']] })
      },
    ),
    noAnswer('Marathon does not list its apps', 'did not answer', silence(masters, /^8080 \/v2\/apps/)),
  ],
  'preflight/etcd-runs': [
    isFalse(
      'etcd has stopped on m2',
      'm2',
      set('m2', { electionSays: ['wanted dcos-etcd=yes', 'uptime=9000', 'other=dcos-etcd failed'] }),
    ),
    isFalse(
      'etcd keeps crashing on m2',
      'm2',
      set('m2', { electionSays: ['wanted dcos-etcd=yes', 'uptime=9000', 'other=dcos-etcd active', ...etcdCrashes] }),
    ),
    noAnswer('the script times out on m2', 'm2', onScript('m2', masterElectionScript)),
    noAnswer(
      'systemd does not answer on m2',
      'm2',
      set('m2', { electionSays: ['wanted dcos-etcd=yes', 'uptime=9000', 'other=dcos-etcd unknown'] }),
    ),
    isFalse('only m2 has no unit of etcd, or a masked one', 'm2', set('m2', { electionSays: [] })),
  ],
  'preflight/hosts-ready': [
    ...hostIsHealthy('m2'),
    ...hostIsHealthy('a4'),
    onlyWarns('Mesos does not list its agents', 'agents', silenceAgentList),
  ],
  'preflight/masters-can-start': masterCanStart('m2'),
  'preflight/masters-can-lead': mastersCanLead,
  'preflight/script-reachable': ['m2', 'a4'].flatMap(node => [
    isFalse(`${node} gets a 404`, node, set(node, { scriptDigest: undefined })),
    isFalse(`${node} gets another script`, node, set(node, { scriptDigest: 'cd'.repeat(32) })),
    noAnswer(`the download times out on ${node}`, node, onScript(node, 'curl')),
  ]),
  'preflight/hooks.check': hookPasses,

  'backup/files-complete': filesComplete('m2'),
  'backup/store-writable': [
    isFalse('the store is read-only', 'read-only', breakStore('read-only file system', 'check')),
    noAnswer('the store is silent', 'timed out', breakStore('timed out', 'check')),
  ],
  'backup/fresh': [
    isFalse('the backup is not in the store', '7f3a', scene => Object.assign(scene, { backup: 'none' })),
    isFalse('the backup was not read back', /7f3a.*read back/, scene =>
      Object.assign(scene, { backup: 'not read back' }),
    ),
    noAnswer('the store is silent', 'timed out', breakStore('timed out', 'list', 'get')),
  ],

  'masters/m3/others-are-well': [
    ...zookeeperQuorum('m2'),
    ...registrarRecovered('m2'),
    isFalse('a step still runs on m2', 'm2', scene =>
      scene.node('m2').steps.begun.set('/var/lib/dcosctl/r1/masters_2fm2_2frestart', {
        script: '',
        state: 'running',
        exit: 0,
        output: '',
      }),
    ),
  ],
  'masters/m3/masters-can-lead': mastersCanLead,
  'masters/m3/files-complete': filesComplete('m3'),
  'masters/m3/masters-can-start': masterCanStart('m3'),
  'masters/m3/still-healthy': [
    ...stillHealthy,
    ...databases('m3'),
    ...dcosChecks('m3'),
    ...rowsByCondition["the masters' hosts"],
    ...rowsByCondition["the schedulers' znodes"],
    isFalse(
      'a reboot of m2 is scheduled',
      /m2.*reboot/,
      set('m2', { hostSays: ['iam=0', 'shutdown USEC=1798232400000000', 'shutdown MODE=reboot'] }),
    ),
  ],
  'masters/m3/all-serving': allServing('m3'),
  'masters/m3/registrar-recovered': registrarRecovered('m3'),
  'masters/m3/node-is-well': nodeIsWell('m3'),
  'masters/m3/one-mesos-leader': oneMesosLeader('m3'),
  'masters/m3/marathon-connected': marathonConnected('m3'),
  'masters/m3/agents-registered': agentsRegistered('a4'),
  'masters/one-version': oneVersion('m2'),
  'masters/still-healthy': [...stillHealthy, appVanishes],

  'agents/still-healthy': [...stillHealthy, ...canaryPasses, ...agentsRegistered('a1'), replicaFinishes('a1')],
  'agents/a3/attributes-kept': [
    ...canStart('a3'),
    isFalse('an attribute of a3 would change', /a3.*rack/, scene =>
      Object.assign(scene.node('a3').start.files, { [settingsFile]: 'MESOS_ATTRIBUTES=rack:r2\n' }),
    ),
    noAnswer('systemd prints nothing on a3', 'systemd', onScript('a3', unitStartsScript, printsNothing)),
    onlyWarns('the agent on a3 is down', 'a3', set('a3', { flags: undefined, units: [] }), disconnect('a3')),
  ],
  'agents/a3/tasks-survive': [
    ...appsAsBefore,
    isFalse('a framework keeps no checkpoints', 'batch', ({ frameworks }) =>
      Object.assign(frameworks[2] ?? {}, { checkpoint: false }),
    ),
    isFalse('executors give up before a3 is back', 'a3', scene =>
      Object.assign(scene.node('a3').start.environment, { MESOS_RECOVERY_TIMEOUT: '10secs' }),
    ),
    isFalse('a job is still starting', 'batch', setTask('batch', 'a3', { state: 'TASK_STAGING' })),
    noAnswer('nobody lists the tasks', 'did not answer', silenceTaskList, silence(['a3'], /^5051 /)),
    noAnswer('systemd is silent on a3', 'a3', onScript('a3', unitStartsScript)),
    noAnswer('systemd prints nothing on a3', 'systemd', onScript('a3', unitStartsScript, printsNothing)),
    noAnswer("the checkpoints of a3 can't be read", 'a3', onScript('a3', hostProbesScript)),
  ],
  'agents/a3/healthy-before-turn': [
    ...dcosChecks('a3'),
    ...hostIsHealthy('a3'),
    onlyWarns(
      'the agent on a3 is down',
      'a3 was down before the run reached it',
      setChecks('a3', 'node-poststart', failedChecks),
      set('a3', { flags: undefined, units: [] }),
    ),
    isFalse(
      'a3 fails its checks and is slow with its metrics, while it is active and its tasks run',
      'dcos-net',
      setChecks('a3', 'node-poststart', failedChecks),
      silence(['a3'], /^5051 \/metrics/),
    ),
  ],
  'agents/a3/still-healthy': [
    ...stillHealthy,
    ...['a1', 'a2'].flatMap(agent => [...dcosChecks(agent), replicaFinishes(agent)]),
    isFalse(
      'the broker on a1 fails, and the one on a3 has restarted',
      /queue.*a1/,
      setTask('queue', 'a1', { state: 'TASK_FAILED' }),
      scene => scene.tasksOf('queue').push({ ...scene.task('queue', 'a3'), id: 'queue-new' }),
      setTask('queue', 'a3', { state: 'TASK_FAILED' }),
    ),
    isFalse(
      'hooks.check fails and a3 is slow with its metrics, while it is active and its tasks run',
      'hooks.check',
      setHooks({ check: 'false' }),
      silence(['a3'], /^5051 \/metrics/),
    ),
  ],
  'agents/a3/agent-registered': [...agentsRegistered('a3'), isFalse('a3 has a new id', /a3.*new id/, giveNewId('a3'))],
  'agents/a3/node-is-well': nodeIsWell('a3'),
  'agents/a3/tasks-kept': tasksKept('a3'),
  'agents/a3/tasks-return': [...tasksRun('a3'), replicaFinishes('a3')],

  'after/one-version': [...oneVersion('m2'), ...oneVersion('a3')],
  'after/as-before': [
    ...appsAsBefore,
    isFalse('a3 has disconnected', 'a3', disconnect('a3')),
    isFalse('a3 has a new id', 'a3', giveNewId('a3')),
    isFalse('Marathon is another framework', 'framework id', ({ marathon }) =>
      Object.assign(marathon, { frameworkId: '68f22737-0002' }),
    ),
  ],
  'after/tasks-kept': tasksKept('a3'),
  'after/still-healthy': [...stillHealthy, ...canaryPasses, ...dcosChecks('a4'), replicaFinishes('a2'), appVanishes],
}
