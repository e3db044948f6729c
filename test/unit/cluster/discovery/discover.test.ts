// What a survey makes of a cluster: all facts, or a refusal that says what is missing.
import { afterEach, describe, expect, test, vi } from 'vitest'
import type { HttpRequest } from '../../../../src/clients/ssh/host.ts'
import type { ClusterContext } from '../../../../src/cluster/context/cluster-context.ts'
import { discoverCluster, discoverClusterWithAgents } from '../../../../src/cluster/discovery/discover.ts'
import { excludeUnavailableMasters } from '../../../../src/cluster/discovery/discover-in-outage.ts'
import { queryNodesUntilOneAnswers } from '../../../../src/cluster/discovery/first-that-answers.ts'
import { findLeadersByMaster } from '../../../../src/cluster/discovery/leaders.ts'
import { findMarathonLeader } from '../../../../src/cluster/discovery/marathon/marathon.ts'
import { getMasterHealth } from '../../../../src/cluster/discovery/mesos/master-health.ts'
import { discoverAgents, fetchAgents } from '../../../../src/cluster/discovery/mesos/mesos-leader.ts'
import { fetchNodeStatus } from '../../../../src/cluster/discovery/nodes/node.ts'
import { invalidateRequestCache } from '../../../../src/cluster/discovery/request-cache.ts'
import { type FakeContext, fakeContext } from '../../../utils/fake-world.ts'

afterEach(() => void vi.useRealTimers())

/** The same world, and what is asked over HTTP in it, as `m1/slaves`. */
function overheard({ ctx }: FakeContext): { readonly ctx: ClusterContext; readonly heard: Map<string, HttpRequest[]> } {
  const heard = new Map<string, HttpRequest[]>()
  const host = async (name: string) => {
    const real = await ctx.hosts.host(name)
    return {
      ...real,
      http: (request: HttpRequest) => {
        const what = `${name}${request.path.replace(/\?.*/, '')}`
        heard.set(what, [...(heard.get(what) ?? []), request])
        return real.http(request)
      },
    }
  }
  return { ctx: { ...ctx, hosts: { host, close: ctx.close } }, heard }
}

describe('a survey', () => {
  test('has versions, leaders, agents by name, and apps', async () => {
    const fake = fakeContext({ agents: 10 })
    fake.leaders({ zookeeper: 'm3', mesos: 'm2' })
    const labels = { DCOS_PACKAGE_NAME: 'kafka', DCOS_PACKAGE_VERSION: '2.10.0\n5.0.0' }
    fake.marathon.apps.unshift({ id: '/zoo', instances: 2, tasksRunning: 1, tasksUnhealthy: 1, labels })

    const { masters, agents, marathon } = await discoverClusterWithAgents(fake.ctx)

    expect(masters).toEqual([
      { name: 'm1', version: '2.1.1', leads: ['marathon'] },
      { name: 'm2', version: '2.1.1', leads: ['mesos'] },
      { name: 'm3', version: '2.1.1', leads: ['zookeeper'] },
    ])
    expect(agents.map(({ name }) => name).slice(-2)).toEqual(['a9', 'a10'])
    expect(agents[0]).toEqual({
      name: 'a1',
      address: '127.0.0.21',
      id: '68f22737-S0',
      state: 'active',
      version: '2.1.1',
    })
    expect(marathon).toEqual({
      frameworkId: '68f22737-0001',
      packages: ['kafka 2.10.0 5.0.0'],
      apps: [
        { id: '/web', instances: 3, running: 3, unhealthy: 0 },
        { id: '/zoo', instances: 2, running: 1, unhealthy: 1 },
      ],
    })
  })

  test('logs in to no agent, unless their versions are wanted', async () => {
    const { ctx } = fakeContext()
    const logins = vi.spyOn(ctx.hosts, 'host')

    await discoverCluster(ctx)

    expect(new Set(logins.mock.calls.flat())).toEqual(new Set(['m1', 'm2', 'm3']))
  })

  test('goes on without the version of an agent that can not be asked', async () => {
    const fake = fakeContext()
    fake.node('a2').reachable = false

    const { agents } = await discoverClusterWithAgents(fake.ctx)

    expect(agents.map(({ version }) => version)).toEqual(['2.1.1', undefined, '2.1.1'])
  })

  test.each<[string, (fake: FakeContext) => void, RegExp]>([
    ['a master that can not be reached', fake => Object.assign(fake.node('m2'), { reachable: false }), /m2/],
    ['a ZooKeeper out of the quorum', fake => Object.assign(fake.node('m2'), { zookeeper: 'not-serving' }), /quorum/],
    [
      'a leader that has not recovered',
      fake => Object.assign(fake.node('m1'), { mesos: 'elected-not-recovered' }),
      /No Mesos master leads with a recovered registry/,
    ],
    [
      'a Mesos that wants credentials',
      fake => Object.assign(fake.node('m3').faults, { mesos: '401' }),
      /requires a login/,
    ],
    ['no Marathon that leads', fake => Object.assign(fake.marathon, { leader: undefined }), /no Marathon leads/],
  ])('is refused for %s', async (_what, spoil, message) => {
    const fake = fakeContext()
    spoil(fake)

    await expect(discoverCluster(fake.ctx)).rejects.toThrow(message)
  })
})

describe('who leads', () => {
  test('three leaders are three different things', async () => {
    const fake = fakeContext()
    fake.leaders({ zookeeper: 'm2', marathon: 'm3', mesos: 'm3' })

    expect([...(await findLeadersByMaster(fake.ctx))]).toEqual([
      ['m1', []],
      ['m2', ['zookeeper']],
      ['m3', ['marathon', 'mesos']],
    ])
  })

  test('a single master leads all, its ZooKeeper alone', async () => {
    expect([...(await findLeadersByMaster(fakeContext({ masters: 1 }).ctx))]).toEqual([
      ['m1', ['zookeeper', 'marathon', 'mesos']],
    ])
  })

  test("a master's metrics are asked once for all who ask at the same time, and a failure is not kept", async () => {
    const { ctx, node } = fakeContext()
    expect(getMasterHealth(ctx, 'm1')).toBe(getMasterHealth(ctx, 'm1'))

    node('m2').reachable = false
    await expect(getMasterHealth(ctx, 'm2')).rejects.toThrow("m2 can't be reached")
    node('m2').reachable = true
    expect(await getMasterHealth(ctx, 'm2')).toMatchObject({ state: 'standby', recovered: true })
  })

  test('a known leader is asked where no rate limit holds, and is found out when it has stepped down', async () => {
    const fake = fakeContext()
    const { ctx, heard } = overheard(fake)
    const askAnew = () => {
      invalidateRequestCache(ctx)
      return getMasterHealth(ctx, 'm1')
    }
    fake.leaders({ mesos: 'm1' })

    const first = await askAnew()
    expect(first.state).toBe('leading')
    expect([await askAnew(), await askAnew()]).toEqual([first, first])
    expect(heard.get('m1/metrics/snapshot')).toHaveLength(1)

    fake.leaders({ mesos: 'm2' })
    expect([await askAnew(), await askAnew()]).toMatchObject([{ state: 'standby' }, { state: 'standby' }])
    expect(heard.get('m1/api/v1')).toHaveLength(3)
  })

  test('the state is that of the master that leads, wherever the others point', async () => {
    const fake = fakeContext()
    fake.leaders({ mesos: 'm3' })
    fake.node('m1').reachable = false
    fake.node('m2').namesLeader = '127.0.0.11'

    expect((await fetchAgents(fake.ctx)).agents).toHaveLength(3)
  })

  test('when nobody leads, those who could not be asked are named', async () => {
    const fake = fakeContext()
    fake.node('m1').reachable = false

    await expect(fetchAgents(fake.ctx)).rejects.toThrow(
      "no Mesos master is known to lead with a recovered registry; m1 can't be reached: no route to host",
    )
    for (const name of fake.masters) fake.node(name).faults.marathon = '503'
    await expect(findMarathonLeader(fake.ctx)).rejects.toThrow(
      /^no Marathon is known to lead; .*Marathon on m2 answered .*503/,
    )
  })
})

describe('agents', () => {
  test('are asked for once by all who ask within two seconds, and anew after that', async () => {
    vi.useFakeTimers({ toFake: ['performance'] })
    const fake = fakeContext()
    const { ctx, heard } = overheard(fake)
    const asked = () => heard.get('m1/slaves')?.length

    const both = await Promise.all([fetchAgents(ctx), fetchAgents(ctx)])
    expect(both.map(({ agents }) => agents.length)).toEqual([3, 3])
    vi.advanceTimersByTime(1_999)
    await fetchAgents(ctx)
    expect(asked()).toBe(1)

    fake.agents.pop()
    vi.advanceTimersByTime(1)
    expect((await fetchAgents(ctx)).agents).toHaveLength(2)
    expect(asked()).toBe(2)
  })

  test('are asked for again at once when the answer was a failure, and when another master leads', async () => {
    vi.useFakeTimers({ toFake: ['performance'] })
    const fake = fakeContext()
    const { ctx, heard } = overheard(fake)
    const { http } = fake.node('m1').host
    const refuse = vi.spyOn(fake.node('m1').host, 'http').mockImplementation(async request => {
      if (request.path === '/slaves') throw new Error('cut off')
      return http(request)
    })

    await expect(fetchAgents(ctx)).rejects.toThrow('cut off')
    refuse.mockRestore()
    expect((await fetchAgents(ctx)).agents).toHaveLength(3)

    vi.advanceTimersByTime(1_000)
    fake.leaders({ mesos: 'm2' })
    await fetchAgents(ctx)
    expect(heard.get('m2/slaves')).toHaveLength(1)
  })

  test('those that Mesos gave up for now are counted', async () => {
    const fake = fakeContext()
    fake.unreachableAgents = 2

    expect(await fetchAgents(fake.ctx)).toMatchObject({ unreachable: 2 })
  })

  test('and apps may fill a larger answer than other questions, and take longer', async () => {
    const { ctx, heard } = overheard(fakeContext())

    await discoverClusterWithAgents(ctx)

    const large = { timeoutMs: 60_000, maxResponseBytes: 256 * 1024 * 1024 }
    expect(heard.get('m1/slaves')).toMatchObject([large])
    expect(heard.get('m1/v2/apps')).toMatchObject([large])
    expect(heard.get('m1/v2/info')?.[0]).toMatchObject({ timeoutMs: 15_000 })
  })

  test('that are discovered can be reached by name from then on', async () => {
    const fake = fakeContext()
    expect(fake.ctx.nodes.has('a1')).toBe(false)

    await discoverAgents(fake.ctx)

    expect(fake.ctx.nodes.get('a1')).toEqual({ name: 'a1', address: '127.0.0.21', role: 'agent' })
  })

  test('have the name of the cluster file, else their address, whatever they call themselves', async () => {
    const fake = fakeContext({ file: { nodes: { '127.0.0.21': { name: 'front' } } } })
    fake.agent('a2').hostname = 'agent-two.example'

    expect((await discoverAgents(fake.ctx)).map(({ name }) => name)).toEqual(['front', '127.0.0.22', '127.0.0.23'])
  })
})

test('a node that ran no script to its end is named with what it said', async () => {
  const { ctx, node } = fakeContext()
  const { host } = node('m1')
  const refusing = { ...host, run: async () => ({ exit: 1, stdout: '', stderr: 'sh: not allowed\n' }) }

  await expect(
    fetchNodeStatus({ ...ctx, hosts: { host: async () => refusing, close: ctx.close } }, 'm1'),
  ).rejects.toThrow("Can't find out the state of m1: sh: not allowed.")
})

test('the first that answers speaks; when none does, all reasons are said, each once', async () => {
  const asked: string[] = []
  const ask = async (name: string) => {
    asked.push(name)
    if (name !== 'm2') throw new Error('down')
    return name
  }

  expect(await queryNodesUntilOneAnswers(['m1', 'm2', 'm3'], ask)).toBe('m2')
  expect(asked).toEqual(['m1', 'm2'])
  await expect(queryNodesUntilOneAnswers(['m1', 'm3'], ask)).rejects.toThrow(/^none of m1, m3 answers: down$/)
})

describe('masters that are down', () => {
  test('are set aside, with the reason, and the rest is surveyed without them', async () => {
    const fake = fakeContext()
    fake.leaders({ zookeeper: 'm3', mesos: 'm2', marathon: 'm3' })
    fake.node('m1').reachable = false

    const { ctx, unavailable } = await excludeUnavailableMasters(fake.ctx)

    expect(unavailable).toEqual([
      { name: 'm1', reason: expect.stringContaining('m1'), isReached: false, isInQuorum: false },
    ])
    expect((await discoverCluster(ctx)).masters.map(({ name }) => name)).toEqual(['m2', 'm3'])
  })

  test('a master whose ZooKeeper alone is out of the quorum is reached all the same', async () => {
    const fake = fakeContext()
    fake.node('m2').zookeeper = 'not-serving'

    const { unavailable } = await excludeUnavailableMasters(fake.ctx)

    expect(unavailable).toEqual([
      { name: 'm2', reason: expect.stringContaining('quorum'), isReached: true, isInQuorum: false },
    ])
  })

  test('a refusal is no outage: a Mesos that wants credentials is an error', async () => {
    const fake = fakeContext()
    fake.node('m3').faults.mesos = '401'

    await expect(excludeUnavailableMasters(fake.ctx)).rejects.toThrow(/requires a login/)
  })
})
