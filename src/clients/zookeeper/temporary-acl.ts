// The ACL of a znode while the znodes below it are restored.
// Its own ACL might keep the restore out.
import type { Acl } from '../../formats/zookeeper/acl.ts'

/**
 * Marks what a resumed restore has to finish. Nobody can log in as this user, since it has no
 * digest.
 */
const mark: Acl = { perms: 1, scheme: 'digest', id: 'dcosctl:restoring' }

/** A session with credentials keeps others out meanwhile ('auth' stands for its own users). */
export const temporaryAcl = (hasCredentials: boolean): readonly Acl[] => [
  hasCredentials ? { perms: 31, scheme: 'auth', id: '' } : { perms: 31, scheme: 'world', id: 'anyone' },
  mark,
]

export const isTemporary = (acl: readonly Acl[]): boolean =>
  acl.some(({ scheme, id }) => scheme === mark.scheme && id === mark.id)

/** CREATE and DELETE. */
const makesChildren = 12

export const isOpenToAll = (acl: readonly Acl[]): boolean =>
  acl.some(
    ({ perms, scheme, id }) => scheme === 'world' && id === 'anyone' && (perms & makesChildren) === makesChildren,
  )

/**
 * Since 3.6, users who may not administer a znode see `user:x` instead of a digest
 * (FinalRequestProcessor.java).
 */
export const isMasked = (acl: readonly Acl[]): boolean =>
  acl.some(({ scheme, id }) => scheme === 'digest' && id.endsWith(':x'))

const text = ({ perms, scheme, id }: Acl): string => `${perms} ${scheme} ${id}`

/** In any order. */
export function sameEntries(one: readonly Acl[], other: readonly Acl[]): boolean {
  if (one === other) return true
  const [first, second] = [new Set(one.map(text)), new Set(other.map(text))]
  return first.size === second.size && [...first].every(entry => second.has(entry))
}
