// Ids of apps, pods and groups (mesosphere/marathon state/PathId.scala).

/** Resolves an id against a base group: `../db` in `/shop/eu` is `/shop/db`. */
export function toAbsoluteAppId(pathId: string, baseGroupId = '/'): string {
  const idSegments: string[] = []
  for (const segment of (pathId.startsWith('/') ? pathId : `${baseGroupId}/${pathId}`).split('/')) {
    if (segment === '..') idSegments.pop()
    else if (segment !== '.' && segment !== '') idSegments.push(segment)
  }
  return `/${idSegments.join('/')}`
}

/**
 * True if the id is the group or lies below it: `/shop` contains itself, `/shop/web` and `/shop/eu/web`; `/` contains
 * all.
 */
export const isWithinGroup = (appOrGroupId: string, groupId: string): boolean =>
  groupId === '/' || appOrGroupId === groupId || appOrGroupId.startsWith(`${groupId}/`)

export const getParentGroupId = (childId: string): string => childId.slice(0, childId.lastIndexOf('/')) || '/'

/** Returns the ids of the enclosing groups from the top level down, without the root. */
export const getAncestorGroupIds = (appOrGroupId: string): readonly string[] =>
  [...appOrGroupId.matchAll(/(?<!^)\//g)].map(({ index }) => appOrGroupId.slice(0, index))

export const isTopLevelId = (pathId: string): boolean => pathId !== '/' && getParentGroupId(pathId) === '/'
