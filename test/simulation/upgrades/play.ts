// The simulation replaces the clocks of its process, so tests run it in one of its own.
import { execFile } from 'node:child_process'
import { expect } from 'vitest'

export const play = (seeds: string) =>
  new Promise<string>(resolve =>
    execFile(process.execPath, [`${import.meta.dirname}/main.ts`, seeds], (_error, stdout, stderr) =>
      resolve(stdout + stderr),
    ),
  )

/** Returns the lines that say what has happened in any of the seeds. */
export async function expectNoFailure(first: number, last: number): Promise<readonly string[]> {
  const lines = (await play(`${first}-${last}`)).trimEnd().split('\n')

  expect(lines.filter(line => !line.startsWith('reached ')).join('\n')).toBe(`0 of ${last - first + 1} seeds failed`)
  return lines
}
