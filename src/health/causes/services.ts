// Diagnosis rules for ZooKeeper, Mesos and Marathon, checked in that order because each depends on the previous one.

import { formatRoughDuration } from '../../cli/progress/durations.ts'
import { shellQuoteIfNeeded } from '../../clients/ssh/quote.ts'
import {
  type DiagnosedServiceName,
  logShowsCorruption,
  logShowsPermanentFault,
  logShowsPermissionDenied,
  logShowsPortInUse,
} from '../../cluster/dcos/node-diagnostics.ts'
import { zookeeperDataLocation } from '../../cluster/dcos/service-data.ts'
import { buildNodeLogsCommand, buildSudoExecCommand, dcosUnits } from '../../cluster/dcos/units.ts'
import { describeUnreachableAgent, suggestForgettingAgent } from '../../cluster/discovery/unreachable-agents.ts'
import { findOnlyMemberOutOfQuorum } from '../../plan/facts/zookeeper-members.ts'
import { formatRepairLogsCommand } from '../../store/restorable.ts'
import { getQueryValueIfAnswered } from '../cluster-status.ts'
import {
  type CauseFoundByRule,
  type ClusterEvidence,
  type DiagnosisRule,
  findUnhealthyUnits,
  formatRestartServiceCommand,
  formatUtcMinute,
  type UnhealthyUnit,
} from './cause.ts'
import { replicatedLogsLostRule } from './lost-masters.ts'

type UnitRule = (unit: UnhealthyUnit, evidence: ClusterEvidence) => CauseFoundByRule | false

const ruleForUnits = (id: string, services: readonly DiagnosedServiceName[], find: UnitRule): DiagnosisRule => ({
  id,
  find: (evidence, open) =>
    findUnhealthyUnits(evidence, open).flatMap(unit => {
      const found = services.includes(unit.service) && find(unit, evidence)
      return found ? [{ nodes: [unit.node], explains: [unit.symptom], ...found }] : []
    }),
})

/** Returns the error from querying the service itself, if it runs on a master. */
function getServiceFailure({ node, service }: UnhealthyUnit, { masters }: ClusterEvidence) {
  const row = masters.find(({ name }) => name === node)
  const answer = service === 'zookeeper' ? row?.zookeeper : service === 'marathon' ? row?.marathon : row?.mesos
  return answer && 'trouble' in answer ? answer : undefined
}

const suggestReadingLog = ({ service, node }: UnhealthyUnit): string =>
  `read its log:  ${buildNodeLogsCommand(service, node)} --since 5m`

const stopped: UnitRule = ({ is, who, seconds, node, service }, { now }) =>
  is === 'stopped' && {
    says: `${who} ${seconds === undefined ? 'is stopped' : `has been stopped since ${formatUtcMinute(now.getTime() - seconds * 1000)}`}.`,
    next: [`start it:  ${buildSudoExecCommand([node], `systemctl start --no-block ${dcosUnits[service]}`)}`],
  }

/**
 * Reports a service that can't start because another process has its port. Suggests killing that process instead of
 * stopping its unit, which may be Docker's or sshd's.
 */
const portTaken: UnitRule = ({ who, node, log, takenBy }) =>
  takenBy !== undefined &&
  logShowsPortInUse(log) && {
    says: `${who} can't start: process ${takenBy.pid} (${takenBy.name}) has its port ${takenBy.port}.`,
    next: [
      `see what that is:  ${buildSudoExecCommand([node], `systemctl status ${takenBy.pid}`)}`,
      `then, if nobody needs it, end it:  ${buildSudoExecCommand([node], `kill ${takenBy.pid}`)}`,
    ],
  }

/**
 * Reports a service that fails each time it starts. Also checks the log, because Exhibitor's unit keeps running while
 * ZooKeeper crashes repeatedly.
 */
const failing: UnitRule = unit =>
  (unit.is === 'restarting' || (unit.log !== undefined && !isStarting(unit))) && {
    says: `${unit.who} fails each time it starts${unit.log === undefined ? '' : `: "${unit.log}"`}.`,
    next: [suggestReadingLog(unit)],
  }

/** True if the service started recently. Exhibitor polls every 30 s, and Marathon takes as long to start. */
const isStarting = ({ seconds, service, log }: UnhealthyUnit): boolean =>
  // A permanent fault in the log counts only for ZooKeeper: only its log line is certain to come from the current
  // start.
  seconds !== undefined && seconds < 90 && !(service === 'zookeeper' && logShowsPermanentFault(log))

const starting: UnitRule = (unit, evidence) =>
  isStarting(unit) &&
  !getServiceFailure(unit, evidence)?.isPending && {
    says: `${unit.who} was started ${formatRoughDuration(unit.seconds ?? 0)} ago, and is not ready yet.`,
    next: ['wait a minute, then look again:  dcosctl status'],
  }

const hung: UnitRule = (unit, evidence) =>
  getServiceFailure(unit, evidence)?.isSilent === true && {
    says: `${unit.who} runs, but does not answer.`,
    next: [
      suggestReadingLog(unit),
      `then, if it is not just busy, restart it:  ${formatRestartServiceCommand(unit.node, unit.service)}`,
    ],
  }

const commonUnitRules = (...services: readonly DiagnosedServiceName[]): readonly DiagnosisRule[] =>
  Object.entries({ stopped, 'port-taken': portTaken, failing, starting, hung }).map(([id, find]) =>
    ruleForUnits(id, services, find),
  )

const zookeeperDamaged = ruleForUnits('zookeeper-damaged', ['zookeeper'], (unit, { masters }) => {
  const othersServe =
    findOnlyMemberOutOfQuorum(
      masters.map(({ name, zookeeper }) => ({ name, mode: getQueryValueIfAnswered(zookeeper) })),
    ) === unit.node
  return (
    unit.is !== 'stopped' &&
    logShowsCorruption(unit.log) && {
      says: `${unit.who} can't read its files: "${unit.log}".`,
      next: othersServe
        ? [`rebuild it from the other masters:  dcosctl restore --only zookeeper --node ${unit.node}`]
        : [
            'if no majority can be started, see what a restore would do:  dcosctl restore latest --only zookeeper --plan',
          ],
    }
  )
})

/**
 * Reports ZooKeeper files that belong to the wrong user. The suggested chown follows no symlinks, because ZooKeeper's
 * user could have pointed them anywhere.
 */
const wrongOwner = ruleForUnits(
  'wrong-owner',
  ['zookeeper'],
  ({ who, node, log, owners }) =>
    owners !== undefined &&
    logShowsPermissionDenied(log) && {
      says: `${who} can't use its files: some belong to ${owners.found}, not to ${owners.wanted}.`,
      next: [
        `give them back; it then starts by itself:  ${buildSudoExecCommand([node], `chown -RP -- ${shellQuoteIfNeeded(`${owners.wanted}:`)} ${zookeeperDataLocation.root}`)}`,
      ],
    },
)

/**
 * Returns a command that shows the routes and firewall rules of the node and the masters, because the blockage may be
 * at either end.
 */
const suggestNetworkCheck = ({ node }: UnhealthyUnit, { masters }: ClusterEvidence): string =>
  `look for a route or a firewall rule in the way:  ${buildSudoExecCommand([...new Set([node, ...masters.map(({ name }) => name)])], `'ip route; iptables -S | sed -nr "/DROP|REJECT/p"'`)}`

const zookeeperCutOff = ruleForUnits(
  'zookeeper-cut-off',
  ['zookeeper'],
  (unit, evidence) =>
    getServiceFailure(unit, evidence)?.lacksQuorum === true && {
      says: `${unit.who} runs, but agrees with no other on a leader. It needs their ports 2888 and 3888.`,
      next: [suggestNetworkCheck(unit, evidence), suggestReadingLog(unit)],
    },
)

const agentCutOff = ruleForUnits('agent-cut-off', ['agent', 'publicAgent'], (unit, evidence) => ({
  says: `${unit.who} runs, but Mesos has lost it. It needs the masters' ports 2181 and 5050, and they need its port 5051.`,
  next: [
    suggestNetworkCheck(unit, evidence),
    suggestReadingLog(unit),
    `or, if it hangs, restart it:  ${formatRestartServiceCommand(unit.node, unit.service)}`,
  ],
}))

/** Suggests rebuilding a damaged replicated log, but only if all other masters have theirs. */
const logDamaged = ruleForUnits(
  'replicated-log-damaged',
  ['mesosMaster'],
  ({ who, node, is, log }, { masters }) =>
    is === 'restarting' &&
    logShowsCorruption(log) &&
    masters.length > 1 &&
    masters.every(
      ({ name, mesos }) => name === node || ['leader', 'standby'].includes(getQueryValueIfAnswered(mesos) ?? ''),
    ) && {
      says: `${who} can't read its replicated log: "${log}".`,
      next: [`rebuild it from the other masters:  ${formatRepairLogsCommand(node)}`],
    },
)

const agentRefused: DiagnosisRule = {
  id: 'agent-refused',
  find: ({ agents }) =>
    (getQueryValueIfAnswered(agents)?.refusals ?? []).map(({ node, why, remedy }) => ({
      nodes: [node],
      says: why,
      next: [remedy],
      explains: [`agent:${node}`],
    })),
}

const agentReplaced: DiagnosisRule = {
  id: 'agent-replaced',
  find: ({ agents }) =>
    (getQueryValueIfAnswered(agents)?.unreachable ?? []).flatMap((lost): CauseFoundByRule[] => {
      const advice = lost.deactivated ? undefined : suggestForgettingAgent([lost])
      const nodes = 'node' in lost.host ? [lost.host.node] : []
      return advice
        ? [{ nodes, says: describeUnreachableAgent(lost), next: [advice], explains: [`agent:${nodes[0] ?? lost.id}`] }]
        : []
    }),
}

const agentTwice: DiagnosisRule = {
  id: 'agent-twice',
  find: ({ agents }) =>
    (getQueryValueIfAnswered(agents)?.twice ?? []).map(node => ({
      nodes: [node],
      says: `${node} has a new id in Mesos, which still waits for its old one.`,
      next: ['wait some minutes until Mesos gives that up, then look again:  dcosctl status'],
      explains: [`agent:${node}`],
    })),
}

export const serviceCauseRules: readonly DiagnosisRule[] = [
  wrongOwner,
  zookeeperDamaged,
  ...commonUnitRules('zookeeper'),
  zookeeperCutOff,
  replicatedLogsLostRule,
  logDamaged,
  ...commonUnitRules('mesosMaster'),
  ...commonUnitRules('marathon'),
  agentRefused,
  agentReplaced,
  agentTwice,
  ...commonUnitRules('agent', 'publicAgent'),
  agentCutOff,
]
