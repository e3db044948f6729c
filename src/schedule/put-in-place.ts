// Writes and activates the files of a schedule, or restores the previous ones.
import { rm } from 'node:fs/promises'
import { because, DcosctlError } from '../base/errors.ts'
import { writeWhole } from '../base/files/whole-file.ts'
import { toOperatorError } from '../cli/operator-error.ts'
import type { ScheduleFile } from './files.ts'
import { seeFile } from './managed-file.ts'

/** The timer to activate. cron needs no equivalent, since it notices changed files by itself. */
export interface Timer {
  readonly unit: string
  systemctl(...args: readonly string[]): Promise<void>
}

export async function switchOn({ unit, systemctl }: Timer): Promise<void> {
  await systemctl('daemon-reload')
  await systemctl('enable', '--now', unit)
}

/** @throws DcosctlError whose `state` says which schedule is in place now */
export async function putInPlace(files: readonly ScheduleFile[], timer: Timer | undefined): Promise<void> {
  const before = await Promise.all(files.map(async ({ path }) => ({ path, text: await textOf(path) })))
  try {
    for (const { path, text } of files) await writeWhole(path, text, 0o644)
    if (timer) await switchOn(timer)
  } catch (error) {
    throw withState(error, await restorePrevious(before, timer))
  }
}

interface Before {
  readonly path: string
  /** Undefined if there was no file. */
  readonly text: string | undefined
}

async function textOf(path: string): Promise<string | undefined> {
  const seen = await seeFile(path)
  return seen.is === 'absent' ? undefined : seen.text
}

interface PutBack {
  readonly state: string
  readonly next: readonly string[]
}

/** Never throws: what could not be restored is part of the result. */
async function restorePrevious(before: readonly Before[], timer: Timer | undefined): Promise<PutBack> {
  const isNew = before.every(({ text }) => text === undefined)
  // `disable` needs the unit file to remove its links, if there are any.
  if (isNew) await timer?.systemctl('disable', '--now', timer.unit).catch(() => undefined)
  const troubles = (await Promise.all(before.map(restoreFile))).flatMap(trouble => trouble ?? [])
  if (troubles.length > 0)
    return {
      state: `The previous files could not be put back: ${troubles.join('; ')}.`,
      next: ['fix that, then:  dcosctl backup schedule'],
    }
  if (isNew) {
    // Ignore a failure here, since the first error already says what is wrong.
    await timer?.systemctl('daemon-reload').catch(() => undefined)
    return { state: 'Nothing is scheduled: what was written was removed again.', next: [] }
  }
  if (!timer) return { state: 'The previous schedule is installed again.', next: [] }
  try {
    await switchOn(timer)
    return { state: 'The previous schedule is installed and active again.', next: [] }
  } catch (error) {
    return {
      state: `The previous files are installed again, but systemd could not load them: ${because(error)}`,
      next: [`load them:  systemctl daemon-reload && systemctl enable --now ${timer.unit}`],
    }
  }
}

/** Restores the file, and returns an error message if that fails. */
async function restoreFile({ path, text }: Before): Promise<string | undefined> {
  try {
    await (text === undefined ? rm(path, { force: true }) : writeWhole(path, text, 0o644))
    return undefined
  } catch (error) {
    return `${path}: ${because(error)}`
  }
}

function withState(thrown: unknown, { state, next }: PutBack): Error {
  const error = toOperatorError(thrown)
  if (!(error instanceof DcosctlError)) return error
  const { code, message: what, next: first } = error
  return new DcosctlError(code, { what, state, next: [...first, ...next], cause: error })
}
