// Turns Marathon's validation errors into lint findings. The validation itself is in `clients/marathon/rules/`.
import { findClosestWord } from '../../../../base/text/closest-word.ts'
import { invalidUriReason } from '../../../../clients/marathon/rules/containers.ts'
import { appIdPattern } from '../../../../clients/marathon/rules/names.ts'
import { isNullOrEmpty } from '../../../../clients/marathon/rules/shape.ts'
import type { LocatedValidationIssue } from '../marathon-validation.ts'
import { hasTemplatePlaceholder, type LintProblem, type LintRuleInfo, type LiveMarathonAndAgents } from '../rule.ts'

export const marathonValidationRules = {
  id: {
    id: 'invalid-id',
    severity: 'error',
    why: 'Marathon refuses the app. Since version 1.8 it also refuses ids that end in "restart", "tasks" or "versions", so an app may fail after an upgrade.',
  },
  value: {
    id: 'invalid-value',
    severity: 'error',
    why: 'Marathon refuses the app: a field is missing, has the wrong type, or is out of range.',
  },
  definition: {
    id: 'invalid-definition',
    severity: 'error',
    why: "Marathon refuses the app: its fields don't fit each other, other apps, or the cluster.",
  },
  constraint: { id: 'invalid-constraint', severity: 'error', why: 'Marathon refuses the app.' },
  roles: {
    id: 'accepted-resource-roles',
    severity: 'error',
    why: "Since DC/OS 2.1, Marathon refuses an app whose acceptedResourceRoles has any role besides * and the app's own.",
  },
  breaks: {
    id: 'breaks-marathon',
    severity: 'error',
    why: 'Marathon stores the app, and then answers every request for a list of apps with error 500, until you delete this one.',
  },
  cluster: {
    id: 'depends-on-cluster',
    severity: 'warning',
    why: 'Some clusters refuse this, and others accept it. With --live, dcosctl checks whether your cluster accepts it. Unlike other warnings, this one fails the command only with --fail-on note.',
  },
  placeholder: {
    id: 'placeholder-in-uri',
    severity: 'warning',
    why: 'Neither Marathon nor Mesos fills in variables in the address of a download. Marathon refuses the app, unless a template step has done that before.',
  },
  unknown: {
    id: 'unknown-field',
    severity: 'warning',
    why: 'Marathon ignores fields that it does not know, so your setting has no effect. `apps apply` refuses to change such an app.',
  },
  changed: {
    id: 'not-as-written',
    severity: 'warning',
    why: 'Marathon accepts the app, but drops this setting or turns it into something else.',
  },
} as const satisfies Record<string, LintRuleInfo>

/** Returns the lint rule and problem for a Marathon validation issue, or undefined if it is not worth a finding. */
export function validationIssueToLintProblem(
  validationIssue: LocatedValidationIssue,
  liveCluster: LiveMarathonAndAgents | undefined,
): readonly [LintRuleInfo, LintProblem] | undefined {
  const { kind, at, path, message, suggestion, setting, since = 0 } = validationIssue
  const problem = { field: at, message, suggestion: suggestion }
  if (kind === 'unknown')
    return isHarmlessField(validationIssue)
      ? undefined
      : [marathonValidationRules.unknown, { ...problem, ...suggestProperField(validationIssue) }]
  if (kind === 'changed' || kind === 'breaks') return [marathonValidationRules[kind], problem]
  if (validationIssue.reason === invalidUriReason && hasTemplatePlaceholder(at.text ?? ''))
    return [
      marathonValidationRules.placeholder,
      { ...problem, suggestion: 'fill in its placeholder before you deploy it' },
    ]
  if (!liveCluster && setting)
    return [
      marathonValidationRules.cluster,
      {
        field: at,
        message: `${message} That depends on ${setting}.`,
        suggestion: `let --live decide, or ${suggestion}`,
      },
    ]
  if (liveCluster && since > liveCluster.settings.minor)
    return [
      marathonValidationRules.cluster,
      { ...problem, message: `${message} Your Marathon accepts it, but 1.${since} refuses it.` },
    ]
  const problemWithFix = { ...problem, ...suggestCorrection(validationIssue) }
  if (path.at(-1) === 'id' && (path.length === 1 || validationIssue.owner.kind === 'group'))
    return [marathonValidationRules.id, problemWithFix]
  if (path.includes('constraints')) return [marathonValidationRules.constraint, problemWithFix]
  if (path.includes('acceptedResourceRoles')) return [marathonValidationRules.roles, problemWithFix]
  return [kind === 'malformed' ? marathonValidationRules.value : marathonValidationRules.definition, problemWithFix]
}

/** Field names that people use for comments, or to hold YAML anchors. */
const commentFieldPattern = /^([_.#].*|x-.*|\$schema|\/\/.*|description|comments?|notes?)$/i

/** True for comment fields, and for the empty `storeUrls` that old versions of Marathon return. */
const isHarmlessField = ({ path, at: field }: LocatedValidationIssue): boolean =>
  commentFieldPattern.test(String(path.at(-1))) || (path[0] === 'storeUrls' && isNullOrEmpty(field.value))

/** Fields that people often put at the top level by mistake, listed under their correct parent. */
const properParents = {
  app: {
    container: ['volumes', 'portMappings', 'docker'],
    'container.docker': ['image', 'forcePullImage', 'privileged', 'parameters'],
  },
  pod: { scaling: ['instances'], 'scheduling.placement': ['constraints', 'acceptedResourceRoles'] },
  group: {},
}

function suggestProperField({ owner: { kind }, path, at, known = [] }: LocatedValidationIssue): Partial<LintProblem> {
  const name = String(path.at(-1))
  const isEnvVariable = at.at('secret').isSet || /^[A-Z][A-Z0-9_]+$/.test(name)
  const properParent = isEnvVariable
    ? known.find(knownField => knownField.startsWith('env'))
    : Object.entries<readonly string[]>(properParents[kind]).find(
        ([, childFields]) => path.length === 1 && childFields.includes(name),
      )?.[0]
  if (properParent) return { message: `Marathon ignores ${name} here.`, suggestion: `move it into "${properParent}"` }
  const closestFieldName = findClosestWord(name, known)
  return closestFieldName === undefined ? {} : { suggestion: `did you mean ${closestFieldName}?` }
}

function suggestCorrection({ kind, owner, path, at, expectedType }: LocatedValidationIssue): Partial<LintProblem> {
  const { text = '', value } = at
  if (expectedType === 'text' && (typeof value === 'number' || typeof value === 'boolean')) {
    const constraintOperator = path[0] === 'constraints' && path[2] === 2 && owner.top.at(...path.slice(0, 2), 1).text
    return {
      ...(constraintOperator ? { message: `The value of ${constraintOperator} is not text.` } : {}),
      suggestion: 'put its value in quotes, or let --fix do it',
      fixes: [{ path: at.path, quotesValue: true }],
    }
  }
  if (expectedType === 'number' && /^\d+(\.\d+)?$/.test(text))
    return {
      suggestion: `write ${Number(text)} without quotes, or let --fix do it`,
      fixes: [{ path: at.path, value: Number(text) }],
    }
  const badIdPart = kind === 'malformed' && path[0] === 'id' && text.split('/').find(part => !appIdPattern.test(part))
  if (!badIdPart) return {}
  const lowercaseIdSegment = badIdPart.toLowerCase()
  return {
    message: `"${badIdPart}" can't be part of an id.`,
    ...(appIdPattern.test(lowercaseIdSegment) ? { suggestion: `write "${lowercaseIdSegment}"` } : {}),
  }
}
