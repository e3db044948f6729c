// Old runs don't slow a command down.
import { mkdirSync, readdirSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test, vi } from 'vitest'
import { readJournal } from '../../../src/engine/journal-file.ts'
import { findLatestRun, listRuns } from '../../../src/engine/runs.ts'
import { expireBackupRuns } from '../../../src/runs/backup-command/expire-runs.ts'
import { scratch } from '../../utils/scratch.ts'

vi.mock('../../../src/engine/journal-file.ts', { spy: true })

function createRuns(count: number) {
  const runsFolder = scratch()
  const names = Array.from({ length: count }, (_, index) => String(index).padStart(3, '0'))
  for (const name of names) mkdirSync(join(runsFolder, name))
  return { runsFolder, names }
}

test('the search for the latest run reads no older journal', async () => {
  const { runsFolder } = createRuns(50)
  vi.mocked(readJournal).mockClear()

  expect(await findLatestRun(runsFolder, ({ run }) => run < '049')).toMatchObject({ run: '048' })
  expect(readJournal).toHaveBeenCalledTimes(2)
})

test('a list of runs opens only a few journals at a time', async () => {
  const { runsFolder } = createRuns(100)
  const open = { now: 0, most: 0 }
  vi.mocked(readJournal).mockImplementation(async () => {
    open.most = Math.max(open.most, ++open.now)
    await Promise.resolve()
    open.now--
    return []
  })

  expect(await listRuns(runsFolder)).toHaveLength(100)
  expect(open.most).toBe(16)
})

test('only finished backups expire, and the newest 100 of them stay', async () => {
  const { runsFolder, names } = createRuns(107)
  const stateOf = (runbook: string, is: string, accepted = []) => ({
    state: { plan: { runbook, accepted }, status: { is } },
  })
  const kept = [
    stateOf('upgrade-ensemble', 'finished'),
    stateOf('backup', 'running'),
    stateOf('backup', 'failed'),
    stateOf('backup', 'finished', [{ what: 'loss' }]),
    { readError: new Error('damaged') },
  ]

  await expireBackupRuns(
    names.map((run, index) => ({
      run,
      folder: join(runsFolder, run),
      ...(kept[index] ?? stateOf('backup', 'finished')),
    })),
  )

  expect(readdirSync(runsFolder).sort()).toEqual(names.toSpliced(5, 2))
})
