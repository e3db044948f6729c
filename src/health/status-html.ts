// Renders the page of `dcosctl status --html`.

import { type Html, html, htmlDefinitionList, htmlList, htmlPage, htmlTable } from '../cli/progress/html.ts'
import { describeLostReplicatedLogs } from '../cluster/discovery/lost-logs.ts'
import { formatScheduleStatus } from './backup-status.ts'
import { formatUtcMinute } from './causes/cause.ts'
import { formatCauseSentences } from './causes/format-causes.ts'
import type { ClusterStatus } from './cluster-status.ts'
import {
  formatAgentsSummary,
  formatAppsSummary,
  formatMasterQueryFailures,
  formatQueryResult,
  formatQuorumStatus,
} from './format-status.ts'
import { formatCellWithoutStaleValue as cell } from './status-page.ts'
import { formatStatusBackupSection, formatStoreStates } from './store-status.ts'

/** How often the HTML page reloads itself, so that a wall display shows the latest file that cron wrote. */
const reloadIntervalSeconds = 60

export function renderStatusHtml(status: ClusterStatus, now: Date): string {
  const { cluster, masters, lostLogs, causes, next } = status
  const rows = masters.map(({ name, address, version, zookeeper, mesos, marathon }) => [
    ...[name, address, cell(version), cell(zookeeper), cell(mesos), cell(marathon)],
  ])
  const troubles = [
    ...formatMasterQueryFailures(masters, now, causes),
    ...(lostLogs.length > 0 ? [describeLostReplicatedLogs(lostLogs)] : []),
  ]
  const wrong = formatCauseSentences(causes).map(says => html`<p class="bad"><b>${says}</b></p>`)
  const backups = formatStatusBackupSection(status, now)
  return htmlPage(
    `${cluster.name}: status`,
    html`<h1>DC/OS cluster ${cluster.name}</h1>
<p>As of <b>${formatUtcMinute(now.getTime())}</b> <span class="dim">(cluster id ${cluster.id})</span></p>
${causes.length > 0 ? html`<div class="box bad">${wrong}${next.length > 0 ? html`<p>Try this:</p>${htmlList(next.map(renderAdvice))}` : ''}</div>` : html`<div class="box good"><b class="good">Everything is healthy.</b></div>`}
<h2>Masters</h2>
${htmlTable(['master', 'address', 'DC/OS', 'ZooKeeper', 'Mesos', 'Marathon'], rows)}
${troubles.length > 0 ? html`<div class="box bad">${htmlList(troubles)}</div>` : ''}
<h2>Cluster</h2>
${htmlDefinitionList([
  ['Quorum', formatQuorumStatus(masters)],
  ['Agents', formatQueryResult(status.agents, formatAgentsSummary, now)],
  ['Apps', formatQueryResult(status.apps, formatAppsSummary, now)],
  ['Run', formatQueryResult(status.lock, lock => [lock ?? 'none'], now)],
  ['Backup', [...backups, ...formatStoreStates(status.stores, now)]],
  ['Nightly', formatQueryResult(status.nightly, formatScheduleStatus, now)],
])}`,
    reloadIntervalSeconds,
  )
}

/**
 * Renders a suggestion as HTML. Its command, which follows a colon and two spaces, is shown as code so that it is easy
 * to copy.
 */
function renderAdvice(advice: string): Html {
  const [what = '', command] = advice.split(/(?<=:) {2}/)
  return command === undefined ? html`${what}` : html`${what} <code>${command}</code>`
}
