// Functions that runbooks use to build a plan.

import type { Action } from './actions.ts'
import type { Check } from './checks.ts'
import type { Gate, GateTiming, Lane, LanePart, NodeName, PlanPart, RollingPart, Stage, Step } from './types.ts'

export const step = (id: string, title: string, action: Action): Step<Action> => ({
  kind: 'step',
  id,
  title,
  action,
})

export const optionalStep = (requiredStep: Step<Action>): Step<Action> => ({ ...requiredStep, optional: true })

export const gate = (id: string, title: string, check: Check, gateTiming: GateTiming): Gate<Check> => ({
  kind: 'gate',
  id,
  title,
  check,
  patience: gateTiming,
})

/** Makes a gate impossible to override. `reason` is shown to an operator who tries. */
export const forbidOverride = (reason: string, baseGate: Gate<Check>): Gate<Check> => ({
  ...baseGate,
  noOverride: reason,
})

/** Prefixes a part's id, which makes a path such as `masters/m2/upgrade`. */
const prefixId = <P extends LanePart<Action, Check>>(idPrefix: string, part: P): P => ({
  ...part,
  id: `${idPrefix}/${part.id}`,
})

export const lane = (node: NodeName, parts: readonly (Step<Action> | Gate<Check>)[]): Lane<Action, Check> => ({
  node,
  parts,
})

export function rolling(
  id: string,
  title: string,
  rolloutRules: Omit<RollingPart<Action, Check>, 'kind' | 'id' | 'title' | 'lanes'>,
  lanes: readonly Lane<Action, Check>[],
): RollingPart<Action, Check> {
  const named = lanes.map(({ node, parts }) => ({ node, parts: parts.map(part => prefixId(`${id}/${node}`, part)) }))
  return { kind: 'rolling', id, title, ...rolloutRules, lanes: named }
}

/** Builds a stage and prefixes the ids of its steps and gates. `nonEmptyStages` leaves out stages without parts. */
export const stage = (id: string, title: string, parts: readonly PlanPart<Action, Check>[]): Stage<Action, Check> => ({
  id,
  title,
  parts: parts.map(part => (part.kind === 'rolling' || part.kind === 'during' ? part : prefixId(id, part))),
})

export const nonEmptyStages = (...stages: readonly Stage<Action, Check>[]): readonly Stage<Action, Check>[] =>
  stages.filter(({ parts }) => parts.some(part => part.kind !== 'rolling' || part.lanes.length > 0))

/** Drops the texts whose condition is false: `omitFalse(count > 0 && 'some failed')`. */
export const omitFalse = <T>(...items: readonly (T | false)[]): readonly T[] =>
  items.filter((item): item is T => item !== false)
