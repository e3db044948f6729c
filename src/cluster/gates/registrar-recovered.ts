// Checks that the registry's log has recovered (VOTING) on each master.
import { shell, suggest } from '../../base/text/suggestion.ts'
import { buildJournalctlCommand, buildSudoExecCommand } from '../dcos/units.ts'
import {
  describeLostReplicatedLogs,
  findMastersWithLostReplicatedLogs,
  restoreReplicatedLogsSuggestion,
} from '../discovery/lost-logs.ts'
import { getMasterHealth } from '../discovery/master-health.ts'
import type { GateCheck } from './checker.ts'
import { checkEveryNode, formatNOfNNodes } from './every-node.ts'

export const registrarRecoveredCheck: GateCheck<'registrar-recovered'> = async ({ masters }, ctx) => {
  const wanted = 'registrar/log/recovered = 1 on every master'
  const lost = await findMastersWithLostReplicatedLogs(ctx)
  if (lost.some(name => masters.includes(name))) {
    const saw = `${describeLostReplicatedLogs(lost)} (registrar/log/recovered = 0)`
    return { well: false, saw, wanted, remedy: restoreReplicatedLogsSuggestion }
  }
  return checkEveryNode(
    masters,
    {
      well: `recovered on ${formatNOfNNodes(masters, 'master')}`,
      wanted,
      remedy: node =>
        suggest`see why, and don't restart other masters:  ${buildSudoExecCommand([node], shell`${buildJournalctlCommand('mesosMaster')} -n 20`)}`,
    },
    async node => {
      const { recovered } = await getMasterHealth(ctx, node)
      return recovered ? undefined : 'has not recovered its registrar log (registrar/log/recovered = 0)'
    },
  )
}
