// The gate that notices when somebody else edits a member's zoo.cfg during a run.

import type { GateCheck } from '../../../cluster/gates/checker.ts'
import { failVerdict, passVerdict } from '../../../plan/verdict.ts'
import { fetchSettings, listForeignEdits } from './settings-on-disk.ts'

export const memberHasSettingsCheck: GateCheck<'member-has-settings'> = async ({ node, changes }, ctx) => {
  const expectedPhrase = 'the values of the plan'
  const foreignEditTexts = listForeignEdits(await fetchSettings(ctx, node), changes)
  if (foreignEditTexts.length === 0) return passVerdict(expectedPhrase, expectedPhrase)
  const suggestion = `see what else writes zoo.cfg on ${node}, such as Ansible or its start script, and make the change there`
  return failVerdict(foreignEditTexts.join(', '), expectedPhrase, suggestion)
}
