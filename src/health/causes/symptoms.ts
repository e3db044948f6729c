// Lists the cluster's symptoms, whatever their cause, and works out which follow from others.
import { describeDisconnectedMarathon } from '../../cluster/discovery/mesos/frameworks.ts'
import {
  getQueryValueIfAnswered,
  isNotRecovered,
  isStandaloneAmongOthers,
  type QueryResult,
  type Symptom,
} from '../status/cluster-status.ts'
import { type ClusterEvidence, type HostEvidence, hasZookeeperQuorum, listInspectedNodes } from './cause.ts'

type Evidence = HostEvidence & Partial<Pick<ClusterEvidence, 'agents' | 'apps' | 'frameworks'>>

const hasLeader = ({ masters }: HostEvidence, serviceName: 'mesos' | 'marathon'): boolean =>
  masters.some(({ [serviceName]: roleAnswer }) => roleAnswer && getQueryValueIfAnswered(roleAnswer) === 'leading')

/** True if every Mesos master is known not to lead. */
export const hasNoMesosLeader = (evidence: HostEvidence): boolean =>
  !hasLeader(evidence, 'mesos') && evidence.masters.every(({ mesos }) => mesos && ('value' in mesos || mesos.isDown))

/** Maps each symptom to its description, or to undefined while the answer is still pending. */
export function findSymptoms(evidence: Evidence): ReadonlyMap<Symptom, string | undefined> {
  const { masters, agents, apps, frameworks } = evidence
  const textBySymptom = new Map<Symptom, string | undefined>()
  const note = (symptom: Symptom, answer: QueryResult<unknown> | undefined): void => {
    if (answer && 'trouble' in answer) textBySymptom.set(symptom, answer.isPending ? undefined : answer.trouble)
  }
  // Masters that fail when they are elected take turns, and each looks healthy while it waits.
  if (hasNoMesosLeader(evidence))
    for (const { node, units } of listInspectedNodes(evidence))
      if (units.some(({ service, exit }) => service === 'mesosMaster' && exit))
        textBySymptom.set(`mesos:${node}`, `${node} does not lead`)
  for (const { name, version, zookeeper, mesos: mesosRoleAnswer, marathon: marathonRoleAnswer } of masters) {
    note(`login:${name}`, version)
    note(`zookeeper:${name}`, zookeeper)
    if (isStandaloneAmongOthers(zookeeper, masters)) textBySymptom.set(`zookeeper:${name}`, `${name} runs standalone`)
    note(`mesos:${name}`, mesosRoleAnswer)
    note(`marathon:${name}`, marathonRoleAnswer)
    if (mesosRoleAnswer && isNotRecovered(getQueryValueIfAnswered(mesosRoleAnswer)))
      textBySymptom.set(`mesos:${name}`, `${name} has not recovered its registrar log`)
  }
  note('agents', agents)
  note('apps', apps)
  const marathonDisconnectText = frameworks && describeDisconnectedMarathon(frameworks)
  if (marathonDisconnectText) textBySymptom.set('frameworks', marathonDisconnectText)
  const agentsSummary = agents && getQueryValueIfAnswered(agents)
  const { inactive = [], unreachable = [], refusals = [], missing = [] } = agentsSummary ?? {}
  const lostAgentNamesOrIds = unreachable.flatMap(({ deactivated: isDeactivated, host: agentHost, id }) =>
    isDeactivated ? [] : ['node' in agentHost ? agentHost.node : id],
  )
  for (const agentName of [...inactive, ...lostAgentNamesOrIds, ...refusals.map(({ node }) => node)])
    textBySymptom.set(`agent:${agentName}`, `Mesos has lost its connection to ${agentName}`)
  for (const missingAgent of missing)
    textBySymptom.set(`agent:${missingAgent}`, `${missingAgent} is in the cluster file, but Mesos does not list it`)
  for (const [node, result] of evidence.nodes) if ('trouble' in result && result.noLogin) note(`login:${node}`, result)
  return textBySymptom
}

/** True if every service of every master answers as it should. */
export function areMastersHealthy(masters: HostEvidence['masters']): boolean {
  const evidence = { masters, nodes: new Map(), run: undefined, now: new Date() }
  return findSymptoms(evidence).size === 0 && hasLeader(evidence, 'mesos')
}

/**
 * Returns the symptoms that are a necessary consequence of `rootSymptom`. Covers only inspected nodes whose services
 * are running or restarting.
 */
export function findDependentSymptoms(rootSymptom: Symptom, clusterEvidence: HostEvidence): readonly Symptom[] {
  const { masters } = clusterEvidence
  const [rootSymptomKind, rootSymptomNode] = rootSymptom.split(':')
  const listBlocked = (
    service: string,
    dependentKind: 'zookeeper' | 'mesos' | 'marathon',
    isNodeHit: (dependentNode: string) => boolean,
  ) =>
    listInspectedNodes(clusterEvidence).flatMap(({ node, units }): Symptom[] =>
      isNodeHit(node) && units.some(unit => unit.service === service && ['running', 'restarting'].includes(unit.state))
        ? [`${dependentKind}:${node}`]
        : [],
    )
  if (rootSymptomKind === 'zookeeper') {
    const isOut = !hasZookeeperQuorum(clusterEvidence)
    const isHit = (otherNode: string) => isOut || otherNode === rootSymptomNode
    const nodeLacksQuorum = (nodeName: string) =>
      masters.some(({ name, zookeeper }) => name === nodeName && 'trouble' in zookeeper && zookeeper.lacksQuorum)
    const others: Symptom[] = isOut ? [...listBlocked('zookeeper', 'zookeeper', nodeLacksQuorum), 'agents', 'apps'] : []
    return [...listBlocked('mesosMaster', 'mesos', isHit), ...listBlocked('marathon', 'marathon', isHit), ...others]
  }
  if (rootSymptomKind === 'mesos' && !hasLeader(clusterEvidence, 'mesos')) {
    const doesMesosAnswer = (nodeName: string) =>
      masters.some(({ name, mesos }) => name === nodeName && mesos && 'value' in mesos)
    return [
      ...listBlocked('mesosMaster', 'mesos', doesMesosAnswer),
      ...listBlocked('marathon', 'marathon', () => true),
      'agents',
      'apps',
    ]
  }
  return rootSymptomKind === 'marathon' && !hasLeader(clusterEvidence, 'marathon') ? ['apps', 'frameworks'] : []
}
