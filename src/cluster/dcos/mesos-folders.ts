// Finds the Mesos work directory on a node. config.yaml can set it (mesos_master_work_dir, mesos_agent_work_dir).

/** The defaults of DC/OS (dcos/dcos gen/calc.py). */
export const defaultMesosWorkDirs = { master: '/var/lib/dcos/mesos/master', agent: '/var/lib/mesos/slave' } as const

/**
 * Defines the shell function `mesosFolder master|agent`, which prints the work directory. It reads the units'
 * environment files in order, and the last value wins (dcos/dcos packages/mesos/extra). An interrupted upgrade may have
 * left only etc.old.
 */
export const mesosWorkDirShellFunction = `
mesosFolder() {
  case $1 in
    master)
      echo MESOS_WORK_DIR=${defaultMesosWorkDirs.master}
      cat /opt/mesosphere/etc.old/mesos-master /opt/mesosphere/etc/mesos-master /opt/mesosphere/etc/mesos-master-extras \\
        /run/dcos/etc/mesos-master /etc/mesosphere/mesos/master.env 2>/dev/null ;;
    agent)
      echo MESOS_WORK_DIR=${defaultMesosWorkDirs.agent}
      cat /opt/mesosphere/etc.old/mesos-slave-common /opt/mesosphere/etc/mesos-slave-common \\
        /opt/mesosphere/etc/mesos-slave-common-extras /var/lib/dcos/mesos-slave-common \\
        /run/dcos/etc/mesos-slave /etc/mesosphere/mesos/agent.env 2>/dev/null ;;
  esac | sed -n "s/^MESOS_WORK_DIR=[\\"']*\\(\\/[^\\"']*\\).*/\\1/p" | tail -n 1
}
`
