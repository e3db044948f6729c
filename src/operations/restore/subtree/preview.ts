// Describes what the restore of a subtree would change.

import { counted, listSome } from '../../../base/text/list-some.ts'
import { liveAt } from '../../../cluster/dcos/live-znodes.ts'
import type { ByteString } from '../../../formats/zookeeper/jute.ts'
import { renderPath } from '../../../formats/zookeeper/print-tree.ts'
import type { Subtree } from '../../../plan/actions.ts'
import { notes } from '../../../plan/words.ts'
import { hasContainers } from './changes.ts'
import { type Changed, type Difference, isNothing, pathOfChange } from './compare.ts'
import type { Wanted } from './wanted.ts'

export interface Planned {
  readonly subtree: Subtree
  readonly wanted: Wanted
  /** A description of which state the backup holds. */
  readonly of: string
  readonly difference: Difference
  readonly isDcos: boolean
  readonly hasCredentials: boolean
  /** The ZooKeeper version of the oldest server. */
  readonly version: string | undefined
}

/** Servers refuse larger requests, unless their jute.maxbuffer was raised. */
const largestData = 0xfffff - 4096

export function previewSubtree(planned: Planned): readonly string[] {
  return [...changes(planned), ...staying(planned), ...clientWarnings(planned), ...losses(planned)]
}

const names = (paths: readonly ByteString[]): string =>
  listSome(paths.map(path => renderPath(path === '/' ? '' : path)))

function changes({ subtree, wanted, of, difference }: Planned): readonly string[] {
  const { creates, sets, acls, counters, removes, current } = difference
  const line = (what: string, changes: readonly Changed[]) =>
    changes.length > 0 && `${what} ${changes.length}: ${names(changes.map(pathOfChange))}`
  const made = new Set(creates.map(pathOfChange))
  const changedAcls = acls.filter(({ path }) => !made.has(path))
  const gaps = counters.reduce((sum, { by }) => sum + by, 0)
  return notes(
    `${subtree.path} in the backup: ${counted(wanted.znodes.size, 'znode')}, ${of}. ${subtree.into} now: ${counted(current.znodes, 'znode')}.`,
    isNothing(difference) && 'Nothing to do: it already matches the backup.',
    line('Will create', creates),
    line('Will update the data of', sets),
    line('Will update the ACL of', changedAcls),
    line('Will DELETE', removes),
    gaps > 0 &&
      `Sequence numbers continue as in the backup. To get there, ${gaps} temporary znodes are created and deleted below ${counted(counters.length, 'parent')}.`,
  )
}

function staying({ subtree, wanted, difference }: Planned): readonly string[] {
  const { stays, inTheWay, unseen } = difference
  const { how } = subtree
  return notes(
    stays.differing > 0 &&
      `Changed since the backup, and kept: ${counted(stays.differing, 'znode')}. --how overwrite would undo that.`,
    stays.unknown > 0 &&
      how !== 'mirror' &&
      `Created since the backup, and kept: ${counted(stays.unknown, 'znode')}. --how mirror would delete them.`,
    stays.unknown > 0 &&
      how === 'mirror' &&
      `Not in the backup, not deleted: ${counted(stays.unknown, 'znode')}, because clients have ephemeral znodes there.`,
    how === 'mirror' && 'Znodes that are created after this plan was made are not deleted.',
    inTheWay.length > 0 &&
      `NOT restored, with everything below: ${names(inTheWay)}. A client has an ephemeral znode there; stop that client first.`,
    unseen.length > 0 &&
      `Not readable, not changed: ${names(unseen)}. Set zookeeper.auth in the cluster file to get access.`,
    wanted.ephemerals.size > 0 &&
      `Not restored: ${counted(wanted.ephemerals.size, 'ephemeral znode')}, because the sessions are gone.`,
    wanted.members > 0 &&
      `Not restored: ${counted(wanted.members, 'member')} of Mesos' replicated logs, because the masters write them themselves.`,
  )
}

function clientWarnings({ subtree, wanted, difference, isDcos }: Planned): readonly string[] {
  const { ephemerals } = difference.current
  const sessions = new Set(ephemerals.values())
  const warnings = isDcos ? liveAt(Buffer.from(subtree.into).toString('latin1'), wanted.znodes.keys()) : []
  return notes(
    ...warnings.map(
      ({ path, whose, first }) =>
        `${renderPath(path)} is ${whose}. Stop this first, or it will overwrite the restored data: ${first}.`,
    ),
    sessions.size > 0 &&
      `${counted(sessions.size, 'client')} with ephemeral znodes there will see the changes one by one (${names([...ephemerals.keys()])}).`,
  )
}

function losses({ wanted, difference, hasCredentials, version }: Planned): readonly string[] {
  const temporary = difference.creates.filter(({ temporarily }) => temporarily).length
  const containers = difference.creates.filter(({ znode }) => znode.kind === 'container').length
  const large = difference.creates
    .filter(({ znode }) => (znode.data?.length ?? 0) > largestData)
    .map(({ znode }) => znode.path)
  return notes(
    temporary > 0 &&
      !hasCredentials &&
      `${counted(temporary, 'znode')} can be written by anyone until everything below is restored, because the cluster file has no zookeeper.auth.`,
    containers > 0 &&
      !hasContainers(version) &&
      `${counted(containers, 'container')} will become persistent znodes: ZooKeeper ${version ?? 'of an unknown version'} has no containers.`,
    wanted.ttls > 0 && `${counted(wanted.ttls, 'TTL znode')} will become persistent znodes.`,
    large.length > 0 && `Too large for the servers unless you raise jute.maxbuffer: ${names(large)}.`,
    'Restored znodes get new versions, zxids and times.',
  )
}
