// Predicts how Marathon validates and normalizes an app or a pod.
import { isObject, type Json } from '../../../base/same-json.ts'
import { appCheckFields, findHealthChecksWithoutPort, validateAppChecks, validatePodChecks } from './checks.ts'
import { validateAppConstraints, validatePodConstraints } from './constraints.ts'
import { appContainerFields, podContainerFields, validateAppContainer, validatePodContainers } from './containers.ts'
import type { DefinitionIssue } from './definition-issue.ts'
import { DefinitionDraft, type RuleContext, toCanonicalJson } from './draft.ts'
import { idField, resolveAppDependencies, resolveDefinitionId, validatePodId } from './names.ts'
import { appNetworkFields, networksField, validateAppNetworks, validatePodNetworks } from './networks.ts'
import { roleField, validateRoles } from './roles.ts'
import { appSchedulingFields, podSchedulingFields, validateAppScheduling, validatePodScheduling } from './scheduling.ts'
import { appEnvironmentField, podEnvironmentField, secretsField, validateEnvAndSecrets } from './secrets.ts'
import { type FieldShape, type FieldShapes, resolveFieldShape, shape } from './shape.ts'
import {
  podVolumesField,
  residencyField,
  validateAppVolumes,
  validatePodVolumes,
  validateReservationsUnchanged,
} from './volumes.ts'

export type AppOrPodKind = 'app' | 'pod'

const status = [
  'versionInfo',
  'deployments',
  'readinessCheckResults',
  'lastTaskFailure',
  'taskStats',
  'tasks',
  'tasksStaged',
  'tasksRunning',
  'tasksHealthy',
  'tasksUnhealthy',
]

const common = {
  id: idField,
  role: roleField,
  secrets: secretsField,
  version: shape.date(),
  ...Object.fromEntries(status.map(name => [name, shape.status()])),
}

export const fieldShapesByKind: Readonly<Record<AppOrPodKind, FieldShapes>> = {
  app: {
    ...common,
    ...appContainerFields,
    ...appNetworkFields,
    ...appCheckFields,
    ...appSchedulingFields,
    env: appEnvironmentField,
    labels: shape.labels({ default: {} }),
    dependencies: shape.set(shape.text()),
    residency: residencyField,
  },
  pod: {
    ...common,
    ...podContainerFields,
    ...podSchedulingFields,
    environment: podEnvironmentField,
    labels: shape.labels(),
    networks: networksField,
    volumes: podVolumesField,
  },
}

/**
 * The validation rules for apps and for pods. The order matters: each rule sees the changes made by the earlier ones.
 */
const rules = {
  app: [
    resolveDefinitionId,
    resolveAppDependencies,
    validateAppContainer,
    validateAppNetworks,
    validateAppChecks,
    validateAppVolumes,
    validateAppConstraints,
    validateAppScheduling,
  ],
  pod: [
    validatePodId,
    validatePodContainers,
    validatePodNetworks,
    validatePodChecks,
    validatePodVolumes,
    validatePodConstraints,
    validatePodScheduling,
  ],
}

export interface InterpretedDefinition {
  /**
   * The definition as Marathon returns it after a POST. Service ports that Marathon would choose are 0, and sets are
   * sorted.
   */
  readonly shown: Record<string, Json>
  readonly objections: readonly DefinitionIssue[]
}

/**
 * Applies Marathon's rules to any value. With `lasting`, the result is what Marathon returns after it has been
 * restarted.
 */
export function interpretDefinition(
  kind: AppOrPodKind,
  written: unknown,
  around: RuleContext & { readonly lasting?: true },
): InterpretedDefinition {
  const draft = new DefinitionDraft(fieldShapesByKind[kind], written, around)
  for (const rule of [...rules[kind], validateEnvAndSecrets, validateRoles]) rule(draft)
  if (around.lasting) {
    for (const check of findHealthChecksWithoutPort(draft)) draft.set(check.at('portIndex'), 0)
    if (draft.at('tty').value === false) draft.set(draft.at('tty'), undefined)
  }
  // Sort last, because the rules report list items by their original index.
  sortSets(fieldShapesByKind[kind], draft.fields)
  validateReservationsUnchanged(draft)
  return { shown: draft.fields, objections: draft.objections }
}

function sortSets(shapes: FieldShapes, fields: Record<string, Json>): void {
  for (const [name, value] of Object.entries(fields)) {
    const of = shapes[name]
    if (of && typeof value === 'object') fields[name] = sorted(of, value)
  }
}

function sorted(given: FieldShape, value: Json): Json {
  const of = resolveFieldShape(given, value)
  if (of.type === 'object' && isObject(value)) sortSets(of.fields, value)
  if (of.type !== 'list' || !Array.isArray(value)) return value
  const items = value.map(item => sorted(of.of, item))
  if (!of.isSet || items.length < 2) return items
  return [...new Map(items.map(item => [toCanonicalJson(item), item]))]
    .toSorted(([a], [b]) => (a < b ? -1 : 1))
    .map(([, item]) => item)
}
