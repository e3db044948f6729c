// Checks that ZooKeeper has no quorum, and that a member's files are readable.

import { errorMessage } from '../../base/errors.ts'
import { suggest } from '../../base/text/suggestion.ts'
import { formatHex } from '../../formats/zookeeper/damage.ts'
import { hasReadableMemberDisk } from '../../plan/facts/member-on-disk.ts'
import { listMasterNames } from '../context/cluster-context.ts'
import { isTransientOutage } from '../discovery/outage.ts'
import { isTlsRefused, probeQuorum, readMemberZxidsFromDisk } from '../discovery/zookeeper-on-disk.ts'
import type { GateCheck } from './checker.ts'

export const offlineBackupPossibleCheck: GateCheck<'zookeeper-at-rest'> = async ({ masters }, ctx) => {
  const wanted = 'no quorum, and a master whose files can be read'
  const quorum = await probeQuorum(ctx)
  if (quorum === 'serves') {
    return {
      well: false,
      saw: 'ZooKeeper has a quorum again',
      wanted,
      remedy: suggest`take a normal backup:  dcosctl backup`,
    }
  }
  const isUnaskable = isTlsRefused(quorum)
  // Masters that are switched off are fine, but at least one server must be seen not to serve.
  if (
    quorum !== 'none' &&
    !isUnaskable &&
    (quorum.unknown.length === listMasterNames(ctx).length || !quorum.unknown.every(isTransientOutage))
  ) {
    const saw = `ZooKeeper can't be asked: ${[...new Set(quorum.unknown.map(errorMessage))].join('; ')}`
    return { well: false, unknown: true, saw, wanted, remedy: 'make a master reachable by SSH' }
  }
  const members = (await readMemberZxidsFromDisk(ctx)).filter(({ name }) => masters.includes(name))
  const [best] = members.filter(hasReadableMemberDisk)
  if (best)
    return {
      well: true,
      saw: `${isUnaskable ? 'no server can be asked' : 'no server that answers has a quorum'}; ${best.name} has the newest data, up to ${formatHex(best.lastZxid)}`,
      wanted,
    }
  const saw = members.map(member => ('why' in member ? `${member.name}: ${member.why}` : member.name)).join('; ')
  return { well: false, saw, wanted, remedy: 'make a master reachable by SSH' }
}
