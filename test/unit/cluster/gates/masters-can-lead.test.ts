// What keeps a running master from leading, and when that stops a run.
import { describe, expect, onTestFinished, test, vi } from 'vitest'
import { runHealthChecks, selectHealthChecks } from '../../../../src/health/checklist/select-checks.ts'
import { type FakeContext, fakeContext } from '../../../utils/fake-world.ts'
import { verdictOf } from './verdict.ts'

const ask = (fake: FakeContext, stopping?: string, masters = fake.masters) =>
  verdictOf(fake, { type: 'masters-can-lead', masters, ...(stopping && { stopping }) })

const refused = 'Connection refused'
const snapshots = '/var/lib/dcos/exhibitor/zookeeper/snapshot/version-2'

test.each([1, 3, 5])('%i healthy masters could lead', async masters => {
  expect(await ask(fakeContext({ masters }), 'm1')).toMatchObject({
    passed: true,
    observed: expect.stringMatching(new RegExp(`^tried on ${masters} masters? and 3 agents$`)),
  })
})

describe('ports', () => {
  test.each([
    ['m2', 5050, refused, "m1, m3, a1 can't connect to port 5050 (Mesos) of m2: refused"],
    ['m2', 2181, 'no answer', "m1, m3, a1 can't connect to port 2181 (ZooKeeper) of m2: no answer"],
    ['m2', 3888, refused, "m1, m3 can't connect to port 3888 (ZooKeeper) of m2: refused"],
    ['m2', 2888, 'No route to host', "m1, m3 can't connect to port 2888 (ZooKeeper) of m2: no route to host"],
    ['m1', 2888, refused, "m2, m3 can't connect to port 2888 (ZooKeeper) of m1: refused"],
    ['a1', 5051, refused, "m1, m2, m3 can't connect to port 5051 (Mesos agent) of a1: refused"],
  ])('of %s: %i is blocked', async (node, port, how, observed) => {
    const fake = fakeContext({ agents: 1 })
    fake.node(node).blockedPorts = { [port]: how }

    expect(await ask(fake, 'm3')).toMatchObject({
      passed: false,
      observed,
      suggestion: expect.stringContaining(`dcosctl node exec ${node} --sudo -- iptables-save`),
    })
  })

  test.each([
    ['m2', 'INPUT'],
    ['m3', 'OUTPUT'],
  ])("a follower's quorum port is rejected by a rule of %s", async (node, chain) => {
    const fake = fakeContext()
    const rule = `-A ${chain} -s 127.0.0.13/32 -p tcp -m tcp --dport 2888 -j REJECT --reject-with tcp-reset`
    fake.node(node).electionSays = ['rule=*filter', `rule=${rule}`, 'rule=COMMIT']

    expect((await ask(fake)).observed).toBe("m3 can't connect to port 2888 (ZooKeeper) of m2: rejected by iptables")
  })

  test('a single master must be reached by the agents', async () => {
    const fake = fakeContext({ masters: 1, agents: 1 })
    fake.node('m1').blockedPorts = { 2181: refused }

    expect((await ask(fake, 'm1')).observed).toBe("a1 can't connect to port 2181 (ZooKeeper) of m1: refused")
  })

  test('of services that are down are not blamed', async () => {
    const fake = fakeContext()
    fake.node('m2').faults.mesos = 'closed'
    fake.node('m3').zookeeper = 'closed'
    fake.node('m3').electionSays = ['snapshots closed=yes']
    fake.node('a1').flags = undefined

    expect(await ask(fake)).toMatchObject({
      passed: true,
      observed: 'tried on 3 masters and 3 agents; ZooKeeper is down on m3; Mesos is down on m2',
    })
  })

  test('a server that serves without its election listener is named, one that starts is not', async () => {
    const fake = fakeContext()
    fake.node('m2').closedPorts = [3888]
    expect((await ask(fake)).observed).toBe('ZooKeeper on m2 serves, but does not listen on its election port 3888')

    fake.node('m2').zookeeper = 'not-serving'
    expect(await ask(fake)).toMatchObject({ passed: true })
  })

  test("another program on a follower's quorum port is named, but no proxy that has both ports", async () => {
    const fake = fakeContext()
    const holders = (server: string) => ['listening=0B48:0', 'program on 2888=nc', `program on 3888=${server}`]
    fake.node('m2').blockedPorts = { 2888: 'open' }
    fake.node('m2').electionSays = holders('java')
    expect((await ask(fake, 'm1')).observed).toBe('ZooKeeper on m2 needs port 2888 to lead, but nc listens there')

    fake.node('m2').electionSays = holders('docker-proxy')
    expect(await ask(fake, 'm1')).toMatchObject({ passed: true })
  })

  test("a bash that can't connect is no alarm, and not healthy either", async () => {
    const fake = fakeContext({ agents: 1 })
    fake.node('a1').electionSays = ['bash: /dev/tcp/127.0.0.11/5050: No such file or directory']

    expect(await ask(fake)).toMatchObject({
      passed: true,
      observed: expect.stringContaining('ports not tried from a1'),
    })
    expect(await runHealthChecks(fake.ctx, selectHealthChecks('masters-can-lead', false))).toMatchObject([
      { healthy: false, unknown: true, severity: 'note', observed: expect.stringContaining('ports not tried from a1') },
    ])
  })
})

test.each([
  [{ quorum: '3' }, 'Mesos on m2 has a quorum of 3, not 2'],
  [{ zk: 'zk://me:secret@127.0.0.11:2181/mesos' }, 'Mesos on m2 knows only the ZooKeeper of m1'],
  [{ zk: 'zk://me:secret@zk-1.zk:2181/mesos' }, "Mesos on m2 can't resolve zk-1.zk, where it looks for ZooKeeper"],
  [{ hostname: 'typo' }, "m1, m3 can't connect to port 5050 (Mesos, as typo) of m2: unknown name or no route"],
  [{ advertise_port: '80' }, "m1, m3, a1 can't connect to port 80 (Mesos) of m2: refused"],
])('a standby has the flag %o', async (flags, observed) => {
  const fake = fakeContext({ agents: 1 })
  fake.node('m2').masterFlags = flags

  expect(await ask(fake, 'm1')).toMatchObject({ passed: false, observed })
})

test('one verdict names all problems, and `check` has a remedy for each', async () => {
  const fake = fakeContext({ agents: 1 })
  fake.node('m1').blockedPorts = { 3888: 'no answer' }
  for (const name of ['m2', 'm3']) fake.node(name).electionSays = ['snapshots denied=root .']
  fake.node('m1').electionSays = ['registry free=0 4096 9 0']

  const checks = await runHealthChecks(fake.ctx, selectHealthChecks(undefined, false))

  const { observed } = await ask(fake)
  expect(observed.split('; ')).toEqual([
    "m2, m3 can't connect to port 3888 (ZooKeeper) of m1: no answer",
    `ZooKeeper on m2, m3 can't write to ${snapshots} as dcos_exhibitor`,
    'Mesos on m1 needs 16 MB free in /var/lib/dcos/mesos/master/replicated_log, and has less',
  ])
  expect(checks.filter(({ healthy }) => !healthy)).toMatchObject([
    {
      id: 'masters-can-lead',
      severity: 'error',
      observed,
      next: [
        expect.stringContaining('iptables-save'),
        `give it back to dcos_exhibitor:  dcosctl node exec m2 m3 --sudo -- chown -R dcos_exhibitor: ${snapshots} /var/lib/dcos/exhibitor/zookeeper/transactions/version-2`,
        'see what fills the disk:  dcosctl disk m1',
      ],
    },
  ])
})

describe('the master that goes down next', () => {
  test('may be started again whatever the others lack, once it is down', async () => {
    const fake = fakeContext()
    fake.node('m2').blockedPorts = { 5050: refused, 3888: refused }
    fake.node('m3').reachable = false
    Object.assign(fake.node('m1'), { zookeeper: 'closed', faults: { mesos: 'closed' } })

    expect(await ask(fake, 'm1')).toMatchObject({ passed: true, observed: 'm1 is down already' })
  })

  test('is held back only for the service that it still runs', async () => {
    const fake = fakeContext()
    fake.node('m1').faults.mesos = 'closed'
    fake.node('m2').blockedPorts = { 5050: refused }
    expect(await ask(fake, 'm1')).toMatchObject({ passed: true })

    fake.node('m2').blockedPorts = { 3888: refused }
    expect(await ask(fake, 'm1')).toMatchObject({ passed: false })
  })

  test('is not held back by what its restart cures', async () => {
    const fake = fakeContext()
    Object.assign(fake.node('m2'), { closedPorts: [3888], masterFlags: { quorum: '3', hostname: 'typo' } })

    expect(await ask(fake, 'm2')).toMatchObject({ passed: true })
  })

  test('may be restarted again while its Mesos hangs', async () => {
    const fake = fakeContext()
    fake.node('m1').faults.mesos = 'slow'
    const check = { type: 'masters-can-lead', masters: fake.masters, stopping: 'm1' } as const
    vi.useFakeTimers()
    onTestFinished(() => void vi.useRealTimers())
    // Not all timers: a session that another file has left may still be searching for a server.
    const afterTimeouts = async <T>(verdict: Promise<T>) => vi.advanceTimersByTimeAsync(120_000).then(() => verdict)

    expect(await afterTimeouts(verdictOf(fake, check))).toMatchObject({ passed: false, unknown: true })
    expect(await afterTimeouts(verdictOf(fake, check, true))).toMatchObject({ passed: true })
  })

  test('is not judged before it is reinstalled', async () => {
    const fake = fakeContext()
    Object.assign(fake.node('m1'), { blockedPorts: { 5050: refused }, electionSays: ['snapshots closed=yes'] })

    expect(await ask(fake, 'm1', ['m2', 'm3'])).toMatchObject({ passed: true })
  })
})

test.each(['m1', 'm2'])("it is unknown while %s can't be asked", async node => {
  const fake = fakeContext()
  fake.node(node).reachable = false

  expect(await ask(fake, 'm1')).toMatchObject({ passed: false, unknown: true })
})

test('a Mesos that wants a login for its flags is only mentioned', async () => {
  const fake = fakeContext()
  fake.node('m2').faults.mesos = '401'

  expect(await ask(fake)).toMatchObject({ passed: true, observed: expect.stringMatching(/; flags not read on m2$/) })
})

test("an agent that can't be asked is only mentioned", async () => {
  const fake = fakeContext()
  fake.node('a2').reachable = false

  expect(await ask(fake)).toMatchObject({
    passed: true,
    observed: 'tried on 3 masters and 2 agents; no answer from a2',
  })
})

test('after the whole sample has passed, later gates ask a few agents', async () => {
  const fake = fakeContext({ agents: 8 })

  expect((await ask(fake, 'm1')).observed).toBe('tried on 3 masters and 8 agents')
  expect((await ask(fake, 'm2')).observed).toBe('tried on 3 masters and 3 agents')
})

test('only the gate that has just passed repeats its answer', async () => {
  vi.useFakeTimers({ toFake: ['performance'] })
  onTestFinished(() => void vi.useRealTimers())
  const fake = fakeContext()
  const check = { type: 'masters-can-lead', masters: fake.masters } as const
  await verdictOf(fake, check)
  fake.node('m2').blockedPorts = { 5050: refused }

  expect((await verdictOf(fake, check)).passed).toBe(true)
  expect((await verdictOf(fake, { ...check })).passed).toBe(false)
  vi.advanceTimersByTime(20_000)
  expect((await verdictOf(fake, check)).passed).toBe(false)
})

test.each([
  [['m2'], 'standby', 'dcosctl node restart m2'],
  [['m2', 'm3'], 'standby', 'systemctl restart --no-block dcos-mesos-master'],
  [['m2'], 'all standby', 'systemctl restart --no-block dcos-mesos-master'],
])(
  'with a wrong flag on %j (%s), the restart that is advised is one that would not be refused',
  async (wrong, state, advice) => {
    const fake = fakeContext({ agents: 1 })
    for (const name of wrong) fake.node(name).masterFlags = { quorum: '3' }
    if (state === 'all standby') fake.node('m1').mesos = 'standby'

    const [check] = await runHealthChecks(fake.ctx, selectHealthChecks('masters-can-lead', false))

    expect(String(check?.next[0])).toContain(advice)
  },
)
