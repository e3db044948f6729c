// Turns evidence into causes and suggested commands, worst first. To add a cause, add a rule to its topic's file.

import { formatShortList } from '../../base/text/format.ts'
import { type Suggestion, suggest } from '../../base/text/suggestion.ts'
import type { NodeName } from '../../plan/types.ts'
import { pointsToOverview } from '../../runs/reports/overview-hints.ts'
import {
  activeRunCauseId,
  type DiagnosedCause,
  explainsFailure,
  type QueryResult,
  type Symptom,
  unexplainedCauseId,
} from '../status/cluster-status.ts'
import { appCauseRules, backupShrunkRule, dataLossRules, znodesLostRule } from './apps.ts'
import {
  type CauseFoundByRule,
  type ClusterEvidence,
  type DiagnosisRule,
  findUnhealthyUnits,
  type HostEvidence,
  listInspectedNodes,
  mayRunHaveStopped,
  suggestReadingLog,
  type UnhealthyUnit,
} from './cause.ts'
import { describeUnexplainedChecks, failedCheckCauseId } from './failed-checks.ts'
import { frameworkCauseRules } from './frameworks.ts'
import { hostCauseRules } from './hosts.ts'
import { mastersLostRule, recoveryUnfinishedRule } from './lost-masters.ts'
import { outdatedAgentsRule, stepStillRunningRule } from './running-steps-and-outdated-agents.ts'
import { serviceCauseRules, zookeeperCauseRules, zookeeperMembersDisagreeRule } from './services.ts'
import { findDependentSymptoms, findSymptoms } from './symptoms.ts'
import { otherUnitRules } from './units.ts'
import {
  backupCauseRules,
  backupLostRule,
  mixedMasterVersionsRule,
  storeUnreadableRule,
} from './upgrades-and-backups.ts'

const isPending = (response: QueryResult<unknown>): boolean => 'trouble' in response && response.isPending === true

const noAnswerYetRule: DiagnosisRule = {
  id: 'no-answer-yet',
  find({ masters, agents, apps, lock, backup }) {
    const nodes = masters.flatMap(({ name: masterName, version: dcosVersionAnswer, zookeeper, mesos, marathon }) =>
      [dcosVersionAnswer, zookeeper, mesos, marathon].some(isPending) ? [masterName] : [],
    )
    const namedAnswers = Object.entries({ ZooKeeper: lock, Mesos: agents, Marathon: apps, 'The store': backup })
    const pendingNames =
      nodes.length > 0 ? nodes : namedAnswers.flatMap(([name, answer]) => (isPending(answer) ? [name] : [])).slice(0, 1)
    const message = `${formatShortList(pendingNames)} ${pendingNames.length > 1 ? 'have' : 'has'} not answered yet.`
    return pendingNames.length === 0 ? [] : [{ nodes, message, next: [] }]
  },
}

/** Never points to `dcosctl check`, which knows no more than this. */
const createUnexplainedSymptomsRule = (
  suggestLogs: (evidence: HostEvidence, nodes: readonly NodeName[]) => Suggestion | undefined,
): DiagnosisRule<HostEvidence> => ({
  id: unexplainedCauseId,
  find(evidence, openSymptoms) {
    const checkFixes = (evidence.failedChecks ?? []).flatMap(({ next }) => next).filter(fix => !pointsToOverview(fix))
    const openEntries = [...findSymptoms(evidence)].filter(([symptom, message]) => openSymptoms.has(symptom) && message)
    return [...Map.groupBy(openEntries, ([, symptomText = '']) => symptomText)].map(([message, sameTextSymptoms]) => {
      const symptoms = sameTextSymptoms.map(([symptom]) => symptom)
      const nodes = [...new Set(symptoms.flatMap(symptom => symptom.split(':').slice(1)))].filter(node =>
        evidence.nodes.has(node),
      )
      const fixes = checkFixes.length > 0 ? checkFixes : [suggestLogs(evidence, nodes) ?? "read the servers' logs"]
      return { message, nodes, next: fixes, explains: symptoms }
    })
  },
})

const unexplainedSymptomsRule = createUnexplainedSymptomsRule(({ nodes: evidenceByNode }) =>
  evidenceByNode.size > 0 ? suggest`collect the logs of the cluster:  dcosctl support` : undefined,
)

/** `dcosctl support` is only for DC/OS. This names one member's log, since each may have another unit. */
const unexplainedOnMembersRule = createUnexplainedSymptomsRule((evidence, nodes) => {
  const firstSickMember = listInspectedNodes(evidence).find(({ node }) => nodes.includes(node))
  const zookeeperUnit = firstSickMember?.units.find(({ service }) => service === 'zookeeper')
  return firstSickMember && zookeeperUnit && suggestReadingLog(zookeeperUnit, [firstSickMember.node])
})

const rulesWithoutRun: readonly DiagnosisRule[] = [
  mastersLostRule,
  recoveryUnfinishedRule,
  stepStillRunningRule,
  ...hostCauseRules,
  ...serviceCauseRules,
  ...frameworkCauseRules,
  zookeeperMembersDisagreeRule,
  noAnswerYetRule,
  unexplainedSymptomsRule,
  ...otherUnitRules,
  mixedMasterVersionsRule,
  outdatedAgentsRule,
  ...dataLossRules,
  ...appCauseRules,
]

/** A run that is at work restarts services on purpose, and leaders change. */
const rulesDuringRun = [stepStillRunningRule, ...hostCauseRules, noAnswerYetRule]

const rulesBesidePausedRun = [...serviceCauseRules, ...frameworkCauseRules, ...otherUnitRules]

export const allDiagnosisRuleIds: ReadonlySet<string> = new Set([
  activeRunCauseId,
  failedCheckCauseId,
  ...[...rulesWithoutRun, ...backupCauseRules].map(({ id }) => id),
])

/** Applies rules in turn. Each sees only the symptoms that earlier ones have left unexplained. */
function startDiagnosis<E extends HostEvidence>(evidence: E) {
  const openSymptoms = new Set(findSymptoms(evidence).keys())
  const markExplained = (claimedSymptoms: readonly Symptom[]): readonly Symptom[] => {
    const directlyExplained = claimedSymptoms.filter(symptom => openSymptoms.has(symptom))
    const withDependents = new Set([
      ...directlyExplained,
      ...directlyExplained.flatMap(symptom => findDependentSymptoms(symptom, evidence)),
    ])
    return [...withDependents].filter(symptom => openSymptoms.delete(symptom))
  }
  const apply = (rules: readonly DiagnosisRule<E>[]): readonly DiagnosedCause[] =>
    rules.flatMap(({ id, find }) =>
      find(evidence, openSymptoms).map(
        ({ message, next, nodes: causeNodes = [], explains: explainedSymptoms = [] }) => ({
          id,
          nodes: causeNodes,
          message: toSentence(message),
          next,
          explains: markExplained(explainedSymptoms),
        }),
      ),
    )

  /** Puts the causes of a paused run's trouble before the run, since they have to be fixed before it can continue. */
  function diagnoseBesideRun(baseRules: readonly DiagnosisRule<E>[], ifPaused: readonly DiagnosisRule<E>[]) {
    const { run: lockingRun } = evidence
    const ofHosts = apply(baseRules)
    if (!lockingRun) return ofHosts
    if (!lockingRun.pausedRun) return [...toDiagnosedCauses(activeRunCauseId, [lockingRun]), ...ofHosts]
    const isStoppedByRun = ({ state, node }: UnhealthyUnit) => state === 'stopped' && mayRunHaveStopped(evidence, node)
    const unitsStoppedByRun = findUnhealthyUnits(evidence, openSymptoms).filter(isStoppedByRun)
    markExplained(unitsStoppedByRun.map(({ symptom }) => symptom))
    // What explains no symptom may be just what the run is repairing, such as lost data.
    const causes = [...ofHosts, ...apply(ifPaused).filter(cause => cause.explains.length > 0 || explainsFailure(cause))]
    const runSuggestions = causes.some(explainsFailure) ? lockingRun.pausedRun.nextAfterCause : lockingRun.next
    return [...causes, ...toDiagnosedCauses(activeRunCauseId, [{ message: lockingRun.message, next: runSuggestions }])]
  }

  const addFailedCheckCauses = (causes: readonly DiagnosedCause[]): readonly DiagnosedCause[] => [
    ...causes,
    ...toDiagnosedCauses(failedCheckCauseId, describeUnexplainedChecks(evidence.failedChecks ?? [], causes)),
  ]
  return { hasSymptoms: openSymptoms.size > 0, apply, diagnoseBesideRun, addFailedChecks: addFailedCheckCauses }
}

export function diagnoseCluster(evidence: ClusterEvidence): readonly DiagnosedCause[] {
  const { hasSymptoms, apply, diagnoseBesideRun, addFailedChecks } = startDiagnosis(evidence)
  if (evidence.run || isPending(evidence.lock)) return diagnoseBesideRun(rulesDuringRun, rulesBesidePausedRun)
  const causes = addFailedChecks(apply(rulesWithoutRun))
  // Don't suggest a backup of a damaged cluster: it would become the newest one and contain the damage.
  const shouldSuggestBackup =
    !hasSymptoms && !causes.some(({ id }) => [mixedMasterVersionsRule, ...dataLossRules].some(rule => rule.id === id))
  return [...causes, ...apply(shouldSuggestBackup ? backupCauseRules : [backupLostRule])]
}

type EnsembleEvidence = HostEvidence &
  Pick<ClusterEvidence, 'backup' | 'memberComparison' | 'losses' | 'steps' | 'activeRunName'> & {
    readonly hasBackupStore?: boolean
  }

export function diagnoseEnsemble(evidence: EnsembleEvidence): readonly DiagnosedCause[] {
  const { apply, diagnoseBesideRun, addFailedChecks } = startDiagnosis(evidence)
  const hostRules = [stepStillRunningRule, ...hostCauseRules]
  // The data is not compared beside a run: a restore changes the tree on purpose.
  if (evidence.run) return diagnoseBesideRun(hostRules, zookeeperCauseRules)
  const znodeDataRules = [zookeeperMembersDisagreeRule, znodesLostRule, backupShrunkRule]
  const causes = addFailedChecks(
    apply([...hostRules, ...zookeeperCauseRules, unexplainedOnMembersRule, ...znodeDataRules]),
  )
  return [...causes, ...apply(evidence.hasBackupStore ? [storeUnreadableRule] : [])]
}

/** Converts findings made outside `diagnoseCluster` into causes that explain no symptom. */
export const toDiagnosedCauses = (causeId: string, causes: readonly CauseFoundByRule[]): readonly DiagnosedCause[] =>
  causes.map(({ message, next, nodes = [] }) => ({
    id: causeId,
    nodes,
    message: toSentence(message),
    next,
    explains: [],
  }))

/**
 * Turns a message into a sentence with a full stop. Only known first words are capitalized, so that node names keep
 * their case.
 */
const toSentence = (message: string): string =>
  message
    .replace(/^(the|no|none|nothing)\b/, firstWord => firstWord.charAt(0).toUpperCase() + firstWord.slice(1))
    .replace(/(?<![.?])$/, '.')
