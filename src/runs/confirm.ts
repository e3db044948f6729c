// Asks you to type the cluster's name before a run changes anything.

import { isVerbose } from '../base/debug-log.ts'
import { refusedError } from '../base/errors.ts'
import { suggest } from '../base/text/suggestion.ts'
import { writeStderr } from '../base/text/terminal.ts'
import { canPromptUser, promptUser } from '../cli/prompt-user.ts'
import type { DcosPlan } from '../plan/dcos-plan.ts'
import { formatPlan } from '../plan/text.ts'

/**
 * Shows the whole plan, then asks for confirmation.
 * @throws the same errors as `confirmByTypingName`
 */
export async function confirmPlan(plan: DcosPlan, confirmFlag: string | undefined): Promise<void> {
  const { confirmWith, cluster, summary } = plan
  if (confirmWith !== undefined && confirmFlag === cluster.name)
    throw refusedError(
      `${summary?.title}: ${summary?.lines.join('; ')}.`,
      suggest`if you mean that:  --confirm ${confirmWith}`,
    )
  await confirmByTypingName(
    confirmWith ?? cluster.name,
    plan.title,
    confirmFlag,
    `${formatPlan(plan, { isVerbose: isVerbose() })}\n`,
  )
}

/** @param confirmFlag the value of `--confirm` */
export const willPromptForConfirmation = (confirmFlag: string | undefined): boolean =>
  confirmFlag === undefined && canPromptUser()

/**
 * Requires the cluster's name as confirmation, from `--confirm` or typed at a prompt.
 * @param preview shown before the question
 * @param warning shown after the preview, and also if no question is asked
 * @throws DcosctlError REFUSED if the answer is wrong, or nobody is there to ask
 */
export async function confirmByTypingName(
  cluster: string,
  title: string,
  given: string | undefined,
  preview = '',
  warning?: string,
): Promise<void> {
  const willAsk = willPromptForConfirmation(given)
  if (willAsk) writeStderr(preview)
  if (warning !== undefined) writeStderr(warning)
  if (given === cluster) return
  if (given !== undefined) {
    throw refusedError(`--confirm names ${given}, but this cluster is ${cluster}.`)
  }
  if (!willAsk) {
    throw refusedError(
      `${title}: this needs your confirmation, and there is no terminal to ask on.`,
      suggest`add this to the command:  --confirm ${cluster}`,
    ).withMissingFlags({ name: 'confirm', value: cluster })
  }
  const typed = await promptUser(`${title}.\nType \`${cluster}\` to continue: `)
  if (typed === cluster) return
  throw refusedError(typed ? `You typed \`${typed}\`, not \`${cluster}\`.` : 'You did not confirm.')
}
