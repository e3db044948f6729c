// Knows what this process is waiting for, so that a long silence can be explained.
import { formatShortList } from './format.ts'

/** Reads as `a command on m2 (reading its settings)`. As in the debug log, never a payload, a secret or a URL. */
export interface Wait {
  readonly subject: string
  readonly target: string
  readonly purpose?: string | undefined
}

/** The start of each wait, oldest first. */
const startMsByWait = new Map<Wait, number>()
let lastEndedWait: Wait | undefined

/** Records a wait until the returned function is called. */
export function beginWait(wait: Wait): () => void {
  const ownEntry = { ...wait }
  startMsByWait.set(ownEntry, Date.now())
  return () => {
    if (startMsByWait.delete(ownEntry)) lastEndedWait = ownEntry
  }
}

export const trackWait = <T>(wait: Wait, promise: Promise<T>): Promise<T> => promise.finally(beginWait(wait))

/** Waits of one kind differ only in their target. */
const getKind = ({ subject, purpose }: Wait): string => `${subject} ${purpose}`

export function findOldestWait(): { readonly kind: string; readonly startMs: number } | undefined {
  const [oldest] = startMsByWait
  return oldest && { kind: getKind(oldest[0]), startMs: oldest[1] }
}

/** Names the oldest waits, or the last one if there is none now. With `onlyTarget`, others don't count. */
export function describeWaits(onlyTarget?: string): string | undefined {
  const counts = ({ target }: Wait): boolean => target === (onlyTarget ?? target)
  const waitsByKind = Map.groupBy([...startMsByWait.keys()].filter(counts), getKind)
  if (waitsByKind.size > 0) return `waiting for ${formatShortList([...waitsByKind.values()].map(formatKind), '; ', 2)}`
  return lastEndedWait && counts(lastEndedWait) ? `last waited for ${formatKind([lastEndedWait])}` : undefined
}

function formatKind(waits: readonly Wait[]): string {
  const targetList = formatShortList([...new Set(waits.map(({ target }) => target))], ', ', 3)
  return `${waits[0]?.subject} ${targetList}${waits[0]?.purpose ? ` (${waits[0].purpose})` : ''}`
}
