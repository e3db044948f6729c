// Each script and request of a restore of all of ZooKeeper breaks in turn. The scripts run for real.
// @module-tag heavy

import { beforeAll, describe, expect, test, vi } from 'vitest'
import type { ClusterContext } from '../../../src/cluster/context/cluster-context.ts'
import { planRestore } from '../../../src/operations/restore/plan-restore.ts'
import { describeSwapOutcome } from '../../../src/operations/restore/swap/outcome.ts'
import * as lockZnodes from '../../../src/operations/restore/zookeeper/lock-znodes.ts'
import { unless } from '../../utils/needs.ts'
import { extendedUnless, isInShare } from '../../utils/sampling.ts'
import { ensembleUnavailable } from '../clients/zookeeper/ensemble.ts'
import { create, realServer } from '../operations/restore/subtree/real-tree.ts'
import { type Faults, runOf, sweep } from './faults.ts'
import { backUp, backup, solrAt, withoutSample, type Znodes, zookeeperMasters } from './zookeeper-masters.ts'

const solr = solrAt('/solr')
const solrNode = { '/solr/live_nodes/s1:8983_solr': null }

const plan = async (ctx: ClusterContext, accept: string[] = []) =>
  withoutSample(await planRestore(ctx, backup, { only: 'zookeeper', how: 'merge', accept, reason: 'a test' }))

describe('a whole restore', { ...unless(ensembleUnavailable), tags: ['rounds'], timeout: 900_000 }, () => {
  const server = realServer()
  beforeAll(async () => {
    vi.spyOn(lockZnodes, 'buildLockZnodesForRestoredData').mockResolvedValue([])
    const pipe = await server.pipe()
    for (const [path, text] of Object.entries({ ...solr, ...solrNode }))
      await create(pipe, path, Buffer.from(text ?? ''), text === null ? 1 : 0)
    return () => vi.restoreAllMocks()
  })
  async function worldWith(count: number, live: Znodes) {
    const world = await zookeeperMasters(count, { '/today': '', ...live }, () => server.member.connect(10_000))
    await backUp(world.ctx, { '/yesterday': '' })
    return world
  }
  type World = Awaited<ReturnType<typeof worldWith>>

  test.each<[string, RegExp, Znodes, string[], (world: World) => void]>([
    [
      'Solr runs, and is newer than the backup',
      /Solr runs on the data/,
      { ...solr, ...solrNode },
      ['lose-solr-cores'],
      () => {},
    ],
    ['Solr would lose a core', /lack 1 core/, solr, [], () => {}],
    ['Solr has started since the plan', /Solr runs: s1/, solr, ['lose-solr-cores'], () => {}],
    [
      'DC/OS has another version',
      /must be the same/,
      {},
      [],
      ({ fake }) => Object.assign(fake.node('m1'), { version: '2.2.0' }),
    ],
    [
      'the disk is full',
      /only 0 KiB/,
      {},
      [],
      ({ master }) => master('m1').program('/usr/local/sbin/df', 'echo; echo - 9 9 0'),
    ],
  ])('stops nothing where %s', async (_, reason, live, accept, spoil) => {
    const { found, count } = await sweep(async faults => {
      const world = await worldWith(1, live)
      spoil(world)
      const ctx = faults.open(world.ctx, 'm1')
      const end = await plan(ctx, accept).then(planned => runOf(planned).start(ctx).then(JSON.stringify), String)

      if (faults.isRecording) expect(end).toMatch(reason)
      expect([world.hasStopped(), world.serves('today', 'yesterday')]).toEqual([false, ['today']])
    }, 2)

    expect(found).toEqual([])
    expect(count).toBeGreaterThan(5)
  })

  const isOfSwap = (call: string) => call.includes('restoring its data')
  for (const ofSwap of [true, false])
    test(
      `ends with the same data on all masters, and with the new after a resume: ${ofSwap ? 'the swap' : 'all else'}`,
      extendedUnless(ofSwap),
      async () => {
        const { found, count } = await sweep(
          async (faults: Faults) => {
            const world = await worldWith(3, {})
            const ctx = faults.open(world.ctx, 'm2')
            const run = runOf(await plan(ctx).catch(() => plan(faults.open(world.ctx, 'm2'))))
            const first = await run.start(ctx)
            const serving = world.serves('today', 'yesterday').filter(data => data !== 'down')
            expect(new Set(serving).size).toBeLessThan(2)
            const said = describeSwapOutcome(run.state()).join()
            if (said.includes('is in use') && serving.length > 0)
              expect(said).toContain(serving[0] === 'today' ? 'The old data' : 'The restored data')
            const last = first.run === 'paused' ? await run.resume(faults.open(world.ctx, 'm2')) : first

            expect(last).toMatchObject({ run: 'finished' })
            expect(world.serves('today', 'yesterday')).toEqual(['yesterday', 'yesterday', 'yesterday'])
          },
          2,
          (call, index) => (ofSwap ? isOfSwap(call) : !isOfSwap(call) && isInShare(index, 3)),
        )

        expect(found).toEqual([])
        expect(count).toBeGreaterThan(15)
      },
    )
})
