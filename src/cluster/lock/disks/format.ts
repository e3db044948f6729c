// The format of claim.json on the masters' disks.
import { z } from 'zod'
import { DcosctlError } from '../../../base/errors.ts'
import { lockRecordFields } from '../zookeeper/format.ts'

const diskLockSchema = z.object({
  ...lockRecordFields,
  /** A `reading` lock expires unless its process keeps refreshing it. */
  kind: z.enum(['changing', 'reading']),
  /** `taking` means that the lock is written, but not yet known to be on a majority. */
  state: z.enum(['taking', 'running', 'paused']),
})

export type DiskLockRecord = Readonly<z.infer<typeof diskLockSchema>>

/** Returns the lock as one line of JSON. Two locks are equal if their texts are. */
export const serializeDiskLock = (lockRecord: DiskLockRecord): string => JSON.stringify(lockRecord)

/**
 * Parses the text of a master's claim.json.
 * @throws DcosctlError REFUSED if this version of dcosctl can't read it
 */
export function parseDiskLock(masterName: string, lockJson: string): DiskLockRecord {
  try {
    return diskLockSchema.parse(JSON.parse(lockJson))
  } catch (parseError) {
    throw new DcosctlError('REFUSED', {
      what: `/var/lib/dcosctl/claim/claim.json on ${masterName} was not written by this version of dcosctl.`,
      state: 'Somebody else may be working on this cluster. Nothing was changed.',
      next: ['use the version of dcosctl that wrote it, or ask whoever works on this cluster before removing it'],
      cause: parseError,
    })
  }
}
