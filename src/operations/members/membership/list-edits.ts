// The edits that give a server another list. Each is KEY=VALUE, or a KEY to remove. Pure.

import { basename, dirname } from 'node:path/posix'
import type { ZookeeperSetup } from '../../../cluster/ensemble/installation.ts'
import {
  isLoopbackHost,
  isWildcardAddress,
  parseZooCfgServers,
  type ZooSettings,
} from '../../../formats/zookeeper/zoo-cfg.ts'
import type { ServerList } from '../../../plan/membership-actions.ts'
import { formatGroupKeys, formatServerLine, formatServerList } from '../../../plan/server-lines.ts'

const listKeyPattern = /^(server|group|weight)\.\d+$/

/** Leaves alone each line that says the same already, such as a server's own with 0.0.0.0. */
export function listServerListEdits(settings: ZooSettings, newList: ServerList): readonly string[] {
  const oldServers = parseZooCfgServers(settings)
  const groupKeys = formatGroupKeys(newList)
  const isKeyKept = (key: string): boolean =>
    groupKeys.has(key) ||
    newList.some(
      ({ id }) => key === `server.${id}` || (key === `weight.${id}` && settings.get(key) === '1' && groupKeys.size > 0),
    )
  // The line of a server that is alone was never used, and may say localhost.
  const changedServers = newList.filter(
    ({ id, isObserver }) =>
      oldServers.length === 1 || !oldServers.some(oldLine => oldLine.id === id && oldLine.isObserver === isObserver),
  )
  return [
    ...[...settings.keys()].filter(settingKey => listKeyPattern.test(settingKey) && !isKeyKept(settingKey)),
    ...changedServers.map(formatServerLine),
    ...[...groupKeys].flatMap(([groupKey, value]) => (settings.get(groupKey) === value ? [] : `${groupKey}=${value}`)),
  ]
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
  newMemberAddress: string,
  dynamicConfigPath: string | undefined,
): readonly string[] {
  const addressEdits = [...donorSettings].flatMap(([settingKey, host]) =>
    /(PortAddress|\.serverAddress|\.httpHost)$/.test(settingKey) && !isWildcardAddress(host) && !isLoopbackHost(host)
      ? `${settingKey}=${newMemberAddress}`
      : [],
  )
  return [
    'peerType',
    ...addressEdits,
    ...[...donorSettings.keys()].filter(settingKey => listKeyPattern.test(settingKey)),
    ...(dynamicConfigPath ? [`dynamicConfigFile=${dynamicConfigPath}`] : formatServerList(serverList)),
  ]
}
