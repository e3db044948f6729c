// Plans an agent's reinstallation, and what happens to its tasks, data and id.
import { resolve } from 'node:path'
import { buildReinstallAgentPlan, type ReinstallOptions } from '../../../../runbooks/reinstall.ts'
import { formatCount } from '../../../base/text/format-list.ts'
import { minDrainMesosVersion } from '../../../clients/mesos/drain.ts'
import { fetchMesosVersion, isOlderMesosVersion } from '../../../clients/mesos/master.ts'
import { minMarkGoneMesosVersion } from '../../../clients/mesos/operator-call.ts'
import { fetchReservations, getPersistentVolumeId } from '../../../clients/mesos/reservations.ts'
import type { ClusterContext } from '../../../cluster/context/cluster-context.ts'
import { agentSettingsFiles } from '../../../cluster/dcos/agent-settings.ts'
import { fetchAgents, getMesosLeaderClient } from '../../../cluster/discovery/mesos-leader.ts'
import { findUnreachableAgents } from '../../../cluster/discovery/unreachable-agents.ts'
import { omitFalse } from '../../../plan/builders.ts'
import type { DcosPlan } from '../../../plan/dcos-plan.ts'
import { sanitizeName } from '../../../plan/values.ts'
import { discoverDrainOptions } from '../plan-drain.ts'
import type { NodeDcosInventory } from './inventory.ts'

export async function planAgentReinstall(
  ctx: ClusterContext,
  own: NodeDcosInventory,
  options: ReinstallOptions,
  identity: string | undefined,
): Promise<DcosPlan> {
  const { node, address } = options.install
  const mesos = await getMesosLeaderClient(ctx)
  const [{ agents }, lost, version, reservations] = await Promise.all([
    fetchAgents(ctx),
    findUnreachableAgents(ctx, identity && resolve(identity)),
    fetchMesosVersion(mesos),
    fetchReservations(mesos),
  ])
  const listed = agents.filter(agent => agent.address === address)
  const oldIds = [...listed, ...lost.filter(({ host }) => 'address' in host && host.address === address)]
    .map(({ id }) => id)
    .filter(id => id !== own.agentId)
  const volumes = reservations.agents
    .filter(({ id }) => oldIds.includes(id))
    .flatMap(({ reserved }) => reserved.flatMap(({ resource }) => getPersistentVolumeId(resource) ?? []))
  const current = listed.find(({ id }) => id === own.agentId)
  const runs = current !== undefined && current.standing !== 'not active' && own.activeUnits.length > 0
  const drains =
    runs && [version, current.version ?? version].every(each => !isOlderMesosVersion(each, minDrainMesosVersion))
  const drain = drains ? await discoverDrainOptions(ctx, { names: [node] }) : undefined
  const activeAs = runs && current.standing === 'active' ? current.id : undefined
  const isNew = own.agentId === undefined
  const forgets = !isOlderMesosVersion(version, minMarkGoneMesosVersion)
  const unknown = lost.filter(({ host }) => 'unknown' in host).length
  return buildReinstallAgentPlan(
    {
      ...options,
      losses: omitFalse(
        isNew &&
          'Its id, tasks, reservations and persistent volumes. If they are on a disk that is not mounted, mount it first.',
        ...volumes.map(id => `The volume ${sanitizeName(id)}.`),
        (isNew || !own.hasPrograms) &&
          !own.ownFiles.includes(agentSettingsFiles.attributes) &&
          `Its attributes, unless you first write them to ${agentSettingsFiles.attributes}.`,
        ...(drain?.ending ?? []).map(line => `Tasks of ${line}.`),
        drain?.hasOthers === false && 'NO OTHER AGENT is active: nothing can start elsewhere.',
        !isNew &&
          !drain &&
          `Tasks that still run there may end: ${runs ? 'its Mesos is too old to drain it' : "it can't be drained while it is down"}.`,
        ...options.losses,
      ),
      notes: omitFalse(
        ...options.notes,
        isNew ? `${node} gets a new id, and takes tasks at once.` : `${node} keeps its id and its persistent volumes.`,
        !isNew && !activeAs && `If it was drained, it stays drained until you run \`dcosctl node activate ${node}\`.`,
        isNew && !forgets && `Mesos ${version} forgets the old id only after two weeks.`,
        isNew &&
          forgets &&
          unknown > 0 &&
          `Mesos has lost ${formatCount(unknown, 'agent')} whose host is not known. If ${node} is among them, use \`dcosctl agent forget\` afterwards.`,
      ),
    },
    { drain, activeAs, oldIds: forgets ? oldIds : [] },
  )
}
