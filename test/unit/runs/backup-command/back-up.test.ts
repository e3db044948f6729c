// What `dcosctl backup --json` says of the backup that it took.
import { join } from 'node:path'
import { expect, onTestFinished, test, vi } from 'vitest'
import { buildOnlineBackupPlan as planBackup } from '../../../../runbooks/backup.ts'
import { createInitialRunState } from '../../../../src/engine/state.ts'
import { runBackupCommand } from '../../../../src/runs/backup-command/back-up.ts'
import { retryIfLockWasLost } from '../../../../src/runs/retry-lost-lock.ts'
import { createBackupWriter } from '../../../../src/store/backup-writer.ts'
import { bytesToStream } from '../../../../src/store/bytes.ts'
import { ownKey } from '../../../utils/signing.ts'
import { nameOn, site } from '../../backup/copy/nights.ts'
import { factsOf } from '../../runbooks/facts.ts'
import { contentOf } from '../../store/content-of.ts'
import { circumstances } from '../../store/sample-backup.ts'

// Stands in for the run.
vi.mock(import('../../../../src/runs/retry-lost-lock.ts'))

test.each([
  [{}, undefined],
  [{ oddMembers: ['m2'] }, { hasMajority: true, oddMembers: ['m2'] }],
  [{ noMajority: true as const }, { hasMajority: false, oddMembers: [] }],
])('a copy of ZooKeeper with %j', async (marks, disagreement) => {
  const { ctx, main } = site({ hasCopy: false })
  vi.stubEnv('XDG_STATE_HOME', join(main, '../desk'))
  onTestFinished(() => void vi.unstubAllEnvs())
  const [store, { cluster }, run] = [await ctx.store(), ctx.file, nameOn(20)]
  const writer = createBackupWriter({
    store,
    cluster,
    backup: run,
    encryption: 'none',
    readBack: true,
    signedBy: ownKey,
  })
  await writer.object('zookeeper/files.tar', bytesToStream(Buffer.from('x')), () => contentOf('zookeeper-files', marks))
  await writer.commit(circumstances)
  const options = { store: main, encryption: 'none', way: 'files' } as const
  const plan = planBackup(factsOf({ masters: 1, agents: 0 }), options, { within: 1, every: 1, steady: 0 })
  const state = createInitialRunState({
    event: 'run-started',
    run,
    plan,
    by: { user: 'ana', host: 'desk', pid: 1, token: 1 },
  })
  vi.mocked(retryIfLockWasLost).mockResolvedValue({ run, state, outcome: { run: 'finished' } })
  const flags = { config: join(main, '../dcosctl.yaml'), unattended: false, plan: false }

  const { json } = await runBackupCommand(flags, vi.fn(), vi.fn())

  expect(json).toEqual({ run, status: 'finished', store: 'main', disagreement })
})
