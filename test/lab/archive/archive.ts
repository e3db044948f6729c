// Builds archives in the layout of Apache's releases, from the jars on Maven Central and the lab's own scripts.
import { execFileSync } from 'node:child_process'
import { createHash } from 'node:crypto'
import { copyFileSync, existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { cache, keepFirst } from '../debian-tree.ts'
import { ensureJarsForAdminServer, ensureRelease, type Release } from '../zookeeper-releases.ts'
import { logSettings } from './log-settings.ts'

export interface Archive {
  readonly release: Release
  /** The path of the .tar.gz on this machine. */
  readonly file: string
  readonly sha512: string
  /** The name of the one folder in it. */
  readonly topFolder: string
}

/** A broken archive lacks slf4j-api, so its server ends with a NoClassDefFoundError. Throws where jars can't be had. */
export function ensureArchive(release: Release, { isBroken = false } = {}): Archive {
  const topFolder = release === '3.4.14' ? `zookeeper-${release}` : `apache-zookeeper-${release}-bin`
  const jars = listJars(release).filter(jar => !(isBroken && basename(jar).startsWith('slf4j-api')))
  const texts = listTexts(release)
  const key = createHash('sha256')
    .update(JSON.stringify([jars, texts]))
    .digest('hex')
  const folder = join(cache, `zookeeper-archive-${release}-${key.slice(0, 12)}`)
  const name = `${topFolder}.tar.gz`
  if (!existsSync(folder)) {
    const building = `${folder}.building-${process.pid}`
    writeTree(join(building, topFolder), jars, texts)
    const flags = ['--sort=name', '--mtime=2026-01-01', '--owner=1000', '--group=1000', '--mode=go=rX']
    execFileSync('tar', [...flags, '-czf', name, topFolder], { cwd: building })
    rmSync(join(building, topFolder), { recursive: true })
    keepFirst(building, folder)
  }
  const file = join(folder, name)
  return { release, file, topFolder, sha512: createHash('sha512').update(readFileSync(file)).digest('hex') }
}

/** Returns why the archives of these releases can't be built here, or undefined. */
export function archivesUnavailable(...wanted: readonly Release[]): string | undefined {
  try {
    for (const release of wanted) ensureArchive(release)
    return undefined
  } catch (error) {
    return `ZooKeeper ${wanted.join(' and ')} can't be downloaded: ${error instanceof Error ? error.message : error}`
  }
}

function listJars(release: Release): readonly string[] {
  const lacksAdminServer = release === '3.5.10' || release === '3.8.6'
  const folders = [ensureRelease(release), ...(lacksAdminServer ? [ensureJarsForAdminServer()] : [])]
  return folders.flatMap(folder => readdirSync(folder).map(name => join(folder, name)))
}

function listTexts(release: Release): Readonly<Record<string, string>> {
  const script = (name: string) => readFileSync(join(import.meta.dirname, name), 'utf8').replace('@RELEASE@', release)
  const logFile = release === '3.4.14' || release === '3.5.10' ? 'log4j.properties' : 'logback.xml'
  const note = `ZooKeeper ${release}, packed for the lab of dcosctl. This is no release of Apache.\n`
  return {
    'README.md': note,
    'bin/zkEnv.sh': script('zkEnv.sh'),
    'bin/zkServer.sh': script('zkServer.sh'),
    'conf/zoo_sample.cfg': 'tickTime=2000\ninitLimit=10\nsyncLimit=5\ndataDir=/tmp/zookeeper\nclientPort=2181\n',
    [`conf/${logFile}`]: `${logSettings('INFO')[logFile]}\n`,
    'lib/slf4j.LICENSE.txt': note,
    ...listTextsOfLine(release, note),
  }
}

function listTextsOfLine(release: Release, note: string): Readonly<Record<string, string>> {
  if (release === '3.10.0') return { 'conf/java.env': '# ZK_SERVER_HEAP=1000\n' }
  if (release !== '3.4.14') return { 'docs/index.html': note }
  // 3.4 has more files that are named like its jar.
  return {
    'zookeeper-docs/index.html': note,
    'zookeeper-3.4.14.jar.md5': note,
    'dist-maven/zookeeper-3.4.14-sources.jar': '',
  }
}

function writeTree(top: string, jars: readonly string[], texts: Readonly<Record<string, string>>): void {
  mkdirSync(join(top, 'lib'), { recursive: true })
  for (const jar of jars) {
    const name = basename(jar)
    copyFileSync(jar, join(top, name === 'zookeeper-3.4.14.jar' ? '' : 'lib', name))
  }
  for (const [path, text] of Object.entries(texts)) {
    mkdirSync(dirname(join(top, path)), { recursive: true })
    writeFileSync(join(top, path), text, { mode: path.startsWith('bin/') ? 0o755 : 0o644 })
  }
}
