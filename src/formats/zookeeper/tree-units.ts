// Divides a tree into the units whose losses are judged: each application, and each other top-level znode. Counts what
// is meant to stay in each.

import { type ApplicationLayout, allApplicationLayouts, hasMarkers, toRegexSource } from './applications.ts'
import type { ByteString } from './jute.ts'
import type { LastingZnodeTracker } from './lasting-znodes.ts'
import { isInQueue, type ParentTable } from './parent-table.ts'
import { getTopLevelPath, listAncestors } from './znode-path.ts'

export interface TreeUnit {
  /** Its root. For an application with a root for each item, the deepest path above them all. */
  readonly path: ByteString
  readonly layout: ApplicationLayout | undefined
  /** Without containers and TTL znodes. */
  atLeast: number
  /** With them. */
  atMost: number
  /** With what its application deletes in ordinary work. */
  withRoutine: number
  /** The size of its largest topic, collection or table. */
  largestItem: number
  /** The deepest znode with more than half of it below. */
  bulk: ByteString | undefined
  hasHadEphemerals: boolean
  /** The top-level znodes that it lies in. */
  readonly topLevel: Set<ByteString>
  /** Those of its application's markers and essential znodes that exist. */
  readonly essentials: ByteString[]
}

/** One root of a unit. The path of `/` is ''. */
interface Root {
  readonly path: ByteString
  readonly unit: TreeUnit
}

const createUnit = (path: ByteString, layout?: ApplicationLayout): TreeUnit => ({
  path: path || '/',
  layout,
  atLeast: 0,
  atMost: 0,
  withRoutine: 0,
  largestItem: 0,
  bulk: undefined,
  hasHadEphemerals: false,
  topLevel: new Set(),
  essentials: [],
})

const toRegex = (patterns: readonly string[]): RegExp => new RegExp(`^/(?:${patterns.map(toRegexSource).join('|')})$`)

/** Each is for a path below the root, with its first slash. */
const regexesByLayout = new Map(
  allApplicationLayouts.map(layout => {
    const { markerPaths, ownNames = [], routineBelow = [], itemPattern } = layout
    const own = toRegex([...ownNames, ...markerPaths.map(path => path.split('/')[0] ?? '')])
    return [layout, { own, routine: toRegex(routineBelow), item: toRegex(itemPattern ? [itemPattern] : []) }]
  }),
)

const getRegexes = ({ layout }: TreeUnit) => layout && regexesByLayout.get(layout)

function listInstallations(tree: LastingZnodeTracker, layout: ApplicationLayout): readonly ByteString[] {
  const firstMarker = `/${layout.markerPaths[0]}`
  const byMarkers = [...tree.possibleMarkers]
    .flatMap(path => (path.endsWith(firstMarker) ? path.slice(0, -firstMarker.length) : []))
    .filter(root => hasMarkers(layout, { has: marker => tree.has(`${root}/${marker}`) }))
  const { dcosRoot } = layout
  return [...new Set([...byMarkers, ...(dcosRoot ? [...tree.topLevel].filter(path => dcosRoot.test(path)) : [])])]
}

function findCommonAncestor(paths: readonly ByteString[]): ByteString {
  const [first = '', ...others] = paths
  const candidates = [...listAncestors(first), first]
  return candidates.findLast(path => others.every(other => `${other}/`.startsWith(`${path}/`))) ?? ''
}

function findRoots(tree: LastingZnodeTracker, copies: readonly ByteString[]): readonly Root[] {
  const isInCopy = (path: ByteString) => copies.some(copy => `${path}/`.startsWith(`${copy}/`))
  const ofApplications = allApplicationLayouts.flatMap(layout => {
    const paths = listInstallations(tree, layout).filter(path => !isInCopy(path))
    if (layout.itemPattern === '') {
      const unit = createUnit(findCommonAncestor(paths), layout)
      return paths.map(path => ({ path, unit }))
    }

    return paths.map(path => {
      const unit = createUnit(path, layout)
      const essentials = [...layout.markerPaths, ...(layout.essentialPaths ?? [])].map(each => `${path}/${each}`)
      unit.essentials.push(...essentials.filter(essential => tree.has(essential)))
      return { path, unit }
    })
  })
  return [...copies.filter(path => tree.has(path)).map(path => ({ path, unit: createUnit(path) })), ...ofApplications]
}

/** Returns the root that each top-level znode belongs to, with that znode counted. Entries of a queue have none. */
function countTopLevel(tree: LastingZnodeTracker, roots: readonly Root[]): ReadonlyMap<ByteString, Root> {
  const rootByPath = new Map(roots.toReversed().map(root => [root.path, root]))
  const withoutChroot = roots.filter(({ path }) => path === '')
  const byTopLevel = new Map<ByteString, Root>()
  for (const path of tree.topLevel) {
    if (isInQueue(path)) continue
    const owner = rootByPath.get(path) ?? withoutChroot.find(({ unit }) => getRegexes(unit)?.own.test(path))
    const root = owner ?? { path, unit: createUnit(path) }
    byTopLevel.set(path, root)

    root.unit.topLevel.add(path)
    root.unit.atMost++
    root.unit.withRoutine++
    if (!tree.mayExpire(path)) root.unit.atLeast++
  }

  for (const { path, unit } of roots) if (path !== '') unit.topLevel.add(getTopLevelPath(path))
  return byTopLevel
}

/** For each parent: its root, and how many of its children count. */
interface CountedParents {
  readonly rootOf: readonly (Root | undefined)[]
  readonly sizes: Int32Array
}

/** Goes from the top down, and adds the children of each parent to its unit. */
function countChildren(parents: ParentTable, roots: ReadonlyMap<ByteString, Root>): CountedParents {
  const rootOf = new Array<Root | undefined>(parents.size).fill(undefined)
  for (const [path, root] of roots) {
    const index = parents.find(path)
    if (index > 0) rootOf[index] = root
  }

  const isRoutine = new Uint8Array(parents.size)
  const sizes = new Int32Array(parents.size)
  for (let index = 1; index < parents.size; index++) {
    const above = parents.getParent(index)
    const isRoot = rootOf[index] !== undefined
    const root = rootOf[index] ?? rootOf[above]
    if (!root) continue
    rootOf[index] = root

    const { unit } = root
    const children = parents.count(index, 'children')
    unit.withRoutine += children
    unit.hasHadEphemerals ||= parents.count(index, 'ephemeralsEver') > 0
    const isBelowRoutine = !isRoot && (isRoutine[above] === 1 || parents.isQueueEntry(index))
    if (isBelowRoutine || getRegexes(unit)?.routine.test(parents.getPath(index).slice(root.path.length))) {
      isRoutine[index] = 1
      continue
    }
    unit.atMost += children
    unit.atLeast += Math.max(0, children - parents.count(index, 'expiringChildren'))
    sizes[index] = children
  }
  return { rootOf, sizes }
}

/** Goes from the bottom up, and sums the subtrees. */
function findBulksAndItems(parents: ParentTable, { rootOf, sizes }: CountedParents): void {
  for (let index = parents.size - 1; index > 0; index--) {
    const root = rootOf[index]
    const size = sizes[index] ?? 0
    if (!root || size === 0) continue
    const { unit } = root
    const above = parents.getParent(index)
    const isRoot = rootOf[above] !== root
    if (!isRoot) sizes[above] = (sizes[above] ?? 0) + size

    if (size * 2 > unit.atMost) unit.bulk ??= parents.getPath(index)
    if (size < unit.largestItem || unit.layout?.itemPattern === undefined) continue
    const pathBelowRoot = parents.getPath(index).slice(root.path.length)
    if (unit.layout.itemPattern === '' ? isRoot : getRegexes(unit)?.item.test(pathBelowRoot))
      unit.largestItem = size + 1
  }
}

/** @param copies paths that are units of their own, whatever they hold */
export function divideIntoUnits(tree: LastingZnodeTracker, copies: readonly ByteString[] = []): readonly TreeUnit[] {
  const roots = findRoots(tree, copies)
  const byTopLevel = countTopLevel(tree, roots)
  const rootByPath = new Map([...roots.toReversed().map(root => [root.path, root] as const), ...byTopLevel])

  findBulksAndItems(tree.parents, countChildren(tree.parents, rootByPath))
  return [...new Set([...roots, ...byTopLevel.values()].map(({ unit }) => unit))]
}
