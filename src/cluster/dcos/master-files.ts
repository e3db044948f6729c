// Files that you need to build the same DC/OS master again, relative to the root.

export const clusterIdFile = 'var/lib/dcos/cluster-id'
export const dcosVersionFile = 'opt/mesosphere/etc/dcos-version.json'
export const expandedConfigFile = 'opt/mesosphere/etc/expanded.config.json'
export const configYamlFile = 'opt/mesosphere/etc/user.config.full.yaml'

/** With `master_discovery: static`, every node has the masters' addresses in this file, as a JSON list. */
export const masterListFile = '/opt/mesosphere/etc/master_list'

/** The files of a master that no installer provides. A recovery puts back these, and those in `masterOwnFolders`. */
export const masterOwnFiles: readonly string[] = [
  'var/lib/dcos/mesos-slave-common',
  'var/lib/dcos/mesos-resources',
  'var/lib/dcos/marathon/environment',
  'var/lib/dcos/metronome/environment',
]

export const masterOwnFolders: readonly string[] = [
  'etc/mesosphere/mesos',
  'var/lib/dcos/exhibitor-tls-artifacts',
  'var/lib/dcos/pki',
  'var/lib/dcos/secrets',
  'var/lib/dcos/telegraf/telegraf.d',
]

/** The configuration files to back up from a master. The list comes from dcos/dcos and the DC/OS documentation. */
export const masterConfigFiles = [
  'etc/mesosphere',
  'opt/mesosphere/etc/user.config.yaml',
  configYamlFile,
  expandedConfigFile,
  dcosVersionFile,
  'opt/mesosphere/active.buildinfo.full.json',
  clusterIdFile,
  ...masterOwnFolders.filter(folder => !folder.startsWith('etc/mesosphere/')),
  ...masterOwnFiles,
] as const

/**
 * Returns `open` or `enterprise` from the text of the version file, or undefined for older releases, which don't say.
 */
export const parseDcosVariant = (text: string): string | undefined => /"dcos-variant": *"(\w+)"/.exec(text)?.[1]
