// Counts znode differences by subtree, and keeps the first few of each.
import type { ZnodeDifference } from '../../formats/zookeeper/diff-states.ts'
import { isAtOrBelow } from '../../formats/zookeeper/znode-path.ts'

export interface SubtreeChanges {
  readonly subtree: string
  created: number
  deleted: number
  data: number
  acl: number
  stat: number
  /** The first differences in the subtree, up to the `maxExamples` option. */
  readonly first: ZnodeDifference[]
}

/** The groups of znodes that change all the time, and so are counted separately from other differences. */
const separateNames = ['ephemeral znodes', '/dcosctl', '/zookeeper'] as const
type SeparateGroup = (typeof separateNames)[number]

export interface ZnodeSummaryOptions {
  /** Differences are grouped by the children of this path. */
  readonly rootPath: string | undefined
  /** How many differences to keep in each subtree. */
  readonly maxExamples: number
  /** True if a znode counts as changed when only its metadata (`stat`) differs. */
  readonly stat: boolean
  /** Below a chroot, `/zookeeper` belongs to an application. */
  readonly isBelowChroot?: boolean
}

export class ZnodeDiffSummary {
  readonly #options: ZnodeSummaryOptions
  readonly #changesBySubtree = new Map<string, SubtreeChanges>()
  readonly #routineChanges = new Map<SeparateGroup, SubtreeChanges>()

  constructor(summaryOptions: ZnodeSummaryOptions) {
    this.#options = summaryOptions
  }

  /** Adds a difference to the summary. Returns false if it is ignored. */
  add(znodeDifference: ZnodeDifference): boolean {
    if (znodeDifference.change === 'stat' && !this.#options.stat) return false
    const routineGroupName = separateGroupOf(znodeDifference, this.#options)
    const subtreeChanges = routineGroupName
      ? groupIn(this.#routineChanges, routineGroupName)
      : groupIn(this.#changesBySubtree, subtreeOf(znodeDifference.path, this.#options.rootPath))
    count(subtreeChanges, znodeDifference)
    if (subtreeChanges.first.length < this.#options.maxExamples) subtreeChanges.first.push(znodeDifference)
    return true
  }

  get groups(): readonly SubtreeChanges[] {
    return [...this.#changesBySubtree.values()]
  }

  get separate(): readonly SubtreeChanges[] {
    return separateNames.flatMap(routineGroupName => this.#routineChanges.get(routineGroupName) ?? [])
  }
}

function groupIn<K extends string>(groups: Map<K, SubtreeChanges>, key: K): SubtreeChanges {
  return groups.getOrInsertComputed(key, () => ({
    subtree: key,
    created: 0,
    deleted: 0,
    data: 0,
    acl: 0,
    stat: 0,
    first: [],
  }))
}

export const countSubtreeChanges = ({ created, deleted, data: dataChanges, acl, stat }: SubtreeChanges): number =>
  created + deleted + dataChanges + acl + stat

function separateGroupOf(
  { path, ephemeral }: ZnodeDifference,
  { isBelowChroot: hasChroot }: ZnodeSummaryOptions,
): SeparateGroup | undefined {
  if (isAtOrBelow(path, '/dcosctl')) return '/dcosctl'
  if (!hasChroot && isAtOrBelow(path, '/zookeeper')) return '/zookeeper'
  return ephemeral ? 'ephemeral znodes' : undefined
}

/** Returns the subtree that a path is grouped under: `/a` for `/a/b/c`, or `/a/b` if `rootPath` is `/a`. */
function subtreeOf(znodePath: string, rootPath: string | undefined): string {
  const rootPrefix = rootPath === undefined || rootPath === '/' ? '' : rootPath.replace(/\/+$/, '')
  const nextSlashIndex = znodePath.indexOf('/', rootPrefix.length + 1)
  return nextSlashIndex < 0 ? znodePath : znodePath.slice(0, nextSlashIndex)
}

function count(subtreeChanges: SubtreeChanges, { change: changeKind }: ZnodeDifference): void {
  if (changeKind === 'data and acl') {
    subtreeChanges.data++
    subtreeChanges.acl++
  } else subtreeChanges[changeKind]++
}
