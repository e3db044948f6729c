// Runs the hot copy script on local folders.

import { type ChildProcess, spawn } from 'node:child_process'
import { mkdirSync, readdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { Readable } from 'node:stream'
import { buffer, text } from 'node:stream/consumers'
import { pipeline } from 'node:stream/promises'
import { setTimeout as pause } from 'node:timers/promises'
import { extract } from 'tar-stream'
import { onTestFinished } from 'vitest'
import type { ReplicatedLogCheckResult } from '../../../../src/formats/replicated-log/archive.ts'
import { buildLogCopyScript } from '../../../../src/formats/replicated-log/hot-copy.ts'
import { hangLimitMs } from '../../../utils/hang-limit.ts'
import { temporaryFolder } from './folders.ts'
import { MesosReplica, openLevel, registry } from './mesos-writer.ts'

/** How the script ends; its last line on stderr says more. */
export const hotCopyExit = {
  whole: 0,
  /** No replicated log there: no master, or one that never ran. */
  noLog: 3,
  /** The log was reopened (the master restarts) during each of five tries. */
  keptMoving: 4,
  /** Disk full, no right to read, time over, …: nothing was changed, the staging folder is gone. */
  failed: 5,
} as const

export const prefix = '.dcosctl-replicated-log'

/** Starts a copy whose output nobody reads yet. `within`: seconds. */
export function start(root: string, within = 60) {
  return begin(buildLogCopyScript({ root }, { timeoutSeconds: within }))
}

/** Runs a script as ssh would hand it over, on stdin. */
export function begin(script: string) {
  const shell = spawn('sh', ['-s'], { stdio: ['pipe', 'pipe', 'pipe'] })
  onTestFinished(() => {
    shell.kill('SIGKILL')
    shell.stdout.destroy() // ends the tar of a shell that was killed before
  })
  shell.stdin.end(script)
  return shell
}

export async function ended(shell: ChildProcess): Promise<number | null> {
  if (shell.exitCode !== null || shell.signalCode !== null) return shell.exitCode
  return await new Promise(resolve => shell.once('exit', resolve))
}

export async function copy(root: string): Promise<{ code: number | null; tar: Buffer; said: string }> {
  const shell = begin(buildLogCopyScript({ root }, { timeoutSeconds: 60 }))
  const [tar, said, code] = await Promise.all([buffer(shell.stdout), text(shell.stderr), ended(shell)])
  return { code, tar, said }
}

export async function unpack(tar: Buffer, into: string): Promise<void> {
  const archive = extract()
  const done = pipeline(Readable.from([tar]), archive)
  for await (const entry of archive) {
    const path = join(into, entry.header.name)
    if (entry.header.type === 'directory') mkdirSync(path, { recursive: true })
    else writeFileSync(path, await buffer(entry))
    entry.resume()
  }
  await done
}

export async function until(condition: () => boolean, what: string): Promise<void> {
  const deadline = performance.now() + hangLimitMs
  while (!condition()) {
    if (performance.now() > deadline) throw new Error(`this did not happen: ${what}`)
    await pause(2)
  }
}

/** A master's work directory with a small, closed log in it. */
export async function quietMaster(...logs: readonly string[]): Promise<string> {
  const root = temporaryFolder()
  for (const log of logs) {
    const db = await openLevel(join(root, log), { compression: false, writeBufferSize: 64 << 10 })
    const replica = await MesosReplica.start(db)
    await replica.store(log === 'replicated_log' ? 'registry' : 'other', registry(3))
    await db.close()
  }
  return root
}

export const stages = (root: string) => readdirSync(root).filter(name => name.startsWith(prefix))

export const soundLog = (verdict: ReplicatedLogCheckResult | undefined) => {
  if (!verdict?.sound) throw new Error(`not sound: ${JSON.stringify(verdict)}`)
  return verdict
}
