// The npm package, packed and installed as people do it, in a scratch folder and without a registry.
// @module-tag heavy

import { execFile } from 'node:child_process'
import { readFileSync, statSync } from 'node:fs'
import { cp, mkdtemp, readFile, realpath, rm, symlink, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { promisify } from 'node:util'
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest'
import { Secret } from '../../../src/base/secret.ts'
import { createS3Store } from '../../../src/store/s3.ts'
import { listFiles, manualFolder } from '../../repo/manual/pages.ts'
import { startS3Double } from '../../utils/s3-double/s3-double.ts'
import { fixture, truth } from '../formats/zookeeper/fixtures.ts'
import { backup, cluster, writeSample } from '../store/sample-backup.ts'
import { helpTexts, wholeHelp } from './help-texts.ts'
import { findLoadedFiles } from './loaded-files.ts'

const root = resolve(import.meta.dirname, '../../..')
const run = promisify(execFile)

let folder = ''
let launcher = ''
let packed: readonly string[] = []

/** Packs a copy, so that nothing is built in the checkout while other tests run in it. */
beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'dcosctl-package-'))
  const copy = join(folder, 'copy')
  const parts = ['bin', 'commands', 'runbooks', 'src', 'package.json', 'README.md', 'LICENSE', 'CHANGELOG.md']
  for (const part of parts) await cp(join(root, part), join(copy, part), { recursive: true })
  await symlink(join(root, 'node_modules'), join(copy, 'node_modules'))
  const { stdout } = await run('npm', ['pack', '--json', '--pack-destination', folder], { cwd: copy })
  const [{ filename, files }] = JSON.parse(stdout)
  packed = files.map(({ path }: { readonly path: string }) => path)
  const prefix = join(folder, 'prefix')
  await run('npm', ['install', '--global', '--offline', '--prefix', prefix, join(folder, filename)], { cwd: folder })
  launcher = join(prefix, 'bin/dcosctl')
})
afterAll(() => rm(folder, { recursive: true, force: true }))

test('it holds what was built and what people read, nothing of the development', () => {
  const top = new Set(packed.map(path => path.split('/')[0]))
  expect([...top].toSorted()).toEqual(['CHANGELOG.md', 'LICENSE', 'README.md', 'dist', 'package.json', 'runbooks'])
  expect(packed.filter(path => /\.(ts|map)$/.test(path))).toEqual([])
})

test('it holds the whole manual', () => {
  expect(packed).toEqual(
    expect.arrayContaining([...listFiles(manualFolder, '.md'), ...listFiles(manualFolder, '.svg')]),
  )
})

test('it takes less than 60 MB', async () => {
  const { stdout } = await run('du', ['-sm', join(folder, 'prefix')])
  expect(Number.parseInt(stdout, 10)).toBeLessThan(60)
})

// That every command loads is seen by the build itself, for its manifest.
test('the help of every command is that of the sources', async () => {
  expect(wholeHelp(await helpTexts(launcher))).toBe(await readFile(join(root, 'test/fixtures/golden/help.txt'), 'utf8'))
})

/** Of a cluster whose store is an S3 server on this machine, with one backup in it. */
async function clusterFile(): Promise<{ readonly file: string; readonly env: NodeJS.ProcessEnv }> {
  const { endpoint, accessKey, secretKey, stop } = await startS3Double()
  onTestFinished(stop)
  const s3 = { bucket: 'backups', endpoint, pathStyle: true }
  const credentials = { accessKeyId: accessKey, secretAccessKey: new Secret(secretKey) }
  await writeSample(await createS3Store({ ...s3, prefix: '', region: 'us-east-1', credentials }, () => new Date()))
  const file = join(folder, 'dcosctl.yaml')
  const content = {
    cluster,
    masters: [{ name: 'm1', address: '10.0.0.1' }],
    ssh: {},
    store: { s3 },
    encryption: 'none',
  }
  await writeFile(file, JSON.stringify(content))
  return { file, env: { ...process.env, AWS_ACCESS_KEY_ID: accessKey, AWS_SECRET_ACCESS_KEY: secretKey } }
}

test('it lists the backups of a store', async () => {
  const { file, env } = await clusterFile()
  const { stdout } = await run(launcher, ['backup', 'list', '--config', file], { env })
  expect(stdout).toContain(backup)
})

// `npm run bench -- start` has the milliseconds.
test('a start loads a few bundled files, and a question to the store not the whole program', async () => {
  const { file, env } = await clusterFile()
  const installed = join(await realpath(launcher), '../run.js')
  const megabytes = (files: readonly string[]) => files.reduce((sum, path) => sum + statSync(path).size, 0) / 1e6

  const help = await findLoadedFiles([installed, '--help'], env)
  const list = await findLoadedFiles([installed, 'backup', 'list', '--config', file], env)

  expect(help.length).toBeLessThan(10)
  expect(megabytes(help)).toBeLessThan(1)
  expect(list.length).toBeLessThan(150)
  expect(megabytes(list)).toBeLessThan(4.5)
})

test('a command without a bucket does not load the AWS SDK', async () => {
  const { file, env } = await clusterFile()
  const local = join(folder, 'local.yaml')
  await writeFile(local, JSON.stringify({ ...JSON.parse(await readFile(file, 'utf8')), store: { directory: folder } }))
  const installed = join(await realpath(launcher), '../run.js')
  const loadsSdk = async (config: string) =>
    (await findLoadedFiles([installed, 'backup', 'list', '--config', config], env)).some(path =>
      readFileSync(path, 'utf8').includes('AmazonS3'),
    )

  expect([await loadsSdk(file), await loadsSdk(local)]).toEqual([true, false])
})

test('it reads the files of a ZooKeeper', async () => {
  const name = '3.4.14-small'
  const { stdout } = await run(launcher, ['inspect', 'zookeeper', fixture(name), '--json'])
  expect(stdout.trimEnd().split('\n').slice(1)).toEqual(truth(`${name}.expected.jsonl.gz`).znodes)
})
