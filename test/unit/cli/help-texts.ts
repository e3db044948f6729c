// The help of every command, as a launcher prints it on a terminal of 80 columns.
import { execFile } from 'node:child_process'
import { readdirSync } from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'

export interface HelpText {
  readonly name: string
  readonly text: string
}

const folder = join(import.meta.dirname, '../../../commands')

/** From the files in `commands/`: `run show`, `backup`, … */
const commands = readdirSync(folder, { recursive: true, encoding: 'utf8' })
  .filter(path => path.endsWith('.ts'))
  .map(path => path.slice(0, -'.ts'.length).split('/'))
  .map(words => words.filter(word => word !== 'index'))
  .toSorted((a, b) => (a.join(' ') < b.join(' ') ? -1 : 1))

/** @throws where a command prints anything on stderr */
export async function helpTexts(launcher: string): Promise<readonly HelpText[]> {
  const texts: HelpText[] = []
  for (const words of [[], ...commands])
    texts.push({ name: ['dcosctl', ...words].join(' '), text: await helpOf(launcher, words) })
  return texts
}

async function helpOf(launcher: string, words: readonly string[]): Promise<string> {
  const env = { PATH: process.env.PATH, HOME: '/nonexistent', OCLIF_COLUMNS: '80' }
  const { stdout, stderr } = await promisify(execFile)(launcher, [...words, '--help'], { env })
  if (stderr !== '') throw new Error(`${words.join(' ')} --help says on stderr: ${stderr}`)
  return stdout
}

export const wholeHelp = (texts: readonly HelpText[]): string =>
  texts.map(({ name, text }) => `=== ${name} --help\n${text}`).join('\n')
