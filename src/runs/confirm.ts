// Asks you to type the cluster's name before a run changes anything.

import { refused } from '../base/errors.ts'
import { toStderr } from '../base/text/terminal.ts'
import { askPerson } from '../cli/ask-person.ts'
import type { DcosPlan } from '../plan/dcos-plan.ts'
import { planText } from '../plan/text.ts'

/**
 * Shows the whole plan, then asks for confirmation.
 * @throws the same errors as `confirmByTypingName`
 */
export async function confirmPlan(plan: DcosPlan, given: string | undefined): Promise<void> {
  const { confirmWith, cluster, summary } = plan
  if (confirmWith !== undefined && given === cluster.name)
    throw refused(`${summary?.title}: ${summary?.lines.join('; ')}.`, `if you mean that:  --confirm ${confirmWith}`)
  await confirm(confirmWith ?? cluster.name, plan.title, given, `${planText(plan)}\n`)
}

/**
 * @param preview shown before the question
 * @param warning shown after the preview, and also if no question is asked
 * @throws DcosctlError REFUSED if the answer is wrong, or nobody is there to ask
 */
export async function confirm(
  cluster: string,
  what: string,
  given: string | undefined,
  preview = '',
  warning?: string,
): Promise<void> {
  const willAsk = given === undefined && process.stdin.isTTY && process.stderr.isTTY
  if (willAsk) toStderr(preview)
  if (warning !== undefined) toStderr(warning)
  if (given === cluster) return
  if (given !== undefined) {
    throw refused(`--confirm names ${given}, but this cluster is ${cluster}.`)
  }
  if (!willAsk) {
    throw refused(
      `${what}: this needs your confirmation, and there is no terminal to ask on.`,
      `add this to the command:  --confirm ${cluster}`,
    )
  }
  const typed = await askPerson(`${what}.\nType \`${cluster}\` to continue: `)
  if (typed === cluster) return
  throw refused(typed ? `You typed \`${typed}\`, not \`${cluster}\`.` : 'You did not confirm.')
}
