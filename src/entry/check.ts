// `dcosctl check`.

import type { BaseCommand } from '../cli/base-command.ts'
import { explainHealthCheck } from '../health/checklist/format-results.ts'
import {
  type CheckFlags,
  checkUpgradeReadiness,
  readClusterKind,
  runCheckCommand,
} from '../health/checklist/run-checklist.ts'
import { selectHealthChecks } from '../health/checklist/select-checks.ts'

export async function runCheck(
  command: BaseCommand,
  flags: CheckFlags & { readonly explain?: string | undefined; readonly before?: string | undefined },
) {
  if (flags.explain !== undefined) {
    const [explainedCheck] = selectHealthChecks(flags.explain, true, false, await readClusterKind(flags))
    if (explainedCheck) command.printResult(explainHealthCheck(explainedCheck))
    return explainedCheck
  }
  const { text, json, error } = await (flags.before ? checkUpgradeReadiness : runCheckCommand)(flags)
  command.printResult(text)
  if (error) command.showFailure(error)
  return json
}
