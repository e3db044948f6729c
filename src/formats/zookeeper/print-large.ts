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
  isWanted?: (key: string) => boolean,
  heldBytes?: number,
): AsyncGenerator<readonly string[]> {
  for await (const range of sortedRanges(state, isWanted, heldBytes)) {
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
export async function* iterateZnodesByPath(...args: Parameters<typeof sortedRanges>): AsyncGenerator<ZnodeWithPath> {
  for await (const range of sortedRanges(...args)) yield* range
}

/** Yields sorted ranges of znodes. Consume each range before requesting the next. */
async function* sortedRanges(
  state: DataTree,
  isWanted: (key: string) => boolean = () => true,
  heldBytes: number = HELD_BYTES + HELD_BYTES_PER_ZNODE * state.totals.znodes,
): AsyncGenerator<Iterable<ZnodeWithPath>> {
  const rangeBuffer = new ZnodeRangeBuffer()
  const cuts = state.cuts(heldBytes)
  const rangeOf = (path: string) => cuts.findLastIndex(boundary => path >= boundary) + 1
  /** The range of each znode, by snapshot index. It is filled while the first range is read. */
  const ranges = new Uint16Array(state.places)
  const changedByRange = changedIn(state, rangeOf, isWanted)
  for (let range = 0; range <= cuts.length; range++) {
    rangeBuffer.clear()
    for await (const { firstIndex, znodes, acls } of state.snapshot()) {
      for (const [index, znode] of znodes.entries()) {
        const position = firstIndex + index
        if (state.isHeld(position)) continue
        if (range === 0) ranges[position] = isWanted(znode.key) ? rangeOf(znodeKeyToPath(znode.key)) : NOT_WANTED
        if (ranges[position] === range) rangeBuffer.keep(znode, state.childrenAt(position), acls)
      }
    }
    yield merged(rangeBuffer.sorted(), inOrder(state, changedByRange[range] ?? []))
  }
}

/** Returns the handles of the changed znodes, grouped by range. */
function changedIn(
  state: DataTree,
  rangeOf: (path: string) => number,
  isWanted: (key: string) => boolean,
): ZnodeHandle[][] {
  const handlesByRange: ZnodeHandle[][] = []
  const { znodes } = state.tree
  for (const handle of znodes.handles()) {
    const key = znodes.key(handle)
    if (!isWanted(key)) continue
    const range = rangeOf(znodeKeyToPath(key))
    const handles = handlesByRange[range] ?? []
    handlesByRange[range] = handles
    handles.push(handle)
  }
  return handlesByRange
}

function* inOrder({ tree: { znodes } }: DataTree, handles: readonly ZnodeHandle[]): Generator<ZnodeWithPath> {
  const entries = handles.map(handle => ({ path: znodeKeyToPath(znodes.key(handle)), handle }))
  entries.sort((a, b) => (a.path < b.path ? -1 : 1))
  for (const { path, handle } of entries) yield { path, znode: znodes.znode(handle) }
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
