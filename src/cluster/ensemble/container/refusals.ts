// What dcosctl leaves to whoever describes a container.

import { basename } from 'node:path/posix'
import { refusedError } from '../../../base/errors.ts'
import type { ActionableProblem } from '../../../base/findings.ts'
import { formatFullList } from '../../../base/text/format.ts'
import { type Suggestion, shell, suggest } from '../../../base/text/suggestion.ts'
import type { ClusterFile, EnsembleMember } from '../../config/schema.ts'
import type { ZookeeperSetup } from '../installation.ts'
import { listLooseFolders } from './inspect.ts'

export const listMembersInContainers = ({ members = [] }: ClusterFile): readonly EnsembleMember[] =>
  members.filter(({ container }) => container)

export const hasContainers = (file: ClusterFile): boolean => listMembersInContainers(file).length > 0

const adviceByChange = {
  image: suggest`name the new image in the compose file on each member, then:  dcosctl upgrade --to VERSION --install-command 'docker compose -f FILE up -d SERVICE'`,
  settings: suggest`change the compose file on each member, then:  dcosctl node restart --members --install-command 'docker compose -f FILE up -d SERVICE' --reason '…'`,
  'list of members': suggest`change it in the compose files, one member at a time, then write a new cluster file:  dcosctl init --zookeeper HOST --config new.yaml`,
}

/** @throws DcosctlError REFUSED */
export function refuseForContainers(file: ClusterFile, change: keyof typeof adviceByChange): void {
  const names = listMembersInContainers(file).map(({ name }) => name)
  if (names.length > 0)
    throw refusedError(
      `ZooKeeper on ${formatFullList(names)} runs in a container, whose ${change} dcosctl does not change.`,
      adviceByChange[change],
    )
}

/** Returns the commands that put loose data into folders of the host, or undefined if there is none. */
export function suggestMovingToBindMounts(member: EnsembleMember, setup: ZookeeperSetup): Suggestion | undefined {
  const folders = [...listLooseFolders(setup, 'none'), ...listLooseFolders(setup, 'anonymous')]
  if (!setup.container || folders.length === 0) return undefined
  const { runtime, name, isRemovedAtStop } = setup.container
  const target = `/srv/${name}-volumes`
  const copies = folders.map(
    folder => shell`${runtime} cp ${`${name}:${folder}`} - | tar -xpf - --numeric-owner -C ${target}`,
  )
  // A stop could delete it, or make its unit replace it.
  const halt = shell`${runtime} ${isRemovedAtStop || member.unit ? 'pause' : 'stop'} ${name}`
  const mounts = formatFullList(folders.map(folder => `${target}/${basename(folder)}:${folder}`))
  return suggest`one member at a time: copy its data with this command, add the mounts ${mounts}, remove the container, and create it again:  dcosctl node exec ${member.name} --sudo -- ${[shell`mkdir ${target}`, halt, ...copies].join(' && ')}`
}

/** The risk that the operator's command leaves data behind. */
export const anonymousVolumesRisk = 'anonymous-volumes'

/**
 * Call it before the operator's command, which may recreate the container. Whether the next one gets the anonymous
 * volumes depends on the command, on Compose's version and on the image.
 * @returns the nodes with anonymous volumes, and what to say of them
 * @throws DcosctlError REFUSED for data on no volume
 */
export function assessLooseData(
  members: readonly (readonly [EnsembleMember, ZookeeperSetup])[],
): (ActionableProblem & { readonly nodes: readonly string[] }) | undefined {
  const find = (kind: 'none' | 'anonymous') => {
    const loose = members.filter(([, setup]) => listLooseFolders(setup, kind).length > 0)
    const [suggestion] = loose.flatMap(([member, setup]) => suggestMovingToBindMounts(member, setup) ?? [])
    const nodes = loose.map(([{ name }]) => name)
    const folders = formatFullList([...new Set(loose.flatMap(([, setup]) => listLooseFolders(setup, kind)))])
    const place = kind === 'none' ? 'no volume' : 'an anonymous volume, which the next container may not get'
    const message = `Your command may recreate the container on ${formatFullList(nodes)}, and its data in ${folders} is on ${place}.`
    return suggestion === undefined ? undefined : { nodes, message, suggestion }
  }
  const unmounted = find('none')
  if (unmounted) throw refusedError(unmounted.message, unmounted.suggestion)
  return find('anonymous')
}
