// Lists a node's DC/OS version, settings and data.
import { isIPv4 } from 'node:net'
import { agentIdScript } from './agent-id.ts'
import { exhibitorKeyStores, exhibitorTlsFolder } from './exhibitor.ts'
import { parseKeyValues, printKeyValueShellFunction } from './key-values.ts'
import { dcosVersionFile, masterConfigFiles } from './master-files.ts'
import { zookeeperDataLocation } from './service-data.ts'

/** Files that operators add by hand, and that no installation provides. */
const operatorFiles = [
  ...masterConfigFiles.filter(path => /\/(pki|environment|telegraf\.d|mesos-slave-common)$/.test(path)),
  'etc/mesosphere/mesos',
].map(path => `/${path}`)

/**
 * A script that prints a node's DC/OS commit, settings and data. It reads the bootstrap URL from the running
 * configuration, because upgrades don't update `setup-flags/repository-url`.
 */
export const nodeInventoryScript = `${printKeyValueShellFunction}
exec 2>/dev/null
say commit "$(grep '"dcos-image-commit"' /${dcosVersionFile} | cut -d '"' -f 4)"
say bootstrap "$(grep '^ *"bootstrap_url":' /opt/mesosphere/etc/expanded.config.json | cut -d '"' -f 4)"
say resolvers "$(sed -n 's/^RESOLVERS=//p' /opt/mesosphere/etc/dns_config | tr , ' ')"
say own "$(ls -d ${operatorFiles.join(' ')})"
say programs "$(ls -A /opt/mesosphere | head -n 1)"
say zookeeper "$(ls ${zookeeperDataLocation.root}/snapshot/version-2 | head -n 1)"
${exhibitorKeyStores.map(name => `[ -s ${exhibitorTlsFolder}/${name} ]`).join(' && ')} && say tls yes
agentId() { ${agentIdScript}; }
say agent "$(agentId)"`

export function parseNodeInventory(output: string) {
  const { value, words } = parseKeyValues(output)
  return {
    commit: value('commit'),
    bootstrapUrl: value('bootstrap'),
    // resolv.conf supports only port 53, so resolvers on other ports are left out.
    resolvers: words('resolvers')
      .map(each => each.replace(/:53$/, ''))
      .filter(isIPv4),
    ownFiles: operatorFiles.filter(path => words('own').includes(path)),
    hasPrograms: value('programs') !== undefined,
    hasZookeeper: value('zookeeper') !== undefined,
    hasTls: value('tls') !== undefined,
    agentId: value('agent'),
  }
}
