// Verifies one backup and saves the result in the store.

import { because, wrongUsage } from '../../base/errors.ts'
import { withScratchFolder } from '../../base/files/scratch-folder.ts'
import { decrypterFor } from '../../cluster/config/identity-file.ts'
import { idInZookeeper } from '../../cluster/context/kind.ts'
import type { World } from '../../cluster/context/world.ts'
import { readManifest } from '../../store/backups.ts'
import { hasKind, type Manifest } from '../../store/manifest.ts'
import type { Decrypt } from '../../store/open-object.ts'
import { type Signed, whoSigned } from '../../store/signed.ts'
import { type Store, StoreError } from '../../store/store.ts'
import {
  readVerified,
  recordVerified,
  type Verified,
  type VerifiedLevel,
  verifiedLevels,
} from '../../store/verified.ts'
import { formatFindings, verifiedAfter } from '../../store/verified-after.ts'
import { type DamagedObject, type Verification, verifyBackup } from '../../store/verify-backup.ts'
import { decodeObject } from '../objects/sources.ts'
import { type Drilled, drill } from './drill.ts'
import { drillHere } from './drill-here.ts'
import { drillOnMaster } from './drill-on-master.ts'
import { backupOpener, type OpenedBackup } from './open-backup.ts'
import { roomFor } from './trial-restore/scratch-server.ts'

export interface VerifyRequest {
  readonly level: VerifiedLevel
  readonly identity: string | undefined
  /** The master to run the drill on. Undefined means this machine. */
  readonly drillOn: string | undefined
  readonly zookeeperHome: string | undefined
  readonly record: boolean
}

export interface VerifiedOne extends Verification {
  /** The highest level that passed; undefined if the bytes themselves are damaged. */
  readonly reached: VerifiedLevel | undefined
  /** The reason why verification stopped below the requested level although nothing is wrong. */
  readonly short: string | undefined
  readonly zookeeper: OpenedBackup['zookeeper']
  readonly remarks: readonly string[]
  /** The signature's status. Undefined if the manifest can't be read. */
  readonly signed: Signed | undefined
  readonly drilled: Drilled | undefined
  /** The reason why the result could not be saved in the store. */
  readonly unrecorded: string | undefined
  /** This result merged with earlier ones, whether or not it was saved. */
  readonly verification: Verified
}

export type Say = (text: string) => void

/**
 * Verifies one backup and, if asked, records the result.
 * @throws DcosctlError USAGE if an identity is needed and missing; StoreError
 */
export async function verifyOne(
  world: World,
  store: Store,
  backup: string,
  asked: VerifyRequest,
  say: Say,
): Promise<VerifiedOne> {
  const { cluster } = world.file
  const seen = await readManifest(store, cluster.name, backup)
  const manifest = 'manifest' in seen ? seen.manifest : undefined
  const isEncrypted = manifest !== undefined && manifest.encryption !== 'none'
  const deep = asked.level === 'opened' || asked.level === 'drilled'
  if (isEncrypted && asked.identity === undefined && deep) {
    throw wrongUsage(
      `${backup} is encrypted. Pass the age identity file that decrypts it.`,
      'with the file that age-keygen wrote:  --identity FILE',
    )
  }
  const decrypt = isEncrypted && asked.identity !== undefined ? await decrypterFor(asked.identity) : undefined
  const found =
    deep && manifest
      ? await withScratchFolder(roomOf(manifest), folder =>
          verifyDeep(world, store, manifest, folder, { asked, decrypt, say }),
        )
      : await verifyFlat(store, cluster.name, backup, isEncrypted, { asked, decrypt, say })
  const verification = await withEarlierResults(world, store, found, asked.level)
  const unrecorded = asked.record && manifest ? await record(world, store, verification) : undefined
  const signed = manifest && (await whoSigned(store, cluster.name, manifest, await world.signing.trusted()))
  return { ...found, signed, unrecorded, verification }
}

type Found = Omit<VerifiedOne, 'unrecorded' | 'signed' | 'verification'>

interface How {
  readonly asked: VerifyRequest
  readonly decrypt: Decrypt | undefined
  readonly say: Say
}

async function verifyFlat(
  store: Store,
  cluster: string,
  backup: string,
  isEncrypted: boolean,
  { asked, decrypt, say }: How,
): Promise<Found> {
  const closed = isEncrypted && decrypt === undefined && asked.level === 'decoded'
  const level = closed ? 'stored' : asked.level
  const verification = await verifyBackup(store, cluster, backup, {
    level: level === 'stored' ? level : { decode: decodeObject, ...(decrypt ? { decrypt } : {}) },
    progress: percent(say),
  })
  return {
    ...verification,
    reached: reachedOf(verification.findings, level),
    short: closed ? 'encrypted; use --identity FILE to check more' : undefined,
    zookeeper: undefined,
    remarks: [],
    drilled: undefined,
  }
}

async function verifyDeep(
  world: World,
  store: Store,
  { backup }: Manifest,
  folder: string,
  { asked, decrypt, say }: How,
): Promise<Found> {
  const { cluster } = world.file
  const { decode, result } = backupOpener(folder, idInZookeeper(world))
  const verification = await verifyBackup(store, cluster.name, backup, {
    level: { decode, ...(decrypt ? { decrypt } : {}) },
    progress: percent(say),
  })
  const { zookeeper, remarks, findings: more, behind } = result()
  const findings = [...verification.findings, ...more]
  const opened = {
    ...verification,
    findings,
    zookeeper,
    remarks,
    short: undefined,
    ...(verification.manifest && { manifest: withBehind(verification.manifest, behind) }),
  }
  if (asked.level !== 'drilled' || findings.length > 0)
    return { ...opened, reached: reachedOf(findings, 'opened'), drilled: undefined }
  if (!zookeeper) {
    const short = 'it has no files of ZooKeeper to start a server from'
    return { ...opened, reached: 'opened', short, drilled: undefined }
  }
  const drilled = await drillIt(world, zookeeper, asked, say)
  const differing = differencesIn(zookeeper.object, drilled)
  return { ...opened, drilled, findings: differing, reached: reachedOf(differing, 'drilled') }
}

/** Adds the `behind` field, which manifests of this release record themselves, to an older manifest. */
const withBehind = (manifest: Manifest, behind: OpenedBackup['behind']): Manifest => ({
  ...manifest,
  objects: manifest.objects.map(object => {
    const found = behind.get(object.name)
    return found && hasKind(object, 'replicated-logs')
      ? { ...object, content: { ...object.content, behind: found } }
      : object
  }),
})

async function drillIt(
  world: World,
  zookeeper: NonNullable<OpenedBackup['zookeeper']>,
  asked: VerifyRequest,
  say: Say,
): Promise<Drilled> {
  const compared = (done: number) => say(`compared ${done} of ${zookeeper.znodes} znodes`)
  if (asked.drillOn === undefined) {
    say('starting a scratch ZooKeeper')
    return drill(zookeeper, await drillHere(zookeeper.files, asked.zookeeperHome), compared)
  }
  let sent = 0
  const place = await drillOnMaster(world, asked.drillOn, zookeeper.files, asked.zookeeperHome, bytes => {
    sent += bytes
    say(`${Math.floor((100 * sent) / Math.max(1, zookeeper.files.bytes))} %  to ${asked.drillOn}`)
  })
  try {
    return await drill(zookeeper, place, compared)
  } finally {
    await place.close()
  }
}

function differencesIn(object: string, { problem, differences }: Drilled): readonly DamagedObject[] {
  if (problem !== undefined)
    return [{ object, fault: 'differs', saw: problem, wanted: 'a server with the state of the backup' }]
  return differences.map(({ path, saw, wanted }) => ({ object, fault: 'differs', saw: `${path}: ${saw}`, wanted }))
}

const percent =
  (say: Say) =>
  ({ object, bytes, of }: { readonly object: string; readonly bytes: number; readonly of: number }) =>
    say(`${Math.floor((100 * bytes) / Math.max(1, of))} %  ${object}`)

const roomOf = ({ objects }: Manifest): number => {
  const plain = objects
    .filter(({ content }) => content.kind === 'zookeeper-files')
    .reduce((sum, { plainBytes }) => sum + plainBytes, 0)
  return roomFor({ bytes: plain, snapshotBytes: plain })
}

/** Returns the verification level that a finding fails. The levels below it passed. */
function levelOf({ fault }: DamagedObject, asked: VerifiedLevel): VerifiedLevel {
  if (fault === 'differs') return 'drilled'
  if (fault === 'contradicts') return 'opened'
  if (fault === 'not decodable') return asked === 'drilled' ? 'opened' : asked
  return 'stored'
}

function lowest(findings: readonly DamagedObject[], asked: VerifiedLevel): VerifiedLevel | undefined {
  return verifiedLevels.find(level => findings.some(finding => levelOf(finding, asked) === level))
}

function reachedOf(findings: readonly DamagedObject[], asked: VerifiedLevel): VerifiedLevel | undefined {
  const failed = lowest(findings, asked)
  if (failed === undefined) return asked
  // A backup that can't be opened may not be decodable either; only its bytes are known to be good.
  if (failed === 'opened' && findings.some(({ fault }) => fault === 'not decodable')) return 'stored'
  return verifiedLevels[verifiedLevels.indexOf(failed) - 1]
}

async function withEarlierResults(
  { file: { cluster }, signing }: World,
  store: Store,
  { backup, findings, reached, manifest }: Found,
  asked: VerifiedLevel,
): Promise<Verified> {
  const before = manifest && (await readVerified(store, cluster, backup, await signing.trusted()))
  const level = lowest(findings, asked)
  const failed = level && { level, why: formatFindings(findings) }
  // Our signature must not vouch for a record of somebody we don't trust.
  const known = before?.signed.by === 'trusted' ? before : undefined
  return verifiedAfter(known, { backup, clusterId: cluster.id, at: new Date().toISOString(), reached, failed })
}

/**
 * Saves the result. On failure it returns the reason instead of throwing, because a read-only store is not the backup's
 * fault.
 */
async function record({ file, signing }: World, store: Store, verification: Verified): Promise<string | undefined> {
  try {
    const own = await signing.ownKey()
    await recordVerified(store, file.cluster.name, verification, own.is === 'usable' ? own.key : 'nobody')
    return undefined
  } catch (error) {
    if (!(error instanceof StoreError)) throw error
    return because(error)
  }
}
