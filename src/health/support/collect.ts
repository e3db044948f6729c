// Collects the files of a support archive, read-only. Each is collected separately, so a dead node hides no other.

import { readFile } from 'node:fs/promises'
import { release, type } from 'node:os'
import { because, Failed } from '../../base/errors.ts'
import { readDebugLog } from '../../base/files/debug-log-file.ts'
import { dcosctlVersion } from '../../base/version.ts'
import { marathonInfo } from '../../clients/marathon/marathon.ts'
import { masterVersion } from '../../clients/mesos/master.ts'
import { masterMetrics } from '../../clients/mesos/master-metrics.ts'
import { failureOf } from '../../clients/ssh/errors.ts'
import type { Counters } from '../../clients/zookeeper/session/four-letter.ts'
import { masterNames, serviceOn, type World } from '../../cluster/context/world.ts'
import { checkRunnerScript } from '../../cluster/dcos/check-runner.ts'
import { clusterStatus } from '../../cluster/dcos/exhibitor.ts'
import { unitPrefix, units } from '../../cluster/dcos/units.ts'
import { serverCounters } from '../../cluster/discovery/zookeeper-server.ts'
import { journalPath } from '../../engine/journal-file.ts'
import { listRuns, runsFolder } from '../../engine/runs.ts'
import type { NodeName } from '../../plan/types.ts'
import { runHealthChecks, selectChecks } from '../check.ts'
import { checkTable } from '../report.ts'
import { statusOfCluster } from '../status.ts'
import { statusPage } from '../status-page.ts'
import { type Cleaned, withoutSecrets } from './without-secrets.ts'

export interface SupportFile extends Cleaned {
  readonly name: string
  /** The reason why the file could not be collected. */
  readonly trouble?: string
}

/** The time range of the logs to collect. */
export interface Period {
  readonly since: Date
  readonly until: Date
}

interface Source {
  readonly name: string
  read(): Promise<string>
}

export async function collectSupport(
  world: World,
  period: Period,
  secrets: readonly string[],
): Promise<readonly SupportFile[]> {
  const sources = [...ofCluster(world), ...(await ofRun(world)), ...masterNames(world).flatMap(ofMaster(world, period))]
  return Promise.all(
    sources.map(async ({ name, read }): Promise<SupportFile> => {
      try {
        return { name, ...withoutSecrets(await read(), secrets) }
      } catch (error) {
        const trouble = because(error)
        return { name, trouble, ...withoutSecrets(`Not available: ${trouble}\n`, secrets) }
      }
    }),
  )
}

/** Formats counters the way `mntr` prints them. */
const lines = (counters: Counters): string => [...counters].map(([name, value]) => `${name}\t${value}\n`).join('')
const json = (value: unknown): string => `${JSON.stringify(value, null, 2)}\n`

function ofCluster(world: World): readonly Source[] {
  const { notify: _, ...file } = world.file
  return [
    { name: 'versions.txt', read: () => versions(world) },
    { name: 'status.txt', read: async () => `${statusPage(await statusOfCluster(world), new Date())}\n` },
    {
      name: 'checks.txt',
      async read() {
        const checks = await runHealthChecks(world, selectChecks(undefined, true))
        return `${checkTable(checks, false)}\n`
      },
    },
    // `notify` was left out above, because notification URLs are secrets too.
    { name: 'cluster-file.json', read: async () => json(file) },
  ]
}

async function versions(world: World): Promise<string> {
  const ask = async (name: string, question: Promise<string | undefined>): Promise<string> =>
    `${name}: ${await question.catch(because)}`
  const masters = masterNames(world).flatMap(node => [
    ask(`Mesos on ${node}`, masterVersion(serviceOn(world, node, 'mesos'))),
    ask(
      `Marathon on ${node}`,
      marathonInfo(serviceOn(world, node, 'marathon')).then(info => info.version),
    ),
  ])
  const here = [`dcosctl: ${dcosctlVersion}`, `Node.js: ${process.version}`, `control host: ${type()} ${release()}`]
  return `${[...here, ...(await Promise.all(masters))].join('\n')}\n`
}

/**
 * Returns the raw journal (it may be damaged) and debug log of the latest upgrade or restore, and the debug log of the
 * latest run.
 */
async function ofRun({ file }: World): Promise<readonly Source[]> {
  const runs = await listRuns(runsFolder(process.env, file.cluster.name))
  const latest = runs.findLast(run => 'unreadable' in run || ('state' in run && run.state.plan.onFailure === 'pause'))
  const journal = latest && { name: `${latest.run}.jsonl`, read: () => readFile(journalPath(latest.folder), 'utf8') }
  const logs = runs
    .filter(run => run === latest || run === runs.at(-1))
    .map(({ run, folder }) => ({ name: `${run}.log`, read: () => readDebugLog(folder) }))
  return journal ? [journal, ...logs] : logs
}

/** Only this many bytes from the end of each log are kept. */
const longestLog = 2 * 1024 * 1024

const logScript = `journalctl "$1" "$2" --since "@$3" --until "@$4" -o short-iso --no-pager 2>&1 | tail -c ${longestLog}`
const hostScript = `uptime; free -m; df -h; systemctl --no-pager --all list-units '${unitPrefix}*'`

const ofMaster =
  (world: World, { since, until }: Period) =>
  (node: NodeName): readonly Source[] => {
    const run = async (script: string, ...args: readonly string[]): Promise<string> => {
      const host = await world.hosts.host(node)
      const { stdout, ...ended } = await host.run(script, {
        purpose: 'collecting for support',
        as: 'root',
        args,
        timeoutMs: 60_000,
      })
      if (ended.exit !== 0 && stdout === '') throw new Failed(failureOf(ended))
      return stdout
    }
    const times = [since, until].map(time => String(Math.floor(time.getTime() / 1000)))
    const logs = [units.zookeeper, units.mesosMaster, units.marathon, units.metronome].map(unit => ({
      name: `${node}/${unit}.log`,
      read: () => run(logScript, '-u', unit, ...times),
    }))
    return [
      { name: `${node}/host.txt`, read: () => run(hostScript) },
      { name: `${node}/checks.txt`, read: () => run(checkRunnerScript) },
      {
        name: `${node}/exhibitor.json`,
        read: async () => json(await clusterStatus(serviceOn(world, node, 'exhibitor'))),
      },
      { name: `${node}/zookeeper.txt`, read: async () => lines(await serverCounters(world, node)) },
      { name: `${node}/mesos.json`, read: async () => json(await masterMetrics(serviceOn(world, node, 'mesos'))) },
      ...logs,
      { name: `${node}/kernel.log`, read: () => run(logScript, '-k', '--quiet', ...times) },
    ]
  }
