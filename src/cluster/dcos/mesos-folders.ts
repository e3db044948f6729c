// Finds the Mesos work directory on a node. config.yaml can set it (mesos_master_work_dir, mesos_agent_work_dir).
import { readScript } from '../../base/shell/script.ts'

/** The defaults of DC/OS (dcos/dcos gen/calc.py). */
export const defaultMesosWorkDirs = { master: '/var/lib/dcos/mesos/master', agent: '/var/lib/mesos/slave' } as const

export const mesosWorkDirShellFunction = readScript(import.meta, 'scripts/mesos-folder.sh')
