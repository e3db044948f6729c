// The gates about a machine that joins or leaves the ensemble.

import { formatFullList } from '../../../base/text/format.ts'
import { getEnsembleMember } from '../../../cluster/context/ensemble-kind.ts'
import type { GateCheck } from '../../../cluster/gates/checker.ts'
import { probeIsDead } from './leaving-server.ts'
import { emptyingSuggestion, inspectMachine, listSignsOfUse, listUnreadable } from './new-machine.ts'

export const serverIsDeadCheck: GateCheck<'server-is-dead'> = async (check, ctx) => {
  const { from, hosts, port } = check
  const wanted = `no answer on port ${port} of ${hosts.join(' or ')}`
  const isDead = await probeIsDead(ctx, check)
  if (isDead === undefined) return { well: false, unknown: true, saw: `${from} could not try that port`, wanted }
  if (isDead) return { well: true, saw: wanted, wanted }
  const remedy = `stop and disable ZooKeeper on ${hosts.at(-1)}, and rename its myid`
  return { well: false, saw: `it is back, and answers ${from}`, wanted, remedy }
}

/** It also refuses what a failed start of ours has left, since nothing proves whose data that is after a pause. */
export const machineIsEmptyCheck: GateCheck<'machine-is-empty'> = async ({ node }, ctx) => {
  const wanted = 'no ZooKeeper data, and no server'
  const saw = listSignsOfUse(await inspectMachine(ctx, node)).join('; ')
  return saw === '' ? { well: true, saw: wanted, wanted } : { well: false, saw, wanted, remedy: emptyingSuggestion }
}

export const machineHasFilesCheck: GateCheck<'machine-has-files'> = async ({ node, paths }, ctx) => {
  const { runAs: runAsUser } = getEnsembleMember(ctx, node)
  const unreadablePaths = await listUnreadable(ctx, node, paths, { user: runAsUser })
  const expectedPhrase = `files that ${runAsUser} can read`
  if (unreadablePaths.length === 0) return { well: true, saw: expectedPhrase, wanted: expectedPhrase }
  return {
    well: false,
    saw: `${runAsUser} can't read ${formatFullList(unreadablePaths)}`,
    wanted: expectedPhrase,
    remedy: `put them on ${node}`,
  }
}
