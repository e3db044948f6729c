// Decides in which order, and how many at a time, slow test files run.
import type { SlowFile } from './checkout.ts'

type File = Pick<SlowFile, 'path' | 'runsAlone'>
type Durations = Readonly<Record<string, { readonly seconds?: number | undefined }>>

interface RunOptions<F> {
  /** How many files run at once. */
  readonly jobs: number
  /** If set, one more job takes the last file each time this resolves. It must resolve once the signal is aborted. */
  readonly waitForIdle?: ((signal: AbortSignal) => Promise<void>) | undefined
  readonly run: (file: F) => Promise<void>
}

/** Runs those that must be alone first, and then the others in their order. */
export async function runFiles<F extends File>(
  files: readonly F[],
  { jobs, waitForIdle, run }: RunOptions<F>,
): Promise<void> {
  for (const file of files.filter(({ runsAlone }) => runsAlone)) await run(file)

  const shared = files.filter(({ runsAlone }) => !runsAlone)
  const allTaken = new AbortController()
  async function work(takeFile: () => Promise<F | undefined>): Promise<void> {
    for (let file = await takeFile(); file !== undefined; file = await takeFile()) await run(file)
    allTaken.abort()
  }
  await Promise.all([
    ...Array.from({ length: jobs }, () => work(async () => shared.shift())),
    waitForIdle && work(() => waitForIdle(allTaken.signal).then(() => shared.pop())),
  ])
}

/** A long file that started last would keep one job busy after the others have ended. A new file may be long. */
export function sortLongestFirst<F extends File>(files: readonly F[], durations: Durations): readonly F[] {
  const secondsOf = ({ path }: F) => durations[path]?.seconds ?? Number.MAX_VALUE
  return files.toSorted((a, b) => secondsOf(b) - secondsOf(a))
}

/** The files of CI have no recorded time. Most take less than this. */
const usualSeconds = 180

export const estimateSeconds = ({ path }: File, durations: Durations): number =>
  durations[path]?.seconds ?? usualSeconds

interface BudgetOptions<F> extends Pick<RunOptions<F>, 'jobs' | 'run'> {
  readonly durations: Durations
  readonly getSecondsLeft: () => number
}

/** Runs the shortest files, while each is likely to end in time. Returns those that it has left out. */
export async function runShortestFiles<F extends File>(
  files: readonly F[],
  { durations, getSecondsLeft, jobs, run }: BudgetOptions<F>,
): Promise<readonly F[]> {
  const shortestFirst = files.toSorted((a, b) => estimateSeconds(a, durations) - estimateSeconds(b, durations))
  const leftOut = new Set(shortestFirst)
  await runFiles(
    shortestFirst.filter(({ runsAlone }) => !runsAlone),
    {
      jobs,
      async run(file) {
        if (estimateSeconds(file, durations) > getSecondsLeft()) return
        leftOut.delete(file)
        await run(file)
      },
    },
  )
  return [...leftOut]
}
