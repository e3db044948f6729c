// Draws recorded terminal sessions as an SVG. Every run of characters gets its exact width, whatever font is there.
import type { Page } from './pages.ts'

/** The sessions that the README's picture shows, with colours as a terminal gets them. */
export const recording = 'test/repo/manual/session.md'

const columns = 80
const [cell, line, size, margin] = [8.4, 19, 14, 20]
const bar = 30
const colours: Readonly<Record<string, string>> = { 31: '#ff7b72', 32: '#56d364', 33: '#e3b341', 36: '#76e3ea' }
const [background, foreground, faint] = ['#161b22', '#e6edf3', '#8b949e']

interface Style {
  readonly colour: string
  readonly weight: 'bold' | 'normal'
}
const usual: Style = { colour: foreground, weight: 'normal' }

/** @param title plain words, read aloud where pictures are not seen */
export function picture({ text }: Page, title: string): string {
  const shown = text.trim().replaceAll('```\n```console', '').split('\n').slice(1, -1)
  const [width, height] = [columns * cell + 2 * margin, shown.length * line + bar + margin]
  const buttons = ['#ff5f57', '#febc2e', '#28c840'].map(
    (fill, index) => `<circle cx="${margin + index * 18}" cy="${bar / 2 + 3}" r="5.5" fill="${fill}"/>`,
  )
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 ${width} ${height}" width="${width}" height="${height}" role="img">`,
    `<title>${title}</title>`,
    `<rect x="0.5" y="0.5" width="${width - 1}" height="${height - 1}" rx="9" fill="${background}" stroke="#484f58"/>`,
    ...buttons,
    `<g font-family="ui-monospace,SFMono-Regular,Menlo,Consolas,'DejaVu Sans Mono','Liberation Mono',monospace" font-size="${size}">`,
    ...shown.flatMap((each, index) => drawn(each, bar + line * (index + 1))),
    '</g>',
    '</svg>',
    '',
  ].join('\n')
}

function drawn(text: string, y: number): readonly string[] {
  let column = 0
  return runsOf(text).flatMap(([words, { colour, weight }]) => {
    const x = margin + (column + words.length - words.trimStart().length) * cell
    column += words.length
    const visible = words.trim()
    if (visible === '') return []
    const bold = weight === 'bold' ? ' font-weight="bold"' : ''
    const exact = `x="${round(x)}" y="${y}" textLength="${round(visible.length * cell)}" lengthAdjust="spacingAndGlyphs"`
    return `<text ${exact} fill="${colour}"${bold}>${escaped(visible)}</text>`
  })
}

/** Text of one style each. What was typed is bold. */
function runsOf(text: string): readonly (readonly [string, Style])[] {
  if (text.startsWith('$ '))
    return [
      ['$', { ...usual, colour: faint }],
      [text.slice(1), { ...usual, weight: 'bold' }],
    ]
  if (text === '…') return [[text, { ...usual, colour: faint }]]
  let style = usual
  const [plain = '', ...styled] = text.split('\u001b[')
  return [
    [plain, usual],
    ...styled.map((run): readonly [string, Style] => {
      const end = run.indexOf('m')
      style = run.slice(0, end).split(';').reduce(after, style)
      return [run.slice(end + 1), style]
    }),
  ]
}

/** @throws Error for a code that dcosctl did not use before */
function after(style: Style, code: string): Style {
  if (code === '' || code === '0') return usual
  if (code === '1') return { ...style, weight: 'bold' }
  if (code === '2') return { ...style, colour: faint }
  if (code === '39') return { ...style, colour: foreground }
  if (code === '49') return style
  const colour = colours[code]
  if (colour === undefined) throw new Error(`no colour is known for the code ${code}`)
  return { ...style, colour }
}

const round = (value: number): number => Math.round(value * 10) / 10
/** SVG joins spaces, except those that don't break. */
const escaped = (text: string): string =>
  text.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;').replaceAll(' ', '\u00a0')
