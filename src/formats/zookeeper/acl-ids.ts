// Numbers each distinct ACL, so that it is stored once.

import { type Acl, isOpenAcl, OPEN_ACL } from './acl.ts'

/** The id of the ACL world:anyone:cdrwa. It is the same in every snapshot, and is not listed in the ACL table. */
export const OPEN_ACL_ID = -1

/** Assigns the ids of a snapshot's ACL table, starting at 1. */
export class AclIdTable {
  readonly #idByAclJson = new Map<string, number>()
  readonly #distinctAcls: (readonly Acl[])[] = []
  readonly #idByAcl = new WeakMap<readonly Acl[], number>()

  get lists(): readonly (readonly Acl[])[] {
    return this.#distinctAcls
  }

  /** Like `idOf`, but cached by array identity, which is faster for lists that many znodes share. */
  idOfShared(aclEntries: readonly Acl[]): number {
    const cachedAclId = this.#idByAcl.get(aclEntries)
    if (cachedAclId !== undefined) return cachedAclId
    const aclId = this.idOf(aclEntries)
    this.#idByAcl.set(aclEntries, aclId)
    return aclId
  }

  idOf(aclEntries: readonly Acl[]): number {
    if (isOpenAcl(aclEntries)) return OPEN_ACL_ID
    const aclJson = JSON.stringify(aclEntries)
    const existingAclId = this.#idByAclJson.get(aclJson)
    if (existingAclId !== undefined) return existingAclId
    const newAclId = this.#distinctAcls.push(aclEntries)
    this.#idByAclJson.set(aclJson, newAclId)
    return newAclId
  }

  /** Returns the ACL with this id, or undefined if the id is unknown. */
  list(aclId: number): readonly Acl[] | undefined {
    return aclId === OPEN_ACL_ID ? OPEN_ACL : this.#distinctAcls[aclId - 1]
  }
}
