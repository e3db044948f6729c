// Marathon's rules for placement constraints.
import type { DefinitionValueWithPath } from '../definition-node.ts'
import { type DefinitionUnderValidation, issueCausesHttp500 } from './draft.ts'
import { isValidJavaRegex } from './java-syntax.ts'
import { fieldShapeBuilders } from './shape.ts'

const { list, object, set, text, word } = fieldShapeBuilders

const operators = ['UNIQUE', 'CLUSTER', 'GROUP_BY', 'LIKE', 'MAX_PER', 'UNLIKE', 'IS']

export const appConstraintsFieldShape = set(list(text()))

export const podConstraintsFieldShape = set(
  object(
    { fieldName: text({ required: true }), operator: word(operators, { required: true }), value: text() },
    { strict: true },
  ),
)

type Mistake = readonly [reason: string, suggestion: string, message?: string]

function mistakeIn(attribute: string | undefined, operator: string, operand: string | undefined): Mistake | undefined {
  if (attribute === '') return ['illegal constraint specification', 'begin with an attribute, or "hostname"']
  const isValueInteger = /^[+-]?\d+$/.test(operand ?? '') && Math.abs(Number(operand)) < 2 ** 31
  const numberSuggestionAndMessage = ['for example "2"', `${operator} needs a number.`] as const
  const regexHelp = ['for example "rack-[1-3]"', `${operator} needs a regular expression.`] as const
  switch (operator) {
    case 'CLUSTER':
      return undefined
    case 'UNIQUE':
      return operand === undefined ? undefined : ['UNIQUE does not accept a value', 'remove the value']
    case 'GROUP_BY':
      return operand === undefined || isValueInteger
        ? undefined
        : ['GROUP BY must define an integer value or else no value at all', ...numberSuggestionAndMessage]
    case 'MAX_PER':
      return isValueInteger ? undefined : ['MAX_PER requires an integer value', ...numberSuggestionAndMessage]
    case 'LIKE':
    case 'UNLIKE':
      if (operand === undefined) return ['LIKE and UNLIKE require a non-empty, regular expression value', ...regexHelp]
      return isValidJavaRegex(operand) ? undefined : ['is not a valid regular expression', ...regexHelp]
    case 'IS':
      return /^[\w/.-]*$/.test(operand ?? '') ? undefined : ['IS only supports Mesos text and float values', 'use LIKE']
    default:
      return [
        `operator must be one of the following ${operators.slice(0, -1).join(', ')} or IS`,
        `use one of ${operators.join(', ')}`,
        `There is no operator "${operator}".`,
      ]
  }
}

function refuse(
  draft: DefinitionUnderValidation,
  constraint: DefinitionValueWithPath,
  [marathonErrorText, suggestion, message]: Mistake,
  reportedPath = constraint.path,
): void {
  draft.refuse(constraint, marathonErrorText, suggestion, { reportedAt: reportedPath, ...(message ? { message } : {}) })
}

export function validateAppConstraints(draft: DefinitionUnderValidation): void {
  const { items, path } = draft.at('constraints')
  for (const at of items) {
    const parts = at.items.map(({ text }) => text)
    const [attributeName, rawOperator = '', operand] = parts
    const operator = rawOperator.toUpperCase()
    const constraintError: Mistake | undefined = [2, 3].includes(parts.length)
      ? mistakeIn(attributeName, operator, operand)
      : ['Each constraint must have either 2 or 3 fields', 'write [field, operator] or [field, operator, value]']
    if (constraintError) refuse(draft, at, constraintError, path)
    else if (operator !== rawOperator && Array.isArray(at.value)) {
      // The operator is the only keyword that Marathon treats as case-sensitive. The constraint's meaning is still
      // clear, so correct it.
      draft.refuse(at, `illegal constraint specification ${parts.join(',')}`, `write "${operator}"`, issueCausesHttp500)
      at.value[1] = operator
    }
  }
}

export function validatePodConstraints(draft: DefinitionUnderValidation): void {
  for (const item of draft.at('scheduling', 'placement', 'constraints').items) {
    const constraintError = mistakeIn(item.at('fieldName').text, item.at('operator').text ?? '', item.at('value').text)
    if (constraintError) refuse(draft, item, constraintError)
  }
}
