// Where the things are that fill the disks of a DC/OS node.
import { usualMesosFolder } from './mesos-folders.ts'
import { zookeeperData } from './service-data.ts'

export const diskPlaces = {
  dcos: '/opt/mesosphere',
  /** Unless config.yaml has another place, see `mesosFolder`. */
  agent: usualMesosFolder.agent,
  /** What operators set for the agent (dcos/dcos dcos-mesos-slave.service). */
  agentSettings: '/var/lib/dcos/mesos-slave-common',
  logs: '/var/log',
  journal: '/var/log/journal',
  zookeeper: zookeeperData.root,
  /** In memory, so that a full disk is no reason; only root makes files there. */
  run: '/run',
} as const
export type DiskPlaces = { readonly [K in keyof typeof diskPlaces]: string }
