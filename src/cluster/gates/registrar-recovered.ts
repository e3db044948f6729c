// Checks that the registry's log has recovered (VOTING) on each master.
import { asRootOn, logOf } from '../dcos/units.ts'
import { mastersWithLostLogs, restoreAllLogs, sayLostLogs } from '../discovery/lost-logs.ts'
import { healthOf } from '../discovery/master-health.ts'
import type { Ask } from './checker.ts'
import { count, everyNode } from './every-node.ts'

export const registrarRecovered: Ask<'registrar-recovered'> = async ({ masters }, world) => {
  const wanted = 'registrar/log/recovered = 1 on every master'
  const lost = await mastersWithLostLogs(world)
  if (lost.some(name => masters.includes(name))) {
    const saw = `${sayLostLogs(lost)} (registrar/log/recovered = 0)`
    return { well: false, saw, wanted, remedy: restoreAllLogs }
  }
  return everyNode(
    masters,
    {
      well: `recovered on ${count(masters, 'master')}`,
      wanted,
      remedy: node => `see why, and don't restart other masters:  ${asRootOn([node], `${logOf('mesosMaster')} -n 20`)}`,
    },
    async node => {
      const { recovered } = await healthOf(world, node)
      return recovered ? undefined : 'has not recovered its registrar log (registrar/log/recovered = 0)'
    },
  )
}
