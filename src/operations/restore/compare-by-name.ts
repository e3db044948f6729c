// Compares named things in a backup with those in the cluster, for a preview. Pure.

import { formatCount, formatShortList } from '../../base/text/format.ts'
import { toPrintableLine } from '../../base/text/one-line.ts'
import { type Extent, type Loss, toLoss } from '../../plan/losses.ts'
import { changeNote, lossNote, type Note } from '../../plan/notes.ts'

export interface NamedDifferences {
  /** Only in the backup. */
  readonly added: readonly string[]
  /** Only in the cluster. */
  readonly lost: readonly string[]
  readonly changed: readonly string[]
}

export function compareByName<T>(
  backupByName: ReadonlyMap<string, T>,
  liveByName: ReadonlyMap<string, T>,
  isSame: (backupValue: T, liveValue: T) => boolean = Object.is,
): NamedDifferences {
  const backupOnlyNames: string[] = []
  const changedNames: string[] = []
  for (const [name, backupValue] of backupByName) {
    const liveValue = liveByName.get(name)
    if (liveValue === undefined) backupOnlyNames.push(name)
    else if (!isSame(backupValue, liveValue)) changedNames.push(name)
  }
  const lostNames = [...liveByName.keys()].filter(name => !backupByName.has(name))
  return { added: backupOnlyNames.sort(), lost: lostNames.sort(), changed: changedNames.sort() }
}

const maxNameChars = 100
const shorten = (name: string): string => (name.length > maxNameChars ? `${name.slice(0, maxNameChars)}…` : name)

/** Lists the first few names, each made printable and cut to a bounded length. */
export const formatNames = (names: readonly string[]): string => toPrintableLine(formatShortList(names.map(shorten)))

export const toNamedLoss = (noun: string, extent: Extent): Loss => toLoss(`the loss of changes to ${noun}s`, extent)

/** Returns one sentence for each kind of difference, such as `Lost: 2 keys (/a, /b).` */
export function describeNamedDifferences({ added, lost, changed }: NamedDifferences, noun: string): readonly Note[] {
  const describeGroup = (differenceLabel: string, names: readonly string[]) =>
    names.length > 0 ? [`${differenceLabel}: ${formatCount(names.length, noun)} (${formatNames(names)}).`] : []
  const notes = [
    ...describeGroup('Added', added).map(changeNote),
    ...describeGroup('Lost', lost).map(text => lossNote(text, [toNamedLoss(noun, lost)])),
    ...describeGroup('Changed back', changed).map(text => lossNote(text, [toNamedLoss(noun, changed)])),
  ]
  return notes.length > 0 ? notes : [changeNote(`The ${noun}s are the same as now.`)]
}
