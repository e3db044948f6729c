// Asks the servers that a backup names whether they run, where ZooKeeper no longer shows that. It sends them nothing.

import { connect } from 'node:net'
import { mapParallel, maxParallelNodes } from '../../../base/parallel.ts'
import type { ClusterContext } from '../../../cluster/context/cluster-context.ts'
import { listMastersWithShell } from '../../../cluster/context/kind.ts'
import {
  type ProbeTarget,
  parseHostNetwork,
  probePortsScript,
  toProbeArgument,
} from '../../../cluster/host/port-probes.ts'
import type { Acceptance } from '../../../plan/types.ts'
import { hostNameSchema } from '../../../plan/values.ts'
import type { ApplicationOptions } from './application.ts'
import {
  type ApplicationsAssessment,
  assessApplications,
  listServersToAsk,
  type ZookeeperRestoreFacts,
} from './assess.ts'

const maxServers = 500
const connectTimeoutMs = 3000

/** @throws DcosctlError REFUSED with all risks that are not accepted */
export async function askAndAssessApplications(
  ctx: ClusterContext,
  facts: ZookeeperRestoreFacts,
  options: ApplicationOptions,
  accepted: readonly Acceptance[],
): Promise<ApplicationsAssessment> {
  const servers = listServersToAsk(facts, options).flatMap(toTarget).slice(0, maxServers)
  const outcomes = servers.length === 0 ? [] : await probe(ctx, servers)
  const isRunningByServer = new Map(
    servers.flatMap(({ name }, index) =>
      outcomes[index] === 'open' || outcomes[index] === 'refused' ? [[name, outcomes[index] === 'open'] as const] : [],
    ),
  )
  return assessApplications({ ...facts, isRunningByServer }, options, accepted)
}

/** Servers are named like `host:3181`, `host:8983_solr` or `host,16020,1700000000000`. */
function toTarget(name: string): readonly (ProbeTarget & { readonly name: string })[] {
  const [, host = '', port] = /^([^:,]+)[:,](\d{1,5})(?!\d)/.exec(name) ?? []
  // From another machine, such an address leads to that machine itself.
  const isLocal = /^(localhost|127\.|0\.0\.0\.0)/.test(host)
  return hostNameSchema.safeParse(host).success && !isLocal && Number(port) < 65_536
    ? [{ name, host, port: Number(port) }]
    : []
}

/** The first member that can be reached asks, since the servers reach the members. Without SSH, this machine does. */
async function probe(ctx: ClusterContext, targets: readonly ProbeTarget[]): Promise<readonly (string | undefined)[]> {
  const members = listMastersWithShell(ctx)
  if (members.length === 0) return mapParallel(targets, maxParallelNodes, probeFromHere)
  const options = {
    purpose: 'trying ports',
    runAs: 'login',
    args: targets.map(toProbeArgument),
    timeoutMs: 60_000,
  } as const
  for (const member of members) {
    const result = await ctx.hosts
      .host(member)
      .then(host => host.run(probePortsScript, options))
      .catch(() => undefined)
    if (result) return targets.map(parseHostNetwork('', result.stdout).getOutcome)
  }
  return []
}

const probeFromHere = ({ host, port }: ProbeTarget): Promise<string | undefined> =>
  new Promise(resolve => {
    const socket = connect({ host, port, signal: AbortSignal.timeout(connectTimeoutMs) }, () => {
      socket.destroy()
      resolve('open')
    })
    socket.on('error', (error: NodeJS.ErrnoException) => resolve(error.code === 'ECONNREFUSED' ? 'refused' : undefined))
  })
