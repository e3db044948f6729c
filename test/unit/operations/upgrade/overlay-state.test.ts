// The overlay's state in a backup is that of the leader: others answer as well, and know no agents.
import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { openObjectSource } from '../../../../src/backup/objects/open-and-decode.ts'
import type { ClusterContext } from '../../../../src/cluster/context/cluster-context.ts'
import { type FakeContext, fakeContext } from '../../../utils/fake-world.ts'

const recorded = readFileSync(
  new URL('../../../fixtures/mesos/recorded/overlay_state/former_leader.json', import.meta.url),
)

/** `meanwhile` happens while the overlay's state is asked. */
function withOverlay({ ctx, node }: FakeContext, meanwhile: () => void): ClusterContext {
  const host = async (name: string) => {
    const { host: real } = node(name)
    return {
      ...real,
      http: async (request: Parameters<typeof real.http>[0]) => {
        if (request.path !== '/overlay-master/state') return real.http(request)
        meanwhile()
        return { status: 200, headers: { 'content-type': 'application/json' }, body: recorded }
      },
    }
  }
  return { ...ctx, hosts: { ...ctx.hosts, host } }
}

const read = (ctx: ClusterContext) =>
  openObjectSource(
    ctx,
    { name: 'mesos/overlay.json', what: 'overlay-state', from: 'm1' },
    new AbortController().signal,
    'run',
  )

test('a cluster without overlay agents has a network alone', async () => {
  const { content } = await read(withOverlay(fakeContext(), () => {}))

  expect(content()).toMatchObject({ from: 'm1', agents: 0 })
})

test('the answer of a master that stopped leading meanwhile is not taken', async () => {
  const fake = fakeContext()

  await expect(read(withOverlay(fake, () => fake.leaders({ mesos: 'm2' })))).rejects.toThrow('stopped leading')
})
