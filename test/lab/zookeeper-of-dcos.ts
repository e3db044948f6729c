// Gets the ZooKeeper that every DC/OS runs, once per machine, from Maven Central.
import { spawnSync } from 'node:child_process'
import { createHash } from 'node:crypto'
import { closeSync, existsSync, mkdirSync, openSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { cache, keepFirst } from './debian-tree.ts'
import type { Say } from './say.ts'

/** dcos/dcos packages/exhibitor/buildinfo.json, from 1.13 to 2.2. */
const version = '3.4.14'

/** The server, and what it needs to start; its sha256 pins each. */
const jars = [
  {
    organisation: 'org.apache.zookeeper',
    name: 'zookeeper',
    revision: version,
    sha256: '23ef2bf90c8ca233f68bf3c24ab69947fc7b38e8c8b9327f5c2fd9140ae7aecf',
  },
  {
    organisation: 'org.slf4j',
    name: 'slf4j-api',
    revision: '1.7.25',
    sha256: '18c4a0095d5c1da6b817592e767bb23d29dd2f560ad74df75ff3961dbde25b79',
  },
  {
    organisation: 'org.slf4j',
    name: 'slf4j-log4j12',
    revision: '1.7.25',
    sha256: 'ddb343954deb6f046f862606c534178730c02ed23d0b7f6ca1012c1e3fa74273',
  },
  {
    organisation: 'log4j',
    name: 'log4j',
    revision: '1.2.17',
    sha256: '1d31696445697720527091754369082a6651bd49781b6005deb94e56753406f9',
  },
]
type Jar = (typeof jars)[number]

const folder = join(cache, `zookeeper-${version}`)
const fileOf = ({ name, revision }: Jar) => `${name}-${revision}.jar`

/** Debian's package of the same name. It knows Maven Central by itself. */
const ivy = '/usr/share/java/ivy.jar'
/** Five are usual. Whoever has no way to Maven Central must not wait for long. */
const seconds = 30

/** Says which ZooKeeper the masters of a new lab will run: this one, or Debian's where this one can't be had. */
export function ensureZookeeper(say: Say): void {
  try {
    if (!existsSync(folder)) download()
    say(`masters run ZooKeeper ${version}, as DC/OS does`)
  } catch (error) {
    const why = error instanceof Error ? error.message : String(error)
    say(`masters run Debian's ZooKeeper 3.8; DC/OS has ${version}, which can't be had here: ${why}`)
  }
}

/** Why labs of this machine do without it; undefined where they have it. */
export const zookeeperUnavailable = (): string | undefined =>
  existsSync(folder) ? undefined : `there is no ZooKeeper ${version} in ${cache}`

/** As DC/OS has them below the server's home. Empty where this machine has none. */
export const zookeeperFiles = (): readonly { readonly path: string; readonly content: Buffer }[] =>
  existsSync(folder)
    ? jars.map(jar => ({
        path: jar.name === 'zookeeper' ? fileOf(jar) : `lib/${fileOf(jar)}`,
        content: readFileSync(join(folder, fileOf(jar))),
      }))
    : []

function download(): void {
  if (!existsSync(ivy)) throw new Error('ivy is not installed (bin/setup installs it)')
  const building = `${folder}.building-${process.pid}`
  const log = `${folder}.log`
  mkdirSync(building, { recursive: true })
  try {
    const order = join(building, 'ivy.xml')
    writeFileSync(order, ivyFile)
    const source = ['-ivy', order, '-types', 'jar', 'bundle', '-cache', join(building, 'cache')]
    const target = ['-retrieve', join(building, '[artifact]-[revision].[ext]')]
    const out = openSync(log, 'w')
    const { status, error } = spawnSync('java', ['-jar', ivy, ...source, ...target], {
      stdio: ['ignore', out, out],
      timeout: seconds * 1000,
    })
    closeSync(out)
    if (status !== 0) throw new Error(`ivy failed (${error?.message ?? `exit ${status}`}); its log: ${log}`)
    for (const jar of jars) checkSum(join(building, fileOf(jar)), jar)
    for (const rest of ['cache', 'ivy.xml']) rmSync(join(building, rest), { recursive: true })
    keepFirst(building, folder)
  } finally {
    rmSync(building, { recursive: true, force: true })
  }
}

const ivyFile = `<ivy-module version="2.0">
  <info organisation="dcosctl" module="lab"/>
  <dependencies>${jars
    .map(({ organisation, name, revision }) => `<dependency org="${organisation}" name="${name}" rev="${revision}"`)
    .map(dependency => `${dependency} conf="default->master"/>`)
    .join('')}</dependencies>
</ivy-module>
`

function checkSum(file: string, { sha256 }: Jar): void {
  const found = createHash('sha256').update(readFileSync(file)).digest('hex')
  if (found !== sha256) throw new Error(`the sha256 of ${file} is ${found}, not ${sha256}`)
}
