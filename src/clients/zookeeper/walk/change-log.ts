// Records which znodes changed, from the events of a recursive watch.

import type { ByteString } from '../../../formats/zookeeper/jute.ts'
import { dcosctlZnodePath, getParentZnodePath, isAtOrBelow } from '../../../formats/zookeeper/znode-path.ts'

/** Watcher.Event.EventType. A recursive watch gets no event about lists of children. */
const eventTypes = { created: 1, deleted: 2, dataChanged: 3 } as const

/** What happened to one path since the log began. */
export interface ZnodeChanges {
  dataChangeCount: number
  /** The number of children that were created, plus those that were deleted. */
  childChangeCount: number
  /** True if the path did not exist when the log began. */
  isNew: boolean
  wasDeleted: boolean
  /** True if it was deleted, and not created again. */
  isGone: boolean
}

export type ChangesByPath = ReadonlyMap<ByteString, Readonly<ZnodeChanges>>

export class ZnodeChangeLog {
  #changesByPath = new Map<ByteString, ZnodeChanges>()
  readonly #isPathCopied: (path: ByteString) => boolean

  constructor(isPathCopied: (path: ByteString) => boolean) {
    this.#isPathCopied = isPathCopied
  }

  get changesByPath(): ChangesByPath {
    return this.#changesByPath
  }

  /** Returns the changes so far, and begins a new log. */
  take(): ChangesByPath {
    const changesByPath = this.#changesByPath
    this.#changesByPath = new Map()
    return changesByPath
  }

  record(eventType: number, path: ByteString): void {
    const isCreateOrDelete = eventType === eventTypes.created || eventType === eventTypes.deleted
    if (isAtOrBelow(path, dcosctlZnodePath)) {
      if (isCreateOrDelete && path === dcosctlZnodePath) this.#entryOf('/', false).childChangeCount++
      return
    }
    const pathChanges = this.#entryOf(path, eventType === eventTypes.created)
    if (eventType === eventTypes.dataChanged) pathChanges.dataChangeCount++
    if (!isCreateOrDelete) return
    if (path !== '/') this.#entryOf(getParentZnodePath(path), false).childChangeCount++
    pathChanges.isGone = eventType === eventTypes.deleted
    pathChanges.wasDeleted ||= pathChanges.isGone
    // Forget a znode that came and went unseen, or a busy queue would fill the memory.
    if (pathChanges.isGone && pathChanges.isNew && !this.#isPathCopied(path)) this.#changesByPath.delete(path)
  }

  #entryOf(path: ByteString, isNew: boolean): ZnodeChanges {
    const existingPathChanges = this.#changesByPath.get(path)
    if (existingPathChanges) return existingPathChanges
    const emptyPathChanges = { dataChangeCount: 0, childChangeCount: 0, isNew, wasDeleted: false, isGone: false }
    this.#changesByPath.set(path, emptyPathChanges)
    return emptyPathChanges
  }
}
