// Lists a node's DC/OS version, settings and data.

import { isIPv4 } from 'node:net'
import { readScript, withVariables } from '../../base/shell/script.ts'
import { parseKeyValues } from './key-values.ts'
import { masterConfigFiles } from './master-files.ts'

/** Files that operators add by hand, and that no installation provides. */
const operatorFiles = [
  ...masterConfigFiles.filter(configPath => /\/(pki|environment|telegraf\.d|mesos-slave-common)$/.test(configPath)),
  'etc/mesosphere/mesos',
].map(rootRelativePath => `/${rootRelativePath}`)

export const nodeInventoryScript = withVariables(readScript(import.meta, 'scripts/inventory.sh'), {
  operatorFiles: operatorFiles.join(' '),
})

export function parseNodeInventory(inventoryScriptStdout: string) {
  const { value, words } = parseKeyValues(inventoryScriptStdout)
  return {
    commit: value('commit'),
    bootstrapUrl: value('bootstrap'),
    // resolv.conf supports only port 53, so resolvers on other ports are left out.
    resolvers: words('resolvers')
      .map(dnsResolverAddress => dnsResolverAddress.replace(/:53$/, ''))
      .filter(isIPv4),
    ownFiles: operatorFiles.filter(operatorFilePath => words('own').includes(operatorFilePath)),
    hasPrograms: value('programs') !== undefined,
    hasZookeeper: value('zookeeper') !== undefined,
    hasTls: value('tls') !== undefined,
    agentId: value('agent'),
  }
}
