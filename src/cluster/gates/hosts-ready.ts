// Checks the nodes' hosts before an upgrade. Warnings don't stop it, errors do.

import type { Complaint } from '../../base/complaint.ts'
import { listSome } from '../../base/text/list-some.ts'
import { masterMetrics, overlayLogRecovered } from '../../clients/mesos/master-metrics.ts'
import { formatCancelCommand, formatScheduledReboot } from '../../plan/facts/scheduled-reboot.ts'
import type { NodeName } from '../../plan/types.ts'
import { serviceOn, type World } from '../context/world.ts'
import {
  complainOfClock,
  complainOfDisks,
  complainOfIam,
  complainOfPackages,
  freeSpace,
} from '../dcos/host-complaints.ts'
import { findStepProblem, hostBasics } from '../discovery/node-host.ts'
import { someAgents } from '../discovery/some-agents.ts'
import type { Ask } from './checker.ts'
import { count, everyNode } from './every-node.ts'

export const hostsReady: Ask<'hosts-ready'> = async ({ masters }, world) => {
  const { agents, rest } = await someAgents(world)
  const active = agents.flatMap(({ name, standing }) => (standing === 'active' ? [name] : []))
  const nodes = [...masters, ...active]
  const warnings: string[] = []
  const remedies = new Map<NodeName, string | undefined>()
  const words = {
    well: `on ${count(nodes, 'node')}`,
    wanted:
      'hosts that can run steps, clocks in sync, free disk space, complete installations, no scheduled reboot of a master, and databases with all their copies',
    remedy: (first: NodeName) => remedies.get(first) ?? 'see what to do about it:  dcosctl check --all',
  }
  const verdict = await everyNode(nodes, words, async node => {
    const complaints = await complaintsOf(world, node, masters.includes(node))
    const errors = complaints.filter(({ isError }) => isError)
    const mild = complaints.filter(({ isError }) => !isError)
    remedies.set(node, errors[0]?.remedy)
    warnings.push(...mild.map(({ says }) => `${node} ${says}`))
    return errors.length === 0 ? undefined : errors.map(({ says }) => says).join(', ')
  })
  const more = [...(warnings.length > 0 ? [`warnings: ${listSome(warnings, '; ')}`] : []), ...(rest ? [rest] : [])]
  return { ...verdict, saw: [verdict.saw, ...more].join('; ') }
}

interface HostProblem {
  readonly isError: boolean
  readonly says: string
  readonly remedy?: string
}

async function complaintsOf(world: World, node: NodeName, isMaster: boolean): Promise<readonly HostProblem[]> {
  const [host, stepProblem] = await Promise.all([hostBasics(world, node), findStepProblem(world, node)])
  const limit = world.file.checks.limits[freeSpace.id] ?? freeSpace.usual
  const found: readonly (readonly [what: string, complaint: Complaint])[] = [
    ['clock', complainOfClock(host)],
    ['disks', complainOfDisks(host, limit)],
    ['packages', complainOfPackages(host)],
    ['IAM database', complainOfIam(host)],
    ['overlay log', isMaster ? await complainOfOverlay(world, node) : undefined],
  ]
  const complaints = found.flatMap(([what, complaint]) => {
    if (complaint === undefined) return []
    const isError = typeof complaint === 'string'
    return [{ isError, says: `has a problem with its ${what}: ${isError ? complaint : complaint.says}` }]
  })
  // A scheduled reboot could hit this master while another one is down for its upgrade.
  const reboots = (isMaster ? host.reboots : []).map(reboot => ({
    isError: true,
    says: formatScheduledReboot(reboot),
    remedy: `cancel it:  ${formatCancelCommand(node, reboot)}`,
  }))
  const steps = stepProblem === undefined ? [] : [{ isError: true, says: `can't run steps: ${stepProblem}` }]
  return [...reboots, ...steps, ...complaints]
}

/** Without a recovered overlay log, returning agents get no overlay network. */
const complainOfOverlay = async (world: World, master: NodeName): Promise<Complaint> =>
  overlayLogRecovered(await masterMetrics(serviceOn(world, master, 'mesos'))) === 0 ? 'not recovered' : undefined
