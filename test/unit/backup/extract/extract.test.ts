// @module-tag slow
// `backup extract` gives verified objects to the user alone, and `backup show` names the command for each.
import { execFile, execFileSync } from 'node:child_process'
import { chmodSync, existsSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { buffer } from 'node:stream/consumers'
import { gzipSync } from 'node:zlib'
import { generateIdentity, identityToRecipient } from 'age-encryption'
import { expect, test } from 'vitest'
import { type ExtractOptions, extractBackup, selectObjects } from '../../../../src/backup/extract/extract-backup.ts'
import { formatRestoreCommands } from '../../../../src/backup/read/restore-commands.ts'
import { createAgeEncrypter } from '../../../../src/store/age.ts'
import { bytesToStream } from '../../../../src/store/bytes.ts'
import { compressStream } from '../../../../src/store/compress.ts'
import { createDirectoryStore } from '../../../../src/store/directory.ts'
import { getPlainObjectName } from '../../../../src/store/manifest.ts'
import { WrongIdentityError } from '../../../../src/store/open-object.ts'
import { readManifest } from '../../../../src/store/read-manifest.ts'
import { launcher } from '../../../utils/launcher.ts'
import { scratch } from '../../../utils/scratch.ts'
import { contentOf } from '../../store/content-of.ts'
import { backup, circumstances, cluster, writerTo } from '../../store/sample-backup.ts'
import { archiveOf, listTree } from './archive.ts'

const genconfOf = (script: string) =>
  archiveOf({ name: './config.yaml', text: 'cluster_name: prod\n' }, { name: './ip-detect', mode: 0o755, text: script })
const etcdOf = async (snapshot: Buffer | string, level = 6) =>
  gzipSync(await archiveOf({ name: 'etcd_snapshot.db', text: snapshot }), { level })

async function setUp(more: Parameters<typeof writerTo>[1] = {}, etcd?: Buffer) {
  const [directory, home] = [scratch(), scratch()]
  const store = createDirectoryStore(directory)
  const writer = writerTo(store, more)
  const objects: readonly (readonly [string, string, Buffer])[] = [
    ['iam/iam.sql', 'iam-database', Buffer.from('CREATE TABLE users ();')],
    ['mesos/registry.json', 'mesos-registry', Buffer.from('{}')],
    ['nodes/m1.tar', 'node-files', await archiveOf({ name: './var/id', text: 'one' })],
    ['nodes/m1.example.tar', 'node-files', await archiveOf({ name: './var/id', text: 'two' })],
    ['etcd/etcd.tar.gz', 'etcd', etcd ?? (await etcdOf('pages'))],
    ['bootstrap/genconf.tar', 'bootstrap-genconf', await genconfOf('#!/bin/sh\necho good\n')],
    ['control/known_hosts', 'known-hosts', Buffer.from('m1 ssh-ed25519 A')],
  ]
  for (const [name, kind, bytes] of objects)
    await writer.object(name, bytesToStream(bytes), () => contentOf(kind, { snapshotBytes: 5 }))
  await writer.commit(circumstances)
  const seen = await readManifest(store, cluster.name, backup)
  if (!('manifest' in seen)) throw new Error(seen.problem)
  const { manifest } = seen
  const to = join(home, 'out')
  const extract = (options: Partial<ExtractOptions> = {}, of = manifest) =>
    extractBackup(store, cluster.name, of, { names: [], to, identity: undefined, unpack: true, ...options })
  const replace = async (name: string, plain: Buffer) =>
    writeFileSync(join(directory, cluster.name, backup, name), await buffer(compressStream(bytesToStream(plain))))
  return { directory, home, to, manifest, extract, replace }
}

test('all objects come back unpacked and private, and genconf can be used', async () => {
  const { to, extract } = await setUp()

  const { text, json } = await extract()

  expect(listTree(to).filter(line => !line.startsWith('700'))).toEqual([
    '600 control/known_hosts',
    '600 etcd/etcd_snapshot.db',
    '600 genconf/config.yaml',
    '600 iam/iam.sql',
    '600 mesos/registry.json',
    '600 nodes/m1.example/var/id',
    '600 nodes/m1/var/id',
  ])
  expect(execFileSync(join(to, 'genconf/ip-detect'), { encoding: 'utf8' })).toBe('good\n')
  expect(readFileSync(join(to, 'etcd/etcd_snapshot.db'), 'utf8')).toBe('pages')
  expect(text).toMatch(/ 2 +genconf\/$/m)
  expect(json.objects).toContainEqual(expect.objectContaining({ kind: 'etcd', path: join(to, 'etcd'), files: 1 }))
})

test('an archive can be kept, and later objects go beside earlier ones', async () => {
  const { to, extract } = await setUp()

  await extract({ names: ['etcd', 'm1'], unpack: false })
  await extract({ names: ['nodes/m1.example'] })

  expect(execFileSync('tar', ['-xzOf', join(to, 'etcd/etcd.tar.gz')], { encoding: 'utf8' })).toBe('pages')
  expect(listTree(join(to, 'nodes'))).toEqual(expect.arrayContaining(['600 m1.tar', '700 m1.example']))
})

test('objects are chosen by name, short name, folder or kind', async () => {
  const { manifest } = await setUp()
  const select = (...names: readonly string[]) => selectObjects(manifest, names).map(getPlainObjectName)

  expect(select('nodes/m1')).toEqual(['nodes/m1.tar'])
  expect(select('nodes/', 'node-files')).toEqual(['nodes/m1.example.tar', 'nodes/m1.tar'])
  expect(select('genconf', 'registry', 'iam/iam.sql.zst')).toHaveLength(3)
  expect(() => select('iam', 'nodes/m9')).toThrow(/contains no nodes\/m9\.\nIt contains .*nodes\/m1\./s)
})

test('an encrypted backup needs its own identity', async () => {
  const [own, other] = [await generateIdentity(), await generateIdentity()]
  const { home, to, extract } = await setUp({ encryption: createAgeEncrypter([await identityToRecipient(own)]) })
  const identity = join(home, 'age.key')

  await expect(extract()).rejects.toMatchObject({
    code: 'USAGE',
    next: ['name the file with its age key:  --age-identity FILE'],
  })
  writeFileSync(identity, other)
  await expect(extract({ identity })).rejects.toThrow(WrongIdentityError)
  writeFileSync(identity, own)
  await extract({ identity })

  expect(readFileSync(join(to, 'nodes/m1/var/id'), 'utf8')).toBe('one')
})

test.each([
  ['bootstrap/genconf.tar.zst', () => genconfOf('#!/bin/sh\necho evil\n')],
  ['etcd/etcd.tar.gz.zst', () => etcdOf('PAGES', 0)],
  ['control/known_hosts.zst', async () => Buffer.from('m1 ssh-ed25519 B')],
])('a replaced %s of the same size leaves nothing, not even the intact objects', async (name, forge) => {
  const { to, extract, replace } = await setUp({}, await etcdOf('pages', 0))
  await replace(name, await forge())

  await expect(extract()).rejects.toMatchObject({ code: 'CHECK_FAILED', message: expect.stringContaining('SHA-256') })

  expect(listTree(to)).toEqual([])
})

test('bytes behind the end of a gzipped archive do not end the reading before the digest', async () => {
  const padded = async (snapshot: string) => Buffer.concat([await etcdOf(snapshot, 0), Buffer.alloc(3 * 1024 * 1024)])
  const { to, extract, replace } = await setUp({}, await padded('pages'))
  await replace('etcd/etcd.tar.gz.zst', await padded('PAGES'))

  await expect(extract({ names: ['etcd'] })).rejects.toMatchObject({ code: 'CHECK_FAILED' })

  expect(listTree(to)).toEqual([])
})

test('a gzipped archive stops soon after the size in the manifest', async () => {
  const { extract } = await setUp({}, await etcdOf(Buffer.alloc(4 * 1024 * 1024)))

  await expect(extract()).rejects.toThrow('it unpacks to more than 1')
})

test('it does not start without room on the disk', async () => {
  const { manifest, extract } = await setUp()
  const objects = manifest.objects.map(object => ({ ...object, plainBytes: 2 ** 50 }))

  await expect(extract({}, { ...manifest, objects })).rejects.toThrow(/free, and the objects need/)
})

test.each<[string, (path: string) => void]>([
  ['file', path => writeFileSync(path, 'mine')],
  ['empty folder', path => mkdirSync(path)],
  ['link to nowhere', path => symlinkSync('nowhere', path)],
])('the %s that exists is refused before anything is written', async (_, create) => {
  const { to, extract } = await setUp()
  mkdirSync(to, { mode: 0o700 })
  create(join(to, 'genconf'))
  const before = listTree(to)

  await expect(extract()).rejects.toMatchObject({ code: 'REFUSED', message: expect.stringContaining('genconf exists') })

  expect(listTree(to)).toEqual(before)
})

test('a link in the folder is refused before anything is written', async () => {
  const [{ to, extract }, elsewhere] = [await setUp(), scratch()]
  mkdirSync(to, { mode: 0o700 })
  symlinkSync(elsewhere, join(to, 'nodes'))

  await expect(extract()).rejects.toThrow('nodes is a link, not a folder')

  expect([listTree(elsewhere), listTree(to)]).toEqual([[], ['777 nodes']])
})

test('a folder that others can write to is refused, unless it is sticky', async () => {
  const { to, extract } = await setUp()
  mkdirSync(to)

  chmodSync(to, 0o775)
  await expect(extract()).rejects.toThrow('Other users can write to')
  chmodSync(to, 0o1777)
  await extract({ names: ['iam'] })

  expect(listTree(to)).toEqual(['700 iam', '600 iam/iam.sql'])
})

test('each object is listed below the command that restores it', async () => {
  expect(formatRestoreCommands((await setUp()).manifest).join('\n')).toMatchInlineSnapshot(`
    "  dcosctl backup extract 2026-11-20T020000Z-7f3a genconf --to FOLDER
          bootstrap/genconf.tar
      dcosctl init --from STORE
          control/known_hosts
      dcosctl restore 2026-11-20T020000Z-7f3a --only etcd
          etcd/etcd.tar.gz
      dcosctl restore 2026-11-20T020000Z-7f3a --only iam
          iam/iam.sql
      dcosctl backup extract 2026-11-20T020000Z-7f3a --to FOLDER
          mesos/registry.json
      dcosctl recover 2026-11-20T020000Z-7f3a
          nodes/m1.example.tar, nodes/m1.tar"
  `)
})

test('as it is typed, without a cluster: an unsigned backup must be accepted', async () => {
  const { directory, home, to } = await setUp({ signedBy: 'nobody' })
  const masters = [{ name: 'm1', address: '127.0.0.1', port: 1 }]
  const config = join(home, 'dcosctl.yaml')
  writeFileSync(config, JSON.stringify({ cluster, masters, ssh: {}, store: { directory }, encryption: 'none' }))
  const dcosctl = (...args: readonly string[]) =>
    new Promise<{ exit: unknown; stdout: string }>(ended => {
      const env = { PATH: process.env.PATH, HOME: home }
      execFile(launcher, ['backup', ...args, '--config', config, '--json'], { env }, (error, stdout) =>
        ended({ exit: error?.code ?? 0, stdout }),
      )
    })
  const extract = ['extract', 'latest', 'genconf', '--to', to, 'iam']

  expect(await dcosctl(...extract)).toMatchObject({ exit: 10, stdout: expect.stringContaining('unsigned-backup') })
  expect(existsSync(to)).toBe(false)
  const accepted = await dcosctl(...extract, '--accept', 'unsigned-backup', '--reason', 'ours')
  expect(JSON.parse(accepted.stdout)).toMatchObject({
    backup,
    objects: [{ files: 2 }, { path: join(to, 'iam/iam.sql') }],
  })

  expect(JSON.parse((await dcosctl('show')).stdout).objects).toContainEqual(
    expect.objectContaining({ name: 'etcd/etcd.tar.gz.zst', restoreCommand: `dcosctl restore ${backup} --only etcd` }),
  )
})
