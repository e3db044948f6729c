// Maps the name of a DC/OS SDK service to its znode and its Mesos role. Pure. Source: mesosphere/dcos-commons,
// CuratorUtils.getServiceRootPath and SchedulerUtils.

/**
 * Returns one spelling for the forms that people, Mesos and ZooKeeper use: `/data/kafka` and `data/kafka` become
 * `data__kafka`.
 */
export const normalizeServiceName = (rawName: string): string => rawName.replace(/^\/+/, '').replaceAll('/', '__')

/** A service's znode is this prefix followed by its normalized name. */
export const serviceZnodePrefix = '/dcos-service-'

/** Returns `data/kafka` for `/dcos-service-data__kafka`, and undefined for any other kind of path. */
export const getSdkServiceName = (root: string): string | undefined =>
  /^\/dcos-service-([^/]+)$/.exec(root)?.[1]?.replaceAll('__', '/')

const roleSuffix = '-role'

/**
 * Returns `data__kafka` for `data__kafka-role` or `slave_public/data__kafka-role`, and undefined for other kinds of
 * roles.
 */
export function getServiceNameFromRole(mesosRole: string): string | undefined {
  const leafRole = mesosRole.slice(mesosRole.lastIndexOf('/') + 1)
  return leafRole.endsWith(roleSuffix) && leafRole !== roleSuffix ? leafRole.slice(0, -roleSuffix.length) : undefined
}

/** Returns the path below which DC/OS' Marathon, Metronome or an SDK service keeps this znode. */
export const findDcosSchedulerRoot = (path: string): string | undefined =>
  /^(\/(?:marathon|metronome|dcos-service-[^/]+))(?:\/|$)/.exec(path)?.[1]
