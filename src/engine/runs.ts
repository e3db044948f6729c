// Where runs are kept on the operator's machine, and which runs a cluster has.
import { readdir } from 'node:fs/promises'
import { homedir, userInfo } from 'node:os'
import { join } from 'node:path'
import { because, hasCode, ifThere } from '../base/errors.ts'
import { readJournal } from './journal-file.ts'
import { fold, type RunState } from './state.ts'

/** Relative paths in XDG_STATE_HOME count as unset (XDG Base Directory Specification). */
export function runsFolder(environment: { readonly XDG_STATE_HOME?: string | undefined }, cluster: string): string {
  return join(stateFolder(environment), folderName(cluster), 'runs')
}

export function stateFolder({ XDG_STATE_HOME: set }: { readonly XDG_STATE_HOME?: string | undefined }): string {
  // With an empty HOME this would be the current folder, which may be anybody's.
  const home = homedir().startsWith('/') ? homedir() : userInfo().homedir
  return join(set?.startsWith('/') ? set : join(home, '.local', 'state'), 'dcosctl')
}

export function runFolder(runs: string, run: string): string {
  return join(runs, folderName(run))
}

/** Sorts by time, e.g. `2026-11-20T020000Z-7f3a`. `random`: four hexadecimal digits. */
export function newRunName(now: Date, random: string): string {
  return `${now.toISOString().slice(0, 19).replaceAll(':', '')}Z-${random}`
}

/** A run that can't be read is listed too. */
export type ListedRun = { readonly run: string; readonly folder: string } & (
  | { readonly state: RunState; readonly startedAt: string; readonly lastAt: string }
  | { readonly neverBegan: true }
  | { readonly unreadable: unknown; readonly because: string }
)

/** Oldest first. */
export async function listRuns(runs: string): Promise<ListedRun[]> {
  const names = (await ifThere(readdir(runs))) ?? []
  return Promise.all(names.sort().map(name => readRun(runs, name)))
}

/**
 * The newest run that is paused or active, or can't be read. A backup that was killed does not
 * count: it can't be resumed.
 */
export async function latestUnfinished(runs: string): Promise<ListedRun | undefined> {
  return (await listRuns(runs)).findLast(isUnfinished)
}

export async function readRun(runs: string, run: string): Promise<ListedRun> {
  const folder = runFolder(runs, run)
  try {
    const records = await readJournal(folder)
    const state = fold(records.map(({ event }) => event))
    const [first] = records
    if (!state || !first) return { run, folder, neverBegan: true }
    return { run, folder, state, startedAt: first.at, lastAt: records.at(-1)?.at ?? first.at }
  } catch (error) {
    if (hasCode(error, 'ENOENT')) return { run, folder, neverBegan: true }
    return { run, folder, unreadable: error, because: because(error) }
  }
}

function isUnfinished(listed: ListedRun): boolean {
  if ('neverBegan' in listed) return false
  if ('unreadable' in listed) return true
  const { status, plan } = listed.state
  return plan.onFailure === 'pause' && (status.is === 'running' || status.is === 'paused')
}

/** Names come from outside; as a folder they must not lead elsewhere. */
function folderName(name: string): string {
  return encodeURIComponent(name).replace(/^\.+$/, dots => '%2E'.repeat(dots.length))
}
