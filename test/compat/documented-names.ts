// The names that the manual shows, and that a program may therefore rely on.
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { Config } from '@oclif/core'
import { parse } from 'yaml'
import { exitCodes } from '../../src/base/errors.ts'
import { listPromisedFields } from '../repo/manual/reference/json.ts'

const root = join(import.meta.dirname, '../..')

/** The names, by what they belong to. */
export type Names = Readonly<Record<string, readonly string[]>>

export const promisedNamesPath: string = join(import.meta.dirname, 'promised-names.yaml')
export const readPromisedNames = (): Names => parse(readFileSync(promisedNamesPath, 'utf8'))

/** The first column of a page that is generated from the code. */
const listIdsOnPage = (name: string): readonly string[] => [
  ...new Set(
    readFileSync(join(root, `runbooks/manual/reference/${name}.md`), 'utf8').match(/(?<=^\| (`[^`]+`, )*`)[^`]+/gm),
  ),
]

export async function listDocumentedNames(): Promise<Names> {
  const { commands } = await Config.load(root)
  const flagsByCommand = commands.map(({ id, flags }) => [
    `dcosctl ${id.replaceAll(':', ' ')}`,
    Object.entries(flags).flatMap(([name, flag]) => {
      if (flag.hidden) return []
      const values = flag.type === 'option' ? (flag.options ?? []) : []
      const spellings = [name, ...(flag.aliases ?? [])].map(spelling => `--${spelling}`)
      return [...spellings, ...(flag.char ? [`-${flag.char}`] : []), ...values.map(value => `--${name} ${value}`)]
    }),
  ])
  return {
    ...Object.fromEntries(flagsByCommand.toSorted(([a], [b]) => (String(a) < String(b) ? -1 : 1))),
    'exit codes': Object.entries(exitCodes).map(([name, { exit }]) => `${exit} ${name}`),
    checks: listIdsOnPage('checks'),
    risks: listIdsOnPage('acceptances'),
    'lint rules': listIdsOnPage('lint-rules'),
    JSON: listPromisedFields(),
  }
}
