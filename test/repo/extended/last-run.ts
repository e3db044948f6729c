// `last-run.json`: the commit on which each file of the extended suite has passed or failed, and when that no longer counts.
// As a program, it prints why the suite does not vouch for this checkout, or nothing.
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { z } from 'zod'
import { repository } from '../../lab/paths.ts'
import { lastRunPath, listChangesSince, listSlowFiles, readVersion } from './checkout.ts'
import { isConcerned, type TestFile } from './topics.ts'

const commitSchema = z.string().regex(/^[0-9a-f]{40}$/)
const resultSchema = z.object({
  /** Of its last pass. */
  seconds: z.number().optional(),
  passedOn: commitSchema.optional(),
  failedOn: commitSchema.optional(),
})
const lastRunSchema = z.object({
  /** The version whose run has begun. */
  version: z.string().optional(),
  files: z.record(z.string(), resultSchema),
})
type LastRun = z.infer<typeof lastRunSchema>

export function readLastRun(checkout: string): LastRun {
  const path = join(checkout, lastRunPath)
  return existsSync(path) ? lastRunSchema.parse(JSON.parse(readFileSync(path, 'utf8'))) : { files: {} }
}

function writeLastRun(checkout: string, { version, files }: LastRun): void {
  const kept = Object.entries(files).filter(([path]) => existsSync(join(checkout, path)))
  const sorted = Object.fromEntries(kept.toSorted(([a], [b]) => (a < b ? -1 : 1)))
  writeFileSync(join(checkout, lastRunPath), `${JSON.stringify({ version, files: sorted }, null, 2)}\n`)
}

/** Forgets every pass. Failures stay. */
export function beginRun(checkout: string): void {
  const files = Object.entries(readLastRun(checkout).files).map(([path, { seconds, failedOn }]) => [
    path,
    { seconds, failedOn },
  ])
  writeLastRun(checkout, { version: readVersion(checkout), files: Object.fromEntries(files) })
}

export const seedOf = (version: string): number =>
  version.split('.', 3).reduce((seed, part) => seed * 100 + Number.parseInt(part, 10), 0)

export interface Standing {
  /** A file that is `due` runs. One that has `failed` waits for a fix: a second try would only hide the fault. */
  readonly status: 'passed' | 'failed' | 'due'
  readonly why: string
}

/** Returns a function that judges files by the record and the checkout as they are now. */
export function judgeFiles(checkout: string): (file: TestFile) => Standing {
  const { version, files } = readLastRun(checkout)
  const hasBegun = version === readVersion(checkout)
  const changesByCommit = new Map<string, readonly string[] | undefined>()
  function listChanges(commit: string): readonly string[] | undefined {
    if (!changesByCommit.has(commit)) changesByCommit.set(commit, listChangesSince(checkout, commit))
    return changesByCommit.get(commit)
  }
  return file => {
    const { passedOn, failedOn } = files[file.path] ?? {}
    if (failedOn)
      return {
        status: listChanges(failedOn)?.length === 0 ? 'failed' : 'due',
        why: `failed on ${failedOn.slice(0, 8)}`,
      }
    if (!passedOn || !hasBegun) return { status: 'due', why: 'not run for this version' }
    const changes = listChanges(passedOn)
    if (!changes) return { status: 'due', why: `passed on ${passedOn.slice(0, 8)}, which this checkout lacks` }
    const cause = changes.find(changed => isConcerned(file, changed))
    return cause
      ? { status: 'due', why: `${cause} has changed` }
      : { status: 'passed', why: `on ${passedOn.slice(0, 8)}` }
  }
}

interface Outcome {
  readonly hasPassed: boolean
  /** The checkout was this commit, without changes, from the file's start to its end. */
  readonly commit: string
  readonly seed: number
  readonly seconds: number
}

/** Any failure counts. A pass counts only with the version's seed, and only if the file was not waiting for a fix. */
export function recordOutcome(checkout: string, file: TestFile, { hasPassed, commit, seed, seconds }: Outcome): void {
  const isRetry = judgeFiles(checkout)(file).status === 'failed'
  if (hasPassed && (isRetry || seed !== seedOf(readVersion(checkout)))) return
  const { version, files } = readLastRun(checkout)
  const result = hasPassed ? { seconds, passedOn: commit } : { seconds: files[file.path]?.seconds, failedOn: commit }
  writeLastRun(checkout, { version, files: { ...files, [file.path]: result } })
}

export function findReasonToRunAgain(checkout: string): string | undefined {
  const version = readVersion(checkout)
  if (readLastRun(checkout).version !== version) return `the extended suite has not begun its run for ${version}`
  const judge = judgeFiles(checkout)
  const open = listSlowFiles(checkout).filter(file => file.isExtended && judge(file).status !== 'passed')
  return open.length === 0 ? undefined : `the extended suite has not passed, in ${open.length} of its files`
}

if (import.meta.main) process.stdout.write(findReasonToRunAgain(repository) ?? '')
