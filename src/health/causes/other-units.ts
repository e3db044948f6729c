// Diagnosis rules for the services of DC/OS besides ZooKeeper, Mesos and Marathon.

import { formatShortList } from '../../base/text/format-list.ts'
import { shell, suggest } from '../../base/text/suggestion.ts'
import { etcdctlPath } from '../../cluster/dcos/programs.ts'
import { buildSudoExecCommand } from '../../cluster/dcos/units.ts'
import { unitFailingCauseId } from '../cluster-status.ts'
import { type DiagnosisRule, listInspectedNodes, mayRunHaveStopped, suggestReadingLog } from './cause.ts'
import { findSymptoms } from './symptoms.ts'
import { describeExit, getLogWithoutNumbers } from './units.ts'

/** The same failure on several nodes is one cause. A master's units wait for its ZooKeeper. */
const unitFailing: DiagnosisRule = {
  id: unitFailingCauseId,
  find(evidence) {
    const symptoms = findSymptoms(evidence)
    const all = listInspectedNodes(evidence)
      .filter(({ node, isHeld }) => !isHeld && !symptoms.has(`zookeeper:${node}`))
      .flatMap(({ node, failingUnits = [] }) => failingUnits.map(unit => ({ ...unit, node })))
      .filter(({ node, isStopped }) => !(isStopped && mayRunHaveStopped(evidence, node)))
    const groups = Map.groupBy(all, ({ unit, isStopped, exit }) =>
      [unit, isStopped, getLogWithoutNumbers({ log: exit?.quote })].join(' '),
    )
    return [...groups.values()].flatMap(([first, ...rest]) => {
      if (!first) return []
      const { unit, isStopped, exit } = first
      const nodes = [first, ...rest].map(({ node }) => node)
      const start = suggest`start it:  ${buildSudoExecCommand(nodes, shell`systemctl start --no-block ${unit}`)}`
      return {
        nodes,
        says: `${unit} on ${formatShortList(nodes)} ${isStopped ? 'is stopped' : 'fails each time it starts'}${exit ? describeExit(exit) : ''}.`,
        next: [...(exit ? [suggestReadingLog(first, nodes)] : []), ...(isStopped ? [start] : [])],
      }
    })
  },
}

const etcdUnhealthy: DiagnosisRule = {
  id: 'etcd-unhealthy',
  find: ({ unhealthyEtcd: node }) =>
    node === undefined
      ? []
      : [
          {
            nodes: [node],
            says: `etcd on ${node} reports that it is not healthy: it has an alarm, or no leader.`,
            next: [suggest`see its alarms:  ${buildSudoExecCommand([node], shell`${etcdctlPath} alarm list`)}`],
          },
        ],
}

export const otherUnitRules: readonly DiagnosisRule[] = [unitFailing, etcdUnhealthy]
