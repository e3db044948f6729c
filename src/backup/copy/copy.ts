// Copies backups between stores: either one new backup, or every backup that a store lacks.

import { because, DcosctlError, remedyOf, wrongUsage } from '../../base/errors.ts'
import { progressLine } from '../../base/text/progress-line.ts'
import { foldText, points } from '../../base/text/wrap.ts'
import type { Report } from '../../cli/base-command.ts'
import { mainStore } from '../../cluster/config/schema.ts'
import { adviceFor, copyNames, inStore, storeNameOf, storeNames } from '../../cluster/context/stores.ts'
import type { World } from '../../cluster/context/world.ts'
import { catalogOf } from '../../cluster/discovery/newest-backup.ts'
import type { AssessedBackup, Backups } from '../../store/catalog.ts'
import { copyBackup } from '../../store/copy-backup.ts'
import type { Manifest } from '../../store/manifest.ts'
import { oldestFirst } from '../../store/order.ts'
import { clearRemoval, wasRemoved } from '../../store/removed.ts'
import { copyRestored } from '../../store/restored.ts'
import { StoreError } from '../../store/store.ts'
import type { PruneRules } from '../prune/decide.ts'
import { pruneRulesOf } from '../prune/read-back.ts'
import { recordDamage } from '../verify/record-damage.ts'
import { describeFoundLosses, findLostBackup, findLostBackups, forgetLoss, recordWritten } from './lost.ts'
import { missingBackups, missingRestoreRecords } from './missing.ts'
import { readWritten, updateWritten } from './written.ts'

export interface CopyResult {
  /** The name of the target store. */
  readonly to: string
  /** The backup's name. Undefined if the target store can't be listed. */
  readonly backup?: string
  readonly status: 'planned' | 'copied' | 'failed'
  readonly why?: string
  readonly remedy?: string | undefined
}

type SourcedResult = CopyResult & { readonly from: string }

const withSource = (from: string, results: readonly CopyResult[]): readonly SourcedResult[] =>
  results.map(result => ({ from, ...result }))

/** Copies a new backup from the context's store to the other stores. */
export async function copyNewBackup(
  world: World,
  manifest: Manifest,
  targets: readonly string[] = storeNames(world),
): Promise<readonly CopyResult[]> {
  const from = storeNameOf(world)
  const results: CopyResult[] = []
  for (const to of targets.filter(name => name !== from)) {
    const copied = await copyInTurn(world, from, to, [manifest])
    // Ignore a failure to record the write: the copy is still good.
    if (!hasFailed(copied)) await recordWritten(inStore(world, to), manifest.backup).catch(() => undefined)
    results.push(...copied)
  }
  return results
}

const hasFailed = (results: readonly CopyResult[]): boolean => results.some(({ status }) => status === 'failed')

/**
 * Copies to the main store the backups that were taken while it was down. Older gaps are not filled, because a
 * lifecycle rule may have made them. A store that has lost backups is not filled either, because filling an empty mount
 * point would hide the loss.
 * @param newBackup the backup that was just written to the main store
 * @throws StoreError if the main store fails
 */
export async function catchUpMain(
  world: World,
  sources: readonly string[],
  { plan = false, newBackup }: { readonly plan?: boolean; readonly newBackup?: string },
): Promise<readonly SourcedResult[]> {
  if (sources.length === 0 || (await findLostBackup(world))?.isHidden === false) return []
  const [store, { awaited }] = [await world.store(), await readWritten(world)]
  const { assessed } = await backupsInStore(world, mainStore)
  const newest = assessed.findLast(({ backup, problem }) => !problem && backup !== newBackup)
  const results: SourcedResult[] = []
  const isWanted = async (one: AssessedBackup) =>
    (!newest || oldestFirst(one, newest) > 0 || awaited.includes(one.backup)) &&
    !results.some(({ backup, status }) => backup === one.backup && status !== 'failed') &&
    !(await wasRemoved(store, world.file.cluster.name, one.backup))
  let hasSeenAll = sources.length === copyNames(world).length
  for (const from of sources) {
    // Ignore the error here: the later copy to that store reports it.
    const source = await backupsInStore(world, from).catch(() => undefined)
    if (source) results.push(...withSource(from, await fill(world, source, mainStore, { from, plan }, isWanted)))
    else hasSeenAll = false
  }
  if (awaited.length > 0 && hasSeenAll && !plan && !hasFailed(results))
    await updateWritten(world, () => ({ awaited: [] }))
  return results
}

interface CopyFlags {
  /** The source store. By default, the main store first receives the backups it missed, and is then the source. */
  readonly from?: string | undefined
  readonly plan: boolean
  readonly quiet: boolean
}

/**
 * Runs `backup copy`.
 * @throws DcosctlError USAGE; StoreError if the source can't be listed
 */
export async function copyMissing(
  world: World,
  flags: CopyFlags,
): Promise<Report<{ readonly from: string; readonly backups: readonly SourcedResult[] }>> {
  const { from = mainStore, plan, quiet } = flags
  if (copyNames(world).length === 0)
    throw wrongUsage(
      'The cluster file names no second store.',
      'add one:  copies: { offsite: { directory: /mnt/offsite } }',
    )
  const isChosen = flags.from !== undefined
  const lost = isChosen ? [] : await findLostBackups(world)
  const results = isChosen ? [] : [...(await catchUpMain(world, copyNames(world), { plan }))]
  const source = await backupsInStore(world, from)
  for (const to of storeNames(world).filter(name => name !== from)) {
    const copied = await fill(world, source, to, { from, plan }).catch(error => [failedCopy(to, error)])
    if (isChosen && !plan && !hasFailed(copied)) await forgetLoss(inStore(world, to))
    results.push(...withSource(from, copied))
  }

  const losses = await describeFoundLosses(world, lost, ({ store, backup }) =>
    results.some(one => one.to === store && one.backup === backup && one.status !== 'failed'),
  )
  const lines = [
    ...losses.flatMap(({ says, next }) => [...foldText(`Warning: ${says}`), ...points(next)]),
    ...results.flatMap(({ status, backup, to }) =>
      status === 'failed' ? [] : `${plan ? 'Would copy' : 'Copied'} ${backup} to ${to}.`,
    ),
    ...(results.length === 0 ? [`There is nothing to copy from ${from}.`] : []),
    ...[...problemsIn(source)].flatMap(([backup, why]) => foldText(`${backup} is not copied: ${why}.`)),
    ...(source.assessed.some(({ signed }) => signed.by === 'nobody')
      ? foldText(adviceFor(from, "If they are yours, sign them:  dcosctl backup sign --all --reason '…'"))
      : []),
  ]
  const { what, next } = sayFailedCopies(results)
  const again = `then try again:  dcosctl backup copy${from === mainStore ? '' : ` --from ${from}`}`
  const ending =
    what.length === 0
      ? undefined
      : new DcosctlError('FAILED', { what, state: 'No backup was changed or deleted.', next: [...next, again] })
  return { text: quiet ? '' : lines.join('\n'), json: { from, backups: results }, ending }
}

/** Lists the backups in the named store. @throws StoreError */
export const backupsInStore = async (world: World, name: string | undefined): Promise<Backups> =>
  (await catalogOf(inStore(world, name))).all()

/** Returns the retention rules, or undefined if all backups are kept. */
export const rulesForCopies = (world: World): PruneRules | undefined =>
  world.file.retention && pruneRulesOf(world, world.file.retention)

/** Maps the name of each unusable backup to the reason. */
const problemsIn = ({ assessed, damaged }: Backups): ReadonlyMap<string, string> =>
  new Map([
    ...damaged.map(({ backup }) => [backup, 'damaged'] as const),
    ...assessed.flatMap(({ backup, problem }) => (problem ? [[backup, problem.brief] as const] : [])),
  ])

async function fill(
  world: World,
  source: Backups,
  to: string,
  { from, plan }: { readonly from: string; readonly plan: boolean },
  isWanted: (backup: AssessedBackup) => Promise<boolean> = async () => true,
): Promise<readonly CopyResult[]> {
  const target = await backupsInStore(world, to)
  const missing: AssessedBackup[] = []
  for (const one of missingBackups(source, target, rulesForCopies(world), new Date()))
    if (await isWanted(one)) missing.push(one)
  // Never overwrite a backup that can't be verified: only the operator may remove it.
  const inTheWay = problemsIn(target)
  const blocked = missing
    .filter(({ backup }) => inTheWay.has(backup))
    .map(
      ({ backup }): CopyResult => ({
        to,
        backup,
        status: 'failed',
        why: `the one that is there is ${inTheWay.get(backup)}`,
        remedy: `replace it:  dcosctl backup remove ${backup} --store ${to} --reason '…' && dcosctl backup copy --from ${from}`,
      }),
    )
  const free = missing.filter(({ backup }) => !inTheWay.has(backup))
  if (plan) return [...blocked, ...free.map(({ backup }): CopyResult => ({ to, backup, status: 'planned' }))]
  // Copy the restore records first: a concurrent prune would delete a backup that arrives without its record.
  const store = await inStore(world, to).store()
  for (const { backup, restored } of [...missingRestoreRecords(source, target), ...free])
    if (restored) await copyRestored(store, world.file.cluster.name, backup, restored)
  return [
    ...blocked,
    ...(await copyInTurn(
      world,
      from,
      to,
      free.map(({ manifest }) => manifest),
    )),
  ]
}

/** Copies the backups one by one. Continues after a damaged backup, but stops if a store fails. */
async function copyInTurn(
  world: World,
  from: string,
  to: string,
  manifests: readonly Manifest[],
): Promise<readonly CopyResult[]> {
  const results: CopyResult[] = []
  const line = progressLine(process.stderr)
  for (const manifest of manifests) {
    const { backup } = manifest
    line.show(`Copying ${backup} to ${to} (${results.length + 1} of ${manifests.length})`)
    try {
      const stores = { from: await inStore(world, from).store(), to: await inStore(world, to).store() }
      await copyBackup({ ...stores, cluster: world.file.cluster, trusted: await world.signing.trusted() }, manifest)
      await clearRemoval(stores.to, world.file.cluster.name, backup)
      results.push({ to, backup, status: 'copied' })
    } catch (error) {
      const isOfThisBackup = error instanceof StoreError && ['damaged', 'not-found', 'archived'].includes(error.trouble)
      const look = isOfThisBackup ? adviceFor(from, `see what is wrong:  dcosctl backup verify ${backup}`) : undefined
      results.push({ ...failedCopy(to, error, look), backup })
      if (!isOfThisBackup) break
      // Ignore a failure to record the damage: the failed copy is reported anyway.
      await inStore(world, from)
        .store()
        .then(store => recordDamage(world, store, backup))
        .catch(() => undefined)
    }
  }
  line.close()
  return results
}

export const failedCopy = (to: string, error: unknown, otherwise?: string): CopyResult => ({
  to,
  status: 'failed',
  why: because(error),
  remedy: remedyOf(error) ?? otherwise,
})

export function sayFailedCopies(results: readonly CopyResult[]): {
  readonly what: readonly string[]
  readonly next: readonly string[]
} {
  const failed = results.filter(({ status }) => status === 'failed')
  return {
    what: failed.map(
      ({ backup, to, why }) => `${backup ? `Backup ${backup} was not` : 'Nothing was'} copied to ${to}: ${why}.`,
    ),
    next: [...new Set(failed.flatMap(({ remedy }) => remedy ?? []))],
  }
}
