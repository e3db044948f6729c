// Runs the scripts of an upgrade in a real shell, with some programs replaced.
import { spawnSync } from 'node:child_process'
import { chmodSync, mkdirSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import type { RunScriptOptions, ScriptResult } from '../../../../src/clients/ssh/host.ts'
import { scratch } from '../../../utils/scratch.ts'

export const whyNoRoot = process.getuid?.() === 0 ? undefined : 'needs root, to work as another user'

/** Other users can enter it. */
export function openFolder(): string {
  const folder = scratch()
  chmodSync(folder, 0o755)
  return folder
}

export function writeFiles(folder: string, files: Readonly<Record<string, string>>): void {
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true, mode: 0o755 })
    writeFileSync(join(folder, name), text, { mode: 0o644 })
  }
}

/** Answers for a fake host with this machine's files. `bin` is a folder of programs that come first. */
export function runLocally(
  script: string,
  { args = [], variables = {} }: RunScriptOptions,
  bin = '/bin',
): ScriptResult {
  const values = Object.entries(variables).map(([name, value]) => [name, String(value)])
  const env = { PATH: `${bin}:/usr/bin:/bin`, ...Object.fromEntries(values) }
  const { status, stdout, stderr } = spawnSync('/bin/sh', ['-c', script, 'test', ...args], { env, encoding: 'utf8' })
  return { exit: status ?? 1, stdout, stderr }
}

/** `sync` does nothing: it would wait for all that the machine writes. */
export function shellWith(programs: Readonly<Record<string, string>> = {}) {
  const bin = openFolder()
  for (const [name, body] of Object.entries({ sync: '', 'dpkg-query': 'exit 1', rpm: 'exit 1', ...programs }))
    writeFileSync(join(bin, name), `#!/bin/sh\n${body}\n`, { mode: 0o755 })
  return (script: string, variables: Readonly<Record<string, string>> = {}) => {
    const env = { PATH: `${bin}:/usr/bin:/bin`, ...variables }
    const { status, stdout, stderr } = spawnSync('/bin/sh', ['-c', script], { env, encoding: 'utf8' })
    return { exit: status, said: (stdout + stderr).trim() }
  }
}
