// What is said about etcd and IAM in a backup, and what a restore names as not restored.
import { expect, test } from 'vitest'
import { describeRestorability, formatRestoresColumn } from '../../../../src/backup/read/restorable-text.ts'
import { describeWhatIsNotRestored } from '../../../../src/operations/restore/outcome.ts'
import { assessBackup } from '../../../../src/store/assessment.ts'
import { bytesToStream } from '../../../../src/store/bytes.ts'
import type { ObjectContent } from '../../../../src/store/content.ts'
import type { Manifest } from '../../../../src/store/manifest.ts'
import { contentOf } from '../../store/content-of.ts'
import { backup, circumstances, freshStore, writerTo } from '../../store/sample-backup.ts'

async function backupOf(...kinds: readonly ObjectContent['kind'][]): Promise<Manifest> {
  const writer = writerTo(freshStore())
  await writer.object('m1', bytesToStream(Buffer.from('x')), () => contentOf('node-files', { version: '2.2.1' }))
  for (const kind of kinds) await writer.object(kind, bytesToStream(Buffer.from('x')), () => contentOf(kind))
  return writer.commit({ ...circumstances, absent: [] })
}
const older = ['zookeeper-files', 'replicated-logs', 'marathon-groups', 'metronome-jobs'] as const
const plain = {}

test('a whole restore names the other parts, with one command that has its store', async () => {
  const manifest = await backupOf(...older, 'etcd', 'iam-database')

  expect(describeWhatIsNotRestored(manifest, 'zookeeper', { store: 'far' })).toEqual([
    `Not restored: the replicated logs, the keys of etcd and the IAM database. See what else the backup holds:  dcosctl backup show ${backup} --store far`,
  ])
})

test('nothing is named that the backup lacks, a small restore gets one line, and an ensemble none', async () => {
  const [dcos, ensemble] = [await backupOf(...older), await backupOf('zookeeper-files')]

  expect(describeWhatIsNotRestored(dcos, 'zookeeper', plain).join()).not.toMatch(/etcd|IAM/)
  expect(describeWhatIsNotRestored(dcos, 'marathon', plain)).toEqual([expect.stringContaining('backup show')])
  for (const what of ['zookeeper', 'path'] as const)
    expect(describeWhatIsNotRestored(ensemble, what, plain)).toEqual([])
})

const assess = (manifest: Manifest, running: string, lost?: string) => {
  const sizes = new Map(manifest.objects.flatMap(({ name, bytes }) => (name === lost ? [] : [[name, bytes] as const])))
  return assessBackup({ manifest, signed: { by: 'nobody' }, sizes }, { running: [running] })
}

test('etcd and IAM can be restored only if they are intact, and into the same version', async () => {
  const manifest = await backupOf(...older, 'etcd', 'iam-database')
  const verdicts = (...args: [string, string?]) =>
    assess(manifest, ...args).restores.flatMap(({ what, can }) => (what === 'etcd' || what === 'iam' ? can : []))

  expect(verdicts('2.2.1')).toEqual(['yes', 'yes'])
  expect(verdicts('2.1.1')).toEqual(['no', 'no'])
  expect(verdicts('2.2.1', 'etcd.zst')).toEqual(['no', 'yes'])
  expect(describeRestorability(assess(manifest, '2.1.1'), true)[0]).toContain(
    "etcd and the IAM database can't be restored",
  )
})

test('a backup of a DC/OS without them restores all', async () => {
  const assessed = assess(await backupOf(...older), '2.2.1')

  expect(formatRestoresColumn(assessed)).toBe('untrusted')
  expect(formatRestoresColumn({ ...assessed, problem: undefined })).toBe('all')
  expect(describeRestorability({ ...assessed, problem: undefined }, true)).toEqual([
    'Everything in it can be restored now.',
  ])
})

test('a backup that is not trusted is not called restorable', async () => {
  expect(describeRestorability(assess(await backupOf(...older), '2.2.1'))).toEqual([
    expect.stringMatching(/^A restore refuses it/),
  ])
})
