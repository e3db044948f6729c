// Keeps backups that lack something from pushing out the last one that has it. Pure.
import { gapsOf } from '../backup/gaps.ts'
import { type BackupObject, hasKind, type Manifest } from '../store/manifest.ts'
import type { RetentionDecision } from './retention.ts'

/**
 * Only while the newest backup lacks something: otherwise the cluster no longer has that part.
 * @param counted the backups of `decisions`, oldest first
 */
export function keepLastParts(
  decisions: readonly RetentionDecision[],
  counted: readonly Manifest[],
): readonly RetentionDecision[] {
  const newest = counted.at(-1)
  if (!newest || gapsOf(newest).length === 0) return decisions
  const lastWith = new Map(counted.flatMap(({ backup, objects }) => objects.map(one => [partOf(one), backup] as const)))
  const lastPartIn = new Map([...lastWith].toReversed().map(([part, backup]) => [backup, part]))
  return decisions.map(decision => {
    const part = lastPartIn.get(decision.backup)
    return decision.isKept || !part ? decision : { ...decision, isKept: true, because: `newest that has ${part}` }
  })
}

const partOf = (object: BackupObject): string =>
  hasKind(object, 'node-files') ? `files of ${object.content.from}` : object.content.kind
