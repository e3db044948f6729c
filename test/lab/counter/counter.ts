// A client that counts through restarts of an ensemble, and a watcher of its members.
import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { shellQuote } from '../../../src/base/text/shell-quote.ts'
import { until } from '../deadline.ts'
import type { Ensemble } from '../ensemble/ensemble.ts'
import { asRoot } from '../ensemble/install.ts'
import { servedChildren } from '../load/load.ts'
import { counterPath, type Summary, summarize, type TimedEvent } from './events.ts'
import type { CounterSettings } from './main.ts'

export interface CounterReport extends Summary {
  /** Acknowledged writes that a member does not serve, such as `zk2 lacks /counter/17`. */
  readonly lost: readonly string[]
}

export interface Counter {
  events(): readonly TimedEvent[]
  /** Waits until writes are acknowledged and these members serve. Covers the time since the last report. */
  report(serving?: readonly string[]): Promise<CounterReport>
  stop(): Promise<void>
}

/** Runs on `hostName`, which must keep its power. Ends once it counts. */
export async function startCounter(
  ensemble: Ensemble,
  hostName = ensemble.names[0] ?? '',
  firstMembers = ensemble.names,
): Promise<Counter> {
  const host = ensemble.lab.node(hostName)
  const unit = `lab-counter-${Date.now()}`
  const settings: CounterSettings = {
    recordFile: `/var/lib/lab/${unit}.jsonl`,
    port: ensemble.layout.clientPort,
    members: ensemble.hosts.map(({ name, address }) => ({ name, address })),
  }
  const program = '/opt/lab/bin/node /opt/lab/repo/test/lab/counter/main.ts'
  await asRoot(host, `systemd-run --quiet --unit=${unit} ${program} ${shellQuote(JSON.stringify(settings))}`)
  const file = join(host.disk, settings.recordFile)
  const events = (): readonly TimedEvent[] =>
    (existsSync(file) ? readFileSync(file, 'utf8').split('\n').slice(0, -1) : []).map(line => JSON.parse(line))

  async function untilCounting(serving: readonly string[]): Promise<readonly TimedEvent[]> {
    const before = events().length
    const look = async () => {
      const seen = events()
      if (summarize(seen, before).acknowledged >= 10 && serving.every(name => isServing(seen, name))) return seen
      await asRoot(host, `systemctl is-active ${unit} || { journalctl -u ${unit} -n 20 >&2; false; }`)
      return undefined
    }
    return await until(`the counter writes, and ${serving.join(', ')} serve`, 90, look, 600)
  }

  let reported = (await untilCounting(firstMembers)).length
  return {
    events,
    async report(serving = ensemble.names) {
      const seen = await untilCounting(serving)
      const summary = summarize(seen, reported)
      reported = seen.length
      const written = seen.flatMap(event => (event.type === 'acknowledged' ? `${counterPath}/${event.number}` : []))
      const lost = serving.map(async name => {
        const served = new Set(await servedChildren(ensemble, name, counterPath))
        return written.filter(path => !served.has(path)).map(path => `${name} lacks ${path}`)
      })
      return { ...summary, lost: (await Promise.all(lost)).flat() }
    },
    stop: async () => void (await asRoot(host, `systemctl stop ${unit}`)),
  }
}

function isServing(events: readonly TimedEvent[], name: string): boolean {
  const last = events.findLast(event => event.type === 'member' && event.name === name)
  return last?.type === 'member' && last.version !== undefined
}
