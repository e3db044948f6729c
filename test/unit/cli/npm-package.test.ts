// The npm package, packed and installed as people do it, in a scratch folder and without a registry. Only the oldest Node is fetched.
// @module-tag heavy

import { execFile } from 'node:child_process'
import { readFileSync, statSync } from 'node:fs'
import { cp, mkdtemp, readFile, realpath, rm, symlink, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { promisify } from 'node:util'
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest'
import { parse } from 'yaml'
import { Secret } from '../../../src/base/secret.ts'
import { createS3Store } from '../../../src/store/s3.ts'
import { listFiles, manualFolder } from '../../repo/manual/pages.ts'
import { unless } from '../../utils/needs.ts'
import { startS3Double } from '../../utils/s3-double/s3-double.ts'
import { scratch } from '../../utils/scratch.ts'
import { ensembleUnavailable, startEnsemble } from '../clients/zookeeper/ensemble.ts'
import { connectAsApplication } from '../clients/zookeeper/plain-client.ts'
import { fixture, truth } from '../formats/zookeeper/fixtures.ts'
import { backup, cluster, writeSample } from '../store/sample-backup.ts'
import { commandsIn } from './commands-in-folder.ts'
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

test('its SBOM has every library whose licence it holds, in the version of the lock file', async () => {
  const read = async (name: string) => readFile(join(await realpath(launcher), '../..', name), 'utf8')
  const { bomFormat, components } = JSON.parse(await read('sbom.cdx.json'))
  const { packages } = JSON.parse(await readFile(join(root, 'package-lock.json'), 'utf8'))
  const licensed = (await read('THIRD-PARTY-LICENCES.txt')).match(/^[@a-z][\w./-]* \d+\.\d+\.\d+$/gm)

  expect(bomFormat).toBe('CycloneDX')
  expect(new Set(components.map(({ name, version }: Record<string, string>) => `${name} ${version}`))).toEqual(
    new Set(licensed),
  )
  expect(components.map(({ purl }: Record<string, string>) => purl)).toEqual(
    expect.arrayContaining([
      `pkg:npm/ssh2@${packages['node_modules/ssh2'].version}`,
      `pkg:npm/%40aws-sdk/client-s3@${packages['node_modules/@aws-sdk/client-s3'].version}`,
    ]),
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

/** Returns a PATH that begins with the oldest Node that `engines` allows. */
async function installOldestNode(): Promise<{ readonly PATH: string; readonly version: string }> {
  const { engines } = JSON.parse(await readFile(join(root, 'package.json'), 'utf8'))
  const version = `${engines.node.replace('>=', '')}.0`
  const { stdout } = await run(
    'npm',
    ['pack', '--silent', '--prefer-offline', `node-linux-${process.arch}@${version}`],
    { cwd: folder },
  )
  await run('tar', ['-xzf', stdout.trim(), 'package/bin/node'], { cwd: folder })
  return { PATH: `${join(folder, 'package/bin')}:${process.env.PATH}`, version }
}

test(
  'on the oldest Node, it backs up a ZooKeeper to S3, encrypted, and restores a znode',
  unless(ensembleUnavailable),
  async () => {
    const { PATH, version } = await installOldestNode()
    const ensemble = await startEnsemble({ members: 1, tickTime: 2000 })
    onTestFinished(() => ensemble.stop())
    const app = await connectAsApplication(ensemble.members)
    onTestFinished(() => app.close())
    const { endpoint, accessKey, secretKey, stop } = await startS3Double()
    onTestFinished(stop)
    const env = {
      PATH,
      AWS_ACCESS_KEY_ID: accessKey,
      AWS_SECRET_ACCESS_KEY: secretKey,
      AWS_EC2_METADATA_DISABLED: 'true',
    }
    const home = scratch()
    const { expectRun } = commandsIn(() => home, launcher)
    await app.create('/books', 'first')

    await expectRun('--version', 0, `node-v${version}`, env)
    await expectRun(
      `init --connect 127.0.0.1:${ensemble.members[0]?.port} --name old --store backups --new-age-key age.key`,
      0,
      '',
      env,
    )
    const file = parse(await readFile(join(home, 'dcosctl.yaml'), 'utf8'))
    const s3 = { bucket: 'backups', region: 'us-east-1', endpoint, pathStyle: true }
    await writeFile(join(home, 'dcosctl.yaml'), JSON.stringify({ ...file, store: { s3 } }))
    await expectRun('backup', 0, '', env)
    await app.delete('/books')
    await expectRun('backup verify --open --age-identity age.key', 0, 'intact', env)
    await expectRun('restore latest --only path:/books --age-identity age.key --confirm old', 0, '', env)

    expect(await app.get('/books')).toBe('first')
  },
)
