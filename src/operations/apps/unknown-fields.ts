// Refuses to deploy a field that Marathon would ignore. With `instance` for `instances`, it takes the default of one.
import { dirname, join, relative } from 'node:path'
import { usageError } from '../../base/errors.ts'
import { formatCount } from '../../base/text/format.ts'
import { suggest } from '../../base/text/suggestion.ts'
import { DefinitionValueWithPath } from '../../clients/marathon/definition-node.ts'
import { isWithinGroup } from '../../clients/marathon/ids.ts'
import type { MarathonAppsGroupsAndSettings } from '../../clients/marathon/live-settings.ts'
import { findDefinitions } from './definitions.ts'
import { type DefinitionFile, lintExceptionsFileName } from './files.ts'
import { createExceptionsLookup } from './lint/exceptions.ts'
import { findMarathonValidationIssues } from './lint/marathon-validation.ts'
import { marathonValidationRules, validationIssueToLintProblem } from './lint/rules/marathon.ts'

const ruleId = marathonValidationRules.unknown.id
const maxFieldsShown = 10

/**
 * Refuses those of the apps that would change, and of their groups. Returns warnings of the first other ones.
 * @param paths the files and folders that the operator has named
 * @throws DcosctlError USAGE
 */
export async function checkUnknownFields(
  paths: readonly string[],
  files: readonly DefinitionFile[],
  changedIds: readonly string[],
  liveState: MarathonAppsGroupsAndSettings,
): Promise<readonly string[]> {
  const lookups = paths.map(path => ({ path, findExceptions: createExceptionsLookup(path) }))
  const fields = []
  const warnings = []
  for (const found of listUnknownFields(files, changedIds, liveState)) {
    const lookup = lookups.find(({ path }) => !/^\.\.(\/|$)/.test(relative(path, found.file)))
    const exceptions = await lookup?.findExceptions(dirname(found.file))
    if (exceptions?.allow(ruleId, found.id, found.name)) continue
    if (found.isChanged) fields.push(found)
    else warnings.push(`Warning: ${found.file}, line ${found.line} (${found.id}): ${found.text}`)
  }
  const [first] = fields
  if (!first) return warnings.slice(0, maxFieldsShown)
  const lines = fields.map(({ file, line, id, text }) => `  ${file}, line ${line} (${id}): ${text}`)
  throw usageError(
    [
      `Marathon would ignore ${formatCount(fields.length, 'field')}, and take its defaults instead:`,
      ...lines.slice(0, maxFieldsShown),
      ...(lines.length > maxFieldsShown ? [`  and ${lines.length - maxFieldsShown} more`] : []),
    ],
    'correct that, then try again',
    suggest`or, for a field of a newer Marathon, add to ${join(dirname(first.file), lintExceptionsFileName)}:  exceptions: [{ rule: ${ruleId}, app: ${first.id}, field: ${first.name}, reason: WHY }]`,
  )
}

function* listUnknownFields(
  files: readonly DefinitionFile[],
  changedIds: readonly string[],
  { apps: liveApps, ...liveState }: MarathonAppsGroupsAndSettings,
) {
  const liveById = new Map(liveApps.map(({ id, definition }) => [id, new DefinitionValueWithPath(definition)]))
  // Without the other apps, no conflicts are searched.
  const cluster = { ...liveState, apps: [], groups: [], agents: [] }
  for (const { file, value, lineOf } of files) {
    const definitions = findDefinitions(new DefinitionValueWithPath(value))
    for (const issue of findMarathonValidationIssues(definitions, cluster)) {
      const { kind, owner, path, at } = issue
      // What Marathon itself shows, it knows.
      if (kind !== 'unknown' || liveById.get(owner.id)?.at(...path).isSet) continue
      const [, problem] = validationIssueToLintProblem(issue, cluster) ?? []
      if (!problem) continue
      const text = `${problem.message.replace(/\.$/, '')}; ${problem.suggestion}`
      const isChanged = changedIds.some(changedId => isWithinGroup(changedId, owner.id))
      yield { file, line: lineOf(at.path), id: owner.id, name: String(path.at(-1)), text, isChanged }
    }
  }
}
