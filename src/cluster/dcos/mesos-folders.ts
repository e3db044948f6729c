// Where Mesos keeps its data on a node: config.yaml may say (mesos_master_work_dir, mesos_agent_work_dir).

/** DC/OS' own (dcos/dcos gen/calc.py). */
export const usualMesosFolder = { master: '/var/lib/dcos/mesos/master', agent: '/var/lib/mesos/slave' } as const

/**
 * `mesosFolder master|agent` prints it. The files are those of the units, in their order: the last one counts
 * (dcos/dcos packages/mesos/extra). An interrupted upgrade may have left only etc.old.
 */
export const mesosFolderFunction = `
mesosFolder() {
  case $1 in
    master)
      echo MESOS_WORK_DIR=${usualMesosFolder.master}
      cat /opt/mesosphere/etc.old/mesos-master /opt/mesosphere/etc/mesos-master /opt/mesosphere/etc/mesos-master-extras \\
        /run/dcos/etc/mesos-master /etc/mesosphere/mesos/master.env 2>/dev/null ;;
    agent)
      echo MESOS_WORK_DIR=${usualMesosFolder.agent}
      cat /opt/mesosphere/etc.old/mesos-slave-common /opt/mesosphere/etc/mesos-slave-common \\
        /opt/mesosphere/etc/mesos-slave-common-extras /var/lib/dcos/mesos-slave-common \\
        /run/dcos/etc/mesos-slave /etc/mesosphere/mesos/agent.env 2>/dev/null ;;
  esac | sed -n "s/^MESOS_WORK_DIR=[\\"']*\\(\\/[^\\"']*\\).*/\\1/p" | tail -n 1
}
`
