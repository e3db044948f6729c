// Keeps the debug log in the folder of a run. Nothing that goes wrong here reaches the run.
import { appendFileSync, closeSync, constants, fstatSync, openSync, renameSync, rmSync } from 'node:fs'
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { recordDebugLog } from '../debug-log.ts'
import { hasCode, ifThere } from '../errors.ts'

/** Of each of the two files. */
const defaultMaxBytes = 4 * 1024 * 1024
const flushEveryMs = 1000
const flushAtLength = 64 * 1024

const { O_APPEND, O_CREAT, O_NOFOLLOW, O_NONBLOCK, O_WRONLY } = constants

const pathsIn = (folder: string) => ({ older: join(folder, 'debug.log.1'), newer: join(folder, 'debug.log') })

/** Returns what ends it. When `debug.log` is full, it replaces `debug.log.1`. */
export function keepDebugLog(folder: string, maxBytes = defaultMaxBytes): () => void {
  const { older, newer } = pathsIn(folder)
  let pending = ''

  const append = (text: string): void => {
    const fd = openSync(newer, O_WRONLY | O_APPEND | O_CREAT | O_NOFOLLOW | O_NONBLOCK, 0o600)
    try {
      appendFileSync(fd, text)
      if (fstatSync(fd).size >= maxBytes) renameSync(newer, older)
    } catch (error) {
      // The journal needs the space more.
      if (hasCode(error, 'ENOSPC', 'EDQUOT')) for (const path of [older, newer]) rmSync(path, { force: true })
    } finally {
      closeSync(fd)
    }
  }
  const flush = (): void => {
    try {
      if (pending) append(pending)
    } catch {
      // These lines are lost; the next ones are tried again.
    }
    pending = ''
  }

  const timer = setInterval(flush, flushEveryMs).unref()
  process.on('exit', flush)
  const stop = recordDebugLog(line => {
    pending += line
    if (pending.length >= flushAtLength) flush()
  })
  return () => {
    stop()
    clearInterval(timer)
    process.off('exit', flush)
    flush()
  }
}

/** Empty for a run that has none. */
export async function readDebugLog(folder: string): Promise<string> {
  const parts = await Promise.all(Object.values(pathsIn(folder)).map(path => ifThere(readFile(path, 'utf8'))))
  return parts.join('')
}
