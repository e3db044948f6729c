// @module-tag slow
// The znodes of a removed framework, on a real ZooKeeper server behind fake nodes: listed, deleted, and left alone when it lives.
import { beforeAll, describe, expect, test } from 'vitest'
import type { BatchClient } from '../../../../src/clients/zookeeper/batch/client.ts'
import type { ClusterContext } from '../../../../src/cluster/context/cluster-context.ts'
import { deleteServiceZnodesHandler } from '../../../../src/operations/frameworks/delete-service-znodes.ts'
import { discoverFrameworks } from '../../../../src/operations/frameworks/discover-frameworks.ts'
import { planFrameworkCleanup } from '../../../../src/operations/frameworks/plan-cleanup.ts'
import type { Action } from '../../../../src/plan/actions.ts'
import { listDeviations } from '../../../../src/plan/expected-plan.ts'
import { createDirectoryStore } from '../../../../src/store/directory.ts'
import { stepContextOf } from '../../../utils/contexts.ts'
import { fakeContext } from '../../../utils/fake-world.ts'
import { unless } from '../../../utils/needs.ts'
import { scratch } from '../../../utils/scratch.ts'
import { ensembleUnavailable } from '../../clients/zookeeper/ensemble.ts'
import { toDelete, write } from '../../clients/zookeeper/walk/write-load.ts'
import { create, held, realServer } from '../restore/subtree/real-tree.ts'

const ephemeral = 1

describe('the znodes of a removed framework', unless(ensembleUnavailable), () => {
  const server = realServer()
  let ctx: ClusterContext
  let pipe: BatchClient

  beforeAll(async () => {
    const fake = fakeContext({ masters: 1 })
    ctx = {
      ...fake.ctx,
      hosts: {
        host: async node => ({
          ...fake.node(node).host,
          connect: async (_port, { timeoutMs }) => server.member.connect(timeoutMs),
        }),
        close: async () => {},
      },
    }
    pipe = await server.pipe()
    await create(pipe, '/dcosctl')
    await create(pipe, '/dcosctl/token', Buffer.from('1\n'))
  })

  async function service(name: string): Promise<string> {
    const top = await create(pipe, `/dcos-service-${name}`)
    for (const path of ['/Tasks', '/Tasks/broker-0', '/ConfigTarget']) await create(pipe, `${top}${path}`)
    return top
  }
  const context = (token = 1) => stepContextOf({ run: 'run-1', part: 'znodes/delete', token })
  async function actionFor(name: string): Promise<Extract<Action, { type: 'delete-service-znodes' }>> {
    const { znodes } = await discoverFrameworks(ctx)
    const upTo = `0x${znodes.lastZxid.toString(16)}`
    return { type: 'delete-service-znodes', framework: name, path: `/dcos-service-${name}`, upTo }
  }

  test('are listed with their number, size and age', async () => {
    await service('cassandra')

    const { frameworks } = await discoverFrameworks(ctx)

    expect(frameworks.find(({ key }) => key === 'cassandra')).toMatchObject({
      state: 'unknown',
      znodes: { path: '/dcos-service-cassandra', znodes: 4, bytes: 4, held: 0 },
    })
  })

  test('are deleted, and only they', async () => {
    await service('kafka')
    const neighbour = await service('kafka-2')
    const action = await actionFor('kafka')
    expect(await deleteServiceZnodesHandler.probe(action, ctx, context())).toBe('absent')

    expect(await deleteServiceZnodesHandler.perform(action, ctx, context())).toBe('znodes deleted: 4')

    expect(await deleteServiceZnodesHandler.probe(action, ctx, context())).toBe('in-place')
    expect((await held(pipe, neighbour)).size).toBe(4)
  })

  test('stay while a scheduler holds its lock there', async () => {
    const top = await service('elastic')
    const action = await actionFor('elastic')
    await create(pipe, `${top}/lock`, null, ephemeral)

    const doubt = 'a client is connected and holds znodes in /dcos-service-elastic'
    expect(await deleteServiceZnodesHandler.probe(action, ctx, context())).toEqual({ unclear: doubt })
    await expect(deleteServiceZnodesHandler.perform(action, ctx, context())).rejects.toThrow(doubt)
    expect((await held(pipe, top)).size).toBe(5)
  })

  test('stay if some were created after the plan was made', async () => {
    const top = await service('hdfs')
    const action = await actionFor('hdfs')
    await create(pipe, `${top}/Tasks/name-0`)

    await expect(deleteServiceZnodesHandler.perform(action, ctx, context())).rejects.toThrow('after the plan was made')
    expect((await held(pipe, top)).size).toBe(5)
  })

  test('no longer fit a saved plan once the scheduler has written new ones', async () => {
    const top = await service('nifi')
    const store = createDirectoryStore(scratch())
    const plan = () => planFrameworkCleanup({ ...ctx, store: async () => store }, 'nifi', 'removed')
    const saved = await plan()
    await service('nifi-2')
    expect(listDeviations(saved, await plan())).toEqual([])

    await create(pipe, `${top}/Tasks/broker-1`)
    expect(listDeviations(saved, await plan())).toEqual(['the deletion of znodes: 4 in the plan, and 5 now'])

    await write(pipe, toDelete(`${top}/Tasks/broker-0`))
    expect(listDeviations(saved, await plan())).toEqual([
      'the deletion of znodes: some are newer than those in the plan',
    ])
  })

  test('stay if another run has the lock', async () => {
    const top = await service('spark')
    const action = await actionFor('spark')

    await expect(deleteServiceZnodesHandler.perform(action, ctx, context(7))).rejects.toThrow(
      'another run has the lock',
    )
    expect((await held(pipe, top)).size).toBe(4)
  })
})
