// Checks the overlay log, CockroachDB and etcd on masters, as far as the cluster has them.

import { shell, suggest } from '../../base/text/suggestion.ts'
import type { ScriptResult } from '../../clients/ssh/host.ts'
import type { NodeName } from '../../plan/types.ts'
import type { ClusterContext } from '../context/cluster-context.ts'
import type { HostFacts } from '../dcos/host-facts.ts'
import { diagnoseEtcdScript } from '../dcos/programs.ts'
import { buildJournalctlCommand, buildNodeLogsCommand, buildSudoExecCommand, dcosUnits } from '../dcos/units.ts'
import { findMastersAwaitingIam } from '../discovery/components/iam-members.ts'
import { getMasterHealth } from '../discovery/mesos/master-health.ts'
import { surveyElection } from '../discovery/nodes/election-survey.ts'
import { fetchBasicHostFacts } from '../discovery/nodes/host-facts.ts'
import { fetchNodeVersion } from '../discovery/nodes/node.ts'
import { findUnitProblems, isUnitWanted } from '../host/other-units.ts'
import type { GateCheck } from './checker.ts'
import { checkEveryNode, formatNOfNNodes, type NamedProblem } from './every-node.ts'

const iamProblems = {
  silent: 'gets no answer from CockroachDB',
  'no-majority': 'has no contact with a majority of CockroachDB',
  'no-copies': "has no copies of CockroachDB's data yet (those of a lost disk are replaced after five minutes)",
}

/** During an upgrade that brings a database, only the upgraded masters have it. Returns those that should, and don't. */
async function findMastersThatLack(
  ctx: ClusterContext,
  masters: readonly NodeName[],
  has: (master: NodeName) => boolean | undefined,
): Promise<readonly NodeName[]> {
  const [holders, lacking] = [masters.filter(master => has(master)), masters.filter(master => has(master) === false)]
  if (holders.length === 0 || lacking.length === 0) return []
  const versions = await Promise.all([...lacking, ...holders].map(master => fetchNodeVersion(ctx, master)))
  return lacking.filter((_, index) => versions.includes(versions[index], lacking.length))
}

export const databasesHealthyCheck: GateCheck<'databases-healthy'> = async ({ masters: masterNames }, ctx) => {
  const iamByMaster = new Map<NodeName, Promise<HostFacts['iamRanges']>>()
  const etcdByMaster = new Map<NodeName, Promise<ScriptResult>>()
  const askIam = (node: NodeName) =>
    iamByMaster.getOrInsertComputed(node, async () => (await fetchBasicHostFacts(ctx, node)).iamRanges)
  const askEtcd = (node: NodeName) =>
    etcdByMaster.getOrInsertComputed(node, async () =>
      (await ctx.hosts.host(node)).run(diagnoseEtcdScript, {
        purpose: 'checking etcd',
        runAs: 'root',
        timeoutMs: 60_000,
      }),
    )
  // Asked now, since the other conditions of a rollout then share the answer.
  const healthByMaster = new Map(masterNames.map(node => [node, getMasterHealth(ctx, node)]))
  const masters = await Promise.all(
    ctx.file.masters.map(async ({ name, address }) => {
      const isAsked = masterNames.includes(name)
      const [iamRanges, etcd] = await Promise.all([
        askIam(name).catch(() => undefined),
        isAsked ? askEtcd(name).catch(() => undefined) : undefined,
      ])
      return { name, address, isAsked, iamRanges, hasEtcd: etcd && etcd.stdout.trim() !== 'none' }
    }),
  )
  const getMaster = (node: NodeName) => masters.find(({ name }) => name === node)
  const [lackingIam, lackingEtcd] = await Promise.all([
    findMastersThatLack(ctx, masterNames, node => getMaster(node)?.iamRanges !== undefined),
    findMastersThatLack(ctx, masterNames, node => getMaster(node)?.hasEtcd),
  ])
  // The copies of an excluded master may be missing. But while its CockroachDB works, it may hold one of the last two.
  const requiresAllCopies = masters.every(({ name, isAsked, iamRanges }) =>
    isAsked ? iamRanges !== undefined || lackingIam.includes(name) : typeof iamRanges === 'number',
  )
  const stillNeeded = requiresAllCopies && masters.find(({ isAsked, iamRanges }) => !isAsked && iamRanges !== 0)

  // CockroachDB adds no second or fourth copy until it can add one more (cockroachdb/cockroach replicate_queue.go).
  // An excluded master may have the only copies, unless it has no CockroachDB yet.
  const awaiting = masters.some(({ iamRanges }) => iamRanges === 'no-copies') ? await findMastersAwaitingIam(ctx) : []
  const mayBeEmpty = awaiting.length > 0 && masters.every(({ name, isAsked }) => isAsked || awaiting.includes(name))

  async function findIamProblem(node: NodeName): Promise<NamedProblem | undefined> {
    const ranges = await askIam(node)
    if (lackingIam.includes(node)) return { name: 'CockroachDB', message: 'has no CockroachDB, unlike other masters' }
    if (ranges === 'no-copies' && mayBeEmpty) return undefined
    if (typeof ranges === 'string')
      return { name: ranges, message: iamProblems[ranges], isUnknown: ranges === 'silent' }
    const lacking = (count: unknown): string => `has ${count} ranges of CockroachDB without enough copies`
    if (ranges && requiresAllCopies) return { name: 'copies', message: lacking(ranges) }
    return stillNeeded
      ? { name: 'copies', message: `still needs ${stillNeeded.name}, which ${lacking(stillNeeded.iamRanges)}` }
      : undefined
  }

  async function findEtcdProblem(node: NodeName): Promise<NamedProblem | undefined> {
    const { exit, stdout } = await askEtcd(node)
    if (exit !== 0)
      return { name: 'etcd', message: `has no healthy etcd: ${stdout.trim().split('\n').at(-1) || `exit ${exit}`}` }
    if (lackingEtcd.includes(node)) return { name: 'etcd', message: 'has no etcd, unlike other masters' }
    if (stdout.trim() === 'none') return undefined
    // A member has no name until it has started (dcos/dcos etcd_discovery.py).
    const missing = masters.find(({ address, hasEtcd }) => hasEtcd && !stdout.includes(`"etcd-${address}"`))
    return missing && { name: `etcd of ${missing.name}`, message: `does not list ${missing.name} as a member of etcd` }
  }

  const verdictWording = {
    topic: 'databases',
    passText: `on ${formatNOfNNodes(masterNames, 'master')}`,
    expected: 'overlay log recovered, CockroachDB and etcd healthy',
    suggestion: (failedMaster: string) =>
      suggest`see why:  ${buildSudoExecCommand([failedMaster], shell`${buildJournalctlCommand('iamDatabase')} -u ${dcosUnits.etcd} -n 30`)}`,
  }
  return checkEveryNode(masterNames, verdictWording, async node => {
    const overlay = !(await healthByMaster.get(node))?.hasOverlayLogRecovered && {
      name: 'overlay',
      message: 'has not recovered its overlay log',
    }
    return [overlay || undefined, await findIamProblem(node), await findEtcdProblem(node)].filter(
      problem => problem !== undefined,
    )
  })
}

/** An etcd that keeps crashing answers now and then. */
export const etcdRunsCheck: GateCheck<'etcd-runs'> = async ({ masters }, ctx) => {
  const { reports, errors } = await surveyElection(ctx, 1)
  const suggestion = (node: NodeName) => suggest`read its log:  ${buildNodeLogsCommand('etcd', node)} --since 5m`
  const texts = {
    passText: 'it has not crashed or stopped',
    expected: 'running on every master that has it',
    suggestion,
  }
  function hasEtcd(node: NodeName): boolean | undefined {
    const report = reports.get(node)
    return report && isUnitWanted(report.lines, dcosUnits.etcd)
  }
  const lacking = await findMastersThatLack(ctx, masters, hasEtcd)
  return checkEveryNode(masters, texts, async node => {
    if (lacking.includes(node)) return 'has no etcd, unlike other masters'
    const report = reports.get(node)
    if (!report) throw errors.get(node)
    const problem = findUnitProblems(report.lines).get(dcosUnits.etcd)
    if (!problem) return undefined
    const message = `has an etcd that ${problem.message}`
    return [{ ...problem, name: message, message }]
  })
}
