// Builds the output of `backup list --json`. Each field that the manual promises is named here.

import type { AssessedBackup, BackupListing } from '../../store/catalog.ts'
import type { Manifest } from '../../store/manifest.ts'
import { backupAssessmentToJson } from '../read/report.ts'

export type CopyState =
  | {
      readonly name: string
      readonly backups: number
      readonly missing: readonly string[]
      readonly onlyThere: readonly string[]
      /** The backups in `onlyThere` that were deliberately removed from the main store. */
      readonly removed: readonly string[]
    }
  | { readonly name: string; readonly unknown: string }

export function toBackupListJson(store: string, listing: BackupListing, copies: readonly CopyState[]) {
  const { assessed, beforeRestores = [], archived, foreign, leftovers } = listing
  return {
    store,
    whole: assessed.map(({ manifest }) => toManifestJson(manifest)),
    beforeRestores: beforeRestores.map(({ manifest }) => toManifestJson(manifest)),
    archived,
    damaged: listDamagedJson(listing),
    foreign,
    leftovers,
    verified: assessed.map(({ verified }) => verified).filter(verified => verified !== undefined),
    signatures: assessed.map(({ backup, signed }) => ({ backup, ...signed })),
    restorable: assessed.map(toRestorableJson),
    copies: copies.map(toCopyJson),
  }
}

function toManifestJson({ backup, started, finished, objects, ...unpromised }: Manifest) {
  return { backup, started, finished, ...unpromised, objects: objects.map(toObjectJson) }
}

function toObjectJson({ name, bytes, ...unpromised }: Manifest['objects'][number]) {
  return { name, bytes, ...unpromised }
}

/** Lists the backups without a readable manifest, and then those with a damaged object. */
function listDamagedJson({ damaged, assessed }: BackupListing) {
  const entries = damaged.map(({ backup, ...unpromised }) => ({ backup, ...unpromised }))
  for (const { backup, problem } of assessed)
    if (problem?.kind === 'damaged') entries.push({ backup, why: problem.why })
  return entries
}

function toRestorableJson(entry: AssessedBackup) {
  return { backup: entry.backup, ...backupAssessmentToJson(entry), lacks: entry.gaps }
}

function toCopyJson(copy: CopyState) {
  if ('unknown' in copy) return { name: copy.name, unknown: copy.unknown }

  const { name, backups, missing, onlyThere, removed } = copy
  return { name, backups, missing, onlyThere, removed }
}
