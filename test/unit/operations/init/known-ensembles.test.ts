// What `init` says if the store knows the servers that it has found.
import { expect, test } from 'vitest'
import { describeEnsemblesInStore } from '../../../../src/operations/init/known-ensembles.ts'
import { createBackupWriter } from '../../../../src/store/backup-writer.ts'
import { bytesToStream } from '../../../../src/store/bytes.ts'
import { createDirectoryStore } from '../../../../src/store/directory.ts'
import { scratch } from '../../../utils/scratch.ts'
import { ownKey } from '../../../utils/signing.ts'
import { fakeEnsemble } from '../../cluster/ensemble/fake-ensemble.ts'
import { contentOf } from '../../store/content-of.ts'
import { backupAt } from '../../store/history.ts'
import { circumstances } from '../../store/sample-backup.ts'

test.each([
  ['one of its members', [0, 1], ['have zk1 in an ensemble of zk1, zk2 and zk3']],
  ['its members and another one', [0, 4], ['have zk1, zk2 and zk3 in an ensemble of zk1, zk2 and zk3']],
  ['just its members', [0, 3], []],
  ['other machines', [3, 5], []],
])('the store has an ensemble of three, and init finds %s', async (_, [from, to], warnings) => {
  const { cluster, members: all = [] } = fakeEnsemble(5).ctx.file
  const store = createDirectoryStore(scratch())
  const backup = backupAt('2026-11-20T02')
  const writer = createBackupWriter({ store, cluster, backup, encryption: 'none', readBack: true, signedBy: ownKey })
  const members = all.slice(0, 3).map(({ name, address }) => ({ name, address }))
  await writer.object('file', bytesToStream(Buffer.from('x')), () => contentOf('cluster-file', { members }))
  await writer.commit(circumstances)

  const found = await describeEnsemblesInStore(store, all.slice(from, to))

  expect(found.map(String)).toEqual(warnings.map(warning => expect.stringContaining(warning)))
})
