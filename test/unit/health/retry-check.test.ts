// What may pass by itself is looked at again before it is an alarm.
import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { runHealthChecks, selectHealthChecks } from '../../../src/health/checklist/select-checks.ts'
import { getHealthChecksForClusterKind } from '../../../src/health/checks/index.ts'
import { fakeContext } from '../../utils/fake-world.ts'

// Answers of a master are shared for half a second.
beforeEach(() => void vi.useFakeTimers({ toFake: ['performance'] }))
afterEach(() => void vi.useRealTimers())

const asked = selectHealthChecks('one-mesos-leader', false)

/** No master leads until so many looks were taken. */
function election(ends: number) {
  const fake = fakeContext()
  fake.node('m1').mesos = 'standby'
  const waits: number[] = []
  const wait = async (seconds: number) => {
    waits.push(seconds)
    vi.advanceTimersByTime(seconds * 1000)
    if (waits.length === ends) fake.leaders({ mesos: 'm2' })
  }
  return { fake, waits, wait }
}

test('an election that ends in time is no finding', async () => {
  const { fake, waits, wait } = election(2)

  const [found] = await runHealthChecks(fake.ctx, asked, undefined, wait)

  expect(found).toMatchObject({ healthy: true, observed: 'm2 leads' })
  expect(waits).toEqual([10, 10])
})

test('a leader that stays away is one, and the finding says how long it was looked for', async () => {
  const { fake, waits, wait } = election(3)

  const [found] = await runHealthChecks(fake.ctx, asked, undefined, wait)

  expect(found).toMatchObject({ healthy: false, observed: 'no master is leading, 3 times in 20 s' })
  expect(waits).toEqual([10, 10])
})

test('who has no time for that gets the first answer', async () => {
  const { fake } = election(1)
  const [found] = await runHealthChecks(fake.ctx, asked)
  expect(found).toMatchObject({ healthy: false, observed: 'no master is leading' })
})

test("ZooKeeper's queue is an alarm if it is long for a minute", () => {
  const { looks } = getHealthChecksForClusterKind('dcos').find(({ id }) => id === 'zookeeper-queue') ?? {}
  expect(looks && (looks.times - 1) * looks.apart).toBe(60)
})
