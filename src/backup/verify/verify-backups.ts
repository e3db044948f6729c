// Runs `backup verify` for one backup or all.

import { DcosctlError, ifThere, wrongUsage } from '../../base/errors.ts'
import { progressLine } from '../../base/text/progress-line.ts'
import { toStderr } from '../../base/text/terminal.ts'
import { foldText } from '../../base/text/wrap.ts'
import { parseDuration } from '../../cluster/config/duration.ts'
import { nodeWord } from '../../cluster/context/kind.ts'
import { inEveryStore } from '../../cluster/context/stores.ts'
import { masterNames, type World } from '../../cluster/context/world.ts'
import { catalogOf } from '../../cluster/discovery/newest-backup.ts'
import { refuseWhileBusy } from '../../cluster/lock/session.ts'
import { Busy } from '../../cluster/lock/zookeeper/errors.ts'
import { assessBackup } from '../../store/assessment.ts'
import { backupFolder } from '../../store/backup-folder.ts'
import { isBackupId } from '../../store/manifest.ts'
import { WrongIdentity } from '../../store/open-object.ts'
import { isArchived } from '../../store/store.ts'
import type { VerifiedLevel } from '../../store/verified.ts'
import { prepareSignature } from '../create/signature-notes.ts'
import { chosenName, noBackup } from '../read/find-backup.ts'
import { sayRestorable } from '../read/restorable-text.ts'
import { versionsOfBackup } from '../read/version-of-backup.ts'
import { versionsOfMasters } from '../read/versions-of-masters.ts'
import { oldestVerifiedFirst } from './verify-all.ts'
import { type VerifyRequest, verifyOne } from './verify-one.ts'
import { type VerifiedAndAssessed, verificationError, verificationJson, verificationText } from './verify-text.ts'

interface VerifyFlags extends Omit<VerifyRequest, 'level' | 'identity'> {
  readonly level: 'stored' | 'decoded'
  readonly open: boolean
  readonly drill: boolean
  readonly identity?: string | undefined
  readonly all: boolean
  readonly within?: string | undefined
}

type OneJson = ReturnType<typeof verificationJson>

interface Answer {
  readonly text: string
  readonly json: { readonly store: string } & (
    | OneJson
    | { readonly backups: readonly OneJson[]; readonly left: number; readonly archived: readonly string[] }
  )
  readonly ending: DcosctlError | undefined
}

interface TypedFlags extends Omit<VerifyFlags, 'drillOn' | 'zookeeperHome' | 'record'> {
  readonly 'drill-on'?: string | undefined
  readonly 'zookeeper-home'?: string | undefined
  readonly 'no-record': boolean
  readonly store?: string | undefined
}

export function verifyStores(world: World, named: string | undefined, typed: TypedFlags) {
  const flags = {
    ...typed,
    drillOn: typed['drill-on'],
    zookeeperHome: typed['zookeeper-home'],
    record: !typed['no-record'],
  }
  return inEveryStore(world, typed.store, async one => {
    const isCopy = one !== world
    if (isCopy && named !== undefined && isBackupId(named)) await refuseIfNotCopied(one, named)
    return verifyBackups(one, named, flags)
  })
}

/**
 * Reports a backup that was never copied to this store as missing, rather than as damaged.
 * @throws DcosctlError CHECK_FAILED
 */
async function refuseIfNotCopied(world: World, backup: string): Promise<void> {
  const store = await world.store()
  for await (const _ of store.list(backupFolder(world.file.cluster, backup))) return
  throw new DcosctlError('CHECK_FAILED', {
    what: `There is no copy of ${backup}.`,
    state: 'Nothing was verified.',
    next: [
      'copy what your retention rules keep:  dcosctl backup copy',
      'or verify only the original: use  --store main',
    ],
  })
}

/**
 * Verifies the selected backups. Damage is reported in the result, not thrown.
 * @throws DcosctlError USAGE, REFUSED, CHECK_FAILED
 */
export async function verifyBackups(world: World, named: string | undefined, flags: VerifyFlags): Promise<Answer> {
  const asked: VerifyRequest = { ...flags, level: levelIn(flags), identity: flags.identity }
  refuseConflictingFlags(world, named, flags, asked.level)
  if (asked.drillOn !== undefined) await refuseDuringRun(world)
  const store = await world.store()
  const { cluster } = world.file
  const names = flags.all
    ? oldestVerifiedFirst(await (await catalogOf(world)).all(), asked.level)
    : [await chosenName(world, named)]
  if (names.length === 0) throw noBackup(store, cluster) // Having nothing to verify must not count as success.
  const until =
    performance.now() + 1000 * (flags.within === undefined ? Number.POSITIVE_INFINITY : secondsOf(flags.within))
  if (flags.record) await prepareSignature(world, text => toStderr(`${text}\n`))
  const running = versionsOfMasters(world.file)
  const done: VerifiedAndAssessed[] = []
  const archived: string[] = []
  const line = progressLine(process.stderr)
  try {
    for (const backup of names) {
      if (performance.now() >= until) break
      const verify = (level: VerifiedLevel) =>
        verifyOne(world, store, backup, { ...asked, level }, text => line.show(flags.all ? `${backup}: ${text}` : text))
      const verifying = verify(asked.level).catch((error: unknown) => {
        if (error instanceof WrongIdentity) error.backup = backup
        if (!flags.all || !(error instanceof WrongIdentity)) throw error
        toStderr(`Warning: ${backup} is encrypted for another key, so only its stored bytes are checked.\n`)
        return verify('stored')
      })
      const one = await ifThere(verifying, error => flags.all && isArchived(error))
      line.show('')
      if (!one) {
        archived.push(backup)
        continue
      }
      const { manifest, signed, verification } = one
      const taken = manifest && (await versionsOfBackup(world, manifest, flags.identity))
      const versions = { running: await running, taken }
      done.push({
        ...one,
        assessment: manifest && signed && assessBackup({ manifest, signed, verification }, versions),
      })
      if (one.unrecorded !== undefined)
        toStderr(`Warning: the result for ${backup} could not be saved: ${one.unrecorded}\n`)
    }
  } finally {
    line.close()
  }
  if (archived.length === names.length) throw allArchived(store.where)
  const left = names.length - done.length - archived.length
  const texts = [
    ...done.map(one => {
      if (one.assessment && one.findings.length === 0)
        return [verificationText(one), ...sayRestorable(one.assessment).flatMap(foldText)].join('\n')
      return flags.all ? `${one.backup}:\n${verificationText(one)}` : verificationText(one)
    }),
    ...archived.map(backup => `${backup} is archived, and was not verified.`),
    ...(left > 0 ? [`${left} more were not started within ${flags.within}; they come first next time.`] : []),
  ]
  const [only] = done
  const json =
    flags.all || !only
      ? { store: store.where, backups: done.map(verificationJson), left, archived }
      : { store: store.where, ...verificationJson(only) }
  return { text: texts.join('\n'), json, ending: verificationError(store.where, done) }
}

const allArchived = (where: string): DcosctlError =>
  new DcosctlError('CHECK_FAILED', {
    what: `Nothing was verified: every backup in ${where} is archived.`,
    next: ['take a backup:  dcosctl backup'],
  })

function levelIn({ level, open, drill, drillOn }: VerifyFlags): VerifiedLevel {
  if (drill || drillOn !== undefined) return 'drilled'
  return open ? 'opened' : level
}

function refuseConflictingFlags(
  world: World,
  named: string | undefined,
  flags: VerifyFlags,
  level: VerifiedLevel,
): void {
  const { all, drillOn, zookeeperHome, drill } = flags
  if (all && named !== undefined) throw wrongUsage(`Name one backup, or pass --all; not both.`)
  if (drill && drillOn !== undefined)
    throw wrongUsage('--drill uses this host, --drill-on a master; pass only one of them.')
  if (zookeeperHome !== undefined && level !== 'drilled')
    throw wrongUsage('--zookeeper-home needs --drill or --drill-on.')
  if (drillOn !== undefined && !masterNames(world).includes(drillOn))
    throw wrongUsage(
      `There is no ${nodeWord(world)} ${drillOn} in ${world.file.cluster.name}.`,
      `one of: ${masterNames(world).join(', ')}`,
    )
}

function secondsOf(text: string): number {
  const seconds = parseDuration(text)
  if (seconds !== undefined && seconds > 0) return seconds
  throw wrongUsage(`--within ${text} is not a duration such as 90s, 30m or 2h.`)
}

/** @throws DcosctlError REFUSED while a run is active; Claimed if a run holds the lock but nobody is continuing it */
async function refuseDuringRun(world: World): Promise<void> {
  try {
    await refuseWhileBusy(world)
  } catch (error) {
    if (!(error instanceof Busy)) throw error
    throw new DcosctlError('REFUSED', {
      what: `${error.message}. No scratch ZooKeeper can start on a master until then.`,
      state: 'Nothing was changed.',
      next: ['start it on this host instead:  dcosctl backup verify --drill'],
      cause: error,
    })
  }
}
