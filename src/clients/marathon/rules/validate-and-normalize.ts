// Predicts how Marathon validates and normalizes an app or a pod.
import { isObject, type Json } from '../../../base/same-json.ts'
import { validateAppConstraints, validatePodConstraints } from './constraints.ts'
import {
  appContainerFieldShapes,
  podContainerFieldShapes,
  validateAppContainer,
  validatePodContainers,
} from './containers.ts'
import type { DefinitionIssue } from './definition-issue.ts'
import { DefinitionUnderValidation, type DefinitionValidationContext, toCanonicalJson } from './draft.ts'
import {
  appHealthCheckFieldShapes,
  findHealthChecksWithoutPort,
  validateAppChecks,
  validatePodChecks,
} from './health-checks.ts'
import { idFieldShape, makeAppDependenciesAbsolute, makeDefinitionIdAbsolute, validatePodId } from './names.ts'
import { appNetworkFieldShapes, networksFieldShape, validateAppNetworks, validatePodNetworks } from './networks.ts'
import { validateReservationsUnchanged } from './reservations.ts'
import { roleFieldShape, validateRoles } from './roles.ts'
import {
  appSchedulingFieldShapes,
  podSchedulingFieldShapes,
  validateAppScheduling,
  validatePodScheduling,
} from './scheduling.ts'
import {
  appEnvironmentFieldShape,
  podEnvironmentFieldShape,
  secretsFieldShape,
  validateEnvAndSecrets,
} from './secrets.ts'
import { type FieldShape, type FieldShapes, fieldShapeBuilders, pickFieldShapeForValue } from './shape.ts'
import { podVolumesFieldShape, residencyFieldShape, validateAppVolumes, validatePodVolumes } from './volumes.ts'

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
  id: idFieldShape,
  role: roleFieldShape,
  secrets: secretsFieldShape,
  version: fieldShapeBuilders.date(),
  ...Object.fromEntries(status.map(statusFieldName => [statusFieldName, fieldShapeBuilders.status()])),
}

export const fieldShapesByKind: Readonly<Record<AppOrPodKind, FieldShapes>> = {
  app: {
    ...common,
    ...appContainerFieldShapes,
    ...appNetworkFieldShapes,
    ...appHealthCheckFieldShapes,
    ...appSchedulingFieldShapes,
    env: appEnvironmentFieldShape,
    labels: fieldShapeBuilders.labels({ default: {} }),
    dependencies: fieldShapeBuilders.set(fieldShapeBuilders.text()),
    residency: residencyFieldShape,
  },
  pod: {
    ...common,
    ...podContainerFieldShapes,
    ...podSchedulingFieldShapes,
    environment: podEnvironmentFieldShape,
    labels: fieldShapeBuilders.labels(),
    networks: networksFieldShape,
    volumes: podVolumesFieldShape,
  },
}

/**
 * The validation rules for apps and for pods. The order matters: each rule sees the changes made by the earlier ones.
 */
const rules = {
  app: [
    makeDefinitionIdAbsolute,
    makeAppDependenciesAbsolute,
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

export interface NormalizedDefinitionWithIssues {
  /**
   * The definition as Marathon returns it after a POST. Service ports that Marathon would choose are 0, and sets are
   * sorted.
   */
  readonly definition: Record<string, Json>
  readonly objections: readonly DefinitionIssue[]
}

/**
 * Applies Marathon's rules to any value. With `asAfterRestart`, the result is what Marathon returns after it has been
 * restarted.
 */
export function validateAndNormalizeDefinition(
  appOrPodKind: AppOrPodKind,
  rawDefinition: unknown,
  context: DefinitionValidationContext & { readonly asAfterRestart?: true },
): NormalizedDefinitionWithIssues {
  const draft = new DefinitionUnderValidation(fieldShapesByKind[appOrPodKind], rawDefinition, context)
  for (const applyRule of [...rules[appOrPodKind], validateEnvAndSecrets, validateRoles]) applyRule(draft)
  if (context.asAfterRestart) {
    for (const portlessCheck of findHealthChecksWithoutPort(draft)) draft.set(portlessCheck.at('portIndex'), 0)
    if (draft.at('tty').value === false) draft.set(draft.at('tty'), undefined)
  }
  // Sort last, because the rules report list items by their original index.
  sortSets(fieldShapesByKind[appOrPodKind], draft.normalizedFields)
  validateReservationsUnchanged(draft)
  return { definition: draft.normalizedFields, objections: draft.issues }
}

function sortSets(fieldShapes: FieldShapes, definitionFields: Record<string, Json>): void {
  for (const fieldName of Object.keys(definitionFields)) {
    const fieldShape = fieldShapes[fieldName]
    const fieldValue = definitionFields[fieldName]
    if (fieldShape && typeof fieldValue === 'object') definitionFields[fieldName] = sorted(fieldShape, fieldValue)
  }
}

function sorted(declaredShape: FieldShape, fieldValue: Json): Json {
  const pickedShape = pickFieldShapeForValue(declaredShape, fieldValue)
  if (pickedShape.type === 'object' && isObject(fieldValue)) sortSets(pickedShape.fields, fieldValue)
  if (pickedShape.type !== 'list' || !Array.isArray(fieldValue)) return fieldValue
  const sortedItems = fieldValue.map(item => sorted(pickedShape.itemShape, item))
  if (!pickedShape.isSet || sortedItems.length < 2) return sortedItems
  return [...new Map(sortedItems.map(item => [toCanonicalJson(item), item]))]
    .toSorted(([a], [b]) => (a < b ? -1 : 1))
    .map(([, item]) => item)
}
