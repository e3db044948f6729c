// Reads and writes the small records that backups keep in the cluster's state folder.

import { mkdir, readFile } from 'node:fs/promises'
import { dirname } from 'node:path'
import type { z } from 'zod'
import { hasErrorCode } from '../../base/errors.ts'
import { writeFileAtomically } from '../../base/files/atomic-write.ts'

/**
 * Returns the record, or undefined if there is no valid one for this cluster.
 * @throws if the disk fails
 */
export async function readRecordFile<T extends { readonly clusterId: string }>(
  path: string,
  schema: z.ZodType<T>,
  clusterId: string,
): Promise<T | undefined> {
  try {
    const { data: record } = schema.safeParse(JSON.parse(await readFile(path, 'utf8')))
    return record?.clusterId === clusterId ? record : undefined
  } catch (error) {
    if (error instanceof SyntaxError || hasErrorCode(error, 'ENOENT')) return undefined
    throw error
  }
}

export async function writeRecordFile(path: string, record: object): Promise<void> {
  await mkdir(dirname(path), { recursive: true, mode: 0o700 })
  await writeFileAtomically(path, `${JSON.stringify(record, undefined, 2)}\n`, 0o600)
}
