// Whole backups by a connection string, of three servers under write load, against the servers' own files.
// @module-tag extended
// @module-tag rounds

import { execFile } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import { createReadStream, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { promisify } from 'node:util'
import { describe, expect, onTestFinished, test } from 'vitest'
import { openBatchClient } from '../../../src/clients/zookeeper/batch/client.ts'
import { decompressStream } from '../../../src/store/compress.ts'
import { repository } from '../../lab/paths.ts'
import { hangLimitMs } from '../../utils/hang-limit.ts'
import { notInstalled, unless } from '../../utils/needs.ts'
import { chooseRounds } from '../../utils/sampling.ts'
import { ensembleUnavailable, startEnsemble } from '../clients/zookeeper/ensemble.ts'
import { findDifferencesFromFiles, toLines, WriteLoad } from '../clients/zookeeper/walk/write-load.ts'

const run = promisify(execFile)
const time = '/usr/bin/time'
const writesPerSecond = 400

/** Starts three servers with that many znodes, and returns a function that backs them up under load. */
async function prepare(znodes: number, heapMb: number) {
  const folder = mkdtempSync(join(tmpdir(), 'dcosctl-port-'))
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }))
  // The installed program is the one whose memory counts.
  await run(process.execPath, [join(repository, 'bin/build.ts'), join(folder, 'program')])
  const ensemble = await startEnsemble({ members: 3, tickTime: 4000, maxSessionTimeoutMs: hangLimitMs, heapMb })
  onTestFinished(() => ensemble.stop())
  const writer = await openBatchClient({ endpoints: ensemble.members.toReversed(), timeoutMs: hangLimitMs })
  onTestFinished(() => writer.close())
  const load = new WriteLoad(writer, '/load', znodes, 1)
  await load.fill(() => randomBytes(200))
  const env = { HOME: folder, TMPDIR: folder, PATH: `${dirname(process.execPath)}:${process.env.PATH}` }
  const dcosctl = (...words: string[]) =>
    run(time, ['-f', '%M', '-o', 'peak-kib', 'program/bin/dcosctl', ...words], { cwd: folder, env })
  const servers = ensemble.members.map(({ port }) => `127.0.0.1:${port}`).join(',')
  await dcosctl('init', '--connect', servers, '--name', 'zk', '--store', join(folder, 'store'), '--no-encryption')

  return async () => {
    const stop = load.start(writesPerSecond)
    await dcosctl('backup').catch(async (error: unknown) => Promise.reject(await stop().then(() => error)))
    const rate = await stop()
    const backups = join(folder, 'store/zk')
    const newest =
      readdirSync(backups)
        .filter(name => /^\d/.test(name))
        .sort()
        .at(-1) ?? ''
    const lines = await toLines(decompressStream(createReadStream(join(backups, newest, 'zookeeper/znodes.jsonl.zst'))))
    const { claim, zxid, unchecked } = JSON.parse(lines[0] ?? '')
    const fromFiles = await findDifferencesFromFiles(lines, ensemble.members[2]?.dataDir ?? '')
    // Each member writes this znode when it starts, without a transaction.
    const differences = fromFiles.filter(path => path !== '/zookeeper/config')
    const peakMb = (Number(readFileSync(join(folder, 'peak-kib'), 'utf8')) * 1024) / 1e6
    const result = { claim, zxid, znodes: lines.length - 1, unchecked, differences, rate, peakMb }
    console.info(JSON.stringify(result))
    return result
  }
}

describe('a backup through the client port', unless(ensembleUnavailable ?? notInstalled([time])), () => {
  test(`equals the files at its zxid, at ${writesPerSecond} writes a second`, { tags: ['long'] }, async () => {
    const backUp = await prepare(5000, 256)
    const zxids = new Set<string>()

    for (let round = 1; round <= chooseRounds(3, 20); round++) {
      const taken = await backUp()

      expect(taken).toMatchObject({ claim: 'exact', differences: [] })
      expect(zxids.add(taken.zxid).size).toBe(round)
    }
  })

  test('does so with 500,000 znodes, in at most 300 MB', { tags: ['long', 'endurance'] }, async () => {
    const backUp = await prepare(500_000, 1024)

    const taken = await backUp()

    expect(taken).toMatchObject({ claim: 'exact', differences: [] })
    expect(taken.znodes).toBeGreaterThan(500_000)
    expect(taken.peakMb).toBeLessThanOrEqual(300)
  })
})
