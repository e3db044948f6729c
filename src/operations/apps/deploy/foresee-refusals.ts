// Predicts before a run which definitions Marathon will reject.
import { refused } from '../../../base/errors.ts'
import { counted } from '../../../base/text/list-some.ts'
import type { AppOrPod } from '../../../clients/marathon/apps-in-groups.ts'
import { definitionOf } from '../../../clients/marathon/definition.ts'
import { conflictsAmong } from '../../../clients/marathon/rules/conflicts.ts'
import { interpret } from '../../../clients/marathon/rules/interpret.ts'
import { isRefusal } from '../../../clients/marathon/rules/objection.ts'
import type { MarathonSettings } from '../../../clients/marathon/rules/settings.ts'

const mostShown = 10

/**
 * Returns notes for the plan rather than errors, because Marathon decides.
 * @throws DcosctlError REFUSED for a definition that Marathon would accept but that would break it
 */
export function foreseeRefusals(
  deployed: readonly AppOrPod[],
  running: readonly AppOrPod[],
  settings: MarathonSettings,
): readonly string[] {
  const before = new Map(running.map(({ id, definition }) => [id, definition]))
  const ids = new Set(deployed.map(({ id }) => id))
  const refusals = [
    ...deployed.flatMap(({ kind, id, definition }) =>
      interpret(kind, definitionOf(definition), { settings, before: before.get(id) })
        .objections.filter(each => isRefusal(each) && (each.since ?? 0) <= settings.minor)
        .map(each => ({ ...each, id })),
    ),
    ...conflictsAmong([...running.filter(({ id }) => !ids.has(id)), ...deployed]).filter(({ id }) => ids.has(id)),
  ]
  const harmful = refusals.find(({ is }) => is === 'breaks')
  if (harmful) throw refused(`${harmful.id}: ${harmful.message}`, harmful.advice)
  const notes = refusals.slice(0, mostShown).map(({ id, message }) => `Expect ${id} to fail. ${message}`)
  return refusals.length > mostShown
    ? [...notes, `Expect ${counted(refusals.length - mostShown, 'more refusal')}.`]
    : notes
}
