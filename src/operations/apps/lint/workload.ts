// Converts apps and pods to one form for the rules.

import type { LocatedValue } from '../../../clients/marathon/located-value.ts'
import { definitionsIn, type FoundDefinition } from '../definitions.ts'

export interface Container {
  /** The container's definition. For an app, this is the whole app. */
  readonly top: LocatedValue
  readonly image: LocatedValue
  /** The memory limit in MB. */
  readonly memory: LocatedValue
  /** The shell command and the arguments. */
  readonly commands: readonly LocatedValue[]
  readonly variables: readonly (readonly [name: string, value: LocatedValue])[]
  readonly artifacts: readonly LocatedValue[]
  readonly healthChecks: readonly LocatedValue[]
}

export interface Workload extends Omit<FoundDefinition, 'group'> {
  readonly instances: LocatedValue
  readonly upgradeStrategy: LocatedValue
  readonly constraints: readonly Constraint[]
  readonly role: LocatedValue
  readonly acceptedRoles: LocatedValue
  readonly persistentVolumes: readonly LocatedValue[]
  /** Objects with `cpus`, `mem` and so on. An instance needs the sum. */
  readonly resources: readonly LocatedValue[]
  readonly containers: readonly Container[]
}

/** A placement constraint: `["hostname", "UNIQUE"]` in an app, `{fieldName, operator, value}` in a pod. */
export interface Constraint {
  readonly at: LocatedValue
  readonly field: string
  readonly operator: string
  readonly value: string | undefined
}

export const workloadsIn = (spot: LocatedValue): readonly Workload[] =>
  definitionsIn(spot).map(({ kind, id, top }) => (kind === 'app' ? appOf(top, id) : podOf(top, id)))

const isPersistent = (volume: LocatedValue): boolean => volume.at('persistent').isThere

function appOf(top: LocatedValue, id: string): Workload {
  const container: Container = {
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

function podOf(top: LocatedValue, id: string): Workload {
  const containers = top.at('containers').items.map(
    (each): Container => ({
      top: each,
      image: each.at('image', 'id'),
      memory: each.at('resources', 'mem'),
      commands: [each.at('exec', 'command', 'shell'), ...each.at('exec', 'command', 'argv').items],
      variables: [...top.at('environment').fields, ...each.at('environment').fields],
      artifacts: each.at('artifacts').items.map(artifact => artifact.at('uri')),
      healthChecks: each.at('healthCheck').isThere ? [each.at('healthCheck')] : [],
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
