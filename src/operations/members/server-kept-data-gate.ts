// Notices that the only server has come back without its data.

import { ignoreMissing } from '../../base/errors.ts'
import { formatFullList } from '../../base/text/format.ts'
import { suggest } from '../../base/text/suggestion.ts'
import { PortClosedError } from '../../clients/ssh/errors.ts'
import { getEnsembleMember } from '../../cluster/context/ensemble-kind.ts'
import { fetchZookeeperState } from '../../cluster/discovery/zookeeper/zookeeper-server.ts'
import type { GateCheck } from '../../cluster/gates/checker.ts'
import { formatHex } from '../../formats/zookeeper/damage.ts'
import { atThisGate } from '../../plan/override.ts'
import { passVerdict } from '../../plan/verdict.ts'

export const serverKeptDataCheck: GateCheck<'server-kept-data'> = async ({ node, zxid }, ctx) => {
  const state = await ignoreMissing(fetchZookeeperState(ctx, node), error => error instanceof PortClosedError)
  const [seen, expected] = [`zxid ${formatHex(state?.zxid ?? 0n)}`, `at least ${zxid}, as before`]
  if (state && state.zxid >= BigInt(zxid)) return passVerdict(seen, expected)
  const { container, dataDir, dataLogDir = dataDir } = getEnsembleMember({ file: ctx.file }, node)
  const volumes = formatFullList([...new Set([dataDir, dataLogDir])])
  const putBack = container
    ? `create its container with the earlier volumes (the cluster file has ${volumes})`
    : `put its data back into ${dataDir}`
  return {
    passed: false,
    observed: state
      ? `it has started without its data, at ${seen}`
      : 'it is stopped, as after a start without its data',
    expected,
    ...(state && atThisGate([`${node} has started without its data`])),
    suggestion: suggest`${putBack}, start it, and resume; or abandon this run, and then:  dcosctl restore latest --only zookeeper`,
  }
}
