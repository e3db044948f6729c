// The key of an account: made once, kept whatever happens, and told of when it can't be used.
import { chmodSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { expect, test } from 'vitest'
import { openGivenSigningKey, openSigningKeys } from '../../../../src/cluster/config/signing.ts'
import { formatSshPublicKey } from '../../../../src/formats/ssh-key.ts'
import { scratch } from '../../../utils/scratch.ts'
import { ownKey, strangersKey } from '../../../utils/signing.ts'

const pathIn = (folder: string) => join(folder, 'state', 'dcosctl', 'signing-key')

test('of first backups that begin at the same moment all sign with one key, which only its owner can read', async () => {
  const path = pathIn(scratch())

  const made = await Promise.all(
    Array.from({ length: 8 }, () => openSigningKeys(path, 'root@control', []).ownOrNewKey()),
  )

  const keys = made.map(own => (own.kind === 'usable' ? formatSshPublicKey(own.key.publicKey) : own.reason))
  expect(new Set(keys).size).toBe(1)
  expect(statSync(path).mode & 0o777).toBe(0o600)
  expect(readdirSync(dirname(path))).toEqual(['signing-key'])
})

test.each([
  ['damaged', (path: string) => writeFileSync(path, 'no key'), 'not a private key'],
  ['open to others', (path: string) => chmodSync(path, 0o644), 'chmod 600'],
])('a key that is %s is reported, and stays as it is', async (_, spoil, why) => {
  const path = pathIn(scratch())
  await openSigningKeys(path, 'root@control', []).ownOrNewKey()
  spoil(path)
  const before = readFileSync(path)

  const signing = openSigningKeys(path, 'root@control', [])

  expect(await signing.ownOrNewKey()).toMatchObject({ kind: 'unusable', reason: expect.stringContaining(why) })
  expect(await signing.trusted()).toEqual([])
  expect(readFileSync(path)).toEqual(before)
})

test('trusted are the signers of the cluster file, in the form of allowed_signers or of a .pub file, and the account itself', async () => {
  const lines = [
    `ops@one namespaces="dcosctl-backup" ${formatSshPublicKey(ownKey.publicKey)}`,
    `${formatSshPublicKey(strangersKey.publicKey)} ops@two`,
  ]
  const signing = openSigningKeys(pathIn(scratch()), 'root@control', lines)
  await signing.ownOrNewKey()

  expect((await signing.trusted()).map(({ name }) => name)).toEqual(['ops@one', 'ops@two', 'root@control'])
})

test('a key that is given is never created, and is not used if everybody can read it', async () => {
  const folder = scratch()
  const path = join(folder, 'signing-key')
  const open = () => openGivenSigningKey(path, []).ownOrNewKey()
  expect(await open()).toMatchObject({ kind: 'unusable', reason: expect.stringContaining('does not exist') })
  expect(readdirSync(folder)).toEqual([])

  await openSigningKeys(path, 'root@control', []).ownOrNewKey()
  chmodSync(path, 0o440)
  expect(await open()).toMatchObject({ kind: 'usable' })
  chmodSync(path, 0o444)
  expect(await open()).toMatchObject({ kind: 'unusable', reason: expect.stringContaining('others can read it') })
})
