// Settings of a scratch ZooKeeper, which serves a backup and changes nothing.

import { createHash, randomBytes, randomInt } from 'node:crypto'
import type { Duplex } from 'node:stream'
import { setTimeout as wait } from 'node:timers/promises'
import { Failed } from '../../../base/errors.ts'
import { Secret } from '../../../base/secret.ts'
import { askSrvr, type ServerState } from '../../../clients/zookeeper/session/four-letter.ts'

/** It may still be reading its files. */
export interface ScratchServer {
  /** @throws Error until the server listens */
  dial(): Promise<Duplex>
  /** The end of its log if it ended by itself. */
  hasEnded(): Promise<string | undefined>
  /** Waits until it has ended. Leaves its files alone. */
  stop(): Promise<void>
}

export interface RunningServer {
  readonly server: ScratchServer
  readonly version: string
  readonly zxid: bigint
}

/** `folder` contains `snapshot` and `transactions`; `zoo.cfg` is added to them. */
export interface StartOrder {
  readonly folder: string
  readonly port: number
  readonly heapMb: number
}

/** Above Linux' ports for outgoing connections (up to 60999) and DC/OS' own (up to 63053). */
export const someFreePort = (): number => randomInt(63_500, 65_500)

export const configName = 'zoo.cfg'
export const logName = 'server.log'

/**
 * Sessions of the backup must not expire while their ephemeral znodes are compared. A server looks
 * for expired ones once per tick (SessionTrackerImpl.roundToInterval); this tick takes 23 days.
 */
const tickMs = 2_000_000_000

export function configText({ folder, port }: StartOrder): string {
  return [
    `dataDir=${folder}/snapshot`,
    `dataLogDir=${folder}/transactions`,
    `clientPort=${port}`,
    'clientPortAddress=127.0.0.1',
    `tickTime=${tickMs}`,
    'minSessionTimeout=1000',
    'maxSessionTimeout=60000',
    'admin.enableServer=false',
    '4lw.commands.whitelist=srvr',
    '',
  ].join('\n')
}

/**
 * Only we may read everything, though any user of the machine can connect. `ps` shows the digest,
 * which doesn't reveal the password (apache/zookeeper DigestAuthenticationProvider).
 */
export const superUser = new Secret(`super:${randomBytes(24).toString('base64url')}`)
const superDigest = `super:${createHash('sha1').update(superUser.reveal()).digest('base64')}`

/** Everything but the class path and the configuration file. */
export function javaOptions({ heapMb }: StartOrder): readonly string[] {
  return [
    ...[`-Xmx${heapMb}m`, '-XX:+UseSerialGC', '-XX:TieredStopAtLevel=1', '-XX:-UsePerfData'],
    '-Dzookeeper.forceSync=no', // nothing here is to outlive the drill
    '-Dzookeeper.preAllocSize=64',
    `-Dzookeeper.DigestAuthenticationProvider.superDigest=${superDigest}`,
    '-Dzookeeper.extendedTypesEnabled=true',
    `-Dznode.container.checkIntervalMs=${tickMs}`, // empty containers and TTL znodes stay
    '-Djute.maxbuffer=67108864',
    '-Dzookeeper.admin.enableServer=false',
    '-Dzookeeper.jmx.log4j.disable=true',
    '-Dorg.slf4j.simpleLogger.defaultLogLevel=warn',
  ]
}

export const mainClass = 'org.apache.zookeeper.server.quorum.QuorumPeerMain'

/** Megabytes. Znodes take about three times their size in a snapshot. */
export const heapFor = (snapshotBytes: number): number => 96 + Math.ceil((3 * snapshotBytes) / (1024 * 1024))

/** Bytes on disk: the files, and the snapshot that a server writes when it starts. */
export const roomFor = (files: { readonly bytes: number; readonly snapshotBytes: number }): number =>
  files.bytes + 2 * files.snapshotBytes + 64 * 1024 * 1024

/** Milliseconds, for a server that reads this many bytes. */
const servesWithin = (bytes: number): number => 60_000 + bytes / 2000

/** @throws Error if it ends or is not ready in time */
export async function untilServing(server: ScratchServer, bytes: number): Promise<RunningServer> {
  const until = performance.now() + servesWithin(bytes)
  for (;;) {
    const answer = await srvrOf(server)
    if (answer) return { server, version: answer.version ?? 'unknown', zxid: answer.zxid }
    const ended = await server.hasEnded()
    if (ended !== undefined) throw new ServerEnded(ended)
    if (performance.now() > until)
      throw new Failed(`the scratch ZooKeeper did not serve within ${Math.round(servesWithin(bytes) / 1000)} s`)
    await wait(100)
  }
}

/** Undefined until it serves. */
const srvrOf = async (server: ScratchServer): Promise<ServerState | undefined> => {
  try {
    return await askSrvr(await server.dial(), 5_000)
  } catch {
    return undefined // that it never serves is said above
  }
}

export class ServerEnded extends Failed {
  override readonly name = 'ServerEnded'
  readonly log: string
  constructor(log: string) {
    super(`the scratch ZooKeeper ended by itself: ${lastError(log)}`)
    this.log = log
  }
  /** Another process had the port. */
  get portWasTaken(): boolean {
    return this.log.includes('Address already in use')
  }
}

/** The line of the log that says why. */
function lastError(log: string): string {
  const lines = log.split('\n').filter(line => line.trim() !== '' && !/^\s+at /.test(line))
  return lines.findLast(line => /exception|error/i.test(line)) ?? lines.at(-1) ?? 'it said nothing'
}
