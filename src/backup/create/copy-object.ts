// Copies one object of a backup, and tries again if that fails.

import { setTimeout as pause } from 'node:timers/promises'
import { errorMessage } from '../../base/errors.ts'
import { ScriptFailedError } from '../../clients/ssh/errors.ts'
import { getGateTimeouts } from '../../cluster/config/time-limits.ts'
import type { ClusterContext } from '../../cluster/context/cluster-context.ts'
import { timeoutExitCode } from '../../cluster/dcos/programs.ts'
import { isTransientOutage } from '../../cluster/discovery/outage.ts'
import type { StepContext } from '../../engine/ports.ts'
import type { PlannedBackupObject } from '../../plan/actions.ts'
import { backupObjectKinds } from '../../plan/backup-objects.ts'
import type { ComponentAbsentFromBackup } from '../../plan/facts/facts.ts'
import type { BackupWriter } from '../../store/backup-writer.ts'
import type { BackupObject } from '../../store/manifest.ts'
import { StoreError } from '../../store/store.ts'
import { openObjectSource } from '../objects/open-and-decode.ts'

/**
 * The number of attempts to copy an object from one source; each extra source adds one. Files in use can be moved or
 * deleted during the copy.
 */
const maxAttempts = 3

/** If a program hangs on one node, the next node is tried only within this time after the copy started. */
const retryHungWithinMs = 100_000

/**
 * Copies one object into the backup. Retries rotate through the sources, so a source that restarts gets another chance.
 * If a master stays unreachable, its files are left out, because the rest is still useful. With `mayLack`, any other
 * object that fails is left out too, except ZooKeeper and the replicated logs.
 * @throws the error of the last attempt
 */
export async function copyBackupObject(
  ctx: ClusterContext,
  writer: BackupWriter,
  object: PlannedBackupObject,
  { run, signal, log, mayLack }: Pick<StepContext, 'run' | 'signal' | 'log'> & { readonly mayLack: boolean },
): Promise<BackupObject | ComponentAbsentFromBackup> {
  const { cluster: patience } = getGateTimeouts(ctx.file)
  const sources = [object.from, ...(object.orElse ?? [])]
  let at = 0
  let failures = 0
  let unavailableSince: number | undefined
  const hungOn = new Set<string>()
  const started = performance.now()
  for (;;) {
    signal.throwIfAborted()
    const from = sources[at] ?? object.from
    let isOpen = false
    try {
      const orElse = sources.filter(other => other !== from)
      const source = await openObjectSource(ctx, { ...object, from, orElse }, signal, run)
      isOpen = true
      unavailableSince = undefined
      return await writer.object(getObjectName(object, source.from ?? from), source.plain, source.content)
    } catch (error) {
      if (signal.aborted || error instanceof StoreError) throw error
      if (error instanceof ScriptFailedError && error.exit === timeoutExitCode) {
        hungOn.add(from)
        if (hungOn.size === sources.length || performance.now() - started > retryHungWithinMs)
          return omitOrThrow(object, error, mayLack)
      }
      at = (at + 1) % sources.length
      if (isOpen || !isTransientOutage(error)) failures += 1
      else unavailableSince ??= performance.now()
      // True if the sources are unavailable and each has been tried since the last wait.
      const isRound = unavailableSince !== undefined && at === 0
      const isLate = isRound && performance.now() - (unavailableSince ?? 0) >= patience.within * 1000
      if (isLate || failures >= maxAttempts + sources.length - 1) return omitOrThrow(object, error, mayLack)
      log(`${object.name} is copied again${sources.length > 1 ? `, from ${sources[at]}` : ''}: ${errorMessage(error)}`)
      if (isRound) await pause(patience.every * 1000, undefined, { signal })
    }
  }
}

/** Returns the entry that marks the object as absent. @throws the error if the backup can't do without this object */
function omitOrThrow(
  { what, name, from }: PlannedBackupObject,
  error: unknown,
  mayLack: boolean,
): ComponentAbsentFromBackup {
  if (what === 'node-files' && (mayLack || isTransientOutage(error)))
    return { what: `files of ${from}`, why: errorMessage(error) }
  if (mayLack && backupObjectKinds.some(({ kind, place }) => kind === what && place))
    return { what: name, why: errorMessage(error) }
  throw error
}

/** Replicated logs are named after the master that they come from. */
const getObjectName = ({ what, name }: PlannedBackupObject, from: string): string =>
  what === 'replicated-logs' ? `replicated-log/${from}.tar` : name
