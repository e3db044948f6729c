// Compares named things in a backup with those in the cluster, for a preview. Pure.

import { formatCount, formatShortList } from '../../base/text/format.ts'
import { toPrintableLine } from '../../base/text/one-line.ts'
import { changeNote, lossNote, type Note } from '../../plan/notes.ts'

export interface NamedDifferences {
  /** Only in the backup. */
  readonly added: readonly string[]
  /** Only in the cluster. */
  readonly lost: readonly string[]
  readonly changed: readonly string[]
}

export function compareByName<T>(
  backup: ReadonlyMap<string, T>,
  liveByName: ReadonlyMap<string, T>,
  isSame: (a: T, b: T) => boolean = Object.is,
): NamedDifferences {
  const addedNames: string[] = []
  const changedNames: string[] = []
  for (const [name, value] of backup) {
    const liveValue = liveByName.get(name)
    if (liveValue === undefined) addedNames.push(name)
    else if (!isSame(value, liveValue)) changedNames.push(name)
  }
  const lostNames = [...liveByName.keys()].filter(name => !backup.has(name))
  return { added: addedNames.sort(), lost: lostNames.sort(), changed: changedNames.sort() }
}

const maxNameChars = 100
const shorten = (name: string): string => (name.length > maxNameChars ? `${name.slice(0, maxNameChars)}…` : name)

/** Lists the first few names, each made printable and cut to a bounded length. */
export const formatNames = (names: readonly string[]): string => toPrintableLine(formatShortList(names.map(shorten)))

/** Returns one sentence for each kind of difference, such as `Lost: 2 keys (/a, /b).` */
export function describeNamedDifferences({ added, lost, changed }: NamedDifferences, noun: string): readonly Note[] {
  const describe = (label: string, names: readonly string[]) =>
    names.length > 0 ? [`${label}: ${formatCount(names.length, noun)} (${formatNames(names)}).`] : []
  const lines = [
    ...describe('Added', added).map(changeNote),
    ...[...describe('Lost', lost), ...describe('Changed back', changed)].map(lossNote),
  ]
  return lines.length > 0 ? lines : [changeNote(`The ${noun}s are the same as now.`)]
}
