// Maps the name of a DC/OS SDK service to its znode and its Mesos role. Pure. Source: mesosphere/dcos-commons,
// CuratorUtils.getServiceRootPath and SchedulerUtils.

/**
 * Returns one spelling for the forms that people, Mesos and ZooKeeper use: `/data/kafka` and `data/kafka` become
 * `data__kafka`.
 */
export const serviceKey = (name: string): string => name.replace(/^\/+/, '').replaceAll('/', '__')

/** A service's znode is this prefix followed by its normalized name. */
export const serviceTop = '/dcos-service-'

const roleEnd = '-role'

/**
 * Returns `data__kafka` for `data__kafka-role` or `slave_public/data__kafka-role`, and undefined for other kinds of
 * roles.
 */
export function serviceOfRole(role: string): string | undefined {
  const last = role.slice(role.lastIndexOf('/') + 1)
  return last.endsWith(roleEnd) && last !== roleEnd ? last.slice(0, -roleEnd.length) : undefined
}
