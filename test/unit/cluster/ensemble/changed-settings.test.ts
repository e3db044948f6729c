// With a member that the cluster file lacks, a backup warns, and nothing that changes the ensemble starts or resumes.
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test, vi } from 'vitest'
import { planBackup } from '../../../../src/backup/create/plan.ts'
import { getJournalPath } from '../../../../src/engine/journal-file.ts'
import { createInitialRunState } from '../../../../src/engine/state.ts'
import { planMemberRestart } from '../../../../src/operations/members/plan-restart.ts'
import type { LoadedRun } from '../../../../src/runs/find-run.ts'
import { type RunCommand, showOrRunPlan } from '../../../../src/runs/plan-and-run.ts'
import { resumeRun } from '../../../../src/runs/resume.ts'
import type { Store } from '../../../../src/store/store.ts'
import { scratch } from '../../../utils/scratch.ts'
import { fakeEnsemble } from './fake-ensemble.ts'

const outOfDate = /The cluster file is out of date.*On zk3: its members are .*4=zk4/

async function addMember() {
  const { ctx, member, logIn } = fakeEnsemble()
  member(3).files['/etc/zoo.cfg'] += '\nserver.4=zk4:2888:3888'
  await logIn()
  return { ctx, plan: await planMemberRestart(ctx, ['zk2'], { reason: 'a test' }) }
}

test('a backup is planned, with a warning', async () => {
  const write = vi.spyOn(process.stderr, 'write').mockReturnValue(true)
  onTestFinished(() => write.mockRestore())
  const ctx = { ...(await addMember()).ctx, store: async () => ({ where: 'a store' }) as Store }

  expect(await planBackup(ctx, { quiet: true })).toMatchObject({ runbook: 'backup' })
  expect(write.mock.calls.join().replaceAll(/\s+/g, ' ')).toMatch(outOfDate)
})

test('the restart of another member is refused', async () => {
  const { ctx, plan } = await addMember()

  await expect(showOrRunPlan({} as RunCommand, ctx, plan, { plan: false })).rejects.toThrow(outOfDate)
})

test('so is its resume', async () => {
  const { ctx, plan } = await addMember()
  const run = '2026-11-27T014500Z-046a'
  const folder = join(scratch(), 'dcosctl/solr/runs', run)
  mkdirSync(folder, { recursive: true, mode: 0o700 })
  writeFileSync(getJournalPath(folder), '', { mode: 0o600 })
  const state = createInitialRunState({
    event: 'run-started',
    run,
    plan,
    by: { user: 'me', host: 'h', pid: 1, token: 1 },
  })
  const startedAt = '2026-11-27T01:45:00.000Z'
  const known: LoadedRun = { run, folder, state, startedAt, lastAt: startedAt }

  await expect(resumeRun(ctx, known, [], {})).rejects.toThrow(outOfDate)
})
