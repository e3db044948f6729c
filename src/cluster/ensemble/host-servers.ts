// The managers of servers that run directly on their host: in a unit, or started by hand.
import { suggest } from '../../base/text/suggestion.ts'
import type { Host } from '../../clients/ssh/host.ts'
import type { ZookeeperServerSettings } from '../../plan/facts/zookeeper-server.ts'
import type { EnsembleMember } from '../config/schema.ts'
import { findBoundUnitsProblem } from './dependent-units.ts'
import { inspectServerOnHost } from './installation.ts'
import { getStandInUnitName, type ZookeeperProcess } from './processes.ts'
import type { ServerManager } from './server-manager.ts'
import { getMemberStartScriptPath } from './stand-in-unit.ts'

export function getServerSettings(member: EnsembleMember): ZookeeperServerSettings {
  const { clientPort: port, runAs, dataDir, dataLogDir = dataDir, loopback = false } = member
  const unitName = member.unit ?? getStandInUnitName(member)
  return { unit: unitName, owner: runAs, port, loopback, dataDir, dataLogDir, root: dataDir, logDataFolder: dataLogDir }
}

/** Returns why a restore can't stop this process the way the cluster file says, or undefined if it can. */
function findWhyZookeeperCannotBeStopped(
  { unit }: EnsembleMember,
  process: Pick<ZookeeperProcess, 'unit' | 'supervisor'>,
): string | undefined {
  if (process.supervisor !== undefined) return `${process.supervisor} runs ZooKeeper, and would start it again at once`
  if (process.unit === unit) return undefined
  return `ZooKeeper runs in ${process.unit ?? 'no unit'}, and the cluster file names ${unit ?? 'none'}`
}

async function passes(host: Host, script: string, argument: string): Promise<boolean> {
  const options = { purpose: 'checking it for a restore', runAs: 'root', args: [argument], timeoutMs: 15_000 } as const
  return (await host.run(script, options)).exit === 0
}

export const findMissingUnit = async (host: Host, unit: string): Promise<string | undefined> =>
  (await passes(host, 'systemctl cat "$1"', unit)) ? undefined : `it has no ${unit}`

const manageOnHost = (
  member: EnsembleMember,
): Pick<ServerManager, 'settings' | 'serverUser' | 'inspect' | 'findStopObstacle' | 'fixSuggestion'> => ({
  settings: getServerSettings(member),
  serverUser: { user: member.runAs },
  fixSuggestion: suggest`see why ZooKeeper is down on ${member.name}, and how to start it:  dcosctl status`,
  inspect: (host, inspectionUser) => inspectServerOnHost(host, member, inspectionUser),
  findStopObstacle: async (_, { process }) => process && findWhyZookeeperCannotBeStopped(member, process),
})

export const manageByUnit = (member: EnsembleMember, unit: string): ServerManager => ({
  ...manageOnHost(member),
  label: unit,
  needsStandInUnit: false,
  findStopSideEffect: host => findBoundUnitsProblem(host, unit),
  findStartObstacle: async (host, { process }) => (process ? undefined : findMissingUnit(host, unit)),
})

export const manageByHand = (member: EnsembleMember): ServerManager => ({
  ...manageOnHost(member),
  label: 'without a unit',
  needsStandInUnit: true,
  findStopSideEffect: async () => undefined,
  async findStartObstacle(host, { process }) {
    // If the start script daemonizes, the unit ends with it and kills the server.
    if (/zkServer\.sh\b.* (re)?start( |$)| -daemon\b/.test(member.start ?? ''))
      return 'its `start` in the cluster file must stay in the foreground: use start-foreground, and no -daemon'
    if (process || member.start !== undefined || (await passes(host, 'test -s "$1"', getMemberStartScriptPath(member))))
      return undefined
    return 'ZooKeeper is stopped and has no unit; add to this member in the cluster file:  start: /PATH/zkServer.sh start-foreground'
  },
})
