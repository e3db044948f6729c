// The checks around the maintenance of a host.

import { formatShortList } from '../../base/text/format.ts'
import { formatNodeProblems } from '../../base/text/node-problems.ts'
import { suggest } from '../../base/text/suggestion.ts'
import { getClusterKindAdapter } from '../../cluster/context/kind.ts'
import { findUnsupportedDocker } from '../../cluster/dcos/host-compatibility.ts'
import { fetchBootFacts, fetchNextBoot, survivesRebootWanted } from '../../cluster/discovery/nodes/boot.ts'
import type { GateCheck } from '../../cluster/gates/checker.ts'
import { checkEveryNode, formatNOfNNodes } from '../../cluster/gates/every-node.ts'
import { listVersionChanges } from '../../cluster/host/boot-facts.ts'
import type { NextBoot } from '../../cluster/host/next-boot.ts'
import { omitFalse } from '../../plan/builders.ts'
import { gateOverrideCommandTemplate } from '../../plan/override.ts'
import type { NodeName } from '../../plan/types.ts'
import { passVerdict } from '../../plan/verdict.ts'
import { findMachineDifferences } from './same-machine-gate.ts'

export const survivesRebootCheck: GateCheck<'survives-reboot'> = async (check, ctx, { run }) => {
  const undropped = check.nodes.filter(node => !run.dropped.has(node))
  const bootByNode = new Map<NodeName, NextBoot>()
  const suggestion = (node: NodeName) => bootByNode.get(node)?.problem?.suggestion ?? suggest`see why:  dcosctl status`
  const texts = { expected: survivesRebootWanted, passText: formatNOfNNodes(undropped, 'node'), suggestion }
  const verdict = await checkEveryNode(undropped, texts, async node => {
    const boot = await fetchNextBoot(ctx, node)
    bootByNode.set(node, boot)
    return boot.problem && `would not be back, since ${boot.problem.message}`
  })
  const warnings = undropped.flatMap(node => {
    const warning = bootByNode.get(node)?.warning
    return warning ? { node, message: `on ${node}, ${warning}` } : []
  })
  return verdict.passed && warnings.length > 0 ? { ...verdict, warning: formatNodeProblems(warnings) } : verdict
}

export const dockerSupportedCheck: GateCheck<'docker-supported'> = async (check, ctx) => {
  const { Docker: dockerVersion } = (await fetchBootFacts(ctx, check.node)).versions
  const expected = 'the same Docker, or a supported one'
  const observed = `Docker ${dockerVersion ?? 'is not installed'}`
  const problem = dockerVersion === undefined ? 'Docker is gone' : findUnsupportedDocker(dockerVersion, check.version)
  if (dockerVersion === check.before.Docker || problem === undefined) return passVerdict(observed, expected)
  const suggestion = suggest`install the old Docker again and pin it on all nodes; or accept this one for all:  ${gateOverrideCommandTemplate}`
  return { passed: false, observed: problem, expected, suggestion, differences: [observed] }
}

export const hostChangesCheck: GateCheck<'host-changes'> = async ({ node, before }, ctx, { run }) => {
  const [{ versions, needsReboot }, differences = []] = await Promise.all([
    fetchBootFacts(ctx, node),
    findMachineDifferences(ctx, node, run.run),
  ])
  const same = `the same ${getClusterKindAdapter(ctx).hostSoftware}`
  const texts = omitFalse(
    listVersionChanges(before, versions).join(', ') || same,
    differences.length > 0 &&
      formatShortList(
        differences.map(({ text }) => text),
        '; ',
      ),
    needsReboot === true && 'it still asks for a reboot',
  )
  return passVerdict(texts.join('; '), 'an answer')
}
