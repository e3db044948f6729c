// The one saved result of all benches, from which every published figure comes.
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { z } from 'zod'
import { lineSchema } from './report.ts'

const resultSchema = z.object({
  commit: z.string(),
  date: z.string(),
  machine: z.object({ node: z.string(), cores: z.number(), cpu: z.string(), loadBefore: z.array(z.number()) }),
  /** Says how the result was made, if it was not by one run. It is printed with the method. */
  note: z.string().optional(),
  lines: z.array(lineSchema),
})
export type Result = z.output<typeof resultSchema>

export const resultFile: string = join(import.meta.dirname, 'results/latest.json')

export const readResult = (): Result => resultSchema.parse(JSON.parse(readFileSync(resultFile, 'utf8')))

export const saveResult = (result: Result): void =>
  writeFileSync(resultFile, `${JSON.stringify(result, undefined, 2)}\n`)
