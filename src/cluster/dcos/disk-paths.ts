// The paths of the data that fills the disks of a DC/OS node.
import { defaultMesosWorkDirs, zookeeperDataLocation } from './service-data.ts'

export const diskUsagePaths = {
  dcos: '/opt/mesosphere',
  /** The agent's default work directory. config.yaml may change it, see `mesosFolder`. */
  agent: defaultMesosWorkDirs.agent,
  /** The file with the operator's settings for the agent (dcos/dcos dcos-mesos-slave.service). */
  agentSettings: '/var/lib/dcos/mesos-slave-common',
  logs: '/var/log',
  journal: '/var/log/journal',
  zookeeper: zookeeperDataLocation.root,
  /** A folder in memory, which is still writable when the disk is full. Only root can create files there. */
  run: '/run',
} as const
export type DiskUsagePaths = { readonly [K in keyof typeof diskUsagePaths]: string }
