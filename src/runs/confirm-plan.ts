// Shows a plan, and asks you to confirm it.

import { isVerbose } from '../base/debug-log.ts'
import { refusedError } from '../base/errors.ts'
import { suggest } from '../base/text/suggestion.ts'
import { defaultWrapColumns, wrapText } from '../base/text/wrap.ts'
import type { DcosPlan } from '../plan/dcos-plan.ts'
import { formatPlan } from '../plan/text.ts'
import { confirmByTypingName } from './confirm.ts'

/**
 * Shows the whole plan, then asks for confirmation.
 * @throws the same errors as `confirmByTypingName`
 */
export async function confirmPlan(
  plan: DcosPlan,
  confirmFlag: string | undefined,
  warnings: readonly string[] = [],
): Promise<void> {
  const { confirmWith: textToType, cluster, notes } = plan
  if (textToType !== undefined && confirmFlag === cluster.name)
    throw refusedError(
      notes.flatMap(({ text, items }) => (items ? `${text}: ${items.join('; ')}.` : [])).join(' '),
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
