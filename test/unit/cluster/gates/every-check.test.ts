// Whatever a service does, asking a check ends with a verdict that says what was seen, and never throws.

import { expect, test } from 'vitest'
import type { SubtreeRestore } from '../../../../src/plan/actions/restore.ts'
import type { Check } from '../../../../src/plan/checks.ts'
import { gateChecks } from '../../../../src/runs/gates.ts'
import { sampleChecks } from '../../../security/every-part.ts'
import type { HttpFault } from '../../../utils/fake-node.ts'
import { type FakeContext, fakeContext } from '../../../utils/fake-world.ts'
import { verdictOf } from './verdict.ts'

const masters = ['m1', 'm2', 'm3']
const script = { url: 'http://bootstrap/x.sh', sha256: 'ab'.repeat(32), from: '2.1.1', to: '2.2.1' }
const baseline = { frameworkId: '68f22737-0001', agents: [], apps: [] }

const subtree: SubtreeRestore = {
  source: { store: '/nowhere', backup: 'b', object: 'o', sha256: 'ab'.repeat(32), identity: null },
  at: null,
  path: '/p',
  into: '/p',
  how: 'merge',
  removesUpTo: '0x0',
}

/** These differ from the samples, so that they fit the fake cluster. */
const every: typeof sampleChecks = {
  ...sampleChecks,
  'docker-supported': { type: 'docker-supported', node: 'a1', version: '2.1.1', before: {} },
  'host-changes': { type: 'host-changes', node: 'a1', before: {} },
  'may-go-down': { type: 'may-go-down', node: 'a1', id: '68f22737-S0', stop: { kind: 'ends-all' } },
  'can-drain': { type: 'can-drain', agents: [{ node: 'a1', id: '68f22737-S0' }] },
  'tasks-return': { type: 'tasks-return', node: 'a1' },
  'machine-registered': {
    type: 'machine-registered',
    node: 'a1',
    id: '68f22737-S0',
    before: { cpus: 4, mem: 2048, disk: 4096, reserved: [] },
  },
  'kafka-in-sync': { type: 'kafka-in-sync', roots: ['/'] },
  'all-serving': { type: 'all-serving', masters },
  'one-mesos-leader': { type: 'one-mesos-leader', masters },
  'registrar-recovered': { type: 'registrar-recovered', masters },
  'zookeeper-quorum': { type: 'zookeeper-quorum', masters },
  'members-serve': { type: 'members-serve', members: masters, version: '3.4.14' },
  'members-can-upgrade': { type: 'members-can-upgrade', to: '3.9.5', members: [{ node: 'm1' }] },
  'members-can-start': { type: 'members-can-start', members: [{ node: 'm1' }] },
  'member-has-settings': { type: 'member-has-settings', node: 'm1', changes: [] },
  'zookeeper-at-rest': { type: 'zookeeper-at-rest', masters },
  'apps-settled': { type: 'apps-settled', apps: ['/web'], pods: [] },
  'gets-traffic': { type: 'gets-traffic', app: '/web', instances: 1, drained: null, balancers: ['/marathon-lb'] },
  'operator-agrees': { type: 'operator-agrees', app: '/web', canary: '/web-next', instances: 1, of: 3 },
  'agents-registered': { type: 'agents-registered', expected: 'all-known' },
  'one-version': { type: 'one-version', nodes: masters },
  'others-are-well': { type: 'others-are-well', node: 'm1', others: ['m2', 'm3'] },
  'masters-can-lead': { type: 'masters-can-lead', masters },
  'node-is-well': { type: 'node-is-well', node: 'm1', role: 'master', version: '2.1.1' },
  'attributes-kept': { type: 'attributes-kept', node: 'a1', version: '2.1.1', reinstalls: true },
  'masters-can-start': { type: 'masters-can-start', masters, reinstalls: true },
  'services-can-start': { type: 'services-can-start', what: 'zookeeper', masters },
  'tasks-kept': {
    type: 'tasks-kept',

    agents: [{ node: 'a1', id: '68f22737-S0', running: [], accepted: [] }],
    acceptedFrameworks: [],
  },
  'agent-state': { type: 'agent-state', node: 'a1', id: '68f22737-S0', is: 'active' },
  'hosts-ready': { type: 'hosts-ready', masters },
  'script-reachable': { type: 'script-reachable', nodes: masters, script },
  'store-writable': { type: 'store-writable', store: '/nowhere' },
  'backup-fresh': { type: 'backup-fresh', atMost: 60 },
  'subtree-as-backup': { type: 'subtree-as-backup', ...subtree },
  'applications-stopped': {
    type: 'applications-stopped',
    applications: [{ id: 'kafka', name: 'Kafka', roots: ['/'], mayBeUnreadable: false, startCounters: [] }],
  },
  'as-before': { type: 'as-before', baseline },
  'restored-data-serves': {
    type: 'restored-data-serves',
    what: 'replicated-log',
    masters,
    image: 'ab'.repeat(32),
    sample: [],
  },
  'ready-for-swap': { type: 'ready-for-swap', what: 'zookeeper', masters, version: '2.1.1', room: 1000 },
  'others-can-fill': { type: 'others-can-fill', node: 'm1', others: ['m2', 'm3'] },
  'member-is-filled': { type: 'member-is-filled', node: 'm1', others: ['m2', 'm3'] },
  'marathon-connected': { type: 'marathon-connected', masters },
  'etcd-restored': { type: 'etcd-restored', masters },
  'iam-restored': { type: 'iam-restored', node: 'm1', source: subtree.source },
  'agents-returned': { type: 'agents-returned', agents: [{ node: 'a1', address: '127.0.0.21', id: '68f22737-S0' }] },
}
const checks = Object.values(every)
const ofNoNode: readonly Check['type'][] = ['store-writable', 'backup-fresh', 'subtree-as-backup']

test('there is a sample of every check', () => {
  expect(checks.map(({ type: ask }) => ask).toSorted()).toEqual(Object.keys(gateChecks).toSorted())
})

const allNodes = (fake: FakeContext, change: (node: ReturnType<FakeContext['node']>) => void) => {
  for (const name of [...masters, 'a1', 'a2', 'a3']) change(fake.node(name))
}

/** Asked only while no quorum serves. */
const ofNoQuorum: Check['type'] = 'zookeeper-at-rest'
/** What a fake node does not have: data that was swapped, or a server without DC/OS (test/unit/cluster/ensemble). */
const ofRealNodes: readonly Check['type'][] = ['restored-data-serves', 'ready-for-swap', 'members-ready']
/** test/unit/operations/frameworks/upgrade.test.ts */
const ofScheduler: Check['type'] = 'plans-complete'
/** test/unit/operations/apps/side-by-side */
const ofTwoVersions: readonly Check['type'][] = ['gets-traffic', 'operator-agrees']
/** test/unit/operations/restore/databases */
const ofDatabases: readonly Check['type'][] = ['etcd-restored', 'calico-network', 'iam-answers', 'iam-restored']
/** test/unit/operations/recover */
const ofRecovery: readonly Check['type'][] = ['marathon-knows-tasks', 'marathon-recovered', 'old-masters-silent']
/** test/unit/operations/restore/volumes */
const ofRestoredApps: Check['type'] = 'apps-restarted'
/** test/unit/operations/restore/schedulers */
const ofSchedulers: readonly Check['type'][] = ['schedulers-stopped', 'metronome-answers']
/** test/unit/operations/restore/applications */
const ofApplications: Check['type'] = 'applications-stopped'
/** test/unit/operations/members */
const ofMembers: readonly Check['type'][] = [
  'members-can-start',
  'same-server',
  'keeps-release',
  'upgrade-lasts',
  'not-downgraded',
  'same-as-model',
  'same-ports',
  'members-can-upgrade',
  'member-has-settings',
  'machine-is-empty',
  'machine-has-files',
  'servers-can-elect',
  'servers-have-lists',
  'server-can-stop',
  'server-has-joined',
  'server-is-dead',
  'servers-in-sync',
  'member-has-snapshot',
  'version-reads-data',
]
/** test/e2e/ensemble/ensemble-maintain.test.ts */
const ofKafka: Check['type'] = 'kafka-in-sync'
/** test/unit/runs/check-hook.test.ts */
const ofHook: Check['type'] = 'hook-passes'
const testedElsewhere = [
  ofHook,
  ofKafka,
  ofMembers,
  ofNoNode,
  ofApplications,
  ofRealNodes,
  ofTwoVersions,
  ofScheduler,
  ofNoQuorum,
  ofDatabases,
  ofRecovery,
  ofRestoredApps,
  ofSchedulers,
].flat()

test.each(checks.filter(({ type: ask }) => !testedElsewhere.includes(ask)))(
  '$ask is well on a cluster that is well',
  async check => {
    expect(await verdictOf(fakeContext(), check)).toMatchObject({ passed: true })
  },
)

test('a backup from the disks is not well on a cluster that is well', async () => {
  expect(await verdictOf(fakeContext(), every['zookeeper-at-rest'])).toMatchObject({
    passed: false,
    observed: 'ZooKeeper has a quorum again',
    suggestion: 'take a normal backup:  dcosctl backup',
  })
})

test.each(checks)('$ask is not well when no node can be reached', async check => {
  const fake = fakeContext()
  allNodes(fake, node => {
    node.reachable = false
  })

  const { passed, observed, expected } = await verdictOf(fake, check)

  expect(passed).toBe(false)
  expect(observed).not.toBe('')
  expect(expected).not.toBe('')
})

const askedOverHttp = [
  every['all-serving'],
  every['one-mesos-leader'],
  every['registrar-recovered'],
  every['no-deployments'],
  every['agents-registered'],
  every['agent-registered'],
  every['others-are-well'],
  every['as-before'],
  every['agents-returned'],
  every['marathon-recovered'],
  every['may-go-down'],
]
const answers: readonly (readonly [HttpFault, RegExp])[] = [
  ['401', /401: it requires a login/],
  ['html', /an HTML page, not JSON/],
  ['307', /with 307/],
  ['503', /503 "No leader elected"/],
  ['garbage', /JSON that is cut off or damaged/],
  ['closed', / is not running on m\d: nothing listens on port \d+/],
]

for (const check of askedOverHttp) {
  test.each(answers)(`${check.type} names what came instead: %s`, async (fault, said) => {
    const fake = fakeContext()
    allNodes(fake, ({ faults }) => {
      Object.assign(faults, { mesos: fault, marathon: fault, exhibitor: fault })
    })

    const { passed, observed } = await verdictOf(fake, check)

    expect(passed).toBe(false)
    expect(observed).toMatch(said)
  })
}
