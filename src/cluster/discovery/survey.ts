// Collects the facts for a plan: versions, leaders, agents and apps. Read-only.

import { withoutLineBreaks } from '../../base/line-breaks.ts'
import { mapParallel, nodesAtOnce } from '../../base/parallel.ts'
import { type App, apps } from '../../clients/marathon/marathon.ts'
import type { AppBaseline } from '../../plan/checks.ts'
import type { AgentFacts, Facts, FactsOfMasters, Leads, MasterFacts } from '../../plan/facts/facts.ts'
import { compareNames } from '../../plan/facts/ranks.ts'
import type { NodeName } from '../../plan/types.ts'
import { masterNames, type World } from '../context/world.ts'
import { surveyHoldings } from './holdings.ts'
import { whoLeads } from './leaders.ts'
import { leadingMarathon } from './marathon.ts'
import { discoverAgents } from './mesos-leader.ts'
import { askNode, justLoggedInMs, versionOn } from './node.ts'
import { NoLeader } from './outage.ts'

/** @throws DcosctlError REFUSED if a master can't be asked, NoLeader if no master leads */
export async function survey(world: World): Promise<FactsOfMasters> {
  const leads = await whoLeads(world)
  if (![...leads.values()].some(what => what.includes('mesos'))) {
    throw new NoLeader('No Mesos master leads with a recovered registry.', 'find out more:  dcosctl check')
  }
  const [masters, marathon, holds] = await Promise.all([
    surveyMasters(world, leads),
    surveyMarathon(world),
    surveyHoldings(world, leads),
  ])
  return { cluster: world.file.cluster, masters, marathon, holds }
}

/** Like `discoverCluster`, but also logs in to every agent to read its version. */
export const surveyWithAgents = async (world: World): Promise<Facts> => ({
  ...(await survey(world)),
  agents: await surveyAgents(world),
})

const surveyMasters = (world: World, leads: ReadonlyMap<NodeName, readonly Leads[]>): Promise<readonly MasterFacts[]> =>
  Promise.all(
    masterNames(world).map(async name => {
      const { version, reboots } = await askNode(world, name, justLoggedInMs)
      return { name, version, leads: leads.get(name) ?? [], ...(reboots && { reboots }) }
    }),
  )

async function surveyAgents(world: World): Promise<readonly AgentFacts[]> {
  const named = await discoverAgents(world)
  const facts = await mapParallel(named, nodesAtOnce, async ({ name, address, id, standing }) => {
    const version = await versionOn(world, name) // The check `one-version` reports agents whose version is unknown.
    return { name, address, id, standing, version }
  })
  return facts.toSorted((a, b) => compareNames(a.name, b.name))
}

export async function surveyMarathon(world: World): Promise<Facts['marathon']> {
  const { marathon, info } = await leadingMarathon(world)
  const found = await apps(marathon)
  const packages = found.flatMap(({ labels = {} }) => {
    const { DCOS_PACKAGE_NAME: name, DCOS_PACKAGE_VERSION: version } = labels
    return name === undefined ? [] : [withoutLineBreaks(`${name} ${version ?? ''}`.trim())]
  })
  return { frameworkId: info.frameworkId, apps: baselineOf(found), packages: [...new Set(packages)].toSorted() }
}

export const baselineOf = (found: readonly App[]): readonly AppBaseline[] =>
  found
    .map(({ id, instances, tasksRunning: running, tasksUnhealthy: unhealthy }) => ({
      id,
      instances,
      running,
      unhealthy,
    }))
    .toSorted((a, b) => a.id.localeCompare(b.id))
