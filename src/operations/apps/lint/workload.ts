// Converts apps and pods to one form for the rules.

import type { DefinitionValueWithPath } from '../../../clients/marathon/definition-node.ts'
import type { AppPodOrGroupDefinition } from '../definitions.ts'

export interface AppOrPodContainer {
  /** The container's definition. For an app, this is the whole app. */
  readonly root: DefinitionValueWithPath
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
  readonly source: DefinitionValueWithPath
  readonly field: string
  readonly operator: string
  readonly value: string | undefined
}

export const normalizeAppOrPod = ({ kind, id, top }: AppPodOrGroupDefinition): NormalizedAppOrPod =>
  kind === 'app' ? appToWorkload(top, id) : podToWorkload(top, id)

const isPersistent = (volume: DefinitionValueWithPath): boolean => volume.at('persistent').isThere

function appToWorkload(root: DefinitionValueWithPath, id: string): NormalizedAppOrPod {
  const container: AppOrPodContainer = {
    root,
    image: root.at('container', 'docker', 'image'),
    memory: root.at('mem'),
    commands: [root.at('cmd'), ...root.at('args').items],
    variables: root.at('env').fields,
    artifacts: [...root.at('fetch').items.map(artifact => artifact.at('uri')), ...root.at('uris').items],
    healthChecks: root.at('healthChecks').items,
  }
  const constraints = root.at('constraints').items.map(source => ({
    source,
    field: source.at(0).text ?? '',
    operator: source.at(1).text ?? '',
    value: source.at(2).text,
  }))
  return {
    kind: 'app',
    id,
    top: root,
    constraints,
    resources: [root],
    containers: [container],
    instances: root.at('instances'),
    upgradeStrategy: root.at('upgradeStrategy'),
    role: root.at('role'),
    acceptedRoles: root.at('acceptedResourceRoles'),
    persistentVolumes: root.at('container', 'volumes').items.filter(isPersistent),
  }
}

function podToWorkload(root: DefinitionValueWithPath, id: string): NormalizedAppOrPod {
  const containers = root.at('containers').items.map(
    (podContainer): AppOrPodContainer => ({
      root: podContainer,
      image: podContainer.at('image', 'id'),
      memory: podContainer.at('resources', 'mem'),
      commands: [podContainer.at('exec', 'command', 'shell'), ...podContainer.at('exec', 'command', 'argv').items],
      variables: [...root.at('environment').fields, ...podContainer.at('environment').fields],
      artifacts: podContainer.at('artifacts').items.map(artifact => artifact.at('uri')),
      healthChecks: podContainer.at('healthCheck').isThere ? [podContainer.at('healthCheck')] : [],
    }),
  )
  const scheduling = root.at('scheduling')
  const placement = scheduling.at('placement')
  const constraints = placement.at('constraints').items.map(source => ({
    source,
    field: source.at('fieldName').text ?? '',
    operator: source.at('operator').text ?? '',
    value: source.at('value').text,
  }))
  return {
    kind: 'pod',
    id,
    top: root,
    constraints,
    containers,
    instances: root.at('scaling', 'instances'),
    upgradeStrategy: scheduling.at('upgrade'),
    role: root.at('role'),
    acceptedRoles: placement.at('acceptedResourceRoles'),
    resources: containers.map(container => container.root.at('resources')),
    persistentVolumes: root.at('volumes').items.filter(isPersistent),
  }
}
