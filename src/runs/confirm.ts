// Asks you to type the cluster's name before a run changes anything.

import { refusedError } from '../base/errors.ts'
import { suggest } from '../base/text/suggestion.ts'
import { writeStderr } from '../base/text/terminal.ts'
import { canPromptUser, promptUser } from '../cli/prompt-user.ts'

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
