// Two hosts with different signing keys share a store.
// @module-tag heavy
import { spawnSync } from 'node:child_process'
import { cpSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { backupFreshCheck } from '../../../../src/cluster/gates/backups.ts'
import { formatPrivateKeyFile, formatSshPublicKey, sshKeyFingerprint } from '../../../../src/formats/ssh-key.ts'
import { copyBackup } from '../../../../src/store/copy-backup.ts'
import { createDirectoryStore } from '../../../../src/store/directory.ts'
import { readManifest } from '../../../../src/store/read-manifest.ts'
import {
  checkBackupSignature,
  createBackupSignature,
  formatSignatureStatus,
  getSignatureKey,
} from '../../../../src/store/signed.ts'
import { hostOf } from '../../../compat/releases.ts'
import { suggestionsIn } from '../../../e2e/helpers/suggestions.ts'
import { gateContextOf } from '../../../utils/contexts.ts'
import { notInstalled, unless } from '../../../utils/needs.ts'
import { ownKey, ownSigner, strangersKey } from '../../../utils/signing.ts'
import { nameOn, site } from '../copy/nights.ts'

const backup = nameOn(20)

/** The first host has taken one backup, and only the main store has it. */
async function twoHosts() {
  const first = site({ more: { retention: { keep: { last: 1 } } } })
  await first.night(20, { only: 'main' })
  const second = first.host('second')
  writeFileSync(join(first.main, '../second/dcosctl/signing-key'), formatPrivateKeyFile(strangersKey))
  const filesOf = (store: string) =>
    readdirSync(store, { recursive: true, encoding: 'utf8' }).filter(name => name.includes(backup))
  return {
    first,
    second,
    filesOf,
    sign: () => expect(second.type(`backup sign ${backup} --reason ours`).status).toBe(0),
  }
}

test.for([
  ['backup prune --quiet', 3],
  ['backup copy --quiet', 3],
  ['backup verify --store main', 3],
  ['backup extract latest --to out', 10],
  ['restore latest --only zookeeper --plan', 10],
] as const)('%s exits with %i, and leads to signers first', async ([line, exit]) => {
  const { status, stderr } = (await twoHosts()).second.type(line)

  expect(status).toBe(exit)
  expect(suggestionsIn(stderr.split('\n'))[0]).toMatchObject({
    words: expect.stringContaining(`Compare ${sshKeyFingerprint(ownKey.publicKey)} with`),
    command: `'${formatSshPublicKey(ownKey.publicKey)}'`,
  })
})

test('what only looks names signers too, and exits with 0', async () => {
  const { second } = await twoHosts()

  for (const line of ['backup prune --plan', 'backup copy --plan', 'backup list', 'backup show latest'])
    expect(second.type(line), line).toMatchObject({ status: 0, stdout: expect.stringContaining('`signers`') })
  const { suggestion } = await backupFreshCheck({ type: 'backup-fresh', atMost: 60 }, second.ctx, gateContextOf())
  expect(suggestion).toContain('`signers`')
})

test('an older backup with an unknown key is no alarm', async () => {
  const { first, second } = await twoHosts()
  await first.night(21, { only: 'main' })
  expect(second.type(`backup sign ${nameOn(21)} --reason ours`).status).toBe(0)

  expect(second.type('backup prune --quiet')).toMatchObject({ status: 0, stdout: '', stderr: '' })
})

test(
  'a second signature changes none of the files, and both hosts trust the backup',
  unless(notInstalled(['ssh-keygen'])),
  async () => {
    const { first, second, sign } = await twoHosts()
    const folder = join(first.main, 'lab', backup)
    expect(first.type('backup verify --store main').status).toBe(0)
    // Released versions take a further file in the folder for damage.
    const look = () => [
      readdirSync(folder),
      ...['/manifest.json.sig', `/../verified/${backup}.json`].map(name => readFileSync(folder + name)),
    ]
    const before = look()

    sign()

    expect(look()).toEqual(before)
    for (const line of ['backup verify --store main --no-record', 'backup extract latest --to first'])
      expect([first.type(line).status, second.type(line.replace('first', 'second')).status], line).toEqual([0, 0])
    const allowed = join(first.main, '../allowed')
    writeFileSync(allowed, `${ownSigner}\nsecond ${formatSshPublicKey(strangersKey.publicKey)}\n`)
    for (const [name, by] of [['operator@control'], ['second', sshKeyFingerprint(strangersKey.publicKey)]] as const) {
      const signature = join(first.main, getSignatureKey('lab', backup, by))
      const args = ['-Y', 'verify', '-f', allowed, '-I', name, '-n', 'dcosctl-backup', '-s', signature]
      expect(spawnSync('ssh-keygen', args, { input: readFileSync(join(folder, 'manifest.json')) }).status).toBe(0)
    }
  },
)

test.for(['first', 'second'])('a copy by the %s host has both signatures', async who => {
  const { first, second, filesOf, sign } = await twoHosts()
  sign()

  expect((who === 'first' ? first : second).type('backup copy').status).toBe(0)

  expect(filesOf(first.offsite)).toEqual(filesOf(first.main))
  expect(second.type('backup verify --store offsite').status).toBe(0)
})

test.for([`backup remove ${backup} --reason old --confirm lab`, 'backup prune'])(
  '%s deletes both signatures',
  async line => {
    const { first, filesOf, sign } = await twoHosts()
    sign()
    await first.night(21, { only: 'main' })

    expect(first.type(line).status).toBe(0)

    expect(filesOf(join(first.main, 'lab')).filter(name => !name.startsWith('removed/'))).toEqual([])
  },
)

test('a copy from before the signing leads to signers, and is not to be replaced', async () => {
  const { first, second, sign } = await twoHosts()
  first.type('backup copy')
  sign()

  const { status, stderr } = second.type('backup copy')

  expect(status).toBe(4)
  expect(suggestionsIn(stderr.split('\n'))[0]?.words).toContain('`signers`')
})

test('a further signature counts only if a trusted key made it for this manifest', async () => {
  const { first, second } = await twoHosts()
  await first.night(21, { only: 'main' })
  expect(second.type(`backup sign ${nameOn(21)} --reason ours`).status).toBe(0)
  const pathOf = (name: string) =>
    join(first.main, getSignatureKey('lab', name, sshKeyFingerprint(strangersKey.publicKey)))
  const [from, to] = [createDirectoryStore(first.main), createDirectoryStore(first.offsite)]
  const read = await readManifest(from, 'lab', backup)
  const manifest = 'manifest' in read ? read.manifest : expect.unreachable()
  const signers = await second.ctx.signing.trusted()
  const byUnknownKey = createBackupSignature(readFileSync(join(first.main, 'lab', backup, 'manifest.json')), ownKey)

  for (const forge of [
    () => cpSync(pathOf(nameOn(21)), pathOf(backup)),
    () => writeFileSync(pathOf(backup), byUnknownKey),
  ]) {
    forge()
    expect(await checkBackupSignature(from, 'lab', manifest, signers)).toMatchObject({ by: 'unknown-signer' })
    await expect(copyBackup({ from, to, cluster: manifest.cluster, signers }, manifest)).rejects.toThrow('not trusted')
  }
})

test('init --from finds a backup by the fingerprint of its second signer', async () => {
  const { home, dcosctl } = hostOf('bc41e444')
  const key = join(home, '.local/state/dcosctl/signing-key')
  writeFileSync(key, formatPrivateKeyFile(strangersKey))
  const file = join(home, 'dcosctl.yaml')
  expect(await dcosctl('backup', 'sign', 'latest', '--reason', 'ours')).toMatchObject({ exit: 0 })
  rmSync(key)
  renameSync(file, `${file}.lost`)

  const from = ['--from', join(home, 'backups'), '--signer', sshKeyFingerprint(strangersKey.publicKey)]
  expect(await dcosctl('init', ...from, '--age-identity', 'age.key')).toMatchObject({ exit: 0 })
})

test('a signer without a name is shown by its fingerprint, once', () => {
  expect(formatSignatureStatus({ by: 'trusted', name: 'SHA256:x', fingerprint: 'SHA256:x' })).toBe('signed by SHA256:x')
})
