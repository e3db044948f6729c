// Rules about ids and fields that Marathon does not know.
import { closest } from '../../../cli/did-you-mean.ts'
import { artifactOf, knownFields } from '../../../marathon/definition.ts'
import type { LocatedValue } from '../../located-value.ts'
import { isTemplate, oneProblem, type Rule, type RuleProblem } from '../rule.ts'

/** mesosphere/marathon api/v2/Validation and state/PathId.scala; reserved words since 1.8. */
const segment = /^(([a-z0-9]|[a-z0-9][a-z0-9-]*[a-z0-9])\.)*([a-z0-9]|[a-z0-9][a-z0-9-]*[a-z0-9])$/
const reserved = ['restart', 'tasks', 'versions']

export const invalidId: Rule = {
  id: 'invalid-id',
  severity: 'error',
  why: 'Marathon refuses the app. Since version 1.8 it also refuses ids that end in "restart", "tasks" or "versions", so an app may fail after an upgrade.',
  find: ({ top, id }) => {
    const at = top.at('id')
    if (at.text === undefined || isTemplate(id)) return []
    const parts = id.split('/').filter(part => part !== '')
    const last = parts.at(-1)
    const wrong = parts.find(part => !segment.test(part) && part !== '.' && part !== '..')
    if (last === undefined) return oneProblem(at, 'The id is empty.', 'for example "/team/web"')
    if (wrong !== undefined)
      return oneProblem(
        at,
        `"${wrong}" can't be part of an id.`,
        segment.test(wrong.toLowerCase())
          ? `write "${wrong.toLowerCase()}"`
          : 'use lower-case letters, digits and hyphens, with a letter or digit at both ends',
      )
    if (!reserved.includes(last)) return []
    return oneProblem(at, `An id can't end in "${last}".`, `for example "${last}-1"`)
  },
}

/** People use these as comments. */
const remark = /^(_.*|\$schema|\/\/.*|#.*|description|comments?|notes?)$/i

/** Fields of an app that people often write one level too high. */
const homes: Readonly<Record<string, string>> = {
  volumes: 'container',
  portMappings: 'container',
  docker: 'container',
  image: 'container.docker',
  forcePullImage: 'container.docker',
  privileged: 'container.docker',
  parameters: 'container.docker',
}

export const unknownField: Rule = {
  id: 'unknown-field',
  severity: 'warning',
  why: 'Marathon ignores fields that it does not know, so your setting has no effect.',
  find: ({ kind, top }) =>
    top.fields.flatMap(([name, at]): readonly RuleProblem[] => {
      if (knownFields(kind).includes(name) || remark.test(name)) return []
      if (at.at('secret').isThere || /^[A-Z][A-Z0-9_]+$/.test(name)) {
        const variables = kind === 'app' ? 'env' : 'environment'
        return oneProblem(at, `Marathon ignores ${name} here.`, `move it into "${variables}"`)
      }
      const home = kind === 'app' && Object.hasOwn(homes, name) ? homes[name] : undefined
      if (home !== undefined) return oneProblem(at, `Marathon ignores ${name} here.`, `move it into "${home}"`)
      const meant = closest(name, knownFields(kind))
      return oneProblem(
        at,
        `Marathon does not know the field ${name}.`,
        meant === undefined ? 'remove it' : `did you mean ${meant}?`,
      )
    }),
}

const numbers = ['cpus', 'mem', 'disk', 'gpus', 'instances']

const isWrongNumber = ({ isThere, number, text }: LocatedValue): boolean =>
  isThere && !(number !== undefined && number >= 0 && number < Number.POSITIVE_INFINITY) && !isTemplate(text ?? '')

export const isUnquoted = ({ value }: LocatedValue): boolean => typeof value === 'number' || typeof value === 'boolean'

export const notText = (at: LocatedValue, name: string): RuleProblem => ({
  at,
  message: `${name} is not text.`,
  suggestion: 'put its value in quotes, or let --fix do it',
  fixes: [{ path: at.path, quoted: true }],
})

export const invalidValue: Rule = {
  id: 'invalid-value',
  severity: 'error',
  why: 'Marathon refuses the app. Environment variables and labels have to be text, amounts have to be numbers.',
  find: ({ top, containers }) => {
    const amounts = numbers.map(name => [name, top.at(name)] as const).filter(([, at]) => isWrongNumber(at))
    const texts = [...containers.flatMap(({ variables }) => variables), ...top.at('labels').fields]
    return [
      ...amounts.map(([name, at]) => {
        const number = /^\d+(\.\d+)?$/.test(at.text ?? '') ? Number(at.text) : undefined
        return {
          at,
          message: `${name} is not a number.`,
          suggestion: `write "${name}": ${number ?? 1}`,
          ...(number === undefined ? {} : { fixes: [{ path: at.path, value: number }] }),
        }
      }),
      ...texts.filter(([, at]) => isUnquoted(at)).map(([name, at]) => notText(at, name)),
    ]
  },
}

export const relativeId: Rule = {
  id: 'relative-id',
  severity: 'note',
  why: 'Without a leading slash, the id depends on where the definition is used: alone, or in a group.',
  find: ({ top }) => {
    const at = top.at('id')
    const isInGroup = at.path.some(key => key === 'apps' || key === 'pods')
    if (!at.text || at.text.startsWith('/') || isInGroup) return []
    return oneProblem(at, `The id ${at.text} has no leading slash.`, `write "/${at.text}"`)
  },
}

export const oldField: Rule = {
  id: 'old-field',
  severity: 'note',
  why: 'Marathon accepts the field, but has shown "fetch" instead since version 1.5. Your file then looks different from what runs.',
  find: ({ top }) => {
    const at = top.at('uris')
    if (at.items.length === 0 || top.at('fetch').isThere) return []
    const fixes = at.items.flatMap(({ path, text }) => (text === undefined ? [] : [{ path, value: artifactOf(text) }]))
    return [
      {
        at,
        message: '"uris" is the old name of "fetch".',
        suggestion: 'write "fetch": [{"uri": …}], or let --fix do it',
        ...(fixes.length === at.items.length ? { fixes: [{ path: at.path, name: 'fetch' }, ...fixes] } : {}),
      },
    ]
  },
}
