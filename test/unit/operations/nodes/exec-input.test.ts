// The input of `dcosctl node exec`: how the command reads it, and how it reaches nodes over SSH.
// @module-tag slow
import { execFile } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { Readable } from 'node:stream'
import { expect, onTestFinished, test, vi } from 'vitest'
import NodeExec from '../../../../commands/node/exec.ts'
import { withCluster } from '../../../../src/cli/open-cluster.ts'
import { execOnNodes } from '../../../../src/operations/nodes/exec.ts'
import { sha256Hex } from '../../../../src/store/bytes.ts'
import { repository } from '../../../lab/paths.ts'
import { fakeContext } from '../../../utils/fake-world.ts'
import { launcher } from '../../../utils/launcher.ts'
import { scratch } from '../../../utils/scratch.ts'
import { fakeServer } from '../../clients/ssh/fake-server.ts'
import { makeKey } from '../../clients/ssh/keys.ts'
import { reach } from '../../clients/ssh/reach.ts'

vi.mock('../../../../src/cli/open-cluster.ts', { spy: true })

const maxBytes = 16 * 1024 * 1024

async function twoNodes() {
  const folder = scratch()
  const [hostKey, userKey] = await Promise.all([makeKey(folder, 'host'), makeKey(folder, 'user')])
  const server = await fakeServer({ hostKey, accepts: userKey })
  const nodes = ['a1', 'a2'].map(name => ({ name, port: server.port, key: hostKey }))
  const hosts = await reach({ folder, nodes, user: 'core', identities: [userKey.file] })
  onTestFinished(async () => {
    await hosts.close()
    await server.close()
  })
  return (command: string, stdin?: Uint8Array) =>
    execOnNodes({ hosts }, ['a1', 'a2'], { command: [command], runAs: 'login', timeoutSeconds: 60, stdin }, () => {})
}

test.each([0, 5, maxBytes])('%i bytes reach every node unchanged', async size => {
  const input = randomBytes(size)
  const arrived = { exit: 0, stdout: `${sha256Hex(input)}  -\n` }

  expect(await (await twoNodes())('sha256sum', input)).toMatchObject([arrived, arrived])
})

test('a command that leaves its input unread has its own exit code, and the next one gets none of it', async () => {
  const exec = await twoNodes()

  expect(await exec('exit 3', randomBytes(1_000_000))).toMatchObject([{ exit: 3 }, { exit: 3 }])
  expect(await exec('cat')).toMatchObject([{ stdout: '' }, { stdout: '' }])
})

test('the command passes on what it has read', async () => {
  const { ctx } = fakeContext()
  const host = await ctx.hosts.host('a1')
  const run = vi.spyOn(host, 'run').mockResolvedValue({ exit: 0, stdout: '', stderr: '' })
  vi.spyOn(ctx.hosts, 'host').mockResolvedValue(host)
  vi.mocked(withCluster).mockImplementation((_, use) => use(ctx))
  vi.stubGlobal('process', Object.create(process, { stdin: { value: Readable.from([Buffer.from('new')]) } }))
  onTestFinished(() => void vi.unstubAllGlobals())

  await NodeExec.run(['a1', 'a2', '--stdin', '--', 'cat'], repository)

  expect(run.mock.calls.map(([, { stdin }]) => String(stdin))).toEqual(['new', 'new'])
})

/** Runs a script in which `run` is the command. There is no cluster file, so it ends after it has seen to its input. */
function inShell(script: string): Promise<{ readonly stdout: string; readonly stderr: string }> {
  const cwd = scratch()
  writeFileSync(join(cwd, 'input'), 'new\n')
  const env = { PATH: process.env.PATH, HOME: cwd, NO_COLOR: '1', launcher }
  const withRun = `run() { "$launcher" node exec a1 --config none.yaml "$@" -- cat; }; ${script}`
  return new Promise(resolve =>
    execFile('sh', ['-c', withRun], { cwd, env }, (_, stdout, stderr) => resolve({ stdout, stderr })),
  )
}

test.each(['{ run; cat; } <input', 'cat input | { run; cat; }'])(
  'without --stdin, %s warns and leaves the input to the script',
  async script => {
    expect(await inShell(script)).toEqual({ stdout: 'new\n', stderr: expect.stringMatching(/^Warning: .*--stdin/) })
  },
)

test('there is no warning without input', async () => {
  expect((await inShell('run </dev/null')).stderr).not.toContain('--stdin')
})

test.each([
  [`head -c ${maxBytes} /dev/zero | run --stdin`, 'There is no cluster file'],
  [`head -c ${maxBytes + 1} /dev/zero | run --stdin`, '--stdin takes at most 16'],
  ['run --stdin <.', 'it is a folder'],
])('%s says "%s", before any login', async (script, text) => {
  const { stdout, stderr } = await inShell(`${script}; echo $?`)

  expect([stdout, stderr]).toEqual(['2\n', expect.stringContaining(text)])
  expect(stderr).not.toContain('Warning')
})
