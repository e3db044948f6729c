// Answers are shared by those who ask at about the same time, but never across a step that changed the cluster.

import { expect, onTestFinished, test, vi } from 'vitest'
import type { HttpService } from '../../../../src/clients/http/service.ts'
import type { ClusterContext } from '../../../../src/cluster/context/cluster-context.ts'
import {
  fetchAgentStatus,
  fetchAgents,
  findLeadingMaster,
} from '../../../../src/cluster/discovery/mesos/mesos-leader.ts'
import { fetchNodeStatus } from '../../../../src/cluster/discovery/nodes/node.ts'
import {
  createCachedRequest,
  enableLongerResponseCaching,
  invalidateRequestCache,
  sharePendingRequest,
} from '../../../../src/cluster/discovery/request-cache.ts'
import { fakeContext } from '../../../utils/fake-world.ts'

/** Each question is answered by its number, when the test says so. */
function counted() {
  const open: (() => void)[] = []
  const ask = (_: HttpService) => {
    const { promise, resolve } = Promise.withResolvers<number>()
    const number = open.push(() => resolve(number))
    return promise
  }
  return { ask: createCachedRequest(ask, 60_000), open }
}

test('who asks soon after another gets the same answer', async () => {
  const { ctx } = fakeContext()
  const { ask, open } = counted()
  const both = [ask(ctx, 'm1'), ask(ctx, 'm1')]
  open[0]?.()

  expect(await Promise.all([...both, ask(ctx, 'm1')])).toEqual([1, 1, 1])
})

test('after a step everybody gets a new answer, also where an old question is still open', async () => {
  const { ctx } = fakeContext()
  const { ask, open } = counted()
  const before = ask(ctx, 'm1')

  invalidateRequestCache(ctx)
  const after = [ask(ctx, 'm1'), ask(ctx, 'm1')]
  open[0]?.()
  await vi.waitUntil(() => open[1])
  open[1]?.()

  expect(await before).toBe(1)
  expect(await Promise.all(after)).toEqual([2, 2])
})

test('the steps of many lanes that end while a question is open cost one more question', async () => {
  const { ctx } = fakeContext()
  const { ask, open } = counted()
  const answers = Array.from({ length: 20 }, () => {
    invalidateRequestCache(ctx)
    return ask(ctx, 'm1')
  })
  expect(open).toHaveLength(1)
  open[0]?.()
  await vi.waitUntil(() => open[1])

  invalidateRequestCache(ctx)
  const afterItWasSent = ask(ctx, 'm1')
  open[1]?.()
  await vi.waitUntil(() => open[2])
  open[2]?.()

  expect(await Promise.all([...answers, afterItWasSent])).toEqual([1, ...Array(19).fill(2), 3])
})

test('an old question that fails late does not take the new answer away', async () => {
  const { ctx } = fakeContext()
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] })
  onTestFinished(() => void vi.useRealTimers())
  let asked = 0
  const { promise: old, reject } = Promise.withResolvers<number>()
  const ask = createCachedRequest(() => (++asked === 1 ? old : Promise.resolve(asked)), 60_000)
  const before = ask(ctx, 'm1')
  invalidateRequestCache(ctx)
  await Promise.all([ask(ctx, 'm1'), vi.advanceTimersByTimeAsync(60_000)])

  reject(new Error('too late'))
  await expect(before).rejects.toThrow('too late')

  expect(await ask(ctx, 'm1')).toBe(2)
})

test('only a look uses again what came late, and what a node said at the login', async () => {
  const now = vi.spyOn(performance, 'now').mockReturnValue(0)
  onTestFinished(() => now.mockRestore())
  const askedTwice = async (prepare: (ctx: ClusterContext) => void) => {
    const { ctx } = fakeContext()
    const atLogin = new Map([
      ['m1', { status: { ...(await fetchNodeStatus(ctx, 'm1')), version: 'at login' }, timeMs: 60_000 }],
    ])
    const { ask, open } = counted()
    prepare(ctx)
    now.mockReturnValue(0)
    const first = ask(ctx, 'm1')
    now.mockReturnValue(61_000)
    open[0]?.()
    await first
    void ask(ctx, 'm1')
    return [open.length, (await fetchNodeStatus({ ...ctx, atLogin }, 'm1')).version]
  }

  expect(await askedTwice(enableLongerResponseCaching)).toEqual([1, 'at login'])
  expect(await askedTwice(() => undefined)).toEqual([2, '2.1.1'])
})

test('status joins a request that is still open, and never gets an old answer; a run shares nothing', async () => {
  let asked = 0
  const ask = sharePendingRequest(async () => ++asked)
  const [{ ctx: status }, { ctx: run }] = [fakeContext(), fakeContext()]
  enableLongerResponseCaching(status)

  expect(await Promise.all([ask(status, 'm1'), ask(status, 'm1'), ask(status, 'm2')])).toEqual([1, 1, 2])
  expect(await ask(status, 'm1')).toBe(3)
  expect(await Promise.all([ask(run, 'm1'), ask(run, 'm1')])).toEqual([4, 5])
})

test('the list of agents costs one request for metrics, and no rationed one, however slowly it is answered', async () => {
  const fake = fakeContext()
  const leader = await findLeadingMaster(fake.ctx)
  let now = performance.now()
  const clock = vi.spyOn(performance, 'now').mockImplementation(() => (now += 600))
  onTestFinished(() => clock.mockRestore())
  const http = vi.spyOn(fake.node(leader).host, 'http')

  await fetchAgents(fake.ctx)

  const forMetrics = http.mock.calls.filter(([{ path, body }]) => /metrics/.test(path + body))
  expect(forMetrics.map(([{ path }]) => path)).toEqual(['/api/v1'])
})

test("an agent's status costs no request for metrics while the leader stays", async () => {
  const fake = fakeContext()
  const { id } = (await fetchAgents(fake.ctx)).agents[0] ?? expect.unreachable()
  invalidateRequestCache(fake.ctx)
  const spies = ['m1', 'm2', 'm3'].map(name => vi.spyOn(fake.node(name).host, 'http'))

  expect((await fetchAgentStatus(fake.ctx, { node: 'a1', id })).agentStatus).toBe('active')
  expect(spies.flatMap(({ mock }) => mock.calls.map(([{ path }]) => path))).toEqual(['/slaves'])
})

test.each(['stands by', 'is silent'])("an agent's status follows a new leader if the old one %s", async fate => {
  const fake = fakeContext()
  const { id } = (await fetchAgents(fake.ctx)).agents[0] ?? expect.unreachable()
  const oldLeader = await findLeadingMaster(fake.ctx)
  fake.node(oldLeader).mesos = 'standby'
  if (fate === 'is silent') vi.spyOn(fake.node(oldLeader).host, 'http').mockReturnValue(new Promise(() => {}))
  fake.node(oldLeader === 'm1' ? 'm2' : 'm1').mesos = 'leading'
  invalidateRequestCache(fake.ctx)

  expect((await fetchAgentStatus(fake.ctx, { node: 'a1', id })).agentStatus).toBe('active')
})

test("during an election, an agent's status does not wait for the list of a silent old leader", async () => {
  const fake = fakeContext()
  const { id } = (await fetchAgents(fake.ctx)).agents[0] ?? expect.unreachable()
  vi.spyOn(fake.node(await findLeadingMaster(fake.ctx)).host, 'http').mockImplementation(({ path }) =>
    path === '/slaves' ? new Promise(() => {}) : Promise.reject(new Error('the shorter time limit is over')),
  )
  invalidateRequestCache(fake.ctx)

  await expect(fetchAgentStatus(fake.ctx, { node: 'a1', id })).rejects.toThrow('no Mesos master')
}, 5000)

test('the empty list of a leader that has not read its registry does not mean that an agent is gone', async () => {
  const fake = fakeContext()
  const { id } = (await fetchAgents(fake.ctx)).agents[0] ?? expect.unreachable()
  fake.node(await findLeadingMaster(fake.ctx)).mesos = 'elected-not-recovered'
  invalidateRequestCache(fake.ctx)

  await expect(fetchAgentStatus(fake.ctx, { node: 'a1', id })).rejects.toThrow(
    'no Mesos master leads with a recovered registry',
  )
})
