// Sorts things so that each comes after what it depends on.

export interface Dependent {
  readonly id: string
  /** Ids, or prefixes of ids: `/shop` is also everything below it, `/shop/` only that. Unknown ids are ignored. */
  readonly dependsOn: readonly string[]
}

/**
 * Otherwise keeps the order given. A cycle is cut where it is met: Marathon has an order of its
 * own. `all` also has those through which things depend on each other.
 */
export function dependenciesFirst<T extends Dependent>(things: readonly T[], all = things): readonly T[] {
  const done: T[] = []
  const seen = new Set<string>()
  const take = (thing: T) => {
    if (seen.has(thing.id)) return
    seen.add(thing.id)
    for (const id of thing.dependsOn)
      for (const other of all) if (other.id === id || other.id.startsWith(id.endsWith('/') ? id : `${id}/`)) take(other)
    done.push(thing)
  }
  for (const thing of things) take(thing)
  const wanted = new Set(things)
  return done.filter(thing => wanted.has(thing))
}
