// Collects evidence from the masters and from agents that look suspicious.
import { mapParallel } from '../../base/parallel.ts'
import { agentsOfFailedTasks } from '../../clients/marathon/failed-tasks.ts'
import type { World } from '../../cluster/context/world.ts'
import { nodeEvidenceScript, readNodeEvidence } from '../../cluster/dcos/node-evidence.ts'
import { leadingMarathon } from '../../cluster/discovery/marathon.ts'
import { discoverAgents } from '../../cluster/discovery/mesos-leader.ts'
import { askAsRoot } from '../../cluster/discovery/node.ts'
import { diskHistory } from '../../operations/disk/growth.ts'
import { isDeactivated } from '../../plan/facts/agent-standing.ts'
import type { NodeName } from '../../plan/types.ts'
import { answerTo } from '../ask-again.ts'
import type { Agents, Answer, Apps } from '../cluster-status.ts'
import type { LookedAt } from './cause.ts'

export async function lookAtNode(world: World, node: NodeName): Promise<LookedAt> {
  await world.hosts.host(node)
  const asked = Date.now() / 1000
  const found = readNodeEvidence(
    await askAsRoot(world, node, nodeEvidenceScript, {
      purpose: 'looking for causes',
      timeoutMs: 30_000,
      maxBytes: 512 * 1024,
    }),
  )
  return found.now === undefined ? found : { ...found, ahead: [found.now - Date.now() / 1000, found.now + 1 - asked] }
}

const mostNodes = 50

/**
 * Inspects suspicious agents first, then others up to the limit, because faults often come together. Inspects none if
 * everything is healthy.
 */
export async function lookAtAgents(
  world: World,
  agents: Agents | undefined,
  apps: Apps | undefined,
): Promise<readonly (readonly [NodeName, Answer<LookedAt>])[]> {
  if (!agents) return []
  const lost = agents.unreachable.flatMap(({ host, deactivated }) => ('node' in host && !deactivated ? [host] : []))
  const odd = [...agents.inactive, ...lost.map(({ node }) => node), ...(await shortOfSpace(world))]
  const hasAilingApps = (apps?.unhealthy.length ?? 0) > 0
  if (odd.length === 0 && !hasAilingApps) return []

  world.addAgents(lost.map(({ node: name, address }) => ({ name, address })))
  const listed = (await discoverAgents(world)).filter(agent => !isDeactivated(agent))
  const failedOn = new Set(
    hasAilingApps
      ? await leadingMarathon(world)
          .then(({ marathon }) => agentsOfFailedTasks(marathon))
          .catch(() => [])
      : [],
  )
  const others = [...listed.filter(({ id }) => failedOn.has(id)), ...listed].map(({ name }) => name)
  const inUse = new Set([...others, ...lost.map(({ node }) => node)])
  const chosen = [...new Set([...odd, ...others])].filter(name => inUse.has(name) && world.nodes.has(name))
  return mapParallel(chosen.slice(0, mostNodes - world.file.masters.length), mostNodes, async node => {
    return [node, await answerTo(() => lookAtNode(world, node))] as const
  })
}

const littleSpace = 1024 ** 3

/** Returns agents whose disk was full when this command logged in, or nearly full in the last recorded usage. */
async function shortOfSpace({ file, atLogin }: World): Promise<readonly NodeName[]> {
  const last = (await diskHistory.read(process.env, file.cluster.name)).at(-1)
  const recorded = Object.entries(last?.free ?? {}).flatMap(([disk, free]) => {
    const [node = '', mount = ''] = disk.split(' ')
    return free < littleSpace && /^\/($|var)/.test(mount) ? [node] : []
  })
  const full = [...(atLogin ?? [])].flatMap(([node, { status }]) => (status.hasFullDisk ? [node] : []))
  return [...full, ...recorded].filter(node => !file.masters.some(({ name }) => name === node))
}
