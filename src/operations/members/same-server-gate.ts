// Notes a member's traits before it stops, and compares them once it is back.

import { errorMessage } from '../../base/errors.ts'
import { suggest } from '../../base/text/suggestion.ts'
import type { ClusterContext } from '../../cluster/context/cluster-context.ts'
import { getEnsembleMember } from '../../cluster/context/ensemble-kind.ts'
import { readNodeNote, writeNodeNote } from '../../cluster/context/node-note.ts'
import { inspectMemberHost } from '../../cluster/discovery/zookeeper/ensemble.ts'
import { describeMixedReleases, removeOtherReleaseAdvice } from '../../cluster/ensemble/class-path.ts'
import type { GateCheck } from '../../cluster/gates/checker.ts'
import type { StepContext } from '../../engine/ports.ts'
import { gateOverrideCommandTemplate } from '../../plan/override.ts'
import type { NodeName } from '../../plan/types.ts'
import { passVerdict, unknownVerdict } from '../../plan/verdict.ts'
import { listTraitDifferences, readServerTraits, serverTraitsSchema } from './server-traits.ts'

const getSubject = (ctx: ClusterContext, node: NodeName): string =>
  `zookeeper-${getEnsembleMember(ctx, node).clientPort}`

/** Never fails, since a server that can't be asked must still be restarted. The note is then the reason. */
export async function noteServerTraits(ctx: ClusterContext, node: NodeName, { run, log }: StepContext): Promise<void> {
  const address = { node, subject: getSubject(ctx, node), run }
  try {
    const traits = await readServerTraits(ctx, node)
    if (traits) await writeNodeNote(ctx, address, traits)
  } catch (error) {
    log(`the server will not be compared afterwards: ${errorMessage(error)}`, 'warning')
    await writeNodeNote(ctx, address, errorMessage(error)).catch(() => {})
  }
}

export const sameServerCheck: GateCheck<'same-server'> = async (check, ctx, gateContext) => {
  const verdict = await compareTraits(check, ctx, gateContext)
  if (!verdict.passed) return verdict
  const mixed = await describeMixedReleases(
    await ctx.hosts.host(check.node),
    (await inspectMemberHost(ctx, check.node)).process,
  )
  if (mixed === undefined) return verdict
  return {
    ...verdict,
    warning: [verdict.warning ?? [], `${mixed}; ${removeOtherReleaseAdvice}`].flat().join('; '),
  }
}

const compareTraits: GateCheck<'same-server'> = async ({ node, onlyReports }, ctx, { run }) => {
  const expected = 'the same options, ports, logins and log, and no other unit restarted'
  const note = await readNodeNote(ctx, { node, subject: getSubject(ctx, node), run: run.run })
  if (!note) return passVerdict('not compared, since it could not be asked before', expected)
  if (typeof note === 'string') {
    const observed = `it could not be asked before it stopped: ${note}`
    const remedy = suggest`compare ${node} with another member yourself, and go on:  ${gateOverrideCommandTemplate}`
    return onlyReports ? passVerdict(observed, expected) : unknownVerdict(observed, expected, remedy)
  }
  const oldTraits = serverTraitsSchema.parse(note)
  const newTraits = await readServerTraits(ctx, node)
  const traitChanges = newTraits ? listTraitDifferences(oldTraits, newTraits) : ['it does not run']
  const diffText = traitChanges.join('; ') || 'nothing has changed'
  if (onlyReports && traitChanges.length > 0) return passVerdict(diffText, expected, diffText)
  if (traitChanges.length === 0) return passVerdict(diffText, expected)
  const suggestion = suggest`repair that and restart ${node} by hand, or accept it for all members:  ${gateOverrideCommandTemplate}`
  return { passed: false, observed: diffText, expected, suggestion, ...(newTraits && { differences: traitChanges }) }
}
