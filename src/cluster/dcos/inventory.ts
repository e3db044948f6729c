// Lists a node's DC/OS version, settings and data.

import { isIPv4 } from 'node:net'
import { readScript, withVariables } from '../../base/shell/script.ts'
import { parseKeyValues } from './key-values.ts'
import { masterConfigFiles } from './master-files.ts'

/** Files that operators add by hand, and that no installation provides. */
const operatorFiles = [
  ...masterConfigFiles.filter(path => /\/(pki|environment|telegraf\.d|mesos-slave-common)$/.test(path)),
  'etc/mesosphere/mesos',
].map(path => `/${path}`)

export const nodeInventoryScript = withVariables(readScript(import.meta, 'scripts/inventory.sh'), {
  operatorFiles: operatorFiles.join(' '),
})

export function parseNodeInventory(output: string) {
  const { value, words } = parseKeyValues(output)
  return {
    commit: value('commit'),
    bootstrapUrl: value('bootstrap'),
    // resolv.conf supports only port 53, so resolvers on other ports are left out.
    resolvers: words('resolvers')
      .map(resolver => resolver.replace(/:53$/, ''))
      .filter(isIPv4),
    ownFiles: operatorFiles.filter(path => words('own').includes(path)),
    hasPrograms: value('programs') !== undefined,
    hasZookeeper: value('zookeeper') !== undefined,
    hasTls: value('tls') !== undefined,
    agentId: value('agent'),
  }
}
