// Collects the validation errors that Marathon would raise for one file.
import { type AppOrPod, withDependencies } from '../../../clients/marathon/apps-in-groups.ts'
import { groupsAround } from '../../../clients/marathon/ids.ts'
import type { LocatedValue } from '../../../clients/marathon/located-value.ts'
import { conflictsAmong } from '../../../clients/marathon/rules/conflicts.ts'
import { objectionsToGroup } from '../../../clients/marathon/rules/group.ts'
import { interpret } from '../../../clients/marathon/rules/interpret.ts'
import type { Objection } from '../../../clients/marathon/rules/objection.ts'
import { dcosSettings, withGroups } from '../../../clients/marathon/rules/settings.ts'
import { volumesOf } from '../../../clients/marathon/rules/volumes.ts'
import { definitionsIn, type FoundDefinition, groupBodiesIn, settingsOfGroup, standingAlone } from '../definitions.ts'
import { isTemplate, type LiveCluster } from './rule.ts'

export interface PlacedObjection extends Objection {
  readonly of: FoundDefinition | FoundDefinition<'group'>
  readonly at: LocatedValue
}

export function* objectionsIn(file: LocatedValue, cluster: LiveCluster | undefined): Iterable<PlacedObjection> {
  const [found, bodies] = [definitionsIn(file), groupBodiesIn(file)]
  const groups = bodies.map(settingsOfGroup)
  const settings = withGroups(cluster?.settings ?? dcosSettings, groups)
  // Skip group validation for a GET /v2/groups response: dcosctl only extracts its apps, and nobody sends it as is.
  const isAnswer = bodies.some(({ top }) => top.at('version').isThere && top.at('pods').isThere)
  if (!isAnswer)
    for (const body of bodies) yield* placed(body, objectionsToGroup(body.top.value, { settings, group: body.group }))

  const running = runningIn(cluster)
  const own = found.filter(({ id }) => id !== '').map(each => ({ ...each, definition: standingAlone(each) }))
  const members = withDependencies(own, [...(cluster?.groups ?? []), ...groups])
  const kinds = new Map(own.map(({ id, kind }) => [id, kind]))
  // Skip the conflict search when possible: most files can't conflict, and there may be thousands.
  const mayConflict = members.some(
    ({ id, kind, top, dependsOn }) =>
      running.get(id)?.kind !== kind || dependsOn.length > 0 || volumesOf(top, 'external').length > 0,
  )
  const others = mayConflict ? [...running.values()].filter(({ id, kind }) => kinds.get(id) !== kind) : []
  const conflicts = Map.groupBy(conflictsAmong([...others, ...members]), ({ id }) => id)
  for (const each of found) {
    const { id, top } = each
    const group = isAnswer ? undefined : each.group
    const kind = group !== undefined && top.path.at(-2) === 'apps' ? 'app' : each.kind
    const { objections } = interpret(kind, top.value, { settings, group, before: running.get(id)?.definition })
    // A top-level group's name is also a role, so a placeholder there leaves role checks undecided.
    const isOpen = ({ dependsOn }: Objection) => dependsOn !== undefined && isTemplate(groupsAround(id)[0] ?? '')
    yield* placed(each, [...objections.filter(one => !isOpen(one)), ...(conflicts.get(id) ?? [])])
  }
}

const indexes = new WeakMap<LiveCluster, ReadonlyMap<string, AppOrPod>>()

function runningIn(cluster: LiveCluster | undefined): ReadonlyMap<string, AppOrPod> {
  if (!cluster) return new Map()
  const index = indexes.get(cluster) ?? new Map(cluster.apps.map(app => [app.id, app]))
  indexes.set(cluster, index)
  return index
}

const withPorts = ['container', 'healthChecks', 'readinessChecks', 'check']

/**
 * The fields that can't be validated while the matching path holds a template placeholder. '' means the whole
 * definition.
 */
const decidedBy: readonly (readonly [place: RegExp, fields: readonly string[]])[] = [
  [/^container(\.docker|\.type)?$/, ['', 'gpus', ...withPorts]],
  [/^(networks(\.\d+(\.mode|\.name)?)?|container\.docker\.network)$/, withPorts],
  [/(^ports|^portDefinitions|\.portMappings)(\.\d+)?$/, withPorts],
  [/(^portDefinitions|\.portMappings)\.\d+\.name$/, ['readinessChecks']],
  [/^secrets$/, ['env', 'environment', 'container', 'containers', 'volumes']],
  [/^unreachableStrategy\./, ['unreachableStrategy']],
]

function undecidedFields({ top, group }: PlacedObjection['of'], objections: readonly Objection[]): ReadonlySet<string> {
  const places = objections
    .filter(({ path }) => isTemplate(top.at(...path).text ?? ''))
    .map(({ path }) => path.join('.'))
  return new Set([
    ...decidedBy.flatMap(([place, fields]) => (places.some(one => place.test(one)) ? fields : [])),
    ...(isTemplate(group ?? '') ? ['dependencies'] : []),
  ])
}

/**
 * Locates the objections, dropping those caused by template placeholders or that only follow from a wrongly typed
 * value.
 */
function placed(of: PlacedObjection['of'], objections: readonly Objection[]): readonly PlacedObjection[] {
  const fieldOf = ({ path }: Objection) => path.slice(0, path[0] === 'containers' ? 3 : 2).join('/')
  const malformed = new Set(objections.filter(({ is }) => is === 'malformed').map(fieldOf))
  const undecided = undecidedFields(of, objections)
  const follows = (each: Objection) =>
    !['malformed', 'unknown', 'breaks'].includes(each.is) &&
    (malformed.has(fieldOf(each)) || undecided.has(String(each.path[0] ?? '')))
  const isFilledIn = ({ is, at, path }: PlacedObjection) => {
    const parts = path.includes('constraints') ? [...at.items, at.at('operator'), at.at('value')] : []
    const role = path.includes('acceptedResourceRoles') ? [of.top.at('role')] : []
    return (
      is !== 'unknown' &&
      [at, of.top.at(...path.slice(0, -1)), ...parts, ...role].some(({ text }) => isTemplate(text ?? ''))
    )
  }
  return objections
    .map(each => ({ ...each, of, at: of.top.at(...each.path) }))
    .filter(each => !follows(each) && !isFilledIn(each))
}
