// Diagnosis rules for a ZooKeeper server whose settings no longer make it a member.

import { formatFullList } from '../../base/text/format.ts'
import { type Suggestion, suggest } from '../../base/text/suggestion.ts'
import { findOnlyMemberOutOfQuorum } from '../../plan/facts/zookeeper-members.ts'
import type { NodeName } from '../../plan/types.ts'
import { getQueryValueIfAnswered, isStandaloneAmongOthers, type Symptom } from '../status/cluster-status.ts'
import {
  type DiagnosisRule,
  findUnhealthyUnits,
  type HostEvidence,
  hasZookeeperQuorum,
  suggestRestart,
} from './cause.ts'

/** A restart is not enough: the server would join with its own writes, or win an election with them. */
function suggestOneTree(evidence: HostEvidence, strayNames: readonly NodeName[]): Suggestion {
  const modes = evidence.masters.map(({ name, zookeeper }) => ({ name, mode: getQueryValueIfAnswered(zookeeper) }))
  const onlyMemberOut = findOnlyMemberOutOfQuorum(modes)
  if (onlyMemberOut !== undefined && strayNames.includes(onlyMemberOut))
    return suggest`rebuild it from the others, which sets its own tree aside:  dcosctl restore --only zookeeper --node ${onlyMemberOut}`
  const otherCount = evidence.masters.length - strayNames.length
  if (hasZookeeperQuorum(evidence) || otherCount > evidence.masters.length / 2)
    return `once the others have a quorum, stop ${formatFullList(strayNames)}, move version-2 out of each data folder there, and start again`
  return suggest`give all members one tree again; their own are set aside:  dcosctl restore latest --only zookeeper --plan`
}

const zookeeperStandalone: DiagnosisRule<HostEvidence> = {
  id: 'zookeeper-standalone',
  find(evidence, openSymptoms) {
    const { masters, memberFaults, nodes: evidenceByNode } = evidence
    const strays = masters.flatMap(({ name, zookeeper }) => {
      const fault = memberFaults?.get(name)?.kind === 'no-peers' ? memberFaults.get(name) : undefined
      const isServing = isStandaloneAmongOthers(zookeeper, masters)
      return (isServing || fault) && openSymptoms.has(`zookeeper:${name}`) ? [{ name, fault, isServing }] : []
    })
    if (strays.length === 0) return []
    const nodes = strays.map(({ name }) => name)
    const reason = strays.find(({ fault }) => fault)?.fault?.message ?? 'it was started without server lines'
    const label = `ZooKeeper on ${formatFullList(nodes)}`
    const treesText = nodes.length > 1 ? 'several trees' : 'two trees'
    // Of DC/OS and a connection string, it is not known whether the lines are back.
    const lookAtLines =
      evidenceByNode.size === 0
        ? 'give it its server lines back'
        : suggest`see what has changed, and give it its server lines back:  dcosctl node diff ${nodes.slice(0, 1)}`
    const remedies = memberFaults ? strays.flatMap(({ fault }) => fault?.suggestion ?? []).slice(0, 1) : [lookAtLines]
    return [
      {
        nodes,
        message: strays.some(({ isServing }) => isServing)
          ? `${label} runs standalone: ${reason}. Clients may write to ${treesText}, and what they write there reaches no other member.`
          : `${label} would start standalone: ${reason}.`,
        next: [
          ...remedies,
          evidenceByNode.size === 0
            ? 'stop it, move version-2 out of each data folder there, and start it'
            : suggestOneTree(evidence, nodes),
        ],
        explains: nodes.map((node): Symptom => `zookeeper:${node}`),
      },
    ]
  },
}

const wrongMyid: DiagnosisRule<HostEvidence> = {
  id: 'wrong-myid',
  find: (evidence, openSymptoms) =>
    [...(evidence.memberFaults ?? [])]
      .filter(([, { kind }]) => kind === 'myid')
      .map(([node, { message, suggestion }]) => {
        const downUnit = findUnhealthyUnits(evidence, openSymptoms).find(unit => unit.node === node)
        return {
          nodes: [node],
          message: `ZooKeeper on ${node} ${downUnit ? "can't join the others" : 'would not join the others after a restart'}: ${message}.`,
          next: [suggestion, ...(downUnit ? [suggestRestart('then restart it', downUnit)] : [])],
          explains: [`zookeeper:${node}`],
        }
      }),
}

export const memberCauseRules: readonly DiagnosisRule<HostEvidence>[] = [zookeeperStandalone, wrongMyid]
