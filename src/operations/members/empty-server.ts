// Notices that the only server has come back without its data, and stops it.

import { DcosctlError } from '../../base/errors.ts'
import { readScript, withVariables } from '../../base/shell/script.ts'
import { afterAbandoningRun, suggest } from '../../base/text/suggestion.ts'
import { runScriptOrThrow } from '../../clients/ssh/run-or-throw.ts'
import type { ActionHandler } from '../../cluster/context/cluster-context.ts'
import { getEnsembleMember } from '../../cluster/context/ensemble-kind.ts'
import { fetchZookeeperState } from '../../cluster/discovery/zookeeper-server.ts'
import type { GateCheck } from '../../cluster/gates/checker.ts'
import { formatHex } from '../../formats/zookeeper/damage.ts'
import { getServerVariables } from './server-scripts.ts'
import { getServer } from './steps.ts'

const stopScript = readScript(import.meta, 'scripts/stop.sh')

const restoreSuggestion = afterAbandoningRun(suggest`restore the data:  dcosctl restore latest --only zookeeper`)

export const serverKeptDataCheck: GateCheck<'server-kept-data'> = async ({ node, zxid }, ctx) => {
  const currentZxid = (await fetchZookeeperState(ctx, node)).zxid
  const [saw, wanted] = [`zxid ${formatHex(currentZxid)}`, `at least ${zxid}, as before`]
  if (currentZxid >= BigInt(zxid)) return { well: true, saw, wanted }
  return { well: false, saw: `it has started without its data, at ${saw}`, wanted, remedy: restoreSuggestion }
}

export const stopEmptyServerHandler: ActionHandler<'stop-empty-server'> = {
  probe: async () => 'absent',
  async perform({ node, zxid }, ctx) {
    const currentZxid = (await fetchZookeeperState(ctx, node)).zxid
    if (currentZxid >= BigInt(zxid)) return 'it has its data, and keeps running'
    const script = withVariables(stopScript, getServerVariables(getServer(ctx, node)))
    await runScriptOrThrow(await ctx.hosts.host(node), 'stopping the empty server', script, {
      runAs: 'root',
      timeoutMs: 300_000,
    })
    const { container, dataDir } = getEnsembleMember(ctx, node)
    const putBack = container ? 'create its container with the earlier volumes' : `put its data back into ${dataDir}`
    throw new DcosctlError('FAILED', {
      what: `${node} has started without its data, at zxid ${formatHex(currentZxid)} after ${zxid}, so dcosctl has stopped it`,
      state: '',
      next: [restoreSuggestion, `or ${putBack}, start it, and resume`],
    })
  },
}
