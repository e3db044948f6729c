// `RevokedHostKeys` refuses a key that known_hosts confirms, as it does for ssh.
import { execFileSync } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest'
import { findHostKeyError } from '../../../../src/clients/ssh/host-key-errors.ts'
import { resolveSshRoute } from '../../../../src/clients/ssh/route.ts'
import { createSshFileCache } from '../../../../src/clients/ssh/ssh-files.ts'
import { scratch } from '../../../utils/scratch.ts'
import { type KeyPair, makeKey } from './keys.ts'

let folder: string
let stolen: KeyPair
let good: KeyPair

beforeEach(async () => {
  folder = scratch()
  vi.stubEnv('HOME', folder)
  ;[stolen, good] = await Promise.all([makeKey(folder, 'stolen'), makeKey(folder, 'good')])
  writeFileSync(join(folder, 'known_hosts'), `m1 ${stolen.public}\nm1 ${good.public}\n`)
})
afterEach(() => void vi.unstubAllEnvs())

const revokedFile = () => join(folder, 'revoked')
const writeList = () => writeFileSync(revokedFile(), `# stolen in May\n\n${stolen.public} m1\n`)
const writeKrl = () => void execFileSync('ssh-keygen', ['-q', '-k', '-f', revokedFile(), `${stolen.file}.pub`])

/** Returns why m1 is refused if it shows this key. */
async function findRefusal(key: KeyPair, setting = '~/revoked'): Promise<string | undefined> {
  const config = join(folder, 'config')
  writeFileSync(config, `User core\nRevokedHostKeys ${setting}\n`)
  const ssh = { identities: [], knownHosts: [join(folder, 'known_hosts')], config, agent: undefined }
  const [target] = await resolveSshRoute({ name: 'm1', host: 'm1', address: '192.0.2.1' }, ssh, createSshFileCache())
  expect(target.configNotes).toEqual([])
  return findHostKeyError(target, Buffer.from(key.public.split(' ')[1], 'base64'))?.message
}

test.for([
  ['a list of keys', writeList],
  ['a KRL', writeKrl],
] as const)('%s refuses its key, and no other', async ([, write]) => {
  write()

  expect(await findRefusal(stolen)).toContain('which ~/revoked revokes')
  expect(await findRefusal(good)).toBeUndefined()
})

test('none revokes nothing', async () => {
  expect(await findRefusal(stolen, 'none')).toBeUndefined()
})

describe('every key is refused', () => {
  test.for([
    ['if the file is missing', () => {}, 'ENOENT'],
    ['if a line is no key', () => writeFileSync(revokedFile(), `m1 ${stolen.public}\n`), 'line 1 is not a public key'],
    ['if the KRL is damaged', () => writeFileSync(revokedFile(), 'SSHKRL\n\0junk'), 'KRL'],
  ] as const)('%s', async ([, write, reason]) => {
    write()

    expect(await findRefusal(good)).toMatch(new RegExp(`can't tell whether .*${reason}`))
  })

  test('by a KRL where there is no ssh-keygen', async () => {
    writeKrl()
    vi.stubEnv('PATH', folder)

    expect(await findRefusal(good)).toContain('needs ssh-keygen')
  })
})
