// Predicts how Marathon validates and normalizes an app or a pod.
import { isObject, type Json } from '../../../base/same-json.ts'
import { appCheckFields, appChecks, checksWithoutPort, podChecks } from './checks.ts'
import { appConstraints, podConstraints } from './constraints.ts'
import { appContainer, appContainerFields, podContainerFields, podContainers } from './containers.ts'
import { canonicalText, Draft, type RuleContext } from './draft.ts'
import { appDependencies, idField, podId, resolveId } from './names.ts'
import { appNetworkFields, appNetworks, networksField, podNetworks } from './networks.ts'
import type { Objection } from './objection.ts'
import { roleField, roleRules } from './roles.ts'
import { appScheduling, appSchedulingFields, podScheduling, podSchedulingFields } from './scheduling.ts'
import { appEnvironmentField, environmentAndSecrets, podEnvironmentField, secretsField } from './secrets.ts'
import { type FieldShapes, type Shape, shape, shapeFor } from './shape.ts'
import { appVolumes, keepReservations, podVolumes, podVolumesField, residencyField } from './volumes.ts'

export type Kind = 'app' | 'pod'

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

export const shapesOf: Readonly<Record<Kind, FieldShapes>> = {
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

/** The order matters: each rule sees the changes made by the earlier ones. */
const rules = {
  app: [resolveId, appDependencies, appContainer, appNetworks, appChecks, appVolumes, appConstraints, appScheduling],
  pod: [podId, podContainers, podNetworks, podChecks, podVolumes, podConstraints, podScheduling],
}

export interface Interpreted {
  /**
   * The definition as Marathon returns it after a POST. Service ports that Marathon would choose are 0, and sets are
   * sorted.
   */
  readonly shown: Record<string, Json>
  readonly objections: readonly Objection[]
}

/**
 * Applies Marathon's rules to any value. With `lasting`, the result is what Marathon returns after it has been
 * restarted.
 */
export function interpret(
  kind: Kind,
  written: unknown,
  around: RuleContext & { readonly lasting?: true },
): Interpreted {
  const draft = new Draft(shapesOf[kind], written, around)
  for (const rule of [...rules[kind], environmentAndSecrets, roleRules]) rule(draft)
  if (around.lasting) {
    for (const check of checksWithoutPort(draft)) draft.set(check.at('portIndex'), 0)
    if (draft.at('tty').value === false) draft.set(draft.at('tty'), undefined)
  }
  // Sort last, because the rules report list items by their original index.
  sortSets(shapesOf[kind], draft.fields)
  keepReservations(draft)
  return { shown: draft.fields, objections: draft.objections }
}

function sortSets(shapes: FieldShapes, fields: Record<string, Json>): void {
  for (const [name, value] of Object.entries(fields)) {
    const of = shapes[name]
    if (of && typeof value === 'object') fields[name] = sorted(of, value)
  }
}

function sorted(given: Shape, value: Json): Json {
  const of = shapeFor(given, value)
  if (of.type === 'object' && isObject(value)) sortSets(of.fields, value)
  if (of.type !== 'list' || !Array.isArray(value)) return value
  const items = value.map(item => sorted(of.of, item))
  if (!of.isSet || items.length < 2) return items
  return [...new Map(items.map(item => [canonicalText(item), item]))]
    .toSorted(([a], [b]) => (a < b ? -1 : 1))
    .map(([, item]) => item)
}
