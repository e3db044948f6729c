// The paths of the data that fills the disks of a DC/OS node.
import { usualMesosFolder } from './mesos-folders.ts'
import { zookeeperData } from './service-data.ts'

export const diskPlaces = {
  dcos: '/opt/mesosphere',
  /** The agent's default work directory. config.yaml may change it, see `mesosFolder`. */
  agent: usualMesosFolder.agent,
  /** The file with the operator's settings for the agent (dcos/dcos dcos-mesos-slave.service). */
  agentSettings: '/var/lib/dcos/mesos-slave-common',
  logs: '/var/log',
  journal: '/var/log/journal',
  zookeeper: zookeeperData.root,
  /** This folder is in memory, so it still works when the disk is full. Only root can create files there. */
  run: '/run',
} as const
export type DiskPlaces = { readonly [K in keyof typeof diskPlaces]: string }
