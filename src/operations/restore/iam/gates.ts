// The checks before and after a restore of the IAM database.

import { formatCount } from '../../../base/text/format.ts'
import { suggest } from '../../../base/text/suggestion.ts'
import { buildNodeLogsCommand } from '../../../cluster/dcos/units.ts'
import type { GateCheck } from '../../../cluster/gates/checker.ts'
import { checkEveryNode } from '../../../cluster/gates/every-node.ts'
import { gateOverrideCommandTemplate } from '../../../plan/override.ts'
import { failVerdict, passVerdict } from '../../../plan/verdict.ts'
import { formatNames } from '../compare-by-name.ts'
import { listDifferentTables, summarizeBackedUpIam, summarizeCurrentIam } from './dumps.ts'

export const iamAnswersCheck: GateCheck<'iam-answers'> = ({ node }, ctx, { signal }) => {
  const verdictWording = {
    passText: `on ${node}`,
    expected: 'a dump of the IAM database',
    suggestion: () => suggest`see why:  ${buildNodeLogsCommand('iamDatabase', node)}`,
  }
  return checkEveryNode([node], verdictWording, () => summarizeCurrentIam(ctx, node, signal).then(() => undefined))
}

export const iamRestoredCheck: GateCheck<'iam-restored'> = async ({ node, source }, ctx, { signal }) => {
  const [backupDumpSummary, liveDumpSummary] = await Promise.all([
    summarizeBackedUpIam(ctx, source),
    summarizeCurrentIam(ctx, node, signal),
  ])
  const expected = `the ${formatCount(backupDumpSummary.rowHashByUid.size, 'user')} and all other rows of the backup`
  const changedTables = listDifferentTables(backupDumpSummary, liveDumpSummary)
  const usersText = formatCount(liveDumpSummary.rowHashByUid.size, 'user')
  if (changedTables.length === 0) return passVerdict(`${usersText}; every table is as in the backup`, expected)
  if (liveDumpSummary.rowHashByUid.size === 0 && backupDumpSummary.rowHashByUid.size > 0) {
    const suggestion = suggest`to go on without users, so that the first to log in becomes administrator:  ${gateOverrideCommandTemplate}`
    return { passed: false, waiting: 'final', observed: 'no users', expected, suggestion }
  }
  return failVerdict(
    `${usersText}; these tables differ from the backup: ${formatNames(changedTables)}`,
    expected,
    suggest`if somebody has changed them since the restore, continue:  ${gateOverrideCommandTemplate}`,
  )
}
