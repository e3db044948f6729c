// Says what dcosctl leaves out where the members of an ensemble also run Mesos masters, without DC/OS.

import { formatFullList } from '../../../base/text/format.ts'
import { compareNamesNaturally } from '../../../plan/facts/ranks.ts'
import type { NodeName } from '../../../plan/types.ts'
import type { ZookeeperSetup } from '../../ensemble/installation.ts'

/** Returns a note, or none if no member runs a Mesos master. */
export function describePlainMesos(
  setupByMember: Iterable<readonly [NodeName, Pick<ZookeeperSetup, 'hasMesosMaster'>]> = [],
): readonly string[] {
  const names = [...setupByMember].flatMap(([name, { hasMesosMaster }]) => (hasMesosMaster ? name : []))
  if (names.length === 0) return []
  return [
    `A Mesos master runs on ${formatFullList(names.toSorted(compareNamesNaturally))}. Without DC/OS, dcosctl does not back up its replicated log, and does not watch its quorum.`,
  ]
}
