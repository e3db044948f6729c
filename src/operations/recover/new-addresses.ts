// Says what a recovery at new addresses risks, and what the operator has to do for it. Pure.
import { formatFullList, formatShortList } from '../../base/text/format.ts'
import { masterListFile } from '../../cluster/dcos/master-files.ts'
import { dcosUnits } from '../../cluster/dcos/units.ts'
import { taskLossRisk } from '../../plan/facts/tasks.ts'
import type { Risk } from '../restore/risks.ts'
import { newMasterListRisk, oldMastersGoneRisk } from './acceptances.ts'
import type { SurveyedAgent } from './survey.ts'

export interface AddressChange {
  /** The addresses that masters have had, and that none has now. */
  readonly former: readonly string[]
  readonly current: readonly string[]
  /** False if the agents find the masters through a load balancer. */
  readonly hasStaticList: boolean
}

export function assessAddressChange(
  { former, current, hasStaticList }: AddressChange,
  agents: readonly SurveyedAgent[],
): { readonly risks: readonly Risk[]; readonly notes: readonly string[] } {
  if (former.length === 0) return { risks: [], notes: [] }
  const gone = {
    name: oldMastersGoneRisk,
    description: `No master answers at ${formatFullList(former)}. Those machines must never start again: two sets of masters would command the same agents.`,
  }
  if (!hasStaticList) {
    const notes = [`Point the masters' load balancer at ${formatFullList(current)}. Agents find them only through it.`]
    return { risks: [gone], notes }
  }
  const unreached = agents.flatMap(({ node, installed }) => (installed ? [] : [node]))
  const lost = `${formatShortList(unreached)} can't be reached, and won't find the new masters. The tasks there are lost.`
  return {
    risks: [
      gone,
      {
        name: newMasterListRisk,
        description: `Every agent gets the new master_list. DC/OS' vendor does not support changing that list, and dcosctl's tests have only a simulated ${dcosUnits.dns}.`,
      },
      ...(unreached.length > 0 ? [{ name: taskLossRisk, description: lost }] : []),
    ],
    notes: [
      `An agent that neither the backup nor the cluster file names keeps the old list, and its tasks are lost too: add it under \`nodes\` first. To bring an agent back later, write ${JSON.stringify(current)} into its ${masterListFile}.`,
    ],
  }
}
