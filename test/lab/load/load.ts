// A client that keeps an ensemble busy, and knows what its tree must be at every zxid.
import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { shellQuote } from '../../../src/base/text/shell-quote.ts'
import { until } from '../deadline.ts'
import type { Ensemble } from '../ensemble/ensemble.ts'
import { asRoot } from '../ensemble/install.ts'
import { type Change, type Transaction, type Tree, top, treeAt } from './record.ts'
import type { Workload } from './writer.ts'

const unit = 'lab-load'
const recordFile = '/var/lib/lab/load.jsonl'

/** A server knows TTL znodes only with this line in zoo.cfg. */
export const withTtl = 'extendedTypesEnabled=true'

export interface Load {
  /** What was acknowledged so far, oldest first. */
  record(): readonly Transaction[]
  /** Ends once so many more transactions are acknowledged. */
  untilMore(count: number): Promise<void>
  /** Waits until the record has reached that zxid, unless the load was stopped. */
  treeAt(zxid: number): Promise<Tree>
  /** Ends its session. Throws if a write had failed. */
  stop(): Promise<void>
}

function clientOn({ lab, layout, names }: Ensemble, name = names[0] ?? '') {
  const host = lab.node(name)
  return { host, program: `/opt/lab/bin/node /opt/lab/repo/test/lab/load/main.ts ${host.address} ${layout.clientPort}` }
}

interface LoadOptions extends Partial<Pick<Workload, 'ballast' | 'pauseMs'>> {
  /** It starts again when its connection is lost. Its record then lacks the writes that got no answer. */
  readonly outlastsElections?: boolean
}

/** On the first member, once for each ensemble. Ends when the tree has znodes of every kind. */
export async function startLoad(
  ensemble: Ensemble,
  { ballast = 0, pauseMs = 20, outlastsElections = false }: LoadOptions = {},
): Promise<Load> {
  const { host, program } = clientOn(ensemble)
  const workload: Workload = { record: recordFile, ballast, pauseMs, kinds: kindsOf(ensemble) }
  const restarts = outlastsElections ? '-p Restart=on-failure -p StartLimitIntervalSec=0 ' : ''
  await asRoot(
    host,
    `systemd-run --quiet --unit=${unit} ${restarts}${program} load ${shellQuote(JSON.stringify(workload))}`,
  )
  const file = join(host.disk, recordFile)
  const lines = () => (existsSync(file) ? readFileSync(file, 'utf8').split('\n').slice(0, -1) : [])
  const record = () => lines().map((line): Transaction => JSON.parse(line))
  const expectRunning = () => asRoot(host, `systemctl is-active ${unit} || { journalctl -u ${unit} -n 20 >&2; false; }`)
  const waitFor = (what: string, isDone: () => boolean) =>
    until(what, 120, async () => isDone() || void (outlastsElections || (await expectRunning())), 300)
  let stopped = false
  const load: Load = {
    record,
    async untilMore(count) {
      const wanted = lines().length + count
      await waitFor(`${count} more transactions`, () => lines().length >= wanted)
    },
    async treeAt(zxid) {
      await waitFor(`the load reaches zxid ${zxid}`, () => stopped || record().some(each => each.zxid >= zxid))
      return treeAt(record(), zxid)
    },
    async stop() {
      await expectRunning()
      await asRoot(host, `systemctl stop ${unit}`)
      stopped = true
    },
  }
  await load.untilMore(ballast + 150)
  return load
}

function kindsOf({ layout }: Ensemble): Workload['kinds'] {
  if (layout.version === '3.4.14') return []
  return layout.settings.includes(withTtl) ? ['container', 'ttl'] : ['container']
}

/** A top-level znode and all below it, as a member serves them. Nobody may write meanwhile. */
export async function servedTree(ensemble: Ensemble, member?: string, path = top): Promise<Tree> {
  const { host, program } = clientOn(ensemble, member)
  return new Map(JSON.parse(await asRoot(host, `${program} read ${path}`)))
}

/** The paths directly below a znode, as a member serves them. */
export async function servedChildren(ensemble: Ensemble, member: string, path: string): Promise<readonly string[]> {
  const { host, program } = clientOn(ensemble, member)
  return JSON.parse(await asRoot(host, `${program} list ${path}`))
}

/** One transaction, which is in no record. */
export async function writeTo(ensemble: Ensemble, ...changes: readonly Change[]): Promise<Transaction> {
  const { host, program } = clientOn(ensemble)
  return JSON.parse(await asRoot(host, `${program} write ${shellQuote(JSON.stringify(changes))}`))
}
