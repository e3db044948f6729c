// What dcosctl leaves to whoever describes a container.

import { refusedError } from '../../../base/errors.ts'
import { formatFullList } from '../../../base/text/format.ts'
import { suggest } from '../../../base/text/suggestion.ts'
import type { ClusterFile } from '../../config/schema.ts'
import type { ZookeeperSetup } from '../installation.ts'
import { listLooseFolders } from './inspect.ts'

const listMembersInContainers = ({ members = [] }: ClusterFile): readonly string[] =>
  members.flatMap(({ name, container }) => (container ? name : []))

export const hasContainers = (file: ClusterFile): boolean => listMembersInContainers(file).length > 0

const adviceByChange = {
  image: suggest`name the new image in the compose file on each member, then:  dcosctl upgrade --to VERSION --install-command 'docker compose -f FILE up -d'`,
  settings: suggest`change the compose file on each member, then:  dcosctl node restart --members --install-command 'docker compose -f FILE up -d' --reason '…'`,
  'list of members': suggest`change it in the compose files, one member at a time, then write a new cluster file:  dcosctl init --zookeeper HOST --config new.yaml`,
}

/** @throws DcosctlError REFUSED */
export function refuseForContainers(file: ClusterFile, change: keyof typeof adviceByChange): void {
  const names = listMembersInContainers(file)
  if (names.length > 0)
    throw refusedError(
      `ZooKeeper on ${formatFullList(names)} runs in a container, whose ${change} dcosctl does not change.`,
      adviceByChange[change],
    )
}

/**
 * Call it before the operator's command, which may recreate the container.
 * @throws DcosctlError REFUSED
 */
export function assertDataOutlivesContainer(node: string, setup: ZookeeperSetup | undefined): void {
  const folders = setup ? listLooseFolders(setup, 'none') : []
  if (folders.length > 0)
    throw refusedError(
      `Your command may recreate the container on ${node}, and its data in ${formatFullList(folders)} is on no volume.`,
      suggest`see what to do:  dcosctl check`,
    )
}

/** `compose up` hands an anonymous volume on to the new container, so this is no refusal. */
export function describeAnonymousVolumes(node: string, setup: ZookeeperSetup | undefined): string | undefined {
  const folders = setup ? listLooseFolders(setup, 'anonymous') : []
  return folders.length === 0
    ? undefined
    : `On ${node}, an anonymous volume holds ${formatFullList(folders)}. After \`docker rm\` or \`compose down\`, the new container starts without that data.`
}
