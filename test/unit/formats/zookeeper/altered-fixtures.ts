// Folders that the tests make from the files of a real server, by damaging a copy.

import { execFileSync } from 'node:child_process'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { scratch } from '../../../utils/scratch.ts'
import { fixture } from './fixtures.ts'

const source = '3.4.14-small'
const newestSnapshot = 'snapshot/version-2/snapshot.20000024f'
const newestLog = 'transactions/version-2/log.200000250'

/** Magic number, version and database id, in snapshots and in logs. */
const headerBytes = 16

/** The tree of the undamaged files. */
export const undamagedTree = `${source}.expected.jsonl.gz`

function unpack(): string {
  const folder = scratch()
  execFileSync('tar', ['-xf', fixture(source), '-C', folder, '--no-same-owner'])
  return folder
}

/** Like the files of ZooKeeper before 3.0, these have no header and lie in no `version-2`. */
export function makeHeaderlessFolder(): string {
  const [from, folder] = [unpack(), scratch()]
  for (const file of [newestSnapshot, newestLog])
    writeFileSync(join(folder, file.replace(/.*\//, '')), readFileSync(join(from, file)).subarray(headerBytes))
  return folder
}

/**
 * The newest snapshot ends as a whole one does, but a path in it claims to have a gigabyte. Among
 * the old logs lies a stray one: its name does not fit its first record, and its second is damaged.
 */
export function makeFolderWithBadLengthAndStrayLog(): string {
  const folder = unpack()
  const snapshot = readFileSync(join(folder, newestSnapshot))
  snapshot.writeInt32BE(2 ** 30, snapshot.indexOf('\0\0\0\x09/marathon'))
  writeFileSync(join(folder, newestSnapshot), snapshot)

  // A record is a checksum of 8 bytes, a length of 4, the transaction, and an end byte.
  const log = readFileSync(join(folder, newestLog))
  const secondRecord = headerBytes + 12 + log.readInt32BE(headerBytes + 8) + 1
  log.writeUInt8(log.readUInt8(secondRecord + 7) ^ 1, secondRecord + 7)
  writeFileSync(join(folder, 'transactions/version-2/log.100000040'), log)
  return folder
}
