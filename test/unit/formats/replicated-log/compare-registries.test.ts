// Whether a log of a real standby is as new as the registry that its leader had at that time.
import { expect, test } from 'vitest'
import { parseRegistry } from '../../../../src/clients/mesos/registry.ts'
import { checkReplicatedLog } from '../../../../src/formats/replicated-log/archive.ts'
import { findStaleRegistryEntries } from '../../../../src/formats/replicated-log/compare-registries.ts'
import { type RegistrySummary, summarizeRegistryVariable } from '../../../../src/formats/replicated-log/registry.ts'
import { fixture, recordedLog } from './fixtures.ts'

async function inLog(name: string): Promise<RegistrySummary> {
  const verdict = checkReplicatedLog('replicated_log', await recordedLog(name))
  const registry = verdict.sound ? verdict.settledReplica.variables.get('registry') : undefined
  if (!registry) throw new Error(`there is no registry in ${name}`)
  return summarizeRegistryVariable(registry)
}
const atLeader = (name: string) => parseRegistry(JSON.parse(fixture(name).toString()))
const unasked = () => Promise.reject(new Error('nothing differs, and the leader was asked again'))

test.each([
  ['replicated_log.tar.gz', 'replicated_log.registry_at_that_time.json'],
  ['replicated_log_unlearned_tail.tar.gz', 'replicated_log_unlearned_tail.registry_just_after.json'],
])('%s has what the leader had, and the leader is asked only once', async (log, registry) => {
  expect(await findStaleRegistryEntries(await inLog(log), atLeader(registry), unasked)).toEqual({
    missing: [],
    stale: [],
  })
})

test('a log that ends before an agent was marked gone lacks that', async () => {
  const leader = atLeader('replicated_log_with_holes.registry_of_the_leader.json')

  const { missing, stale } = await findStaleRegistryEntries(
    await inLog('replicated_log_with_holes.tar.gz'),
    leader,
    async () => leader,
  )

  expect(missing).toContain('dba4a58b-a993-47a2-a587-0463247f015b-S1 marked gone')
  expect(stale).toContain('agent 10.77.0.22 (dba4a58b-a993-47a2-a587-0463247f015b-S1)')
})

test('what changed between the two questions is no fault of the copy, whether it has the change or not', async () => {
  const copy = await inLog('replicated_log.tar.gz')
  const [weight = { role: 'batch', weight: 2 }] = copy.weights
  const other = { ...copy, weights: [{ ...weight, weight: 7 }], maintenance: [] }

  for (const [before, now] of [
    [copy, other],
    [other, copy],
  ] as const)
    expect(await findStaleRegistryEntries(copy, before, async () => now)).toEqual({ missing: [], stale: [] })
  expect(await findStaleRegistryEntries(copy, other, async () => other)).toEqual({
    missing: ['weight 7 of role batch'],
    stale: [
      'weight 2 of role batch',
      'weight 1.5 of role lab',
      'maintenance of 127.0.0.22 from 2026-11-21T16:19Z for 3600 s',
    ],
  })
})
