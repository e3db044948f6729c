// Asks you to type the cluster's name before a run changes anything.

import { isVerbose } from '../base/debug-log.ts'
import { refusedError } from '../base/errors.ts'
import { suggest } from '../base/text/suggestion.ts'
import { writeStderr } from '../base/text/terminal.ts'
import { defaultWrapColumns, wrapText } from '../base/text/wrap.ts'
import { canPromptUser, promptUser } from '../cli/prompt-user.ts'
import type { DcosPlan } from '../plan/dcos-plan.ts'
import { formatPlan } from '../plan/text.ts'

/**
 * Shows the whole plan, then asks for confirmation.
 * @throws the same errors as `confirmByTypingName`
 */
export async function confirmPlan(
  plan: DcosPlan,
  confirmFlag: string | undefined,
  warnings: readonly string[] = [],
): Promise<void> {
  const { confirmWith: textToType, cluster, summary } = plan
  if (textToType !== undefined && confirmFlag === cluster.name)
    throw refusedError(
      `${summary?.title}: ${summary?.lines.join('; ')}.`,
      suggest`if you mean that:  --confirm ${textToType}`,
    ).withMissingFlags({ name: 'confirm', value: textToType })
  await confirmByTypingName(
    textToType ?? cluster.name,
    plan.title,
    confirmFlag,
    `${formatPlan(plan, { isVerbose: isVerbose() })}\n`,
    warnings.map(warning => `${wrapText(`Warning: ${warning}`, defaultWrapColumns).join('\n')}\n`).join('') ||
      undefined,
  )
}

/** @param confirmFlag the value of `--confirm` */
export const willPromptForConfirmation = (confirmFlag: string | undefined): boolean =>
  confirmFlag === undefined && canPromptUser()

/**
 * Requires the cluster's name as confirmation, from `--confirm` or typed at a prompt.
 * @param previewText shown before the question
 * @param warning shown after the preview, and also if no question is asked
 * @throws DcosctlError REFUSED if the answer is wrong, or nobody is there to ask
 */
export async function confirmByTypingName(
  nameToType: string,
  operationTitle: string,
  confirmFlag: string | undefined,
  previewText = '',
  warning?: string,
): Promise<void> {
  const willPromptUser = willPromptForConfirmation(confirmFlag)
  if (willPromptUser) writeStderr(previewText)
  if (warning !== undefined) writeStderr(warning)
  if (confirmFlag === nameToType) return
  if (confirmFlag !== undefined) {
    throw refusedError(`--confirm names ${confirmFlag}, but this cluster is ${nameToType}.`)
  }
  if (!willPromptUser) {
    throw refusedError(
      `${operationTitle}: this needs your confirmation, and there is no terminal to ask on.`,
      suggest`add this to the command:  --confirm ${nameToType}`,
    ).withMissingFlags({ name: 'confirm', value: nameToType })
  }
  const typedName = await promptUser(`${operationTitle}.\nType \`${nameToType}\` to continue: `)
  if (typedName === nameToType) return
  throw refusedError(typedName ? `You typed \`${typedName}\`, not \`${nameToType}\`.` : 'You did not confirm.')
}
