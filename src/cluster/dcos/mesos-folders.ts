/** The defaults of DC/OS (dcos/dcos gen/calc.py). */
export const defaultMesosWorkDirs = { master: '/var/lib/dcos/mesos/master', agent: '/var/lib/mesos/slave' } as const
