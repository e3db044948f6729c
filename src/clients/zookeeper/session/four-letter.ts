// Sends the four-letter words `srvr` and `mntr` to ZooKeeper.

import type { Duplex } from 'node:stream'
import { Failed } from '../../../base/errors.ts'
import { withTimeLimit } from '../../../base/time-limit.ts'

const longest = 1024 * 1024

const modes = ['leader', 'follower', 'observer', 'standalone', 'read-only'] as const

/** A standalone server also counts as the leader. */
export const leads = (mode: string | undefined): boolean => mode === 'leader' || mode === 'standalone'

export interface ServerState {
  readonly mode: (typeof modes)[number]
  /** The last transaction that the server has applied. */
  readonly zxid: bigint
  /** The server's version, such as `3.4.14`. */
  readonly version: string | undefined
  readonly znodes?: number
}

/** The server is up, but this four-letter word is not in its whitelist. */
export class WordRefused extends Failed {
  override readonly name = 'WordRefused'
}

export class NotServing extends Failed {
  override readonly name = 'NotServing'
}

/**
 * Sends `srvr` and parses the response.
 * @throws NotServing, Error for an unexpected response, or the connection's error
 */
export const askSrvr = async (line: Duplex, milliseconds: number): Promise<ServerState> =>
  parseSrvr(await ask(line, 'srvr', milliseconds))

/** The values that `mntr` reports, keyed by ZooKeeper's names, such as `zk_avg_latency`. */
export type Counters = ReadonlyMap<string, string>

/** Sends `mntr` and parses the response. @throws the same errors as `askSrvr` */
export const askMntr = async (line: Duplex, milliseconds: number): Promise<Counters> =>
  parseMntr(await ask(line, 'mntr', milliseconds))

/**
 * Sends the word, reads the response and destroys the connection. The writing side stays open until then, because some
 * servers close only after everything was read.
 */
async function ask(line: Duplex, word: 'srvr' | 'mntr', milliseconds: number): Promise<string> {
  const { promise, resolve, reject } = Promise.withResolvers<string>()
  const chunks: Buffer[] = []
  let length = 0
  line.on('data', (chunk: Buffer) => {
    chunks.push(chunk)
    length += chunk.length
    if (length > longest) reject(new Failed(`${word}: the answer is longer than ${longest} bytes`))
  })
  const end = () => resolve(Buffer.concat(chunks).toString('utf8'))
  line.on('end', end)
  line.on('close', end)
  line.on('error', reject)
  line.write(word)
  try {
    const late = () => new Failed(`${word}: no whole answer within ${milliseconds} ms (${length} bytes came)`)
    return answered(word, await withTimeLimit(milliseconds, promise, late))
  } finally {
    line.destroy()
  }
}

/** Throws for the error texts of apache/zookeeper `AbstractFourLetterCommand.ZK_NOT_SERVING` and `NopCommand`. */
function answered(word: string, text: string): string {
  if (text.includes('not currently serving requests')) throw new NotServing('ZooKeeper is up but has no quorum')
  if (text.includes('is not in the whitelist'))
    throw new WordRefused(`the server does not answer ${word}: it is not in its whitelist`)
  if (text.trim() === '') throw new Failed(`${word}: the server closed the connection without an answer`)
  return text
}

/** Parses lines that consist of a key, a tab and a value. */
export const parseMntr = (text: string): Counters =>
  new Map(
    text
      .split('\n')
      .flatMap(row => (row.includes('\t') ? [[row.split('\t')[0] ?? '', row.split('\t')[1]?.trim() ?? '']] : [])),
  )

/** @throws Error if the answer is not from ZooKeeper */
export function parseSrvr(text: string): ServerState {
  const field = (name: string) => new RegExp(`^${name}:(.*)$`, 'mi').exec(text)?.[1]?.trim()
  const strange = (what: string) =>
    new Failed(`srvr: no ${what} in the answer, which begins ${JSON.stringify(text.slice(0, 80))}`)
  const zxid = field('Zxid')
  if (zxid === undefined || !/^(0x[0-9a-f]+|-1)$/i.test(zxid)) throw strange('zxid')
  const mode = modes.find(name => name === field('Mode'))
  if (mode === undefined) throw strange('mode')
  const znodes = Number(field('Node count'))
  // Debian's 3.8.0 answers `3.8.0-${mvngit.commit.id}, built on …`.
  return {
    mode,
    zxid: BigInt(zxid),
    version: /^\d+\.\d+\.\d+/.exec(field('Zookeeper version') ?? '')?.[0],
    ...(znodes >= 0 && { znodes }),
  }
}
