// @module-tag slow
// What a cleanup frees where frameworks share a role: planned from a real ZooKeeper server, and executed on a fake Mesos.
import { afterEach, beforeAll, describe, expect, test } from 'vitest'
import type { BatchClient } from '../../../../src/clients/zookeeper/batch/client.ts'
import type { ClusterContext } from '../../../../src/cluster/context/cluster-context.ts'
import { discoverFrameworks } from '../../../../src/operations/frameworks/discover-frameworks.ts'
import {
  destroyVolumesHandler,
  unreserveHandler,
} from '../../../../src/operations/frameworks/free-reserved-resources.ts'
import { formatFrameworkList } from '../../../../src/operations/frameworks/list-text.ts'
import { planFrameworkCleanup } from '../../../../src/operations/frameworks/plan-cleanup.ts'
import { listSteps } from '../../../../src/plan/types.ts'
import { createDirectoryStore } from '../../../../src/store/directory.ts'
import type { JsonObject } from '../../../lab/services/json.ts'
import { stepContextOf } from '../../../utils/contexts.ts'
import { fakeContext } from '../../../utils/fake-world.ts'
import { unless } from '../../../utils/needs.ts'
import { reportTexts } from '../../../utils/plan-notes.ts'
import { scratch } from '../../../utils/scratch.ts'
import { ensembleUnavailable } from '../../clients/zookeeper/ensemble.ts'
import { toDelete, write } from '../../clients/zookeeper/walk/write-load.ts'
import { create, realServer } from '../restore/subtree/real-tree.ts'
import { type SdkService, sdkTree, type Tree } from '../restore/volumes/recorded.ts'
import { parentsFirst, reservedBySdk, reservedFor } from './reserved.ts'

const sdk = (name: string, isLabelled: boolean): SdkService => ({
  name: `data/${name}`,
  role: 'data',
  frameworkId: `F-${name}`,
  isLabelled,
})
const stateOf = (service: SdkService, volume: string) => sdkTree(service, { task: { volume } })
const ofMarathon = reservedFor('data', ['data_db#data#1'], () => ({ marathon_framework_id: 'F-marathon' }))
const step = stepContextOf()

describe('in a shared role', unless(ensembleUnavailable), () => {
  const server = realServer()
  let pipe: BatchClient
  let created: string[] = []

  beforeAll(async () => {
    pipe = await server.pipe()
  })
  afterEach(async () => {
    for (const path of created.toReversed()) await write(pipe, toDelete(path))
    created = []
  })

  async function cluster(tree: Tree, onA1: readonly JsonObject[], onA2: readonly JsonObject[] = []) {
    for (const [path, data] of parentsFirst(tree)) created.push(await create(pipe, path, data))
    const fake = fakeContext({ masters: 1 })
    const store = createDirectoryStore(scratch())
    const connect = (_port: number, { timeoutMs }: { timeoutMs: number }) => server.member.connect(timeoutMs)
    const ctx: ClusterContext = {
      ...fake.ctx,
      store: async () => store,
      hosts: { host: async node => ({ ...fake.node(node).host, connect }), close: async () => {} },
    }
    fake.agent('a1').reserved = onA1
    fake.agent('a2').reserved = onA2
    const register = (name: string, id: string, state: 'connected' | 'removed', role = 'data') =>
      fake.frameworks.push({ id, name, roles: [role], connected: state === 'connected', removed: state === 'removed' })
    /** Does each step twice, as after an interruption. */
    async function cleanUp(name: string, ...volumeIds: string[]) {
      const plan = await planFrameworkCleanup(ctx, name, 'removed', volumeIds)
      for (const { action } of listSteps(plan).flatMap(each => [each, each])) {
        if (action.type === 'destroy-volumes') await destroyVolumesHandler.perform(action, ctx, step)
        if (action.type === 'unreserve') await unreserveHandler.perform(action, ctx, step)
      }
      return plan
    }
    return { ctx, fake, register, cleanUp, left: () => ['a1', 'a2'].flatMap(name => fake.agent(name).reserved ?? []) }
  }

  test('a cleanup is refused while a scheduler that is away has tasks, and leads on to the teardown', async () => {
    const { ctx, fake } = await cluster({}, [])
    fake.frameworks.push({ id: 'F-kafka', name: 'data/kafka', roles: ['data'], connected: false, tasks: 2 })

    await expect(planFrameworkCleanup(ctx, '/data/kafka', 'removed')).rejects.toMatchObject({
      message: expect.stringContaining('Mesos still has 2 tasks of data/kafka.'),
      next: [
        expect.stringMatching(/node exec m\d .*:5050\/teardown .*frameworkId=F-kafka/),
        expect.stringContaining('frameworks cleanup'),
      ],
    })
  })

  describe.each([
    ['since 0.57.3', true],
    ['before', false],
  ])('with the labels that the SDK writes %s', (_, isLabelled) => {
    const [kafka, cassandra] = [sdk('kafka', isLabelled), sdk('cassandra', isLabelled)]
    const neighbours = [...reservedBySdk(cassandra, 'c'), ...ofMarathon]

    test.each(['connected', 'forgotten'])('a cleanup leaves a neighbour alone that is %s', async neighbour => {
      const tree = { ...stateOf(kafka, 'k'), ...stateOf(cassandra, 'c') }
      const { register, cleanUp, left } = await cluster(tree, [...reservedBySdk(kafka, 'k'), ...neighbours])
      register('marathon', 'F-marathon', 'connected')
      if (neighbour === 'connected') register('/data/cassandra', 'F-cassandra', 'connected')

      await expect(cleanUp('/data/kafka', 'volume-c')).rejects.toThrow(/volume-c belongs to .?data.+cassandra/)
      const plan = await cleanUp('/data/kafka')

      expect([left(), reportTexts(plan)]).toEqual([neighbours, []])
    })

    test('the list has each service with its own volumes, and no framework for the role', async () => {
      const tree = { ...stateOf(kafka, 'k'), ...stateOf(cassandra, 'c') }
      const { ctx, register } = await cluster(tree, [...reservedBySdk(kafka, 'k'), ...neighbours])
      register('marathon', 'F-marathon', 'connected')

      const { frameworks, unowned } = await discoverFrameworks(ctx)

      expect(unowned).toEqual([])
      expect(frameworks.map(({ key, reservations: [onA1] }) => [key, onA1?.cpus, onA1?.volumes])).toMatchObject([
        ['data__cassandra', 1, [{ id: 'volume-c' }]],
        ['data__kafka', 1, [{ id: 'volume-k' }]],
        ['marathon', 1, [{ id: 'data_db#data#1' }]],
      ])
    })

    test('a service of which only reservations are left is freed by the id of its volume', async () => {
      const others = [...neighbours, ...reservedFor('data')]
      const onA2 = reservedBySdk(sdk('hdfs', isLabelled), 'h')
      const { ctx, register, cleanUp, left } = await cluster(
        stateOf(cassandra, 'c'),
        [...reservedBySdk(kafka, 'k'), ...others],
        onA2,
      )
      register('marathon', 'F-marathon', 'connected')
      const list = formatFrameworkList(await discoverFrameworks(ctx), false)
      expect(list).toContain('  volume-k on 127.0.0.21, mounted as data\n  volume-h on 127.0.0.22, mounted as data')
      expect(list).not.toMatch(/^data /m)

      await expect(cleanUp('data')).rejects.toThrow('volume-k on 127.0.0.21')
      await expect(cleanUp('/data/kafka', 'volume-x')).rejects.toThrow('No registered agent has the volume volume-x')
      await cleanUp('/data/kafka', 'volume-k')

      expect(left()).toEqual([...others, ...onA2])
    })

    test("a copy of a service's znodes has none of its volumes", async () => {
      const tree = { ...stateOf(kafka, 'k'), ...stateOf({ ...kafka, name: 'copy' }, 'k') }
      const { register, cleanUp, left } = await cluster(tree, reservedBySdk(kafka, 'k'))

      await expect(cleanUp('copy')).rejects.toThrow("can't tell who made")
      register('/data/kafka', 'F-kafka', 'connected')
      await cleanUp('copy')

      expect(left()).toEqual(reservedBySdk(kafka, 'k'))
    })

    test("a service whose volumes are gone has its znodes deleted beside its neighbour's volumes", async () => {
      const { register, cleanUp, left } = await cluster(
        { ...stateOf(kafka, 'k'), ...stateOf(cassandra, 'c') },
        neighbours,
      )
      register('marathon', 'F-marathon', 'connected')

      const plan = await cleanUp('/data/kafka')

      expect([listSteps(plan).at(-1)?.action.type, left()]).toEqual(['delete-service-znodes', neighbours])
    })
  })

  test("a service's ids show that a further volume in its role may not be its own", async () => {
    const kafka = { ...sdk('kafka', false), name: 'kafka', role: 'storage' }
    const { cleanUp } = await cluster(stateOf(kafka, 'k'), [
      ...reservedBySdk(kafka, 'k'),
      ...reservedBySdk(kafka, 'other'),
    ])

    await expect(cleanUp('kafka')).rejects.toThrow('volume-other on')
  })

  test('the CPUs beside a named volume stay if they may belong to another one', async () => {
    const [a, b] = [reservedBySdk(sdk('a', false), 'a'), reservedBySdk(sdk('b', false), 'b')]
    const { cleanUp, left } = await cluster({}, [...a, ...b])

    await cleanUp('/data/a', 'volume-a')

    expect(left()).toEqual([a[0], ...b])
  })

  test('a role is not freed by its name if its framework has reservations in another one too', async () => {
    const inRole = (role: string) => reservedFor(role, [role], () => ({ marathon_framework_id: 'F-user' }))
    const { cleanUp } = await cluster({}, inRole('dev'), inRole('user'))

    await expect(cleanUp('dev')).rejects.toThrow("can't tell who made")
  })

  describe('without labels', () => {
    const [mine, theirs] = [reservedFor('data', ['mine']), reservedFor('data', ['theirs'])]
    const volumesIn = (reserved: readonly JsonObject[]) => JSON.stringify(reserved).match(/mine|theirs/g)

    test("the only service that Mesos knows does not get its group's role", async () => {
      const { register, cleanUp, left } = await cluster({}, mine, theirs)
      register('/data/kafka', 'F-kafka', 'removed')

      await expect(cleanUp('/data/kafka')).rejects.toThrow(/mine on 127.0.0.21.*\n.*theirs on 127.0.0.22/)
      const plan = await cleanUp('/data/kafka', 'mine')

      expect(left()).toEqual([...reservedFor('data'), ...theirs])
      expect(reportTexts(plan)).toEqual([expect.stringMatching(/role data stay.*on 2 agents, 1 volume/)])
    })

    test("the disk below a destroyed volume stays reserved if Mesos adds it to a neighbour's", async () => {
      const { disk: _, ...spare } = theirs.at(-1) ?? {}
      const { register, cleanUp, left } = await cluster({}, [...mine, spare])
      register('/data/kafka', 'F-kafka', 'removed')

      await cleanUp('/data/kafka', 'mine')

      expect(left().at(-1)).toMatchObject({ name: 'disk', scalar: { value: 2048 } })
    })

    test('the operator can say that none is its own', async () => {
      const { cleanUp, left } = await cluster({ '/dcos-service-data__kafka': Buffer.from('') }, theirs)

      await expect(cleanUp('/data/kafka')).rejects.toThrow("can't tell who made")
      await expect(cleanUp('data')).rejects.toThrow("can't tell who made")
      const plan = await cleanUp('/data/kafka', 'none')

      expect([listSteps(plan).at(-1)?.action.type, left()]).toEqual(['delete-service-znodes', theirs])
    })

    test('the role of a service is not its own once a stranger uses it', async () => {
      const tree = { '/dcos-service-kafka': Buffer.from('') }
      const { register, cleanUp, left } = await cluster(tree, reservedFor('kafka-role', ['mine']))
      register('junk', 'F9', 'connected', 'kafka-role')

      await expect(cleanUp('kafka')).rejects.toThrow("can't tell who made")
      await cleanUp('kafka', 'mine')

      expect(volumesIn(left())).toBeNull()
    })

    test("a volume in a service's role is not its own if the label names another framework's id", async () => {
      const labelled = (id: string) => reservedFor('kafka-role', [`of-${id}`], () => ({ framework_id: id }))
      const { register, cleanUp, left } = await cluster({}, [...labelled('F1'), ...labelled('F2')])
      register('kafka', 'F1', 'removed', 'kafka-role')

      await expect(cleanUp('kafka')).rejects.toThrow('of-F2 on 127.0.0.21')
      await cleanUp('kafka', 'none')
      expect(left()).toEqual(labelled('F2'))
      await cleanUp('kafka', 'of-F2')
      expect(left()).toEqual([])
    })

    test.each([
      ['its only framework', 'elastic'],
      ['its name, once Mesos has forgotten that framework', 'es'],
    ])('a role that is not shared is freed by %s', async (_, name) => {
      const { register, cleanUp, left } = await cluster({}, reservedFor('es', ['mine']), theirs)
      if (name === 'elastic') register(name, 'F1', 'removed', 'es')

      await expect(cleanUp(name, 'none')).rejects.toThrow('left nothing behind that is known to be its own')
      await cleanUp(name)

      expect(left()).toEqual(theirs)
      await expect(cleanUp(name)).rejects.toThrow(name === 'es' ? 'Neither Mesos nor' : 'left nothing behind')
    })
  })
})
