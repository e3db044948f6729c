// The edits that give a server another list. Each is KEY=VALUE, or a KEY to remove. Pure.

import { basename, dirname } from 'node:path/posix'
import { OperationError } from '../../../base/errors.ts'
import type { EnsembleMember } from '../../../cluster/config/schema.ts'
import type { ZookeeperSetup } from '../../../cluster/ensemble/installation.ts'
import {
  isLoopbackHost,
  isWildcardAddress,
  normalizeListKey,
  parseZooCfg,
  parseZooCfgServers,
  type ZooSettings,
} from '../../../formats/zookeeper/zoo-cfg.ts'
import {
  describeServerRoles,
  formatGroupKeys,
  formatServerLine,
  formatServerList,
  haveSameRoles,
  type ServerList,
} from '../../../plan/server-lines.ts'

export const listKeyPattern = /^(server|group|weight)\.\d+$/

/**
 * Leaves alone each line that says the same already, such as a server's own with 0.0.0.0.
 * @throws OperationError if ZooKeeper would read another list from the result
 */
export function listServerListEdits(settings: ZooSettings, newList: ServerList): readonly string[] {
  const oldServers = parseZooCfgServers(settings)
  const groupKeys = formatGroupKeys(newList)
  // The line of a server that is alone was never used, and may say localhost.
  const unchangedServers = newList.filter(
    ({ id, isObserver }) =>
      oldServers.length > 1 && oldServers.some(old => old.id === id && old.isObserver === isObserver),
  )
  const newLines = [
    ...newList.filter(server => !unchangedServers.includes(server)).map(server => formatServerLine(server, oldServers)),
    ...[...groupKeys].flatMap(([groupKey, value]) => (settings.get(groupKey) === value ? [] : `${groupKey}=${value}`)),
  ]
  const newSettings = parseZooCfg(newLines.join('\n'))
  const isKeyKept = (key: string): boolean =>
    newSettings.has(key) ||
    groupKeys.has(key) ||
    unchangedServers.some(({ id }) => normalizeListKey(key) === `server.${id}`) ||
    (groupKeys.size > 0 && settings.get(key) === '1' && newList.some(({ id }) => key === `weight.${id}`))
  const removedKeys = [...settings.keys()].filter(key => listKeyPattern.test(key) && !isKeyKept(key))
  const keptSettings = [...settings].filter(([key]) => !removedKeys.includes(key))
  const resultingList = parseZooCfgServers(new Map([...keptSettings, ...newSettings]))
  if (!haveSameRoles(resultingList, newList))
    throw new OperationError(`after the edit, its file would have ${describeServerRoles(resultingList)}`)
  return [...removedKeys, ...newLines]
}

/** A standalone server starts without these. The values are those of ZooKeeper's sample file. */
export const listMissingQuorumSettings = (settings: ZooSettings): readonly string[] =>
  Object.entries({ initLimit: 10, syncLimit: 5 }).flatMap(([settingKey, defaultValue]) =>
    settings.has(settingKey) ? [] : `${settingKey}=${defaultValue}`,
  )

/** ZooKeeper takes the version of a list from the name of its file. With the donor's, no other list replaces it. */
export const getNewDynamicFile = (configPath: string, { dynamicConfig }: ZookeeperSetup): string | undefined =>
  dynamicConfig && `${dirname(configPath)}/${basename(dynamicConfig)}`

/** Returns the edits for a copy of the donor's zoo.cfg. With a `dynamicConfigPath`, the list goes there. */
export function listFirstStartEdits(
  donorSettings: ZooSettings,
  serverList: ServerList,
  newMember: Pick<EnsembleMember, 'address' | 'clientPort'>,
  donorPort: number,
  dynamicConfigPath: string | undefined,
): readonly string[] {
  const addressEdits = [...donorSettings].flatMap(([settingKey, host]) =>
    /(PortAddress|\.serverAddress|\.httpHost)$/.test(settingKey) && !isWildcardAddress(host) && !isLoopbackHost(host)
      ? `${settingKey}=${newMember.address}`
      : [],
  )
  const portKeys = ['clientPort', 'secureClientPort'].filter(key => Number(donorSettings.get(key)) === donorPort)
  return [
    'peerType',
    ...addressEdits,
    ...(newMember.clientPort === donorPort ? [] : portKeys.map(key => `${key}=${newMember.clientPort}`)),
    ...[...donorSettings.keys()].filter(settingKey => listKeyPattern.test(settingKey)),
    ...(dynamicConfigPath ? [`dynamicConfigFile=${dynamicConfigPath}`] : formatServerList(serverList)),
  ]
}
