// What a person decides about a paused run is written to its journal, and refused once the run is over.
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { createJournal } from '../../../src/engine/journal-file.ts'
import { createHoldNodeEvent, createReleaseNodeHoldEvent } from '../../../src/engine/operator-decisions.ts'
import { getRunFolder, getRunsFolder } from '../../../src/engine/runs.ts'
import { loadRun } from '../../../src/runs/find-run.ts'
import { journalOperatorDecision } from '../../../src/runs/record-decision.ts'
import { FakeCluster } from '../engine/fake-cluster.ts'
import { upgradeOf } from '../engine/plans.ts'
import { type Disk, Workstation } from '../engine/workstation.ts'

let environment: { readonly XDG_STATE_HOME: string }
beforeEach(async () => {
  environment = { XDG_STATE_HOME: await mkdtemp(join(tmpdir(), 'dcosctl-decisions-')) }
  vi.stubEnv('XDG_STATE_HOME', environment.XDG_STATE_HOME)
})
afterEach(async () => {
  vi.unstubAllEnvs()
  await rm(environment.XDG_STATE_HOME, { recursive: true })
})

async function upgraded(cluster: FakeCluster): Promise<Disk> {
  const disk: Disk = []
  await new Workstation(cluster, disk).execute(upgradeOf('m1', 'm2', 'm3'))
  const journal = await createJournal(getRunFolder(getRunsFolder(environment, 'orchard'), 'run-1'), {
    now: () => new Date(0),
  })
  await journal.append(disk)
  await journal.close()
  return disk
}

test('a node on hold is left out until it is released', async () => {
  const cluster = new FakeCluster(['m1', 'm2', 'm3'])
  cluster.fault('m3', 'ends-in-doubt')
  const disk = await upgraded(cluster)
  const known = () => loadRun('orchard', 'run-1')

  disk.push(
    await journalOperatorDecision(await known(), (state, by) =>
      createHoldNodeEvent(state, 'm1', by, 'its disk is being replaced'),
    ),
  )
  expect((await known()).state.held.get('m1')).toMatchObject({ reason: 'its disk is being replaced' })

  disk.push(await journalOperatorDecision(await known(), (state, by) => createReleaseNodeHoldEvent(state, 'm1', by)))
  expect((await known()).state.held.size).toBe(0)
})

test('a run that is over takes no more decisions', async () => {
  await upgraded(new FakeCluster(['m1', 'm2', 'm3']))

  const known = await loadRun('orchard', 'run-1')
  await expect(
    journalOperatorDecision(known, (state, by) => createHoldNodeEvent(state, 'm1', by, 'why')),
  ).rejects.toMatchObject({
    code: 'REFUSED',
    next: ['dcosctl run list'],
  })
})
