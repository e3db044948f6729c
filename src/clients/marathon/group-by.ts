// Knows the constraint that stops Marathon from starting any task: GROUP_BY without a number.
//
// Marathon accepts it, and divides by the number at the first offer (mesosphere/marathon Constraints.scala,
// checkGroupBy). That ends the launch queue of all apps until another leader takes over.

import { compareNamesNaturally } from '../../plan/facts/ranks.ts'
import type { AppOrPod } from './apps-in-groups.ts'
import { getInstanceCount } from './definition.ts'
import { DefinitionValueWithPath } from './definition-node.ts'
import type { AppOrPodKind } from './rules/validate-and-normalize.ts'

export type Release = { readonly marathon: string } | { readonly dcos: string }

const isAtLeast = (version: string, minimum: string): boolean =>
  compareNamesNaturally(version.replace(/^v/, ''), minimum) >= 0

/** The division came with 1.11.18 (ddd6b19b1) and 1.10.34 (34bb771f2). DC/OS 2.1.2 has the latter, and 2.2.0 has 1.11.23. */
export function dividesIntoGroups(release: Release): boolean {
  if ('dcos' in release) return isAtLeast(release.dcos, '2.1.2')
  const { marathon } = release
  return isAtLeast(marathon, '1.11.18') || (isAtLeast(marathon, '1.10.34') && !isAtLeast(marathon, '1.11'))
}

/** Returns the first such constraint of a definition. Marathon takes a number below 1 for none. */
export function findGroupByWithoutNumber(
  kind: AppOrPodKind,
  definition: DefinitionValueWithPath,
): DefinitionValueWithPath | undefined {
  const constraints =
    kind === 'app' ? definition.at('constraints') : definition.at('scheduling', 'placement', 'constraints')
  return constraints.items.find(constraint => {
    const operator = constraint.at(kind === 'app' ? 1 : 'operator').text
    const value = constraint.at(kind === 'app' ? 2 : 'value').text ?? ''
    return operator?.toUpperCase() === 'GROUP_BY' && /^(\+?0*|-\d+)$/.test(value)
  })
}

/** Returns the ids of the apps and pods whose next instance would stop this release from starting any task. */
export function listAppsThatStopLaunches(
  apps: readonly Pick<AppOrPod, 'kind' | 'id' | 'definition'>[],
  release: Release,
): readonly string[] {
  if (!dividesIntoGroups(release)) return []
  return apps
    .filter(({ kind, definition }) => getInstanceCount(kind, definition) > 0)
    .filter(({ kind, definition }) => findGroupByWithoutNumber(kind, new DefinitionValueWithPath(definition)))
    .map(({ id }) => id)
}

/** With a number, an instance may find no place when its agent is drained, so that is not advised. */
export const groupByAdvice = 'replace GROUP_BY with MAX_PER and a number, or with UNIQUE'
