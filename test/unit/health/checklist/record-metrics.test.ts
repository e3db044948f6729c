// What a nightly backup records for `dcosctl disk`.
import { afterEach, expect, test, vi } from 'vitest'
import { maxParallelNodes } from '../../../../src/base/parallel.ts'
import type { Host } from '../../../../src/clients/ssh/host.ts'
import { recordMetricsAndFreeSpace } from '../../../../src/health/checklist/record-metrics.ts'
import { freeSpaceHistoryFile } from '../../../../src/operations/disk/growth.ts'
import { type FakeContext, fakeContext } from '../../../utils/fake-world.ts'
import { scratch } from '../../../utils/scratch.ts'

afterEach(() => void vi.restoreAllMocks())

/** Returns the nodes whose free space was recorded. */
async function record({ ctx, node }: FakeContext, onMeasure: () => Promise<void> = async () => {}): Promise<string[]> {
  const environment = { XDG_STATE_HOME: scratch() }
  const host = async (name: string): Promise<Host> => {
    const real = await ctx.hosts.host(name)
    return {
      ...real,
      async run(script, options) {
        if (options.purpose !== 'measuring free space' || !node(name).reachable) return real.run(script, options)
        await onMeasure()
        return { exit: 0, stdout: '1024 /\n', stderr: '' }
      },
    }
  }
  await recordMetricsAndFreeSpace({ ...ctx, hosts: { ...ctx.hosts, host } }, environment)
  const [reading] = await freeSpaceHistoryFile.read(environment, ctx.file.cluster.name)
  return Object.keys(reading?.free ?? {}).map(disk => disk.replace(' /', ''))
}

test('the free space of masters and agents is recorded', async () => {
  expect(await record(fakeContext())).toEqual(['m1', 'm2', 'm3', 'a1', 'a2', 'a3'])
})

test('an agent that Mesos has lost is not asked, and one that does not answer is left out', async () => {
  const fake = fakeContext()
  fake.agent('a1').active = false
  fake.node('a2').reachable = false

  expect(await record(fake)).toEqual(['m1', 'm2', 'm3', 'a3'])
})

test('while Mesos is down, the masters are still recorded', async () => {
  const fake = fakeContext()
  for (const name of fake.masters) fake.node(name).faults.mesos = 'closed'

  expect(await record(fake)).toEqual(['m1', 'm2', 'm3'])
})

test('after a minute, no more nodes are asked', async () => {
  let nowMs = 0
  vi.spyOn(performance, 'now').mockImplementation(() => nowMs)

  const recorded = await record(fakeContext({ agents: 80 }), async () => {
    nowMs = 61_000
  })

  expect(recorded).toHaveLength(maxParallelNodes)
})
