// Reads the cluster's id from ZooKeeper.
import { OperationError } from '../../../base/errors.ts'
import { NoNodeError } from './errors.ts'
import type { ZookeeperSession } from './session.ts'

/** The znode that holds the cluster id. DC/OS' masters keep the same id in a file. */
const path = '/cluster-id'

const shape = /^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/i

export class NoClusterIdError extends OperationError {
  override readonly name = 'NoClusterIdError'
}

/**
 * Reads the DC/OS cluster id from ZooKeeper.
 * @throws NoClusterIdError if the znode is missing or does not contain a UUID
 */
export async function readClusterId(session: ZookeeperSession): Promise<string> {
  let clusterId: string
  try {
    clusterId = (await session.get(path)).data.toString('utf8').trim()
  } catch (error) {
    if (!(error instanceof NoNodeError)) throw error
    throw new NoClusterIdError(`ZooKeeper has no ${path}: this is no DC/OS cluster, or it has never come up`, {
      cause: error,
    })
  }
  if (!shape.test(clusterId))
    throw new NoClusterIdError(`ZooKeeper's ${path} holds ${JSON.stringify(clusterId.slice(0, 80))}, wanted a UUID`)
  return clusterId
}
