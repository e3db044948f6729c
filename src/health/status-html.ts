// Renders the page of `dcosctl status --html`.

import { type Html, html, htmlFacts, htmlList, htmlPage, htmlTable } from '../cli/progress/html.ts'
import { sayLostLogs } from '../cluster/discovery/lost-logs.ts'
import { sayNightly } from './backup-status.ts'
import { sayMoment } from './causes/cause.ts'
import { sayCauses } from './causes/say-causes.ts'
import type { ClusterStatus } from './cluster-status.ts'
import { cellNow as cell } from './status-page.ts'
import { masterTroubles, sayAgents, sayApps, sayOr, sayQuorum } from './status-words.ts'
import { formatBackupParagraph, sayStores } from './store-status.ts'

/** The page reloads itself, so that a wall display shows the latest file that cron wrote. */
const reloadsAfterSeconds = 60

export function statusHtml(status: ClusterStatus, now: Date): string {
  const { cluster, masters, lostLogs, causes, next } = status
  const rows = masters.map(({ name, address, version, zookeeper, mesos, marathon }) => [
    ...[name, address, cell(version), cell(zookeeper), cell(mesos), cell(marathon)],
  ])
  const troubles = [...masterTroubles(masters, now, causes), ...(lostLogs.length > 0 ? [sayLostLogs(lostLogs)] : [])]
  const wrong = sayCauses(causes).map(says => html`<p class="bad"><b>${says}</b></p>`)
  const backups = formatBackupParagraph(status, now)
  return htmlPage(
    `${cluster.name}: status`,
    html`<h1>DC/OS cluster ${cluster.name}</h1>
<p>As of <b>${sayMoment(now.getTime())}</b> <span class="dim">(cluster id ${cluster.id})</span></p>
${causes.length > 0 ? html`<div class="box bad">${wrong}${next.length > 0 ? html`<p>Try this:</p>${htmlList(next.map(sayAdvice))}` : ''}</div>` : html`<div class="box good"><b class="good">Everything is healthy.</b></div>`}
<h2>Masters</h2>
${htmlTable(['master', 'address', 'DC/OS', 'ZooKeeper', 'Mesos', 'Marathon'], rows)}
${troubles.length > 0 ? html`<div class="box bad">${htmlList(troubles)}</div>` : ''}
<h2>Cluster</h2>
${htmlFacts([
  ['Quorum', sayQuorum(masters)],
  ['Agents', sayOr(status.agents, sayAgents, now)],
  ['Apps', sayOr(status.apps, sayApps, now)],
  ['Run', sayOr(status.lock, lock => [lock ?? 'none'], now)],
  ['Backup', [...backups, ...sayStores(status.stores, now)]],
  ['Nightly', sayOr(status.nightly, sayNightly, now)],
])}`,
    reloadsAfterSeconds,
  )
}

/** Renders the command after the colon and two spaces as code, so that it is easy to copy. */
function sayAdvice(advice: string): Html {
  const [what = '', command] = advice.split(/(?<=:) {2}/)
  return command === undefined ? html`${what}` : html`${what} <code>${command}</code>`
}
