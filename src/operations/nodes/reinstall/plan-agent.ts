// Plans an agent's reinstallation, and what happens to its tasks, data and id.
import { resolve } from 'node:path'
import { type ReinstallOptions, reinstallAgent } from '../../../../runbooks/reinstall.ts'
import { counted } from '../../../base/text/list-some.ts'
import { drainsSince } from '../../../clients/mesos/drain.ts'
import { marksGoneSince } from '../../../clients/mesos/mark-gone.ts'
import { isOlder, masterVersion } from '../../../clients/mesos/master.ts'
import { reservationsOf, volumeOf } from '../../../clients/mesos/reservations.ts'
import type { World } from '../../../cluster/context/world.ts'
import { settingsFile } from '../../../cluster/dcos/agent-settings.ts'
import { leadingMesos, readAgents } from '../../../cluster/discovery/mesos-leader.ts'
import { unreachableAgents } from '../../../cluster/discovery/unreachable-agents.ts'
import type { DcosPlan } from '../../../plan/dcos-plan.ts'
import { plainName } from '../../../plan/values.ts'
import { notes } from '../../../plan/words.ts'
import { surveyDrain } from '../plan-drain.ts'
import type { Inventory } from './inventory.ts'

export async function planAgent(
  world: World,
  own: Inventory,
  options: ReinstallOptions,
  identity: string | undefined,
): Promise<DcosPlan> {
  const { node, address } = options.install
  const mesos = await leadingMesos(world)
  const [{ agents }, lost, version, reservations] = await Promise.all([
    readAgents(world),
    unreachableAgents(world, identity && resolve(identity)),
    masterVersion(mesos),
    reservationsOf(mesos),
  ])
  const listed = agents.filter(agent => agent.address === address)
  const oldIds = [...listed, ...lost.filter(({ host }) => 'address' in host && host.address === address)]
    .map(({ id }) => id)
    .filter(id => id !== own.agentId)
  const volumes = reservations.agents
    .filter(({ id }) => oldIds.includes(id))
    .flatMap(({ reserved }) => reserved.flatMap(({ resource }) => volumeOf(resource) ?? []))
  const current = listed.find(({ id }) => id === own.agentId)
  const runs = current !== undefined && current.standing !== 'not active' && own.activeUnits.length > 0
  const drains = runs && [version, current.version ?? version].every(each => !isOlder(each, drainsSince))
  const drain = drains ? await surveyDrain(world, { names: [node] }) : undefined
  const activeAs = runs && current.standing === 'active' ? current.id : undefined
  const isNew = own.agentId === undefined
  const forgets = !isOlder(version, marksGoneSince)
  const unknown = lost.filter(({ host }) => 'unknown' in host).length
  return reinstallAgent(
    {
      ...options,
      losses: notes(
        isNew &&
          'Its id, tasks, reservations and persistent volumes. If they are on a disk that is not mounted, mount it first.',
        ...volumes.map(id => `The volume ${plainName(id)}.`),
        (isNew || !own.hasPrograms) &&
          !own.ownFiles.includes(settingsFile.attributes) &&
          `Its attributes, unless you first write them to ${settingsFile.attributes}.`,
        ...(drain?.ending ?? []).map(line => `Tasks of ${line}.`),
        drain?.hasOthers === false && 'NO OTHER AGENT is active: nothing can start elsewhere.',
        !isNew &&
          !drain &&
          `Tasks that still run there may end: ${runs ? 'its Mesos is too old to drain it' : "it can't be drained while it is down"}.`,
        ...options.losses,
      ),
      notes: notes(
        ...options.notes,
        isNew ? `${node} gets a new id, and takes tasks at once.` : `${node} keeps its id and its persistent volumes.`,
        !isNew && !activeAs && `If it was drained, it stays drained until you run \`dcosctl node activate ${node}\`.`,
        isNew && !forgets && `Mesos ${version} forgets the old id only after two weeks.`,
        isNew &&
          forgets &&
          unknown > 0 &&
          `Mesos has lost ${counted(unknown, 'agent')} whose host is not known. If ${node} is among them, use \`dcosctl agent forget\` afterwards.`,
      ),
    },
    { drain, activeAs, oldIds: forgets ? oldIds : [] },
  )
}
