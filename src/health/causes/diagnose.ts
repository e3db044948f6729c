// Turns evidence into causes and suggested commands, worst first. To add a cause, add a rule to its topic's file.
import { formatShortList } from '../../base/text/format-list.ts'
import type { DiagnosedCause, QueryResult, Symptom } from '../cluster-status.ts'
import { appCauseRules, dataLossRules } from './apps.ts'
import type { CauseFoundByRule, ClusterEvidence, DiagnosisRule } from './cause.ts'
import { hostCauseRules } from './hosts.ts'
import { mastersLostRule, recoveryUnfinishedRule } from './lost-masters.ts'
import { zookeeperMembersDisagreeRule } from './members.ts'
import { outdatedAgentsRule, stepStillRunningRule } from './running-steps-and-outdated-agents.ts'
import { serviceCauseRules } from './services.ts'
import { findDependentSymptoms, findSymptoms } from './symptoms.ts'
import { backupCauseRules, backupLostRule, mixedMasterVersionsRule } from './upgrades-and-backups.ts'

const isPending = (answer: QueryResult<unknown>): boolean => 'trouble' in answer && answer.isPending === true

const activeRunRule: DiagnosisRule = { id: 'run', find: evidence => (evidence.run ? [evidence.run] : []) }

const noAnswerYetRule: DiagnosisRule = {
  id: 'no-answer-yet',
  find({ masters, agents, apps, lock, backup }) {
    const nodes = masters.flatMap(({ name, version, zookeeper, mesos, marathon }) =>
      [version, zookeeper, mesos, marathon].some(isPending) ? [name] : [],
    )
    const others = Object.entries({ ZooKeeper: lock, Mesos: agents, Marathon: apps, 'The store': backup })
    const late =
      nodes.length > 0 ? nodes : others.flatMap(([name, answer]) => (isPending(answer) ? [name] : [])).slice(0, 1)
    const says = `${formatShortList(late)} ${late.length > 1 ? 'have' : 'has'} not answered yet.`
    return late.length === 0 ? [] : [{ nodes, says, next: [] }]
  },
}

export const unexplainedSymptomsRule: DiagnosisRule = {
  id: 'unexplained',
  find(evidence, open) {
    const troubles = new Set(
      [...findSymptoms(evidence)].flatMap(([symptom, saw]) => (open.has(symptom) && saw ? [saw] : [])),
    )
    return [...troubles].map(says => ({ says, next: ['find out what is wrong:  dcosctl check'] }))
  },
}

const rulesWithoutRun = [
  mastersLostRule,
  recoveryUnfinishedRule,
  stepStillRunningRule,
  ...hostCauseRules,
  ...serviceCauseRules,
  zookeeperMembersDisagreeRule,
  noAnswerYetRule,
  unexplainedSymptomsRule,
  mixedMasterVersionsRule,
  outdatedAgentsRule,
  ...dataLossRules,
  ...appCauseRules,
]

/** The rules used while a run is active. A run stops services on purpose, so don't suggest starting them. */
const rulesDuringRun = [activeRunRule, stepStillRunningRule, ...hostCauseRules, noAnswerYetRule]

export const allDiagnosisRuleIds: ReadonlySet<string> = new Set(
  [...rulesDuringRun, ...rulesWithoutRun, ...backupCauseRules].map(({ id }) => id),
)

export function diagnoseCluster(evidence: ClusterEvidence): readonly DiagnosedCause[] {
  const open = new Set(findSymptoms(evidence).keys())
  const hasNoSymptoms = open.size === 0
  const applyRule = ({ id, find }: DiagnosisRule): readonly DiagnosedCause[] =>
    find(evidence, open).map(({ says, next, nodes = [], explains = [] }) => {
      const own = explains.filter(symptom => open.has(symptom))
      const all = new Set<Symptom>([...own, ...own.flatMap(symptom => findDependentSymptoms(symptom, evidence))])
      return { id, nodes, says: toSentence(says), next, explains: [...all].filter(symptom => open.delete(symptom)) }
    })
  if (evidence.run || isPending(evidence.lock)) return rulesDuringRun.flatMap(applyRule)
  const causes = rulesWithoutRun.flatMap(applyRule)
  // Don't suggest a backup of a damaged cluster: it would become the newest one and contain the damage.
  const mayBackUp =
    hasNoSymptoms && !causes.some(({ id }) => [mixedMasterVersionsRule, ...dataLossRules].some(row => row.id === id))
  return mayBackUp ? [...causes, ...backupCauseRules.flatMap(applyRule)] : [...causes, ...applyRule(backupLostRule)]
}

/** Converts findings made outside `diagnoseCluster` into causes that explain no symptom. */
export const toDiagnosedCauses = (id: string, found: readonly CauseFoundByRule[]): readonly DiagnosedCause[] =>
  found.map(({ says, next, nodes = [] }) => ({ id, nodes, says: toSentence(says), next, explains: [] }))

/**
 * Turns a message into a sentence with a full stop. Only known first words are capitalized, so that node names keep
 * their case.
 */
const toSentence = (text: string): string =>
  text
    .replace(/^(the|no|none|nothing)\b/, word => word.charAt(0).toUpperCase() + word.slice(1))
    .replace(/(?<![.?])$/, '.')
