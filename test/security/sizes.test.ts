// Nothing from outside decides how much memory or time is used: streams stay streams, and what is held has a limit.
// @module-tag heavy

import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { Readable } from 'node:stream'
import { Script } from 'node:vm'
import { pack } from 'tar-stream'
import { expect, onTestFinished, test, vi } from 'vitest'
import { summarizeNodeFilesArchive } from '../../src/backup/objects/node-files.ts'
import { decodeAndValidateBackupObject } from '../../src/backup/objects/open-and-decode.ts'
import { errorMessage, refusedError } from '../../src/base/errors.ts'
import type { AgentCapacity } from '../../src/clients/mesos/agent-offers.ts'
import { formatOutputTail } from '../../src/clients/ssh/errors.ts'
import { createScriptOutputParser } from '../../src/clients/ssh/framing.ts'
import { followNodeStep } from '../../src/clients/ssh/node-step.ts'
import { parseSrvr } from '../../src/clients/zookeeper/session/four-letter.ts'
import { parseZnodeApiDump } from '../../src/clients/zookeeper/walk/read-znodes.ts'
import { loadClusterFile, parseClusterFile } from '../../src/cluster/config/load.ts'
import { parseDefinitions } from '../../src/operations/apps/files.ts'
import { matchRegexWithTimeout } from '../../src/operations/apps/lint/constraints.ts'
import { noLintExceptions } from '../../src/operations/apps/lint/exceptions.ts'
import { lintDefinitions } from '../../src/operations/apps/lint/lint.ts'
import { compressStream } from '../../src/store/compress.ts'
import { createDirectoryStore } from '../../src/store/directory.ts'
import { readBackupObject } from '../../src/store/open-object.ts'
import { recordedSettings } from '../unit/clients/marathon/recordings.ts'
import { contentOf } from '../unit/store/content-of.ts'
import { countWork } from '../utils/count-work.ts'
import { fakeContext } from '../utils/fake-world.ts'
import { hangLimitMs, runWithinHangLimit } from '../utils/hang-limit.ts'
import { scratch } from '../utils/scratch.ts'

const MiB = 1024 * 1024
const level = 'decoded'

/** So many MiB, each in memory of its own; `given` counts those that somebody took. */
function mebibytes(count: number) {
  const seen = { given: 0 }
  async function* stream(): AsyncGenerator<Buffer> {
    for (; seen.given < count; seen.given++) yield Buffer.alloc(MiB, 'a')
  }
  return { seen, stream }
}

test('a huge file below /etc/mesosphere passes by and is not held', async () => {
  const size = 768
  const archive = pack()
  archive.entry({ name: './var/lib/dcos/cluster-id' }, 'an-id\n')
  const huge = archive.entry({ name: './etc/mesosphere/huge', size: size * MiB }, error => {
    if (!error) archive.finalize()
  })
  Readable.from(mebibytes(size).stream()).pipe(huge)
  const before = process.memoryUsage().arrayBuffers
  let most = 0
  async function* watched() {
    for await (const chunk of archive) {
      most = Math.max(most, process.memoryUsage().arrayBuffers - before)
      yield chunk
    }
  }

  expect(await summarizeNodeFilesArchive(Readable.from(watched()))).toEqual({
    files: 2,
    clusterId: 'an-id',
    unreadable: [],
  })

  expect(most / MiB).toBeLessThan(size / 2)
})

test('an object that decompresses to 2 GiB is given up long before', async () => {
  const { seen, stream } = mebibytes(2048)
  const object = {
    name: 'mesos/state.json.zst',
    bytes: 65_536,
    sha256: '',
    plainBytes: 2048 * MiB,
    plainSha256: '',
    level,
  } as const

  await expect(
    decodeAndValidateBackupObject({ ...object, content: contentOf('mesos-state') }, stream()),
  ).rejects.toThrow('longer than')

  expect(seen.given).toBeLessThan(300)
})

test('no object gives more bytes than its manifest says', async () => {
  const store = createDirectoryStore(scratch())
  await store.put('orchard/b/zookeeper/files.tar.zst', compressStream(mebibytes(64).stream()))
  const object = {
    name: 'zookeeper/files.tar.zst',
    bytes: 1,
    sha256: '',
    plainBytes: 2 * MiB,
    plainSha256: '',
    level,
  } as const
  let bytes = 0
  const read = async () => {
    const place = { store, cluster: 'orchard', backup: 'b' }
    for await (const chunk of readBackupObject(place, { ...object, content: contentOf('zookeeper-files') }, undefined))
      bytes += chunk.byteLength
  }

  await expect(read()).rejects.toThrow(`more than the ${2 * MiB} plain bytes`)
  expect(bytes).toBeLessThanOrEqual(2 * MiB)
})

test('a line of znodes without an end is damage, not memory', async () => {
  const { seen, stream } = mebibytes(1024)

  await expect(parseZnodeApiDump(stream(), () => {})).rejects.toThrow('a line is longer than')
  expect(seen.given).toBeLessThan(200)
})

test('a node that begins the mark of an exit and never ends it has its words passed on', () => {
  const out = createScriptOutputParser('token', true)
  out.extractOutput(Buffer.from('\ntoken ready\n'))

  expect(out.extractOutput(Buffer.from(`\ntoken exit ${'0'.repeat(1000)}`)).length).toBeGreaterThan(1000)
})

test('the output of a step that has no line ends is said in parts', async () => {
  const { host } = fakeContext().node('m1')
  const piece = Buffer.alloc(48 * 1024, 'a').toString('base64')
  const running = 'boot=b\nActiveState=active\nSubState=running\nstarted=b none 5 1\n'
  let asked = 0
  const run = async () => {
    const state = asked++ < 100 ? running : 'exit=0\n'
    return { exit: 0, stdout: `${state}end=look\n${state === running ? piece : ''}`, stderr: '' }
  }
  const said: number[] = []

  const step = { run: 'r', part: 'masters/m1/upgrade' }
  await followNodeStep(async () => ({ ...host, run }), step, {
    onLine: line => said.push(line.length),
    giveUpAfterMs: 1000,
  })

  expect(said.reduce((sum, length) => sum + length, 0)).toBe(100 * 48 * 1024)
  expect(Math.max(...said)).toBeLessThan(MiB / 10)
})

/** An expression that tries each start among these takes hours. */
const blanks = ' '.repeat(8 * MiB)

test.each<[what: string, read: () => unknown]>([
  ['an error', () => errorMessage(new Error(`a${blanks}b`))],
  ['an ending', () => refusedError(`a${blanks}b`)],
  ['an error output', () => formatOutputTail(`a${blanks}b`)],
  ["ZooKeeper's answer", () => parseSrvr(`Zookeeper version: 3.4.14${blanks}b\nZxid: 0x1\nMode: leader\n`)],
])('megabytes of blanks in %s stop nobody', (_, read) => {
  expect(() => runWithinHangLimit(read)).not.toThrow()
})

test.each<[what: string, apps: readonly object[]]>([
  ['patterns', [...'bcdefghijk'].map(end => ({ constraints: [['hostname', 'LIKE', `(a|a)*${end}`]] }))],
  ['a command', [{ healthChecks: [{ protocol: 'COMMAND', command: { value: `echo${blanks};` } }] }]],
  ['the name of a field', [{ [`x${'y'.repeat(4 * MiB)}`]: 1 }]],
])('%s of an app can’t stop `apps lint`', async (_, apps) => {
  const located = parseDefinitions('apps.json', JSON.stringify(apps.map(app => ({ id: '/a', cmd: 'a', ...app }))))
  const amounts = { cpus: 1, mem: 1, disk: 1, gpus: 1 }
  const agents: readonly AgentCapacity[] = [{ hostname: 'a'.repeat(60), attributes: {}, resources: [['*', amounts]] }]
  if ('problems' in located) throw new Error('this is JSON')
  const cluster = { agents, apps: [], groups: [], settings: { ...recordedSettings, newGroupsEnforceRole: false } }
  // Each pattern runs as a script, with a time limit of its own.
  const patterns = vi.spyOn(Script.prototype, 'runInContext')
  onTestFinished(() => patterns.mockRestore())

  const { result, steps } = await countWork(() =>
    runWithinHangLimit(() => lintDefinitions({ file: 'apps.json', ...located }, noLintExceptions, cluster)),
  )

  expect(result.workloads).toBe(apps.length)
  expect(steps).toBeLessThan(1_000_000)
  expect(patterns.mock.calls.filter(([, options]) => options?.timeout !== hangLimitMs).length).toBeLessThanOrEqual(5)
})

test("an app's pattern is matched with a time limit", () => {
  const runs = vi.spyOn(Script.prototype, 'runInContext')
  onTestFinished(() => runs.mockRestore())

  expect(matchRegexWithTimeout(/^a/, ['a1', 'm1'], [])).toEqual(new Set(['a1']))

  expect(runs.mock.calls.map(([, options]) => options?.timeout)).toEqual([expect.any(Number)])
})

test('a file of millions of comments is read like any other', () => {
  expect(parseDefinitions('a.json', `${'#\n'.repeat(8_000_000)}[]`)).toMatchObject({ value: [] })
})

test('a cluster file that is larger than any, or that aliases blow up, is a mistake of the file', async () => {
  const path = join(scratch(), 'dcosctl.yaml')
  await writeFile(path, '#'.repeat(17 * MiB))
  const bomb = ['a: &a [x, x, x, x, x, x, x, x, x]']
  for (const [name, last] of ['ba', 'cb', 'dc', 'ed', 'fe', 'gf', 'hg'])
    bomb.push(`${name}: &${name} [${Array.from({ length: 9 }, () => `*${last}`).join(', ')}]`)

  await expect(loadClusterFile([{ path, isFound: true }])).rejects.toThrow('it is larger than 16.0 MiB')
  expect(parseClusterFile(bomb.join('\n'))).toMatchObject({ findings: [{ message: expect.stringContaining('alias') }] })
})
