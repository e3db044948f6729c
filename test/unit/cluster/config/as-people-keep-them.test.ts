// Keys, secrets and cluster files that went through editors, chats and key changes.
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { Readable } from 'node:stream'
import { text } from 'node:stream/consumers'
import { bech32 } from '@scure/base'
import { generateHybridIdentity, generateIdentity, identityToRecipient } from 'age-encryption'
import { expect, test } from 'vitest'
import { findRecipientProblem } from '../../../../src/cluster/config/age-recipient.ts'
import { loadAgeDecrypter } from '../../../../src/cluster/config/identity-file.ts'
import { loadClusterFile, parseClusterFile } from '../../../../src/cluster/config/load.ts'
import { readSecret } from '../../../../src/cluster/config/secret-source.ts'
import { createAgeEncrypter } from '../../../../src/store/age.ts'
import { savedAs } from '../../../utils/encodings.ts'
import { scratch } from '../../../utils/scratch.ts'

const [older, newer] = [await generateIdentity(), await generateIdentity()]
const recipient = await identityToRecipient(newer)
const clusterFile = `cluster:
  name: lab
  id: 0b767f2a-77c7-4076-9e05-c6ad8e28c8a0
masters: [{ name: m1, address: 192.0.2.1 }]
ssh:
  user: core
`

function fileWith(content: string | Buffer, encoding: BufferEncoding = 'utf8'): string {
  const path = join(scratch(), 'file')
  writeFileSync(path, content, { encoding, mode: 0o600 })
  return path
}

test.each([
  ['after an older key', `# old\n${older}\n\n# new\n${newer}\n`, 'utf8'],
  ['after a damaged key', `${older.slice(0, -1)}\n${newer}`, 'utf8'],
  ['written by PowerShell', `\ufeff${newer}\r\n`, 'utf16le'],
] as const)('an identity %s opens a backup', async (_how, content, encoding) => {
  const decrypt = await loadAgeDecrypter(fileWith(content, encoding))

  expect(await text(decrypt(createAgeEncrypter([recipient])(Readable.from([Buffer.from('data')]))))).toBe('data')
})

test.each([
  ['has a typo', older.slice(0, -1)],
  ['is encrypted itself', 'age-encryption.org/v1\n-> scrypt'],
  ['needs a plugin', 'AGE-PLUGIN-YUBIKEY-1QQQ'],
])('an identity that %s is named as such, and not shown', async (why, content) => {
  const { message } = await loadAgeDecrypter(fileWith(content)).catch(error => error)

  expect(message).toContain(why)
  expect(message).not.toContain(content)
})

test('a recipient with any character wrong or missing is named with the cluster file', () => {
  for (let at = 'age1'.length; at < recipient.length; at++)
    for (const typed of ['', recipient[at] === 'q' ? 'p' : 'q']) {
      const wrong = recipient.slice(0, at) + typed + recipient.slice(at + 1)
      expect(parseClusterFile(`${clusterFile}encryption: [${recipient}, ${wrong}]`)).toMatchObject({
        warnings: [{ line: 7, path: 'encryption[1]', message: expect.stringContaining('typo') }],
      })
    }
})

test('post-quantum recipients are valid, those of plugins are not', async () => {
  expect(findRecipientProblem(await identityToRecipient(await generateHybridIdentity()))).toBeUndefined()
  expect(findRecipientProblem(bech32.encodeFromBytes('age1yubikey', new Uint8Array(33)))).toContain('plugin')
})

test.each(['utf8', 'utf16le'] as const)('the byte-order mark of %s is no part of a password', async encoding => {
  const secret = await readSecret('The password', { file: fileWith('\ufeffpäss \r\n', encoding) }, {})

  expect(secret.reveal()).toBe('päss ')
})

test('a password in Latin-1 is refused, not garbled', async () => {
  const reading = readSecret('The password', { file: fileWith('päss', 'latin1') }, {})

  await expect(reading).rejects.toThrow(
    /: line 1: a character is not UTF-8 \(perhaps Latin-1\); save the file as UTF-8\.$/,
  )
})

const load = (content: string | Buffer, encoding?: BufferEncoding) =>
  loadClusterFile([{ path: fileWith(content, encoding), isFound: false }])

test.each(Object.entries(savedAs))('a cluster file in %s loads', async (_, save) => {
  const { file, warnings } = await load(save(`${clusterFile}  config: /home/jörg/ssh\n`))

  expect([file.ssh.config, warnings]).toEqual(['/home/jörg/ssh', []])
})

test('a cluster file in Latin-1 still loads, with a warning where a value is garbled', async () => {
  expect((await load(`# München\n${clusterFile}`, 'latin1')).warnings).toEqual([])
  expect((await load(`${clusterFile}  config: /home/jörg/ssh\n`, 'latin1')).warnings).toEqual([
    expect.stringContaining('line 7: ssh.config has a character that is not UTF-8'),
  ])
})

test.each([
  ['the file is empty', '', 'utf8'],
  ['the file is empty', '# later\n', 'utf8'],
  ['it has zero bytes, like UTF-16 without a byte-order mark', clusterFile, 'utf16le'],
] as const)('the only mistake of a cluster file is that %s', async (message, content, encoding) => {
  await expect(load(content, encoding)).rejects.toThrow(new RegExp(`has a mistake:\\s+line 1: ${message}`))
})

test.each([
  [
    2,
    'no-break space after the colon (invisible, from a web page or chat); type a normal space',
    'name: ',
    'name:\u00a0',
  ],
  [6, 'no-break space after the colon', 'user: ', 'user:\u00a0'],
  [6, 'no-break space in column 1', '  user', '\u00a0 user'],
  [2, 'zero-width space in column 12', 'lab', 'lab\u200b'],
])('line %i has a %s', (line, message, from, to) => {
  expect(parseClusterFile(clusterFile.replace(from, to))).toHaveProperty('findings.0', {
    line,
    path: '',
    message: expect.stringContaining(message),
  })
})

test('a tab is one mistake, and a no-break space in a comment is none', () => {
  expect(parseClusterFile(`${clusterFile.replace('  name', '\tname')}# 5\u00a0m`)).toMatchObject({
    findings: [{ line: 2, message: expect.stringContaining('Tabs') }],
  })
})
