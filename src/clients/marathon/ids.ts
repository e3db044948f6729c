// Ids of apps, pods and groups (mesosphere/marathon state/PathId.scala).

/** Resolves an id against a base group: `../db` in `/shop/eu` is `/shop/db`. */
export function absolute(id: string, base = '/'): string {
  const parts: string[] = []
  for (const part of (id.startsWith('/') ? id : `${base}/${id}`).split('/')) {
    if (part === '..') parts.pop()
    else if (part !== '.' && part !== '') parts.push(part)
  }
  return `/${parts.join('/')}`
}

/** `/shop` contains itself, `/shop/web` and `/shop/eu/web`; `/` contains all. */
export const isWithin = (id: string, group: string): boolean =>
  group === '/' || id === group || id.startsWith(`${group}/`)

export const groupOf = (id: string): string => id.slice(0, id.lastIndexOf('/')) || '/'

/** Returns the ids of the enclosing groups from the top level down, without the root. */
export const groupsAround = (id: string): readonly string[] =>
  [...id.matchAll(/(?<!^)\//g)].map(({ index }) => id.slice(0, index))

export const isTopLevel = (id: string): boolean => id !== '/' && groupOf(id) === '/'
