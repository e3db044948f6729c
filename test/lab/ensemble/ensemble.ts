// A real ZooKeeper ensemble on plain hosts of a lab.

import { z } from 'zod'
import { shellQuote } from '../../../src/base/text/shell-quote.ts'
import { isInContainer, runtimeOf } from '../containers/members.ts'
import { until } from '../deadline.ts'
import { fourLetterScript } from '../four-letters.ts'
import type { Lab, LabHost } from '../lab.ts'
import { asRoot, installServer } from './install.ts'
import { home, javaOptionsOf, type Layout, type LayoutOptions, layoutSchema, mainClass } from './layout.ts'

const serveSeconds = 90

/** Installs and starts it, and ends once every member serves. `exceptions` are the options in which single members differ. */
export async function startEnsemble(
  lab: Lab,
  names: readonly string[],
  options: LayoutOptions = {},
  exceptions: Readonly<Record<string, LayoutOptions>> = {},
): Promise<Ensemble> {
  const layouts = new Map(Object.entries(exceptions).map(([name, own]) => [name, parseLayout({ ...options, ...own })]))
  const ensemble = new Ensemble(lab, names, parseLayout(options), layouts)
  const { hosts } = ensemble
  // Light nodes share one network.
  const own = ({ address }: LabHost) =>
    lab.description.light ? [`clientPortAddress=${address}`, 'admin.enableServer=false'] : []
  await Promise.all(
    hosts.map(host => {
      const layout = ensemble.layoutOf(host.name)
      return installServer({ ...layout, settings: [...own(host), ...layout.settings] }, host, hosts)
    }),
  )
  await ensemble.start()
  await ensemble.untilServing()
  return ensemble
}

export function parseLayout(options: unknown): Layout {
  const { data, error } = layoutSchema.safeParse(options)
  if (error) throw new Error(z.prettifyError(error))
  return data
}

export class Ensemble {
  readonly lab: Lab
  readonly names: readonly string[]
  readonly hosts: readonly LabHost[]
  readonly layout: Layout
  readonly #exceptions: ReadonlyMap<string, Layout>

  constructor(lab: Lab, names: readonly string[], layout: Layout, exceptions: ReadonlyMap<string, Layout> = new Map()) {
    this.lab = lab
    this.names = names
    this.hosts = names.map(name => lab.node(name))
    this.layout = layout
    this.#exceptions = exceptions
  }

  layoutOf(name: string): Layout {
    return this.#exceptions.get(name) ?? this.layout
  }

  async start(names = this.names): Promise<void> {
    await Promise.all(names.map(name => this.#type(name, commandsOf(this.layoutOf(name)).start)))
  }

  async stop(names = this.names): Promise<void> {
    await Promise.all(names.map(name => this.#type(name, commandsOf(this.layoutOf(name)).stop)))
  }

  /** `leader`, `follower`, `observer` or `standalone`; undefined while it does not serve. */
  async modeOf(name: string): Promise<string | undefined> {
    const host = this.lab.node(name)
    const ask = fourLetterScript(host.address, this.layout.clientPort, 'srvr')
    return /^Mode: (\w+)$/m.exec(await asRoot(host, `timeout 5 bash -c '${ask}' || true`))?.[1]
  }

  async untilServing(names = this.names): Promise<void> {
    for (const name of names) await until(`ZooKeeper serves on ${name}`, serveSeconds, () => this.modeOf(name), 300)
  }

  /** Over ssh, so that a server without a unit lives in the scope of a login, as it would. */
  async #type(name: string, line: string): Promise<void> {
    const { exit, stdout, stderr } = await this.lab.exec([...this.lab.sshArgv(name), line])
    if (exit !== 0) throw new Error(`exit ${exit} on ${name} of: ${line}\n${stdout}${stderr}`)
  }
}

function commandsOf(layout: Layout): { readonly start: string; readonly stop: string } {
  const { start, unit, user } = layout
  if (start === 'unit' || start === 'forking' || start === 'zookeeperd' || start === 'docker-unit')
    return { start: `sudo systemctl start ${unit}`, stop: `sudo systemctl stop ${unit}` }
  if (isInContainer(layout))
    return { start: `sudo ${runtimeOf(layout)} start zookeeper`, stop: `sudo ${runtimeOf(layout)} stop zookeeper` }
  const byScript = layout.archive
    ? `cd ${home}; bin/zkServer.sh start`
    : 'cd /; /usr/share/zookeeper/bin/zkServer.sh start'
  const line =
    start === 'nohup'
      ? `cd ${home}; nohup java ${javaOptionsOf(layout)} -cp 'conf:lib/*' ${mainClass} conf/zoo.cfg >logs/out 2>&1 </dev/null &`
      : byScript
  // Such hosts are containers, and see only their own processes.
  const stop = `for pid in $(pgrep -u ${user} -x java); do sudo kill $pid; sudo tail --pid=$pid -s 0.1 -f /dev/null; done`
  return { start: `sudo -u ${user} sh -c ${shellQuote(line)}`, stop }
}
