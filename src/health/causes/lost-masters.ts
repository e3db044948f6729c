// Diagnosis rules whose answer is `dcosctl recover`.
import { formatFullList } from '../../base/text/format-list.ts'
import { getQuorumSize } from '../../plan/facts/zookeeper-members.ts'
import type { Symptom } from '../cluster-status.ts'
import { type ClusterEvidence, type DiagnosisRule, listInspectedNodes } from './cause.ts'

/** Without a majority of masters, nothing else works either. */
const listClusterSymptoms = ({ masters }: ClusterEvidence, withoutLogin: readonly string[]): readonly Symptom[] => [
  ...withoutLogin.map((node): Symptom => `login:${node}`),
  ...masters.flatMap(({ name }) =>
    (['zookeeper', 'mesos', 'marathon'] as const).map((kind): Symptom => `${kind}:${name}`),
  ),
  'agents',
  'apps',
]

export const mastersLostRule: DiagnosisRule = {
  id: 'masters-lost',
  find(evidence) {
    const { masters } = evidence
    const nodes = masters.flatMap(({ name, version }) => ('trouble' in version && version.isReplaced ? [name] : []))
    if (masters.length - nodes.length >= getQuorumSize(masters.length)) return []
    const subject = `${formatFullList(nodes)} ${nodes.length === 1 ? 'is not the machine that it was' : 'are not the machines that they were'}`
    return [
      {
        nodes,
        says: `${subject}: a new host key, no DC/OS, or another cluster id. Too few masters are left to run the cluster.`,
        next: [
          'if they were lost and replaced; it shows a plan first:  dcosctl recover latest',
          'else compare the cluster file with the machines: masters, cluster.id',
        ],
        explains: listClusterSymptoms(evidence, nodes),
      },
    ]
  },
}

export const recoveryUnfinishedRule: DiagnosisRule = {
  id: 'recovery-unfinished',
  find(evidence) {
    const nodes = listInspectedNodes(evidence).flatMap(({ node, isHeld }) => (isHeld ? [node] : []))
    if (nodes.length === 0) return []
    const says = `A recovery that was abandoned keeps services stopped on ${formatFullList(nodes)}, since their data may not be back.`
    return [
      { nodes, says, next: ['start a new one:  dcosctl recover latest'], explains: listClusterSymptoms(evidence, []) },
    ]
  },
}
