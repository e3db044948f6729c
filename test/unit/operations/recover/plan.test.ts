// What `dcosctl recover` plans and refuses, given what it found on the masters, on the agents and in the backup.

import { expect, test, vi } from 'vitest'
import { createInitialRunState, createRunStateTracker, replayRunEvents } from '../../../../src/engine/state.ts'
import { readBackedUpMasters, readBackupData } from '../../../../src/operations/recover/backup-data.ts'
import { requireNewCertificates } from '../../../../src/operations/recover/certificates.ts'
import { findAddressesOnAgents, findFormerAddresses } from '../../../../src/operations/recover/old-masters.ts'
import { planRecovery } from '../../../../src/operations/recover/plan-recovery.ts'
import { surveyAgents, surveyMasters } from '../../../../src/operations/recover/survey.ts'
import { knownApplications } from '../../../../src/operations/restore/applications/index.ts'
import { collectApplicationZnodes } from '../../../../src/operations/restore/applications/read-znodes.ts'
import { ApplicationZnodeCollector } from '../../../../src/operations/restore/applications/znodes.ts'
import { iamAnswersCheck } from '../../../../src/operations/restore/iam/gates.ts'
import { type DcosPlan, parsePlan } from '../../../../src/plan/dcos-plan.ts'
import { getRunError, suggestForPausedRun } from '../../../../src/runs/reports/explain-outcome.ts'
import type { JsonObject } from '../../../lab/services/json.ts'
import { accepting } from '../../../utils/consent.ts'
import type { HttpFault } from '../../../utils/fake-node.ts'
import { fakeContext } from '../../../utils/fake-world.ts'
import { noteTexts } from '../../../utils/plan-notes.ts'
import { manifestOf } from '../../health/seen-cluster.ts'
import { checkAndFormatPlan, formatShortPlan, formatVerbosePlan } from '../../plan/plan-text.ts'
import { readRecordedTree } from '../restore/applications/recordings.ts'
import { readZnodes, recordedVolumes, without } from '../restore/volumes/recorded.ts'

vi.mock('../../../../src/operations/recover/backup-data.ts')
vi.mock('../../../../src/operations/recover/certificates.ts')
vi.mock('../../../../src/operations/recover/old-masters.ts')
vi.mock('../../../../src/operations/recover/survey.ts')
vi.mock('../../../../src/operations/restore/iam/gates.ts')
vi.mock('../../../../src/operations/recover/install-script.ts', () => ({
  pinInstallScript: async (...[, , , , newList]: unknown[]) => ({
    url: 'http://bootstrap.example/dcos_install.sh',
    sha256: 'cd'.repeat(32),
    packages: (newList ? '12' : 'ef').repeat(32),
  }),
}))

const ours = 'aa11bb22-0000-4000-8000-00000000cafe'
const other = 'bb22cc33-0000-4000-8000-00000000beef'
const packages = 'ef'.repeat(32)
const known = '11111111-2222-4333-8444-555555555555'
const newer = '99999999-2222-4333-8444-555555555555'
const marathon = { id: '68f22737-0001', name: 'marathon' }
const pinned = (object: string) => ({
  store: '/srv/backups',
  backup: '2026-11-20T020000Z-7f3a',
  object,
  sha256: 'ab'.repeat(32),
  identity: null,
})
const registered = [{ id: '68f22737-S0', hostname: '127.0.0.21' }]
const tree = (position: bigint, more = {}) => ({
  position,
  roomKib: 1,
  clusterId: ours,
  marathonFrameworkId: marathon.id,
  appIds: ['/web'],
  tasks: new Set([`web.instance-${known}._app.1`]),
  sample: [
    { path: '/marathon', czxid: '0x3' },
    { path: '/cockroach/nodes', czxid: '0x4' },
  ],
  memberLists: [],
  schedulerZnodes: [],
  writtenAt: 5000,
  ...more,
})
const logs = (position: bigint, agents = registered) => ({ position, roomKib: 1, agents, outOfService: [] })

const empty = (node: string) => ({ node, status: { roles: [] } })
const installed = { roles: ['master'], version: '2.1.1', packages }
/** Its data is this much newer than the backup's. */
const survivor = (node: string, ahead = 5n, status = {}) => ({
  node,
  clusterId: ours,
  status: { ...installed, clusterId: ours, ...status },
  zookeeper: { node, data: tree(100n + ahead) },
  logs: { node, data: logs(100n + ahead) },
  etcd: { node, data: { position: 100n + ahead, roomKib: 1 } },
})
const newlyInstalled = (node: string, apps: string[] = [], agents = registered) => ({
  node,
  clusterId: other,
  status: { ...installed, clusterId: other },
  zookeeper: { node, data: tree(900n, { clusterId: other, appIds: apps, marathonFrameworkId: 'empty-0000' }) },
  logs: { node, data: logs(900n, agents) },
  etcd: { node, data: { position: 900n, roomKib: 1 } },
})
const agent = (
  more = {},
  tasks: readonly object[] = [{ id: `web.instance-${known}._app.1`, framework: marathon }],
) => ({
  node: 'a1',
  address: '127.0.0.21',
  installation: { version: '2.1.1', clusterId: ours, ...more },
  mesos: { id: '68f22737-S0', tasks },
})

const names = ['m1', 'm2', 'm3']
const allEmpty = names.map(empty)

async function plan(
  masters: readonly object[],
  accept: string[],
  {
    agents = [agent()] as unknown[],
    mesosLeads = false,
    leaderFault = undefined as HttpFault | undefined,
    iamAnswers = false,
    backup = {},
    saved = names,
    former = [] as string[],
    onAgents = [] as string[],
    hasStaticList = true,
    withNewCertificates = [] as string[],
    reserved = [] as JsonObject[],
    applicationChoices = {},
  } = {},
) {
  const cluster = fakeContext({ agents: 1 })
  cluster.agent('a1').reserved = reserved
  if (!mesosLeads) for (const name of names) cluster.node(name).mesos = 'standby'
  if (leaderFault) cluster.node('m1').faults.mesos = leaderFault
  vi.mocked(surveyMasters).mockResolvedValue(masters as never)
  vi.mocked(findFormerAddresses).mockResolvedValue(former)
  vi.mocked(findAddressesOnAgents).mockResolvedValue(onAgents)
  vi.mocked(requireNewCertificates).mockResolvedValue(withNewCertificates)
  vi.mocked(surveyAgents).mockResolvedValue(agents as never)
  vi.mocked(iamAnswersCheck).mockResolvedValue({ passed: iamAnswers, observed: '', expected: '' })
  vi.mocked(readBackedUpMasters).mockResolvedValue({
    installation: {
      version: '2.1.1',
      commit: 'abc',
      packages,
      bootstrapUrl: '',
      resolvers: [],
      masterList: hasStaticList ? former : undefined,
    },
    masters: saved.map(node => ({
      node,
      source: pinned(`nodes/${node}.tar.zst`),
      files: [{ path: 'var/lib/dcos/exhibitor-tls-artifacts/a.jks', mode: 0o600, bytes: Buffer.alloc(0) }],
      skipped: [],
    })),
  })
  vi.mocked(readBackupData).mockResolvedValue({
    zookeeper: {
      source: pinned('zookeeper/files.tar.zst'),
      content: { serverVersion: '3.4.14', fuzzEnd: '0x1' },
      data: tree(100n),
    },
    logs: { source: pinned('mesos/logs.tar.zst'), data: logs(100n) },
    etcd: { source: pinned('etcd/etcd.tar.gz.zst'), data: { position: 100n, roomKib: 1 } },
    iam: pinned('iam/iam.sql.zst'),
    tasks: new Set(['kafka-0']),
    applications: new ApplicationZnodeCollector(knownApplications),
    ...backup,
  } as never)
  const accepted = accept.map(what => ({ what, by: 'ann', reason: 'fire' }))
  const manifest = { ...manifestOf(), backup: '2026-11-20T020000Z-7f3a', started: '2026-11-20T02:00:00Z' }
  const made = parsePlan(
    await accepting(
      planRecovery(cluster.ctx, manifest, {
        identity: undefined,
        scriptUrl: undefined,
        damaged: new Set(),
        accepted,
        applicationChoices,
      }),
      ...accept,
    ),
  )
  const parts = made.stages
    .flatMap(({ parts }) => parts)
    .flatMap(part => (part.kind === 'rolling' ? part.lanes.flatMap(lane => lane.parts) : [part]))
  const actions = parts.flatMap(part => (part.kind === 'step' ? [part.action] : []))
  const of = (what: string) => actions.filter(action => action.type === what)
  return { ...made, ids: parts.map(({ id }) => id), actions, of, text: formatVerbosePlan(made) }
}

const refusal = (made: Promise<unknown>) =>
  made.then(
    () => 'no refusal',
    error => `${error.code} ${error.message} ${error.next}`,
  )

test('all masters are empty', async () => {
  const made = await plan(allEmpty, ['empty-machine'])

  await expect(checkAndFormatPlan(made)).toMatchFileSnapshot('../../../fixtures/golden/recover.txt')
  await expect(formatShortPlan(made)).toMatchFileSnapshot('../../../fixtures/golden/recover, short.txt')
})

test('nothing starts before every master is stopped, the survivor is saved and all data is in place', async () => {
  const { actions, ids } = await plan([empty('m1'), empty('m2'), survivor('m3')], ['empty-machine'])
  const order = actions.map(action => action.type).filter((what, at, all) => what !== all[at - 1])

  expect(order.slice(0, 8)).toEqual([
    'hold-master',
    'save-master-data',
    'restore-master-files',
    'install-node',
    'prepare-data-folders',
    'stage-survivor-data',
    'put-data-in-place',
    'release-services',
  ])
  expect(ids.filter(id => id.endsWith('/switch')).at(-1)).toBe('data/zookeeper/switch')
  expect(ids.indexOf('open/m1/open')).toBeGreaterThan(ids.indexOf('agents/returned'))
})

test('apps start before the users are loaded, and nobody can log in until then', async () => {
  const { actions } = await plan(allEmpty, ['empty-machine'])
  const order = actions.flatMap(action => (action.type === 'release-services' ? action.services : [action.type]))

  expect(order.lastIndexOf('marathon')).toBeLessThan(order.indexOf('save-iam'))
  expect(order.lastIndexOf('metronome')).toBeLessThan(order.indexOf('save-iam'))
  expect(order.indexOf('adminRouter')).toBeGreaterThan(order.lastIndexOf('reload-iam'))
})

test('if the users fail to load, the pause says that apps run, and offers a way on', async () => {
  const made = await plan(allEmpty, ['empty-machine'])
  const by = { user: 'ann', host: 'desk', pid: 1, token: 1 }
  const lanes = ['stop', 'start', 'open'].flatMap(rolling =>
    names.flatMap(node => [
      { event: 'lane-started', rolling, node, reason: '' } as const,
      { event: 'lane-finished', rolling, node } as const,
    ]),
  )
  const state = replayRunEvents([{ event: 'run-started', run: 'r1', plan: made, by }, ...lanes]) ?? expect.unreachable()
  const stop = { part: 'iam/restore', why: 'step', reason: 'it failed' } as const

  const error = getRunError({ run: 'r1', state, outcome: { run: 'paused', stop } })

  expect(error?.state).toContain('Marathon runs your apps again. Admin Router stays stopped')
  expect(error?.next.join('\n')).toMatch(/becomes administrator.*run resolve iam\/restore --as done/)
})

test('tasks that would end are named by their apps', async () => {
  const tasks = [1, 2].map(n => ({ id: `shop_web.instance-${newer}._app.${n}`, framework: marathon }))
  const agents = [agent({}, [...tasks, { id: 'kafka-1', framework: { id: 'k', name: 'kafka' } }])]

  expect(await refusal(plan(allEmpty, ['empty-machine'], { agents }))).toContain('3 tasks of /shop/web and kafka.')
})

test("a survivor's newer data is used, and it keeps its programs and files", async () => {
  const { of } = await plan([empty('m1'), survivor('m2', 1n), survivor('m3', 9n)], ['empty-machine'])

  expect(of('stage-survivor-data')).toMatchObject(
    ['replicated-log', 'etcd', 'zookeeper'].map(what => ({ what, survivors: ['m3', 'm2'] })),
  )
  expect(of('install-node')).toMatchObject([{ node: 'm1' }])
  expect(of('restore-master-files').map(action => 'onlyMissing' in action)).toEqual([false, true, true])
})

test('a master that stopped before the backup is no source', async () => {
  const { of } = await plan([empty('m1'), empty('m2'), survivor('m3', -1n)], ['empty-machine'])

  expect([of('stage-survivor-data').length, of('stage-zookeeper-image').length]).toEqual([0, 1])
})

test("a survivor's damaged log needs an acceptance, which leaves its other data in use", async () => {
  const masters = [empty('m1'), empty('m2'), { ...survivor('m3'), logs: { node: 'm3', why: 'it has holes' } }]

  expect(await refusal(plan(masters, ['empty-machine']))).toMatch(/m3 \(it has holes\).*--accept lose-damaged-data/s)
  const { of } = await plan(masters, ['empty-machine', 'lose-damaged-data'])
  expect([of('stage-log-image'), of('stage-survivor-data')]).toMatchObject([
    [{}],
    [{ what: 'etcd' }, { what: 'zookeeper' }],
  ])
})

test('a survivor whose data could not be fetched needs an acceptance, also beside one whose data could', async () => {
  const withLogs = (logs: object) => [empty('m1'), survivor('m2', 1n), { ...survivor('m3'), logs }]
  const unread = withLogs({ node: 'm3', why: 'no answer', isUnread: true })

  expect(await refusal(plan(unread, ['empty-machine']))).toMatch(/m3 \(no answer\).*--accept lose-damaged-data/s)
  expect(await refusal(plan(unread, ['empty-machine', 'lose-damaged-data']))).toBe('no refusal')
  expect(await refusal(plan(withLogs({ node: 'm3', why: 'it is not VOTING' }), ['empty-machine']))).toBe('no refusal')
})

test('etcd that is behind the backup on a master that has outlived it may have been restored, and needs an acceptance', async () => {
  const masters = [empty('m1'), empty('m2'), { ...survivor('m3'), etcd: survivor('m3', -9n).etcd }]

  expect(await refusal(plan(masters, ['empty-machine']))).toMatch(/etcd may be newer.*--accept lose-damaged-data/s)
})

test("users that masters still have are replaced by the backup's only with an acceptance", async () => {
  const masters = names.map(name => ({ ...survivor(name), hasIamFiles: true }))

  expect(await refusal(plan(masters, []))).toContain('--accept lose-newer-users')
  expect((await plan(masters, ['lose-newer-users'])).of('restore-iam')).toHaveLength(1)
  expect((await plan(masters, [], { iamAnswers: true })).of('restore-iam')).toHaveLength(0)
})

test('beside a survivor of another version, the backup needs an acceptance', async () => {
  const masters = [empty('m1'), empty('m2'), survivor('m3', 5n, { version: '2.2.1' })]

  expect(await refusal(plan(masters, ['empty-machine']))).toMatch(/unlike m3 \(2.2.1\).*--accept lose-newer-data/s)
  const { of, accepted } = await plan(masters, ['empty-machine', 'lose-newer-data'])
  expect([of('stage-survivor-data'), accepted.map(({ what }) => what)]).toEqual([
    [],
    ['empty-machine', 'lose-newer-data'],
  ])
})

test('the way back reinstalls only upgraded masters, and is refused once an agent is upgraded', async () => {
  const masters = [survivor('m1', 5n, { version: '2.2.1' }), survivor('m2'), survivor('m3')]
  const { of, notes } = await plan(masters, ['lose-newer-data'], { mesosLeads: true })

  expect(of('install-node')).toMatchObject([{ node: 'm1', version: '2.1.1' }])
  expect(noteTexts({ notes }).join()).toContain('documents no downgrade')
  expect(await refusal(plan(masters, ['lose-newer-data'], { agents: [agent({ version: '2.2.1' })] }))).toContain(
    'upgraded already: a1',
  )
})

test('a cluster that works is not recovered, unless a recovery was abandoned on it', async () => {
  const masters = [empty('m1'), survivor('m2'), survivor('m3')]
  expect(await refusal(plan(masters, ['empty-machine'], { mesosLeads: true }))).toMatch(
    /needs no recovery.*node reinstall/,
  )

  const held = names.map(name => survivor(name, 5n, { isHeld: true }))
  expect((await plan(held, [], { mesosLeads: true, iamAnswers: true })).of('restore-iam')).toHaveLength(1)
})

test("a cluster whose leader can't be asked may work, unlike one whose leader is stopped", async () => {
  const masters = [survivor('m1'), survivor('m2'), empty('m3')]
  const withFault = (leaderFault: HttpFault) =>
    refusal(plan(masters, ['empty-machine'], { mesosLeads: true, leaderFault }))

  expect(await withFault('html')).toMatch(/Mesos may still work.*systemctl stop dcos-mesos-master/s)
  expect(await withFault('closed')).toBe('no refusal')
})

test('an IAM database that answers is kept; any other starts empty', async () => {
  const masters = names.map(name => survivor(name))
  const kept = await plan(masters, [], { iamAnswers: true })
  const emptied = await plan(masters, [])

  expect([kept.of('restore-iam'), kept.of('prepare-data-folders')[0], kept.of('stage-survivor-data')[2]]).toMatchObject(
    [[], { startsEmpty: [] }, { leaveOut: [] }],
  )
  expect([emptied.of('prepare-data-folders')[0], emptied.of('stage-survivor-data')[2]]).toMatchObject([
    { startsEmpty: ['iam'] },
    { leaveOut: ['/cockroach'] },
  ])
})

test('without etcd in the backup, ZooKeeper forgets its members, so that it can form again', async () => {
  const { of, text } = await plan(allEmpty, ['empty-machine'], { backup: { etcd: undefined } })

  expect(of('stage-zookeeper-image')).toMatchObject([{ leaveOut: ['/cockroach', '/etcd'] }])
  expect(text).toContain('etcd: not in the backup')
})

test("newly installed masters are taken over by their id, and their data is not taken for a survivor's", async () => {
  const masters = names.map(name => newlyInstalled(name))
  expect(await refusal(plan(masters, []))).toContain(`--accept cluster-id:${other}`)

  const { of, notes } = await plan(masters, [`cluster-id:${other}`], { agents: [agent({ clusterId: other })] })

  expect([of('install-node'), of('stage-survivor-data'), of('reset-cluster-id')]).toMatchObject([
    [],
    [],
    [{ node: 'a1' }],
  ])
  expect(noteTexts({ notes }).join()).toMatch(/empty Marathon has registered as framework empty-0000.*has reached a1/s)
})

test.each([
  ['apps', newlyInstalled('m3', ['/theirs']), 'holds apps of another cluster: /theirs'],
  [
    'agents',
    newlyInstalled('m3', [], [{ id: 'x-S0', hostname: '127.0.9.9' }]),
    'holds agents of another cluster: 127.0.9.9',
  ],
  [
    'registry that could not be fetched',
    { ...newlyInstalled('m3'), logs: { node: 'm3', why: 'no answer', isUnread: true } },
    "may have another cluster's agents",
  ],
  [
    'unreadable data',
    { ...newlyInstalled('m3'), zookeeper: { node: 'm3', why: 'damaged' } },
    "may be another cluster's",
  ],
])("a master with another cluster's %s is refused, whatever is accepted", async (_, master, why) => {
  const accept = ['empty-machine', `cluster-id:${other}`, 'lose-newer-data', 'end-newer-tasks']

  expect(await refusal(plan([empty('m1'), empty('m2'), master], accept))).toContain(why)
})

test.each([
  ['a newer task of Marathon', agent({}, [{ id: `web.instance-${newer}._app.1`, framework: marathon }])],
  [
    'a task that Marathon has started again since',
    agent({}, [{ id: `web.instance-${known}._app.2`, framework: marathon }]),
  ],
  ['a newer task of another framework', agent({}, [{ id: 'kafka-1', framework: { id: 'k', name: 'kafka' } }])],
  ["an agent that can't be asked", { ...agent(), mesos: { why: 'no route' } }],
])('%s needs an acceptance', async (_, found) => {
  expect(await refusal(plan(allEmpty, ['empty-machine'], { agents: [found] }))).toContain('--accept end-newer-tasks')
  expect((await plan(allEmpty, ['empty-machine', 'end-newer-tasks'], { agents: [found] })).accepted).toHaveLength(2)
})

test.each([
  ['kafka-0', 6000, 'no refusal'],
  ['kafka-1', 4000, 'no refusal'],
  ['kafka-1', 6000, '--accept end-newer-tasks'],
])('a survivor that has last written at 5000, and %s from %i: %s', async (id, startedAt, expected) => {
  const agents = [agent({}, [{ id, startedAt, framework: { id: 'k', name: 'kafka' } }])]

  expect(await refusal(plan([empty('m1'), empty('m2'), survivor('m3')], ['empty-machine'], { agents }))).toContain(
    expected,
  )
})

test.each([
  { reason: 'drained', id: '68f22737-S0', hostname: undefined },
  { reason: 'down for maintenance', id: undefined, hostname: '127.0.0.21' },
])('tasks on an agent that the backup has as $reason need an acceptance', async entry => {
  const backup = { logs: { source: pinned('mesos/logs.tar.zst'), data: { ...logs(100n), outOfService: [entry] } } }

  const refused = await refusal(plan(allEmpty, ['empty-machine'], { backup }))
  expect(refused).toContain(`All tasks end on a1, which the backup has as ${entry.reason}.`)
  expect(refused).toContain('--accept task-loss')
  expect(formatVerbosePlan(await plan(allEmpty, ['empty-machine', 'task-loss'], { backup }))).toContain(
    'keep running: 0.',
  )
  expect((await plan(allEmpty, ['empty-machine'], { backup, agents: [agent({}, [])] })).accepted).toHaveLength(1)
})

test('an agent that is away needs an acceptance, unless a majority shows that the data is the newest', async () => {
  const agents = [{ ...agent(), mesos: { why: 'no route' } }]
  const besideOne = [empty('m1'), empty('m2'), survivor('m3')]
  const besideTwo = [empty('m1'), survivor('m2'), survivor('m3')]

  expect(await refusal(plan(besideOne, ['empty-machine'], { agents }))).toMatch(/- a1.*--accept end-newer-tasks/s)
  expect(await refusal(plan(besideTwo, ['empty-machine'], { agents }))).toBe('no refusal')
})

test('a later backup names the agents that have joined since, also those without an address', async () => {
  const unreachable = [
    { id: 'lost-since', since: '2026-11-20T03:00:00.000Z' },
    { id: 'lost-before', since: '2026-11-19T03:00:00.000Z' },
    { id: '68f22737-S0', since: '2026-11-20T03:00:00.000Z' },
  ]
  const laterLogs = { ...logs(200n, [{ id: 'new-S1', hostname: '127.0.0.99' }]), registry: { unreachable } }

  const refused = await refusal(plan(allEmpty, ['empty-machine'], { backup: { laterLogs } }))

  expect(refused.match(/- \S+/g)).toEqual(['- lost-since'])
  expect(vi.mocked(surveyAgents).mock.lastCall?.[1]).toContain('127.0.0.99')
})

test('Marathon waits for agents that the plan does not know, unless ending their tasks is accepted', async () => {
  const findGate = async (...accept: string[]) =>
    (await plan(allEmpty, ['empty-machine', ...accept])).stages
      .flatMap(({ parts }) => parts)
      .find(({ id }) => id === 'agents/tasks')

  expect(await findGate()).toMatchObject({ patience: { steady: 60 } })
  expect(await findGate('end-newer-tasks')).toBeUndefined()
})

test('an empty master whose certificates are not in the backup is refused', async () => {
  expect(await refusal(plan(allEmpty, ['empty-machine'], { saved: ['m1', 'm2'] }))).toContain(
    'lacks the certificates of m3',
  )
})

test("Kafka's rules hold if ZooKeeper comes from the backup, and not if it comes from a survivor", async () => {
  const backup = { applications: await collectApplicationZnodes(await readRecordedTree('backup')) }
  const ofKafka = ['kafka-is-stopped', 'unknown-kafka-leaders', 'shorter-kafka-retention']
  const all = ['empty-machine', ...ofKafka, 'clickhouse-is-stopped', 'lose-clickhouse-parts']

  expect(await refusal(plan(allEmpty, ['empty-machine'], { backup }))).toMatch(/REFUSED Is Kafka stopped/)
  expect((await plan(allEmpty, all, { backup })).of('stage-zookeeper-image')).toMatchObject([
    { edits: { set: [{ path: '/kafka/controller_epoch', data: '1001' }, {}] } },
  ])
  expect((await plan([empty('m1'), empty('m2'), survivor('m3')], ['empty-machine'], { backup })).text).not.toContain(
    'Kafka',
  )
})

test.each([
  ['has the same leader as the backup', { leaderId: 'one', weights: [] }, 'no refusal'],
  ['has the same registry as the backup', { leaderId: 'two', weights: [{ role: 'a', weight: 2 }] }, 'no refusal'],
  ['has another leader and registry', { leaderId: 'two', weights: [] }, '--accept lose-damaged-data'],
])("a survivor's log that is behind, and %s", async (_, own, expected) => {
  const logsWith = (position: bigint, { leaderId, weights }: { leaderId: string; weights: object[] }) => ({
    ...logs(position),
    leaderId,
    registry: { agents: registered, unreachable: [], gone: [], quotas: [], weights, maintenance: [], machines: [] },
  })
  const data = logsWith(100n, { leaderId: 'one', weights: [{ role: 'a', weight: 2 }] })
  const masters = [empty('m1'), empty('m2'), { ...survivor('m3'), logs: { node: 'm3', data: logsWith(98n, own) } }]
  const backup = { logs: { source: pinned('mesos/logs.tar.zst'), data } }

  expect(await refusal(plan(masters, ['empty-machine'], { backup }))).toContain(expected)
})

const former = ['127.0.7.1', '127.0.7.2']
const ofNewList = ['empty-machine', 'old-masters-gone', 'new-master-list']

test('a new static list needs two acceptances, and a third for an agent that is out of reach', async () => {
  const agents = [agent(), { node: 'a2', address: '127.0.0.22', mesos: { why: 'no route' } }]

  expect(await refusal(plan(allEmpty, ['empty-machine'], { former }))).toMatch(
    /does not support.*--accept old-masters-gone --accept new-master-list$/s,
  )
  expect(await refusal(plan(allEmpty, [...ofNewList, 'end-newer-tasks'], { former, agents }))).toMatch(
    /a2 can't be reached.*--accept task-loss$/s,
  )
})

test('agents get the new list before Mesos starts, and a survivor gets the new packages', async () => {
  const { ids, of } = await plan([empty('m1'), empty('m2'), survivor('m3')], ofNewList, { former })

  expect(ids.slice(ids.indexOf('data/zookeeper/switch') + 1).slice(0, 3)).toEqual([
    'old-masters/silent',
    'master-list/a1/master-list',
    'start/m1/start',
  ])
  expect(of('install-node')).toHaveLength(3)
})

test("masters that return to the backup's addresses take the agents along, with the backup's installer", async () => {
  const masters = [empty('m1'), empty('m2'), survivor('m3')]
  expect(await refusal(plan(masters, ['empty-machine'], { onAgents: former }))).toMatch(
    /No master answers at 127.0.7.1 and 127.0.7.2.*--accept old-masters-gone --accept new-master-list$/s,
  )

  const { ids, of } = await plan(masters, ofNewList, { onAgents: former })

  expect(ids).toEqual(expect.arrayContaining(['old-masters/silent', 'master-list/a1/master-list']))
  expect(of('install-node')).toHaveLength(2)
})

function startRun(made: DcosPlan) {
  const by = { user: 'ann', host: 'control', pid: 1, token: 1 }
  return createRunStateTracker(createInitialRunState({ event: 'run-started', run: 'r1', plan: made, by }))
}

test.each(['master-list', 'cluster-id'])(
  'a pause for an agent in the stage %s offers to go on without it',
  async id => {
    const accept = [...ofNewList, `cluster-id:${other}`]
    const made = await plan(allEmpty, accept, { former, agents: [agent({ clusterId: other })] })
    const { state, applyEvent } = startRun(made)
    const rolling = made.stages.find(stage => stage.id === id)?.parts[0]?.id ?? ''
    const stop = { part: `${id}/a1/${id}`, why: 'step', reason: 'no route' } as const
    const wayOn = expect.stringMatching(
      /^if a1 is gone.*: {2}dcosctl recover 2026-11-20T020000Z-7f3a .*--accept new-master-list/,
    )

    applyEvent({ event: 'lane-stopped', rolling, node: 'a1', stop })

    expect(suggestForPausedRun(stop, state)).toEqual([
      wayOn,
      expect.stringContaining('repair a1'),
      expect.stringContaining('dcosctl run resume'),
      expect.stringContaining('dcosctl run abandon'),
    ])
    // A hold only puts the agent off, and the run pauses for it again.
    applyEvent({ event: 'held', node: 'a1', by: 'ann', reason: 'dead' })
    expect(suggestForPausedRun({ part: rolling, why: 'gate', reason: 'on hold' }, state)).toEqual(
      expect.arrayContaining([wayOn, expect.stringContaining('dcosctl run release a1')]),
    )
  },
)

test('a pause for a master does not offer to go on without it', async () => {
  const { state, applyEvent } = startRun(await plan(allEmpty, ofNewList, { former }))
  const stop = { part: 'install/m1/install', why: 'step', reason: 'no route' } as const

  applyEvent({ event: 'lane-stopped', rolling: 'install', node: 'm1', stop })

  expect(suggestForPausedRun(stop, state).join()).not.toContain('is gone')
})

test('behind a load balancer, agents and survivors stay as they are', async () => {
  const masters = [empty('m1'), empty('m2'), survivor('m3')]
  const { of, notes } = await plan(masters, ['empty-machine', 'old-masters-gone'], { former, hasStaticList: false })

  expect([of('write-master-list').length, of('install-node').length]).toEqual([0, 2])
  expect(noteTexts({ notes }).join()).toContain(
    "Point the masters' load balancer at 127.0.0.11, 127.0.0.12 and 127.0.0.13",
  )
})

test("etcd's members are rewritten in the backup's ZooKeeper and in a survivor's", async () => {
  const memberLists = ['/cockroach/nodes', '/etcd/nodes'].map(path => ({ path, addresses: former }))
  const zookeeper = {
    source: pinned('zk'),
    content: { serverVersion: '3.4.14', fuzzEnd: '0x1' },
    data: tree(100n, { memberLists }),
  }
  const kept = { ...survivor('m3'), zookeeper: { node: 'm3', data: tree(105n, { memberLists }) } }
  const edits = { set: [{ path: '/etcd/nodes', data: '{"nodes":["127.0.0.11","127.0.0.12","127.0.0.13"]}' }] }

  const fromBackup = await plan(allEmpty, ofNewList, { former, backup: { zookeeper } })
  const fromSurvivor = await plan([empty('m1'), empty('m2'), kept], ofNewList, { former })

  expect([fromBackup.of('stage-zookeeper-image')[0], fromSurvivor.of('stage-survivor-data')[2]]).toMatchObject([
    { edits },
    { edits },
  ])
})

test("the operator's new certificates are not replaced", async () => {
  const { of } = await plan(allEmpty, ofNewList, { former, withNewCertificates: ['m2'] })

  expect(of('restore-master-files').map(action => 'onlyMissing' in action)).toEqual([false, true, false])
})

test('one master at a new address is refused while the others work, with the ways on', async () => {
  const masters = [empty('m1'), survivor('m2'), survivor('m3')]

  expect(await refusal(plan(masters, ofNewList, { former, mesosLeads: true }))).toMatch(
    /can't move to a new address.*the old address.*--accept lose-newer-data/s,
  )
})

test('a master that was renamed in the cluster file is refused, since it would lack its own files', async () => {
  expect(await refusal(plan(allEmpty, ['empty-machine'], { saved: ['m1', 'm2', 'ip-13'] }))).toMatch(
    /own files of ip-13.*their old names/s,
  )
})

test('a newer volume is refused, or its agent is deactivated after Mesos has started, and before Marathon does', async () => {
  const zookeeper = {
    source: pinned('zookeeper/files.tar.zst'),
    content: { serverVersion: '3.4.14', fuzzEnd: '0x1' },
    data: tree(100n, { schedulerZnodes: readZnodes(without('data_paused.instance')) }),
  }
  const found = { backup: { zookeeper }, reserved: recordedVolumes.flat() }

  expect(await refusal(plan(allEmpty, ['empty-machine'], found))).toMatch(/data\/paused on a1: .*--keep-volumes/s)

  const { ids } = await plan(allEmpty, ['empty-machine'], { ...found, applicationChoices: { keepVolumes: true } })
  const order = ['agents/returned', 'volumes/deactivate-a1', 'volumes/volumes', 'open/m1/open']
  expect(ids.filter(id => order.includes(id))).toEqual(order)
})
