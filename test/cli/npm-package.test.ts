// The npm package, packed and installed as people do it, in a scratch folder and without a registry.
// @module-tag slow
import { execFile } from 'node:child_process'
import { cp, mkdtemp, readFile, realpath, rm, symlink, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { promisify } from 'node:util'
import { afterAll, beforeAll, expect, onTestFinished, test, vi } from 'vitest'
import { Secret } from '../../src/base/secret.ts'
import { s3Store } from '../../src/store/s3.ts'
import { fixture, truth } from '../formats/zookeeper/fixtures.ts'
import { startS3Double } from '../store/s3-double/s3-double.ts'
import { backup, cluster, writeSample } from '../store/sample-backup.ts'
import { helpTexts, wholeHelp } from './help-texts.ts'
import { leastCpu } from './least-cpu.ts'

const root = resolve(import.meta.dirname, '../..')
const run = promisify(execFile)

// Each start of a process may take seconds on a busy machine.
vi.setConfig({ testTimeout: 300_000 })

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
}, 300_000)
afterAll(() => rm(folder, { recursive: true, force: true }))

test('it holds what was built and what people read, nothing of the development', () => {
  const top = new Set(packed.map(path => path.split('/')[0]))
  expect([...top].toSorted()).toEqual(['CHANGELOG.md', 'LICENSE', 'README.md', 'dist', 'package.json', 'runbooks'])
  expect(packed.filter(path => /\.(ts|map)$/.test(path))).toEqual([])
})

test('it takes less than 60 MB', async () => {
  const { stdout } = await run('du', ['-sm', join(folder, 'prefix')])
  expect(Number.parseInt(stdout, 10)).toBeLessThan(60)
})

// That every command loads is seen by the build itself, for its manifest.
test('the help of every command is that of the sources', async () => {
  expect(wholeHelp(await helpTexts(launcher))).toBe(await readFile(join(root, 'test/golden/help.txt'), 'utf8'))
})

/** Of a cluster whose store is an S3 server on this machine, with one backup in it. */
async function clusterFile(): Promise<{ readonly file: string; readonly env: NodeJS.ProcessEnv }> {
  const { endpoint, accessKey, secretKey, stop } = await startS3Double()
  onTestFinished(stop)
  const s3 = { bucket: 'backups', endpoint, pathStyle: true }
  const credentials = { accessKeyId: accessKey, secretAccessKey: new Secret(secretKey) }
  await writeSample(await s3Store({ ...s3, prefix: '', region: 'us-east-1', credentials }, () => new Date()))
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

// A machine that is busy makes everything slower, the sources too: they take twice as long.
test('a start costs at most 120 ms of CPU more than an empty script, a question to the store 400 ms in all', async () => {
  const { file, env } = await clusterFile()
  const sources = join(root, 'bin/run.js')
  const installed = join(await realpath(launcher), '../run.js')
  const list = ['backup', 'list', '--config', file]
  const cpu = await leastCpu(
    {
      empty: ['--eval', ''],
      help: [installed, '--help'],
      helpOfSources: [sources, '--help'],
      list: [installed, ...list],
      listOfSources: [sources, ...list],
    },
    env,
  )
  expect(cpu('help') - cpu('empty')).toBeLessThanOrEqual(Math.max(120, 0.7 * (cpu('helpOfSources') - cpu('empty'))))
  expect(cpu('list')).toBeLessThanOrEqual(Math.max(400, 0.7 * cpu('listOfSources')))
})

test('it reads the files of a ZooKeeper', async () => {
  const name = '3.4.14-small'
  const { stdout } = await run(launcher, ['inspect', 'zookeeper', fixture(name), '--json'])
  expect(stdout.trimEnd().split('\n').slice(1)).toEqual(truth(`${name}.expected.jsonl.gz`).znodes)
})
