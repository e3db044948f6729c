// Locates and lists a cluster's runs on the operator's machine.
import { readdir } from 'node:fs/promises'
import { homedir, userInfo } from 'node:os'
import { join } from 'node:path'
import { errorMessage, hasErrorCode, ignoreMissing } from '../base/errors.ts'
import { mapParallel } from '../base/parallel.ts'
import { readJournal } from './journal-file.ts'
import { type RunState, replayRunEvents } from './state.ts'

/**
 * Returns the local folder that holds a cluster's runs. A relative path in XDG_STATE_HOME counts as unset (XDG Base
 * Directory Specification).
 */
export function getRunsFolder(processEnv: { readonly XDG_STATE_HOME?: string | undefined }, cluster: string): string {
  return join(getStateFolder(processEnv), toSafeFolderName(cluster), 'runs')
}

export function getStateFolder({ XDG_STATE_HOME: xdgState }: { readonly XDG_STATE_HOME?: string | undefined }): string {
  if (xdgState?.startsWith('/')) return join(xdgState, 'dcosctl')
  // Ignore an empty HOME, which would put the state in the current folder, and anybody may own that.
  const homeFolder = homedir().startsWith('/') ? homedir() : userInfo().homedir
  return join(homeFolder, '.local', 'state', 'dcosctl')
}

export function getRunFolder(runsFolder: string, runId: string): string {
  return join(runsFolder, toSafeFolderName(runId))
}

/** Returns a name that sorts by time, such as `2026-11-20T020000Z-7f3a`. `randomSuffix` is four hexadecimal digits. */
export function createRunName(now: Date, randomSuffix: string): string {
  return `${now.toISOString().slice(0, 19).replaceAll(':', '')}Z-${randomSuffix}`
}

/** An entry in the list of runs. Runs that never began or can't be read are listed too. */
export type ListedRun = { readonly run: string; readonly folder: string } & (
  | { readonly state: RunState; readonly startedAt: string; readonly lastAt: string }
  | { readonly neverBegan: true }
  | { readonly readError: unknown; readonly reason: string }
)

const maxOpenJournals = 16

/** Oldest first. */
const listRunNames = async (runsFolder: string): Promise<string[]> =>
  ((await ignoreMissing(readdir(runsFolder))) ?? []).sort()

/** Returns all runs in the folder, oldest first. */
export async function listRuns(runsFolder: string): Promise<ListedRun[]> {
  return mapParallel(await listRunNames(runsFolder), maxOpenJournals, runId => readRun(runsFolder, runId))
}

/** Returns the newest run that matches, and reads no older one. */
export async function findLatestRun(
  runsFolder: string,
  matches: (run: ListedRun) => boolean,
): Promise<ListedRun | undefined> {
  for (const runId of (await listRunNames(runsFolder)).reverse()) {
    const run = await readRun(runsFolder, runId)
    if (matches(run)) return run
  }
  return undefined
}

/**
 * Returns the newest run that is paused, active or unreadable. A killed backup does not count, since it can't be
 * resumed.
 */
export async function findLatestUnfinishedRun(runsFolder: string): Promise<ListedRun | undefined> {
  return findLatestRun(runsFolder, isUnfinished)
}

export async function readRun(runsFolder: string, runId: string): Promise<ListedRun> {
  const folder = getRunFolder(runsFolder, runId)
  try {
    const journalRecords = await readJournal(folder)
    const state = replayRunEvents(journalRecords.map(({ event }) => event))
    const [firstRecord] = journalRecords
    if (!state || !firstRecord) return { run: runId, folder, neverBegan: true }
    return { run: runId, folder, state, startedAt: firstRecord.at, lastAt: journalRecords.at(-1)?.at ?? firstRecord.at }
  } catch (error) {
    if (hasErrorCode(error, 'ENOENT')) return { run: runId, folder, neverBegan: true }
    return { run: runId, folder, readError: error, reason: errorMessage(error) }
  }
}

function isUnfinished(listedRun: ListedRun): boolean {
  if ('neverBegan' in listedRun) return false
  if ('readError' in listedRun) return true
  const { status, plan } = listedRun.state
  return plan.onFailure === 'pause' && (status.is === 'running' || status.is === 'paused')
}

/** Escapes an untrusted name, so that it can't point outside the parent folder. */
function toSafeFolderName(untrustedName: string): string {
  return encodeURIComponent(untrustedName).replace(/^\.+$/, dots => '%2E'.repeat(dots.length))
}
