// Converts apps and pods to one form for the rules.

import type { DefinitionValueWithPath } from '../../../clients/marathon/definition-node.ts'
import type { AppPodOrGroupDefinition } from '../definitions.ts'

export interface AppOrPodContainer {
  /** The container's definition. For an app, this is the whole app. */
  readonly definition: DefinitionValueWithPath
  readonly image: DefinitionValueWithPath
  /** The memory limit in MB. */
  readonly memoryMb: DefinitionValueWithPath
  /** The shell command and the arguments. */
  readonly commands: readonly DefinitionValueWithPath[]
  readonly envVariables: readonly (readonly [name: string, value: DefinitionValueWithPath])[]
  readonly artifactUris: readonly DefinitionValueWithPath[]
  readonly healthChecks: readonly DefinitionValueWithPath[]
}

export interface NormalizedAppOrPod extends Omit<AppPodOrGroupDefinition, 'group'> {
  readonly instances: DefinitionValueWithPath
  readonly upgradeStrategy: DefinitionValueWithPath
  readonly constraints: readonly PlacementConstraint[]
  readonly role: DefinitionValueWithPath
  readonly acceptedRoles: DefinitionValueWithPath
  readonly persistentVolumes: readonly DefinitionValueWithPath[]
  /** The parts of the definition that request `cpus`, `mem` and so on. One instance needs their sum. */
  readonly resourceBlocks: readonly DefinitionValueWithPath[]
  readonly containers: readonly AppOrPodContainer[]
}

/** A placement constraint: `["hostname", "UNIQUE"]` in an app, `{fieldName, operator, value}` in a pod. */
export interface PlacementConstraint {
  readonly source: DefinitionValueWithPath
  readonly field: string
  readonly operator: string
  readonly value: string | undefined
}

export const normalizeAppOrPod = ({ kind, id, top }: Omit<AppPodOrGroupDefinition, 'group'>): NormalizedAppOrPod =>
  kind === 'app' ? appToWorkload(top, id) : podToWorkload(top, id)

const isPersistent = (volume: DefinitionValueWithPath): boolean => volume.at('persistent').isSet

function appToWorkload(definition: DefinitionValueWithPath, appId: string): NormalizedAppOrPod {
  const normalizedContainer: AppOrPodContainer = {
    definition,
    image: definition.at('container', 'docker', 'image'),
    memoryMb: definition.at('mem'),
    commands: [definition.at('cmd'), ...definition.at('args').items],
    envVariables: definition.at('env').fields,
    artifactUris: [...definition.at('fetch').items.map(artifact => artifact.at('uri')), ...definition.at('uris').items],
    healthChecks: definition.at('healthChecks').items,
  }
  const constraints = definition.at('constraints').items.map(constraintField => ({
    source: constraintField,
    field: constraintField.at(0).text ?? '',
    operator: constraintField.at(1).text ?? '',
    value: constraintField.at(2).text,
  }))
  return {
    kind: 'app',
    id: appId,
    top: definition,
    constraints,
    resourceBlocks: [definition],
    containers: [normalizedContainer],
    instances: definition.at('instances'),
    upgradeStrategy: definition.at('upgradeStrategy'),
    role: definition.at('role'),
    acceptedRoles: definition.at('acceptedResourceRoles'),
    persistentVolumes: definition.at('container', 'volumes').items.filter(isPersistent),
  }
}

function podToWorkload(podDefinition: DefinitionValueWithPath, podId: string): NormalizedAppOrPod {
  const containers = podDefinition.at('containers').items.map(
    (podContainer): AppOrPodContainer => ({
      definition: podContainer,
      image: podContainer.at('image', 'id'),
      memoryMb: podContainer.at('resources', 'mem'),
      commands: [podContainer.at('exec', 'command', 'shell'), ...podContainer.at('exec', 'command', 'argv').items],
      envVariables: [...podDefinition.at('environment').fields, ...podContainer.at('environment').fields],
      artifactUris: podContainer.at('artifacts').items.map(artifact => artifact.at('uri')),
      healthChecks: podContainer.at('healthCheck').isSet ? [podContainer.at('healthCheck')] : [],
    }),
  )
  const schedulingField = podDefinition.at('scheduling')
  const placementField = schedulingField.at('placement')
  const constraints = placementField.at('constraints').items.map(constraintField => ({
    source: constraintField,
    field: constraintField.at('fieldName').text ?? '',
    operator: constraintField.at('operator').text ?? '',
    value: constraintField.at('value').text,
  }))
  return {
    kind: 'pod',
    id: podId,
    top: podDefinition,
    constraints,
    containers,
    instances: podDefinition.at('scaling', 'instances'),
    upgradeStrategy: schedulingField.at('upgrade'),
    role: podDefinition.at('role'),
    acceptedRoles: placementField.at('acceptedResourceRoles'),
    resourceBlocks: [
      ...containers.map(container => container.definition.at('resources')),
      podDefinition.at('executorResources'),
    ],
    persistentVolumes: podDefinition.at('volumes').items.filter(isPersistent),
  }
}
