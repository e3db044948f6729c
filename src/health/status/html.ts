// Renders the page of `dcosctl status --html`.

import { formatUtcMinute } from '../../base/text/format.ts'
import type { Suggestion } from '../../base/text/suggestion.ts'
import { type Html, html, htmlDefinitionList, htmlList, htmlPage, htmlTable } from '../../cli/progress/html.ts'
import { formatCauseSentences, listClues } from '../causes/format-causes.ts'
import type { StatusLayout } from './layout.ts'

/** How often the HTML page reloads itself, so that a wall display shows the latest file that cron wrote. */
const reloadIntervalSeconds = 60

export function renderStatusHtml(statusLayout: StatusLayout, now: Date): string {
  const { cluster: clusterIdentity, title, table, queryFailures, sections, causes, next } = statusLayout
  const problemsHtml = [
    ...formatCauseSentences(causes).map(causeSentence => html`<p class="bad"><b>${causeSentence}</b></p>`),
    ...listClues(causes).map(([clueHeading, clueLines]) => html`<p>${clueHeading}</p>${htmlList(clueLines)}`),
    ...(next.length > 0 ? [html`<p>Try this:</p>${htmlList(next.map(renderSuggestion))}`] : []),
  ]
  return htmlPage(
    `${clusterIdentity.name}: status`,
    html`<h1>${title}</h1>
<p>As of <b>${formatUtcMinute(now.getTime())}</b> <span class="dim">(cluster id ${clusterIdentity.id})</span></p>
${problemsHtml.length > 0 ? html`<div class="box bad">${problemsHtml}</div>` : html`<div class="box good"><b class="good">Everything is healthy.</b></div>`}
<h2>${table.title}</h2>
${htmlTable(table.head, table.rows)}
${queryFailures.length > 0 ? html`<div class="box bad">${htmlList(queryFailures)}</div>` : ''}
<h2>Cluster</h2>
${htmlDefinitionList(sections.filter(([, sectionParagraphs]) => sectionParagraphs.length > 0))}`,
    reloadIntervalSeconds,
  )
}

/** Renders a suggestion as HTML. Its command is shown as code so that it is easy to copy. */
const renderSuggestion = (suggestion: Suggestion): Html =>
  typeof suggestion === 'string'
    ? html`${suggestion}`
    : html`${suggestion.text} <code>${String(suggestion.command)}</code>`
