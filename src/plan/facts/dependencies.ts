// Sorts items so that each comes after its dependencies.

export interface ItemWithDependencies {
  readonly id: string
  /**
   * The ids or id prefixes that this item depends on: `/shop` includes everything below it, and `/shop/` means only
   * what is below it. Unknown ids are ignored.
   */
  readonly dependsOn: readonly string[]
}

/**
 * Sorts items so that each follows its dependencies, and otherwise keeps their order. A cycle is broken where it is
 * first met, since Marathon applies its own order. `all` may add items that only link dependencies.
 */
export function sortByDependencies<T extends ItemWithDependencies>(things: readonly T[], all = things): readonly T[] {
  const done: T[] = []
  const visited = new Set<string>()
  const take = (thing: T) => {
    if (visited.has(thing.id)) return
    visited.add(thing.id)
    for (const id of thing.dependsOn)
      for (const other of all) if (other.id === id || other.id.startsWith(id.endsWith('/') ? id : `${id}/`)) take(other)
    done.push(thing)
  }
  for (const thing of things) take(thing)
  const wanted = new Set(things)
  return done.filter(thing => wanted.has(thing))
}
