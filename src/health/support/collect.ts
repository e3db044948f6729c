// Collects the files of a support archive, read-only. Each is collected separately, so a dead node hides no other.

import { readFile } from 'node:fs/promises'
import { release, type } from 'node:os'
import { errorMessage, OperationError } from '../../base/errors.ts'
import { readDebugLog } from '../../base/files/debug-log-file.ts'
import { withoutCommandOutputInJson } from '../../base/text/command-output.ts'
import { cutDefinitions } from '../../base/text/cut-definitions.ts'
import { type RedactedText, redactSecrets } from '../../base/text/redact-secrets.ts'
import { dcosctlVersion } from '../../base/version.ts'
import { fetchMarathonInfo } from '../../clients/marathon/marathon.ts'
import { fetchMesosVersion } from '../../clients/mesos/master.ts'
import { fetchMasterMetrics } from '../../clients/mesos/master-metrics.ts'
import { formatScriptFailureReason } from '../../clients/ssh/errors.ts'
import type { MntrCounters } from '../../clients/zookeeper/session/four-letter.ts'
import {
  type ClusterContext,
  createNodeServiceHttpClient,
  listMasterNames,
} from '../../cluster/context/cluster-context.ts'
import { runDcosChecksScript } from '../../cluster/dcos/check-runner.ts'
import { fetchExhibitorStatus } from '../../cluster/dcos/exhibitor.ts'
import { dcosUnitPrefix, dcosUnits } from '../../cluster/dcos/units.ts'
import { fetchZookeeperMntrCounters } from '../../cluster/discovery/zookeeper/zookeeper-server.ts'
import { getJournalPath } from '../../engine/journal-file.ts'
import { findLatestRun, getRunsFolder } from '../../engine/runs.ts'
import type { NodeName } from '../../plan/types.ts'
import { formatCheckTable } from '../checklist/format-results.ts'
import { runHealthChecks, selectHealthChecks } from '../checklist/select-checks.ts'
import { getClusterStatus } from '../status/dcos-status.ts'
import { formatStatusPage } from '../status/page.ts'

export interface SupportFile extends RedactedText {
  readonly name: string
  /** The reason why the file could not be collected. */
  readonly collectionError?: string
}

/** The time range of the logs to collect. */
export interface LogPeriod {
  readonly since: Date
  readonly until: Date
}

interface Source {
  readonly name: string
  read(): Promise<string>
}

export async function collectSupportFiles(
  ctx: ClusterContext,
  logPeriod: LogPeriod,
  secretsToRedact: readonly string[],
): Promise<readonly SupportFile[]> {
  const supportFileSources = [
    ...clusterSources(ctx),
    ...(await runSources(ctx)),
    ...listMasterNames(ctx).flatMap(masterSources(ctx, logPeriod)),
  ]
  return Promise.all(
    supportFileSources.map(async ({ name, read }): Promise<SupportFile> => {
      try {
        return { name, ...redactSecrets(await read(), secretsToRedact) }
      } catch (error) {
        const errorText = errorMessage(error)
        return { name, collectionError: errorText, ...redactSecrets(`Not available: ${errorText}\n`, secretsToRedact) }
      }
    }),
  )
}

/** Formats counters the way `mntr` prints them. */
const formatCounters = (mntrCounters: MntrCounters): string =>
  [...mntrCounters].map(([counterName, counterValue]) => `${counterName}\t${counterValue}\n`).join('')
const formatJson = (value: unknown): string => `${JSON.stringify(value, null, 2)}\n`

function clusterSources(ctx: ClusterContext): readonly Source[] {
  const { notify: _, hooks: _hooks, ...shareableConfig } = ctx.file
  return [
    { name: 'versions.txt', read: () => describeVersions(ctx) },
    { name: 'status.txt', read: async () => `${formatStatusPage(await getClusterStatus(ctx), new Date())}\n` },
    {
      name: 'checks.txt',
      async read() {
        const checkResults = await runHealthChecks(ctx, selectHealthChecks(undefined, true))
        return `${formatCheckTable(checkResults, false)}\n`
      },
    },
    // Include the cluster file without its `notify` section, because notification URLs are secrets too.
    { name: 'cluster-file.json', read: async () => formatJson(shareableConfig) },
  ]
}

async function describeVersions(ctx: ClusterContext): Promise<string> {
  const formatVersionLine = async (serviceLabel: string, askedVersion: Promise<string | undefined>): Promise<string> =>
    `${serviceLabel}: ${await askedVersion.catch(errorMessage)}`
  const versionLinePromises = listMasterNames(ctx).flatMap(node => [
    formatVersionLine(`Mesos on ${node}`, fetchMesosVersion(createNodeServiceHttpClient(ctx, node, 'mesos'))),
    formatVersionLine(
      `Marathon on ${node}`,
      fetchMarathonInfo(createNodeServiceHttpClient(ctx, node, 'marathon')).then(marathonInfo => marathonInfo.version),
    ),
  ])
  const localVersionLines = [
    `dcosctl: ${dcosctlVersion}`,
    `Node.js: ${process.version}`,
    `control host: ${type()} ${release()}`,
  ]
  return `${[...localVersionLines, ...(await Promise.all(versionLinePromises))].join('\n')}\n`
}

/**
 * Returns the raw journal (it may be damaged) and debug log of the latest upgrade or restore, and the debug log of the
 * latest run.
 */
async function runSources({ file: clusterFile }: ClusterContext): Promise<readonly Source[]> {
  const runsFolder = getRunsFolder(process.env, clusterFile.cluster.name)
  const newest = await findLatestRun(runsFolder, () => true)
  const latest = await findLatestRun(
    runsFolder,
    run => 'readError' in run || ('state' in run && run.state.plan.onFailure === 'pause'),
  )
  const journal = latest && {
    name: `${latest.run}.jsonl`,
    read: async () => withoutCommandOutputInJson(await readFile(getJournalPath(latest.folder), 'utf8')),
  }
  const debugLogSources = [latest, newest?.run === latest?.run ? undefined : newest]
    .filter(listedRun => listedRun !== undefined)
    .map(({ run, folder }) => ({ name: `${run}.log`, read: () => readDebugLog(folder) }))
  return journal ? [journal, ...debugLogSources] : debugLogSources
}

/** Only this many bytes from the end of each log are kept. */
const maxLogBytes = 2 * 1024 * 1024

const logScript = `journalctl "$1" "$2" --since "@$3" --until "@$4" -o short-iso --no-pager 2>&1 | tail -c ${maxLogBytes}`
const hostScript = `uptime; free -m; df -h; systemctl --no-pager --all list-units '${dcosUnitPrefix}*'`

const masterSources =
  (ctx: ClusterContext, { since, until }: LogPeriod) =>
  (node: NodeName): readonly Source[] => {
    const runRootScript = async (script: string, ...scriptArgs: readonly string[]): Promise<string> => {
      const masterHost = await ctx.hosts.host(node)
      const { stdout, ...scriptOutcome } = await masterHost.run(script, {
        purpose: 'collecting for support',
        runAs: 'root',
        args: scriptArgs,
        timeoutMs: 60_000,
      })
      if (scriptOutcome.exit !== 0 && stdout === '') throw new OperationError(formatScriptFailureReason(scriptOutcome))
      return stdout
    }
    const sinceAndUntilArgs = [since, until].map(periodBound => String(Math.floor(periodBound.getTime() / 1000)))
    const logs = [dcosUnits.zookeeper, dcosUnits.mesosMaster, dcosUnits.marathon, dcosUnits.metronome].map(unit => ({
      name: `${node}/${unit}.log`,
      async read() {
        const log = await runRootScript(logScript, '-u', unit, ...sinceAndUntilArgs)
        const hasDefinitions = unit === dcosUnits.marathon || unit === dcosUnits.metronome
        const beginsAtOnce = Date.parse(/^\d{4}-\S+/m.exec(log)?.[0] ?? '') <= since.getTime()
        const beginsInRecord = beginsAtOnce || Buffer.byteLength(log) >= maxLogBytes
        return cutDefinitions(log, hasDefinitions ? { beginsInRecord } : undefined)
      },
    }))
    return [
      { name: `${node}/host.txt`, read: () => runRootScript(hostScript) },
      { name: `${node}/checks.txt`, read: () => runRootScript(runDcosChecksScript) },
      {
        name: `${node}/exhibitor.json`,
        read: async () => formatJson(await fetchExhibitorStatus(createNodeServiceHttpClient(ctx, node, 'exhibitor'))),
      },
      { name: `${node}/zookeeper.txt`, read: async () => formatCounters(await fetchZookeeperMntrCounters(ctx, node)) },
      {
        name: `${node}/mesos.json`,
        read: async () => formatJson(await fetchMasterMetrics(createNodeServiceHttpClient(ctx, node, 'mesos'))),
      },
      ...logs,
      { name: `${node}/kernel.log`, read: () => runRootScript(logScript, '-k', '--quiet', ...sinceAndUntilArgs) },
    ]
  }
