// Marathon's rules for ids and dependencies.

import type { DefinitionValueWithPath } from '../definition-node.ts'
import { toAbsoluteAppId } from '../ids.ts'
import type { DefinitionIssue } from './definition-issue.ts'
import type { DefinitionUnderValidation } from './draft.ts'
import { fieldShapeBuilders, type TextValidatorWithAdvice } from './shape.ts'

const isPart = (segment: string): boolean =>
  segment === '' || segment === '..' || segment.split('.').every(label => /^[a-z0-9]([a-z0-9-]*[a-z0-9])?$/.test(label))

export const appIdPattern: TextValidatorWithAdvice = {
  test: id => id.split('/').every(isPart),
  suggestion: 'use lower-case letters, digits and hyphens, with a letter or digit at both ends',
}

export const idFieldShape = fieldShapeBuilders.requiredText({ pattern: appIdPattern })

const reserved = ['restart', 'tasks', 'versions']

export function rejectReservedIdSuffix(
  draft: DefinitionUnderValidation,
  at: DefinitionValueWithPath,
  extra: Partial<DefinitionIssue> = {},
): void {
  const last =
    toAbsoluteAppId(at.text ?? '')
      .split('/')
      .at(-1) ?? ''
  if (!reserved.includes(last)) return
  const reason = `must not end with any of the following reserved keywords: ${reserved.join(', ')}, ., ..`
  draft.refuse(at, reason, `for example "${last}-1"`, { message: `An id can't end in "${last}".`, since: 8, ...extra })
}

export function makeDefinitionIdAbsolute(draft: DefinitionUnderValidation): void {
  const idField = draft.at('id')
  if (!idField.text) return
  const id = toAbsoluteAppId(idField.text, draft.group)
  if (id === '/') draft.refuse(idField, 'Path must contain at least one path element', 'for example "/team/web"')
  rejectReservedIdSuffix(draft, idField)
  draft.set(idField, id)
}

export function validatePodId(draft: DefinitionUnderValidation): void {
  const idField = draft.at('id')
  if (idField.text && !idField.text.startsWith('/') && draft.group === undefined)
    draft.refuse(idField, 'Path needs to be absolute', `write "/${idField.text}"`)
  makeDefinitionIdAbsolute(draft)
}

const partRule = String.raw`'^(([a-z0-9]|[a-z0-9][a-z0-9\-]*[a-z0-9])\.)*([a-z0-9]|[a-z0-9][a-z0-9\-]*[a-z0-9])|(\.|\.\.)$'`

/**
 * Makes dependencies absolute. They are relative to the group in whose body the app appears, or else to the root, never
 * to the app itself.
 */
export function makeAppDependenciesAbsolute(draft: DefinitionUnderValidation): void {
  const dependenciesField = draft.at('dependencies')
  const absoluteIds = dependenciesField.items.map(dependencyNode => {
    if (dependencyNode.text === undefined) return dependencyNode.value
    const id = toAbsoluteAppId(dependencyNode.text, draft.group)
    if (!appIdPattern.test(id))
      draft.refuse(dependencyNode, `must fully match regular expression ${partRule}`, appIdPattern.suggestion, {
        message: `${id} is no id.`,
      })
    rejectReservedIdSuffix(draft, dependencyNode)
    if (draft.group === undefined && id !== toAbsoluteAppId(dependencyNode.text, `${draft.at('id').text}/..`))
      draft.warn(dependencyNode, `Marathon reads this dependency as ${id}.`, 'write the whole id, with a leading slash')
    return id
  })
  if (absoluteIds.length > 0) draft.set(dependenciesField, absoluteIds)
}
