// A node that is gone for good leaves its run; one that is only absent never does.
import { expect, test } from 'vitest'
import { executePlan, executeResumedRun } from '../../../src/engine/engine.ts'
import type { NodeMissedByRun } from '../../../src/engine/events.ts'
import type { PlannedNodeMissingFromCluster } from '../../../src/engine/ports.ts'
import { FakeCluster } from './fake-cluster.ts'
import { gate, note, plan, rolling, stage } from './plans.ts'
import { type Disk, Workstation } from './workstation.ts'

const nodes = ['a1', 'a2', 'a3']

/** The gate of a1 never passes. */
function setUp() {
  const cluster = new FakeCluster(nodes)
  const disk: Disk = []
  const facts = {
    missing: [] as PlannedNodeMissingFromCluster[],
    behind: async (): Promise<readonly NodeMissedByRun[]> => [],
  }
  const membership = { findMissing: async () => facts.missing, findBehind: () => facts.behind() }
  const lanes = nodes.map(node => ({
    node,
    parts: [gate(`${node}/gate`, { type: node === 'a1' ? 'stopped' : 'serves', node }), note(node)],
  }))
  const toRun = plan(stage('agents', rolling('agents', lanes, { canaries: 1, soak: 60, atMost: 2 })))
  const workstation = new Workstation(cluster, disk)
  const ports = { ...workstation.ports, membership }
  return {
    cluster,
    facts,
    workstation,
    start: () => executePlan(toRun, 'run-1', ports),
    resume: () => executeResumedRun(workstation.state, ports),
    story: () =>
      disk.flatMap(event =>
        'node' in event ? [`${event.event} ${event.node}`] : event.event === 'soaked' ? ['soaked'] : [],
      ),
  }
}

const a1 = (isGone: boolean) => [{ node: 'a1', id: 'S1', isGone }]

test('a node that is gone leaves while its gate waits, and is no canary', async () => {
  const { facts, start, story, cluster } = setUp()
  facts.missing = a1(true)

  expect(await start()).toEqual({ run: 'finished' })

  expect(story()).toEqual([
    'lane-started a1',
    'node-dropped a1',
    'lane-started a2',
    'lane-finished a2',
    'soaked',
    'lane-started a3',
    'lane-finished a3',
  ])
  // The gate would have waited for 300 s.
  expect(cluster.clock.monotonic() / 1000).toBeLessThan(120)
})

test('one that is down for maintenance leaves too, and the run remembers that it may come back', async () => {
  const { facts, start, workstation } = setUp()
  facts.missing = a1(false).map(node => ({ ...node, inMaintenance: true }))

  expect(await start()).toEqual({ run: 'finished' })

  expect([[...workstation.state.dropped.keys()], [...workstation.state.inMaintenance]]).toEqual([['a1'], ['a1']])
})

test('one that is only absent pauses the run, and leaves on resume once it is gone', async () => {
  const { facts, start, resume, workstation } = setUp()
  facts.missing = a1(false)

  expect(await start()).toMatchObject({ run: 'paused', stop: { absent: [{ node: 'a1', id: 'S1' }] } })
  expect(await resume()).toMatchObject({ run: 'paused' })
  facts.missing = a1(true)

  expect(await resume()).toEqual({ run: 'finished' })
  expect([...workstation.state.dropped]).toEqual([['a1', 'S1']])
})

test('nodes that are behind stand in the journal, and a run that can not tell does not finish', async () => {
  const { facts, start, resume, workstation } = setUp()
  facts.missing = a1(true)
  facts.behind = () => Promise.reject(new Error('no master leads'))

  expect(await start()).toMatchObject({ run: 'paused', stop: { reason: expect.stringContaining('no master leads') } })
  facts.behind = async () => [{ node: 'a9', observed: 'runs 1' }]
  await resume()

  expect(workstation.state.status).toEqual({ is: 'finished', behind: [{ node: 'a9', observed: 'runs 1' }] })
})
