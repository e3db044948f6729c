// `last-run.json`: the last run of all files of the extended suite on one commit.
// As a program, it prints why that run does not vouch for this checkout, or nothing.
import { spawnSync } from 'node:child_process'
import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { z } from 'zod'
import { repository } from '../../lab/paths.ts'
import { type FileResult, hasPassed, readResult, type Suite } from './results.ts'

export const lastRunPath = 'test/repo/extended/last-run.json'

const lastRunSchema = z.object({
  commit: z.string().regex(/^[0-9a-f]{40}$/),
  seed: z.number(),
  minutes: z.number(),
  files: z.array(z.object({ path: z.string(), seconds: z.number(), passed: z.boolean() })),
})
export type LastRun = z.infer<typeof lastRunSchema>

export function readLastRun(checkout = repository): LastRun | undefined {
  const path = join(checkout, lastRunPath)
  return existsSync(path) ? lastRunSchema.parse(JSON.parse(readFileSync(path, 'utf8'))) : undefined
}

/** Returns nothing unless every file has a result. */
export function describeWholeRun(suite: Suite, commit: string): LastRun | undefined {
  const results = suite.files.toSorted().flatMap(path => {
    const result = readResult(suite, path)
    return result ? [{ path, ...result }] : []
  })
  if (results.length < suite.files.length) return undefined
  const files = results.map(({ path, startMs, endMs }) => ({
    path,
    seconds: Math.round((endMs - startMs) / 1000),
    passed: hasPassed(suite, path),
  }))
  return { commit, seed: suite.seed, minutes: Math.ceil(sumBusyMs(results) / 60_000), files }
}

/** The time in which any file ran, so without the breaks of an interrupted run. */
function sumBusyMs(results: readonly FileResult[]): number {
  let busyMs = 0
  let coveredUntilMs = 0
  for (const { startMs, endMs } of results.toSorted((a, b) => a.startMs - b.startMs)) {
    busyMs += Math.max(0, endMs - Math.max(startMs, coveredUntilMs))
    coveredUntilMs = Math.max(coveredUntilMs, endMs)
  }
  return busyMs
}

/** A long file that started last would keep one job busy after the others have ended. A new file may be long. */
export function sortLongestFirst(files: readonly string[], lastRun: LastRun | undefined): readonly string[] {
  const secondsOf = (file: string) => lastRun?.files.find(({ path }) => path === file)?.seconds ?? Number.MAX_VALUE
  return files.toSorted((a, b) => secondsOf(b) - secondsOf(a))
}

/** What goes into the program. */
const source = ['src', 'commands', 'runbooks', 'bin', 'package.json', 'package-lock.json', ':!*.md', ':!*.svg']

export function findReasonToRunAgain(checkout = repository): string | undefined {
  const lastRun = readLastRun(checkout)
  if (!lastRun) return 'the extended suite has no whole run'
  const commit = lastRun.commit.slice(0, 8)
  if (!lastRun.files.every(({ passed }) => passed)) return `the extended suite did not pass on ${commit}`
  const git = (...args: readonly string[]) =>
    spawnSync('git', [...args, '--', ...source], { cwd: checkout, encoding: 'utf8' })
  const changed = git('diff', '--name-only', lastRun.commit)
  if (changed.status !== 0) return `the extended suite passed on ${commit}, which this checkout lacks`
  const added = git('ls-files', '--others', '--exclude-standard')
  return changed.stdout || added.stdout
    ? `the source has changed since the extended suite passed on ${commit}`
    : undefined
}

if (import.meta.main) process.stdout.write(findReasonToRunAgain() ?? '')
