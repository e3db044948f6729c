// Completes the advice that keeps persistent volumes with what only the whole plan knows. Pure.

import { shell, toFlags } from '../../../base/text/suggestion.ts'
import type { DcosPlan } from '../../../plan/dcos-plan.ts'
import type { PlanNote } from '../../../plan/notes.ts'
import { keepVolumesFlag, loseVolumesRisk } from '../../../plan/volumes.ts'
import { applicationRiskNames } from '../applications/index.ts'
import type { VolumeDecision } from './decide.ts'

type ChangeArgs = (args: readonly string[]) => readonly string[]

const changeWaysToKeep = <N extends PlanNote>(notes: readonly N[], change: ChangeArgs): readonly N[] =>
  notes.map(note => {
    if (note.risk?.name !== loseVolumesRisk || !note.risk.ways) return note
    const ways = note.risk.ways.map(way => (way.args ? { ...way, args: change(way.args) } : way))
    return { ...note, risk: { ...note.risk, ways } }
  })

/** @param riskNames those that the deactivation of the agents would bring */
export function addRisksOfKeeping(decision: VolumeDecision, riskNames: readonly string[]): VolumeDecision {
  const { args: accepts } = shell`${riskNames.map(name => shell`--accept ${name}`)}`
  const notes = changeWaysToKeep(decision.notes, args => (args[0] === keepVolumesFlag ? [...args, ...accepts] : args))
  return { ...decision, notes }
}

interface Source {
  readonly backup: string
  readonly identity: string | null
  readonly store?: string | undefined
}

/** Makes the recovery that keeps the volumes one of this backup. It has the same rules for applications. */
export function completeRecoveryAdvice(plan: DcosPlan, { backup, identity, store }: Source): DcosPlan {
  const risks = new Set([...plan.notes.map(({ risk }) => risk?.name), ...plan.accepted.map(({ what }) => what)])
  const accepts = applicationRiskNames.flatMap(name =>
    name !== loseVolumesRisk && risks.has(name) ? shell`--accept ${name}` : [],
  )
  const { args: source } = shell`${backup} ${toFlags({ store, 'age-identity': identity })} ${accepts}`
  const notes = changeWaysToKeep(plan.notes, args =>
    args[1] === 'recover' ? args.flatMap(arg => (arg === 'BACKUP' ? source : arg)) : args,
  )
  return { ...plan, notes }
}
