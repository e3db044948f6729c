// Keeps units that depend on ZooKeeper's, such as Kafka's, from stopping with it: its start would not bring them back.
import { readScript } from '../../base/shell/script.ts'
import type { Host } from '../../clients/ssh/host.ts'
import { runScriptOrThrow } from '../../clients/ssh/run-or-throw.ts'

const listBoundUnitsScript = readScript(import.meta, 'scripts/list-bound-units.sh')

/**
 * Returns which units a stop of `zookeeperUnit` would leave stopped, or undefined if none. dcosctl does not restart
 * them, since it can't tell when a broker is ready for the next one to stop.
 */
export async function findBoundUnitsProblem(host: Host, zookeeperUnit: string): Promise<string | undefined> {
  const unitListing = await runScriptOrThrow(host, 'listing the units that depend on ZooKeeper', listBoundUnitsScript, {
    runAs: 'root',
    variables: { unit: zookeeperUnit },
    timeoutMs: 15_000,
  })
  const boundUnitNames = unitListing.split('\n').filter(Boolean)
  if (boundUnitNames.length === 0) return undefined
  return `${boundUnitNames.join(', ')} would stop with ${zookeeperUnit}, and stay down; stop that first, or change its BindsTo= to Requires= and run systemctl daemon-reload`
}
