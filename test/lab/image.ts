// Builds, once per machine, the file tree that every node of every lab is an overlay of.
import { mkdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { cache, ensureDebian } from './debian-tree.ts'
import type { Say } from './say.ts'
import type { LabSpec, System } from './topology.ts'

/** What Node compiled of the simulated services, shared by the nodes of all labs: a node's own would be cold in every new lab. */
export const compileCache = join(cache, 'compiled')
const readScript = (name: string) => readFileSync(join(import.meta.dirname, 'image', name), 'utf8')

/** libatomic1 is for Node, which the nodes get from the repository; the JRE and the jars are for the real ZooKeeper (the package `zookeeper` brings a desktop along). */
const packages = [
  ...['systemd', 'systemd-sysv', 'dbus', 'libpam-systemd', 'openssh-server', 'sudo', 'ca-certificates', 'curl', 'jq'],
  ...[
    'iproute2',
    'iptables',
    'ipset',
    'procps',
    'iputils-ping',
    'netcat-openbsd',
    'ncat',
    'xz-utils',
    'unzip',
    'less',
    'tar',
    'gawk',
  ],
  ...['libatomic1', 'default-jre-headless', 'libzookeeper-java'],
]

const dockerPackages = ['docker.io', 'docker-compose', 'podman', 'containernetworking-plugins']

interface Variant {
  readonly name: string
  readonly suite: string
  readonly packages: readonly string[]
  readonly dockerPackages: readonly string[]
  readonly scripts: readonly string[]
}

const debian13: Variant = {
  name: 'Debian 13',
  suite: 'trixie',
  packages,
  // Docker's client has a package of its own there, and Podman 5 makes its networks with nft.
  dockerPackages: [...dockerPackages, 'docker-cli', 'nftables'],
  scripts: [],
}

const variants: Readonly<Record<System, Variant>> = {
  'debian-12': {
    name: 'Debian 12',
    suite: 'bookworm',
    packages: [...packages, 'usr-is-merged'],
    dockerPackages,
    scripts: [],
  },
  'debian-13': debian13,
  'rust-tools': {
    ...debian13,
    name: 'Debian 13 with sudo-rs and uutils',
    packages: [...packages, 'sudo-rs', 'rust-coreutils'],
    scripts: ['rust-tools.sh'],
  },
}

/** The image's root directory; built first (about a minute and a half) where this machine has none for today's package list. */
export function ensureImage(
  log: Say,
  { docker = false, system = 'debian-12' }: Pick<LabSpec, 'docker' | 'system'> = {},
): string {
  mkdirSync(compileCache, { recursive: true })
  const variant = variants[system]
  const tree = {
    what: `the image of the nodes (${variant.name}${docker ? ', Docker' : ''})`,
    suite: variant.suite,
    packages: [...variant.packages, ...(docker ? variant.dockerPackages : [])],
    customise: ['customise.sh', ...(docker ? ['docker.sh'] : []), ...variant.scripts].map(readScript).join(''),
  }
  return ensureDebian(tree, log)
}
