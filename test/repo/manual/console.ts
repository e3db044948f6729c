// Terminal sessions in the manual: ```console, a line `$ command`, then what it printed. A line `…` stands for lines left out.

const opening = '```console\n'

/** Every command of a page's sessions, in order. */
export const commandsOf = (text: string): readonly string[] => sessionsOf(text).map(({ command }) => command)

/**
 * The page with today's output of one of its sessions. Lines that differ only in times, sizes and the like stay as they were.
 * @param which its place among the page's sessions, from 0
 */
export const withOutput = (text: string, which: number, printed: readonly string[]): string =>
  replaceOutput(text, which, before => {
    const lines = excerpt(before, printed)
    // A longer time or size can move a word to the next line.
    if (isSame(before.join('\n'), lines.join('\n'))) return before
    return lines.map(line => before.find(old => isSame(old, line)) ?? line)
  })

/** Like `withOutput`, but takes today's times and names too, so that the sessions of a page agree with each other. */
export const withFreshOutput = (text: string, which: number, printed: readonly string[]): string =>
  replaceOutput(text, which, before => excerpt(before, printed))

function replaceOutput(text: string, which: number, update: (before: readonly string[]) => readonly string[]): string {
  const session = sessionsOf(text)[which]
  if (!session) throw new Error(`the page has no session ${which}`)
  const { start, end, output } = session
  return (
    text.slice(0, start) +
    update(output)
      .map(line => `${line}\n`)
      .join('') +
    text.slice(end)
  )
}

export function sessionsOf(text: string) {
  return [...text.matchAll(/^```console\n\$ (.*)\n((?:(?!```).*\n)*)```$/gm)].map(
    ({ index, 1: command = '', 2: output = '' }) => {
      const start = index + opening.length + `$ ${command}\n`.length
      return { command, start, end: start + output.length, output: output.split('\n').slice(0, -1) }
    },
  )
}

/** What was printed, without the lines that the page has left out before. */
function excerpt(before: readonly string[], printed: readonly string[]): readonly string[] {
  const [first = [], ...others] = splitAtOmissions(before)
  if (others.length === 0) return printed
  let from = first.length
  const found = others.map((part, index) => {
    if (part.length === 0) return []
    const start = mostAlike(part, printed, from)
    from = start + part.length
    return printed.slice(start, index === others.length - 1 ? undefined : from)
  })
  return [...printed.slice(0, first.length), ...found.flatMap(lines => ['…', ...lines])]
}

/** At least one part; the first and the last are empty where the session begins or ends with an omission. */
function splitAtOmissions(lines: readonly string[]): readonly (readonly string[])[] {
  const at = lines.indexOf('…')
  return at === -1 ? [lines] : [lines.slice(0, at), ...splitAtOmissions(lines.slice(at + 1))]
}

/** Where in what was printed these lines are, or those that took their place. */
function mostAlike(lines: readonly string[], printed: readonly string[], from: number): number {
  const alike = (start: number) =>
    lines.reduce((sum, line, index) => sum + commonWords(line, printed[start + index] ?? ''), 0)
  const starts = printed.map((_, start) => start).slice(from)
  return starts.reduce((best, start) => (alike(start) > alike(best) ? start : best), from)
}

function commonWords(a: string, b: string): number {
  const words = new Set(plain(b).split(' '))
  const own = plain(a).split(' ')
  return own.filter(word => words.has(word)).length / (own.length + words.size)
}

const isSame = (a: string, b: string): boolean => plain(a) === plain(b)

/** Without colours, and with a word for all that differs from run to run. */
const plain = (line: string): string =>
  varying.reduce((text, [pattern, word]) => text.replaceAll(pattern, word), line).trim()

const varying: readonly (readonly [RegExp, string])[] = [
  // biome-ignore lint/suspicious/noControlCharactersInRegex: colours begin with one
  [/\u001b\[[\d;]*m/g, ''],
  [/\d{4}-\d\d-\d\dT\d{6}Z-[0-9a-f]{4}/g, 'RUN'],
  [/\d{4}-\d\d-\d\dT[\d:.]+Z/g, 'TIME'],
  [/(\b(Mon|Tue|Wed|Thu|Fri|Sat|Sun) )?\b\d{4}-(\d\d(-\d\d)?|W\d\d)\b/g, 'DAY'],
  [/\b\d\d:\d\d(:\d\d)?\b/g, 'TIME'],
  [/\b0x[0-9a-f]+/g, 'ZXID'],
  [/\b[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}\b/g, 'UUID'],
  [/\b[0-9a-f]{32,}\b/g, 'DIGEST'],
  [/SHA256:[\w+/]{43}/g, 'FINGERPRINT'],
  [/\bssh-ed25519\s+[\w+/=]+/g, 'KEY'],
  [/\bage1\w{58}/g, 'KEY'],
  [/\bconfig-([\d.]+)-[0-9a-f]{8}/g, 'config-$1'],
  [/\bpositions \d+ to \d+/g, 'POSITIONS'],
  [/\b\d+(\.\d)?\s+(ms|s|min|h|d)\b(\s+\d+\s+(s|min|h)\b)?/g, 'DURATION'],
  [/\b[\d.]+\s+[KMG]?i?B\b/g, 'SIZE'],
  [/\b\d+% +SIZE/g, 'SHARE SIZE'],
  [/\bsnapshot\.[0-9a-f]+/g, 'SNAPSHOT'],
  [/^ *\d+ +SIZE/gm, 'N SIZE'],
  [/\b\d+ (znodes|transactions|sessions|ephemeral|compared|bytes)\b/g, 'N $1'],
  [/\s+/g, ' '],
]
