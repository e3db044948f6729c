// Decides in which order, and how many at a time, slow test files run.
import type { ExtendedFile } from './checkout.ts'

type Durations = Readonly<Record<string, number>>

interface RunOptions<F> {
  /** How many files run at once. */
  readonly jobs: number
  /** If set, one more job takes the last file each time this resolves. It must resolve once the signal is aborted. */
  readonly waitForIdle?: ((signal: AbortSignal) => Promise<void>) | undefined
  readonly run: (file: F) => Promise<void>
}

/** Runs those that must be alone first, and then the others in their order. */
export async function runFiles<F extends ExtendedFile>(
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
export function sortLongestFirst<F extends ExtendedFile>(files: readonly F[], durations: Durations): readonly F[] {
  const secondsOf = ({ path }: F) => durations[path] ?? Number.MAX_VALUE
  return files.toSorted((a, b) => secondsOf(b) - secondsOf(a))
}
