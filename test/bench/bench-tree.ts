// The tree that is walked and restored for measuring: groups of 100, data of 200 bytes, as a service's task state may look.

import type { BatchClient } from '../../src/clients/zookeeper/batch/client.ts'
import { type DesiredSubtree, DesiredSubtreeBuilder } from '../../src/operations/restore/subtree/desired-subtree.ts'
import { reconcileSubtree } from '../../src/operations/restore/subtree/reconcile-subtree.ts'

export const top = '/bench'
const perGroup = 100
export const dataBytes = 200
const data = Buffer.alloc(dataBytes, 'state of a task ')
const acl = [{ perms: 31, scheme: 'world', id: 'anyone' }]

export function benchTree(znodes: number): DesiredSubtree {
  const wanted = new DesiredSubtreeBuilder(top, top)
  const add = (path: string, createdCount: number) =>
    wanted.add({ path, data, acl, lifetime: 'persistent', createdCount })
  const groups = Math.ceil(znodes / perGroup)
  add(top, groups)
  for (let group = 0; group < groups; group++) {
    add(`${top}/group-${group}`, perGroup - 1)
    for (let at = 1; at < perGroup; at++) add(`${top}/group-${group}/task-${String(at).padStart(10, '0')}`, 0)
  }
  return wanted.result()
}

export const restoreAll = (pipe: BatchClient, wanted: DesiredSubtree) =>
  reconcileSubtree(
    pipe,
    wanted,
    { mode: 'merge', removesUpTo: 0n },
    { lockFence: undefined, supportsContainers: true, log: () => {} },
  )
