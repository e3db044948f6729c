// The health checks as a whole: how long they may take.
import { afterEach, expect, test, vi } from 'vitest'
import { getCheckTimeoutMs } from '../../../../src/health/checklist/ask-in-parallel.ts'
import { runHealthChecks, selectHealthChecks } from '../../../../src/health/checklist/select-checks.ts'
import { fakeContext } from '../../../utils/fake-world.ts'

afterEach(() => void vi.restoreAllMocks())

test('a check of a few nodes has a minute, one of ten thousand has eleven', () => {
  expect(getCheckTimeoutMs(3)).toBe(60_000)
  expect(getCheckTimeoutMs(10_000)).toBe(660_000)
})

test('the time of the checks grows with the number of nodes', async () => {
  const timeout = vi.spyOn(AbortSignal, 'timeout')
  const { ctx } = fakeContext({ agents: 200 })

  const asked = await runHealthChecks(ctx, selectHealthChecks('zookeeper-quorum', false))

  expect(asked.map(({ healthy }) => healthy)).toEqual([true])
  expect(timeout.mock.calls).toEqual([[72_000]])
})

test('a limit for a check that has none is refused, with those that have one', async () => {
  const { ctx } = fakeContext({ file: { checks: { limits: { 'masters-close': 20, 'one-docker': 1 } } } })

  await expect(runHealthChecks(ctx, [])).rejects.toMatchObject({
    code: 'USAGE',
    message: expect.stringContaining('one-docker'),
    next: [expect.stringMatching(/disk-space, .*zookeeper-latency/)],
  })
})

test.each([20, 0])(
  'a service that keeps silent fails its check after the time limit (%i ms), and hides no other',
  async limit => {
    vi.spyOn(AbortSignal, 'timeout').mockImplementation(() => {
      const { signal, abort } = abortable()
      if (limit === 0) abort()
      else setTimeout(abort, limit)
      return signal
    })
    const fake = fakeContext()
    fake.node('m1').faults.exhibitor = 'slow'
    const checks = [
      ...selectHealthChecks('all-serving', false),
      ...(limit > 0 ? selectHealthChecks('zookeeper-quorum', false) : []),
    ]

    const [silent, other] = await runHealthChecks(fake.ctx, checks)

    expect(silent).toMatchObject({ healthy: false, observed: 'no answer within the time limit' })
    expect(other?.healthy ?? true).toBe(true)
  },
)

function abortable() {
  const controller = new AbortController()
  return { signal: controller.signal, abort: () => controller.abort() }
}
