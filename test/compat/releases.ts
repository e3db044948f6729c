// Opens what released versions stored (releases/README.md).
import { execFile, execFileSync } from 'node:child_process'
import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { basename, join, resolve } from 'node:path'
import { promisify } from 'node:util'
import { zstdDecompressSync } from 'node:zlib'
import { parseDocument } from 'yaml'
import { scratch } from '../utils/scratch.ts'
import { type Site, sites } from './sites.ts'

export const releasesFolder = join(import.meta.dirname, 'releases')
export const root = resolve(import.meta.dirname, '../..')
export const releases = readdirSync(releasesFolder, { withFileTypes: true })
  .filter(entry => entry.isDirectory())
  .map(({ name }) => name)

/** 0.1.0 and 0.10.0. Every run of the extended suite finishes all their killed runs. */
export const oldestAndNewest: readonly string[] = ['1bc8f62', 'b1539d56']

const archiveOf = (release: string, site: Site): string => join(releasesFolder, release, `${site}.tar.zst`)

/** Every control host of every release. */
export const releasedSites = releases.flatMap(release =>
  sites.filter(site => existsSync(archiveOf(release, site))).map(site => [release, site] as const),
)

/** The releases that took backups without a signature. Those fail until `backup sign --all`. */
export const hasUnsignedBackups = (release: string): boolean => release === '1bc8f62'

export const json = (path: string): unknown => JSON.parse(readFileSync(path, 'utf8'))

/** One document; or, where an answer may be long, one on each line. */
function printed(text: string) {
  const lines = text.trim().split('\n')
  return lines.length > 1 && lines.every(line => /^\{.*\}$/.test(line))
    ? lines.map(line => JSON.parse(line))
    : JSON.parse(text || 'null')
}

/** `10.77.0.231:2181` becomes `127.77.0.231:1`. */
const toLoopback = (server: string): string => server.replace(/^\d+(.*):\d+$/, '127$1:1')

/** The control host of that release as it was left, in a folder of its own. No node and no bucket is asked. */
export function hostOf(release: string, site: Site = 'host', program = root) {
  const folder = scratch()
  execFileSync('tar', ['-x', '-C', folder, '--no-same-owner'], {
    input: zstdDecompressSync(readFileSync(archiveOf(release, site))),
  })
  const home = join(folder, 'home')
  for (const name of readdirSync(home).filter(each => each.endsWith('.yaml'))) {
    const file = parseDocument(readFileSync(join(home, name), 'utf8').replaceAll('/home/ops', home))
    const nodes = file.has('members') ? 'members' : 'masters'
    if (file.has('connect')) {
      file.set('connect', String(file.get('connect')).replaceAll(/[\d.]+:\d+/g, toLoopback))
      file.setIn(['zookeeper', 'sessionTimeout'], '4s') // dcosctl tries to connect for so long.
    }
    const places: unknown[][] = (file.toJS()[nodes] ?? []).map((_: unknown, at: number) => [nodes, at])
    for (const place of file.has('bootstrap') ? [...places, ['bootstrap']] : places) {
      file.setIn([...place, 'host'], '127.0.0.1')
      file.setIn([...place, 'port'], 1)
    }
    // The objects of each bucket were downloaded to a folder that is named like the end of their prefix.
    for (const store of [['store'], ['copies', 'offsite']]) {
      const prefix = file.getIn([...store, 's3', 'prefix'])
      if (typeof prefix === 'string') file.setIn(store, { directory: join(home, 's3', basename(prefix)) })
    }
    writeFileSync(join(home, name), String(file))
  }
  const dcosctl = async (...args: readonly string[]) => {
    const env = { PATH: process.env.PATH, HOME: home }
    const ran = promisify(execFile)(join(program, 'bin/dcosctl'), [...args, '--json'], {
      cwd: home,
      env,
      maxBuffer: 1e8,
    })
    const { stdout, stderr, code } = await ran.then(
      ended => ({ ...ended, code: 0 }),
      (error: { stdout: string; stderr: string; code: number }) => error,
    )
    return { exit: code, answer: printed(stdout), stderr }
  }
  return { home, dcosctl }
}
