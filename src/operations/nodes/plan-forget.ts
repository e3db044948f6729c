// Plans `agent forget`, and refuses if the agent may still run tasks. Changes nothing.

import { resolve } from 'node:path'
import { forgetAgent } from '../../../runbooks/forget-agent.ts'
import { type DcosctlError, refused } from '../../base/errors.ts'
import { whoami } from '../../cli/whoami.ts'
import { isAwaited } from '../../clients/mesos/agents.ts'
import { marksGoneSince } from '../../clients/mesos/mark-gone.ts'
import { isOlder, masterVersion } from '../../clients/mesos/master.ts'
import { quoteIfNeeded } from '../../clients/ssh/quote.ts'
import { patienceOf } from '../../cluster/config/time-limits.ts'
import { masterNames, type World } from '../../cluster/context/world.ts'
import { type AgentFate, agentFate } from '../../cluster/discovery/agent-fate.ts'
import { leadingMesos, nameOfAgent, readAgents } from '../../cluster/discovery/mesos-leader.ts'
import { sayUnreachable, type UnreachableAgent, unreachableAgents } from '../../cluster/discovery/unreachable-agents.ts'
import type { DcosPlan } from '../../plan/dcos-plan.ts'
import { isAddress } from '../../plan/facts/node-name.ts'
import type { Acceptance } from '../../plan/types.ts'
import { plainName } from '../../plan/values.ts'

export interface ForgetFlags {
  readonly identity?: string | undefined
  readonly accept?: readonly string[] | undefined
  readonly reason?: string | undefined
}

const mayReturn = 'agent-may-return'

/**
 * Returns the plan for `agent forget`.
 * @throws DcosctlError REFUSED
 */
export async function planForget(world: World, id: string, flags: ForgetFlags): Promise<DcosPlan> {
  const lost = await unreachableAgents(world, flags.identity && resolve(flags.identity))
  const agent = await findAgent(world, id, lost)
  const host = agent && 'node' in agent.host ? agent.host : null
  const fate = await agentFate(world, id, host)
  if (!agent || fate.is === 'alive' || fate.is === 'marked-gone') throw refusal(id, fate, lost)
  const version = await masterVersion(await leadingMesos(world))
  if (isOlder(version, marksGoneSince))
    throw refused(
      `${id} can't be removed: this cluster runs Mesos ${version}, and that needs ${marksGoneSince} or newer, as in DC/OS 1.11.`,
      'you can leave it: Mesos forgets unreachable agents after two weeks',
    )
  const accepted = fate.is === 'unclear' ? [acceptance(agent, fate.why, flags)] : []
  return forgetAgent({
    cluster: world.file.cluster,
    masters: masterNames(world),
    agent: { do: 'mark-agent-gone', id, host, mayReturn: accepted.length > 0 },
    isAwaited: agent.isAwaited,
    notes: [
      `${agent.says}.`,
      fate.is === 'unclear'
        ? `Nobody can tell whether it still runs tasks: ${fate.why}. If it comes back, Mesos kills them.`
        : 'Its host has another id now, so this one never comes back. Tasks that run there are not affected.',
      "You can't undo this.",
    ],
    accepted,
    patience: patienceOf(world.file).cluster,
  })
}

type AgentToForget = Pick<UnreachableAgent, 'id' | 'host'> & { readonly says: string; readonly isAwaited: boolean }

/** Finds an agent that Mesos lists as unreachable, or as registered but disconnected. */
async function findAgent(
  world: World,
  id: string,
  lost: readonly UnreachableAgent[],
): Promise<AgentToForget | undefined> {
  const unreachable = lost.find(agent => agent.id === id)
  if (unreachable) return { ...unreachable, says: sayUnreachable(unreachable), isAwaited: false }
  const listed = (await readAgents(world)).agents.find(agent => agent.id === id && agent.standing === 'not active')
  if (!listed || !isAddress(listed.address)) return undefined
  const node = nameOfAgent(world, listed)
  return {
    id,
    host: { node, address: listed.address },
    isAwaited: isAwaited(listed),
    says: `${node} (${plainName(id)}) has lost its connection to Mesos`,
  }
}

function refusal(id: string, fate: AgentFate, lost: readonly UnreachableAgent[]): DcosctlError {
  if (fate.is === 'marked-gone') return refused(`${id} is already marked gone.`)
  if (fate.is === 'alive')
    return refused(
      `${id} can't be removed: ${fate.why}. Mesos would kill its tasks.`,
      `if it is not active, find the cause:  dcosctl status`,
    )
  return refused(
    `Mesos has no unreachable agent with the id ${id}.`,
    ...lost.map(agent => `one that is:  ${sayUnreachable(agent)}`),
  )
}

/** @throws DcosctlError REFUSED unless the operator passed `--accept agent-may-return` with a reason */
function acceptance(agent: AgentToForget, why: string, { accept, reason }: ForgetFlags): Acceptance {
  if (accept?.includes(mayReturn) && reason) return { what: mayReturn, by: whoami().user, reason }
  const unknown = 'unknown' in agent.host ? ` (${agent.host.unknown})` : ''
  throw refused(
    `${agent.says}. It may still run tasks: ${why}${unknown}. If it comes back after this, Mesos kills them.`,
    ...(unknown ? ['if your backups are encrypted, let dcosctl look there:  --identity FILE'] : []),
    `if the machine is gone for good:  dcosctl agent forget ${quoteIfNeeded(agent.id)} --accept ${mayReturn} --reason '…'`,
  )
}
