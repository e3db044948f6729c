// Writes and activates the files of a schedule, or restores the previous ones.

import { rm } from 'node:fs/promises'
import { DcosctlError, errorMessage } from '../base/errors.ts'
import { writeFileAtomically } from '../base/files/atomic-write.ts'
import { type Suggestion, suggest } from '../base/text/suggestion.ts'
import { toUserFacingError } from '../cluster/context/operator-error.ts'
import type { ScheduleFile } from './files.ts'
import { inspectManagedFile } from './managed-file.ts'

/** The timer to activate. cron needs no equivalent, since it notices changed files by itself. */
export interface SystemdTimer {
  readonly timerUnit: string
  systemctl(...args: readonly string[]): Promise<void>
}

export async function enableTimer({ timerUnit, systemctl }: SystemdTimer): Promise<void> {
  await systemctl('daemon-reload')
  await systemctl('enable', '--now', timerUnit)
}

/**
 * Writes the schedule's files and enables its timer. On failure, puts the previous files back.
 * @throws DcosctlError whose `state` says which schedule is in place now
 */
export async function writeAndActivateSchedule(
  files: readonly ScheduleFile[],
  timerControl: SystemdTimer | undefined,
): Promise<void> {
  const previousFiles = await Promise.all(files.map(async ({ path }) => ({ path, text: await readIfExists(path) })))
  try {
    for (const { path, text } of files) await writeFileAtomically(path, text, 0o644)
    if (timerControl) await enableTimer(timerControl)
  } catch (error) {
    throw withState(error, await restorePrevious(previousFiles, timerControl))
  }
}

interface PreviousFile {
  readonly path: string
  /** The file's previous text, or undefined if there was no file. */
  readonly text: string | undefined
}

async function readIfExists(path: string): Promise<string | undefined> {
  const managedFileState = await inspectManagedFile(path)
  return managedFileState.kind === 'absent' ? undefined : managedFileState.text
}

interface RollbackResult {
  readonly state: string
  readonly suggestions: readonly Suggestion[]
}

/** Puts the previous schedule back. Never throws: what could not be restored is part of the result. */
async function restorePrevious(
  previousFiles: readonly PreviousFile[],
  timerControl: SystemdTimer | undefined,
): Promise<RollbackResult> {
  const isFirstInstall = previousFiles.every(({ text }) => text === undefined)
  // `disable` needs the unit file to remove its links, if there are any.
  if (isFirstInstall) await timerControl?.systemctl('disable', '--now', timerControl.timerUnit).catch(() => undefined)
  const restoreErrors = (await Promise.all(previousFiles.map(restoreFile))).flatMap(fileError => fileError ?? [])
  if (restoreErrors.length > 0)
    return {
      state: `The previous files could not be put back: ${restoreErrors.join('; ')}.`,
      suggestions: [suggest`fix that, then:  dcosctl backup schedule`],
    }
  if (isFirstInstall) {
    // Ignore a failure here, since the first error already says what is wrong.
    await timerControl?.systemctl('daemon-reload').catch(() => undefined)
    return { state: 'Nothing is scheduled: what was written was removed again.', suggestions: [] }
  }
  if (!timerControl) return { state: 'The previous schedule is installed again.', suggestions: [] }
  try {
    await enableTimer(timerControl)
    return { state: 'The previous schedule is installed and active again.', suggestions: [] }
  } catch (error) {
    return {
      state: `The previous files are installed again, but systemd could not load them: ${errorMessage(error)}`,
      suggestions: [suggest`load them:  systemctl daemon-reload && systemctl enable --now ${timerControl.timerUnit}`],
    }
  }
}

/** Restores the file, and returns an error message if that fails. */
async function restoreFile({ path, text }: PreviousFile): Promise<string | undefined> {
  try {
    await (text === undefined ? rm(path, { force: true }) : writeFileAtomically(path, text, 0o644))
    return undefined
  } catch (error) {
    return `${path}: ${errorMessage(error)}`
  }
}

function withState(cause: unknown, { state, suggestions: recoverySuggestions }: RollbackResult): Error {
  const error = toUserFacingError(cause)
  if (!(error instanceof DcosctlError)) return error
  const { code, message: what, next: errorSuggestions } = error
  return new DcosctlError(code, { what, state, next: [...errorSuggestions, ...recoverySuggestions], cause: error })
}
