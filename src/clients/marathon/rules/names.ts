// Marathon's rules for ids and dependencies.
import { absolute } from '../ids.ts'
import type { LocatedValue } from '../located-value.ts'
import type { Draft } from './draft.ts'
import type { Objection } from './objection.ts'
import { type Pattern, shape } from './shape.ts'

const isPart = (part: string): boolean =>
  part === '' || part === '..' || part.split('.').every(word => /^[a-z0-9]([a-z0-9-]*[a-z0-9])?$/.test(word))

export const idPattern: Pattern = {
  test: id => id.split('/').every(isPart),
  advice: 'use lower-case letters, digits and hyphens, with a letter or digit at both ends',
}

export const idField = shape.requiredText({ pattern: idPattern })

const reserved = ['restart', 'tasks', 'versions']

export function checkEnding(draft: Draft, at: LocatedValue, more: Partial<Objection> = {}): void {
  const last =
    absolute(at.text ?? '')
      .split('/')
      .at(-1) ?? ''
  if (!reserved.includes(last)) return
  const reason = `must not end with any of the following reserved keywords: ${reserved.join(', ')}, ., ..`
  draft.refuse(at, reason, `for example "${last}-1"`, { message: `An id can't end in "${last}".`, since: 8, ...more })
}

export function resolveId(draft: Draft): void {
  const at = draft.at('id')
  if (!at.text) return
  const id = absolute(at.text, draft.group)
  if (id === '/') draft.refuse(at, 'Path must contain at least one path element', 'for example "/team/web"')
  checkEnding(draft, at)
  draft.set(at, id)
}

export function podId(draft: Draft): void {
  const at = draft.at('id')
  if (at.text && !at.text.startsWith('/') && draft.group === undefined)
    draft.refuse(at, 'Path needs to be absolute', `write "/${at.text}"`)
  resolveId(draft)
}

const partRule = String.raw`'^(([a-z0-9]|[a-z0-9][a-z0-9\-]*[a-z0-9])\.)*([a-z0-9]|[a-z0-9][a-z0-9\-]*[a-z0-9])|(\.|\.\.)$'`

/**
 * Makes dependencies absolute. They are relative to the group in whose body the app appears, or else to the root, never
 * to the app itself.
 */
export function appDependencies(draft: Draft): void {
  const dependencies = draft.at('dependencies')
  const ids = dependencies.items.map(at => {
    if (at.text === undefined) return at.value
    const id = absolute(at.text, draft.group)
    if (!idPattern.test(id))
      draft.refuse(at, `must fully match regular expression ${partRule}`, idPattern.advice, {
        message: `${id} is no id.`,
      })
    checkEnding(draft, at)
    if (draft.group === undefined && id !== absolute(at.text, `${draft.at('id').text}/..`))
      draft.warn(at, `Marathon reads this dependency as ${id}.`, 'write the whole id, with a leading slash')
    return id
  })
  if (ids.length > 0) draft.set(dependencies, ids)
}
