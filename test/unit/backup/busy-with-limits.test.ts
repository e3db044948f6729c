// Whole backups by a connection string, of a busy server that limits a multiRead, against the writing client's record.
// @module-tag heavy

import { createReadStream, mkdtempSync, readdirSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { describe, expect, onTestFinished, test } from 'vitest'
import { type BatchClient, openBatchClient } from '../../../src/clients/zookeeper/batch/client.ts'
import { decompressStream } from '../../../src/store/compress.ts'
import { newestRelease, type Release } from '../../lab/zookeeper-releases.ts'
import { hangLimitMs } from '../../utils/hang-limit.ts'
import { unless } from '../../utils/needs.ts'
import { extendedUnless } from '../../utils/sampling.ts'
import { commandsIn } from '../cli/commands-in-folder.ts'
import { ensembleUnavailable, startEnsemble } from '../clients/zookeeper/ensemble.ts'
import { getClassPath } from '../clients/zookeeper/releases.ts'
import { toCreate, toLines, toMulti, toSet, write } from '../clients/zookeeper/walk/write-load.ts'

interface Load {
  readonly release: Release
  readonly znodeCount: number
  /** Each of them is written once a second. */
  readonly busyCount: number
  readonly settings?: readonly string[]
}

interface RecordedWrite {
  readonly path: string
  readonly data: string
  readonly zxid: bigint
}

const znodesPerFolder = 1000
const folderOf = (index: number): string => `/folder-${Math.floor(index / znodesPerFolder)}`
const pathOf = (index: number): string => `${folderOf(index)}/znode-${index}`

/** Writes to a server, and records the zxid of each write. */
class RecordingWriter {
  readonly #client: BatchClient
  readonly #writes: RecordedWrite[] = []

  constructor(client: BatchClient) {
    this.#client = client
  }

  async fill(znodeCount: number): Promise<void> {
    const data = 'x'.repeat(200)
    for (let first = 0; first < znodeCount; first += znodesPerFolder) {
      const paths = [folderOf(first), ...Array.from({ length: znodesPerFolder }, (_, at) => pathOf(first + at))]
      await write(this.#client, toMulti(paths.map(path => toCreate(path, data))))
      for (const path of paths) this.#writes.push({ path, data, zxid: this.#client.zxid })
    }
  }

  /** Sets the first znodes in turn, each in a transaction of its own, until the signal. Returns the writes a second. */
  async keepWriting(busyCount: number, signal: AbortSignal): Promise<number> {
    const startMs = performance.now()
    const getSeconds = () => (performance.now() - startMs) / 1000
    let sentCount = 0
    while (!signal.aborted) {
      const dueCount = Math.min(Math.floor(getSeconds() * busyCount) - sentCount, busyCount)
      const numbers = Array.from({ length: dueCount }, () => sentCount++)
      await Promise.all([pause(1), ...numbers.map(number => this.#set(pathOf(number % busyCount), String(number)))])
    }
    return sentCount / getSeconds()
  }

  getDataAt(zxid: bigint): ReadonlyMap<string, string> {
    return new Map(this.#writes.filter(each => each.zxid <= zxid).map(({ path, data }) => [path, data]))
  }

  async #set(path: string, data: string): Promise<void> {
    const [type, writeBody] = toSet(path, data)
    const answer = await this.#client.call(type, `set ${path}`, writeBody)
    // The answer is a stat, whose second field is the zxid of this write.
    answer.long()
    this.#writes.push({ path, data, zxid: answer.long() })
  }
}

async function readOnlyBackup(clusterFolder: string) {
  const [backup = ''] = readdirSync(clusterFolder).filter(name => /^\d/.test(name))
  const file = join(clusterFolder, backup, 'zookeeper/znodes.jsonl.zst')
  const [firstLine = '', ...lines] = await toLines(decompressStream(createReadStream(file)))
  const header: { claim: string; zxid: string; changed?: string[] } = JSON.parse(firstLine)
  const znodes = lines.map((line): { path: string; dataBase64: string } => JSON.parse(line))
  const ours = znodes.filter(({ path }) => path.startsWith('/folder-'))
  return { header, dataByPath: new Map(ours.map(({ path, dataBase64 }) => [path, atob(dataBase64)])) }
}

async function backUpUnderLoad({ release, znodeCount, busyCount, settings = [] }: Load) {
  const folder = mkdtempSync(join(tmpdir(), 'dcosctl-limits-'))
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }))
  const server = { settings, classPath: await getClassPath(release), heapMb: 256 }
  const ensemble = await startEnsemble({ members: 1, tickTime: 2000, maxSessionTimeoutMs: hangLimitMs, ...server })
  onTestFinished(() => ensemble.stop())
  const client = await openBatchClient({ endpoints: ensemble.members, timeoutMs: hangLimitMs })
  onTestFinished(() => client.close())

  const writer = new RecordingWriter(client)
  await writer.fill(znodeCount)
  const { dcosctl, expectRun } = commandsIn(() => folder)
  await expectRun(
    `init --connect 127.0.0.1:${ensemble.members[0]?.port} --name zk --store ${folder}/store --no-encryption`,
    0,
  )

  const stop = new AbortController()
  const [{ exit, said }, writesPerSecond] = await Promise.all([
    dcosctl('backup').finally(() => stop.abort()),
    writer.keepWriting(busyCount, stop.signal),
  ])
  expect(exit, said).toBe(0)

  const { header, dataByPath } = await readOnlyBackup(join(folder, 'store/zk'))
  const recorded = writer.getDataAt(BigInt(header.zxid))
  const unproven = new Set(header.changed)
  const provenPaths = [...new Set([...recorded.keys(), ...dataByPath.keys()]).difference(unproven)]
  const wrongPaths = provenPaths.filter(path => dataByPath.get(path) !== recorded.get(path))
  expect(wrongPaths).toEqual([])
  expect(unproven.size).toBeLessThanOrEqual(busyCount)
  expect(said.includes(`Unproven: ${unproven.size} znode`), said).toBe(header.claim !== 'exact')
  return { claim: header.claim, unprovenCount: unproven.size, writesPerSecond }
}

describe('a backup through the API of a busy server', unless(ensembleUnavailable), () => {
  test('is exact if the server takes fewer znodes at once than dcosctl asks for', async () => {
    const load = { release: newestRelease, znodeCount: 2000, busyCount: 40, settings: ['multiRead.maxOps=50'] } as const

    expect(await backUpUnderLoad(load)).toMatchObject({ claim: 'exact' })
  })

  const fullSize = { release: '3.9.7', znodeCount: 50_000 } as const
  const extended = { ...extendedUnless(false), timeout: 20 * 60_000 }

  test('is exact with 50,000 znodes, of which 900 change every second', extended, async () => {
    const result = await backUpUnderLoad({ ...fullSize, busyCount: 900 })

    console.info(JSON.stringify(result))
    expect(result).toMatchObject({ claim: 'exact' })
  })

  test.for([
    { busyCount: 3000, settings: [] },
    { busyCount: 900, settings: ['multiRead.maxOps=100'] },
    { busyCount: 3000, settings: ['multiRead.maxOps=100'] },
  ])(
    'equals the record in all that is not unproven, with $busyCount busy znodes and $settings',
    extended,
    async load => {
      console.info(JSON.stringify(await backUpUnderLoad({ ...fullSize, ...load })))
    },
  )
})
