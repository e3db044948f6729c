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

export const normalizeAppOrPod = ({ kind, id, top }: AppPodOrGroupDefinition): NormalizedAppOrPod =>
  kind === 'app' ? appToWorkload(top, id) : podToWorkload(top, id)

const isPersistent = (volume: DefinitionValueWithPath): boolean => volume.at('persistent').isSet

function appToWorkload(definition: DefinitionValueWithPath, id: string): NormalizedAppOrPod {
  const container: AppOrPodContainer = {
    definition,
    image: definition.at('container', 'docker', 'image'),
    memoryMb: definition.at('mem'),
    commands: [definition.at('cmd'), ...definition.at('args').items],
    envVariables: definition.at('env').fields,
    artifactUris: [...definition.at('fetch').items.map(artifact => artifact.at('uri')), ...definition.at('uris').items],
    healthChecks: definition.at('healthChecks').items,
  }
  const constraints = definition.at('constraints').items.map(constraintValue => ({
    source: constraintValue,
    field: constraintValue.at(0).text ?? '',
    operator: constraintValue.at(1).text ?? '',
    value: constraintValue.at(2).text,
  }))
  return {
    kind: 'app',
    id,
    top: definition,
    constraints,
    resourceBlocks: [definition],
    containers: [container],
    instances: definition.at('instances'),
    upgradeStrategy: definition.at('upgradeStrategy'),
    role: definition.at('role'),
    acceptedRoles: definition.at('acceptedResourceRoles'),
    persistentVolumes: definition.at('container', 'volumes').items.filter(isPersistent),
  }
}

function podToWorkload(podValue: DefinitionValueWithPath, id: string): NormalizedAppOrPod {
  const containers = podValue.at('containers').items.map(
    (podContainer): AppOrPodContainer => ({
      definition: podContainer,
      image: podContainer.at('image', 'id'),
      memoryMb: podContainer.at('resources', 'mem'),
      commands: [podContainer.at('exec', 'command', 'shell'), ...podContainer.at('exec', 'command', 'argv').items],
      envVariables: [...podValue.at('environment').fields, ...podContainer.at('environment').fields],
      artifactUris: podContainer.at('artifacts').items.map(artifact => artifact.at('uri')),
      healthChecks: podContainer.at('healthCheck').isSet ? [podContainer.at('healthCheck')] : [],
    }),
  )
  const scheduling = podValue.at('scheduling')
  const placement = scheduling.at('placement')
  const constraints = placement.at('constraints').items.map(constraintValue => ({
    source: constraintValue,
    field: constraintValue.at('fieldName').text ?? '',
    operator: constraintValue.at('operator').text ?? '',
    value: constraintValue.at('value').text,
  }))
  return {
    kind: 'pod',
    id,
    top: podValue,
    constraints,
    containers,
    instances: podValue.at('scaling', 'instances'),
    upgradeStrategy: scheduling.at('upgrade'),
    role: podValue.at('role'),
    acceptedRoles: placement.at('acceptedResourceRoles'),
    resourceBlocks: containers.map(container => container.definition.at('resources')),
    persistentVolumes: podValue.at('volumes').items.filter(isPersistent),
  }
}
