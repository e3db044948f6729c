// Diagnosis rules for ZooKeeper, Mesos and Marathon, checked in that order because each depends on the previous one.
import { formatShortList } from '../../base/text/format.ts'
import { type Suggestion, shell, suggest } from '../../base/text/suggestion.ts'
import { zookeeperDataLocation } from '../../cluster/dcos/service-data.ts'
import { buildSudoExecCommand } from '../../cluster/dcos/units.ts'
import { describeUnreachableAgent, suggestForgettingAgent } from '../../cluster/discovery/mesos/unreachable-agents.ts'
import { logShowsCorruption, logShowsPermissionDenied } from '../../cluster/host/log-patterns.ts'
import {
  findDivergedMembers,
  formatDisagreement,
  hasDivergedMembers,
  suggestDisagreementFix,
} from '../../plan/facts/member-comparison.ts'
import { findOnlyMemberOutOfQuorum } from '../../plan/facts/zookeeper-members.ts'
import { formatRepairLogsCommand } from '../../store/restorable.ts'
import { getQueryValueIfAnswered } from '../status/cluster-status.ts'
import {
  type CauseFoundByRule,
  type ClusterEvidence,
  type DiagnosisRule,
  findUnhealthyUnits,
  type HostEvidence,
  isDcosUnit,
  suggestReadingLog,
  suggestRestart,
  type UnhealthyUnit,
} from './cause.ts'
import { replicatedLogsLostRule } from './lost-masters.ts'
import { memberCauseRules } from './members.ts'
import { getServiceFailure, listUnitRules, ruleForUnits } from './units.ts'

/** The command deletes nothing that has got a transaction meanwhile. */
const zookeeperLogEmpty = ruleForUnits('zookeeper-log-empty', ['zookeeper'], (zookeeperUnit, evidence) => {
  const { label, node, emptyLog, state } = zookeeperUnit
  if (emptyLog === undefined || getServiceFailure(zookeeperUnit, evidence)?.lacksQuorum) return false
  const removal = buildSudoExecCommand([node], shell`find ${emptyLog} -maxdepth 0 -size -16c -delete`)
  return {
    message: `${label} can't start: its newest log is empty, as a full disk leaves it: ${emptyLog}`,
    next: [
      suggest`make sure that the disk has room, and delete that file, which loses nothing:  ${removal}`,
      suggestRestart(state === 'stopped' ? 'then start it' : 'if it does not start by itself', zookeeperUnit),
    ],
  }
})

const zookeeperDamaged = ruleForUnits('zookeeper-damaged', ['zookeeper'], (zookeeperUnit, { masters: allMasters }) => {
  const areOtherMembersServing =
    findOnlyMemberOutOfQuorum(
      allMasters.map(({ name, zookeeper }) => ({ name, mode: getQueryValueIfAnswered(zookeeper) })),
    ) === zookeeperUnit.node
  return (
    logShowsCorruption(zookeeperUnit.log) && {
      message: `${zookeeperUnit.label} can't read its files: "${zookeeperUnit.log}".`,
      next: areOtherMembersServing
        ? [suggest`rebuild it from the other servers:  dcosctl restore --only zookeeper --node ${zookeeperUnit.node}`]
        : [
            suggest`if no majority can be started, see what a restore would do:  dcosctl restore latest --only zookeeper --plan`,
          ],
    }
  )
})

/**
 * Reports ZooKeeper files that belong to the wrong user. The suggested chown follows no symlinks, because ZooKeeper's
 * user could have pointed them anywhere.
 */
const wrongOwner = ruleForUnits('wrong-owner', ['zookeeper'], zookeeperUnit => {
  const { label, node, log, owners: ownerMismatch, state } = zookeeperUnit
  if (ownerMismatch === undefined || !logShowsPermissionDenied(log)) return false
  const dataFolders = isDcosUnit(zookeeperUnit) ? [zookeeperDataLocation.root] : ownerMismatch.folders
  const chownCommand = buildSudoExecCommand([node], shell`chown -RP -- ${`${ownerMismatch.wanted}:`} ${dataFolders}`)
  return {
    message: `${label} can't use its files: some belong to ${ownerMismatch.found}, not to ${ownerMismatch.wanted}.`,
    next:
      state === 'stopped'
        ? [suggest`give them back:  ${chownCommand}`, suggestRestart('then start it', zookeeperUnit)]
        : [suggest`give them back; it then starts by itself:  ${chownCommand}`],
  }
})

/**
 * Returns a command that shows the routes and firewall rules of the node and the masters, because the blockage may be
 * at either end.
 */
const suggestNetworkCheck = ({ node }: UnhealthyUnit, { masters }: HostEvidence): Suggestion =>
  suggest`look for a route or a firewall rule in the way:  ${buildSudoExecCommand([...new Set([node, ...masters.map(({ name }) => name)])], shell`'ip route; iptables -S | sed -nr "/DROP|REJECT/p"'`)}`

/** A server opens its port before it reads its files, and drops who waits there if it then ends. */
const maxStartSeconds = 15

const isStartingOrEnding = ({ state, exit, closedPort, seconds }: UnhealthyUnit): boolean =>
  state !== 'running' ||
  exit !== undefined ||
  closedPort !== undefined ||
  (seconds ?? maxStartSeconds) < maxStartSeconds

/** Only a refusal of TLS or a hang-up comes with a remedy. Members that are refused alike are one cause. */
const zookeeperTlsRefused: DiagnosisRule<HostEvidence> = {
  id: 'zookeeper-tls',
  find(evidence, openSymptoms) {
    const unsteadyNodes = findUnhealthyUnits(evidence, openSymptoms)
      .filter(unit => unit.service === 'zookeeper' && getServiceFailure(unit, evidence)?.hangsUp)
      .filter(isStartingOrEnding)
      .map(({ node }) => node)
    const allMasters = evidence.masters.filter(({ name }) => !unsteadyNodes.includes(name))

    const tlsRefusals = allMasters.flatMap(({ name: masterName, zookeeper: zkModeAnswer }) =>
      'trouble' in zkModeAnswer && zkModeAnswer.suggestion !== undefined && openSymptoms.has(`zookeeper:${masterName}`)
        ? [{ name: masterName, errorText: zkModeAnswer.trouble, suggestion: zkModeAnswer.suggestion }]
        : [],
    )
    return [...Map.groupBy(tlsRefusals, ({ suggestion }) => String(suggestion)).values()].map(sameRemedyRefusals => {
      const nodeNames = sameRemedyRefusals.map(({ name }) => name)
      const otherNodesSuffix = nodeNames.length > 1 ? `. The same goes for ${formatShortList(nodeNames.slice(1))}` : ''
      const symptoms = nodeNames.map(node => `zookeeper:${node}` as const)
      return {
        nodes: nodeNames,
        message: `${sameRemedyRefusals[0]?.errorText}${otherNodesSuffix}`,
        next: sameRemedyRefusals.slice(0, 1).map(({ suggestion }) => suggestion),
        explains: symptoms,
      }
    })
  },
}

const zookeeperCutOff = ruleForUnits(
  'zookeeper-cut-off',
  ['zookeeper'],
  (zookeeperUnit, evidence) =>
    getServiceFailure(zookeeperUnit, evidence)?.lacksQuorum === true && {
      message: `${zookeeperUnit.label} runs, but agrees with no other on a leader. It needs their ports ${isDcosUnit(zookeeperUnit) ? '2888 and 3888' : 'in the server lines of zoo.cfg'}.`,
      next: [suggestNetworkCheck(zookeeperUnit, evidence), suggestReadingLog(zookeeperUnit, zookeeperUnit.nodes)],
    },
)

const agentCutOff = ruleForUnits('agent-cut-off', ['agent', 'publicAgent'], (agentUnit, evidence) => ({
  message: `${agentUnit.label} runs, but Mesos has lost it. It needs the masters' ports 2181 and 5050, and they need its port 5051.`,
  next: [
    suggestNetworkCheck(agentUnit, evidence),
    suggestReadingLog(agentUnit, agentUnit.nodes),
    suggestRestart('or, if it hangs, restart it', agentUnit),
  ],
}))

/** Suggests rebuilding a damaged replicated log, but only if all other masters have theirs. */
const logDamaged = ruleForUnits(
  'replicated-log-damaged',
  ['mesosMaster'],
  ({ label, node, state: unitState, log: journalText, exit }, { masters: allMasters }) =>
    (unitState === 'restarting' || exit !== undefined) &&
    logShowsCorruption(journalText) &&
    allMasters.length > 1 &&
    allMasters.every(
      ({ name, mesos }) =>
        name === node || (mesos && 'value' in mesos && (mesos.value === 'leading' || mesos.value === 'standby')),
    ) && {
      message: `${label} can't read its replicated log: "${journalText}".`,
      next: [suggest`rebuild it from the other masters:  ${formatRepairLogsCommand(node)}`],
    },
)

const agentRefused: DiagnosisRule = {
  id: 'agent-refused',
  find: ({ agents: agentsQuery }) =>
    (getQueryValueIfAnswered(agentsQuery)?.refusals ?? []).map(({ node, message, suggestion }) => ({
      nodes: [node],
      message,
      next: [suggestion],
      explains: [`agent:${node}`],
    })),
}

const agentReplaced: DiagnosisRule = {
  id: 'agent-replaced',
  find: ({ agents: agentsQuery }) =>
    (getQueryValueIfAnswered(agentsQuery)?.unreachable ?? []).flatMap((lostAgent): CauseFoundByRule[] => {
      const forgetAgentSuggestion = lostAgent.deactivated ? undefined : suggestForgettingAgent([lostAgent])
      const nodes = 'node' in lostAgent.host ? [lostAgent.host.node] : []
      if (!forgetAgentSuggestion) return []
      const summary = describeUnreachableAgent(lostAgent)
      return [
        { nodes, message: summary, next: [forgetAgentSuggestion], explains: [`agent:${nodes[0] ?? lostAgent.id}`] },
      ]
    }),
}

const agentTwice: DiagnosisRule = {
  id: 'agent-twice',
  find: ({ agents: agentsQuery }) =>
    (getQueryValueIfAnswered(agentsQuery)?.twice ?? []).map(duplicateAgentName => ({
      nodes: [duplicateAgentName],
      message: `${duplicateAgentName} has a new id in Mesos, which still waits for its old one.`,
      next: [suggest`wait some minutes until Mesos gives that up, then look again:  dcosctl status`],
      explains: [`agent:${duplicateAgentName}`],
    })),
}

export const zookeeperCauseRules: readonly DiagnosisRule<HostEvidence>[] = [
  zookeeperTlsRefused,
  ...memberCauseRules,
  wrongOwner,
  zookeeperLogEmpty,
  zookeeperDamaged,
  ...listUnitRules('zookeeper'),
  zookeeperCutOff,
]

export const serviceCauseRules: readonly DiagnosisRule[] = [
  ...zookeeperCauseRules,
  replicatedLogsLostRule,
  logDamaged,
  ...listUnitRules('mesosMaster'),
  ...listUnitRules('marathon'),
  agentRefused,
  agentReplaced,
  agentTwice,
  ...listUnitRules('agent', 'publicAgent'),
  agentCutOff,
]

export const zookeeperMembersDisagreeRule = {
  id: 'members-disagree',
  find({ memberComparison }: Pick<ClusterEvidence, 'memberComparison'>): readonly CauseFoundByRule[] {
    if (!memberComparison || !hasDivergedMembers(memberComparison)) return []
    return [
      {
        nodes: findDivergedMembers(memberComparison),
        message: `ZooKeeper's members disagree: ${formatDisagreement(memberComparison)}.`,
        next: [suggestDisagreementFix(memberComparison, memberComparison.leader)],
      },
    ]
  },
} satisfies DiagnosisRule
