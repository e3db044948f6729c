// Finds out which components this cluster has to back up, and why the others are absent.

import { refused } from '../../base/errors.ts'
import { sayBytes } from '../../base/text/bytes.ts'
import { failureOf } from '../../clients/ssh/errors.ts'
import type { Absent, Holdings, Leads, Optional } from '../../plan/facts/facts.ts'
import { genconfServe, hasNone, noBootstrapHost } from '../../plan/facts/omissions.ts'
import { byRank } from '../../plan/facts/ranks.ts'
import type { NodeName } from '../../plan/types.ts'
import { bootstrapName, serviceOn, type World } from '../context/world.ts'
import { genconfScript, masterHoldsScript, readGenconf, readMasterHolds } from '../dcos/holdings.ts'
import { units } from '../dcos/units.ts'
import { leadingMetronome } from './metronome.ts'

const scriptTimeoutMs = 60_000

/** A component that can't be queried now is assumed to exist. Its backup fails later and says why. */
export async function surveyHoldings(
  world: World,
  leads: ReadonlyMap<NodeName, readonly Leads[]>,
  whyNoBootstrap?: string,
): Promise<Holdings> {
  const ranked = byRank([...leads].map(([name, of]) => ({ name, leads: of })))
  const standby = ranked[0]?.name ?? ''
  const leader = ranked.find(({ leads: of }) => of.includes('mesos'))?.name ?? standby
  const from: { [W in Optional]?: NodeName } = {}
  const absent: Absent[] = []
  const lacks = (what: string, why: string) => absent.push({ what, why })

  const { metronome, iam, etcd } = readMasterHolds(await said(world, leader, masterHoldsScript))
  if (metronome) from.metronome = await whoLeadsMetronome(world, standby)
  else lacks('Metronome jobs', `${hasNone} (there is no ${units.metronome}.service)`)
  if (iam === true) from.iam = standby
  else lacks('IAM database', iam)
  // The documentation says to back up etcd on the leading Mesos master.
  if (etcd === true) from.etcd = leader
  else lacks('etcd', etcd)
  if (await hasOverlay(world, leader)) from.overlay = leader
  else lacks('overlay state', `${hasNone} (the Mesos master answers 404 to /overlay-master/state)`)

  const { bootstrap } = world.file
  if (!bootstrap) lacks('bootstrap genconf', noBootstrapHost)
  else if (whyNoBootstrap !== undefined) lacks('bootstrap genconf', whyNoBootstrap)
  else {
    const seen = readGenconf(await said(world, bootstrapName, genconfScript, [bootstrap.genconf]))
    if (!seen.isGenconf) throw noGenconf(bootstrap.genconf)
    from.genconf = bootstrapName
    if (!bootstrap.serve && seen.serveBytes > 0) {
      const why = `${sayBytes(seen.serveBytes)} that can be generated again; \`serve: true\` in the cluster file includes it`
      lacks(genconfServe, why)
    }
  }
  return { from, absent }
}

async function said(world: World, node: NodeName, script: string, args: readonly string[] = []): Promise<string> {
  const host = await world.hosts.host(node)
  const { stdout, ...ended } = await host.run(script, {
    purpose: 'listing what it holds',
    as: 'root',
    args,
    timeoutMs: scriptTimeoutMs,
  })
  if (ended.exit === 0) return stdout
  throw refused(`Can't find out what ${node} has: ${failureOf(ended)}.`)
}

/**
 * Falls back to `otherwise` if no Metronome leads now: every instance forwards requests, and there may be a leader by
 * then.
 */
async function whoLeadsMetronome(world: World, otherwise: NodeName): Promise<NodeName> {
  try {
    return (await leadingMetronome(world)).node
  } catch {
    return otherwise
  }
}

async function hasOverlay(world: World, leader: NodeName): Promise<boolean> {
  try {
    const { status } = await serviceOn(world, leader, 'mesos').ask({ path: '/overlay-master/state', big: true })
    return status !== 404
  } catch {
    return true
  }
}

const noGenconf = (path: string) =>
  refused(
    `The cluster file says that genconf is at ${path} of the bootstrap host, and there is no config.yaml in it.`,
    'correct bootstrap.genconf in the cluster file, or remove bootstrap from it',
  )
