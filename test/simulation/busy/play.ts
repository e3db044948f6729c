// The simulation replaces the clocks of its process, so tests run it in one of its own.
import { execFile } from 'node:child_process'
import { expect } from 'vitest'

/** Returns the kinds of things that have happened in any of the seeds. */
export async function expectNoFailure(first: number, last: number): Promise<readonly string[]> {
  const output = await new Promise<string>(resolve =>
    execFile(process.execPath, [`${import.meta.dirname}/main.ts`, `${first}-${last}`], (_error, stdout, stderr) =>
      resolve(stdout + stderr),
    ),
  )
  const lines = output.trimEnd().split('\n')

  expect(lines.filter(line => !line.startsWith('reached ')).join('\n')).toBe(`0 of ${last - first + 1} seeds failed`)
  return lines.flatMap(line => /^reached (.*): \d+$/.exec(line)?.[1] ?? [])
}
