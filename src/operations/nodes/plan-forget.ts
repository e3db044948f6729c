// Plans `agent forget`, and refuses if the agent may still run tasks. Changes nothing.

import { resolve } from 'node:path'
import { buildForgetAgentPlan } from '../../../runbooks/forget-agent.ts'
import { type DcosctlError, refusedError } from '../../base/errors.ts'
import { suggest } from '../../base/text/suggestion.ts'
import { isAwaitingReregistration } from '../../clients/mesos/agents.ts'
import { fetchMesosVersion, isOlderMesosVersion } from '../../clients/mesos/master.ts'
import { minMarkGoneMesosVersion } from '../../clients/mesos/operator-call.ts'
import { getGateTimeouts } from '../../cluster/config/time-limits.ts'
import { type ClusterContext, listMasterNames } from '../../cluster/context/cluster-context.ts'
import { assessWhetherLostAgentCanReturn, type LostAgentVerdict } from '../../cluster/discovery/mesos/lost-agent.ts'
import { fetchAgents, getAgentName, getMesosLeaderClient } from '../../cluster/discovery/mesos/mesos-leader.ts'
import {
  describeUnreachableAgent,
  findUnreachableAgents,
  type UnreachableAgent,
} from '../../cluster/discovery/mesos/unreachable-agents.ts'
import type { DcosPlan } from '../../plan/dcos-plan.ts'
import { isIpv4Address } from '../../plan/facts/node-name.ts'
import { type KeyNote, wayBackNote } from '../../plan/notes.ts'
import { riskNote } from '../../plan/risks.ts'
import { sanitizeName } from '../../plan/values.ts'
import { withVolumesOfAgent } from '../apps/lost-volumes.ts'

export interface ForgetAgentFlags {
  readonly identity?: string | undefined
}

/**
 * Returns the plan for `agent forget`.
 * @throws DcosctlError REFUSED
 */
export async function planForgetAgent(ctx: ClusterContext, id: string, flags: ForgetAgentFlags): Promise<DcosPlan> {
  const lostAgents = await findUnreachableAgents(ctx, flags.identity && resolve(flags.identity))
  const agentToForget = await findAgent(ctx, id, lostAgents)
  const agentHost = agentToForget && 'node' in agentToForget.host ? agentToForget.host : null
  const verdict = await assessWhetherLostAgentCanReturn(ctx, id, agentHost)
  if (!agentToForget || verdict.kind === 'alive' || verdict.kind === 'marked-gone')
    throw cannotForgetError(id, verdict, lostAgents)
  const mesosVersion = await fetchMesosVersion(await getMesosLeaderClient(ctx))
  if (isOlderMesosVersion(mesosVersion, minMarkGoneMesosVersion))
    throw refusedError(
      `${id} can't be removed: this cluster runs Mesos ${mesosVersion}, and that needs ${minMarkGoneMesosVersion} or newer, as in DC/OS 1.11.`,
      'you can leave it: Mesos forgets unreachable agents after two weeks',
    )
  const plan = buildForgetAgentPlan({
    cluster: ctx.file.cluster,
    masters: listMasterNames(ctx),
    goneAction: { type: 'mark-agent-gone', id, host: agentHost, mayReturn: verdict.kind === 'unclear' },
    isAwaitedByMesos: agentToForget.awaitsReregistration,
    notes: [
      ...(verdict.kind === 'unclear'
        ? [mayReturnNote(agentToForget, verdict.why)]
        : [
            `${agentToForget.description}.`,
            'Its host has another id now, so this one never comes back. Tasks that run there are not affected.',
          ]),
      wayBackNote("You can't undo this."),
    ],
    accepted: [],
    timing: getGateTimeouts(ctx.file).cluster,
  })
  return withVolumesOfAgent(ctx, plan, agentHost?.node ?? sanitizeName(id), [id])
}

type AgentToForget = Pick<UnreachableAgent, 'id' | 'host'> & {
  readonly description: string
  readonly awaitsReregistration: boolean
}

/** Finds an agent that Mesos lists as unreachable, or as registered but disconnected. */
async function findAgent(
  ctx: ClusterContext,
  agentId: string,
  lostAgents: readonly UnreachableAgent[],
): Promise<AgentToForget | undefined> {
  const lostAgent = lostAgents.find(agent => agent.id === agentId)
  if (lostAgent) return { ...lostAgent, description: describeUnreachableAgent(lostAgent), awaitsReregistration: false }
  const listed = (await fetchAgents(ctx)).agents.find(agent => agent.id === agentId && agent.state === 'not active')
  if (!listed || !isIpv4Address(listed.address)) return undefined
  const agentNodeName = getAgentName(ctx, listed)
  return {
    id: agentId,
    host: { node: agentNodeName, address: listed.address },
    awaitsReregistration: isAwaitingReregistration(listed),
    description: `${agentNodeName} (${sanitizeName(agentId)}) has lost its connection to Mesos`,
  }
}

function cannotForgetError(id: string, verdict: LostAgentVerdict, lost: readonly UnreachableAgent[]): DcosctlError {
  if (verdict.kind === 'marked-gone') return refusedError(`${id} is already marked gone.`)
  if (verdict.kind === 'alive')
    return refusedError(
      `${id} can't be removed: ${verdict.why}. Mesos would kill its tasks.`,
      suggest`if it is not active, find the cause:  dcosctl status`,
    )
  return refusedError(
    `Mesos has no unreachable agent with the id ${id}.`,
    ...lost.map(lostAgent => `one that is:  ${describeUnreachableAgent(lostAgent)}`),
  )
}

function mayReturnNote({ id, host, description }: AgentToForget, unclearReason: string): KeyNote {
  const hostText = 'unknown' in host ? ` (${host.unknown})` : ''
  return riskNote({
    name: 'agent-may-return',
    extent: [id],
    description: `${description}. It may still run tasks: ${unclearReason}${hostText}. If it comes back after this, Mesos kills them.`,
    ways: hostText ? [suggest`if your backups are encrypted, let dcosctl look there:  --age-identity FILE`] : [],
  })
}
