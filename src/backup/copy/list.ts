// Implements `backup list`: shows the backups of one store, and how the other stores differ.

import { because } from '../../base/errors.ts'
import { mapParallel } from '../../base/parallel.ts'
import { listSome } from '../../base/text/list-some.ts'
import { points, textColumns, wrap } from '../../base/text/wrap.ts'
import { mainStore } from '../../cluster/config/schema.ts'
import { adviceFor, copyNames, inStore, withOtherStores } from '../../cluster/context/stores.ts'
import type { World } from '../../cluster/context/world.ts'
import { assessBackup } from '../../store/assessment.ts'
import { requestsAtOnce } from '../../store/backups.ts'
import type { Backups } from '../../store/catalog.ts'
import { findDeletedBackupsHint } from '../../store/deleted-backups.ts'
import { wasRemoved } from '../../store/removed.ts'
import { assessmentJson, backupTable } from '../read/report.ts'
import { versionsOfMasters } from '../read/versions-of-masters.ts'
import { backupsInStore, rulesForCopies } from './copy.ts'
import { missingBackups } from './missing.ts'

type CopyState =
  | {
      readonly name: string
      readonly backups: number
      readonly missing: readonly string[]
      readonly onlyThere: readonly string[]
      /** The backups in `onlyThere` that were deliberately removed from the main store. */
      readonly removed: readonly string[]
    }
  | { readonly name: string; readonly unknown: string }

/**
 * Builds the output of `backup list`.
 * @param only the name of a store; if given, no other store is queried
 * @throws StoreError, DcosctlError
 */
export async function backupList(world: World, only: string | undefined) {
  const store = await inStore(world, only).store()
  const [listed, running, ...others] = await Promise.all([
    backupsInStore(world, only).catch(error => Promise.reject(withOtherStores(world, only, error))),
    versionsOfMasters(world.file),
    ...(only === undefined ? copyNames(world) : []).map(async name => ({
      name,
      found: await backupsInStore(world, name).catch(because),
    })),
  ])
  const now = new Date()
  const backups = { ...listed, assessed: listed.assessed.map(one => assessBackup(one, { running })) }
  const namesMissing = (from: Backups, to: Backups) =>
    missingBackups(from, to, rulesForCopies(world), now).map(({ backup }) => backup)
  const copies = await Promise.all(
    others.map(async ({ name, found }): Promise<CopyState> => {
      if (typeof found === 'string') return { name, unknown: found }
      const onlyThere = namesMissing(found, backups)
      const isRemoved = await mapParallel(onlyThere, requestsAtOnce, one =>
        wasRemoved(store, world.file.cluster.name, one),
      )
      const removed = onlyThere.filter((_, at) => isRemoved[at])
      return { name, backups: found.assessed.length, missing: namesMissing(backups, found), onlyThere, removed }
    }),
  )
  const { assessed, archived, foreign, leftovers } = backups
  const json = {
    store: store.where,
    whole: assessed.map(({ manifest }) => manifest),
    archived,
    damaged: [
      ...backups.damaged,
      ...assessed.flatMap(({ backup, problem }) => (problem?.kind === 'damaged' ? { backup, why: problem.why } : [])),
    ],
    foreign,
    leftovers,
    verified: assessed.flatMap(({ verified }) => verified ?? []),
    signatures: assessed.map(({ backup, signed }) => ({ backup, ...signed })),
    restorable: assessed.map(one => ({ backup: one.backup, ...assessmentJson(one), lacks: one.gaps })),
    copies,
  }
  const hint = assessed.length === 0 ? await findDeletedBackupsHint(store) : undefined
  const hinted = hint ? [hint.says, ...points([hint.next])] : []
  const text = [adviceFor(only, backupTable(backups, now)), ...hinted, ...copies.flatMap(sayCopy)].join('\n')
  return { text, json, ending: undefined }
}

function sayCopy(copy: CopyState): readonly string[] {
  const lines = (text: string) => wrap(text, textColumns, '  ')
  if ('unknown' in copy) return lines(`Store ${copy.name} can't be read: ${copy.unknown}`)
  const { name, backups, missing, onlyThere, removed } = copy
  const lacks = (store: string, names: readonly string[], flags: string) =>
    names.length === 0
      ? []
      : [
          ...lines(`Store ${store} lacks a good copy of ${listSome(names)}`),
          `  fill the gap:  dcosctl backup copy${flags}`,
        ]
  return [
    `Backups in store ${name}: ${backups}`,
    ...lacks(name, missing, ''),
    ...lacks(
      mainStore,
      onlyThere.filter(backup => !removed.includes(backup)),
      ` --from ${name}`,
    ),
    ...(removed.length > 0 ? lines(`Removed from ${mainStore}, but still in ${name}: ${listSome(removed)}`) : []),
  ]
}
