// dcosctl as a container starts it: as process 1, and under a uid that has no account.
// @module-tag slow
import { spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { readFileSync, writeFileSync } from 'node:fs'
import { type AddressInfo, createServer } from 'node:net'
import { join } from 'node:path'
import { describe, expect, onTestFinished, test } from 'vitest'
import { stringify } from 'yaml'
import { exitCodes } from '../../../src/base/errors.ts'
import { launcher } from '../../utils/launcher.ts'
import { scratch } from '../../utils/scratch.ts'

/** Stands in for namespaces, which the container of a test may not allow. */
function preload(code: string): string {
  const file = join(scratch(), 'preload.cjs')
  writeFileSync(file, code)
  return `--require=${file}`
}

test('it starts without an account and without SHELL', () => {
  const NODE_OPTIONS = preload(
    "require('node:os').userInfo = () => { throw new Error('uv_os_get_passwd returned ENOENT') }",
  )
  const env = { PATH: process.env.PATH, HOME: scratch(), NODE_OPTIONS }

  expect(spawnSync(launcher, ['--version'], { env, encoding: 'utf8' })).toMatchObject({ status: 0, stderr: '' })
})

const unshare = ['--user', '--map-root-user', '--pid', '--kill-child']
const hasNamespaces = spawnSync('unshare', [...unshare, 'true']).status === 0

describe(`as ${hasNamespaces ? '' : 'a simulated '}process 1`, () => {
  /** Returns the exit code. The bucket and ZooKeeper never answer. */
  async function signalAtFirstRequest(signal: NodeJS.Signals, args: readonly string[]): Promise<unknown> {
    const bucket = createServer(socket => socket.on('error', () => {})).listen(0, '127.0.0.1')
    await once(bucket, 'listening')
    onTestFinished(() => void bucket.close())
    const address = `127.0.0.1:${(bucket.address() as AddressInfo).port}`
    const home = scratch()
    const file = {
      kind: 'zookeeper',
      cluster: { name: 'solr', id: '5d0c4a52-6f0e-4a59-9b7e-2f1f6f3c8a11' },
      connect: address,
      store: { s3: { bucket: 'backups', region: 'us-east-1', endpoint: `http://${address}` } },
      encryption: 'none',
    }
    writeFileSync(join(home, 'dcosctl.yaml'), stringify(file))
    const aws = { AWS_EC2_METADATA_DISABLED: 'true', AWS_ACCESS_KEY_ID: 'a', AWS_SECRET_ACCESS_KEY: 'b' }
    const simulation = { NODE_OPTIONS: preload("Object.defineProperty(process, 'pid', { value: 1 })") }
    const env = { PATH: process.env.PATH, HOME: home, ...aws, ...(!hasNamespaces && simulation) }
    const [program = '', ...words] = [...(hasNamespaces ? ['unshare', ...unshare] : []), launcher, ...args]
    const child = spawn(program, words, { cwd: home, env, stdio: 'ignore' })
    onTestFinished(() => void child.kill('SIGKILL'))

    await once(bucket, 'connection')
    const pid = hasNamespaces ? readFileSync(`/proc/${child.pid}/task/${child.pid}/children`, 'utf8') : child.pid
    process.kill(Number(pid), signal)
    return (await once(child, 'exit'))[0]
  }

  test.each([
    ['SIGTERM', 143],
    ['SIGINT', 130],
  ] as const)('%s ends a restore that still plans', async (signal, exit) => {
    const restore = ['restore', 'latest', '--only', 'path:/a', '--confirm', 'solr']

    expect(await signalAtFirstRequest(signal, restore)).toBe(exit)
  })

  test('a command that handles the signal itself still does', async () => {
    expect(await signalAtFirstRequest('SIGTERM', ['backup'])).toBe(exitCodes.INTERRUPTED.exit)
  })
})
