// Turns evidence into causes and suggested commands, worst first. To add a cause, add a rule to its topic's file.
import { listSome } from '../../base/text/list-some.ts'
import type { Answer, Cause, Symptom } from '../cluster-status.ts'
import { appCauses, lossCauses } from './apps.ts'
import type { CauseRow, ClusterEvidence, Found } from './cause.ts'
import { hostCauses } from './hosts.ts'
import { agentsBehind, stepRunning } from './leftovers.ts'
import { membersDisagree } from './members.ts'
import { serviceCauses } from './services.ts'
import { followingFrom, symptomsOf } from './symptoms.ts'
import { backupCauses, backupLost, halfUpgraded } from './upkeep.ts'

const isPending = (answer: Answer<unknown>): boolean => 'trouble' in answer && answer.isPending === true

const run: CauseRow = { id: 'run', find: evidence => (evidence.run ? [evidence.run] : []) }

const noAnswerYet: CauseRow = {
  id: 'no-answer-yet',
  find({ masters, agents, apps, lock, backup }) {
    const nodes = masters.flatMap(({ name, version, zookeeper, mesos, marathon }) =>
      [version, zookeeper, mesos, marathon].some(isPending) ? [name] : [],
    )
    const others = Object.entries({ ZooKeeper: lock, Mesos: agents, Marathon: apps, 'The store': backup })
    const late =
      nodes.length > 0 ? nodes : others.flatMap(([name, answer]) => (isPending(answer) ? [name] : [])).slice(0, 1)
    const says = `${listSome(late)} ${late.length > 1 ? 'have' : 'has'} not answered yet.`
    return late.length === 0 ? [] : [{ nodes, says, next: [] }]
  },
}

export const unexplained: CauseRow = {
  id: 'unexplained',
  find(evidence, open) {
    const troubles = new Set(
      [...symptomsOf(evidence)].flatMap(([symptom, saw]) => (open.has(symptom) && saw ? [saw] : [])),
    )
    return [...troubles].map(says => ({ says, next: ['find out what is wrong:  dcosctl check'] }))
  },
}

const withoutRun = [
  stepRunning,
  ...hostCauses,
  ...serviceCauses,
  membersDisagree,
  noAnswerYet,
  unexplained,
  halfUpgraded,
  agentsBehind,
  ...lossCauses,
  ...appCauses,
]

/** The rules used while a run is active. A run stops services on purpose, so don't suggest starting them. */
const besideRun = [run, stepRunning, ...hostCauses, noAnswerYet]

export const causeIds: ReadonlySet<string> = new Set([...besideRun, ...withoutRun, ...backupCauses].map(({ id }) => id))

export function diagnose(evidence: ClusterEvidence): readonly Cause[] {
  const open = new Set(symptomsOf(evidence).keys())
  const isWhole = open.size === 0
  const ask = ({ id, find }: CauseRow): readonly Cause[] =>
    find(evidence, open).map(({ says, next, nodes = [], explains = [] }) => {
      const own = explains.filter(symptom => open.has(symptom))
      const all = new Set<Symptom>([...own, ...own.flatMap(symptom => followingFrom(symptom, evidence))])
      return { id, nodes, says: asSentence(says), next, explains: [...all].filter(symptom => open.delete(symptom)) }
    })
  if (evidence.run || isPending(evidence.lock)) return besideRun.flatMap(ask)
  const causes = withoutRun.flatMap(ask)
  // Don't suggest a backup of a damaged cluster: it would become the newest one and contain the damage.
  const mayBackUp = isWhole && !causes.some(({ id }) => [halfUpgraded, ...lossCauses].some(row => row.id === id))
  return mayBackUp ? [...causes, ...backupCauses.flatMap(ask)] : [...causes, ...ask(backupLost)]
}

/** Converts findings made outside `diagnoseCluster` into causes that explain no symptom. */
export const asCauses = (id: string, found: readonly Found[]): readonly Cause[] =>
  found.map(({ says, next, nodes = [] }) => ({ id, nodes, says: asSentence(says), next, explains: [] }))

/** Adds a full stop. Only known first words are capitalized, so that node names keep their case. */
const asSentence = (text: string): string =>
  text
    .replace(/^(the|no|none|nothing)\b/, word => word.charAt(0).toUpperCase() + word.slice(1))
    .replace(/(?<![.?])$/, '.')
