// `check` changes nothing, also not through one of Exhibitor's URLs that act on a simple GET.
import { afterEach, expect, test, vi } from 'vitest'
import * as fromHere from '../../../src/cluster/discovery/nodes/master-ports.ts'
import { runHealthChecks, selectHealthChecks } from '../../../src/health/checklist/select-checks.ts'
import { memoryStore } from '../../simulation/backups/memory-store.ts'
import { fakeContext } from '../../utils/fake-world.ts'

afterEach(() => void vi.restoreAllMocks())

test('check --all writes nothing, and asks Exhibitor only for its status and configuration', async () => {
  const store = memoryStore('/main')
  const { ctx, masters, agents, node } = fakeContext({ store })
  const hosts = [...masters, ...agents.map(({ name }) => name)].map(name => node(name).host)
  const https = hosts.map(host => vi.spyOn(host, 'http'))
  // These requests bypass SSH, so they would go to the real network.
  const direct = vi.spyOn(fromHere, 'isPortOpenWithoutLogin').mockResolvedValue(false)
  const writes = [
    ...hosts.map(host => vi.spyOn(host, 'put')),
    ...(['put', 'createExclusive', 'delete', 'check'] as const).map(method => vi.spyOn(store, method)),
  ]

  await runHealthChecks(ctx, selectHealthChecks(undefined, true))

  const requests = [
    ...https.flatMap(({ mock }) => mock.calls.map(([request]) => request)),
    ...direct.mock.calls.map(([, , port, path]) => ({ method: 'GET', port, path })),
  ]
  expect(new Set(requests.flatMap(({ port, path }) => (port === 8181 ? [path] : [])))).toEqual(
    new Set(['/exhibitor/v1/cluster/status', '/exhibitor/v1/config/get-state']),
  )
  expect(requests.filter(({ method = 'GET' }) => method !== 'GET')).toEqual([])
  expect(writes.map(({ mock }) => mock.calls.length)).toEqual(writes.map(() => 0))
})
