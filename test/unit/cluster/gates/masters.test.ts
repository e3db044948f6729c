// @module-tag slow
// What the checks of masters tell apart: Exhibitor, ZooKeeper, Mesos' leader, its registrar.
import { afterEach, describe, expect, test, vi } from 'vitest'
import { type FakeContext, fakeContext } from '../../../utils/fake-world.ts'
import { verdictOf } from './verdict.ts'

const masters = ['m1', 'm2', 'm3']

afterEach(() => void vi.useRealTimers())

describe('all-serving', () => {
  const ask = (fake: FakeContext) => verdictOf(fake, { type: 'all-serving', masters: fake.masters })
  const expected = '3 of 3 serving, one leader'

  test('three rows that serve, one of them the leader, are well', async () => {
    expect(await ask(fakeContext())).toEqual({ passed: true, observed: '3 of 3 serving', expected })
  })

  test.each([
    [0, 'latent'],
    [1, 'down'],
    [2, 'not serving'],
  ])('a row with code %d is named as %s', async (code, description) => {
    const fake = fakeContext()
    Object.assign(fake.row('127.0.0.12'), { code, description })
    fake.node('m2').zookeeper = 'closed'

    expect(await ask(fake)).toMatchObject({
      passed: false,
      observed: `2 of 3 serving: m2 is ${description}`,
      expected,
      suggestion: expect.stringContaining('dcos-exhibitor'),
    })
  })

  test('a server that follows, while Exhibitor has not looked again, only needs a minute', async () => {
    const fake = fakeContext()
    Object.assign(fake.row('127.0.0.12'), { code: 1, description: 'down' })

    expect(await ask(fake)).toMatchObject({
      passed: false,
      observed: '2 of 3 serving: m2 is in the quorum, but Exhibitor still calls it down',
      suggestion: 'wait a minute: Exhibitor looks again',
    })
  })

  test('with a password, the status alone is enough', async () => {
    const fake = fakeContext()
    fake.exhibitor.hasPassword = true

    expect(await ask(fake)).toMatchObject({ passed: true, observed: '3 of 3 serving (password set: status only)' })
  })

  test('the same failure has the same words each time', async () => {
    const fake = fakeContext()
    for (const name of masters) fake.node(name).faults.exhibitor = '401'

    const said = [await ask(fake), await ask(fake), await ask(fake)].map(({ observed }) => observed)

    expect(new Set(said).size).toBe(1)
    expect(said[0]).not.toContain('get-state')
  })

  test('two leaders are counted, and so is none', async () => {
    const fake = fakeContext()
    fake.row('127.0.0.13').isLeader = true
    expect(await ask(fake)).toMatchObject({ passed: false, observed: '3 of 3 serving: 2 leaders' })

    for (const row of fake.exhibitor.rows) row.isLeader = false
    expect(await ask(fake)).toMatchObject({ passed: false, observed: '3 of 3 serving: 0 leaders' })
  })

  test('a rolling configuration change goes before all else', async () => {
    const fake = fakeContext()
    fake.exhibitor.rolling = true

    expect(await ask(fake)).toMatchObject({
      passed: false,
      observed: 'Exhibitor is rolling out a configuration change',
    })
  })

  test('a server that Exhibitor does not know is missed', async () => {
    const fake = fakeContext()
    fake.exhibitor.rows.pop()

    expect(await ask(fake)).toMatchObject({ passed: false, observed: '2 of 3 serving: Exhibitor knows 2 servers' })
  })

  test('a server that Exhibitor knows and the cluster file does not is not well', async () => {
    const fake = fakeContext()
    fake.exhibitor.rows.push({ hostname: '127.0.0.99', code: 3, description: 'serving', isLeader: false })

    expect(await ask(fake)).toMatchObject({
      passed: false,
      observed: expect.stringContaining('Exhibitor knows 4 servers'),
    })
  })

  test('one Exhibitor speaks for all where another does not answer', async () => {
    const fake = fakeContext()
    fake.node('m1').faults.exhibitor = 'closed'
    fake.node('m2').reachable = false

    expect(await ask(fake)).toMatchObject({ passed: true })
  })

  test('none that answers is not well, and each is named', async () => {
    const fake = fakeContext()
    for (const name of masters) fake.node(name).faults.exhibitor = '503'

    const { passed, observed } = await ask(fake)

    expect(passed).toBe(false)
    expect(observed).toContain('none of m1, m2, m3 answers: Exhibitor on m1 answered /exhibitor/v1/')
    expect(observed).toMatch(/\(likewise m2, m3\)$/)
  })
})

describe('zookeeper-quorum', () => {
  const ask = (fake: FakeContext) => verdictOf(fake, { type: 'zookeeper-quorum', masters: fake.masters })

  test('one leader and two followers are well', async () => {
    const expected = 'one leader and 2 followers'
    expect(await ask(fakeContext())).toEqual({ passed: true, observed: 'm1 leads, 2 follow', expected })
  })

  test('followers are enough where their leader may be a master that nobody can reach', async () => {
    const fake = fakeContext()
    const followers = { type: 'zookeeper-quorum', masters: ['m2', 'm3'] } as const

    expect(await verdictOf(fake, { ...followers, unreached: ['m1'] })).toMatchObject({ passed: true })
    expect(await verdictOf(fake, followers)).toMatchObject({ passed: false, observed: '0 leaders' })
  })

  test('a single master stands alone and is well', async () => {
    const expected = 'one server, standalone'
    expect(await ask(fakeContext({ masters: 1 }))).toEqual({ passed: true, observed: 'm1 leads, 0 follow', expected })
  })

  test('a server that hangs up is unknown, and does not pass', async () => {
    const fake = fakeContext()
    fake.node('m2').zookeeper = 'silent'

    expect(await ask(fake)).toMatchObject({
      passed: false,
      unknown: true,
      observed: expect.stringMatching(/^m2 can't be checked .*maxClientCnxns/),
    })
  })

  test.each([
    ['not-serving', 'm2 is not in the quorum (ZooKeeper on m2 has no quorum)'],
    ['closed', 'm2 is not in the quorum (ZooKeeper is not running on m2: nothing listens on port 2181)'],
    ['observer', 'm2 is not in the quorum'],
  ] as const)('a server that is %s is not in the quorum', async (how, observed) => {
    const fake = fakeContext()
    fake.node('m2').zookeeper = how

    expect(await ask(fake)).toMatchObject({ passed: false, observed: expect.stringContaining(observed) })
  })

  test('a frozen server is not in the quorum once its time is over', async () => {
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] })
    const fake = fakeContext()
    fake.node('m3').zookeeper = 'frozen'
    const asking = ask(fake)
    await vi.advanceTimersByTimeAsync(10_000)

    expect(await asking).toMatchObject({
      passed: false,
      observed:
        'm3 is not in the quorum (ZooKeeper on m3 does not answer: no whole answer within 10000 ms (0 bytes came))',
    })
  })

  test('two leaders are two ensembles', async () => {
    const fake = fakeContext()
    fake.node('m2').zookeeper = 'leader'

    expect(await ask(fake)).toMatchObject({ passed: false, observed: '2 leaders' })
  })

  test('a server that stands alone beside an ensemble is named', async () => {
    const fake = fakeContext()
    fake.node('m3').zookeeper = 'standalone'

    expect(await ask(fake)).toMatchObject({ passed: false, observed: 'm3 runs standalone, apart from the others' })
  })
})

describe('one-mesos-leader', () => {
  const ask = (fake: FakeContext) => verdictOf(fake, { type: 'one-mesos-leader', masters: fake.masters })
  const expected = 'one leader, recovered and known to every master'

  test('one that leads and is named by all is well', async () => {
    const fake = fakeContext()
    fake.leaders({ mesos: 'm2' })

    expect(await ask(fake)).toEqual({ passed: true, observed: 'm2 leads', expected })
  })

  test('standbys alone are no leader', async () => {
    const fake = fakeContext()
    fake.node('m1').mesos = 'standby'

    expect(await ask(fake)).toMatchObject({ passed: false, observed: 'no master is leading', expected })
  })

  test('one that is elected and has not recovered its registry does not lead', async () => {
    const fake = fakeContext()
    fake.node('m1').mesos = 'elected-not-recovered'

    expect(await ask(fake)).toMatchObject({
      passed: false,
      observed: 'm1 is elected but has not recovered its registry',
    })
  })

  test('one that leads does not make up for a second one that is elected', async () => {
    const fake = fakeContext()
    fake.node('m3').mesos = 'elected-not-recovered'

    expect(await ask(fake)).toMatchObject({ passed: false, observed: expect.stringContaining('m3 is elected') })
  })

  test('two leaders are counted', async () => {
    const fake = fakeContext()
    fake.node('m2').mesos = 'leading'

    expect(await ask(fake)).toMatchObject({ passed: false, observed: '2 leaders' })
  })

  test('a master that still names the old leader is named itself', async () => {
    const fake = fakeContext()
    fake.node('m3').namesLeader = '127.0.0.12'

    expect(await ask(fake)).toMatchObject({
      passed: false,
      observed: 'm1 leads, but m3 still names 127.0.0.12',
      suggestion: expect.stringContaining('noticed the new leader'),
    })
  })

  test('a master that knows of no leader is named', async () => {
    const fake = fakeContext()
    fake.node('m2').namesLeader = undefined

    expect(await ask(fake)).toMatchObject({ passed: false, observed: 'm1 leads, but m2 names no leader' })
  })

  test('a master that can not be asked leaves the question open', async () => {
    const fake = fakeContext()
    fake.node('m3').reachable = false

    expect(await ask(fake)).toMatchObject({ passed: false, observed: expect.stringContaining("m3 can't be reached") })
  })
})

describe('registrar-recovered', () => {
  const ask = (fake: FakeContext) => verdictOf(fake, { type: 'registrar-recovered', masters: fake.masters })

  test('recovered on all is well, also on one that does not lead', async () => {
    const expected = 'registrar/log/recovered = 1 on every master'
    expect(await ask(fakeContext())).toEqual({ passed: true, observed: 'recovered on 3 of 3 masters', expected })
  })

  test('one that has not recovered is named with what its metric says', async () => {
    const fake = fakeContext()
    fake.node('m2').recovered = false

    expect(await ask(fake)).toMatchObject({
      passed: false,
      observed: 'm2 has not recovered its registrar log (registrar/log/recovered = 0)',
      suggestion: expect.stringContaining("don't restart other masters"),
    })
  })

  test('one that can not be asked does not hide another', async () => {
    const fake = fakeContext()
    fake.node('m1').reachable = false
    fake.node('m3').recovered = false

    const { observed } = await ask(fake)

    expect(observed).toContain("m1 can't be checked: m1 can't be reached")
    expect(observed).toContain('m3 has not recovered')
  })
})

describe('others-are-well', () => {
  const ask = (fake: FakeContext, node: string, again?: boolean) =>
    verdictOf(fake, { type: 'others-are-well', node, others: fake.masters.filter(name => name !== node) }, again)

  test.each([
    [1, 'there is no other master'],
    [3, 'ZooKeeper and Mesos are healthy on m2 and m3'],
    [5, 'ZooKeeper and Mesos are healthy on m2 and m3 and m4 and m5'],
  ])('of %d masters that are well one may go down', async (amount, observed) => {
    expect(await ask(fakeContext({ masters: amount }), 'm1')).toMatchObject({ passed: true, observed })
  })

  test('of two masters none may: one is no quorum', async () => {
    expect(await ask(fakeContext({ masters: 2 }), 'm1')).toMatchObject({
      passed: false,
      observed: 'without m1, only 1 of 2 masters are left',
      expected: '2 masters, for a quorum',
    })
  })

  test.each([3, 5])('of %d masters none may go down while another one is not in the quorum', async amount => {
    const fake = fakeContext({ masters: amount })
    fake.node('m2').zookeeper = 'not-serving'

    expect(await ask(fake, 'm1')).toMatchObject({
      passed: false,
      observed: expect.stringContaining('m2 is not in the quorum'),
      suggestion: expect.stringContaining('m1 was not changed'),
    })
  })

  test.each([3, 5])('of %d masters none may while another one has not recovered its log', async amount => {
    const fake = fakeContext({ masters: amount })
    fake.node('m3').recovered = false

    expect(await ask(fake, 'm1')).toMatchObject({
      passed: false,
      observed: expect.stringContaining('m3 has not recovered'),
    })
  })

  describe('a master that is down itself', () => {
    const down = () => {
      const fake = fakeContext()
      fake.row('127.0.0.13').code = 1
      fake.row('127.0.0.13').description = 'down'
      fake.node('m3').zookeeper = 'closed'
      return fake
    }

    test('is not touched, and is named', async () => {
      expect(await ask(down(), 'm3')).toMatchObject({
        passed: false,
        observed: expect.stringMatching(/^m3 itself is not healthy: .*m3 is down/),
        suggestion: 'm3 was not changed; see what is wrong with it:  dcosctl check',
      })
    })

    test('can be tried again, as that may start it', async () => {
      expect(await ask(down(), 'm3', true)).toMatchObject({
        passed: true,
        observed: 'ZooKeeper and Mesos are healthy on m1 and m2',
      })
    })

    test('waits while another one is not healthy either', async () => {
      const fake = down()
      fake.node('m2').zookeeper = 'not-serving'

      const { passed, observed } = await ask(fake, 'm3', true)

      expect([passed, observed]).toEqual([false, expect.stringContaining('m2 is not in the quorum')])
    })
  })

  test('everything that is wrong is said at once', async () => {
    const fake = fakeContext()
    fake.row('127.0.0.12').code = 1
    fake.row('127.0.0.12').description = 'down'
    fake.node('m2').zookeeper = 'closed'
    fake.node('m2').recovered = false

    const { observed } = await ask(fake, 'm1')

    expect(observed).toContain('m2 is down')
    expect(observed).toContain('m2 is not in the quorum')
    expect(observed).toContain('m2 has not recovered')
  })

  test('one whose own log is not recovered may be upgraded: the others are asked', async () => {
    const fake = fakeContext()
    fake.node('m1').recovered = false

    expect(await ask(fake, 'm1')).toMatchObject({ passed: true })
  })
})
