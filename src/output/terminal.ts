// Writes to the terminal, and makes control characters of others harmless.
import { randomInt } from 'node:crypto'

/**
 * Random parameters mark our own colours, so that no other text can be coloured, or hidden by a
 * colour.
 */
const ours = Array.from({ length: 4 }, () => randomInt(1000, 9999)).join(';')

const coloured = (on: number, off: number) => (text: string, colours: boolean) =>
  colours ? `\u001b[${on};${ours}m${text}\u001b[${off};${ours}m` : text

/** Only these colours survive `harmless`. */
export const paint = { bold: coloured(1, 22), green: coloured(32, 39), red: coloured(31, 39) } as const

/** Control characters and what is invisible or reverses text, maybe with a colour. */
const commands = /[\p{Cc}\p{Cf}\u2028\u2029](?:\[([\d;]*)m)?/gu

/** Escapes control characters as in JSON. Line breaks and tabs stay. */
export const escapeControls = (text: string): string =>
  text.replaceAll(commands, (found: string, colour: string | undefined) => {
    if (colour?.endsWith(`;${ours}`)) return `\u001b[${colour.slice(0, -ours.length - 1)}m`
    const rest = colour === undefined ? '' : `[${colour}m`
    const character = found.slice(0, found.length - rest.length)
    return `${character === '\n' || character === '\t' ? character : escaped(character)}${rest}`
  })

/** Characters beyond the first 65,536 have two units, as in JSON. */
const escaped = (character: string): string =>
  character
    .split('')
    .map(unit => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`)
    .join('')

/** Whether what was written to it can be taken back. */
export const canRedraw = (stream: { readonly isTTY?: boolean }): boolean =>
  stream.isTTY === true && process.env.TERM !== 'dumb'

let shownForNow: readonly string[] = []

/** Lines on stderr that the next ones replace, and that go before anything else is written. Only on a terminal. */
export function showForNow(lines: readonly string[]): void {
  const { stderr } = process
  if (!canRedraw(stderr)) return
  const next = lines.slice(0, (stderr.rows || 24) - 1).map(line =>
    escapeControls(line)
      .replaceAll(/[\n\t]/g, ' ')
      .slice(0, (stderr.columns || 80) - 1),
  )
  if (next.join('\n') === shownForNow.join('\n')) return
  // Line by line: tmux keeps a screen that is erased as a whole in its history.
  const above = '\u001b[A\u001b[K'.repeat(Math.max(0, shownForNow.length - 1))
  stderr.write(`\r\u001b[K${above}${next.join('\n')}`)
  shownForNow = next
}

function write(stream: NodeJS.WriteStream, text: string): void {
  showForNow([])
  stream.write(escapeControls(text))
}

export const toStdout = (text: string): void => write(process.stdout, text)

export const toStderr = (text: string): void => write(process.stderr, text)
