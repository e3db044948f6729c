// Checks the overlay log, CockroachDB and etcd on masters, as far as the cluster has them.

import { masterMetrics, overlayLogRecovered } from '../../clients/mesos/master-metrics.ts'
import { serviceOn } from '../context/world.ts'
import { diagnoseEtcdScript } from '../dcos/programs.ts'
import { asRootOn, logOf, units } from '../dcos/units.ts'
import { hostBasics } from '../discovery/node-host.ts'
import type { Ask } from './checker.ts'
import { count, everyNode } from './every-node.ts'

export const databasesHealthy: Ask<'databases-healthy'> = ({ masters }, world) => {
  const members = world.file.masters.filter(({ name }) => masters.includes(name))
  // Require all replicas only if all masters are checked, since those of an excluded master may be missing.
  const wantsAllCopies = members.length === world.file.masters.length
  const words = {
    well: `on ${count(masters, 'master')}`,
    wanted: 'overlay log recovered, CockroachDB and etcd healthy',
    remedy: (node: string) => `see why:  ${asRootOn([node], `${logOf('iamDatabase')} -u ${units.etcd} -n 30`)}`,
  }
  return everyNode(masters, words, async node => {
    if (overlayLogRecovered(await masterMetrics(serviceOn(world, node, 'mesos'))) === 0)
      return 'has not recovered its overlay log'
    const { iamRanges } = await hostBasics(world, node)
    if (iamRanges === 'silent') return 'gets no answer from CockroachDB'
    if (iamRanges && wantsAllCopies) return `has ${iamRanges} ranges of CockroachDB without enough copies`
    const host = await world.hosts.host(node)
    const { exit, stdout } = await host.run(diagnoseEtcdScript, {
      purpose: 'checking etcd',
      as: 'root',
      timeoutMs: 60_000,
    })
    if (exit !== 0) return `has no healthy etcd: ${stdout.trim().split('\n').at(-1) || `exit ${exit}`}`
    if (stdout.trim() === 'none') return undefined
    // A member has no name until it has started (dcos/dcos etcd_discovery.py).
    const missing = members.find(({ address }) => !stdout.includes(`"etcd-${address}"`))
    return missing && `does not list ${missing.name} as a member of etcd`
  })
}
