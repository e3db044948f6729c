// One write to a key of a LevelDB.
import type { FilePosition } from '../replicated-log/damage.ts'

export interface LevelDbEntry {
  /** The key, with one character per byte. */
  readonly key: string
  /** The sequence number, which increases with every write to the database. */
  readonly sequence: bigint
  /** The value, or undefined if the key was deleted. */
  readonly value: Uint8Array | undefined
  readonly place: FilePosition
}
