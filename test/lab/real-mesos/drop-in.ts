// Makes a node's Mesos unit start the real program. A drop-in outlives upgrades.
import type { NodeFile } from '../node-files.ts'
import { type JsonObject, textAt } from '../services/json.ts'
import { masterFlags } from '../services/mesos-flags.ts'
import type { NodeConfig } from '../services/node-config.ts'
import { startMesos } from '../services/units.ts'

/** Where nodes have the installed Mesos. */
export const realMesosOfNode = '/opt/lab/mesos'

const launchers = '/opt/lab/repo/test/lab/real-mesos/launchers'

const zookeeperUrl = ({ masters }: NodeConfig): string =>
  `zk://${masters.map((_, index) => `zk-${index + 1}.zk:2181`).join(',')}/mesos`

const ofMaster = (config: NodeConfig): JsonObject => ({
  ...masterFlags(config),
  zk: zookeeperUrl(config),
  // Mesos refuses less.
  agent_reregister_timeout: '10mins',
})

const ofAgent = (config: NodeConfig): JsonObject => ({
  ip: config.address,
  port: '5051',
  master: zookeeperUrl(config),
  zk_session_timeout: textAt(masterFlags(config), 'zk_session_timeout'),
  runtime_dir: '/run/mesos',
  // Executors that are slower to come back are killed. The usual 2 s are too few on a busy machine.
  executor_reregistration_timeout: '5secs',
  launcher_dir: launchers,
  ...(config.docker && { containerizers: 'docker,mesos' }),
  // Mesos 1.11 does not know cgroup v2.
  launcher: 'posix',
  isolation: 'posix/cpu,posix/mem',
  systemd_enable_support: 'false',
})

/** The unit's environment files win over these flags, so work directories and attributes are set as on DC/OS. */
export function realMesosDropIn(config: NodeConfig): NodeFile {
  const isMaster = config.role === 'master'
  const hasDocker = config.docker && !isMaster
  const flags = Object.entries(isMaster ? ofMaster(config) : ofAgent(config))
  const lines = [
    '[Unit]',
    `Description=Apache Mesos ${config.role}`,
    ...(hasDocker ? ['Wants=docker.service', 'After=docker.service'] : []),
    '[Service]',
    ...(hasDocker ? [`Environment=LAB_MOUNT_TABLE=${launchers}/mount-table`] : []),
    ...flags.map(([name, value]) => `Environment=MESOS_${name.toUpperCase()}=${value}`.replaceAll('%', '%%')),
    // Tasks outlive their agent. On DC/OS, they run in a slice of their own.
    'KillMode=process',
    'ExecStart=',
    `ExecStart=${startMesos} ${launchers}/mesos ${config.role}`,
  ]
  return {
    path: `/etc/systemd/system/dcos-mesos-${isMaster ? 'master' : 'slave'}.service.d/real-mesos.conf`,
    content: `${lines.join('\n')}\n`,
  }
}
