// Marathon's rules for a group's own fields, not for the apps and groups in it.
import { getParentGroupId, isTopLevelId, toAbsoluteAppId } from '../ids.ts'
import type { DefinitionIssue } from './definition-issue.ts'
import {
  DefinitionUnderValidation,
  type DefinitionValidationContext,
  issueCausesHttp500,
  issueReportedAtDefinitionRoot,
} from './draft.ts'
import { appIdPattern, rejectReservedIdSuffix } from './names.ts'
import { fieldShapeBuilders } from './shape.ts'

const { amount, date, flag, list, set, status, text } = fieldShapeBuilders

const fields = {
  id: text({ min: 1, pattern: appIdPattern }),
  apps: list(status()),
  groups: list(status()),
  pods: status(),
  dependencies: set(text()),
  enforceRole: flag({ sinceMinor: 9 }),
  scaleBy: amount(),
  version: date(),
}

export function validateGroupDefinition(
  groupBody: unknown,
  context: DefinitionValidationContext,
): readonly DefinitionIssue[] {
  const draft = new DefinitionUnderValidation(fields, groupBody, context)
  const { original, group } = draft
  const name = original.at('id')
  const id = toAbsoluteAppId(name.text ?? '', group)
  if (!name.isSet && group !== undefined)
    draft.refuse(name, 'None.get', 'add "id"', { ...issueCausesHttp500, message: 'The group has no id.' })
  rejectReservedIdSuffix(draft, name, issueReportedAtDefinitionRoot)
  if (name.text && group !== undefined && getParentGroupId(id) !== group)
    draft.warn(name, `Marathon lists ${id} twice, because it is no child of ${group}.`, 'write a group for each level')
  if (draft.at('enforceRole').value === true && !isTopLevelId(id))
    draft.refuse(
      draft.at('enforceRole'),
      `enforceRole can only be set for top-level groups, and ${id} is not top-level`,
      'remove it',
    )
  for (const versionOrScaleByField of [original.at('version'), original.at('scaleBy')])
    if (versionOrScaleByField.isSet && original.fields.length > 1)
      draft.refuse(versionOrScaleByField, 'not allowed in conjunction with other properties.', 'remove it')
  for (const dependencyField of original.at('dependencies').items)
    if (dependencyField.text && !/^(\/|\.\.)/.test(dependencyField.text))
      draft.warn(
        dependencyField,
        `Marathon reads this dependency as ${toAbsoluteAppId(dependencyField.text, id)}.`,
        `for the group beside it, write "../${dependencyField.text}"`,
      )
  draft.ignore(original.at('pods'), 'in a group', 'give each pod a file of its own, or deploy with dcosctl')
  checkApps(draft, id)
  return draft.issues
}

function checkApps(draft: DefinitionUnderValidation, group: string): void {
  const seenAppIds = new Set<string>()
  // A group with something in it is found among the conflicts.
  const emptyGroupIds = new Set(
    draft.original
      .at('groups')
      .items.filter(item => item.at('id').text && item.at('apps').items.length + item.at('groups').items.length === 0)
      .map(subgroup => toAbsoluteAppId(subgroup.at('id').text ?? '', group)),
  )
  for (const app of draft.original.at('apps').items.toReversed()) {
    const idField = app.at('id')
    if (!idField.text) continue
    const id = toAbsoluteAppId(idField.text, group)
    if (group !== '/' && getParentGroupId(id) !== group)
      draft.refuse(idField, `Identifier is not child of '${group}'`, `move it into the group ${getParentGroupId(id)}`, {
        message: `${id} is no child of the group ${group}.`,
      })
    if (emptyGroupIds.has(id))
      draft.refuse(idField, 'Groups and Applications may not have the same identifier.', 'rename one of them')
    if (seenAppIds.has(id))
      draft.warn(idField, 'Marathon ignores this app: a later one has the same id.', 'remove or rename one of them')
    seenAppIds.add(id)
  }
}
