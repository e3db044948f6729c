// Names of DC/OS' systemd units (dcos/dcos packages), and what to type when one fails.

/** Operators may leave it out. */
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

/** The command that shows why a unit does not run, for somebody logged in to its node. */
export const logOf = (unit: Unit): string => `journalctl -u ${units[unit]}`

/** The same for somebody who is not: of these nodes, or of all masters. */
export const logsOf = (unit: Unit, ...nodes: readonly string[]): string =>
  `dcosctl node logs ${nodes.join(' ') || '--masters'} --unit ${units[unit]}`

/** Shows the reason first: a restart often helps, and would push it out of sight. */
export const restartOn = (node: string, unit: Unit): string =>
  `see why ${units[unit]} is down on ${node}, and restart it:  ${asRootOn([node], `'${logOf(unit)} -n 20; systemctl restart --no-block ${units[unit]}'`)}`

export const whyNoMarathon = `see why Marathon does not start:  ${logsOf('marathon')}`

/** What to type on the control host. Words from outside must be quoted in `command`. */
export const asRootOn = (nodes: readonly string[], command: string): string =>
  `dcosctl node exec ${nodes.join(' ')} --sudo -- ${command}`
