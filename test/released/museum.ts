// Opens what released versions stored (museum/README.md).
import { execFile, execFileSync } from 'node:child_process'
import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { promisify } from 'node:util'
import { zstdDecompressSync } from 'node:zlib'
import { parseDocument } from 'yaml'
import { scratch } from '../scratch.ts'

export const museum = join(import.meta.dirname, 'museum')
export const root = resolve(import.meta.dirname, '../..')
export const releases = readdirSync(museum, { withFileTypes: true })
  .filter(entry => entry.isDirectory())
  .map(({ name }) => name)

export const json = (path: string): unknown => JSON.parse(readFileSync(path, 'utf8'))

/** One document; or, where an answer may be long, one on each line. */
export function printed(text: string) {
  const lines = text.trim().split('\n')
  return lines.length > 1 && lines.every(line => /^\{.*\}$/.test(line))
    ? lines.map(line => JSON.parse(line))
    : JSON.parse(text || 'null')
}

export interface Recorded {
  readonly name: string
  readonly exit: number
  /** What was typed between `dcosctl` and `--json`. */
  readonly words: string
  readonly answer: unknown
}

/** What that release printed: on a healthy cluster, or beside a paused upgrade. */
export function recordedOf(release: string, folder: 'json' | 'json-paused'): readonly Recorded[] {
  const read = (name: string): string => readFileSync(join(museum, release, folder, name), 'utf8')
  return [...read('COMMANDS').matchAll(/^(\d+) dcosctl (.*) --json {2}# (.*)$/gm)].map(
    ([, exit, words = '', name = '']) => ({ name, exit: Number(exit), words, answer: printed(read(`${name}.json`)) }),
  )
}

/** The control host of that release as it was left, in a folder of its own. No master of its cluster is there. */
export function hostOf(release: string) {
  const folder = scratch()
  execFileSync('tar', ['-x', '-C', folder, '--no-same-owner'], {
    input: zstdDecompressSync(readFileSync(join(museum, release, 'host.tar.zst'))),
  })
  const home = join(folder, 'home')
  for (const name of readdirSync(home).filter(each => each.endsWith('.yaml'))) {
    const file = parseDocument(readFileSync(join(home, name), 'utf8').replaceAll('/home/ops', home))
    const masters = file.toJS().masters.length
    for (let at = 0; at < masters; at++) {
      file.setIn(['masters', at, 'host'], '127.0.0.1')
      file.setIn(['masters', at, 'port'], 1)
    }
    writeFileSync(join(home, name), String(file))
  }
  const dcosctl = async (...args: readonly string[]) => {
    const env = { PATH: process.env.PATH, HOME: home }
    const ran = promisify(execFile)(join(root, 'bin/dcosctl'), [...args, '--json'], { cwd: home, env, maxBuffer: 1e8 })
    const { stdout, stderr, code } = await ran.then(
      ended => ({ ...ended, code: 0 }),
      (error: { stdout: string; stderr: string; code: number }) => error,
    )
    return { exit: code, answer: printed(stdout), stderr }
  }
  return { home, dcosctl }
}
