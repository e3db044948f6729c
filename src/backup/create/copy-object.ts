// Copies one object of a backup, and tries again if that fails.

import { setTimeout as pause } from 'node:timers/promises'
import { because } from '../../base/errors.ts'
import { ScriptFailed } from '../../clients/ssh/errors.ts'
import { patienceOf } from '../../cluster/config/time-limits.ts'
import type { World } from '../../cluster/context/world.ts'
import { timedOutExit } from '../../cluster/dcos/programs.ts'
import { isOutage } from '../../cluster/discovery/outage.ts'
import type { StepContext } from '../../engine/ports.ts'
import type { PlannedObject } from '../../plan/actions.ts'
import { objectKinds } from '../../plan/backup-objects.ts'
import type { Absent } from '../../plan/facts/facts.ts'
import type { BackupWriter } from '../../store/backup-writer.ts'
import type { BackupObject } from '../../store/manifest.ts'
import { StoreError } from '../../store/store.ts'
import { sourceOf } from '../objects/sources.ts'

/** Files in use can be moved or deleted during the copy, so retry. Each extra source adds one attempt. */
const tries = 3

/** If a program hangs on one node, the next node is tried only within this time after the copy started. */
const retryHungWithinMs = 100_000

/**
 * Copies one object into the backup. Retries rotate through the sources, so a source that restarts gets another chance.
 * If a master stays unreachable, its files are left out, because the rest is still useful. With `mayLack`, any other
 * object that fails is left out too, except ZooKeeper and the replicated logs.
 * @throws the error of the last attempt
 */
export async function copyObject(
  world: World,
  writer: BackupWriter,
  object: PlannedObject,
  { run, signal, say, mayLack }: Pick<StepContext, 'run' | 'signal' | 'say'> & { readonly mayLack: boolean },
): Promise<BackupObject | Absent> {
  const { cluster: patience } = patienceOf(world.file)
  const sources = [object.from, ...(object.orElse ?? [])]
  let at = 0
  let failures = 0
  let awaySince: number | undefined
  const hungOn = new Set<string>()
  const started = performance.now()
  for (;;) {
    signal.throwIfAborted()
    const from = sources[at] ?? object.from
    let isOpen = false
    try {
      const orElse = sources.filter(other => other !== from)
      const source = await sourceOf(world, { ...object, from, orElse }, signal, run)
      isOpen = true
      awaySince = undefined
      return await writer.object(nameFrom(object, source.from ?? from), source.plain, source.content)
    } catch (error) {
      if (signal.aborted || error instanceof StoreError) throw error
      if (error instanceof ScriptFailed && error.exit === timedOutExit) {
        hungOn.add(from)
        if (hungOn.size === sources.length || performance.now() - started > retryHungWithinMs)
          return leftOut(object, error, mayLack)
      }
      at = (at + 1) % sources.length
      if (isOpen || !isOutage(error)) failures += 1
      else awaySince ??= performance.now()
      // Every source was tried since the last wait.
      const isRound = awaySince !== undefined && at === 0
      const isLate = isRound && performance.now() - (awaySince ?? 0) >= patience.within * 1000
      if (isLate || failures >= tries + sources.length - 1) return leftOut(object, error, mayLack)
      say(`${object.name} is copied again${sources.length > 1 ? `, from ${sources[at]}` : ''}: ${because(error)}`)
      if (isRound) await pause(patience.every * 1000, undefined, { signal })
    }
  }
}

/** Returns the entry that marks the object as absent. @throws the error if the backup can't do without this object */
function leftOut({ what, name, from }: PlannedObject, error: unknown, mayLack: boolean): Absent {
  if (what === 'node-files' && (mayLack || isOutage(error))) return { what: `files of ${from}`, why: because(error) }
  if (mayLack && objectKinds.some(({ kind, place }) => kind === what && place))
    return { what: name, why: because(error) }
  throw error
}

/** Replicated logs are named after the master that they come from. */
const nameFrom = ({ what, name }: PlannedObject, from: string): string =>
  what === 'replicated-logs' ? `replicated-log/${from}.tar` : name
