// Ids of apps, pods and groups (mesosphere/marathon state/PathId.scala).

/** Resolves an id against a base group: `../db` in `/shop/eu` is `/shop/db`. */
export function toAbsoluteAppId(id: string, baseGroupId = '/'): string {
  const idSegments: string[] = []
  for (const segment of (id.startsWith('/') ? id : `${baseGroupId}/${id}`).split('/')) {
    if (segment === '..') idSegments.pop()
    else if (segment !== '.' && segment !== '') idSegments.push(segment)
  }
  return `/${idSegments.join('/')}`
}

/**
 * True if the id is the group or lies below it: `/shop` contains itself, `/shop/web` and `/shop/eu/web`; `/` contains
 * all.
 */
export const isWithinGroup = (id: string, groupId: string): boolean =>
  groupId === '/' || id === groupId || id.startsWith(`${groupId}/`)

export const getParentGroupId = (id: string): string => id.slice(0, id.lastIndexOf('/')) || '/'

/** Returns the ids of the enclosing groups from the top level down, without the root. */
export const getAncestorGroupIds = (id: string): readonly string[] =>
  [...id.matchAll(/(?<!^)\//g)].map(({ index }) => id.slice(0, index))

export const isTopLevelId = (id: string): boolean => id !== '/' && getParentGroupId(id) === '/'
