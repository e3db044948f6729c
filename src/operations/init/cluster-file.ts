// Writes the first cluster file.

import { existsSync } from 'node:fs'
import { open, rm } from 'node:fs/promises'
import { stringify } from 'yaml'
import { errorMessage, usageError } from '../../base/errors.ts'
import { suggest } from '../../base/text/suggestion.ts'
import { parseClusterFile } from '../../cluster/config/load.ts'
import { formatBootstrapComment } from './bootstrap-host.ts'
import type { DiscoveredCluster } from './discover.ts'
import type { DiscoveredEnsemble } from './ensemble.ts'
import type { DiscoveredSshSettings } from './logins.ts'
import type { StoreSetting } from './store-flag.ts'
import type { ZookeeperSecuritySettings } from './zookeeper-security.ts'

export interface StoreAndEncryptionSettings {
  readonly store: StoreSetting
  readonly encryption: 'none' | readonly string[]
}

interface ClusterFileParts {
  readonly settingsYaml: string
  /** Comments for the end of the file. */
  readonly trailingComments: readonly string[]
}

interface FileOptions {
  /** The path of the JSON schema that editors use to complete and validate the file. */
  readonly schemaPath: string
  readonly backups?: StoreAndEncryptionSettings | undefined
  readonly zookeeper?: ZookeeperSecuritySettings | undefined
}

/**
 * Fails if the cluster file exists. Call it before asking the operator anything.
 * @throws DcosctlError USAGE
 */
export function assertNoClusterFile(clusterFilePath: string): void {
  if (!existsSync(clusterFilePath)) return
  throw usageError(
    `${clusterFilePath} already exists, and init never overwrites a cluster file.`,
    suggest`choose another file:  --config FILE`,
  )
}

/** Writes a new cluster file, with comments that explain it. @throws DcosctlError USAGE if it can't be written */
export async function writeClusterFile(
  clusterFilePath: string,
  { settingsYaml, trailingComments }: ClusterFileParts,
  { schemaPath, backups, zookeeper }: FileOptions,
): Promise<void> {
  const clusterFileText = [
    `# yaml-language-server: $schema=${schemaPath}`,
    '# The cluster file of dcosctl. Every key is checked; dcosctl says what it does not know.',
    settingsYaml + (zookeeper ? stringify({ zookeeper }, { lineWidth: 0 }) : ''),
    '# Where backups go, and for whom they are encrypted (age recipients, or the word none):',
    backups ? stringify({ store: backups.store, encryption: backups.encryption }, { lineWidth: 0 }) : storeSuggestions,
    ...trailingComments,
  ].join('\n')
  const parseResult = parseClusterFile(clusterFileText)
  if ('findings' in parseResult)
    throw new Error(`the cluster file that was made has findings: ${JSON.stringify(parseResult.findings)}`)
  await writeNewPrivateFile(clusterFilePath, clusterFileText)
}

/**
 * Creates a private file. It never overwrites one, and never leaves a partial one.
 * @throws DcosctlError USAGE
 */
export async function writeNewPrivateFile(path: string, fileContent: string): Promise<void> {
  try {
    await using fileHandle = await open(path, 'wx', 0o600)
    try {
      await fileHandle.writeFile(fileContent)
      await fileHandle.sync()
    } catch (error) {
      await rm(path, { force: true })
      throw error
    }
  } catch (error) {
    throw usageError(`${path} can't be written: ${errorMessage(error)}.`)
  }
}

/** Returns the key `ssh` of the cluster file, unless it would be empty. */
export function toClusterFileSshSection(
  { user, jump, identities, knownHosts }: DiscoveredSshSettings,
  isWithoutSudo = false,
): { readonly ssh?: Partial<DiscoveredSshSettings> & { readonly sudo?: false } } {
  const ssh = {
    ...(user && { user }),
    ...(jump && { jump }),
    ...(identities.length > 0 && { identities: [...identities] }),
    ...(knownHosts.length > 0 && { knownHosts: [...knownHosts] }),
    ...(isWithoutSudo && { sudo: false as const }),
  }
  return Object.keys(ssh).length > 0 ? { ssh } : {}
}

const storeSuggestions = `# store: { s3: { bucket: my-backups, region: eu-central-1 } }
# store: { directory: /srv/backups }
# encryption: [age1…]
`

const upgradeSuggestions = `# The node upgrade script that the bootstrap node generated, and how agents are upgraded:
# upgrade:
#   scriptUrl: http://bootstrap.example/upgrade/…/dcos_node_upgrade.sh
#   agents: { atMost: 2, canaries: 1, soak: 5m }
`

export const formatEnsembleClusterFile = (
  { members, access, isWithoutSudo }: DiscoveredEnsemble,
  clusterId: string,
  clusterName = 'zookeeper',
): ClusterFileParts => ({
  settingsYaml: stringify({
    kind: 'zookeeper',
    cluster: { name: clusterName, id: clusterId },
    members,
    ...toClusterFileSshSection(access, isWithoutSudo),
  }),
  trailingComments: [],
})

export const formatConnectionStringClusterFile = (
  serverSettings: { readonly connect: string },
  id: string,
  name = 'zookeeper',
): ClusterFileParts => ({
  settingsYaml: stringify({ kind: 'zookeeper', cluster: { name, id }, ...serverSettings }, { lineWidth: 0 }),
  trailingComments: [],
})

export function formatDcosClusterFile(
  { clusterId, clusterName, masters, agents, access, jumpMasterAddress, bootstrapHost }: DiscoveredCluster,
  clusterNameOverride: string | undefined,
): ClusterFileParts {
  const settingsYaml = stringify({
    cluster: { name: clusterNameOverride ?? sanitizeClusterName(clusterName), id: clusterId },
    masters: masters.map(({ name: masterName, address, host: sshHostOverride }) => ({
      name: masterName,
      address,
      host: sshHostOverride,
      ...(address === jumpMasterAddress && { jump: 'none' }),
    })),
    nodes: Object.fromEntries(agents.map(agent => [agent.address, { name: agent.name }])),
    ...toClusterFileSshSection(access),
  })
  return { settingsYaml, trailingComments: [formatBootstrapComment(bootstrapHost), upgradeSuggestions] }
}

/** Returns Mesos' name for the cluster, with invalid characters replaced by dashes. */
function sanitizeClusterName(clusterName: string | undefined): string {
  const sanitizedName = (clusterName ?? '').replaceAll(/[^A-Za-z0-9.-]+/g, '-').replaceAll(/^[-.]+|[-.]+$/g, '')
  return sanitizedName || 'dcos'
}
