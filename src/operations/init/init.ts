// Creates the cluster file from a running cluster or from a backup, depending on the flags.

import { randomUUID } from 'node:crypto'
import { existsSync } from 'node:fs'
import { resolve } from 'node:path'
import { DcosctlError, describeFailure, usageError } from '../../base/errors.ts'
import type { Reporter } from '../../base/reporter.ts'
import { formatCount } from '../../base/text/format.ts'
import { getSuggestedArgs, type Suggestion, suggest, toFlags } from '../../base/text/suggestion.ts'
import { wrapWithoutBreakingCommand } from '../../base/text/wrap.ts'
import { openAccountSigningKeys } from '../../cluster/context/open-store.ts'
import { toUserFacingError } from '../../cluster/context/operator-error.ts'
import { sshKeyFingerprint } from '../../formats/ssh-key.ts'
import { nodeNamePattern } from '../../plan/facts/node-name.ts'
import {
  applyBackupSetup,
  type BackupSetupFlags,
  type BackupSetupJson,
  backupSetupSuggestion,
  hasBackupSetupFlags,
  planBackupSetup,
  reportBackupSetup,
} from './backup-setup.ts'
import { describeUnsavedGenconf } from './bootstrap-host.ts'
import {
  assertNoClusterFile,
  formatConnectionStringClusterFile,
  formatDcosClusterFile,
  formatEnsembleClusterFile,
  toClusterFileSshSection,
  writeClusterFile,
} from './cluster-file.ts'
import { type ConnectedEnsemble, queryServersOfConnectionString } from './connection-string.ts'
import { type DiscoveredCluster, discoverClusterFromHost } from './discover.ts'
import type { DiscoveredEnsemble } from './ensemble.ts'
import {
  type InitFromStoreOptions,
  recoverClusterFileFromStore,
  writeClusterFileForReplacementEnsemble,
} from './from-store.ts'
import { describeEnsemblesInStore } from './known-ensembles.ts'
import { openStoreOfFlag, type StoreSetting } from './store-flag.ts'
import {
  parseZookeeperSecurityFlags,
  type ZookeeperSecurityFlags,
  type ZookeeperSecuritySettings,
} from './zookeeper-security.ts'

type MasterFlag = 'master' | 'zookeeper' | 'connect' | 'user' | 'jump' | 'known-hosts'
type StoreFlag = 'from' | 'signer' | 'endpoint' | 'region' | 'age-identity'
export type InitFlags = {
  readonly [flag in MasterFlag | StoreFlag | 'identity' | 'name' | 'config']: string | undefined
} & BackupSetupFlags &
  ZookeeperSecurityFlags

interface InitResult {
  readonly text: string
  /** The part of the text that the operator must also see with `--json`. */
  readonly notice?: string
  readonly json:
    | Awaited<ReturnType<typeof recoverClusterFileFromStore>>
    | ({ readonly path: string; readonly backups?: BackupSetupJson } & Pick<
        DiscoveredCluster,
        'clusterId' | 'masters' | 'agents'
      >)
    | ({
        readonly path: string
        readonly kind: 'zookeeper'
        readonly clusterId: string
        readonly backups?: BackupSetupJson
      } & (Pick<DiscoveredEnsemble, 'members'> | Pick<ConnectedEnsemble, 'connect' | 'servers'>))
}

const nextStepSuggestion = suggest`Next, check the cluster:  dcosctl check`

/**
 * Runs `dcosctl init`.
 * @param dcosctlFolder the folder where dcosctl is installed
 */
export async function initClusterFile(
  flags: InitFlags,
  dcosctlFolder: string,
  reporter: Reporter,
): Promise<InitResult> {
  const clusterFilePath = resolve(flags.config ?? process.env.DCOSCTL_CONFIG ?? 'dcosctl.yaml')
  try {
    return await createClusterFile(clusterFilePath, flags, dcosctlFolder, reporter)
  } catch (error) {
    throw existsSync(clusterFilePath) ? error : adaptSuggestionsToInit(error, flags.master)
  }
}

async function createClusterFile(
  path: string,
  flags: InitFlags,
  dcosctlFolder: string,
  reporter: Reporter,
): Promise<InitResult> {
  const { zookeeper, connect, master: firstHost = zookeeper ?? connect, name } = flags
  assertNoClusterFile(path)
  if (name !== undefined && !nodeNamePattern.test(name))
    throw usageError(`--name ${name} is not a name: use letters, digits, dots and dashes.`)
  if (flags.from !== undefined && hasBackupSetupFlags(flags))
    throw usageError(
      '--from takes the store and the encryption from the backup.',
      'leave out --store, --new-age-key, --encrypt-to and --no-encryption',
    )
  const recoveryOptions = await parseRecoveryFlags(flags)
  const zkSecurity = await parseZookeeperSecurityFlags(flags)
  if (firstHost === undefined && recoveryOptions && zkSecurity)
    throw usageError('--from takes the settings for TLS and logins from the backup.', 'leave out their flags')
  if (firstHost === undefined) return onNewControlHost(recoveryOptions, flags, path)
  const backups = await planBackupSetup(flags, path)
  const clusterSetup =
    connect === undefined
      ? await discoverOverSsh(firstHost, flags, path, zkSecurity, reporter)
      : setUpConnection(
          path,
          await queryServersOfConnectionString(reporter, connect, zkSecurity, recoveryOptions !== undefined),
        )
  if (recoveryOptions) {
    if (clusterSetup.serverSettings) return takeOver(recoveryOptions, path, clusterSetup, zkSecurity)
    throw usageError(`${firstHost} is a DC/OS master, and only an ensemble can take over the id of another.`)
  }
  const { json } = clusterSetup
  const warnings = 'findWarnings' in clusterSetup ? await clusterSetup.findWarnings(backups?.store) : []
  const text = [clusterSetup.text, ...warnings].join('\n')
  const clusterFileParts = clusterSetup.formatClusterFile(name)
  const schemaPath = resolve(dcosctlFolder, 'runbooks/cluster-file.schema.json')
  const saveClusterFile = () => writeClusterFile(path, clusterFileParts, { schemaPath, backups, zookeeper: zkSecurity })
  if (!backups) {
    await saveClusterFile()
    return {
      text: [text, nextStepSuggestion, backupSetupSuggestion].join('\n'),
      ...(warnings.length > 0 && { notice: warnings.join('\n') }),
      json,
    }
  }
  await applyBackupSetup(backups, saveClusterFile)
  const report = await reportBackupSetup(backups)
  const config = path !== resolve('dcosctl.yaml') && path
  return {
    text: [text, report.text, suggest`Next, take the first backup:  dcosctl backup ${toFlags({ config })}`].join('\n'),
    notice: [...warnings, report.text].join('\n'),
    json: { ...json, backups: report.json },
  }
}

async function discoverOverSsh(
  loginTarget: string,
  flags: InitFlags,
  clusterFilePath: string,
  zkSecurity: ZookeeperSecuritySettings | undefined,
  reporter: Reporter,
) {
  const expectedKind = flags.zookeeper === undefined ? 'dcos' : 'zookeeper'
  const usesTls = zkSecurity?.tls !== undefined
  const discovery = await discoverClusterFromHost(
    { ...parseLoginTarget(loginTarget, flags), expectedKind, usesTls, newKnownHosts: `${clusterFilePath}.known_hosts` },
    reporter,
  )
  if ('via' in discovery) {
    const { connect, via, access, isWithoutSudo, notes } = discovery
    const viaSettings = { via, ...(access && toClusterFileSshSection(access, isWithoutSudo)) }
    const ensemble = await queryServersOfConnectionString(reporter, connect, zkSecurity, false, viaSettings)
    return setUpConnection(clusterFilePath, { ...ensemble, notes: [...ensemble.notes, ...notes] }, viaSettings)
  }
  return 'members' in discovery ? setUpEnsemble(clusterFilePath, discovery) : setUpDcos(clusterFilePath, discovery)
}

function setUpConnection(
  clusterFilePath: string,
  { connect, servers, notes }: ConnectedEnsemble,
  viaSettings: object = {},
) {
  const summaryText = [
    `Created ${clusterFilePath}: ZooKeeper with ${formatCount(servers.length, 'server')}.`,
    ...servers.map(({ address, mode }) => `  ${address}: ${mode}`),
    ...notes.flatMap(note => wrapWithoutBreakingCommand(note)),
  ].join('\n')
  const newClusterId = randomUUID()
  return {
    text: summaryText,
    json: { path: clusterFilePath, kind: 'zookeeper' as const, clusterId: newClusterId, connect, servers },
    formatClusterFile: (clusterName?: string) =>
      formatConnectionStringClusterFile({ connect, ...viaSettings }, newClusterId, clusterName),
    serverSettings: { connect, ...viaSettings },
  }
}

function setUpEnsemble(clusterFilePath: string, ensemble: DiscoveredEnsemble) {
  const { members, access, isWithoutSudo } = ensemble
  const clusterId = randomUUID()
  return {
    text: `Created ${clusterFilePath}: ZooKeeper with ${formatCount(members.length, 'member')} (${members.map(({ name }) => name).join(', ')}).`,
    json: { path: clusterFilePath, kind: 'zookeeper' as const, clusterId, members },
    formatClusterFile: (clusterName?: string) => formatEnsembleClusterFile(ensemble, clusterId, clusterName),
    serverSettings: { members, ...toClusterFileSshSection(access, isWithoutSudo) },
    async findWarnings(store: StoreSetting | undefined) {
      const ofStore = store ? await describeEnsemblesInStore(await openStoreOfFlag(store), members).catch(() => []) : []
      return [ensemble.warning ?? [], ofStore].flat().flatMap(warning => wrapWithoutBreakingCommand(warning))
    },
  }
}

function setUpDcos(clusterFilePath: string, cluster: DiscoveredCluster) {
  const { masters, agents, clusterId } = cluster
  const masterNamesText = masters.map(foundMaster => foundMaster.name).join(', ')
  return {
    text: `Created ${clusterFilePath}: ${formatCount(masters.length, 'master')} (${masterNamesText}), ${formatCount(agents.length, 'agent')}.`,
    json: { path: clusterFilePath, clusterId, masters, agents },
    formatClusterFile: (clusterName?: string) => formatDcosClusterFile(cluster, clusterName),
    serverSettings: undefined,
    findWarnings: async () => wrapWithoutBreakingCommand(describeUnsavedGenconf(cluster.bootstrapHost)),
  }
}

const missingSourceError = () =>
  usageError(
    'Name either a master, a ZooKeeper server, or a store with backups and the fingerprint of their signer.',
    suggest`for a running cluster:  dcosctl init --master HOST`,
    suggest`for ZooKeeper without DC/OS:  dcosctl init --zookeeper HOST`,
    suggest`for ZooKeeper without SSH:  dcosctl init --connect HOST:PORT,HOST:PORT`,
    suggest`or from a backup:  dcosctl init --from STORE --signer FINGERPRINT`,
  )

/** Returns the options for `--from`. Without `--signer`, the backups must be signed with this account's key. */
async function parseRecoveryFlags(flags: InitFlags): Promise<InitFromStoreOptions | undefined> {
  const { from, signer: fingerprint, endpoint, region, name, store: storeFlag, 'age-identity': ageIdentityPath } = flags
  if (from === undefined) {
    const strayBucketFlag = storeFlag === undefined ? (endpoint ?? region) : undefined
    if ((fingerprint ?? strayBucketFlag ?? ageIdentityPath) !== undefined) throw missingSourceError()
    return undefined
  }
  const sourceOptions = { from, endpoint, region, identity: ageIdentityPath, name }
  if (fingerprint !== undefined) return { ...sourceOptions, signer: fingerprint }
  const signingKey = await openAccountSigningKeys({ signers: [] }, process.env).ownKey()
  if (signingKey.kind === 'usable') return { ...sourceOptions, signer: sshKeyFingerprint(signingKey.key.publicKey) }
  throw usageError(
    '--from needs to know who signed the backups.',
    suggest`add the fingerprint that init or the first backup printed:  --signer SHA256:…`,
  )
}

async function onNewControlHost(
  recovery: InitFromStoreOptions | undefined,
  flags: InitFlags,
  path: string,
): Promise<InitResult> {
  if (!recovery || (flags.user ?? flags.jump ?? flags['known-hosts']) !== undefined) throw missingSourceError()
  const json = await recoverClusterFileFromStore({ ...recovery, identity: recovery.identity ?? flags.identity }, path)
  const outputLines = [
    `Created ${path}${json.knownHosts === undefined ? '' : ` and ${json.knownHosts}`} from backup ${json.backup} of ${json.cluster}.`,
    ...json.notes,
    'Backups lack the SSH keys and passwords that the cluster file names. Copy those files to this host.',
    suggest`Next, see what state the cluster is in:  dcosctl status`,
  ]
  return { text: outputLines.join('\n'), json }
}

async function takeOver(
  recovery: InitFromStoreOptions,
  path: string,
  { text: summaryText, json, serverSettings }: ReturnType<typeof setUpEnsemble | typeof setUpConnection>,
  security: ZookeeperSecuritySettings | undefined,
): Promise<InitResult> {
  const { file, notes } = await writeClusterFileForReplacementEnsemble(recovery, path, serverSettings, security)
  const outputLines = [
    `They take over the id and the backups of ${file.cluster.name} (${file.masters.map(({ name }) => name).join(', ')}).`,
    ...notes,
    suggest`Next, see what a restore would do:  dcosctl restore latest --only zookeeper --plan ${toFlags({ 'age-identity': recovery.identity })} --config ${path}`,
  ]
  return { text: [summaryText, ...outputLines].join('\n'), json: { ...json, clusterId: file.cluster.id } }
}

/**
 * Parses the host to log in to, and its SSH flags. Accepts `core@m1`, as for ssh, or a ZooKeeper connection string such
 * as `zk1:2181,zk2:2181/solr`.
 */
function parseLoginTarget(hostArg: string, { zookeeper, user, jump, identity, 'known-hosts': hostsFile }: InitFlags) {
  const atSignIndex = hostArg.lastIndexOf('@')
  const [, host = hostArg.slice(atSignIndex + 1), server] =
    (zookeeper && /^([^:,/]+)(?::([\w.-]+))?([,/]|$)/.exec(hostArg.slice(atSignIndex + 1))) || []
  return {
    master: host,
    server,
    user: user ?? (atSignIndex > 0 ? hostArg.slice(0, atSignIndex) : undefined),
    jump,
    identities: identity ? [resolve(identity)] : [],
    knownHosts: hostsFile ? [resolve(hostsFile)] : [],
  }
}

function needsClusterFile(suggestion: Suggestion): boolean {
  const [program, subcommand] = getSuggestedArgs(suggestion)
  return program === 'dcosctl' && subcommand !== 'init'
}

/**
 * Fits the suggestions of an error to `init`, which shares its code with commands that have a cluster file.
 * @param masterHost the host of `--master`, which is worth a look if no other suggestion is left
 */
function adaptSuggestionsToInit(originalError: unknown, masterHost: string | undefined): unknown {
  const error = toUserFacingError(originalError)
  const { code, what, state, next } = describeFailure(error)
  if (!next.some(needsClusterFile)) return originalError
  const usable = next.filter(suggestion => !needsClusterFile(suggestion))
  const fallback =
    masterHost === undefined
      ? suggest`to see each step, run the same command with:  --verbose`
      : suggest`see which services of DC/OS run there:  ssh ${masterHost} systemctl list-units --all 'dcos-*'`
  const errorDetails = { what, ...(state && { state }), next: usable.length > 0 ? usable : [fallback], cause: error }
  // An internal error is printed with its stack.
  return Object.assign(new DcosctlError(code, errorDetails), { stack: error.stack })
}
