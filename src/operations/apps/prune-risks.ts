// Finds the signs that `--prune` would delete an app whose file was only passed over.

import { formatFullList, formatShortList } from '../../base/text/format.ts'
import { isWithinGroup } from '../../clients/marathon/ids.ts'
import type { Risk } from '../../plan/risks.ts'
import { type AppFiles, describeEmptyFiles } from './app-sources.ts'

export const describeSkippedFiles = ({ emptyFiles, otherFiles }: AppFiles): readonly string[] => [
  ...describeEmptyFiles(emptyFiles),
  ...(otherFiles.length > 0 ? [`There is no app, pod or group in ${formatShortList(otherFiles)}.`] : []),
]

export function findPruneRisks(files: AppFiles, group: string, deletedIds: readonly string[]): readonly Risk[] {
  if (deletedIds.length === 0) return []
  const toRisk = (name: string, extent: readonly string[], ...signs: readonly string[]): Risk => ({
    name,
    extent,
    description: `${signs.join(' ')} --prune would delete ${formatFullList(deletedIds)}.`,
  })
  const skipped = [...files.emptyFiles, ...files.otherFiles]
  const hasFile = files.apps.length > 0 && [...files.apps, ...files.groups].some(({ id }) => isWithinGroup(id, group))
  return [
    ...(skipped.length > 0 ? [toRisk('skipped-files', skipped, ...describeSkippedFiles(files))] : []),
    ...(hasFile ? [] : [toRisk('empty-group', [group], `No file defines anything in ${group}.`)]),
  ]
}
