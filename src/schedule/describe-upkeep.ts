// Says what a schedule will do after its backups. Pure.

import { formatFullList } from '../base/text/format.ts'
import { wrapReportLine } from '../base/text/wrap.ts'
import type { ClusterFile } from '../cluster/config/schema.ts'
import { listCopyStoreNames } from '../cluster/context/stores.ts'
import { listPrunedStores } from '../runs/backup-command/upkeep-settings.ts'

/** @param undeletableStores what the trial has found; undefined before a trial */
export function describeUpkeep(file: ClusterFile, undeletableStores: readonly string[] | undefined): string {
  const sentences = [
    ...describePrune(file, undeletableStores),
    file.schedule.verify
      ? 'Once a day, it verifies the stored bytes of the backup that was verified longest ago.'
      : 'It verifies no old backup, because schedule.verify is false.',
  ]
  return sentences.flatMap(wrapReportLine).join('\n')
}

function describePrune(file: ClusterFile, undeletableStores: readonly string[] | undefined): readonly string[] {
  if (!file.schedule.prune) return ['It prunes nothing, because schedule.prune is false.']

  const leftOut = describeLeftOutStores(file, undeletableStores ?? [])
  const storeCount = 1 + listCopyStoreNames({ file }).length
  if (undeletableStores?.length === storeCount) return leftOut
  if (!file.retention) return ['It prunes once a day as soon as the cluster file has a `retention`.', ...leftOut]

  const rules = Object.entries(file.retention.keep).flatMap(([rule, value]) => (value ? `${rule}: ${value}` : []))
  const stores = storeCount === 1 ? '' : ` in ${formatFullList(listPrunedStores(file, undeletableStores ?? []))}`
  const proviso = undeletableStores ? [] : ['If the trial finds that the key may not delete, the prune is left out.']
  return [
    `Once a day, after a backup, it deletes the backups${stores} that your retention does not keep (${rules.join(', ')}).`,
    ...proviso,
    ...leftOut,
  ]
}

function describeLeftOutStores(file: ClusterFile, undeletableStores: readonly string[]): readonly string[] {
  if (undeletableStores.length === 0) return []
  const stores = listCopyStoreNames({ file }).length === 0 ? 'the store' : formatFullList(undeletableStores)
  return [
    `It never prunes ${stores}, because its key may not delete there. Prune from a host whose key may, or install the schedule again once this key may.`,
  ]
}
