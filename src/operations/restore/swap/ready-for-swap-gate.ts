// Checks that every master is ready for a swap: DC/OS version and free space.

import { errorMessage } from '../../../base/errors.ts'
import { readScript } from '../../../base/shell/script.ts'
import { formatNodeProblems } from '../../../base/text/node-problems.ts'
import { formatScriptFailureReason } from '../../../clients/ssh/errors.ts'
import { type ClusterContext, listMasterNames } from '../../../cluster/context/cluster-context.ts'
import { fetchNodeStatus } from '../../../cluster/discovery/node.ts'
import { checkNoRunningSteps } from '../../../cluster/discovery/running-steps.ts'
import type { GateCheck } from '../../../cluster/gates/checker.ts'
import type { RestoredDataKind } from '../../../plan/actions/restore.ts'
import { resolveSwappedServiceAndFolders } from './swap-targets.ts'

const freeSpaceScript = readScript(import.meta, 'scripts/free-space.sh')

export const mastersReadyForDataSwapCheck: GateCheck<'ready-for-swap'> = async (
  { what, masters, version, room },
  ctx,
) => {
  const [runningStepsVerdict, ...problemPerMaster] = await Promise.all([
    checkNoRunningSteps(ctx, listMasterNames(ctx), 'pass'),
    ...masters.map(node => findProblem(ctx, node, what, version, room)),
  ])
  if (runningStepsVerdict) return runningStepsVerdict
  const nodeProblems = masters.flatMap((node, masterIndex) =>
    problemPerMaster[masterIndex] === undefined ? [] : { node, message: `${node}: ${problemPerMaster[masterIndex]}` },
  )
  const wanted = `DC/OS ${version} and ${room} KiB free on each`
  if (nodeProblems.length === 0) return { well: true, saw: `${masters.length} of ${masters.length} masters`, wanted }
  return { well: false, saw: formatNodeProblems(nodeProblems), wanted }
}

async function findProblem(
  ctx: ClusterContext,
  node: string,
  dataKind: RestoredDataKind,
  wantedDcosVersion: string,
  requiredKib: number,
): Promise<string | undefined> {
  try {
    const { root, unit: unitName } = await resolveSwappedServiceAndFolders(ctx, node, dataKind)
    const runningDcosVersion = (await fetchNodeStatus(ctx, node)).version
    if (runningDcosVersion !== wantedDcosVersion) return `runs DC/OS ${runningDcosVersion ?? 'of an unknown version'}`
    const host = await ctx.hosts.host(node)
    const { stdout, ...scriptResult } = await host.run(freeSpaceScript, {
      purpose: 'checking it for a restore',
      runAs: 'root',
      variables: { root, unit: unitName },
      timeoutMs: 15_000,
    })
    if (scriptResult.exit !== 0) return formatScriptFailureReason(scriptResult)
    return Number(stdout) >= requiredKib
      ? undefined
      : `only ${Number(stdout)} KiB free in ${root}, of ${requiredKib} needed`
  } catch (error) {
    return errorMessage(error)
  }
}
