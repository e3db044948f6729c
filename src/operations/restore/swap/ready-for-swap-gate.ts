// Checks that every master is ready for a swap: DC/OS version and free space.

import { errorMessage } from '../../../base/errors.ts'
import { readScript } from '../../../base/shell/script.ts'
import { formatNodeProblems } from '../../../base/text/node-problems.ts'
import { formatScriptFailureReason } from '../../../clients/ssh/errors.ts'
import { type ClusterContext, listMasterNames } from '../../../cluster/context/cluster-context.ts'
import { fetchNodeStatus } from '../../../cluster/discovery/nodes/node.ts'
import { checkNoRunningSteps } from '../../../cluster/discovery/nodes/running-steps.ts'
import type { GateCheck } from '../../../cluster/gates/checker.ts'
import type { NamedProblem } from '../../../cluster/gates/every-node.ts'
import type { RestoredDataKind } from '../../../plan/actions/restore.ts'
import { atThisGate } from '../../../plan/override.ts'
import type { CheckVerdict } from '../../../plan/types.ts'
import { passVerdict } from '../../../plan/verdict.ts'
import { resolveSwappedServiceAndFolders } from './swap-targets.ts'

const freeSpaceScript = readScript(import.meta, 'scripts/free-space.sh')

export const readyForSwapCheck: GateCheck<'ready-for-swap'> = async ({ what, masters, version, room }, ctx) => {
  const [runningStepsVerdict, ...problemPerMaster] = await Promise.all([
    checkNoRunningSteps(ctx, listMasterNames(ctx), 'pass'),
    ...masters.map(node => findProblem(ctx, node, what, version, room)),
  ])
  if (runningStepsVerdict) return runningStepsVerdict
  return judgeReadiness(masters, problemPerMaster, 'masters', `DC/OS ${version} and ${room} KiB free on each`)
}

/** The free space changes from poll to poll, so it is no part of the name. */
export const describeLackOfSpace = (folder: string, freeKib: number, requiredKib: number): NamedProblem => ({
  name: `too little space in ${folder}`,
  message: `only ${freeKib} KiB free in ${folder}, of ${requiredKib} needed`,
})

export function judgeReadiness(
  nodes: readonly string[],
  problemPerNode: readonly (NamedProblem | string | undefined)[],
  noun: string,
  expected: string,
): CheckVerdict {
  const problems = nodes.flatMap((node, index) => {
    const found = problemPerNode[index]
    const { name, message } = typeof found === 'object' ? found : { name: found, message: found }
    return found ? { node, name: `${node}: ${name}`, message: `${node}: ${message}` } : []
  })
  if (problems.length === 0) return passVerdict(`${nodes.length} of ${nodes.length} ${noun}`, expected)
  return {
    passed: false,
    observed: formatNodeProblems(problems),
    expected,
    ...atThisGate(problems.map(({ name }) => name)),
  }
}

async function findProblem(
  ctx: ClusterContext,
  node: string,
  dataKind: RestoredDataKind,
  wantedDcosVersion: string,
  requiredKib: number,
): Promise<NamedProblem | string | undefined> {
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
    return Number(stdout) >= requiredKib ? undefined : describeLackOfSpace(root, Number(stdout), requiredKib)
  } catch (error) {
    return errorMessage(error)
  }
}
