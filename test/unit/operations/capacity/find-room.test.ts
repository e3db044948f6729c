// The plan of a drain finds room only on agents whose offers Marathon would take.

import { describe, expect, test } from 'vitest'
import { fetchRoom } from '../../../../src/operations/capacity/find-room.ts'
import { planNodeDrain } from '../../../../src/operations/nodes/plan-drain.ts'
import { listMissingAcceptances } from '../../../../src/plan/consent.ts'
import type { Service } from '../../../../src/plan/facts/services.ts'
import { formatListNote } from '../../../../src/plan/notes.ts'
import type { JsonObject } from '../../../lab/services/json.ts'
import { type FakeContext, fakeContext } from '../../../utils/fake-world.ts'
import { cluster } from '../../runs/busy-cluster.ts'

const packed = ['a1', 'a1', 'a1']
const inZone = (region: string, zone: string) => ({
  domain: { fault_domain: { region: { name: region }, zone: { name: zone } } },
})
const withFree = (amounts: JsonObject) => ({ unreserved_resources: { cpus: 8, mem: 8192, disk: 8192, ...amounts } })

/** Returns a cluster of five agents, with /shop on `nodes`. */
function withShop(nodes: readonly string[], definition: object = {}, others: JsonObject = {}, own: JsonObject = {}) {
  const { fake, add, getApp, remove } = cluster({}, 5)
  remove('/web')
  add('/shop', nodes)
  Object.assign(getApp('/shop'), { cpus: 0.1, mem: 32, ...definition })
  for (const agent of fake.agents) agent.placement = agent.name === 'a1' ? own : others
  return fake
}

async function drain({ ctx }: FakeContext) {
  const plan = await planNodeDrain({ ...ctx, cache: new Map() }, { names: ['a1'] })
  return {
    needs: listMissingAcceptances(plan),
    text: plan.notes.flatMap(formatListNote).join('\n'),
    isStranded: JSON.stringify(plan).includes('"stranded":["/shop"]'),
  }
}

const fits = { needs: [], text: expect.not.stringMatching(/can't start|not all can/), isStranded: false }
const isStuck = (reason: string) => ({ needs: ['app-outage:/shop'], text: expect.stringContaining(reason) })

describe('agents with free GPUs', () => {
  const gpus = withFree({ gpus: 4 })
  const setting = (value: string): string => `MARATHON_GPU_SCHEDULING_BEHAVIOR=${value}\n`

  test('are no room for an app that wants none', async () => {
    expect(await drain(withShop(packed, {}, gpus))).toMatchObject(isStuck('have free GPUs'))
  })

  test.each([
    ['wants a GPU', { gpus: 1 }],
    ['has the label', { labels: { GPU_SCHEDULING_BEHAVIOR: 'unrestricted' } }],
  ])('take an app that %s', async (_, definition) => {
    expect(await drain(withShop(packed, definition, gpus))).toMatchObject(fits)
  })

  test.each([
    [setting('unrestricted'), []],
    [setting('restricted') + setting('"unrestricted"'), []],
    [setting('unrestricted') + setting('restricted'), ['app-outage:/shop']],
  ])("follow the last of Marathon's settings: %j", async (settings, needs) => {
    const fake = withShop(packed, {}, gpus)
    fake.node('m1').gpuSettings = settings

    expect((await drain(fake)).needs).toEqual(needs)
  })

  test('take any app once their GPUs are in use', async () => {
    const used = { ...gpus, used_resources_full: [{ name: 'gpus', scalar: { value: 4 } }] }

    expect(await drain(withShop(packed, {}, used))).toMatchObject(fits)
  })
})

describe('with a1 in eu-a, and the others in eu-b', () => {
  const drainWith = (constraint: readonly string[]) =>
    drain(withShop(packed, { constraints: [constraint] }, inZone('eu', 'eu-b'), inZone('eu', 'eu-a')))

  test.each([
    ['@zone', 'LIKE', 'eu-a'],
    ['@zone', 'UNLIKE', '.*-b'],
    ['@zone', 'IS', 'eu-a'],
    ['@zone', 'CLUSTER', 'eu-a'],
    ['@region', 'UNLIKE', 'eu'],
  ])('%s %s %s has no room', async (...constraint) => {
    expect(await drainWith(constraint)).toMatchObject(isStuck(`constraint ${constraint[0]}:${constraint[1]}`))
  })

  test.each([
    ['@zone', 'LIKE', 'eu-.'],
    ['@region', 'UNLIKE', 'us'],
  ])('%s %s %s has room', async (...constraint) => {
    expect(await drainWith(constraint)).toMatchObject(fits)
  })
})

describe("agents outside the masters' region", () => {
  function drainWith(definition: object, others: JsonObject = inZone('us', 'us-a')) {
    const fake = withShop(packed, definition, others, inZone('eu', 'eu-a'))
    fake.node('m1').masterFlags = { domain: JSON.stringify(inZone('eu', 'eu-m').domain) }
    return drain(fake)
  }

  test('are no room for an app that names no region or zone', async () => {
    expect(await drainWith({})).toMatchObject(isStuck("in the masters' region"))
  })

  test('take an app with any constraint on the zone', async () => {
    expect(await drainWith({ constraints: [['@zone', 'MAX_PER', '3']] })).toMatchObject(fits)
  })

  test('are not those without a fault domain', async () => {
    expect(await drainWith({}, {})).toMatchObject(fits)
  })
})

describe('hostname GROUP_BY', () => {
  const inPairs = ['a1', 'a1', 'a2', 'a2', 'a3', 'a3']
  function drainWith(nodes: readonly string[], groupCount: number, version: string) {
    const fake = withShop(nodes, { constraints: [['hostname', 'GROUP_BY', String(groupCount)]] })
    fake.marathon.version = version
    return drain(fake)
  }

  test.each(['1.10.34', '1.11.23'])(
    'holds an app on its agent in %s, until the drain ends all there',
    async version => {
      expect(await drainWith(inPairs, 3, version)).toMatchObject({
        ...isStuck('hostname:GROUP_BY:3 until all of them have ended'),
        isStranded: false,
      })
    },
  )

  test.each(['1.9.136', '1.10.26', '1.11.17'])('allows more groups in %s', async version => {
    expect(await drainWith(inPairs, 3, version)).toMatchObject(fits)
  })

  test.each([
    ['one instance on each agent', ['a1', 'a2', 'a3'], 3],
    ['a group that the app can spare as a whole', [...inPairs, 'a4', 'a4'], 4],
  ])('has room for %s', async (_, nodes, groupCount) => {
    expect(await drainWith(nodes, groupCount, '1.11.23')).toMatchObject(fits)
  })

  test('gives no group more than its share', async () => {
    expect(await drainWith(['a1', 'a2', 'a3', 'a4', 'a5'], 5, '1.11.23')).toMatchObject({ isStranded: true })
  })
})

test('CLUSTER without a value holds an app on its agent too', async () => {
  const fake = withShop(['a1', 'a1'], { constraints: [['hostname', 'CLUSTER']] })

  expect(await drain(fake)).toMatchObject(isStuck('hostname:CLUSTER until all of them have ended'))
})

test.each([
  [500, []],
  [2000, ['app-outage:/shop']],
])('a sandbox of %i MB must fit on the root disk, beside a MOUNT disk', async (disk, needs) => {
  const mount = { name: 'disk', scalar: { value: 9000 }, disk: { source: { type: 'MOUNT' } } }
  const others = { ...withFree({ disk: 10_000 }), unreserved_resources_full: [mount] }

  expect((await drain(withShop(packed, { disk }, others))).needs).toEqual(needs)
  const whileInUse = { ...others, used_resources_full: [mount] }
  expect((await drain(withShop(packed, { disk }, whileInUse))).needs).toEqual(needs)
})

describe('the instances of a1', () => {
  const onFirstAgent = (name: string, count: number, definition: object, kind: Service['kind'] = 'app'): Service => ({
    ...{ name, kind, definition, wantedCount: count, servingCount: count, minimumHealthCapacity: 1 },
    ...{ holds: undefined, isIgnored: false, isBatch: false, unsettledAt: 0 },
    instances: Array.from({ length: count }, (_, index) => ({
      ...{ names: [], taskId: `${name}.${index}`, node: 'a1' },
      ...{ mayServe: true, hasVolume: false },
    })),
  })

  /** Returns the services that lack room, if the other agents have that much memory free. */
  async function listCramped(freeMb: readonly number[], ...services: readonly Service[]): Promise<readonly string[]> {
    const fake = fakeContext({ agents: freeMb.length + 1 })
    for (const [index, mem] of freeMb.entries()) fake.agent(`a${index + 2}`).placement = withFree({ mem })

    const findShortages = await fetchRoom(fake.ctx)
    const requests = services.map(service => ({ service, instances: service.instances }))
    return [...findShortages(requests, ['a1']).keys()].map(({ name }) => name)
  }

  test('are counted largest first, so that no small one takes a large gap', async () => {
    const [small, large] = [onFirstAgent('/small', 2, { mem: 300 }), onFirstAgent('/large', 2, { mem: 600 })]

    expect(await listCramped([650, 650, 350, 350], small, large)).toEqual([])
  })

  test.each([
    [{ executorResources: { mem: 128 } }, 627, ['/pod']],
    [{ executorResources: { mem: 128 } }, 628, []],
    [{}, 531, ['/pod']],
    [{}, 532, []],
  ])("need room for a pod's executor: %j in %i MB", async (executor, freeMb, cramped) => {
    const pod = onFirstAgent('/pod', 1, { containers: [{ resources: { mem: 500 } }], ...executor }, 'pod')

    expect(await listCramped([freeMb], pod)).toEqual(cramped)
  })

  test('do not get the same port of one agent twice', async () => {
    const definition = { requirePorts: true, portDefinitions: [{ port: 31_500 }] }
    const apps = ['/a', '/b'].map(name => onFirstAgent(name, 1, definition))

    expect(await listCramped([1000], ...apps)).toEqual(['/b'])
  })
})
