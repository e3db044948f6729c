// Recovers the cluster file and known hosts from a backup.
// Anybody with access to the store may have written there, so nothing is used unless the named
// signer has signed it.

import { rm } from 'node:fs/promises'
import { resolve } from 'node:path'
import { isMap, parseDocument } from 'yaml'
import { suggest } from '../../base/text/suggestion.ts'
import { parseClusterFile } from '../../cluster/config/load.ts'
import type { ClusterFile } from '../../cluster/config/schema.ts'
import { isEnsemble } from '../../cluster/context/kind.ts'
import { openStore } from '../../cluster/context/open-store.ts'
import { isBackupId, manifestFileName } from '../../store/manifest.ts'
import { parseSigner } from '../../store/signed.ts'
import type { Store } from '../../store/store.ts'
import {
  nothingWrittenError,
  readBackedUpClusterFileAndHosts,
  type SignerAndIdentity,
} from './backed-up-cluster-file.ts'
import { writeNewPrivateFile } from './cluster-file.ts'
import type { BucketFlags } from './store-flag.ts'
import type { ZookeeperSecuritySettings } from './zookeeper-security.ts'

export interface InitFromStoreOptions extends BucketFlags, SignerAndIdentity {
  /** The store to recover from: `s3://bucket/prefix`, or a directory. */
  readonly from: string
  readonly name: string | undefined
}

export interface RecoveredClusterFileAndHosts {
  readonly path: string
  /** Not set for an ensemble that is reached by its connection string. */
  readonly knownHosts?: string
  readonly backup: string
  readonly cluster: string
  /** Notes about newer backups that are damaged, and about what to change in the cluster file. */
  readonly notes: readonly string[]
}

/**
 * Writes the recovered cluster file to `clusterFilePath`, and the known hosts next to it.
 * @throws DcosctlError, StoreError; then nothing was written
 */
export async function recoverClusterFileFromStore(
  options: InitFromStoreOptions,
  clusterFilePath: string,
): Promise<RecoveredClusterFileAndHosts> {
  const { text, hosts, knownHosts: hostsPath, backup, file, notes } = await loadControlFiles(options, clusterFilePath)
  if (hosts === undefined) {
    await writeNewPrivateFile(clusterFilePath, text)
    return { path: clusterFilePath, backup, cluster: file.cluster.name, notes }
  }
  await writeNewPrivateFile(hostsPath, hosts)
  await writeNewPrivateFile(clusterFilePath, text).catch(async (error: unknown) => {
    await rm(hostsPath, { force: true })
    throw error
  })
  return { path: clusterFilePath, knownHosts: hostsPath, backup, cluster: file.cluster.name, notes }
}

/**
 * Writes the cluster file from a backup, with its members replaced by those of a new ensemble, which takes over the old
 * one's id, name, stores and keys.
 * @param serverSettings `members` or `connect`, and the keys that say how they are reached
 * @throws the same errors as `recoverClusterFileFromStore`
 */
export async function writeClusterFileForReplacementEnsemble(
  options: InitFromStoreOptions,
  clusterFilePath: string,
  serverSettings: Readonly<Record<string, unknown>>,
  zookeeperSecurity: ZookeeperSecuritySettings = {},
): Promise<Pick<RecoveredClusterFileAndHosts, 'notes'> & { readonly file: ClusterFile }> {
  const { text, file, notes } = await loadControlFiles(options, clusterFilePath)
  if (!isEnsemble({ file }))
    throw nothingWrittenError(
      'USAGE',
      `${file.cluster.name} is a DC/OS cluster: an ensemble can't take over its backups.`,
    )
  const yamlDocument = parseDocument(text)
  for (const settingKey of ['members', 'ssh', 'connect', 'via'])
    if (settingKey in serverSettings) yamlDocument.set(settingKey, yamlDocument.createNode(serverSettings[settingKey]))
    else yamlDocument.delete(settingKey)
  // The members' ports were chosen by the flags, so the old TLS settings can't stay. Logins stay unless they are named.
  if (file.zookeeper.tls) yamlDocument.deleteIn(['zookeeper', 'tls'])
  for (const [securityKey, securityValue] of Object.entries(zookeeperSecurity))
    if (securityValue) yamlDocument.setIn(['zookeeper', securityKey], yamlDocument.createNode(securityValue))
  await writeNewPrivateFile(clusterFilePath, yamlDocument.toString({ lineWidth: 0 }))
  return { file, notes }
}

async function loadControlFiles(options: InitFromStoreOptions, clusterFilePath: string) {
  if (!/^SHA256:[A-Za-z0-9+/]{43}$/.test(options.signer))
    throw nothingWrittenError(
      'USAGE',
      `--signer ${options.signer} is not a fingerprint.`,
      'it begins with SHA256:, as init or the first backup printed it',
    )
  const store = await openSourceStore(options)
  const cluster = await findClusterName(store, options.name)
  const { manifest, key, clusterFile, hosts, skipped } = await readBackedUpClusterFileAndHosts(store, cluster, options)
  const knownHostsPath = `${clusterFilePath}.known_hosts`
  const edited = withNewAccess(clusterFile, hosts === undefined ? undefined : knownHostsPath, `${manifest.host} ${key}`)
  const parseResult = parseClusterFile(edited)
  if ('findings' in parseResult) {
    const [firstFinding] = parseResult.findings
    throw nothingWrittenError(
      'CHECK_FAILED',
      `The cluster file in ${manifest.backup} can't be used by this version: line ${firstFinding?.line}: ${firstFinding?.path} ${firstFinding?.message}.`,
    )
  }
  const hookNotes = parseDocument(clusterFile).has('hooks')
    ? ['Its hooks are left out, since a backup never brings commands for this host. Add them again.']
    : []
  const notes = [...skipped, ...hookNotes, ...(await warnIfOtherMainStore(parseResult.file, store))]
  return { text: edited, hosts, knownHosts: knownHostsPath, backup: manifest.backup, file: parseResult.file, notes }
}

async function warnIfOtherMainStore(clusterFile: ClusterFile, usedStore: Store): Promise<readonly string[]> {
  const mainStoreLocation = clusterFile.store && (await openStore(clusterFile)).where
  if (mainStoreLocation === undefined || mainStoreLocation === usedStore.where) return []
  return [
    `The cluster file still names ${mainStoreLocation} as the main store, not ${usedStore.where}. If that is lost, change \`store\` in it.`,
  ]
}

async function openSourceStore({ from, endpoint, region = 'us-east-1' }: InitFromStoreOptions): Promise<Store> {
  const [, bucket, prefix = ''] = /^s3:\/\/([^/]+)(?:\/(.*?))?\/?$/.exec(from) ?? []
  if (bucket === undefined) {
    const { createDirectoryStore } = await import('../../store/directory.ts')
    return createDirectoryStore(resolve(from))
  }
  const { createS3Store } = await import('../../store/s3.ts')
  return createS3Store({ bucket, prefix, region, endpoint, pathStyle: endpoint !== undefined }, () => new Date())
}

async function findClusterName(store: Store, named: string | undefined): Promise<string> {
  const clusterNames = new Set<string>()
  for await (const { key } of store.list(named === undefined ? '' : `${named}/`)) {
    const [clusterName = '', backupId = '', objectName] = key.split('/')
    if (isBackupId(backupId) && objectName === manifestFileName) clusterNames.add(clusterName)
  }
  const [firstClusterName, ...otherNames] = clusterNames
  if (firstClusterName === undefined)
    throw nothingWrittenError('CHECK_FAILED', `There is no backup${named ? ` of ${named}` : ''} in ${store.where}.`)
  if (otherNames.length === 0) return firstClusterName
  throw nothingWrittenError(
    'USAGE',
    `${store.where} has backups of ${[...clusterNames].join(', ')}.`,
    suggest`choose one:  --name CLUSTER`,
  )
}

/**
 * Updates the cluster file's text, keeping comments. Adds the lost host's key to `signers`, because this account has a
 * different key.
 */
function withNewAccess(clusterFileText: string, knownHostsPath: string | undefined, newSignerLine: string): string {
  const yamlDocument = parseDocument(clusterFileText)
  if (!isMap(yamlDocument.contents))
    throw nothingWrittenError('CHECK_FAILED', 'The cluster file in the backup is not valid.')
  if (knownHostsPath !== undefined) yamlDocument.setIn(['ssh', 'knownHosts'], yamlDocument.createNode([knownHostsPath]))
  yamlDocument.delete('hooks')
  const oldSigners: unknown = yamlDocument.toJS().signers ?? []
  const oldSignerLines = Array.isArray(oldSigners) ? oldSigners.map(String) : []
  const { publicKey: lostHostKey } = parseSigner(newSignerLine)
  if (!oldSignerLines.some(signerLine => parseSigner(signerLine).publicKey.equals(lostHostKey)))
    yamlDocument.setIn(['signers'], yamlDocument.createNode([...oldSignerLines, newSignerLine]))
  return yamlDocument.toString({ lineWidth: 0 })
}
