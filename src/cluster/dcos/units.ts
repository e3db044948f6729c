// The names of DC/OS' systemd units (dcos/dcos packages), and commands to suggest when one fails.

import { type ShellCommand, type Suggestion, shell, suggest } from '../../base/text/suggestion.ts'

/** The prefix of all DC/OS units. Operators may omit it when they name a unit. */
export const dcosUnitPrefix = 'dcos-'

export const dcosUnits = {
  zookeeper: 'dcos-exhibitor',
  mesosMaster: 'dcos-mesos-master',
  agent: 'dcos-mesos-slave',
  publicAgent: 'dcos-mesos-slave-public',
  marathon: 'dcos-marathon',
  metronome: 'dcos-metronome',
  iam: 'dcos-bouncer',
  iamDatabase: 'dcos-cockroach',
  etcd: 'dcos-etcd',
  dns: 'dcos-net',
  adminRouter: 'dcos-adminrouter',
} as const

type Unit = keyof typeof dcosUnits

/** Returns the command that shows a unit's log, for someone logged in to the node. */
export const buildJournalctlCommand = (unitKey: Unit): ShellCommand => shell`journalctl -u ${dcosUnits[unitKey]}`

/** Returns the dcosctl command that shows a unit's log on these nodes, or on all masters. */
export const buildNodeLogsCommand = (unitKey: Unit, ...nodeNames: readonly string[]): ShellCommand =>
  shell`dcosctl node logs ${nodeNames.length > 0 ? nodeNames : '--masters'} --unit ${dcosUnits[unitKey]}`

/**
 * Returns a hint with a command that restarts a unit. The command prints the log first, because a restart often helps
 * but would bury the cause in new log lines.
 */
export const suggestUnitRestart = (nodeName: string, unitKey: Unit): Suggestion =>
  suggest`see why ${dcosUnits[unitKey]} is down on ${nodeName}, and restart it:  ${buildSudoExecCommand([nodeName], shell`'${buildJournalctlCommand(unitKey)} -n 20; systemctl restart --no-block ${dcosUnits[unitKey]}'`)}`

export const marathonLogsSuggestion = suggest`see why Marathon does not start:  ${buildNodeLogsCommand('marathon')}`

/** Returns the dcosctl command that runs `command` as root on these nodes. */
export const buildSudoExecCommand = (nodeNames: readonly string[], command: ShellCommand): ShellCommand =>
  shell`dcosctl node exec ${nodeNames} --sudo -- ${command}`

/** The units of an agent that read the cluster id when they start (dcos/dcos dcos_internal_utils/cli.py). */
export const agentUnitsThatReadClusterId: readonly string[] = [
  'dcos-net',
  'dcos-telegraf',
  'dcos-metrics-agent',
  'dcos-calico-felix',
]

/** The unit that installs the packages on a new node, and then starts all others. */
export const setupUnit = 'dcos-setup.service'
