// Predicts before a run which definitions Marathon will reject.
import { refusedError } from '../../../base/errors.ts'
import { formatCount } from '../../../base/text/format-list.ts'
import type { AppOrPod } from '../../../clients/marathon/apps-in-groups.ts'
import { toSubmittableDefinition } from '../../../clients/marathon/definition.ts'
import { findDefinitionConflicts } from '../../../clients/marathon/rules/conflicts.ts'
import { isRejectedByMarathon } from '../../../clients/marathon/rules/definition-issue.ts'
import type { MarathonSettings } from '../../../clients/marathon/rules/settings.ts'
import { validateAndNormalizeDefinition } from '../../../clients/marathon/rules/validate-and-normalize.ts'

const maxShown = 10

/**
 * Returns plan notes about the definitions that Marathon will probably reject. They are not errors, because Marathon
 * decides.
 * @throws DcosctlError REFUSED for a definition that Marathon would accept but that would break it
 */
export function predictMarathonRejections(
  deployed: readonly AppOrPod[],
  running: readonly AppOrPod[],
  settings: MarathonSettings,
): readonly string[] {
  const before = new Map(running.map(({ id, definition }) => [id, definition]))
  const ids = new Set(deployed.map(({ id }) => id))
  const refusals = [
    ...deployed.flatMap(({ kind, id, definition }) =>
      validateAndNormalizeDefinition(kind, toSubmittableDefinition(definition), { settings, before: before.get(id) })
        .objections.filter(objection => isRejectedByMarathon(objection) && (objection.since ?? 0) <= settings.minor)
        .map(issue => ({ ...issue, id })),
    ),
    ...findDefinitionConflicts([...running.filter(({ id }) => !ids.has(id)), ...deployed]).filter(({ id }) =>
      ids.has(id),
    ),
  ]
  const harmful = refusals.find(({ is }) => is === 'breaks')
  if (harmful) throw refusedError(`${harmful.id}: ${harmful.message}`, harmful.advice)
  const notes = refusals.slice(0, maxShown).map(({ id, message }) => `Expect ${id} to fail. ${message}`)
  return refusals.length > maxShown
    ? [...notes, `Expect ${formatCount(refusals.length - maxShown, 'more refusal')}.`]
    : notes
}
