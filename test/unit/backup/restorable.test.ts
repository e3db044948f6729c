// What a backup can restore into the cluster as it is: the list, `show`, `verify`, `status` and the restore say the same.

import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, expect, test } from 'vitest'
import { formatBackupDetails, formatBackupTable } from '../../../src/backup/read/report.ts'
import { readBackupDcosVersions } from '../../../src/backup/read/version-of-backup.ts'
import { fetchDcosVersionsOfMasters } from '../../../src/cluster/discovery/nodes/dcos-versions.ts'
import { planRestore } from '../../../src/operations/restore/plan-restore.ts'
import { createBackupWriter } from '../../../src/store/backup-writer.ts'
import { bytesToStream } from '../../../src/store/bytes.ts'
import { createDirectoryStore } from '../../../src/store/directory.ts'
import type { Manifest } from '../../../src/store/manifest.ts'
import { fakeContext } from '../../utils/fake-world.ts'
import { ownKey } from '../../utils/signing.ts'
import { contentOf } from '../store/content-of.ts'
import { assessed } from '../store/list-backups.ts'
import { circumstances, tarOf } from '../store/sample-backup.ts'

const folder = mkdtempSync(join(tmpdir(), 'dcosctl-restorable-'))
afterAll(() => rmSync(folder, { recursive: true }))
const store = createDirectoryStore(folder)
const fake = fakeContext({ store })
const { cluster } = fake.ctx.file

async function take(backup: string, ...versions: readonly string[]): Promise<Manifest> {
  const writer = createBackupWriter({ store, cluster, backup, encryption: 'none', readBack: true, signedBy: ownKey })
  const object = (name: string, content: Parameters<typeof writer.object>[2]) =>
    writer.object(name, bytesToStream(Buffer.from('{}')), content)
  await object('zookeeper/files.tar', () => contentOf('zookeeper-files'))
  await object('replicated-log/m1.tar', () => contentOf('replicated-logs'))
  await object('marathon/groups.json', () => contentOf('marathon-groups'))
  await object('metronome/jobs.json', () => contentOf('metronome-jobs'))
  for (const [at, version] of versions.entries())
    await object(`nodes/m${at + 1}.tar`, () => contentOf('node-files', { version }))
  return writer.commit(circumstances)
}

const older = await take('2026-11-19T020000Z-1111', '2.1.1', '2.1.1')
const newer = await take('2026-11-20T020000Z-2222', '2.2.1', '2.2.1')
const between = await take('2026-11-19T120000Z-3333', '2.1.1', '2.2.1')
const listed = (backups: readonly Manifest[], running: readonly string[]) => {
  const none = { archived: [], damaged: [], foreign: [], leftovers: [] }
  const now = new Date('2026-11-21T02:00:00Z')
  return formatBackupTable({ ...none, assessed: backups.map(one => assessed(one, { running })) }, now).replaceAll(
    '\n  ',
    ' ',
  )
}
const tooOld = 'was taken from DC/OS 2.1.1, but the masters run 2.2.1'

test('after an upgrade an older backup restores parts, a newer one all, and a restore refuses with the same words', async () => {
  for (const name of fake.masters) fake.node(name).version = '2.2.1'
  const running = await fetchDcosVersionsOfMasters(fake.ctx)

  const list = listed([older, newer], running)

  expect(list).toMatch(/^2026-11-19T020000Z-1111 .* parts +stored/m)
  expect(list).toMatch(/^2026-11-20T020000Z-2222 .* all +stored/m)
  expect(list).toContain(
    `${older.backup}: ZooKeeper as a whole and the replicated logs can't be restored now: the backup ${tooOld}.`,
  )
  expect(formatBackupDetails(assessed(older, { running }))).toContain(tooOld)
  expect(formatBackupDetails(assessed(newer, { running }))).not.toContain("can't be restored")
  const refused = planRestore(fake.ctx, older.backup, { only: 'zookeeper', how: 'merge' })
  await expect(refused).rejects.toThrow(`${older.backup} ${tooOld}`)
})

test('a note is said once for all backups that it is about', () => {
  const later = [2, 3, 4].map(hour => ({ ...older, backup: `2026-11-19T0${hour + 1}0000Z-1111` }))
  const [one, , last] = later.map(({ backup }) => backup)

  expect(listed([older, ...later.slice(0, 1), newer], ['2.2.1'])).toContain(`${older.backup} and ${one}: ZooKeeper`)
  expect(listed([older, ...later, newer], ['2.2.1'])).toContain(`4 backups from ${older.backup} to ${last}: ZooKeeper`)
})

test('without a cluster each says into which version it can be restored', () => {
  const list = listed([older, newer], [])

  expect(list).toMatch(/^2026-11-19T020000Z-1111 .* 2\.1\.1 +stored/m)
  expect(list).toContain(
    `${older.backup}: ZooKeeper as a whole and the replicated logs can be restored only into DC/OS 2.1.1.`,
  )
  expect(formatBackupDetails(assessed(newer)).replaceAll(/\s+/g, ' ')).toContain('only into DC/OS 2.2.1.')
})

test('one that was taken in the middle of an upgrade fits neither version', () => {
  for (const running of [['2.1.1'], ['2.2.1'], []])
    expect(formatBackupDetails(assessed(between, { running }))).toContain(
      'in the middle of an upgrade, from DC/OS 2.1.1 and',
    )
})

test('a manifest that does not name the version leaves it to the files of a master; damaged ones say nothing', async () => {
  const backup = '2026-11-17T020000Z-4444'
  const writer = createBackupWriter({ store, cluster, backup, encryption: 'none', readBack: true, signedBy: ownKey })
  const files = tarOf({ './opt/mesosphere/etc/dcos-version.json': Buffer.from('{"version":"2.0.4"}') })
  await writer.object('nodes/m1.tar', files, () => contentOf('node-files'))
  const manifest = await writer.commit(circumstances)

  expect(await readBackupDcosVersions(fake.ctx, manifest, undefined)).toEqual(['2.0.4'])

  await store.put(`${cluster.name}/${backup}/nodes/m1.tar.zst`, bytesToStream(Buffer.from('damaged')))
  expect(await readBackupDcosVersions(fake.ctx, manifest, undefined)).toEqual([])
})
