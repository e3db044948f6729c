// Notes a member's traits before it stops, and compares them once it is back.

import { errorMessage } from '../../base/errors.ts'
import { dcosctlDataDirOnNode } from '../../base/node-data-dir.ts'
import { readScript } from '../../base/shell/script.ts'
import { suggest } from '../../base/text/suggestion.ts'
import { runScriptOrThrow } from '../../clients/ssh/run-or-throw.ts'
import type { ClusterContext } from '../../cluster/context/cluster-context.ts'
import { getEnsembleMember } from '../../cluster/context/ensemble-kind.ts'
import type { GateCheck } from '../../cluster/gates/checker.ts'
import type { StepContext } from '../../engine/ports.ts'
import { gateOverrideCommandTemplate } from '../../plan/override.ts'
import type { NodeName } from '../../plan/types.ts'
import { listTraitDifferences, readServerTraits, serverTraitsSchema } from './server-traits.ts'

/** The file is on the member, so that a run finds it from any control host. Its first line names the run. */
const getTraitsFile = (ctx: ClusterContext, node: NodeName): string =>
  `${dcosctlDataDirOnNode}/zookeeper-${getEnsembleMember(ctx, node).clientPort}.before`

const noteScript = readScript(import.meta, 'scripts/note-traits.sh')

/** Never fails, since a server that can't be asked must still be restarted. */
export async function noteServerTraits(ctx: ClusterContext, node: NodeName, { run, log }: StepContext): Promise<void> {
  try {
    const traits = await readServerTraits(ctx, node)
    if (!traits) return
    await runScriptOrThrow(await ctx.hosts.host(node), 'noting how its server runs', noteScript, {
      runAs: 'root',
      variables: { base: dcosctlDataDirOnNode, file: getTraitsFile(ctx, node), run, traits: JSON.stringify(traits) },
      timeoutMs: 30_000,
    })
  } catch (error) {
    log(`the server will not be compared afterwards: ${errorMessage(error)}`, 'warning')
  }
}

export const sameServerCheck: GateCheck<'same-server'> = async ({ node, onlyReports }, ctx, _signal, _again, info) => {
  const wanted = 'the same options, ports, logins and log, and no other unit restarted'
  const traitsFileText = await runScriptOrThrow(
    await ctx.hosts.host(node),
    'reading how its server ran',
    '[ ! -e "$file" ] || cat "$file"',
    {
      runAs: 'root',
      variables: { file: getTraitsFile(ctx, node) },
      timeoutMs: 30_000,
    },
  )
  const [run, text] = traitsFileText.split('\n')
  if (run !== info?.run || !text) return { well: true, saw: 'not compared, since it could not be asked before', wanted }
  const oldTraits = serverTraitsSchema.parse(JSON.parse(text))
  const newTraits = await readServerTraits(ctx, node)
  const traitChanges = newTraits ? listTraitDifferences(oldTraits, newTraits) : ['it does not run']
  // What the operator has accepted on one member holds for the others.
  const acceptedDiffs = (info?.listOverridden?.() ?? []).flatMap(({ check, affectedIds = [] }) =>
    check.ask === 'same-server' ? affectedIds : [],
  )
  const diffText = traitChanges.join('; ') || 'nothing has changed'
  if (onlyReports && traitChanges.length > 0) return { well: true, saw: diffText, wanted, warning: diffText }
  if (traitChanges.every(difference => acceptedDiffs.includes(difference))) return { well: true, saw: diffText, wanted }
  const suggestion = suggest`repair that and restart ${node} by hand, or accept it for all members:  ${gateOverrideCommandTemplate}`
  return { well: false, saw: diffText, wanted, remedy: suggestion, affected: traitChanges }
}
