// Gives a plan its window: that of `--until`, or else that of the saved plan.

import { refusedError } from '../../base/errors.ts'
import { formatUtcMinute } from '../../base/text/format.ts'
import { suggest } from '../../base/text/suggestion.ts'
import { describeWindowEnd } from '../../cli/window.ts'
import { goesTogether } from '../../engine/window.ts'
import { omitFalse } from '../../plan/builders.ts'
import type { DcosPlan } from '../../plan/dcos-plan.ts'
import { listRollouts } from '../../plan/estimate.ts'
import { addNotes, addReportNote, stopNote } from '../../plan/notes.ts'

/** @throws DcosctlError REFUSED if the saved window has passed */
export function applyWindow(
  { until: saved, ...rest }: DcosPlan,
  untilFlag: string | undefined,
  nowMs: number,
): DcosPlan {
  const until = untilFlag ?? saved ?? 'none'
  if (until === saved && Date.parse(saved) <= nowMs)
    throw refusedError(
      `The window of the saved plan has ended at ${formatUtcMinute(saved)}.`,
      suggest`to run it in another window, add:  --until TIME`,
      suggest`or without one:  --until none`,
    )
  const plan =
    saved === undefined || until === saved
      ? rest
      : addReportNote(rest, `--until has replaced the saved plan's window, which was until ${formatUtcMinute(saved)}.`)
  if (until === 'none') return plan
  const hasMasters = listRollouts(plan).some(rolling => goesTogether(plan, rolling) && rolling.lanes.length > 1)
  const texts = omitFalse(
    describeWindowEnd(until),
    hasMasters && 'The masters begin only if all of them fit, and are then finished, however late it gets.',
  )
  return addNotes({ ...plan, until }, texts.map(stopNote))
}
