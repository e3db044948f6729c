// Decommissions the member of CockroachDB that a master was before it lost its disk.

import { OperationError } from '../../../base/errors.ts'
import { pollUntil } from '../../../base/poll.ts'
import type { ActionHandler } from '../../../cluster/context/cluster-context.ts'
import { buildRetireCommand } from '../../../cluster/dcos/iam-members.ts'
import {
  fetchIamMembership,
  findLivingMember,
  type IamMembership,
} from '../../../cluster/discovery/components/iam-members.ts'
import { runAsRootOnNode } from '../../../cluster/discovery/nodes/node.ts'

/** The gate before the step has waited for the copies, but members write their reports only every ten seconds. */
const reportsSeconds = 30

export const retireIamMemberHandler: ActionHandler<'retire-iam-member'> = {
  probe: async () => 'absent',

  async perform({ node, address }, ctx, { log, signal }) {
    const listOld = ({ members }: IamMembership) =>
      members.filter(member => member.address === address && member.state !== 'alive' && member.state !== 'retired')
    const hasNoOld = (membership: IamMembership) => membership.members.length > 0 && listOld(membership).length === 0
    const findObstacle = (membership: IamMembership): string | undefined => {
      if (!membership.isWhole) return 'not every master has a living member that answers and has every copy'
      return listOld(membership).find(({ state }) => state !== 'dead') && 'the old member does not count as dead yet'
    }
    const lookUntil = (isDone: (membership: IamMembership) => boolean) =>
      pollUntil(reportsSeconds, () => fetchIamMembership(ctx), isDone, { signal })

    const membership = await lookUntil(seen => hasNoOld(seen) || !findObstacle(seen))
    if (hasNoOld(membership)) return `${node} has no dead member to retire`
    const successor = findLivingMember(membership.members, address)
    const obstacle = successor ? findObstacle(membership) : `no living member answers for ${address}`
    if (!successor || obstacle) {
      log(`No member was retired: ${obstacle}. Look again later with \`dcosctl check --all\`.`, 'warning')
      return `no member was retired: ${obstacle}`
    }
    const ids = listOld(membership).map(({ id }) => id)
    const options = { purpose: 'retiring a dead member', timeoutMs: 60_000 }
    await runAsRootOnNode(ctx, node, String(buildRetireCommand(ids, successor)), options)
    if (!hasNoOld(await lookUntil(hasNoOld))) throw new OperationError(`CockroachDB has not retired member ${ids}`)
    return `retired member ${ids.join(' and ')}; ${node} is member ${successor.id} now`
  },
}
