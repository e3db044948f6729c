// Builds file trees of a minimal Debian, each once per machine, for nodes and containers to be overlays of.
import { spawnSync } from 'node:child_process'
import { createHash } from 'node:crypto'
import { existsSync, mkdirSync, openSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { aptSources, sourceOf } from './apt-sources.ts'
import type { Say } from './say.ts'

export const cache = '/var/cache/dcosctl-lab'
/** Milliseconds. */
const lookEvery = 500

/** /bin is a link to /usr/bin from the start, as `usr-is-merged` asserts; else `usrmerge` makes it so, and brings all of Perl. */
const mergedUsr = '/usr/share/mmdebstrap/hooks/merged-usr'

interface DebianTree {
  /** In words: "the image of the nodes". */
  readonly what: string
  readonly suite: string
  readonly packages: readonly string[]
  /** A bash script that root runs in the new tree. */
  readonly customise: string
}

/**
 * The root directory of a minimal Debian with these packages, built first where this machine has none.
 * A build that is killed leaves a directory that the next one removes, never half an image.
 */
export function ensureDebian(tree: DebianTree, log: Say): string {
  const image = join(cache, keyOf(tree))
  mkdirSync(cache, { recursive: true })
  if (!existsSync(image)) waitForOtherBuild(image, tree, log)
  if (!existsSync(image)) build(image, tree, log)
  return join(image, 'root')
}

function keyOf({ suite, packages, customise }: DebianTree): string {
  const parts = [suite, process.arch, ...packages, customise]
  return createHash('sha256').update(parts.join('\n')).digest('hex').slice(0, 12)
}

/** Two builds at once would be two times the work. One that dies is not waited for. */
function waitForOtherBuild(image: string, { what }: DebianTree, log: Say): void {
  removeAbandonedBuilds()
  const isUnderWay = () => readdirSync(cache).some(name => name.startsWith(`${basename(image)}.building-`))
  if (isUnderWay()) log(`waiting for ${what}, which another process builds`)
  while (isUnderWay()) {
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, lookEvery)
    removeAbandonedBuilds()
  }
}

function build(image: string, { what, suite, packages, customise }: DebianTree, say: Say): void {
  const { uri, keyring } = sourceOf(suite, aptSources())
  const building = `${image}.building-${process.pid}`
  const root = join(building, 'root')
  mkdirSync(root, { recursive: true })
  const log = `${image}.log`
  say(`building ${what} (about a minute, once per machine); log: ${log}`)
  const options = ['--mode=root', '--variant=minbase', '--format=directory', `--hook-dir=${mergedUsr}`]
  const signed = keyring === undefined ? [] : [`--keyring=${keyring}`]
  inOwnNamespaces(log, ['mmdebstrap', ...options, ...signed, `--include=${packages.join(',')}`, suite, root, uri])
  inOwnNamespaces(log, ['chroot', root, '/bin/bash', '-s'], customise)
  const listed = spawnSync('dpkg-query', [`--admindir=${root}/var/lib/dpkg`, '--show'], { encoding: 'utf8' })
  writeFileSync(join(building, 'packages.txt'), listed.stdout)
  keepFirst(building, image)
}

/** Two that began in the same moment both build: who renames first wins. */
export function keepFirst(building: string, image: string): void {
  try {
    renameSync(building, image)
  } catch (error) {
    rmSync(building, { recursive: true, force: true })
    if (!existsSync(image)) throw error
  }
}

/**
 * mmdebstrap mounts /proc and /sys in its target: in a mount namespace of its own they end with it, however it ends.
 * And it ends when this process does, or an abandoned build would go on in a directory that the next one removes.
 */
function inOwnNamespaces(log: string, argv: readonly string[], input?: string): void {
  const out = openSync(log, 'a')
  const wrapped = ['unshare', '--mount', '--pid', '--fork', '--mount-proc', '--kill-child', ...argv]
  const { status, error } = spawnSync('setpriv', ['--pdeathsig', 'KILL', ...wrapped], {
    stdio: [input ? 'pipe' : 'ignore', out, out],
    env: { ...process.env, ...proxyOfApt(), DEBIAN_FRONTEND: 'noninteractive', LC_ALL: 'C' },
    ...(input && { input }),
  })
  if (status === 0) return
  const end = readFileSync(log, 'utf8').trimEnd().split('\n').slice(-15).join('\n')
  throw new Error(
    `The image can't be built: ${argv[0]} failed (exit ${status ?? error?.message}). The end of ${log}:\n${end}`,
  )
}

/** mmdebstrap starts from an apt configuration of its own. */
function proxyOfApt(): NodeJS.ProcessEnv {
  const { stdout } = spawnSync('apt-config', ['shell', 'proxy', 'Acquire::http::Proxy'], { encoding: 'utf8' })
  const proxy = /^proxy='(.+)'$/m.exec(stdout ?? '')?.[1]
  return proxy === undefined || proxy === 'DIRECT' ? {} : { http_proxy: proxy }
}

function removeAbandonedBuilds(): void {
  for (const name of readdirSync(cache)) {
    const builder = /\.building-(\d+)$/.exec(name)?.[1]
    if (builder !== undefined && !existsSync(`/proc/${builder}`))
      rmSync(join(cache, name), { recursive: true, force: true })
  }
}
