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

let shownForNow = { text: '', rows: 0 }

/**
 * Lines on stderr that the next ones replace, and that go before anything else is written. Only on a terminal, and as
 * many as fit. None is cut: half a command must not be copied.
 */
export function showForNow(lines: readonly string[]): void {
  const { stderr } = process
  if (!canRedraw(stderr)) return
  const fitting: string[] = []
  let rows = 0
  for (const line of lines.map(each => escapeControls(each).replaceAll(/[\n\t]/g, ' '))) {
    const needs = Math.max(1, Math.ceil(line.length / (stderr.columns || 80)))
    if (rows + needs >= (stderr.rows || 24)) break
    fitting.push(line)
    rows += needs
  }
  const text = fitting.join('\n')
  if (text === shownForNow.text) return
  // Line by line: tmux keeps a screen that is erased as a whole in its history.
  stderr.write(`\r\u001b[K${'\u001b[A\u001b[K'.repeat(Math.max(0, shownForNow.rows - 1))}${text}`)
  shownForNow = { text, rows }
}

export function toStdout(text: string): void {
  showForNow([])
  process.stdout.write(escapeControls(text))
}

export function toStderr(text: string): void {
  showForNow([])
  process.stderr.write(escapeControls(text))
}
