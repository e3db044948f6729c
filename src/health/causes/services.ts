// Diagnosis rules for ZooKeeper, Mesos and Marathon, checked in that order because each depends on the previous one.

import { sayRoughly } from '../../cli/progress/durations.ts'
import { quoteIfNeeded } from '../../clients/ssh/quote.ts'
import {
  saysDamaged,
  saysLastingFault,
  saysNoAccess,
  saysPortInUse,
  type WatchedService,
} from '../../cluster/dcos/node-evidence.ts'
import { zookeeperData } from '../../cluster/dcos/service-data.ts'
import { asRootOn, logsOf, units } from '../../cluster/dcos/units.ts'
import { restoreAllLogs, sayLostLogs } from '../../cluster/discovery/lost-logs.ts'
import { forgetAdvice, sayUnreachable } from '../../cluster/discovery/unreachable-agents.ts'
import { onlyOneOut } from '../../plan/facts/zookeeper-members.ts'
import { repairLogs } from '../../store/restorable.ts'
import { knownNow, type Symptom } from '../cluster-status.ts'
import {
  type Ailing,
  ailing,
  type CauseRow,
  type ClusterEvidence,
  type Found,
  restartCommand,
  sayMoment,
} from './cause.ts'

type OfUnit = (unit: Ailing, evidence: ClusterEvidence) => Found | false

const ofUnits = (id: string, services: readonly WatchedService[], find: OfUnit): CauseRow => ({
  id,
  find: (evidence, open) =>
    ailing(evidence, open).flatMap(unit => {
      const found = services.includes(unit.service) && find(unit, evidence)
      return found ? [{ nodes: [unit.node], explains: [unit.symptom], ...found }] : []
    }),
})

/** Returns the error from querying the service itself, if it runs on a master. */
function troubleOf({ node, service }: Ailing, { masters }: ClusterEvidence) {
  const row = masters.find(({ name }) => name === node)
  const answer = service === 'zookeeper' ? row?.zookeeper : service === 'marathon' ? row?.marathon : row?.mesos
  return answer && 'trouble' in answer ? answer : undefined
}

const readLog = ({ service, node }: Ailing): string => `read its log:  ${logsOf(service, node)} --since 5m`

const stopped: OfUnit = ({ is, who, seconds, node, service }, { now }) =>
  is === 'stopped' && {
    says: `${who} ${seconds === undefined ? 'is stopped' : `has been stopped since ${sayMoment(now.getTime() - seconds * 1000)}`}.`,
    next: [`start it:  ${asRootOn([node], `systemctl start --no-block ${units[service]}`)}`],
  }

/** Suggests killing the process instead of stopping its unit, which may be Docker's or sshd's. */
const portTaken: OfUnit = ({ who, node, log, takenBy }) =>
  takenBy !== undefined &&
  saysPortInUse(log) && {
    says: `${who} can't start: process ${takenBy.pid} (${takenBy.name}) has its port ${takenBy.port}.`,
    next: [
      `see what that is:  ${asRootOn([node], `systemctl status ${takenBy.pid}`)}`,
      `then, if nobody needs it, end it:  ${asRootOn([node], `kill ${takenBy.pid}`)}`,
    ],
  }

/** Also checks the log, because Exhibitor's unit keeps running while ZooKeeper crashes repeatedly. */
const failing: OfUnit = unit =>
  (unit.is === 'restarting' || (unit.log !== undefined && !isStarting(unit))) && {
    says: `${unit.who} fails each time it starts${unit.log === undefined ? '' : `: "${unit.log}"`}.`,
    next: [readLog(unit)],
  }

/** True if the service started recently. Exhibitor polls every 30 s, and Marathon takes as long to start. */
const isStarting = ({ seconds, service, log }: Ailing): boolean =>
  // Only ZooKeeper's log line is certain to come from the current start.
  seconds !== undefined && seconds < 90 && !(service === 'zookeeper' && saysLastingFault(log))

const starting: OfUnit = (unit, evidence) =>
  isStarting(unit) &&
  !troubleOf(unit, evidence)?.isPending && {
    says: `${unit.who} was started ${sayRoughly(unit.seconds ?? 0)} ago, and is not ready yet.`,
    next: ['wait a minute, then look again:  dcosctl status'],
  }

const hung: OfUnit = (unit, evidence) =>
  troubleOf(unit, evidence)?.isSilent === true && {
    says: `${unit.who} runs, but does not answer.`,
    next: [readLog(unit), `then, if it is not just busy, restart it:  ${restartCommand(unit.node, unit.service)}`],
  }

const unitCauses = (...services: readonly WatchedService[]): readonly CauseRow[] =>
  Object.entries({ stopped, 'port-taken': portTaken, failing, starting, hung }).map(([id, find]) =>
    ofUnits(id, services, find),
  )

const zookeeperDamaged = ofUnits('zookeeper-damaged', ['zookeeper'], (unit, { masters }) => {
  const othersServe =
    onlyOneOut(masters.map(({ name, zookeeper }) => ({ name, mode: knownNow(zookeeper) }))) === unit.node
  return (
    unit.is !== 'stopped' &&
    saysDamaged(unit.log) && {
      says: `${unit.who} can't read its files: "${unit.log}".`,
      next: othersServe
        ? [`rebuild it from the other masters:  dcosctl restore --only zookeeper --node ${unit.node}`]
        : [
            'if no majority can be started, see what a restore would do:  dcosctl restore latest --only zookeeper --plan',
          ],
    }
  )
})

/** The suggested chown follows no symlinks, because ZooKeeper's user could have pointed them anywhere. */
const wrongOwner = ofUnits(
  'wrong-owner',
  ['zookeeper'],
  ({ who, node, log, owners }) =>
    owners !== undefined &&
    saysNoAccess(log) && {
      says: `${who} can't use its files: some belong to ${owners.found}, not to ${owners.wanted}.`,
      next: [
        `give them back; it then starts by itself:  ${asRootOn([node], `chown -RP -- ${quoteIfNeeded(`${owners.wanted}:`)} ${zookeeperData.root}`)}`,
      ],
    },
)

/** Suggests checking the node and the masters, because the blockage may be at either end. */
const lookAtNetwork = ({ node }: Ailing, { masters }: ClusterEvidence): string =>
  `look for a route or a firewall rule in the way:  ${asRootOn([...new Set([node, ...masters.map(({ name }) => name)])], `'ip route; iptables -S | sed -nr "/DROP|REJECT/p"'`)}`

const zookeeperCutOff = ofUnits(
  'zookeeper-cut-off',
  ['zookeeper'],
  (unit, evidence) =>
    troubleOf(unit, evidence)?.lacksQuorum === true && {
      says: `${unit.who} runs, but agrees with no other on a leader. It needs their ports 2888 and 3888.`,
      next: [lookAtNetwork(unit, evidence), readLog(unit)],
    },
)

const agentCutOff = ofUnits('agent-cut-off', ['agent', 'publicAgent'], (unit, evidence) => ({
  says: `${unit.who} runs, but Mesos has lost it. It needs the masters' ports 2181 and 5050, and they need its port 5051.`,
  next: [
    lookAtNetwork(unit, evidence),
    readLog(unit),
    `or, if it hangs, restart it:  ${restartCommand(unit.node, unit.service)}`,
  ],
}))

/** Suggests rebuilding a damaged replicated log, but only if all other masters have theirs. */
const logDamaged = ofUnits(
  'replicated-log-damaged',
  ['mesosMaster'],
  ({ who, node, is, log }, { masters }) =>
    is === 'restarting' &&
    saysDamaged(log) &&
    masters.length > 1 &&
    masters.every(({ name, mesos }) => name === node || ['leader', 'standby'].includes(knownNow(mesos) ?? '')) && {
      says: `${who} can't read its replicated log: "${log}".`,
      next: [`rebuild it from the other masters:  ${repairLogs(node)}`],
    },
)

const logsLost: CauseRow = {
  id: 'replicated-logs-lost',
  find: ({ lostLogs, masters }) =>
    lostLogs.length === 0
      ? []
      : [
          {
            nodes: lostLogs,
            says: `Mesos has no majority: ${sayLostLogs(lostLogs)}.`,
            next: [restoreAllLogs],
            explains: masters.map(({ name }): Symptom => `mesos:${name}`),
          },
        ],
}

const agentRefused: CauseRow = {
  id: 'agent-refused',
  find: ({ agents }) =>
    (knownNow(agents)?.refusals ?? []).map(({ node, why, remedy }) => ({
      nodes: [node],
      says: why,
      next: [remedy],
      explains: [`agent:${node}`],
    })),
}

const agentReplaced: CauseRow = {
  id: 'agent-replaced',
  find: ({ agents }) =>
    (knownNow(agents)?.unreachable ?? []).flatMap((lost): Found[] => {
      const advice = lost.deactivated ? undefined : forgetAdvice([lost])
      const nodes = 'node' in lost.host ? [lost.host.node] : []
      return advice
        ? [{ nodes, says: sayUnreachable(lost), next: [advice], explains: [`agent:${nodes[0] ?? lost.id}`] }]
        : []
    }),
}

const agentTwice: CauseRow = {
  id: 'agent-twice',
  find: ({ agents }) =>
    (knownNow(agents)?.twice ?? []).map(node => ({
      nodes: [node],
      says: `${node} has a new id in Mesos, which still waits for its old one.`,
      next: ['wait some minutes until Mesos gives that up, then look again:  dcosctl status'],
      explains: [`agent:${node}`],
    })),
}

export const serviceCauses: readonly CauseRow[] = [
  wrongOwner,
  zookeeperDamaged,
  ...unitCauses('zookeeper'),
  zookeeperCutOff,
  logsLost,
  logDamaged,
  ...unitCauses('mesosMaster'),
  ...unitCauses('marathon'),
  agentRefused,
  agentReplaced,
  agentTwice,
  ...unitCauses('agent', 'publicAgent'),
  agentCutOff,
]
