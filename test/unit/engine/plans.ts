// Plans for tests of the engine, in few words.

import { storedRunbookNameSchema } from '../../../src/plan/runbooks.ts'
import type {
  Gate,
  GateTiming,
  Lane,
  LanePart,
  NodeName,
  PlanPart,
  RollingPart,
  Stage,
  Step,
} from '../../../src/plan/types.ts'
import type { Toy, ToyCheck } from './fake-cluster.ts'
import type { ToyPlan } from './workstation.ts'

type ToyPart = PlanPart<Toy, ToyCheck>
type ToyLanePart = LanePart<Toy, ToyCheck>

const patience: GateTiming = { within: 300, every: 10, steady: 0 }

export function step(id: string, action: Toy): Step<Toy> {
  return { kind: 'step', id, title: `${action.type} (${id})`, action }
}

export function gate(id: string, check: ToyCheck, change: Partial<GateTiming> = {}): Gate<ToyCheck> {
  return { kind: 'gate', id, title: `${check.type} (${id})`, check, patience: { ...patience, ...change } }
}

export const note = (text: string): Step<Toy> => step(`note/${text}`, { type: 'note', text })
export const upgrade = (node: NodeName): Step<Toy> => step(`${node}/upgrade`, { type: 'upgrade', node, to: '2' })
export const serves = (node: NodeName): Gate<ToyCheck> => gate(`${node}/serves`, { type: 'serves', node })
const othersServe = (node: NodeName): Gate<ToyCheck> => gate(`${node}/others-serve`, { type: 'others-serve', node })

/** While its service is stopped, the node is copied. */
export function whileStopped(
  node: NodeName,
  parts: readonly (Step<Toy> | Gate<ToyCheck>)[] = [
    gate(`${node}/stopped`, { type: 'stopped', node }),
    step(`${node}/copy`, { type: 'copy', node }),
  ],
): Extract<ToyLanePart, { kind: 'during' }> {
  return {
    kind: 'during',
    id: `${node}/while-stopped`,
    title: `while ${node} is stopped`,
    open: step(`${node}/stop`, { type: 'stop', node }),
    parts,
    close: step(`${node}/start`, { type: 'start', node }),
  }
}

/** Others serve, upgrade, serves. */
export function carefulLane(node: NodeName): Lane<Toy, ToyCheck> {
  return { node, parts: [othersServe(node), upgrade(node), serves(node)] }
}

export function rolling(
  id: string,
  lanes: readonly Lane<Toy, ToyCheck>[],
  change: Partial<RollingPart<Toy, ToyCheck>> = {},
): RollingPart<Toy, ToyCheck> {
  return {
    kind: 'rolling',
    id,
    title: `roll ${id}`,
    order: 'as-listed',
    atMost: 1,
    canaries: 0,
    soak: 0,
    budget: { failures: 0 },
    patience,
    lanes,
    ...change,
  }
}

export function stage(id: string, ...parts: readonly ToyPart[]): Stage<Toy, ToyCheck> {
  return { id, title: id, parts }
}

export function plan(...stages: readonly Stage<Toy, ToyCheck>[]): ToyPlan {
  return {
    format: 1,
    runbook: storedRunbookNameSchema.parse('toy'),
    lock: 'changing',
    onFailure: 'pause',
    cluster: { name: 'fake', id: 'fake-id' },
    title: 'a toy plan',
    notes: [],
    accepted: [],
    stages,
  }
}

/** The masters one at a time, who leads goes last. */
export function upgradeOf(...nodes: readonly NodeName[]): ToyPlan {
  return plan(
    stage('well', gate('all-serve', { type: 'all-serve' })),
    stage('masters', rolling('masters', nodes.map(carefulLane), { order: 'by-rank' })),
  )
}
