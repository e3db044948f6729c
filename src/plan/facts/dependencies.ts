// Sorts items so that each comes after its dependencies.

export interface ItemWithDependencies {
  readonly id: string
  /**
   * The ids or id prefixes that this item depends on: `/shop` includes everything below it, and `/shop/` means only
   * what is below it. Unknown ids are ignored.
   */
  readonly dependsOn: readonly string[]
}

/** @param dependency an entry of `dependsOn` */
export const isNamedBy = (dependency: string, { id }: ItemWithDependencies): boolean =>
  id === dependency || id.startsWith(dependency.endsWith('/') ? dependency : `${dependency}/`)

/**
 * Sorts items so that each follows its dependencies, and otherwise keeps their order. A cycle is broken where it is
 * first met, since Marathon applies its own order. `itemsAndLinks` may add items that only link dependencies.
 */
export function sortByDependencies<T extends ItemWithDependencies>(
  items: readonly T[],
  itemsAndLinks = items,
): readonly T[] {
  const sortedItems: T[] = []
  const visitedIds = new Set<string>()
  const addAfterDeps = (item: T) => {
    if (visitedIds.has(item.id)) return
    visitedIds.add(item.id)
    for (const id of item.dependsOn)
      for (const maybeDep of itemsAndLinks) if (isNamedBy(id, maybeDep)) addAfterDeps(maybeDep)
    sortedItems.push(item)
  }
  for (const item of items) addAfterDeps(item)
  const requestedItems = new Set(items)
  return sortedItems.filter(item => requestedItems.has(item))
}
