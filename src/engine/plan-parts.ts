// Visits the parts of a plan.
import type { DuringBlock, Gate, PartId, Plan, PlanPart, RollingPart, Step } from '../plan/types.ts'

type PlanVisitor = {
  step?(step: Step): void
  gate?(gate: Gate): void
  during?(block: DuringBlock): void
  rolling?(rollingPart: RollingPart): void
}

/** Calls the visitor for each part, including nested ones, in the order of the plan. */
export function visitParts(parts: readonly PlanPart[], visit: PlanVisitor): void {
  for (const part of parts) {
    switch (part.kind) {
      case 'step':
        visit.step?.(part)
        break
      case 'gate':
        visit.gate?.(part)
        break
      case 'during':
        visit.during?.(part)
        visitParts([part.open, ...part.parts, part.close], visit)
        break
      case 'rolling':
        visit.rolling?.(part)
        for (const lane of part.lanes) visitParts(lane.parts, visit)
        break
    }
  }
}

export function visitPlan(plan: Plan, visit: PlanVisitor): void {
  for (const stage of plan.stages) visitParts(stage.parts, visit)
}

export function findGate(plan: Plan, id: PartId): Gate | undefined {
  let match: Gate | undefined
  visitPlan(plan, {
    gate: gate => {
      if (gate.id === id) match = gate
    },
  })
  return match
}

export function findStep(plan: Plan, id: PartId): Step | undefined {
  let match: Step | undefined
  visitPlan(plan, {
    step: step => {
      if (step.id === id) match = step
    },
  })
  return match
}

/** Maps each gate to the step after it. Cached per plan, because every poll of every gate needs it. */
const stepAfterGateCache = new WeakMap<Plan, ReadonlyMap<PartId, PartId>>()

/** Returns the next step after a gate, unless a `during` or `rolling` comes between them. */
export function findStepAfterGate(plan: Plan, gate: PartId): PartId | undefined {
  const steps = stepAfterGateCache.get(plan) ?? mapGatesToSteps(plan)
  stepAfterGateCache.set(plan, steps)
  return steps.get(gate)
}

/** Returns the gates that guard this step, in order. The inverse of `findStepAfterGate`. */
export function listGatesBeforeStep(plan: Plan, step: PartId): readonly Gate[] {
  const gates: Gate[] = []
  visitPlan(plan, { gate: gate => findStepAfterGate(plan, gate.id) === step && gates.push(gate) })
  return gates
}

function mapGatesToSteps(plan: Plan): ReadonlyMap<PartId, PartId> {
  const steps = new Map<PartId, PartId>()
  const gates: PartId[] = []
  visitPlan(plan, {
    gate: ({ id }) => gates.push(id),
    step: ({ id }) => {
      for (const gate of gates.splice(0)) steps.set(gate, id)
    },
    during: () => gates.splice(0),
    rolling: () => gates.splice(0),
  })
  return steps
}

/** Returns the ids that occur more than once. A plan with any of them can't be journaled. */
export function findDuplicatePartIds(plan: Plan): PartId[] {
  const seenIds = new Set<PartId>()
  const duplicateIds = new Set<PartId>()
  const note = ({ id }: { readonly id: PartId }): void => {
    if (seenIds.has(id)) duplicateIds.add(id)
    seenIds.add(id)
  }
  visitPlan(plan, { step: note, gate: note, during: note, rolling: note })
  return [...duplicateIds]
}
