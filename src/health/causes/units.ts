// Diagnosis rules that hold for any service: what its unit, its port and its journal show.

import { formatRoughDuration } from '../../base/text/durations.ts'
import { formatFullList, formatShortList, formatUtcMinute } from '../../base/text/format.ts'
import { shell, suggest } from '../../base/text/suggestion.ts'
import { etcdctlPath } from '../../cluster/dcos/programs.ts'
import { buildSudoExecCommand } from '../../cluster/dcos/units.ts'
import { createContainerSuggestion } from '../../cluster/ensemble/container/location.ts'
import { logShowsFullHeap, logShowsPermanentFault, logShowsPortInUse } from '../../cluster/host/log-patterns.ts'
import { describeUncheckedUnit } from '../../cluster/host/other-units.ts'
import type { DiagnosedServiceName } from '../../cluster/host/service-layout.ts'
import type { ProcessExit } from '../../cluster/host/unit-journal.ts'
import type { NodeName } from '../../plan/types.ts'
import { type Symptom, startingCauseId, unitFailingCauseId } from '../status/cluster-status.ts'
import {
  type CauseFoundByRule,
  type DiagnosisRule,
  findUnhealthyUnits,
  formatServiceOnNodes,
  type HostEvidence,
  isDcosUnit,
  listInspectedNodes,
  mayRunHaveStopped,
  suggestReadingLog,
  suggestRestart,
  type UnhealthyUnit,
} from './cause.ts'
import { findSymptoms, hasNoMesosLeader } from './symptoms.ts'

/** A unit that stands for all with the same failure. `nodes` and `label` name them all. */
type FailedUnit = UnhealthyUnit & { readonly nodes: readonly NodeName[] }
type UnitRule = (unit: FailedUnit, evidence: HostEvidence) => CauseFoundByRule | false

/** @param getFailureKey units with the same key are reported as one cause */
export const ruleForUnits = (
  ruleId: string,
  serviceNames: readonly DiagnosedServiceName[],
  find: UnitRule,
  getFailureKey: (unhealthyUnit: UnhealthyUnit) => string = ({ node }) => node,
): DiagnosisRule<HostEvidence> => ({
  id: ruleId,
  find(evidence, openSymptoms) {
    const matchingUnits = findUnhealthyUnits(evidence, openSymptoms).filter(
      unit => serviceNames.includes(unit.service) && find({ ...unit, nodes: [unit.node] }, evidence),
    )
    return [...Map.groupBy(matchingUnits, unit => `${unit.service} ${getFailureKey(unit)}`).values()].flatMap(units => {
      const nodes = units.map(({ node }) => node)
      const [worstUnit] = units.toSorted((a, b) => (b.exit?.exitCount ?? 0) - (a.exit?.exitCount ?? 0))
      const cause = worstUnit && find({ ...worstUnit, nodes, label: formatServiceOnNodes(worstUnit, nodes) }, evidence)
      return cause ? [{ nodes, explains: units.map(({ symptom }) => symptom), ...cause }] : []
    })
  },
})

/** Returns the error from querying the service itself, if it runs on a master. */
export function getServiceFailure({ node, service }: UnhealthyUnit, { masters }: HostEvidence) {
  const row = masters.find(({ name }) => name === node)
  const serviceAnswer = service === 'zookeeper' ? row?.zookeeper : service === 'marathon' ? row?.marathon : row?.mesos
  return serviceAnswer && 'trouble' in serviceAnswer ? serviceAnswer : undefined
}

const quote = (logText: string | undefined): string => (logText === undefined ? '' : `: "${logText}"`)

const formatLogNote = ({ logNote }: UnhealthyUnit): string => (logNote === undefined ? '' : ` ${logNote}`)

/** Returns how a process ended and its last words, to follow what its unit does. */
const describeExit = ({ exitText, exitCount, excerpt: logText }: ProcessExit): string =>
  ` (${exitText}${exitCount > 1 ? `, ${exitCount} restarts` : ''})${quote(logText)}`

const stopped: UnitRule = (failedUnit, { now }) => {
  const { state, label, seconds, node, unit, exit, log } = failedUnit
  if (state !== 'stopped') return false
  if (failedUnit.isLost) return { message: `${label} has no container.`, next: [createContainerSuggestion] }
  if (unit === undefined)
    return {
      message: `${label} does not run${exit ? describeExit(exit) : ''}.${formatLogNote(failedUnit)}`,
      next: [suggestReadingLog(failedUnit, [node]), suggestRestart('then start it', failedUnit)],
    }
  const stoppedSinceText =
    seconds === undefined ? 'is stopped' : `has been stopped since ${formatUtcMinute(now.getTime() - seconds * 1000)}`
  const message = `${label} ${stoppedSinceText}${exit ? ` (${exit.exitText})${quote(log)}` : ''}.${formatLogNote(failedUnit)}`
  const startCommand = buildSudoExecCommand([node], shell`systemctl start --no-block ${unit}`)
  if (!exit || isDcosUnit(failedUnit)) return { message, next: [suggest`start it:  ${startCommand}`] }

  return {
    message,
    next: [suggestReadingLog(failedUnit, [node]), suggest`fix the cause, and start it:  ${startCommand}`],
  }
}

/**
 * Reports a service that can't start because another process has its port. Suggests killing that process instead of
 * stopping its unit, which may be Docker's or sshd's.
 */
const portTaken: UnitRule = ({ label, node, log, portHolder }) =>
  portHolder !== undefined &&
  logShowsPortInUse(log) && {
    message: `${label} can't start: process ${portHolder.pid} (${portHolder.name}) has its port ${portHolder.port}.`,
    next: [
      suggest`see what that is:  ${buildSudoExecCommand([node], shell`systemctl status ${portHolder.pid}`)}`,
      suggest`then, if nobody needs it, end it:  ${buildSudoExecCommand([node], shell`kill ${portHolder.pid}`)}`,
    ],
  }

/**
 * Reports a service whose process has ended by itself. Also checks the log of one that runs, because Exhibitor's unit
 * keeps running while ZooKeeper crashes repeatedly.
 */
const failing: UnitRule = (unit, evidence) => {
  const { label, state, exit, log, service, nodes } = unit
  if (isWaitingAtBoot(unit)) return false
  if (state !== 'restarting' && !exit && (log === undefined || isStarting(unit))) return false
  // It may have served between two ends: Marathon ends at each change of ZooKeeper's leader.
  const failureText = exit
    ? `ended ${exit.exitCount > 1 ? `${exit.exitCount} times, last ` : ''}${formatRoughDuration(exit.secondsAgo)} ago (${exit.exitText}), and ${unit.container ? 'its policy' : 'systemd'} starts it again`
    : 'fails each time it starts'
  const noLeaderSuffix = service === 'mesosMaster' && hasNoMesosLeader(evidence) ? ' No Mesos master leads.' : ''
  return {
    message: `${label} ${failureText}${quote(log)}.${noLeaderSuffix}${log === undefined ? formatLogNote(unit) : ''}`,
    next: [suggestReadingLog(unit, nodes)],
  }
}

/** The other servers hold the same data, and usually have the same heap. */
const outOfHeap: UnitRule = (unit, { masters }) => {
  if (!logShowsFullHeap(unit.log)) return false
  const others = masters.map(({ name }) => name).filter(name => !unit.nodes.includes(name))
  const where = unit.container
    ? "in its container's variables"
    : isDcosUnit(unit)
      ? "in its service's settings"
      : 'as in conf/java.env'
  return {
    message: `${unit.label} runs out of heap${quote(unit.log)}.${others.length > 0 ? ` The same data is on ${formatFullList(others)}, which may be next.` : ''}`,
    next: [
      `raise Java's -Xmx on ${formatFullList(masters.map(({ name }) => name))}, ${where}`,
      suggestRestart('then restart it', unit),
      ...(others.length > 0
        ? [suggest`once it serves, restart the others, one at a time:  dcosctl node restart ${others} --reason '…'`]
        : []),
    ],
  }
}

/** A ZooKeeper that ends again and again may serve just when it is asked. */
const alsoBetweenCrashes = ({ id, find }: DiagnosisRule<HostEvidence>): DiagnosisRule<HostEvidence> => ({
  id,
  find(evidence, openSymptoms) {
    const crashed = listInspectedNodes(evidence).flatMap(({ node, units }): Symptom[] =>
      units.some(({ service, exit }) => service === 'zookeeper' && exit) ? [`zookeeper:${node}`] : [],
    )
    return find(evidence, new Set([...openSymptoms, ...crashed]))
  },
})

/** True if the service started recently. Exhibitor polls every 30 s, and Marathon takes as long to start. */
const isStarting = ({ seconds, log }: UnhealthyUnit): boolean =>
  seconds !== undefined && seconds < 90 && !logShowsPermanentFault(log)

const isWaitingAtBoot = ({ exit, log }: UnhealthyUnit): boolean =>
  exit?.isWaitingAtBoot === true && !logShowsPermanentFault(log)

const starting: UnitRule = (unit, hostEvidence) => {
  const startupStateText = isWaitingAtBoot(unit)
    ? 'has waited for other services since the boot'
    : isStarting(unit) && `was started ${formatRoughDuration(unit.seconds ?? 0)} ago`
  return (
    startupStateText !== false &&
    // Waiting does not help one that listens already.
    !(hostEvidence.hasNewBlockingRule && unit.state === 'running' && unit.closedPort === undefined) &&
    !getServiceFailure(unit, hostEvidence)?.isPending && {
      message: `${unit.label} ${startupStateText}, and is not ready yet.`,
      next: [suggest`wait a minute, then look again:  dcosctl status`],
    }
  )
}

const hung: UnitRule = (unit, evidence) => {
  const serviceQueryFailure = getServiceFailure(unit, evidence)
  const isPortClosed = unit.closedPort !== undefined && serviceQueryFailure?.isPending !== true
  return (
    (isPortClosed || serviceQueryFailure?.isSilent === true) && {
      message: isPortClosed
        ? `${unit.label} does not listen on port ${unit.closedPort}, although its unit runs.${formatLogNote(unit)}`
        : `${unit.label} runs, but does not answer.`,
      next: [suggestReadingLog(unit, unit.nodes), suggestRestart('then, if it is not just busy, restart it', unit)],
    }
  )
}

/** Lines of one failure differ in their times, addresses and ids. */
const getLogWithoutNumbers = ({ log = '' }: Pick<UnhealthyUnit, 'log'>): string =>
  log.replaceAll(/[\da-f.:-]*\d[\da-f]*/gi, '')

export const listUnitRules = (...services: readonly DiagnosedServiceName[]): readonly DiagnosisRule<HostEvidence>[] => [
  alsoBetweenCrashes(ruleForUnits('out-of-heap', services, outOfHeap, () => '')),
  ruleForUnits('stopped', services, stopped),
  ruleForUnits('port-taken', services, portTaken),
  ruleForUnits('failing', services, failing, getLogWithoutNumbers),
  ruleForUnits(startingCauseId, services, starting, () => ''),
  ruleForUnits('hung', services, hung),
]

/** The same failure on several nodes is one cause. A master's units wait for its ZooKeeper. */
const unitFailing: DiagnosisRule = {
  id: unitFailingCauseId,
  find(clusterEvidence) {
    const textBySymptom = findSymptoms(clusterEvidence)
    const unitFailures = listInspectedNodes(clusterEvidence)
      .filter(({ node, isHeld }) => !isHeld && !textBySymptom.has(`zookeeper:${node}`))
      .flatMap(({ node, failingUnits = [] }) => failingUnits.map(failingUnit => ({ ...failingUnit, node })))
      .filter(({ node, isStopped }) => !(isStopped && mayRunHaveStopped(clusterEvidence, node)))
    const failuresByUnitAndLog = Map.groupBy(unitFailures, ({ unit, isStopped, exit }) =>
      [unit, isStopped, getLogWithoutNumbers({ log: exit?.excerpt })].join(' '),
    )
    return [...failuresByUnitAndLog.values()].flatMap(([firstFailure, ...otherFailures]) => {
      if (!firstFailure) return []
      const { unit, isStopped, exit } = firstFailure
      const failingNodes = [firstFailure, ...otherFailures].map(({ node }) => node)
      const start = suggest`start it:  ${buildSudoExecCommand(failingNodes, shell`systemctl start --no-block ${unit}`)}`
      return {
        nodes: failingNodes,
        message: `${unit} on ${formatShortList(failingNodes)} ${isStopped ? 'is stopped' : 'fails each time it starts'}${exit ? describeExit(exit) : ''}.`,
        next: [...(exit ? [suggestReadingLog(firstFailure, failingNodes)] : []), ...(isStopped ? [start] : [])],
      }
    })
  },
}

export const unitUncheckedRule: DiagnosisRule = {
  id: 'unit-unchecked',
  find(clusterEvidence) {
    const findings = listInspectedNodes(clusterEvidence).flatMap(({ node, uncheckedUnits = [] }) =>
      [...Map.groupBy(uncheckedUnits, describeUncheckedUnit)].map(([reason, group]) => ({
        node,
        reason,
        units: group.map(({ unit }) => unit),
      })),
    )
    return [...Map.groupBy(findings, ({ reason, units }) => [reason, ...units].join(' ')).values()].flatMap(same =>
      same.slice(0, 1).map(({ reason, units }) => {
        const nodes = same.map(({ node }) => node)
        const command = buildSudoExecCommand(nodes, shell`systemctl status ${units[0] ?? ''}`)
        return {
          nodes,
          message: `${formatShortList(units)} on ${formatShortList(nodes)} ${reason}.`,
          next: [suggest`ask systemd yourself:  ${command}`],
        }
      }),
    )
  },
}

const etcdUnhealthy: DiagnosisRule = {
  id: 'etcd-unhealthy',
  find({ unhealthyEtcdNode: node }) {
    if (node === undefined) return []
    const message = `etcd on ${node} reports that it is not healthy: it has an alarm, or no leader.`
    const suggestions = [suggest`see its alarms:  ${buildSudoExecCommand([node], shell`${etcdctlPath} alarm list`)}`]
    return [{ nodes: [node], message, next: suggestions }]
  },
}

export const otherUnitRules: readonly DiagnosisRule[] = [unitFailing, unitUncheckedRule, etcdUnhealthy]
