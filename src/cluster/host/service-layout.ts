// Tells the scripts of this folder which services a node should run, and where their data is.
//
// A layout is the beginning of a script. It sets `services` to words of the form SERVICE/UNIT/PORT, where UNIT is empty
// for a server that was started by hand. `dataDir`, `logDir` and `config` are ZooKeeper's, `workDir` is Mesos', and
// `owner` is ZooKeeper's user if its unit names none. `others` are further units that should run if they are installed.
// Each may be empty. A server in a container has no UNIT and no `config`, but a `container`, its `runtime` and perhaps a
// `containerUnit`.

import type { ScriptVariables } from '../../base/shell/script.ts'
import { marathonPort } from '../../clients/marathon/marathon.ts'
import { agentPort } from '../../clients/mesos/agents.ts'
import { mesosMasterPort } from '../../clients/mesos/master.ts'
import { dcosDataDir, dcosZookeeperServerSettings as zookeeper } from '../dcos/service-data.ts'
import { dcosUnits } from '../dcos/units.ts'

export const diagnosedServices = ['zookeeper', 'mesosMaster', 'marathon', 'agent', 'publicAgent'] as const
export type DiagnosedServiceName = (typeof diagnosedServices)[number]

const toWord = (service: DiagnosedServiceName, port: number): string => `${service}/${dcosUnits[service]}/${port}`

const { dns, etcd, iamDatabase, iam, adminRouter, metronome } = dcosUnits

/** The services of a master besides ZooKeeper, Mesos and Marathon. */
export const otherMasterUnits: readonly string[] = [etcd, dns, iamDatabase, iam, adminRouter, metronome]

export const dcosServiceLayout: ScriptVariables = {
  masterServices: [
    toWord('zookeeper', zookeeper.port),
    toWord('mesosMaster', mesosMasterPort),
    toWord('marathon', marathonPort),
  ].join(' '),
  masterOthers: otherMasterUnits.join(' '),
  agentService: toWord('agent', agentPort),
  publicAgentService: toWord('publicAgent', agentPort),
  agentOthers: `docker ${dns}`,
  dataDir: zookeeper.dataDir,
  logDir: zookeeper.dataLogDir,
  config: `${dcosDataDir}/exhibitor/conf/zoo.cfg`,
  owner: '',
}

interface MemberServer {
  readonly unit?: string | undefined
  readonly clientPort: number
  readonly runAs: string
  readonly dataDir: string
  readonly dataLogDir?: string | undefined
  readonly config?: string | undefined
  readonly container?:
    | { readonly runtime: string; readonly name: string; readonly published?: boolean | undefined }
    | undefined
}

export function buildMemberServiceLayout(memberServer: MemberServer): ScriptVariables {
  const { unit = '', clientPort, runAs, dataDir, dataLogDir = dataDir, config = '', container } = memberServer
  if (container)
    return {
      ...buildMemberServiceLayout({ clientPort, runAs: runAs.replace(/:.*/, ''), dataDir, dataLogDir }),
      ...{ container: container.name, runtime: container.runtime, containerUnit: unit },
      ...(container.published === false && { isUnpublished: 'true' }),
    }
  const serviceUnitPortWord = `zookeeper/${unit.replace(/\.service$/, '')}/${clientPort}`
  return { services: serviceUnitPortWord, dataDir, logDir: dataLogDir, config, owner: runAs, workDir: '', others: '' }
}
