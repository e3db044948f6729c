// The gates about a machine that joins or leaves the ensemble.

import { formatFullList } from '../../../base/text/format.ts'
import { getEnsembleMember } from '../../../cluster/context/ensemble-kind.ts'
import type { GateCheck } from '../../../cluster/gates/checker.ts'
import { failVerdict, passVerdict, unknownVerdict } from '../../../plan/verdict.ts'
import { probeIsDead } from './leaving-server.ts'
import { emptyingSuggestion, inspectMachine, listSignsOfUse, listUnreadable } from './new-machine.ts'

export const serverIsDeadCheck: GateCheck<'server-is-dead'> = async (check, ctx) => {
  const { from, hosts, port } = check
  const expected = `no answer on port ${port} of ${hosts.join(' or ')}`
  const isDead = await probeIsDead(ctx, check)
  if (isDead === undefined) return unknownVerdict(`${from} could not try that port`, expected)
  if (isDead) return passVerdict(expected, expected)
  const suggestion = `stop and disable ZooKeeper on ${hosts.at(-1)}, and rename its myid`
  return failVerdict(`it is back, and answers ${from}`, expected, suggestion)
}

/** It also refuses what a failed start of ours has left, since nothing proves whose data that is after a pause. */
export const machineIsEmptyCheck: GateCheck<'machine-is-empty'> = async ({ node }, ctx) => {
  const expected = 'no ZooKeeper data, and no server'
  const observed = listSignsOfUse(await inspectMachine(ctx, node)).join('; ')
  return observed === '' ? passVerdict(expected, expected) : failVerdict(observed, expected, emptyingSuggestion)
}

export const machineHasFilesCheck: GateCheck<'machine-has-files'> = async ({ node, paths }, ctx) => {
  const { runAs: runAsUser } = getEnsembleMember(ctx, node)
  const unreadablePaths = await listUnreadable(ctx, node, paths, { user: runAsUser })
  const expectedPhrase = `files that ${runAsUser} can read`
  if (unreadablePaths.length === 0) return passVerdict(expectedPhrase, expectedPhrase)
  return failVerdict(
    `${runAsUser} can't read ${formatFullList(unreadablePaths)}`,
    expectedPhrase,
    `put them on ${node}`,
  )
}
