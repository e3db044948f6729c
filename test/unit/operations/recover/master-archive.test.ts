// Which files of `nodes/NAME.tar` a recovery puts back, and what it learns about the installation.
import { expect, test } from 'vitest'
import { parseInstalledDcos } from '../../../../src/cluster/dcos/installed-dcos.ts'
import { hashPackageIds } from '../../../../src/cluster/dcos/upgrade-script.ts'
import { readMasterArchive } from '../../../../src/operations/recover/restore-master-files.ts'
import { bytesToStream } from '../../../../src/store/bytes.ts'
import fc from '../../../utils/fast-check.ts'
import { archiveOf, type Entry } from '../../backup/extract/archive.ts'

const read = async (...entries: Entry[]) =>
  readMasterArchive(bytesToStream(await archiveOf(...entries.map(entry => ({ mode: 0o644, ...entry })))))

const pki = './var/lib/dcos/pki'

test('only plain files on the list are taken, without special modes', async () => {
  const { files, skipped } = await read(
    { name: `${pki}/tls/a.key`, mode: 0o4777 },
    { name: 'var/lib/dcos/marathon/environment' },
    { name: './etc/cron.d/evil' },
    { name: './etc/mesosphere/roles/slave' },
    { name: `${pki}-other/a` },
    { name: `${pki}/../../../../etc/cron.d/evil` },
    { name: `${pki}/link`, type: 'symlink', linkname: '/etc/shadow' },
  )

  expect(files.map(({ path, mode }) => [path, mode.toString(8)])).toEqual([
    ['var/lib/dcos/pki/tls/a.key', '755'],
    ['var/lib/dcos/marathon/environment', '644'],
  ])
  expect(skipped).toHaveLength(2)
})

test('a file that only its folder protected stays closed to others', async () => {
  const { files } = await read({ name: `${pki}/`, type: 'directory', mode: 0o700 }, { name: `${pki}/a.key` })

  expect(files[0]?.mode).toBe(0o640)
})

test('too many files are refused', async () => {
  await expect(read(...Array.from({ length: 1002 }, (_, at) => ({ name: `${pki}/${at}` })))).rejects.toThrow(
    'more than 1000',
  )
})

test('no name leads out of the listed folders', () =>
  fc.assert(
    fc.property(
      fc.array(fc.oneof(fc.constantFrom('..', '.', '', 'a'), fc.string({ maxLength: 4 })), { maxLength: 6 }),
      async names => {
        for (const { path } of (await read({ name: [pki, ...names, 'file'].join('/') })).files)
          expect(new URL(path, 'file:///').pathname).toBe(`/${path}`)
      },
    ),
  ))

test('the version, the packages and the bootstrap host are read as the installer writes them', async () => {
  const config = {
    bootstrap_url: 'http://b',
    cluster_packages: '["b--2", "a--1"]',
    resolvers: '["10.0.0.2:53", "10.0.0.3:5353"]',
  }
  const version = {
    name: './opt/mesosphere/etc/dcos-version.json',
    text: '{"version": "2.1.1", "dcos-image-commit": "abc"}',
  }
  const configFile = (text: string) => ({ name: './opt/mesosphere/etc/expanded.config.json', text })

  expect(parseInstalledDcos((await read(version, configFile(JSON.stringify(config)))).facts)).toEqual({
    version: '2.1.1',
    commit: 'abc',
    packages: hashPackageIds(['a--1', 'b--2']),
    bootstrapUrl: 'http://b',
    resolvers: ['10.0.0.2'],
  })
  expect(parseInstalledDcos((await read(version, configFile('{'))).facts)).toMatchObject({
    version: '2.1.1',
    packages: undefined,
  })
  expect(parseInstalledDcos((await read(configFile('{}'))).facts)).toBeUndefined()
})
