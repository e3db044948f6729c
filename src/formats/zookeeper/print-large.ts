// Prints a large state in order, holding one range of paths at a time.

import type { DataTree } from './data-tree.ts'
import { formatZnodeJsonLine, znodeKeyToPath } from './print-tree.ts'
import { ZnodeRangeBuffer } from './range-buffer.ts'
import type { Znode } from './tree.ts'
import type { ZnodeHandle } from './znode-table.ts'

/** How much of the snapshot is held at a time. */
const HELD_BYTES = 16 * 1024 * 1024
const HELD_BYTES_PER_ZNODE = 30
const NOT_WANTED = 0xffff

/** The number of lines per batch. This many stay below 128 KB when joined; V8 collects longer strings late. */
const LINES_AT_ONCE = 128

/** Yields batches of JSON lines, one line per znode, starting with `/`. */
export async function* formatZnodeLineBatches(
  state: DataTree,
  wanted?: (key: string) => boolean,
  heldBytes?: number,
): AsyncGenerator<readonly string[]> {
  for await (const range of sortedRanges(state, wanted, heldBytes)) {
    let lines: string[] = []
    for (const { path, znode } of range) {
      lines.push(formatZnodeJsonLine(path, znode, state.rules))
      if (lines.length < LINES_AT_ONCE) continue
      yield lines
      lines = []
    }
    yield lines
  }
}

/** Yields the znodes sorted by displayed path. Most data buffers are views, valid only until the next znode. */
export async function* iterateZnodesByPath(...asked: Parameters<typeof sortedRanges>): AsyncGenerator<ZnodeWithPath> {
  for await (const range of sortedRanges(...asked)) yield* range
}

/** Yields sorted ranges of znodes. Consume each range before requesting the next. */
async function* sortedRanges(
  state: DataTree,
  wanted: (key: string) => boolean = () => true,
  heldBytes: number = HELD_BYTES + HELD_BYTES_PER_ZNODE * state.totals.znodes,
): AsyncGenerator<Iterable<ZnodeWithPath>> {
  const held = new ZnodeRangeBuffer()
  const cuts = state.cuts(heldBytes)
  const rangeOf = (path: string) => cuts.findLastIndex(cut => path >= cut) + 1
  /** The range of each znode, by snapshot index. It is filled while the first range is read. */
  const ranges = new Uint16Array(state.places)
  const changed = changedIn(state, rangeOf, wanted)
  for (let range = 0; range <= cuts.length; range++) {
    held.clear()
    for await (const { first, znodes, acls } of state.snapshot()) {
      for (const [index, found] of znodes.entries()) {
        const place = first + index
        if (state.isHeld(place)) continue
        if (range === 0) ranges[place] = wanted(found.key) ? rangeOf(znodeKeyToPath(found.key)) : NOT_WANTED
        if (ranges[place] === range) held.keep(found, state.childrenAt(place), acls)
      }
    }
    yield merged(held.sorted(), inOrder(state, changed[range] ?? []))
  }
}

/** Returns the handles of the changed znodes, grouped by range. */
function changedIn(
  state: DataTree,
  rangeOf: (path: string) => number,
  wanted: (key: string) => boolean,
): ZnodeHandle[][] {
  const changed: ZnodeHandle[][] = []
  const { znodes } = state.tree
  for (const handle of znodes.handles()) {
    const key = znodes.key(handle)
    if (!wanted(key)) continue
    const range = rangeOf(znodeKeyToPath(key))
    const handles = changed[range] ?? []
    changed[range] = handles
    handles.push(handle)
  }
  return changed
}

function* inOrder({ tree: { znodes } }: DataTree, handles: readonly ZnodeHandle[]): Generator<ZnodeWithPath> {
  const placed = handles.map(handle => ({ path: znodeKeyToPath(znodes.key(handle)), handle }))
  placed.sort((a, b) => (a.path < b.path ? -1 : 1))
  for (const { path, handle } of placed) yield { path, znode: znodes.znode(handle) }
}

export interface ZnodeWithPath {
  readonly path: string
  readonly znode: Znode
}

/** Merges two sorted sequences. */
function* merged(untouched: Iterable<ZnodeWithPath>, changed: Iterator<ZnodeWithPath>): Generator<ZnodeWithPath> {
  let next = changed.next()
  for (const znode of untouched) {
    for (; !next.done && next.value.path < znode.path; next = changed.next()) yield next.value
    yield znode
  }
  for (; !next.done; next = changed.next()) yield next.value
}
