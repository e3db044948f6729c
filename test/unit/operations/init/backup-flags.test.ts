// `init --store`: the file is ready for backups, and mistakes are refused before any node is asked.
// @module-tag slow

import { execFileSync } from 'node:child_process'
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, statSync, symlinkSync, writeFileSync } from 'node:fs'
import { join, relative } from 'node:path'
import { generateIdentity, identityToRecipient } from 'age-encryption'
import { afterEach, beforeEach, describe, expect, onTestFinished, test, vi } from 'vitest'
import { describeFailure, OperationError, refusedError } from '../../../../src/base/errors.ts'
import { suggest } from '../../../../src/base/text/suggestion.ts'
import { terminalReporter } from '../../../../src/cli/terminal-reporter.ts'
import { loadAgeDecrypter } from '../../../../src/cluster/config/identity-file.ts'
import { loadClusterFile } from '../../../../src/cluster/config/load.ts'
import { openAccountSigningKeys, openStore } from '../../../../src/cluster/context/open-store.ts'
import { toUserFacingError } from '../../../../src/cluster/context/operator-error.ts'
import { sshKeyFingerprint } from '../../../../src/formats/ssh-key.ts'
import { discoverClusterFromHost } from '../../../../src/operations/init/discover.ts'
import { initClusterFile } from '../../../../src/operations/init/init.ts'
import { createAgeEncrypter } from '../../../../src/store/age.ts'
import { bytesToStream, readStreamToBuffer } from '../../../../src/store/bytes.ts'
import { readLocalMounts } from '../../../../src/store/mounts.ts'
import { notInstalled, unless } from '../../../utils/needs.ts'
import { startS3Double } from '../../../utils/s3-double/s3-double.ts'
import { scratch } from '../../../utils/scratch.ts'

vi.mock('../../../../src/operations/init/discover.ts', () => ({ discoverClusterFromHost: vi.fn() }))
vi.mock('../../../../src/store/mounts.ts', { spy: true })

type Flags = Parameters<typeof initClusterFile>[0]

const access = { user: 'core', jump: undefined, identities: [], knownHosts: [] }
const dcos = {
  clusterId: '0b767f2a-77c7-4076-9e05-c6ad8e28c8a0',
  clusterName: 'orchard',
  masters: [{ name: 'm1', address: '192.0.2.1' }],
  agents: [],
  access,
  jumpMasterAddress: undefined,
}
const member = { name: 'zk1', address: '192.0.2.1', runAs: 'zookeeper', config: '/etc/zoo.cfg', dataDir: '/data' }
const ensemble = { members: [{ ...member, clientPort: 2181 }], access }
const identity = await generateIdentity()
const recipient = await identityToRecipient(identity)

let folder = ''
const at = (...path: readonly string[]): string => join(folder, ...path)
const files = () => readdirSync(folder, { recursive: true }).toSorted()
const written = async () => (await loadClusterFile([{ path: at('dcosctl.yaml'), isFound: false }])).file
const typeInit = (flags: Partial<Flags>) =>
  initClusterFile({ master: 'm1', config: at('dcosctl.yaml'), ...flags } as Flags, '/opt/dcosctl', {
    ...terminalReporter,
    note() {},
  })
const withNewKey = () => ({ store: at('backups'), 'new-age-key': at('age.key') })

beforeEach(() => {
  folder = scratch()
  vi.stubEnv('XDG_STATE_HOME', scratch())
  vi.mocked(discoverClusterFromHost).mockReset().mockResolvedValue(dcos)
})
afterEach(() => void vi.unstubAllEnvs())

describe('a new key', () => {
  test.each([
    ['DC/OS', dcos, {}],
    ['an ensemble', ensemble, { master: undefined, zookeeper: 'zk1' }],
  ])('is private, and opens what the file of %s encrypts', async (_, found, flags) => {
    vi.mocked(discoverClusterFromHost).mockResolvedValue(found)

    await typeInit({ ...withNewKey(), ...flags })

    const { store, encryption = 'none' } = await written()
    const encrypted = createAgeEncrypter(encryption === 'none' ? [] : encryption)(bytesToStream(Buffer.from('znodes')))
    expect(String(await readStreamToBuffer((await loadAgeDecrypter(at('age.key')))(encrypted), 100))).toBe('znodes')
    expect(store).toEqual({ directory: at('backups') })
    expect(['age.key', 'backups'].map(name => statSync(at(name)).mode & 0o777)).toEqual([0o600, 0o700])
  })

  test('is one for the real age', unless(notInstalled(['age-keygen'])), async () => {
    await typeInit(withNewKey())

    const publicKey = execFileSync('age-keygen', ['-y', at('age.key')], { encoding: 'utf8' }).trim()
    expect((await written()).encryption).toEqual([publicKey])
  })

  test("is to be moved away with the signer's fingerprint, and is never printed", async () => {
    const answer = await typeInit(withNewKey())

    const own = await openAccountSigningKeys({ signers: [] }, process.env).ownKey()
    const signer = own.kind === 'usable' ? sshKeyFingerprint(own.key.publicKey) : 'no signing key'
    for (const words of ['Move this new key off this host', at('age.key'), signer]) {
      expect(answer.text).toContain(words)
      expect(answer.notice).toContain(words)
    }
    expect(answer.json).toMatchObject({ backups: { store: at('backups'), newAgeKey: at('age.key'), signer } })
    expect(JSON.stringify(answer) + readFileSync(at('dcosctl.yaml'), 'utf8')).not.toContain('AGE-SECRET-KEY')
  })

  test('can stand beside keys that exist', async () => {
    await typeInit({ ...withNewKey(), 'encrypt-to': [recipient, recipient] })

    expect((await written()).encryption).toEqual([expect.stringMatching(/^age1/), recipient])
  })

  test('may lie in a folder whose name begins like that of the store', async () => {
    mkdirSync(at('backups-key'))

    await typeInit({ store: at('backups'), 'new-age-key': at('backups-key/age.key') })

    expect(existsSync(at('backups-key/age.key'))).toBe(true)
  })
})

test('a relative store is written as an absolute one, because cron starts elsewhere', async () => {
  await typeInit({ store: relative(process.cwd(), at('backups')), 'no-encryption': true })

  expect(await written()).toMatchObject({ store: { directory: at('backups') }, encryption: 'none' })
})

test('without the flags, only the cluster file is written, and the last line names them', async () => {
  const { text, json } = await typeInit({})

  expect(await written()).not.toHaveProperty('store')
  expect([files(), readdirSync(process.env.XDG_STATE_HOME ?? '')]).toEqual([['dcosctl.yaml'], []])
  expect(json).not.toHaveProperty('backups')
  expect(text.split('\n').at(-1)).toMatch(/--store.*--new-age-key.*--encrypt-to.*--no-encryption/)
})

test('the bootstrap host is offered as a line that works once its folder is filled in', async () => {
  vi.mocked(discoverClusterFromHost).mockResolvedValue({ ...dcos, bootstrapHost: '192.0.2.9' })

  const { text, notice } = await typeInit(withNewKey())

  for (const said of [text, notice]) expect(said).toContain('genconf of the bootstrap host, 192.0.2.9')
  expect((await written()).bootstrap).toBeUndefined()
  writeFileSync(at('dcosctl.yaml'), readFileSync(at('dcosctl.yaml'), 'utf8').replace('# bootstrap:', 'bootstrap:'))
  expect((await written()).bootstrap).toMatchObject({ host: '192.0.2.9' })
})

async function expectRefused(flags: Partial<Flags>, words: string, code = 'USAGE'): Promise<void> {
  const before = files()
  const error = await typeInit(flags).catch(thrown => thrown)

  expect(error).toMatchObject({ code, message: expect.stringContaining(words) })
  expect([error.message, ...error.next].join()).not.toMatch(/AGE-SECRET-KEY|hunter2/)
  expect(discoverClusterFromHost).not.toHaveBeenCalled()
  expect(files()).toEqual(before)
}

describe('refused before any node is asked', () => {
  const plain = { 'no-encryption': true }

  test.each<[what: string, flags: () => Partial<Flags>, words: string]>([
    ['a store alone', () => ({ store: at('backups') }), 'who can read'],
    ['a key alone', () => ({ 'new-age-key': at('age.key') }), 'where the backups go'],
    ['a recipient alone', () => ({ 'encrypt-to': [recipient] }), 'where the backups go'],
    ['no encryption alone', () => plain, 'where the backups go'],
    ['a key and no encryption', () => ({ ...withNewKey(), ...plain }), 'contradicts'],
    ['a recipient and no encryption', () => ({ store: at('b'), 'encrypt-to': [recipient], ...plain }), 'contradicts'],
    ['--from beside them', () => ({ ...withNewKey(), master: undefined, from: folder }), '--from takes'],
    ['no node', () => ({ ...withNewKey(), master: undefined }), 'Name either'],
    ['a mistyped recipient', () => ({ store: at('b'), 'encrypt-to': [recipient.slice(0, -1)] }), 'typo'],
    ['a private key as recipient', () => ({ store: at('b'), 'encrypt-to': [identity] }), 'public key'],
    ['an empty store', () => ({ store: '', ...plain }), 'neither a folder'],
    ['another kind of URL', () => ({ store: 'https://me:hunter2@example/b', ...plain }), 'neither a folder'],
    ['half a URL', () => ({ store: 's3:/backups', ...plain }), 'neither a folder'],
    ['no bucket', () => ({ store: 's3://', ...plain }), 'names no bucket'],
    ['credentials as bucket', () => ({ store: 's3://me:hunter2@backups', ...plain }), 'names no bucket'],
    ['half an endpoint', () => ({ store: 's3://backups', endpoint: 'minio:9000', ...plain }), '--endpoint must'],
    ['a strange region', () => ({ store: 's3://backups', region: 'eu central', ...plain }), 'not a region'],
    ['a region for a folder', () => ({ store: at('b'), region: 'eu-west-1', ...plain }), 'are for a bucket'],
    ['a tilde in the store', () => ({ store: '~/backups', ...plain }), 'did not expand'],
    ['a store without a parent', () => ({ store: at('nas/backups'), ...plain }), 'There is no folder'],
    ['the cluster file as store', () => ({ store: at('dcosctl.yaml'), ...plain }), 'names the cluster file'],
    ['a tilde in the key', () => ({ ...withNewKey(), 'new-age-key': '~/age.key' }), 'did not expand'],
    ['a key in a bucket', () => ({ ...withNewKey(), 'new-age-key': 's3://b/age.key' }), 'a new file on this host'],
    ['a key without a folder', () => ({ ...withNewKey(), 'new-age-key': at('keys/age.key') }), 'There is no folder'],
    ['the cluster file as key', () => ({ ...withNewKey(), 'new-age-key': at('dcosctl.yaml') }), 'for itself'],
    ['a cluster file without a folder', () => ({ ...withNewKey(), config: at('etc/a.yaml') }), 'There is no folder'],
  ])('%s', (_, flags, words) => expectRefused(flags(), words))

  test('a file as store', async () => {
    writeFileSync(at('backups'), '')

    await expectRefused(withNewKey(), 'is not a folder')
  })

  test('a store on a share that is not mounted', async () => {
    vi.mocked(readLocalMounts).mockResolvedValueOnce({ wanted: [folder], present: ['/'] })

    await expectRefused(withNewKey(), 'not mounted')
  })

  test.each([
    ['a file', () => writeFileSync(at('age.key'), 'mine')],
    ['a link that leads nowhere', () => symlinkSync(at('elsewhere'), at('age.key'))],
  ])('a key in place of %s', async (_, create) => {
    create()

    await expectRefused(withNewKey(), 'never overwrites a key')
  })

  test.each([
    ['store', 'store/age.key'],
    ['store', 'store/deep/age.key'],
    ['store', 'keys/../store/age.key'],
    ['store', 'to-store/age.key'],
    ['store', 'to-deep/age.key'],
    ['to-store', 'store/age.key'],
    ['store', 'store/to-keys/age.key'],
    ['new', 'new/age.key'],
    ['new', 'here/new'],
    ['.', 'age.key'],
  ])('the store %s and the key %s', async (store, key) => {
    for (const name of ['store/deep', 'keys']) mkdirSync(at(name), { recursive: true })
    const links = { 'to-store': 'store', 'to-deep': 'store/deep', 'store/to-keys': 'keys' }
    for (const [link, target] of Object.entries(links)) symlinkSync(at(target), at(link))
    const alias = join(scratch(), 'here')
    symlinkSync(folder, alias)
    const typed = key.startsWith('here/') ? join(alias, '..', key) : `${relative(process.cwd(), folder)}/${key}`

    await expectRefused({ store: at(store), 'new-age-key': typed }, 'is in the store')
  })
})

test.each([
  ['a failed operation', new OperationError('no answer'), 'REFUSED'],
  ['an internal error', new TypeError('no answer'), 'BUG'],
  ['a refusal', refusedError('no answer', suggest`see why:  dcosctl status`), 'REFUSED'],
])('the advice after %s needs no cluster file', async (_, error, code) => {
  vi.mocked(discoverClusterFromHost).mockRejectedValueOnce(error)

  const shown = describeFailure(toUserFacingError(await typeInit({}).catch((thrown: unknown) => thrown)))

  expect(shown).toMatchObject({ code, what: expect.stringMatching(/no answer/i), next: [expect.stringMatching(/\w/)] })
  expect(shown.next[0]).not.toContain('  dcosctl ')
})

describe('after a failure, the same command works', () => {
  test('if a node did not answer', async () => {
    vi.mocked(discoverClusterFromHost).mockRejectedValueOnce(new Error('no answer'))

    await expect(typeInit(withNewKey())).rejects.toThrow('no answer')

    expect(files()).toEqual([])
    await typeInit(withNewKey())
  })

  test.each(['dcosctl.yaml', 'age.key'])('if %s appeared meanwhile, which stays as it is', async name => {
    vi.mocked(discoverClusterFromHost).mockImplementationOnce(async () => {
      writeFileSync(at(name), 'theirs')
      return dcos
    })

    await expect(typeInit(withNewKey())).rejects.toThrow("can't be written")

    expect([files(), readFileSync(at(name), 'utf8')]).toEqual([[name], 'theirs'])
    rmSync(at(name))
    await typeInit(withNewKey())
  })
})

describe('a bucket', () => {
  async function bucketFlags(): Promise<Partial<Flags>> {
    const { endpoint, accessKey, secretKey, stop } = await startS3Double()
    onTestFinished(stop)
    vi.stubEnv('AWS_PROFILE', undefined)
    vi.stubEnv('AWS_ACCESS_KEY_ID', accessKey)
    vi.stubEnv('AWS_SECRET_ACCESS_KEY', secretKey)
    vi.stubEnv('AWS_EC2_METADATA_DISABLED', 'true')
    return { endpoint, 'encrypt-to': [recipient] }
  }

  test('is written so that it takes objects', async () => {
    const { text } = await typeInit({ ...(await bucketFlags()), store: 's3://backups/dcos/prod/', region: 'us-east-1' })

    const file = await written()
    expect(file).toMatchObject({ store: { s3: { bucket: 'backups', prefix: 'dcos/prod' } }, encryption: [recipient] })
    expect(await (await openStore(file)).put('key', bytesToStream(Buffer.from('x')))).toMatchObject({ bytes: 1 })
    expect(text).toContain('Backups go to s3://backups/dcos/prod, encrypted.')
  })

  test('without credentials, the error says where to put them', async () => {
    const flags = await bucketFlags()
    for (const name of ['AWS_ACCESS_KEY_ID', 'AWS_SECRET_ACCESS_KEY']) vi.stubEnv(name, undefined)
    for (const name of ['AWS_CONFIG_FILE', 'AWS_SHARED_CREDENTIALS_FILE']) vi.stubEnv(name, at('missing'))

    const error = await typeInit({ ...flags, store: 's3://backups' }).catch(thrown => thrown)

    const said = [error.message, ...error.next].join('\n')
    expect(said).toMatch(/^No credentials for s3:.*AWS_ACCESS_KEY_ID.*AWS_SECRET_ACCESS_KEY.*~\/.aws\/credentials/s)
    expect(said).not.toMatch(/cluster file|cron|PATH/)
  })

  test.each([
    ['s3://backpus', 'there is no bucket backpus'],
    ['s3://backups/a/../b', 'leads elsewhere'],
    ['s3://backups//a', 'is empty'],
  ])('%s is refused before any node is asked', async (store, words) => {
    await expectRefused({ ...(await bucketFlags()), store }, words, 'REFUSED')
  })
})
