// The names of DC/OS' systemd units (dcos/dcos packages), and commands to suggest when one fails.

/** The prefix of all DC/OS units. Operators may omit it when they name a unit. */
export const unitPrefix = 'dcos-'

export const units = {
  zookeeper: 'dcos-exhibitor',
  mesosMaster: 'dcos-mesos-master',
  agent: 'dcos-mesos-slave',
  publicAgent: 'dcos-mesos-slave-public',
  marathon: 'dcos-marathon',
  metronome: 'dcos-metronome',
  iamDatabase: 'dcos-cockroach',
  etcd: 'dcos-etcd',
  dns: 'dcos-net',
  adminRouter: 'dcos-adminrouter',
} as const

type Unit = keyof typeof units

/** Returns the command that shows a unit's log, for someone logged in to the node. */
export const logOf = (unit: Unit): string => `journalctl -u ${units[unit]}`

/** Returns the dcosctl command that shows a unit's log on these nodes, or on all masters. */
export const logsOf = (unit: Unit, ...nodes: readonly string[]): string =>
  `dcosctl node logs ${nodes.join(' ') || '--masters'} --unit ${units[unit]}`

/**
 * The suggested command prints the log first, because a restart often helps but would bury the cause in new log lines.
 */
export const restartOn = (node: string, unit: Unit): string =>
  `see why ${units[unit]} is down on ${node}, and restart it:  ${asRootOn([node], `'${logOf(unit)} -n 20; systemctl restart --no-block ${units[unit]}'`)}`

export const whyNoMarathon = `see why Marathon does not start:  ${logsOf('marathon')}`

/**
 * Returns the dcosctl command that runs `command` as root on these nodes. The caller must quote untrusted words in
 * `command`.
 */
export const asRootOn = (nodes: readonly string[], command: string): string =>
  `dcosctl node exec ${nodes.join(' ')} --sudo -- ${command}`
