// Why an app got no offers from a real master, by that master's recorded answers.
import { readFileSync } from 'node:fs'
import { describe, expect, test } from 'vitest'
import type { HttpService } from '../../../../src/clients/http/service.ts'
import { fetchRoles, findOfferObstacle, type OfferRequest } from '../../../../src/clients/mesos/allocator.ts'
import { fetchStateSummary, type MesosAgentSummary } from '../../../../src/clients/mesos/cluster-summary.ts'

async function explain(recording: string, changes: Partial<OfferRequest> = {}, roles?: object) {
  const folder = new URL(`../../../fixtures/mesos/recorded/allocator/${recording}/`, import.meta.url)
  const read = (path: string) =>
    path === '/roles' && roles ? Buffer.from(JSON.stringify(roles)) : readFileSync(new URL(`.${path}.json`, folder))
  const leader: HttpService = {
    label: 'Mesos',
    request: async ({ path }) => ({ status: 200, headers: {}, body: read(path) }),
  }
  const request = { frameworkId: 'F', role: 'slave_public', needs: { cpus: 0.1, mem: 64 }, ...changes }
  return findOfferObstacle(request, await fetchRoles(leader), await fetchStateSummary(leader))?.message
}

test.each([
  ['quota_used_up', 'the role slave_public uses 0.4 CPUs of its quota of 0.1, and an instance needs 0.1'],
  [
    'guaranteed_to_another_role',
    'keeps 3.6 of the 3.6 free CPUs back for the quota that is guaranteed to the role analytics',
  ],
  ['offers_held', 'the framework reports holds 3.6 of the 3.6 free CPUs as offers'],
])('%s', async (recording, reason) => {
  expect(await explain(recording)).toContain(reason)
})

test.each<[string, string, Partial<OfferRequest>]>([
  ['nothing is in the way', 'free', {}],
  ['the quota is that of another role', 'quota_used_up', { role: 'slave' }],
  ['the guarantee is its own', 'guaranteed_to_another_role', { role: 'analytics' }],
  ['it would not fit anyway', 'guaranteed_to_another_role', { needs: { cpus: 5 } }],
  ['it needs nothing that is guaranteed', 'guaranteed_to_another_role', { needs: { mem: 64 } }],
  ['its own framework has the offers', 'offers_held', { frameworkId: '199f2240-172d-4896-9a3e-1f2957ec3c6b-0001' }],
])('the allocator is not blamed if %s', async (_, recording, changes) => {
  expect(await explain(recording, changes)).toBeUndefined()
})

test('the quota of a parent role counts', async () => {
  expect(await explain('quota_used_up', { role: 'slave_public/web' })).toContain('the role slave_public uses')
})

test.each([
  [0.5, undefined],
  [0.45, 'the role slave_public uses 0.4 CPUs of its quota of 0.45, and an instance needs 0.1'],
])('before Mesos 1.9, a guarantee of %d CPUs is the limit, and its 0 MB are none', async (cpus, reason) => {
  const role = { name: 'slave_public', resources: { cpus: 0.4, mem: 160 }, quota: { guarantee: { cpus, mem: 0 } } }

  expect(await explain('free', {}, { roles: [role] })).toBe(reason)
})

test.each(['quota_used_up', 'guaranteed_to_another_role'])(
  '%s does not hold back an app that takes only reserved resources',
  async recording => {
    expect(await explain(recording, { acceptedRoles: ['slave_public'] })).toBeUndefined()
  },
)

describe('with 4 free CPUs, all of them guaranteed to another role', () => {
  const amounts = (cpus: number) => ({ cpus, mem: 0, disk: 0 })
  const agent = (cpus: number, more: Partial<MesosAgentSummary> = {}): MesosAgentSummary => ({
    ...{ hostname: 'a', attributeNames: [], total: amounts(cpus), usage: amounts(0), reserved: {} },
    ...{ isDeactivated: false, ...more },
  })
  const explainWith = (other: MesosAgentSummary, acceptedRoles?: readonly string[]) =>
    findOfferObstacle(
      { frameworkId: 'F', role: 'web', acceptedRoles, needs: { cpus: 1 } },
      [{ name: 'batch', frameworks: [], guarantee: { cpus: 4 }, limit: {}, consumed: {} }],
      { listAgents: () => [agent(4), other], listOffers: () => [] },
    )?.message

  test('the CPUs of a drained agent count towards the guarantee', () => {
    expect(explainWith(agent(8, { isDeactivated: true }))).toBeUndefined()
    expect(explainWith(agent(0.5, { isDeactivated: true }))).toContain('keeps 3.5 of the 4 free CPUs back')
  })

  test('a reservation helps if the app accepts it, and it is free', () => {
    const reserved = { web: amounts(2) }

    expect(explainWith(agent(2, { reserved }), ['*', 'web'])).toBeUndefined()
    expect(explainWith(agent(2, { reserved }))).toContain('keeps 4 of the 4 free CPUs back')
    expect(explainWith(agent(2, { reserved, usage: amounts(2) }), ['*', 'web'])).toContain('keeps 4 of the 4')
  })
})
