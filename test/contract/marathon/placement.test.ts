// Where Marathon starts instances, and what its queue says of those that find no place.
import { beforeEach, describe, expect, type TestContext, test } from 'vitest'
import { AppUnderTest, getOnly, listOrdinaryAgents, onlyOn, openCluster, type Task } from './app-under-test.ts'
import type { Agent, Cluster } from './cluster.ts'

let cluster: Cluster
beforeEach(async () => {
  cluster = await openCluster()
})

const unique = ['hostname', 'UNIQUE']

/** Skips the test where the cluster has no such agent. */
const need = (context: TestContext, what: string, agent: Agent | undefined): Agent =>
  agent ?? context.skip(`the cluster has no ${what}`)

/** Returns two agents that differ in a field of that kind. */
function findPair(context: TestContext, kind: string) {
  const agents = kind === '@region' ? cluster.agents.filter(({ gpus }) => gpus === 0) : listOrdinaryAgents(cluster)
  const attributes = agents.flatMap(({ fields }) => Object.keys(fields)).filter(name => !/^(@|hostname$)/.test(name))

  for (const field of kind === 'an attribute' ? attributes : [kind]) {
    const [one, ...others] = agents.filter(({ fields }) => field in fields)
    const other = others.find(({ fields }) => fields[field] !== one?.fields[field])
    if (one && other) return { field, one, other, value: other.fields[field] ?? '' }
  }
  return context.skip(`the cluster has no two agents that differ in ${kind}`)
}

const countOn = (tasks: readonly Task[], ...agents: readonly Agent[]) =>
  agents.map(agent => tasks.filter(({ host }) => host === agent.host).length)

describe.each(['hostname', 'an attribute', '@zone', '@region'])('on %s', kind => {
  test.for([
    { operator: ['UNIQUE'], instances: 3, each: 1 },
    { operator: ['MAX_PER', '2'], instances: 5, each: 2 },
  ])('$operator allows $each for each value', async ({ operator, instances, each }, context) => {
    const { field, one, other } = findPair(context, kind)
    const constraints = [onlyOn(one, other), [field, ...operator]]
    const app = await AppUnderTest.create(cluster, { instances, constraints })

    const { running, reasons } = await app.untilStuck()

    expect(countOn(running, one, other)).toEqual([each, each])
    expect(reasons).toEqual({ UnfulfilledConstraint: cluster.agents.length })
  })

  test.for([
    { operator: 'IS', wanted: [0, 1] },
    { operator: 'CLUSTER', wanted: [0, 1] },
    { operator: 'LIKE', wanted: [0, 1] },
    { operator: 'UNLIKE', wanted: [1, 0] },
  ])('$operator with a value allows one of two agents', async ({ operator, wanted }, context) => {
    const { field, one, other, value } = findPair(context, kind)
    const constraints = [onlyOn(one, other), unique, [field, operator, value]]
    const app = await AppUnderTest.create(cluster, { instances: 2, constraints })

    expect(countOn((await app.untilStuck()).running, one, other)).toEqual(wanted)
  })

  test.for([{ operator: ['CLUSTER'] }, { operator: ['GROUP_BY', '1'] }])(
    '$operator allows no second value',
    async ({ operator }, context) => {
      const { field, one, other } = findPair(context, kind)
      const constraints = [onlyOn(one, other), unique, [field, ...operator]]
      const app = await AppUnderTest.create(cluster, { instances: 2, constraints })

      expect(await app.untilStuck()).toMatchObject({ running: [{}], waiting: 1 })
    },
  )

  test('GROUP_BY 2 spreads evenly', async context => {
    const { field, one, other } = findPair(context, kind)
    const constraints = [onlyOn(one, other), [field, 'GROUP_BY', '2']]
    const app = await AppUnderTest.create(cluster, { instances: 4, constraints })

    expect(countOn(await app.untilDeployed(), one, other)).toEqual([2, 2])
  })
})

test('LIKE must match the whole value', async context => {
  const { host } = need(context, 'agent', listOrdinaryAgents(cluster)[0])
  const app = await AppUnderTest.create(cluster, { constraints: [['hostname', 'LIKE', host.slice(1)]] })

  expect((await app.untilStuck()).running).toEqual([])
})

test('an agent that lacks the attribute meets only UNLIKE', async () => {
  const like = await AppUnderTest.create(cluster, { constraints: [['no-such-attribute', 'LIKE', '.*']] })
  const unlike = await AppUnderTest.create(cluster, { constraints: [['no-such-attribute', 'UNLIKE', '.*']] })

  expect((await like.untilStuck()).running).toEqual([])
  expect(await unlike.untilDeployed()).toHaveLength(1)
})

describe('an agent with a free GPU', () => {
  const findAgent = (context: TestContext) =>
    need(
      context,
      'agent with a GPU',
      cluster.agents.find(({ gpus, isRemote }) => gpus > 0 && !isRemote),
    )

  test('is declined for an app that wants none', async context => {
    const app = await AppUnderTest.create(cluster, { constraints: [onlyOn(findAgent(context))] })

    expect(await app.untilStuck()).toMatchObject({ running: [], reasons: { DeclinedScarceResources: 1 } })
  })

  test('takes an app whose label lifts that restriction', async context => {
    const labels = { GPU_SCHEDULING_BEHAVIOR: 'unrestricted' }
    const app = await AppUnderTest.create(cluster, { labels, constraints: [onlyOn(findAgent(context))] })

    expect(await app.untilDeployed()).toHaveLength(1)
  })

  test('takes any app once its GPUs are in use', async context => {
    const agent = findAgent(context)
    const withGpus = await AppUnderTest.create(cluster, { gpus: agent.gpus, constraints: [onlyOn(agent)] })
    await withGpus.untilDeployed()

    const app = await AppUnderTest.create(cluster, { constraints: [onlyOn(agent)] })

    expect(await app.untilDeployed()).toHaveLength(1)
  })
})

describe('an agent in a remote region', () => {
  const findAgent = (context: TestContext) =>
    need(
      context,
      'remote region',
      cluster.agents.find(({ gpus, isRemote }) => gpus === 0 && isRemote),
    )

  test('is declined although a constraint names its host, and the queue gives no reason for it', async context => {
    const app = await AppUnderTest.create(cluster, { constraints: [onlyOn(findAgent(context))] })

    const { running, reasons } = await app.untilStuck()

    expect(running).toEqual([])
    expect(reasons).toEqual({ UnfulfilledConstraint: cluster.agents.length - 1 })
  })

  test.for(['@region', '@zone'])('takes an app with any constraint on %s', async (field, context) => {
    const agent = findAgent(context)
    const app = await AppUnderTest.create(cluster, { constraints: [onlyOn(agent), [field, 'UNLIKE', 'nowhere']] })

    const task = getOnly(await app.untilDeployed())

    expect(task).toMatchObject({ region: agent.fields['@region'], zone: agent.fields['@zone'] })
  })
})

describe("the queue's reasons", () => {
  test.each([
    { wants: { cpus: 1e4 }, reason: 'InsufficientCpus' },
    { wants: { mem: 1e9 }, reason: 'InsufficientMemory' },
    { wants: { disk: 1e12 }, reason: 'InsufficientDisk' },
    { wants: { gpus: 1e3 }, reason: 'InsufficientGpus' },
    { wants: { mem: 1e9, cpus: 1e4 }, reason: 'InsufficientCpus' },
    { wants: { mem: 1e9, constraints: [['hostname', 'IS', 'nowhere']] }, reason: 'UnfulfilledConstraint' },
  ])('count each agent once: $reason for $wants', async ({ wants, reason }) => {
    const app = await AppUnderTest.create(cluster, wants)

    expect((await app.untilStuck()).reasons).toEqual({ [reason]: cluster.agents.length })
  })

  test('name a fixed port that another instance has', async context => {
    const agent = need(context, 'agent', listOrdinaryAgents(cluster)[0])
    const fixedPort = { requirePorts: true, portDefinitions: [{ port: 31_999 }] }
    const app = await AppUnderTest.create(cluster, { instances: 2, ...fixedPort, constraints: [onlyOn(agent)] })

    expect(await app.untilStuck()).toMatchObject({ running: [{ ports: [31_999] }], reasons: { InsufficientPorts: 1 } })
  })
})
