// Recovers the cluster file and known hosts from a backup.
// Anybody with access to the store may have written there, so nothing is used unless the named
// signer has signed it.

import { rm } from 'node:fs/promises'
import { resolve } from 'node:path'
import { isMap, parseDocument } from 'yaml'
import { DcosctlError } from '../base/errors.ts'
import { decrypterFor } from '../config/identity-file.ts'
import { parseClusterFile } from '../config/load.ts'
import type { ClusterFile } from '../config/schema.ts'
import { readManifest } from '../store/backups.ts'
import { collected } from '../store/bytes.ts'
import { isBackupId, type Manifest, manifestName, takenAt } from '../store/manifest.ts'
import { openObject } from '../store/open-object.ts'
import { parseSigner, whoSigned } from '../store/signed.ts'
import type { Store } from '../store/store.ts'
import { sshKeys, writeNew } from './cluster-file.ts'
import type { DiscoveredEnsemble } from './ensemble.ts'

export interface RecoveryOptions {
  /** `s3://bucket/prefix`, or a directory. */
  readonly from: string
  readonly endpoint: string | undefined
  readonly region: string | undefined
  /** In the format of `ssh-keygen -l`. */
  readonly signer: string
  /** Path of an age identity file. */
  readonly identity: string | undefined
  readonly name: string | undefined
}

export interface RecoveredFiles {
  readonly path: string
  readonly knownHosts: string
  readonly backup: string
  readonly cluster: string
}

const refuse = (code: 'USAGE' | 'REFUSED' | 'CHECK_FAILED', what: string, ...next: readonly string[]): DcosctlError =>
  new DcosctlError(code, { what, state: 'Nothing was written.', next })

/**
 * @param path of the cluster file; the known hosts go beside it
 * @throws DcosctlError, StoreError; then nothing was written
 */
export async function recoverFromStore(lost: RecoveryOptions, path: string): Promise<RecoveredFiles> {
  const { text, hosts, knownHosts, backup, file } = await controlFiles(lost, path)
  await writeNew(knownHosts, hosts)
  await writeNew(path, text).catch(async (error: unknown) => {
    await rm(knownHosts, { force: true })
    throw error
  })
  return { path, knownHosts, backup, cluster: file.cluster.name }
}

/**
 * The cluster file of the backup with other members: they take over its id, name, stores and keys.
 * @throws as `recoverFromStore`
 */
export async function takeOverFromStore(
  lost: RecoveryOptions,
  path: string,
  { members, access }: DiscoveredEnsemble,
): Promise<{ readonly backup: string; readonly file: ClusterFile }> {
  const { text, backup, file } = await controlFiles(lost, path)
  if (!file.members)
    throw refuse('USAGE', `${file.cluster.name} is a DC/OS cluster: an ensemble can't take over its backups.`)
  const document = parseDocument(text)
  document.set('members', document.createNode(members))
  document.set('ssh', document.createNode(sshKeys(access)))
  await writeNew(path, document.toString({ lineWidth: 0 }))
  return { backup, file }
}

async function controlFiles(lost: RecoveryOptions, path: string) {
  if (!/^SHA256:[A-Za-z0-9+/]{43}$/.test(lost.signer))
    throw refuse(
      'USAGE',
      `--signer ${lost.signer} is not a fingerprint.`,
      'it begins with SHA256:, as init or the first backup printed it',
    )
  const store = await openNamed(lost)
  const cluster = await clusterIn(store, lost.name)
  const { manifest, key } = await newestOf(store, cluster, lost.signer)
  const read = async (kind: string) => {
    const object = manifest.objects.find(({ content }) => content.kind === kind)
    if (!object) throw refuse('CHECK_FAILED', `${manifest.backup} holds no ${kind}.`)
    const isEncrypted = object.name.endsWith('.age')
    if (isEncrypted && lost.identity === undefined)
      throw refuse(
        'USAGE',
        `${manifest.backup} is encrypted.`,
        'name the file that age-keygen wrote:  --age-identity FILE',
      )
    const decrypt = isEncrypted && lost.identity !== undefined ? await decrypterFor(lost.identity) : undefined
    return (
      await collected(openObject({ store, cluster, backup: manifest.backup }, object, decrypt), largest)
    ).toString()
  }
  const [clusterFile, hosts] = [await read('cluster-file'), await read('known-hosts')]
  const knownHosts = `${path}.known_hosts`
  const text = withNewAccess(clusterFile, knownHosts, `${manifest.host} ${key}`)
  const parsed = parseClusterFile(text)
  if ('findings' in parsed) {
    const [first] = parsed.findings
    throw refuse(
      'CHECK_FAILED',
      `The cluster file in ${manifest.backup} can't be used by this version: line ${first?.line}: ${first?.path} ${first?.says}.`,
    )
  }
  return { text, hosts, knownHosts, backup: manifest.backup, file: parsed.file }
}

/** Bytes. Enough for the known hosts of ten thousand agents. */
const largest = 32 * 1024 * 1024

async function openNamed({ from, endpoint, region = 'us-east-1' }: RecoveryOptions): Promise<Store> {
  const [, bucket, prefix = ''] = /^s3:\/\/([^/]+)(?:\/(.*?))?\/?$/.exec(from) ?? []
  if (bucket === undefined) {
    const { directoryStore } = await import('../store/directory.ts')
    return directoryStore(resolve(from))
  }
  const { s3Store } = await import('../store/s3.ts')
  return s3Store({ bucket, prefix, region, endpoint, pathStyle: endpoint !== undefined }, () => new Date())
}

async function clusterIn(store: Store, named: string | undefined): Promise<string> {
  const names = new Set<string>()
  for await (const { key } of store.list(named === undefined ? '' : `${named}/`)) {
    const [cluster = '', backup = '', object] = key.split('/')
    if (isBackupId(backup) && object === manifestName) names.add(cluster)
  }
  const [only, ...others] = names
  if (only === undefined)
    throw refuse('CHECK_FAILED', `There is no backup${named ? ` of ${named}` : ''} in ${store.where}.`)
  if (others.length === 0) return only
  throw refuse('USAGE', `${store.where} has backups of ${[...names].join(', ')}.`, 'choose one:  --name CLUSTER')
}

/** The newest one that this signer signed and that has a cluster file. */
async function newestOf(
  store: Store,
  cluster: string,
  signer: string,
): Promise<{ readonly manifest: Manifest; readonly key: string }> {
  const names: string[] = []
  for await (const { key } of store.list(`${cluster}/`)) {
    const [, backup = '', object] = key.split('/')
    if (isBackupId(backup) && object === manifestName && takenAt(backup).getTime() < Date.now() + dayLong)
      names.push(backup)
  }
  let signed = 0
  for (const backup of names.toSorted().toReversed()) {
    const seen = await readManifest(store, cluster, backup)
    if (!('manifest' in seen) || seen.manifest.cluster.name !== cluster) continue
    const by = await whoSigned(store, cluster, seen.manifest, [])
    if (by.by !== 'unknown-signer' || by.fingerprint !== signer) continue
    signed++
    if (seen.manifest.objects.some(({ content }) => content.kind === 'cluster-file'))
      return { manifest: seen.manifest, key: by.key }
  }
  const what =
    signed === 0
      ? `None of the ${names.length} backups of ${cluster} in ${store.where} was signed by ${signer}.`
      : `${signed} backups of ${cluster} were signed by ${signer}, and none holds a cluster file.`
  throw refuse('CHECK_FAILED', what, 'ask the cluster instead:  dcosctl init --master HOST')
}

const dayLong = 24 * 60 * 60 * 1000

/** Keeps comments. Lists the lost host's key, because this account has another one. */
function withNewAccess(text: string, knownHosts: string, signer: string): string {
  const document = parseDocument(text)
  if (!isMap(document.contents)) throw refuse('CHECK_FAILED', 'The cluster file in the backup is not valid.')
  document.setIn(['ssh', 'knownHosts'], document.createNode([knownHosts]))
  const before: unknown = document.toJS().signers ?? []
  const lines = Array.isArray(before) ? before.map(String) : []
  const { publicKey } = parseSigner(signer)
  if (!lines.some(line => parseSigner(line).publicKey.equals(publicKey)))
    document.setIn(['signers'], document.createNode([...lines, signer]))
  return document.toString({ lineWidth: 0 })
}
