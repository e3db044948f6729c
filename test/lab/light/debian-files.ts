// The programs of this machine that a light node gets: files of installed Debian packages and of all they depend on.
import { spawnSync } from 'node:child_process'
import { readdirSync, readFileSync, readlinkSync } from 'node:fs'
import { rootOf } from '../../utils/unpacked.ts'
import { unlessMissing } from './in-node.ts'

/** Beside what Debian calls essential: what the upgrade script, the services and dcosctl's steps need. */
const wanted = [
  'openssh-server',
  'sudo',
  'passwd',
  'curl',
  'jq',
  'xz-utils',
  'unzip',
  'default-jre-headless',
  'libatomic1',
]
/** Only its jars and those of its neighbours: it also depends on a desktop. */
const zookeeper = 'libzookeeper-java'

/** Programs, their libraries and settings; of what is shared only jars and Debian's first users. */
const kept = /^\/(etc|usr\/(s?bin|lib|lib64|libexec)|usr\/share\/(java|base-passwd))\//
const unused = /\/(perl|perl-base|perl5|gconv|apt|dpkg|systemd)\//

/** Of the wanted packages that bin/setup has unpacked. A node gets these files too. */
export const unpackedRoots = (): readonly string[] => wanted.map(rootOf).filter(root => root !== '')

/** Paths seen from `/`, without links among their folders: usr/bin/…, where the package says /bin/…. */
export function filesOfNodes(): readonly string[] {
  const installed = installedPackages()
  const programs = installed.filter(({ name, essential }) => essential || wanted.includes(name))
  const depends = unpackedRoots().flatMap(root => groups(readFileSync(`${root}/depends`, 'utf8')))
  const needed = new Set([...programs, ...neededBy({ depends }, installed)])
  // A set gives out what is added to it while it is walked.
  for (const found of needed) for (const other of neededBy(found, installed)) needed.add(other)
  const jars = installed
    .filter(({ name }) => name === zookeeper)
    .flatMap(found => [found, ...neededBy(found, installed)])
  return [
    ...listed([...needed]),
    ...listed(jars).filter(path => path.startsWith('/usr/share/java/')),
    ...alternatives(),
  ]
    .filter(path => kept.test(path) && !unused.test(path))
    .map(path => path.slice(1))
}

function listed(packages: readonly Installed[]): readonly string[] {
  return dpkgQuery(['--listfiles', ...packages.map(({ id }) => id)])
    .filter(line => line.startsWith('/'))
    .map(path => path.replace(/^\/(s?bin|lib|lib64)\//, '/usr/$1/'))
}

/** `java` and `awk` are links that no package lists (update-alternatives(1)). */
function alternatives(): readonly string[] {
  const links = readdirSync('/usr/bin').map(name => `/usr/bin/${name}`)
  const chosen = links.filter(link => unlessMissing(() => readlinkSync(link))?.startsWith('/etc/alternatives/'))
  return [...chosen, ...readdirSync('/etc/alternatives').map(name => `/etc/alternatives/${name}`)]
}

interface Installed {
  /** With the architecture where several are installed. */
  readonly id: string
  readonly name: string
  readonly essential: boolean
  readonly provides: readonly string[]
  /** Any package of each group will do. */
  readonly depends: readonly (readonly string[])[]
}

function installedPackages(): readonly Installed[] {
  const fields = ['db:Status-Status', 'binary:Package', 'Package', 'Essential', 'Provides', 'Pre-Depends', 'Depends']
  const format = fields.map(field => `\${${field}}`).join('\\t')
  return dpkgQuery(['--show', `--showformat=${format}\\n`]).flatMap(line => {
    const [status, id = '', name = '', essential, provides = '', ...depends] = line.split('\t')
    const about = { id, name, essential: essential === 'yes', provides: groups(provides).flat() }
    return status === 'installed' ? [{ ...about, depends: groups(depends.join(',')) }] : []
  })
}

const neededBy = ({ depends }: Pick<Installed, 'depends'>, installed: readonly Installed[]): readonly Installed[] =>
  depends.flatMap(names => {
    const isMeant = ({ name, provides }: Installed) =>
      names.includes(name) || names.some(each => provides.includes(each))
    return installed.find(isMeant) ?? []
  })

/** `a (>= 1), b | c:any` gives [[a], [b, c]]. */
const groups = (relation: string): readonly (readonly string[])[] =>
  relation.split(',').map(part => part.split('|').flatMap(name => /^\s*([^\s:(]+)/.exec(name)?.[1] ?? []))

function dpkgQuery(args: readonly string[]): readonly string[] {
  const { status, stdout, stderr } = spawnSync('dpkg-query', args, { encoding: 'utf8', maxBuffer: 2 ** 28 })
  if (status !== 0) throw new Error(`dpkg-query failed: ${stderr}`)
  return stdout.split('\n')
}
