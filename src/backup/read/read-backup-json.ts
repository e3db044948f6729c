// Reads a JSON object of a backup once for all steps of a run.

import type { World } from '../../cluster/context/world.ts'
import type { BackupSource } from '../../plan/actions.ts'
import { parseJson } from '../objects/parse-json.ts'
import { openSource } from './open-source.ts'

const read = new WeakMap<World, Map<string, Promise<unknown>>>()

/** @throws Error if it is not the backup that was planned */
export function readBackupJson(world: World, source: BackupSource): Promise<unknown> {
  const known = read.get(world) ?? new Map<string, Promise<unknown>>()
  read.set(world, known)
  const before = known.get(source.sha256)
  if (before) return before
  const parsed = parse(world, source)
  known.set(source.sha256, parsed)
  parsed.catch(() => known.delete(source.sha256)) // Don't cache a failure, so that the next step tries again.
  return parsed
}

async function parse(world: World, source: BackupSource): Promise<unknown> {
  const { plain } = await openSource(world, source)
  return parseJson(plain())
}
