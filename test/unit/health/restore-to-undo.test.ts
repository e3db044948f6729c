// Which run `status` offers to roll back, to keep a volume.
import { expect, test, vi } from 'vitest'
import { type ListedRun, listRuns } from '../../../src/engine/runs.ts'
import { findRestoreToUndo } from '../../../src/health/restore-to-undo.ts'
import { fakeContext } from '../../utils/fake-world.ts'

vi.mock('../../../src/engine/runs.ts', { spy: true })

const deactivation = {
  kind: 'step',
  id: 'd',
  action: { type: 'deactivate-agent', node: 'a1', id: 'S1', keepsVolumes: true },
}
const runOf = (runbook: string, daysAgo: number) =>
  ({
    run: `${runbook}-${daysAgo}`,
    startedAt: new Date(Date.now() - daysAgo * 86_400_000).toISOString(),
    state: {
      plan: { runbook, stages: [{ parts: [deactivation] }] },
      status: { is: 'finished' },
      steps: new Map([['d', { is: 'finished' }]]),
    },
  }) as unknown as ListedRun

test.each([
  ['the last whole restore', [runOf('restore-zookeeper', 2), runOf('backup', 1)], 'a2', 'restore-zookeeper-2'],
  ['nothing after a recovery', [runOf('restore-zookeeper', 2), runOf('recover', 1)], 'a1', undefined],
  ['an old restore that has kept the volume', [runOf('restore-zookeeper', 40)], 'a1', 'restore-zookeeper-40'],
  ['no other old restore', [runOf('restore-zookeeper', 40)], 'a2', undefined],
  [
    'nothing if a later restore has kept the volume',
    [runOf('restore-zookeeper', 2), runOf('restore', 1)],
    'a1',
    undefined,
  ],
  [
    'nothing if a later restore may be the cause',
    [runOf('restore-zookeeper', 2), runOf('restore', 1)],
    'a2',
    undefined,
  ],
  ['nothing without a journal', [], 'a1', undefined],
])('it is %s', async (_, runs, agent, expected) => {
  vi.mocked(listRuns).mockResolvedValue(runs)

  expect(await findRestoreToUndo(fakeContext().ctx, [agent])).toBe(expected)
})
