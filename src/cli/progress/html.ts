// Builds HTML, and escapes all untrusted text in it. Pages are for others to read, so it loses its secrets too.
import { withoutCommandOutput } from '../../base/text/command-output.ts'
import { redactSecrets } from '../../base/text/redact-secrets.ts'
import { escapeControlCharacters } from '../../base/text/terminal.ts'

/** Markup that is already escaped. Only the `html` template tag creates it. */
class Html {
  readonly text: string
  constructor(escapedMarkup: string) {
    this.text = escapedMarkup
  }
}

export type { Html }

type Value = string | number | Html | readonly Html[]

const entities: Readonly<Record<string, string>> = {
  '&': '&amp;',
  '<': '&lt;',
  '>': '&gt;',
  '"': '&quot;',
  "'": '&#39;',
}

const toEscapedHtml = (value: Value): string => {
  if (value instanceof Html) return value.text
  if (typeof value === 'string' || typeof value === 'number')
    return escapeControlCharacters(redactSecrets(withoutCommandOutput(String(value)), []).text).replaceAll(
      /[&<>"']/g,
      character => entities[character] ?? character,
    )
  return value.map(({ text }) => text).join('\n')
}

/**
 * A template tag that escapes its values, also in quoted attributes. Never put a value in a tag name, a style or a URL.
 */
export const html = (literals: TemplateStringsArray, ...values: readonly Value[]): Html =>
  new Html(literals.map((templateLiteral, index) => templateLiteral + toEscapedHtml(values[index] ?? '')).join(''))

/** Removes secrets that no pattern finds, such as those of the cluster file. */
export const withoutSecrets = (page: string, secrets: readonly string[]): string =>
  secrets.reduce((text, secret) => text.replaceAll(toEscapedHtml(secret), '***'), page)

const style = `
:root { color-scheme: light dark; --back: #fff; --card: #f5f6f8; --text: #1c2128; --dim: #5b6470; --line: #d5d9df;
  --good: #1a7f37; --bad: #c62828; --work: #2f6fd0; --wait: #b97a00 }
@media (prefers-color-scheme: dark) { :root { --back: #14171b; --card: #1e2329; --text: #e4e7eb; --dim: #9aa4b0;
  --line: #353c45; --good: #56c271; --bad: #ff7b72; --work: #6ea8fe; --wait: #e0a93b } }
* { box-sizing: border-box }
body { margin: 0 auto; padding: 1.25rem; max-width: 75rem; background: var(--back); color: var(--text);
  font: 1rem/1.5 system-ui, sans-serif; overflow-wrap: break-word }
h1 { font-size: 1.5rem; margin: 0 0 .25rem } h2 { font-size: 1.1rem; margin: 2rem 0 .5rem } p { margin: .25rem 0 }
.dim { color: var(--dim) } .good { color: var(--good) } .bad { color: var(--bad) }
.box { background: var(--card); border-left: .25rem solid var(--line); border-radius: .25rem; padding: .75rem 1rem; margin: 1rem 0 }
.box.bad { color: inherit; border-color: var(--bad) } .box.good { color: inherit; border-color: var(--good) }
ul { margin: .25rem 0; padding-left: 1.25rem } code, pre { font: .875rem/1.5 ui-monospace, monospace }
td:nth-child(n + 2) { overflow-wrap: anywhere; min-width: 7em }
pre { overflow-x: auto; background: var(--card); border-radius: .25rem; padding: .75rem 1rem; overflow-wrap: normal }
table { border-collapse: collapse; width: 100% } th { color: var(--dim); font-weight: 500 }
th, td { min-width: 4.5rem; text-align: left; vertical-align: top; padding: .4rem .75rem .4rem 0; border-bottom: 1px solid var(--line) }
dl { display: grid; grid-template-columns: 7rem 1fr; gap: .4rem 1rem; margin: 1rem 0 } dt { color: var(--dim) } dd { margin: 0; min-width: 0 } dd p { margin: 0 }
summary { cursor: pointer }
.track { display: grid; grid-template-columns: 9rem 1fr; gap: 1rem; align-items: center; padding: .2rem 0 }
.bar { position: relative; height: 1.1rem; background: var(--card); border-radius: .25rem; overflow: hidden }
.bar i { position: absolute; top: 0; bottom: 0; min-width: 2px; background: var(--work) }
.bar i.waiting { background: var(--wait) } .bar i.failed { background: var(--bad) } .bar i.pause { background: var(--text) }
.key i { display: inline-block; width: .8rem; height: .8rem; margin: 0 .3rem 0 .8rem; vertical-align: -.1rem; background: var(--work) }
.key i.waiting { background: var(--wait) } .key i.failed { background: var(--bad) } .key i.pause { background: var(--text); width: 2px }
.key span { white-space: nowrap }
@media print { pre { white-space: pre-wrap; overflow-wrap: anywhere } .bar, i { print-color-adjust: exact } }
.ticks { display: flex; justify-content: space-between; font-size: .8rem }
@media (max-width: 40rem) {
  dl, .track { grid-template-columns: 1fr; gap: 0 } dd { margin-bottom: .5rem }
  thead { display: none } tr { display: block; padding: .5rem 0; border-bottom: 1px solid var(--line) }
  td { display: grid; grid-template-columns: 7rem minmax(0, 1fr); border: 0; padding: .1rem 0 }
  td::before { content: attr(data-name); color: var(--dim) }
}`

/** Returns a self-contained page. Its Content-Security-Policy blocks all loads and scripts, even injected ones. */
export const htmlPage = (pageTitle: string, bodyHtml: Html, reloadsAfterSeconds?: number): string =>
  html`<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'">
<meta name="viewport" content="width=device-width, initial-scale=1">${reloadsAfterSeconds ? html`\n<meta http-equiv="refresh" content="${reloadsAfterSeconds}">` : ''}
<title>${pageTitle}</title>
<style>${new Html(style)}
</style>
</head>
<body>
${bodyHtml}
</body>
</html>
`.text

/** Returns a table. On a narrow screen the cells are stacked, each beside its column name. */
export const htmlTable = (head: readonly string[], rows: readonly (readonly (string | Html)[])[]): Html => html`<table>
<thead><tr>${head.map(columnHeading => html`<th>${columnHeading}</th>`)}</tr></thead>
<tbody>
${rows.map(rowCells => html`<tr>${rowCells.map((cell, columnIndex) => html`<td data-name="${head[columnIndex] ?? ''}"><span>${cell}</span></td>`)}</tr>`)}
</tbody>
</table>`

export const htmlList = (items: readonly (string | Html)[]): Html =>
  html`<ul>${items.map(item => html`<li>${item}</li>`)}</ul>`

/** Returns a definition list with one paragraph for each text of a name. */
export const htmlDefinitionList = (facts: readonly (readonly [name: string, said: readonly string[]])[]): Html =>
  html`<dl>
${facts.map(([term, paragraphs]) => html`<dt>${term}</dt><dd>${paragraphs.map(text => html`<p>${text}</p>`)}</dd>`)}
</dl>`
