// What a node of the lab holds before its first boot: an installed DC/OS of simulated packages, and its units.
import { dirname } from 'node:path'
import { fileURLToPath } from 'node:url'
import { stringify } from 'yaml'
import type { NodeFile } from '../node-files.ts'
import { realMesosDropIn } from '../real-mesos/drop-in.ts'
import type { MesosKind } from '../topology.ts'
import { clusterIdFile } from './cluster-id.ts'
import { firstDatabaseFiles } from './first-databases.ts'
import { buildLabPackages, buildPackageList, readLabGenconf } from './genconf.ts'
import { firstBootFile, labTiming, type NodeConfig, type NodeName, type Timing } from './node-config.ts'
import type { Package } from './packages.ts'
import { agentSettingsFile, dcosDownload, dcosSetup, dcosTarget } from './units.ts'
import { snapCountFile } from './zookeeper-server.ts'

export type NodeSpec = {
  readonly name: string
  readonly role: 'master' | 'agent'
  readonly address: string
  readonly masters: readonly NodeName[]
  readonly agents: readonly NodeName[]
  /** DC/OS version to be found installed, such as 2.1.1. */
  readonly version: string
  readonly clusterId: string
  readonly bootstrapUrl: string
  /** Simulated unless said. */
  readonly mesos?: MesosKind
  readonly databases?: boolean
  readonly docker?: boolean
  readonly loadBalancer?: boolean
  readonly plainProcesses?: boolean
  /** Time-outs that differ from the lab's. */
  readonly timing?: Partial<Timing>
  /** Folder that stands for `/`, where the services run without a node of their own. */
  readonly root?: string
}

const mesosphere = '/opt/mesosphere'
const systemd = '/etc/systemd/system'

/** Every file and link to be written below the node's root, in an order in which they can be written. */
export async function nodeFiles(spec: NodeSpec): Promise<readonly NodeFile[]> {
  const packages = await buildLabPackages(spec)
  const role = spec.role === 'master' ? 'master' : 'slave'
  const hasDatabases = spec.databases === true && role === 'master'
  const units = packages.flatMap(found => unitLinks(found, hasDatabases ? [role, 'databases'] : [role]))
  return [
    ...packages.flatMap(filesOf),
    ...packages.map(({ name, id }) => ({ path: `${mesosphere}/active/${name}`, link: `${mesosphere}/packages/${id}` })),
    ...packages.flatMap(activeLinks),
    ...units,
    ...activeSet(packages),
    ...identity(spec, packages, role),
    ...(hasDatabases ? [{ path: '/etc/lab/databases', content: '' }, ...firstDatabaseFiles(spec)] : []),
    ...(spec.plainProcesses ? [{ path: '/etc/lab/plain-processes', content: '' }] : []),
    ...(role === 'master' ? firstBoot : []),
    ...units.flatMap(stateFolder),
    ...(spec.name === spec.masters[0]?.name ? await genconf(spec) : []),
    { path: `${systemd}/dcos.target`, content: dcosTarget },
    { path: `${systemd}/dcos-setup.service`, content: dcosSetup },
    { path: `${systemd}/dcos-download.service`, content: dcosDownload(spec.bootstrapUrl) },
    { path: `${systemd}/multi-user.target.wants/dcos.target`, link: `${systemd}/dcos.target` },
    { path: `${systemd}/multi-user.target.wants/dcos-setup.service`, link: `${systemd}/dcos-setup.service` },
  ]
}

const firstBoot: readonly NodeFile[] = [
  { path: firstBootFile, content: '' },
  { path: dirname(firstBootFile), folderOf: 'dcos_exhibitor' },
]

/** As pkgpanda makes it for the user of a unit. */
function stateFolder(unit: NodeFile): readonly NodeFile[] {
  const name = 'content' in unit ? /^User=dcos_(\w+)$/m.exec(String(unit.content))?.[1] : undefined
  return name === undefined ? [] : [{ path: `/var/lib/dcos/${name}`, folderOf: `dcos_${name}` }]
}

const filesOf = ({ id, files }: Package): readonly NodeFile[] =>
  files.map(({ path, content, mode }) => ({ path: `${mesosphere}/packages/${id}/${path}`, content, mode }))

function activeLinks({ id, files }: Package): readonly NodeFile[] {
  return files
    .filter(({ path }) => /^(bin|etc|include|lib)\//.test(path))
    .map(({ path }) => ({ path: `${mesosphere}/${path}`, link: `${mesosphere}/packages/${id}/${path}` }))
}

/** The units are copies, so that systemd finds them before other disks are mounted (dcos/dcos pkgpanda/__init__.py). */
function unitLinks({ files }: Package, roles: readonly string[]): readonly NodeFile[] {
  return files.flatMap(({ path, content }) => {
    const [folder = '', unit = ''] = path.split('/')
    if (folder !== 'dcos.target.wants' && !roles.some(role => folder === `dcos.target.wants_${role}`)) return []
    return [
      { path: `${systemd}/${unit}`, content },
      { path: `${systemd}/dcos.target.wants/${unit}`, link: `${systemd}/${unit}` },
    ]
  })
}

function activeSet(packages: readonly Package[]): readonly NodeFile[] {
  const info = Object.fromEntries(packages.map(({ name, id }) => [name, { package_version: id, name }]))
  return [
    { path: `${mesosphere}/active.buildinfo.full.json`, content: `${JSON.stringify(info, null, 2)}\n` },
    { path: `${mesosphere}/environment`, content: `PATH=${mesosphere}/bin:/usr/sbin:/usr/bin:/sbin:/bin\n` },
    { path: `${mesosphere}/environment.export`, content: `export PATH=${mesosphere}/bin:$PATH\n` },
  ]
}

/** Nodes from the AWS templates have more role files (dcos/dcos gen/build_deploy/aws.py). In the lab, the first of each kind is one. */
function cloudRoles({ name, role, masters, agents }: NodeSpec): readonly string[] {
  if (name === masters[0]?.name) return ['aws', 'aws_master']
  return role === 'agent' && name === agents[0]?.name ? ['aws'] : []
}

/** What tells the lab's programs which node they run on. */
export const labFilesOf = (config: NodeConfig): readonly NodeFile[] => [
  { path: '/etc/lab/node.json', content: `${JSON.stringify(config, null, 2)}\n` },
  { path: '/etc/lab/address', content: `${config.address}\n` },
  ...(config.mesos === 'real' ? [realMesosDropIn(config)] : []),
]

function identity(spec: NodeSpec, packages: readonly Package[], role: string): readonly NodeFile[] {
  const { name, address, masters, agents, clusterId, bootstrapUrl } = spec
  const config: NodeConfig = {
    name,
    role: spec.role,
    address,
    masters,
    agents,
    clusterId,
    bootstrapUrl,
    mesos: spec.mesos ?? 'simulated',
    databases: spec.databases ?? false,
    ...(spec.docker && { docker: true }),
    root: spec.root ?? '/',
    timing: { ...labTiming, ...spec.timing },
  }
  return [
    ...labFilesOf(config),
    ...[role, ...cloudRoles(spec)].map(each => ({ path: `/etc/mesosphere/roles/${each}`, content: '' })),
    { path: '/etc/mesosphere/setup-flags/repository-url', content: `${bootstrapUrl}\n` },
    { path: '/etc/mesosphere/setup-flags/cluster-package-list', content: `${buildPackageList(packages).id}\n` },
    { path: clusterIdFile, content: `${clusterId}\n` },
    { path: '/var/lib/lab/settings/upgrade-seconds', content: '4\n' },
    ...(process.env.LAB_SNAP_COUNT ? [{ path: snapCountFile, content: `${process.env.LAB_SNAP_COUNT}\n` }] : []),
    ...(spec.role === 'agent' ? [{ path: agentSettingsFile, content: 'MESOS_ATTRIBUTES=os:linux\n' }] : []),
  ]
}

/**
 * What an operator keeps on a bootstrap host. The lab's bootstrap host is no host that could be logged into: the first master stands in for it.
 */
async function genconf(spec: NodeSpec): Promise<readonly NodeFile[]> {
  const { settings, ipDetect } = await readLabGenconf(spec)
  return [
    { path: '/srv/bootstrap/genconf/config.yaml', content: stringify(settings, { indentSeq: false }), mode: 0o600 },
    { path: '/srv/bootstrap/genconf/ip-detect', content: ipDetect, mode: 0o755 },
    {
      path: '/srv/bootstrap/genconf/serve/bootstrap/lab.bootstrap.tar.xz',
      content: 'simulated\n'.padEnd(64 * 1024, '#'),
    },
  ]
}

/** The process that serves the bootstrap host's http: to be run in a network that has the URL's address. */
export function bootstrapCommand(spec: Pick<NodeSpec, 'version' | 'masters' | 'bootstrapUrl' | 'loadBalancer'>): {
  argv: string[]
  env: Record<string, string>
} {
  const { version, masters, bootstrapUrl, loadBalancer } = spec
  const env = { LAB_BOOTSTRAP: JSON.stringify({ version, masters, bootstrapUrl, loadBalancer }) }
  return { argv: [process.execPath, fileURLToPath(new URL('bootstrap.ts', import.meta.url))], env }
}
