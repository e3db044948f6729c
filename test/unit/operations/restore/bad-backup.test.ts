// A restore from a backup that is damaged says so, names the newest good one, and has changed nothing.
// @module-tag slow

import { mkdtempSync, rmSync } from 'node:fs'
import { readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { generateX25519Identity, identityToRecipient } from 'age-encryption'
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import { verifyBackups } from '../../../../src/backup/verify/verify-backups.ts'
import { DcosctlError } from '../../../../src/base/errors.ts'
import { toUserFacingError } from '../../../../src/cluster/context/operator-error.ts'
import { planRestore } from '../../../../src/operations/restore/plan-restore.ts'
import { createAgeEncrypter } from '../../../../src/store/age.ts'
import { createBackupWriter, type EncryptStream } from '../../../../src/store/backup-writer.ts'
import { bytesToStream } from '../../../../src/store/bytes.ts'
import { createDirectoryStore } from '../../../../src/store/directory.ts'
import { fakeContext } from '../../../utils/fake-world.ts'
import { ownKey } from '../../../utils/signing.ts'
import { contentOf } from '../../store/content-of.ts'
import { circumstances, someBytes } from '../../store/sample-backup.ts'

const [good, bad, encrypted] = ['2026-11-19T020000Z-1111', '2026-11-20T020000Z-2222', '2026-11-18T020000Z-3333']

/** What each kind of restore reads, with a kind as its manifest has it. The content is never understood: it is damaged. */
const objects = [
  ['zookeeper', 'zookeeper/files.tar', 'zookeeper-files'],
  ['path:/marathon', 'zookeeper/files.tar', 'zookeeper-files'],
  ['replicated-log', 'replicated-log/m1.tar', 'replicated-logs'],
  ['marathon', 'marathon/groups.json', 'marathon-groups'],
  ['metronome', 'metronome/jobs.json', 'metronome-jobs'],
] as const

const root = mkdtempSync(join(tmpdir(), 'dcosctl-bad-backup-'))
afterAll(() => rmSync(root, { recursive: true }))
const store = createDirectoryStore(root)
const fake = fakeContext({ store })

async function take(backup: string, encryption: EncryptStream | 'none' = 'none') {
  const cluster = { name: 'orchard', id: fake.id }
  const writer = createBackupWriter({
    store,
    cluster,
    backup,
    encryption,
    readBack: true,
    signedBy: ownKey,
  })
  for (const [only, name, kind] of objects)
    if (!only.startsWith('path:')) await writer.object(name, bytesToStream(someBytes(5000)), () => contentOf(kind))
  await writer.object('nodes/m1.tar', bytesToStream(Buffer.from('x')), () =>
    contentOf('node-files', { version: '2.1.1' }),
  )
  await writer.commit(circumstances)
}

beforeAll(async () => {
  await take(good)
  await take(bad)
})

/** How it ends, as it is told to people. */
async function endingOf(only: string, backup = bad, identity?: string): Promise<DcosctlError> {
  const error = await planRestore(fake.ctx, backup, { only, how: 'merge', identity }).then(
    () => new Error('it was planned'),
    (thrown: Error) => toUserFacingError(thrown),
  )
  if (error instanceof DcosctlError) return error
  throw error
}

/** Until the end of the test. */
async function damage(how: keyof typeof damages, name: string, backup = bad): Promise<void> {
  const file = join(root, 'orchard', backup, name)
  const whole = await readFile(file)
  onTestFinished(() => writeFile(file, whole))
  const damaged = damages[how](whole)
  await (damaged ? writeFile(file, damaged) : rm(file))
}

const damages = {
  'was changed': (whole: Buffer) => whole.map((byte, at) => (at === whole.length >> 1 ? byte ^ 1 : byte)),
  'was cut short': (whole: Buffer) => whole.subarray(0, -20),
  'is missing': () => undefined,
} as const

describe.each(objects)('restore --only %s', (only, object) => {
  test.each(['was changed', 'was cut short', 'is missing'] as const)('says that what it needs %s', async says => {
    await damage(says, `${object}.zst`)

    const { code, message, state, next } = await endingOf(only)

    expect({ code, state }).toEqual({ code: 'REFUSED', state: 'Nothing was changed.' })
    expect(message).toContain(`Backup ${bad} is damaged: ${object}.zst ${says}`)
    expect(next[0]).toBe(`restore the newest good backup instead:  dcosctl restore ${good} --only ${only}`)
  })
})

test.each([
  ['a damaged manifest', 'was changed', 'manifest.json', 'it is damaged or was cut off'],
  ['no signature', 'is missing', 'manifest.json.sig', "can't be trusted: it is not signed"],
] as const)('%s leads to the newest good backup, too', async (_, how, name, says) => {
  await damage(how, name)

  const { message, next } = await endingOf('zookeeper')

  expect(message).toContain(says)
  expect(next[0]).toContain(`dcosctl restore ${good} --only zookeeper`)
})

test('the wrong age key is told from damage, by a restore and by verify, which does not call the backup damaged', async () => {
  const [theirs, ours] = [await generateX25519Identity(), await generateX25519Identity()]
  await take(encrypted, createAgeEncrypter([await identityToRecipient(theirs)]))
  const identity = join(root, 'key')
  await writeFile(identity, `${ours}\n`)
  const flags = { level: 'decoded', open: false, drill: false, all: false, record: true } as const
  const more = { drillNode: undefined, zookeeperHome: undefined, identity }

  const { code, message } = await endingOf('marathon', encrypted, identity)
  const verified = await verifyBackups(fake.ctx, encrypted, { ...flags, ...more }).catch(toUserFacingError)

  expect({ code, message }).toMatchObject({ code: 'USAGE', message: expect.stringContaining('The backup is intact') })
  expect(verified).toMatchObject({ code: 'USAGE', message })
  const all = await verifyBackups(fake.ctx, undefined, { ...flags, ...more, all: true, record: false })
  expect(all.json).toMatchObject({
    backups: expect.arrayContaining([expect.objectContaining({ backup: encrypted, reached: 'stored', findings: [] })]),
  })

  await damage('was changed', 'marathon/groups.json.zst.age', encrypted)
  expect((await endingOf('marathon', encrypted, identity)).message).toContain(
    'marathon/groups.json.zst.age was changed',
  )
})
