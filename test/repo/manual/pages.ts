// Reads the README and the manual for the tests that keep them true.
import { readdirSync, readFileSync } from 'node:fs'
import { dirname, join, normalize, resolve } from 'node:path'

export const root = resolve(import.meta.dirname, '../../..')

export interface Page {
  /** From the project's root. */
  readonly path: string
  readonly text: string
}

export function page(path: string): Page {
  return { path, text: readFileSync(join(root, path), 'utf8') }
}

export const manualFolder = 'runbooks/manual'

/** The files below a folder that have this ending, from the project's root. */
export const listFiles = (folder: string, ending: string): readonly string[] =>
  readdirSync(join(root, folder), { recursive: true, encoding: 'utf8' })
    .filter(name => name.endsWith(ending))
    .map(name => `${folder}/${name}`)
    .toSorted()

/** The README, CONTRIBUTING and every page of the manual. */
export const pages: readonly Page[] = ['README.md', 'CONTRIBUTING.md', ...listFiles(manualFolder, '.md')].map(page)

/** The fenced blocks in this language. */
export function fenced({ text }: Page, language: string): readonly string[] {
  return [...text.matchAll(/^```(\w*)\n(.*?)^```$/gms)].flatMap(([, its, code]) =>
    its === language && code ? code : [],
  )
}

const withoutBlocks = ({ text }: Page): string => text.replaceAll(/^```.*?^```$/gms, '')

/** Everything in backticks outside fenced blocks. */
export function codeSpans(from: Page): readonly string[] {
  return [...withoutBlocks(from).matchAll(/`([^`\n]+)`/g)].flatMap(([, code]) => code ?? [])
}

export interface Link {
  /** From the project's root. */
  readonly path: string
  readonly anchor: string | undefined
}

/** Links to files of the project. */
export function linksOf(from: Page): readonly Link[] {
  const targets = [...withoutBlocks(from).matchAll(/\]\(([^)\s]+)\)/g)].flatMap(([, target]) => target ?? [])
  return targets
    .filter(target => !/^[a-z]+:/.test(target))
    .map(target => {
      const [path, anchor] = target.split('#')
      return { path: path ? normalize(join(dirname(from.path), path)) : from.path, anchor }
    })
}

/** The anchors that GitHub gives the headings of a page. */
export function anchorsOf(from: Page): readonly string[] {
  return [...withoutBlocks(from).matchAll(/^#+ (.+)$/gm)].map(([, heading = '']) =>
    heading
      .toLowerCase()
      .replaceAll(/[^\p{L}\p{N} _-]/gu, '')
      .replaceAll(' ', '-'),
  )
}

/** The words after `dcosctl` of every command line on a page, those in captured output included. */
export function commandLines(from: Page): readonly (readonly string[])[] {
  const blocks = [...from.text.matchAll(/^```\w*\n(.*?)^```$/gms)].flatMap(([, code]) => code?.split('\n') ?? [])
  return [...codeSpans(from), ...blocks].flatMap(line => {
    const [, words] = /(?:^|[$/:] +|\/|[|&*] +|sudo +)dcosctl +(.*)$/.exec(line) ?? []
    return words === undefined ? [] : [shellWords(words)]
  })
}

/** Words as a shell takes them, up to a pipe, a redirection, a list or a comment. Of `done|not-done` the first. */
function shellWords(text: string): readonly string[] {
  const words: string[] = []
  for (const [token, quoted, doubly] of text.matchAll(/'([^']*)'|"([^"]*)"|[^\s'"]+/g)) {
    if (/^(\|\|?|\d?>>?.*|&&|;|#.*)$/.test(token)) break
    words.push(quoted ?? doubly ?? token.split('|')[0] ?? '')
  }
  return words
}
