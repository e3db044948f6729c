// When what a framework left behind may be deleted, and that each step can be cut off and done again.
import { describe, expect, test } from 'vitest'
import {
  destroyVolumesHandler,
  unreserveHandler,
} from '../../../../src/operations/frameworks/free-reserved-resources.ts'
import { assertNotInMarathon, findRemovableFramework } from '../../../../src/operations/frameworks/plan-cleanup.ts'
import type { FrameworkSummary } from '../../../../src/operations/frameworks/summarize-frameworks.ts'
import type { Action } from '../../../../src/plan/actions.ts'
import { stepContextOf } from '../../../utils/contexts.ts'
import { type FakeContext, fakeContext } from '../../../utils/fake-world.ts'
import { SimulatedMarathon } from '../../clients/marathon/in-process.ts'
import { reservedFor } from './reserved.ts'

const kafka: FrameworkSummary = {
  name: '/data/kafka',
  key: 'data__kafka',
  state: 'unknown',
  isConnected: false,
  removedAt: null,
  tasks: 0,
  reservations: [],
  sharedBy: [],
  znodes: {
    path: '/dcos-service-data__kafka',
    znodes: 3,
    bytes: 10,
    held: 0,
    newestCzxid: '0x1',
    created: '2026-03-02T09:00:00.000Z',
    changed: '2026-11-20T02:11:00.000Z',
  },
}

const seen = (framework: FrameworkSummary, unreadable: readonly string[] = []) => ({
  frameworks: [framework],
  reservations: [],
  unowned: [],
  agentsAway: 0,
  znodes: { unreadable, lastZxid: 1n },
})

describe('frameworks cleanup', () => {
  test.each(['/data/kafka', 'data/kafka', 'data__kafka'])('finds the framework by the name %s', name => {
    expect(findRemovableFramework(seen(kafka), name)).toBe(kafka)
  })

  test.each<[why: string, now: Partial<FrameworkSummary>, message: string]>([
    ['it is connected', { state: 'registered', isConnected: true }, 'is connected to Mesos'],
    ['a client holds its lock', { znodes: kafka.znodes && { ...kafka.znodes, held: 1 } }, 'probably still runs'],
  ])('is refused if %s', (_why, now, message) => {
    expect(() => findRemovableFramework(seen({ ...kafka, ...now }), 'data/kafka')).toThrow(message)
  })

  test.each([
    ['/data/kafka', {}, true],
    ['/infra/scheduler', { DCOS_PACKAGE_FRAMEWORK_NAME: 'data/kafka' }, true],
    ['/data/kafka-2', { DCOS_PACKAGE_FRAMEWORK_NAME: '/data/kafka-2' }, false],
  ])('beside the suspended app %s with %j is refused: %s', async (id, labels, isRefused) => {
    const marathon = new SimulatedMarathon()
    await marathon.call('POST', '/v2/apps', { id, cmd: 'schedule', instances: 0, labels })

    const refusal = await assertNotInMarathon(marathon.within(fakeContext().ctx), kafka).catch(String)

    expect(refusal).toEqual(isRefused ? expect.stringContaining(`still has the app ${id},`) : undefined)
  })

  test("of a role is refused beside a scheduler's app in the group of that name", async () => {
    const marathon = new SimulatedMarathon()
    await marathon.call('POST', '/v2/apps', {
      id: '/store/db',
      cmd: 'schedule',
      instances: 0,
      labels: { DCOS_PACKAGE_FRAMEWORK_NAME: '/store/db' },
    })
    const ctx = marathon.within(fakeContext().ctx)
    const store = { ...kafka, name: 'store', key: 'store' }

    await expect(assertNotInMarathon(ctx, store, true)).rejects.toThrow('still has the app /store/db')
    await expect(assertNotInMarathon(ctx, store)).resolves.toBeUndefined()
  })

  test("is not held up by the hidden znodes of a service whose name begins like this one's", () => {
    expect(findRemovableFramework(seen(kafka, ['/dcos-service-data__kafka-2/Tasks']), 'data/kafka')).toEqual(kafka)
  })

  test('is refused if a part of its znodes is hidden, or nobody knows the name', () => {
    expect(() => findRemovableFramework(seen(kafka, ['/dcos-service-data__kafka/Tasks']), 'data/kafka')).toThrow(
      "can't be read",
    )
    expect(() => findRemovableFramework(seen(kafka), 'kafka')).toThrow(
      'Neither Mesos nor ZooKeeper knows a framework kafka',
    )
  })
})

describe('the steps on an agent', () => {
  const stepContext = stepContextOf({ part: 'volumes/a1' })
  const of = { framework: 'kafka', agent: '68f22737-S0', roles: ['kafka-role'] }
  const destroying: Extract<Action, { type: 'destroy-volumes' }> = {
    type: 'destroy-volumes',
    ...of,
    volumes: [{ id: 'volume-1', mib: 1024 }],
  }
  const unreserving: Extract<Action, { type: 'unreserve' }> = { type: 'unreserve', ...of }
  const others = reservedFor('spark-role', ['volume-1'])

  function leftBehind(): FakeContext {
    const fake = fakeContext()
    fake.agent('a1').reserved = [...reservedFor('kafka-role', ['volume-1']), ...others]
    return fake
  }

  test('free the volumes, then the rest, and touch nobody else', async () => {
    const fake = leftBehind()
    expect(await destroyVolumesHandler.probe(destroying, fake.ctx, stepContext)).toBe('absent')
    await expect(unreserveHandler.perform(unreserving, fake.ctx, stepContext)).rejects.toThrow('persistent volume')

    await destroyVolumesHandler.perform(destroying, fake.ctx, stepContext)
    expect(await destroyVolumesHandler.probe(destroying, fake.ctx, stepContext)).toBe('in-place')
    expect(await unreserveHandler.probe(unreserving, fake.ctx, stepContext)).toBe('absent')

    await unreserveHandler.perform(unreserving, fake.ctx, stepContext)
    expect(await unreserveHandler.probe(unreserving, fake.ctx, stepContext)).toBe('in-place')
    expect(fake.agent('a1').reserved).toEqual(others)
  })

  test('do no harm when they are done twice', async () => {
    const fake = leftBehind()
    for (const _time of ['once', 'twice']) {
      await destroyVolumesHandler.perform(destroying, fake.ctx, stepContext)
      await unreserveHandler.perform(unreserving, fake.ctx, stepContext)
    }
    expect(fake.agent('a1').reserved).toEqual(others)
  })

  test('leave a volume alone that the plan did not show', async () => {
    const fake = leftBehind()
    fake.agent('a1').reserved = reservedFor('kafka-role', ['volume-1', 'volume-2'])

    await destroyVolumesHandler.perform(destroying, fake.ctx, stepContext)

    await expect(unreserveHandler.perform(unreserving, fake.ctx, stepContext)).rejects.toThrow('persistent volume')
    expect(JSON.stringify(fake.agent('a1').reserved)).toContain('volume-2')
  })

  test.each([
    ['has come back', { connected: true }, 'kafka is connected to Mesos'],
    ['has tasks again', { connected: false, tasks: 1 }, 'still has 1 of its tasks'],
  ])('free nothing if the framework %s since the plan was made', async (_what, now, message) => {
    const fake = leftBehind()
    const before = fake.agent('a1').reserved
    fake.frameworks.push({ id: 'F9', name: 'kafka', roles: ['kafka-role'], ...now })

    await expect(destroyVolumesHandler.perform(destroying, fake.ctx, stepContext)).rejects.toThrow(message)
    await expect(unreserveHandler.perform(unreserving, fake.ctx, stepContext)).rejects.toThrow(message)
    expect(fake.agent('a1').reserved).toBe(before)
  })

  test('free no whole role that another framework has taken since the plan was made', async () => {
    const fake = leftBehind()
    fake.frameworks.push({ id: 'F9', name: 'spark', roles: ['kafka-role'], connected: true })

    await expect(destroyVolumesHandler.perform(destroying, fake.ctx, stepContext)).rejects.toThrow('also used by spark')
  })

  test('leave it to you where the agent is not registered', async () => {
    const fake = leftBehind()
    fake.agents.splice(0, 1)

    const doubt = { unclear: expect.stringContaining('68f22737-S0 is not registered') }
    expect(await destroyVolumesHandler.probe(destroying, fake.ctx, stepContext)).toEqual(doubt)
    expect(await unreserveHandler.probe(unreserving, fake.ctx, stepContext)).toEqual(doubt)
  })
})
