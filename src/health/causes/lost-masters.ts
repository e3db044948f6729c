// Diagnosis rules whose answer is `dcosctl recover`.

import { formatFullList } from '../../base/text/format.ts'
import { suggest } from '../../base/text/suggestion.ts'
import {
  canRecoverEmptyReplicatedLogs,
  describeLostReplicatedLogs,
  restoreReplicatedLogsSuggestion,
} from '../../cluster/discovery/mesos/lost-logs.ts'
import { getQuorumSize } from '../../plan/facts/zookeeper-members.ts'
import type { NodeName } from '../../plan/types.ts'
import type { Symptom } from '../status/cluster-status.ts'
import { type ClusterEvidence, type DiagnosisRule, listInspectedNodes } from './cause.ts'

/** Without a majority of masters, nothing else works either. */
const listClusterSymptoms = ({ masters }: ClusterEvidence, noLoginNodes: readonly string[]): readonly Symptom[] => [
  ...noLoginNodes.map((node): Symptom => `login:${node}`),
  ...masters.flatMap(({ name }) =>
    (['zookeeper', 'mesos', 'marathon'] as const).map((symptomKind): Symptom => `${symptomKind}:${name}`),
  ),
  'agents',
  'apps',
]

export const mastersLostRule: DiagnosisRule = {
  id: 'masters-lost',
  find(evidence) {
    const { masters } = evidence
    const lostNames = masters.flatMap(({ name, version }) => ('trouble' in version && version.isReplaced ? [name] : []))
    if (masters.length - lostNames.length >= getQuorumSize(masters.length)) return []
    const replacedMastersText = `${formatFullList(lostNames)} ${lostNames.length === 1 ? 'is not the machine that it was' : 'are not the machines that they were'}`
    return [
      {
        nodes: lostNames,
        message: `${replacedMastersText}: a new host key, no DC/OS, or another cluster id. Too few masters are left to run the cluster.`,
        next: [
          suggest`if they were lost and replaced; it shows a plan first:  dcosctl recover latest`,
          'else compare the cluster file with the machines: masters, cluster.id',
        ],
        explains: listClusterSymptoms(evidence, lostNames),
      },
    ]
  },
}

export const recoveryUnfinishedRule: DiagnosisRule = {
  id: 'recovery-unfinished',
  find(evidence) {
    const nodesHeldByRecovery = listInspectedNodes(evidence).flatMap(({ node, isHeld }) => (isHeld ? [node] : []))
    if (nodesHeldByRecovery.length === 0) return []
    const message = `A recovery that was abandoned keeps services stopped on ${formatFullList(nodesHeldByRecovery)}, since their data may not be back.`
    return [
      {
        nodes: nodesHeldByRecovery,
        message,
        next: [suggest`start a new one:  dcosctl recover latest`],
        explains: listClusterSymptoms(evidence, []),
      },
    ]
  },
}

/**
 * Returns the masters whose replicated log is empty on disk, if too few others have one. Their Mesos exits every few
 * minutes, and then can't be asked. If all logs are empty, Mesos starts a new one by itself.
 */
function findEmptyLogsWithoutMajority(evidence: ClusterEvidence): readonly NodeName[] {
  const emptyLogMasters = listInspectedNodes(evidence).flatMap(({ node: inspectedNode, hasEmptyReplicatedLog }) =>
    hasEmptyReplicatedLog ? [inspectedNode] : [],
  )
  const intactCount = evidence.masters.length - emptyLogMasters.length
  return intactCount === 0 || canRecoverEmptyReplicatedLogs(intactCount, evidence.masters.length) ? [] : emptyLogMasters
}

export const replicatedLogsLostRule: DiagnosisRule = {
  id: 'replicated-logs-lost',
  find(evidence) {
    const lostLogMasters = evidence.lostLogs.length > 0 ? evidence.lostLogs : findEmptyLogsWithoutMajority(evidence)
    if (lostLogMasters.length === 0) return []
    return [
      {
        nodes: lostLogMasters,
        message: `Mesos has no majority: ${describeLostReplicatedLogs(lostLogMasters)}.`,
        next: [
          restoreReplicatedLogsSuggestion,
          suggest`or, if they were installed again, also etcd and the users:  dcosctl recover latest`,
        ],
        explains: evidence.masters.map(({ name }): Symptom => `mesos:${name}`),
      },
    ]
  },
}
