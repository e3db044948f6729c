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
  idOfShared(acl: readonly Acl[]): number {
    const cachedId = this.#idByAcl.get(acl)
    if (cachedId !== undefined) return cachedId
    const aclId = this.idOf(acl)
    this.#idByAcl.set(acl, aclId)
    return aclId
  }

  idOf(acl: readonly Acl[]): number {
    if (isOpenAcl(acl)) return OPEN_ACL_ID
    const aclJson = JSON.stringify(acl)
    const knownId = this.#idByAclJson.get(aclJson)
    if (knownId !== undefined) return knownId
    const newId = this.#distinctAcls.push(acl)
    this.#idByAclJson.set(aclJson, newId)
    return newId
  }

  /** Returns the ACL with this id, or undefined if the id is unknown. */
  list(aclId: number): readonly Acl[] | undefined {
    return aclId === OPEN_ACL_ID ? OPEN_ACL : this.#distinctAcls[aclId - 1]
  }
}
