// The temporary ACL that a znode has while its descendants are restored, because its own ACL might lock the restore
// out.
import type { Acl } from '../../formats/zookeeper/acl.ts'

/**
 * This entry marks znodes that a resumed restore still has to finish. Nobody can log in as this user, since it has no
 * digest.
 */
const mark: Acl = { perms: 1, scheme: 'digest', id: 'dcosctl:restoring' }

/**
 * Returns the temporary ACL, which adds only the session's own users to `ownAcl` ('auth' stands for them). So the
 * session must have logged in.
 */
export const buildAclForUnfinishedRestore = (ownAcl: readonly Acl[] = []): readonly Acl[] => [
  { perms: 31, scheme: 'auth', id: '' },
  ...ownAcl,
  mark,
]

export const isAclOfUnfinishedRestore = (acl: readonly Acl[]): boolean =>
  acl.some(({ scheme, id }) => scheme === mark.scheme && id === mark.id)

const grantsAnyone = (acl: readonly Acl[], wanted: number): boolean =>
  acl.some(({ perms, scheme, id }) => scheme === 'world' && id === 'anyone' && (perms & wanted) === wanted)

/** The permission bits are 1 for READ, 4 for CREATE and 8 for DELETE. */
export const canAnyoneRead = (acl: readonly Acl[]): boolean => grantsAnyone(acl, 1)
export const canAnyoneChangeChildren = (acl: readonly Acl[]): boolean => grantsAnyone(acl, 12)

/**
 * True if the ACL shows `user:x` instead of a digest. Since 3.6, servers do that for users who may not administer the
 * znode (FinalRequestProcessor.java).
 */
export const hasMaskedAclPasswordDigest = (acl: readonly Acl[]): boolean =>
  acl.some(({ scheme, id }) => scheme === 'digest' && id.endsWith(':x'))

const text = ({ perms, scheme, id }: Acl): string => `${perms} ${scheme} ${id}`

/** True if both ACLs have the same entries, in any order. */
export function isSameAcl(acl: readonly Acl[], otherAcl: readonly Acl[]): boolean {
  if (acl === otherAcl) return true
  const entrySet = new Set(acl.map(text))
  const otherEntrySet = new Set(otherAcl.map(text))
  return entrySet.size === otherEntrySet.size && [...entrySet].every(entry => otherEntrySet.has(entry))
}
