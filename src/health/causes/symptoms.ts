// Lists the cluster's symptoms, whatever their cause, and works out which follow from others.
import {
  getQueryValueIfAnswered,
  type QueryResult,
  registrarNotRecoveredLabel,
  type Symptom,
} from '../cluster-status.ts'
import { type ClusterEvidence, isZookeeperMajorityServing, listInspectedNodes } from './cause.ts'

/** Maps each symptom to its description, or to undefined while the answer is still pending. */
export function findSymptoms(evidence: ClusterEvidence): ReadonlyMap<Symptom, string | undefined> {
  const { masters, agents, apps } = evidence
  const found = new Map<Symptom, string | undefined>()
  const note = (symptom: Symptom, answer: QueryResult<unknown>): void => {
    if ('trouble' in answer) found.set(symptom, answer.isPending ? undefined : answer.trouble)
  }
  for (const { name, version, zookeeper, mesos, marathon } of masters) {
    note(`login:${name}`, version)
    note(`zookeeper:${name}`, zookeeper)
    note(`mesos:${name}`, mesos)
    note(`marathon:${name}`, marathon)
    if (getQueryValueIfAnswered(mesos)?.includes(registrarNotRecoveredLabel))
      found.set(`mesos:${name}`, `${name} has not recovered its registrar log`)
  }
  note('agents', agents)
  note('apps', apps)
  const { inactive = [], unreachable = [], refusals = [] } = getQueryValueIfAnswered(agents) ?? {}
  const unavailable = unreachable.flatMap(({ deactivated, host, id }) =>
    deactivated ? [] : ['node' in host ? host.node : id],
  )
  for (const node of [...inactive, ...unavailable, ...refusals.map(({ node }) => node)])
    found.set(`agent:${node}`, `Mesos has lost its connection to ${node}`)
  for (const [node, answer] of evidence.nodes) if ('trouble' in answer && answer.noLogin) note(`login:${node}`, answer)
  return found
}

/**
 * Returns the symptoms that are a necessary consequence of `symptom`. Covers only inspected nodes whose services are
 * running or restarting.
 */
export function findDependentSymptoms(symptom: Symptom, evidence: ClusterEvidence): readonly Symptom[] {
  const { masters } = evidence
  const [kind, node] = symptom.split(':')
  const waiting = (service: string, as: 'zookeeper' | 'mesos' | 'marathon', isMeant: (node: string) => boolean) =>
    listInspectedNodes(evidence).flatMap(({ node, units }): Symptom[] =>
      isMeant(node) && units.some(unit => unit.service === service && ['running', 'restarting'].includes(unit.is))
        ? [`${as}:${node}`]
        : [],
    )
  const hasLeader = (service: 'mesos' | 'marathon') =>
    masters.some(master => getQueryValueIfAnswered(master[service]) === 'leader')
  if (kind === 'zookeeper') {
    const isOut = !isZookeeperMajorityServing(evidence)
    const isMeant = (other: string) => isOut || other === node
    const lacksOthers = (other: string) =>
      masters.some(({ name, zookeeper }) => name === other && 'trouble' in zookeeper && zookeeper.lacksQuorum)
    const rest: Symptom[] = isOut ? [...waiting('zookeeper', 'zookeeper', lacksOthers), 'agents', 'apps'] : []
    return [...waiting('mesosMaster', 'mesos', isMeant), ...waiting('marathon', 'marathon', isMeant), ...rest]
  }
  if (kind === 'mesos' && !hasLeader('mesos')) return [...waiting('marathon', 'marathon', () => true), 'agents', 'apps']
  return kind === 'marathon' && !hasLeader('marathon') ? ['apps'] : []
}
