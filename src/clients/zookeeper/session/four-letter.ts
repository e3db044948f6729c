// Sends the four-letter words `srvr` and `mntr` to ZooKeeper.

import type { Duplex } from 'node:stream'
import { OperationError } from '../../../base/errors.ts'
import { withTimeLimit } from '../../../base/time-limit.ts'

const maxResponseBytes = 1024 * 1024

const modes = ['leader', 'follower', 'observer', 'standalone', 'read-only'] as const

/** True if the server's mode is `leader` or `standalone`. */
export const isLeaderMode = (mode: string | undefined): boolean => mode === 'leader' || mode === 'standalone'

export interface ZookeeperServerState {
  readonly mode: (typeof modes)[number]
  /** The last transaction that the server has applied. */
  readonly zxid: bigint
  /** The server's version, such as `3.4.14`. */
  readonly version: string | undefined
  /** The version with its commit and the time of its build. */
  readonly build?: string
  readonly znodes?: number
  /** Set for a leader with leaderServes=no, which tells nothing about itself. */
  readonly takesNoClients?: true
}

/** The server is up, but this four-letter word is not in its whitelist. */
export class FourLetterWordRefusedError extends OperationError {
  override readonly name = 'FourLetterWordRefusedError'
}

export class ZookeeperNotServingError extends OperationError {
  override readonly name = 'ZookeeperNotServingError'
}

/**
 * Sends `srvr` and parses the response.
 * @throws ZookeeperNotServingError, Error for an unexpected response, or the connection's error
 */
export const sendSrvrCommand = async (socket: Duplex, timeoutMs: number): Promise<ZookeeperServerState> =>
  parseSrvr(await sendFourLetterWord(socket, 'srvr', timeoutMs))

/** The values that `mntr` reports, keyed by ZooKeeper's names, such as `zk_avg_latency`. */
export type MntrCounters = ReadonlyMap<string, string>

/** Sends `mntr` and parses the response. @throws the same errors as `sendSrvrCommand` */
export const sendMntrCommand = async (socket: Duplex, timeoutMs: number): Promise<MntrCounters> =>
  parseMntr(await sendFourLetterWord(socket, 'mntr', timeoutMs))

/**
 * Sends the word, reads the response and destroys the connection. The writing side stays open until then, because some
 * servers close only after everything was read.
 */
async function sendFourLetterWord(socket: Duplex, word: 'srvr' | 'mntr', timeoutMs: number): Promise<string> {
  const { promise, resolve, reject } = Promise.withResolvers<string>()
  const responseChunks: Buffer[] = []
  let bytesRead = 0
  socket.on('data', (chunk: Buffer) => {
    responseChunks.push(chunk)
    bytesRead += chunk.length
    if (bytesRead > maxResponseBytes)
      reject(new OperationError(`${word}: the answer is longer than ${maxResponseBytes} bytes`))
  })
  const onEnd = () => resolve(Buffer.concat(responseChunks).toString('utf8'))
  socket.on('end', onEnd)
  socket.on('close', onEnd)
  socket.on('error', reject)
  socket.write(word)
  try {
    const onLate = () => new OperationError(`${word}: no whole answer within ${timeoutMs} ms (${bytesRead} bytes came)`)
    return checkResponse(word, await withTimeLimit(timeoutMs, promise, onLate))
  } finally {
    socket.destroy()
  }
}

/** Throws for the error texts of apache/zookeeper `AbstractFourLetterCommand.ZK_NOT_SERVING` and `NopCommand`. */
function checkResponse(command: string, response: string): string {
  if (response.includes('not currently serving requests'))
    throw new ZookeeperNotServingError('ZooKeeper is up but has no quorum')
  if (response.includes('is not in the whitelist'))
    throw new FourLetterWordRefusedError(`the server does not answer ${command}: it is not in its whitelist`)
  if (response.trim() === '') throw new OperationError(`${command}: the server closed the connection without an answer`)
  return response
}

/** Parses lines that consist of a key, a tab and a value. */
export const parseMntr = (mntrResponse: string): MntrCounters =>
  new Map(
    mntrResponse
      .split('\n')
      .flatMap(line => (line.includes('\t') ? [[line.split('\t')[0] ?? '', line.split('\t')[1]?.trim() ?? '']] : [])),
  )

/**
 * Parses ZooKeeper's response to `srvr`.
 * @throws Error if the answer is not from ZooKeeper
 */
export function parseSrvr(srvrResponse: string): ZookeeperServerState {
  const readSrvrField = (fieldName: string) => new RegExp(`^${fieldName}:(.*)$`, 'mi').exec(srvrResponse)?.[1]?.trim()
  const buildMissingError = (fieldName: string) =>
    new OperationError(`srvr: no ${fieldName} in the answer, which begins ${JSON.stringify(srvrResponse.slice(0, 80))}`)
  const zxidText = readSrvrField('Zxid')
  if (zxidText === undefined || !/^(0x[0-9a-f]+|-1)$/i.test(zxidText)) throw buildMissingError('zxid')
  const serverMode = modes.find(knownMode => knownMode === readSrvrField('Mode'))
  if (serverMode === undefined) throw buildMissingError('mode')
  const znodeCount = Number(readSrvrField('Node count'))
  const build = readSrvrField('Zookeeper version')
  // Keep only the numbers of the version: Debian's 3.8.0 answers `3.8.0-${mvngit.commit.id}, built on …`.
  return {
    mode: serverMode,
    zxid: BigInt(zxidText),
    version: /^\d+\.\d+\.\d+/.exec(build ?? '')?.[0],
    ...(build && { build }),
    ...(znodeCount >= 0 && { znodes: znodeCount }),
  }
}
