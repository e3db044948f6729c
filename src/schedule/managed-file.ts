// Marks files that dcosctl writes outside its own folders, and notices if they changed.
import { createHash } from 'node:crypto'
import { readFile } from 'node:fs/promises'
import { z } from 'zod'
import { ignoreMissing } from '../base/errors.ts'

/** The schedule's settings, stored in the file's second line for `show` and `remove`. */
const metadataSchema = z.object({
  cluster: z.string(),
  id: z.string(),
  system: z.enum(['cron', 'systemd']),
  cron: z.string(),
  /** The maximum start delay in seconds. */
  jitter: z.number(),
  user: z.string(),
  home: z.string(),
  launcher: z.string(),
  config: z.string(),
})
export type ScheduleMetadata = z.output<typeof metadataSchema>

const marker = '# dcosctl-schedule 1 sha256='

export type ManagedFileState =
  | { readonly kind: 'absent' }
  /** The file exists, but dcosctl did not write it. */
  | { readonly kind: 'foreign'; readonly text: string }
  | { readonly kind: 'as-written' | 'edited'; readonly text: string; readonly metadata: ScheduleMetadata | undefined }

/** Prepends a checksum and the metadata. `fileBody` must be in a format in which # begins a comment. */
export function addChecksumAndMetadataHeader(scheduleMetadata: ScheduleMetadata, fileBody: string): string {
  const checksummedText = `# ${JSON.stringify(scheduleMetadata)}\n${fileBody}`
  return `${marker}${digest(checksummedText)}\n${checksummedText}`
}

/** Determines from the header whether dcosctl wrote this text, and whether it has been edited. Pure. */
export function classifyManagedFile(fileText: string): ManagedFileState {
  const firstLineEnd = fileText.indexOf('\n')
  const checksummedText = fileText.slice(firstLineEnd + 1)
  if (firstLineEnd < 0 || !fileText.startsWith(marker)) return { kind: 'foreign', text: fileText }
  const editState = fileText.slice(marker.length, firstLineEnd) === digest(checksummedText) ? 'as-written' : 'edited'
  return { kind: editState, text: fileText, metadata: parseMetadata(checksummedText.split('\n')[0] ?? '') }
}

export async function inspectManagedFile(path: string): Promise<ManagedFileState> {
  const fileText = await ignoreMissing(readFile(path, 'utf8'))
  return fileText === undefined ? { kind: 'absent' } : classifyManagedFile(fileText)
}

function parseMetadata(metadataLine: string): ScheduleMetadata | undefined {
  try {
    return metadataSchema.parse(JSON.parse(metadataLine.replace(/^# /, '')))
  } catch {
    return undefined
  }
}

const digest = (text: string): string => createHash('sha256').update(text).digest('hex')
