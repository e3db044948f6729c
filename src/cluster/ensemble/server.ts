// Describes how a member's server is stopped and started, and where its data is. Pure.
import { type Suggestion, shell, suggest } from '../../base/text/suggestion.ts'
import type { ZookeeperServerSettings } from '../../plan/facts/zookeeper-server.ts'
import type { EnsembleMember } from '../config/schema.ts'
import { getStandInUnitName, type ZookeeperProcess } from './processes.ts'

export function getMemberServerSettings(member: EnsembleMember): ZookeeperServerSettings {
  const { clientPort: port, runAs, dataDir, dataLogDir = dataDir, loopback = false } = member
  const unitName = member.unit ?? getStandInUnitName(port)
  return { unit: unitName, owner: runAs, port, loopback, dataDir, dataLogDir, root: dataDir, logDataFolder: dataLogDir }
}

/** Returns why a restore can't stop this process the way the cluster file says, or undefined if it can. */
export function findWhyZookeeperCannotBeStopped(
  { unit }: EnsembleMember,
  process: ZookeeperProcess,
): string | undefined {
  if (process.supervisor !== undefined) return `${process.supervisor} runs ZooKeeper, and would start it again at once`
  if (process.unit === unit) return undefined
  return `ZooKeeper runs in ${process.unit ?? 'no unit'}, and the cluster file names ${unit ?? 'none'}`
}

/** Returns a suggestion for a server that does not answer. */
export function suggestMemberFix({ name, unit, runAs }: EnsembleMember): Suggestion {
  if (unit === undefined) return `read the log of ZooKeeper on ${name}, and start it there as ${runAs}`
  return suggest`see why ZooKeeper is down on ${name}, and restart it:  dcosctl node exec ${name} --sudo -- ${String(shell`journalctl -u ${unit} -n 20; systemctl restart --no-block ${unit}`)}`
}
