// Where a service that was built with the DC/OS SDK keeps its state, and how it names its role. Pure.
// Source: mesosphere/dcos-commons, CuratorUtils.getServiceRootPath and SchedulerUtils.

/** `/data/kafka` and `data/kafka` → `data__kafka`: one name, however a person, Mesos or ZooKeeper writes it. */
export const serviceKey = (name: string): string => name.replace(/^\/+/, '').replaceAll('/', '__')

/** What comes before the key in the name of its znode. */
export const serviceTop = '/dcos-service-'

const roleEnd = '-role'

/** `data__kafka-role` and `slave_public/data__kafka-role` → `data__kafka`; undefined for roles of other kinds. */
export function serviceOfRole(role: string): string | undefined {
  const last = role.slice(role.lastIndexOf('/') + 1)
  return last.endsWith(roleEnd) && last !== roleEnd ? last.slice(0, -roleEnd.length) : undefined
}
