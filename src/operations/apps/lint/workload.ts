// Converts apps and pods to one form for the rules.

import type { DefinitionValueWithPath } from '../../../clients/marathon/definition-node.ts'
import type { AppPodOrGroupDefinition } from '../definitions.ts'

export interface AppOrPodContainer {
  /** The container's definition. For an app, this is the whole app. */
  readonly top: DefinitionValueWithPath
  readonly image: DefinitionValueWithPath
  /** The memory limit in MB. */
  readonly memory: DefinitionValueWithPath
  /** The shell command and the arguments. */
  readonly commands: readonly DefinitionValueWithPath[]
  readonly variables: readonly (readonly [name: string, value: DefinitionValueWithPath])[]
  readonly artifacts: readonly DefinitionValueWithPath[]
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
  readonly resources: readonly DefinitionValueWithPath[]
  readonly containers: readonly AppOrPodContainer[]
}

/** A placement constraint: `["hostname", "UNIQUE"]` in an app, `{fieldName, operator, value}` in a pod. */
export interface PlacementConstraint {
  readonly at: DefinitionValueWithPath
  readonly field: string
  readonly operator: string
  readonly value: string | undefined
}

export const normalizeAppOrPod = ({ kind, id, top }: AppPodOrGroupDefinition): NormalizedAppOrPod =>
  kind === 'app' ? appToWorkload(top, id) : podToWorkload(top, id)

const isPersistent = (volume: DefinitionValueWithPath): boolean => volume.at('persistent').isThere

function appToWorkload(top: DefinitionValueWithPath, id: string): NormalizedAppOrPod {
  const container: AppOrPodContainer = {
    top,
    image: top.at('container', 'docker', 'image'),
    memory: top.at('mem'),
    commands: [top.at('cmd'), ...top.at('args').items],
    variables: top.at('env').fields,
    artifacts: [...top.at('fetch').items.map(artifact => artifact.at('uri')), ...top.at('uris').items],
    healthChecks: top.at('healthChecks').items,
  }
  const constraints = top.at('constraints').items.map(at => ({
    at,
    field: at.at(0).text ?? '',
    operator: at.at(1).text ?? '',
    value: at.at(2).text,
  }))
  return {
    kind: 'app',
    id,
    top,
    constraints,
    resources: [top],
    containers: [container],
    instances: top.at('instances'),
    upgradeStrategy: top.at('upgradeStrategy'),
    role: top.at('role'),
    acceptedRoles: top.at('acceptedResourceRoles'),
    persistentVolumes: top.at('container', 'volumes').items.filter(isPersistent),
  }
}

function podToWorkload(top: DefinitionValueWithPath, id: string): NormalizedAppOrPod {
  const containers = top.at('containers').items.map(
    (item): AppOrPodContainer => ({
      top: item,
      image: item.at('image', 'id'),
      memory: item.at('resources', 'mem'),
      commands: [item.at('exec', 'command', 'shell'), ...item.at('exec', 'command', 'argv').items],
      variables: [...top.at('environment').fields, ...item.at('environment').fields],
      artifacts: item.at('artifacts').items.map(artifact => artifact.at('uri')),
      healthChecks: item.at('healthCheck').isThere ? [item.at('healthCheck')] : [],
    }),
  )
  const scheduling = top.at('scheduling')
  const placement = scheduling.at('placement')
  const constraints = placement.at('constraints').items.map(at => ({
    at,
    field: at.at('fieldName').text ?? '',
    operator: at.at('operator').text ?? '',
    value: at.at('value').text,
  }))
  return {
    kind: 'pod',
    id,
    top,
    constraints,
    containers,
    instances: top.at('scaling', 'instances'),
    upgradeStrategy: scheduling.at('upgrade'),
    role: top.at('role'),
    acceptedRoles: placement.at('acceptedResourceRoles'),
    resources: containers.map(container => container.top.at('resources')),
    persistentVolumes: top.at('volumes').items.filter(isPersistent),
  }
}
