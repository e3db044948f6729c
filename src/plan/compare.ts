// Compares a saved plan with the plan that the same options produce now. Titles and other display texts are ignored.

import type { Action } from './actions.ts'
import type { Check } from './checks.ts'
import type { DcosPlan } from './dcos-plan.ts'
import { type Gate, listTopLevelParts, type PartId, type PlanPart, type RollingPart } from './types.ts'

/**
 * Describes the differences. There are none if the new plan keeps the saved one's promises: the same actions, values
 * and order, the same limits and accepted risks, and each check in its place. The new plan is the one that runs, so it
 * may check more, back up more, and have fields that the saved plan's release lacked.
 */
export const listPlanDifferences = (saved: DcosPlan, fresh: DcosPlan): readonly string[] => [
  ...differences('the plan: cluster', { id: saved.cluster.id }, { id: fresh.cluster.id }),
  ...differences('the plan: on failure', saved.onFailure, fresh.onFailure),
  ...listDifferences('the plan: accepted', saved.accepted, fresh.accepted),
  ...sequenceDifferences('the plan', listTopLevelParts(saved), listTopLevelParts(fresh)),
]

type DcosPart = PlanPart<Action, Check>
type DcosRolling = RollingPart<Action, Check>

/** A plan's steps and `rolling` parts in order, and the gates between them. */
interface Sequence {
  readonly work: readonly (
    | { readonly id: PartId; readonly action: Action }
    | { readonly id: PartId; readonly rolling: DcosRolling }
  )[]
  /** The gates before, between and after the items of `work`, so this has one more entry. */
  readonly gates: readonly (readonly Gate<Check>[])[]
}

function sequenceOf(parts: readonly DcosPart[]): Sequence {
  const work: Sequence['work'][number][] = []
  const gates: Gate<Check>[][] = [[]]
  const add = (done: Sequence['work'][number]) => {
    work.push(done)
    gates.push([])
  }
  const flat = parts.flatMap(part => (part.kind === 'during' ? [part.open, ...part.parts, part.close] : [part]))
  for (const part of flat) {
    if (part.kind === 'gate') gates.at(-1)?.push(part)
    else if (part.kind === 'step') add({ id: part.id, action: part.action })
    else add({ id: part.id, rolling: part })
  }
  return { work, gates }
}

function sequenceDifferences(
  where: string,
  savedParts: readonly DcosPart[],
  nowParts: readonly DcosPart[],
): readonly string[] {
  const saved = sequenceOf(savedParts)
  const fresh = sequenceOf(nowParts)
  const ids = ({ work }: Sequence) =>
    work.map(({ id, ...done }) => ({ id, ...('action' in done && { do: done.action.do }) }))
  if (saved.work.length !== fresh.work.length) {
    const found = listDifferences(`${where}: steps`, ids(saved), ids(fresh))
    return found.length > 0
      ? found
      : [`${where}: steps are ${saved.work.length} in the plan, and would be ${fresh.work.length} now`]
  }
  return [
    ...saved.work.flatMap((done, at) => workDifferences(done, fresh.work[at])),
    ...saved.gates.flatMap((gates, at) => gates.flatMap(gate => gateDifferences(gate, fresh.gates[at] ?? []))),
  ]
}

function workDifferences(
  saved: Sequence['work'][number],
  fresh: Sequence['work'][number] | undefined,
): readonly string[] {
  if (fresh && 'action' in saved && 'action' in fresh) {
    // Unlike other new fields, edits change what is written.
    if ('edits' in fresh.action && !('edits' in saved.action))
      return [`${saved.id} writes the backup's bytes in the plan, and would adjust them for an application now`]
    return differences(saved.id, saved.action, fresh.action)
  }
  if (fresh && 'rolling' in saved && 'rolling' in fresh) return rollingDifferences(saved.rolling, fresh.rolling)
  return [`${saved.id} is in the plan, and would be ${fresh?.id ?? 'nothing'} now`]
}

/** Reports a gate of the saved plan that is no longer checked at the same place, or has become easier to override. */
function gateDifferences({ id, check, noOverride }: Gate<Check>, fresh: readonly Gate<Check>[]): readonly string[] {
  const same = fresh.filter(gate => gate.check.ask === check.ask)
  if (same.length === 0) return [`${id} is in the plan, and would not be asked there now`]
  return noOverride === undefined || same.some(gate => gate.noOverride !== undefined)
    ? []
    : [`${id} can't be overridden in the plan, and could be now`]
}

function rollingDifferences(saved: DcosRolling, fresh: DcosRolling): readonly string[] {
  const limits = ({ order, atMost, canaries, soak, budget }: DcosRolling) => ({ order, atMost, canaries, soak, budget })
  // Ignore the order of masters: it is decided during the run, as leaders change.
  const lanes = ({ order, lanes }: DcosRolling) =>
    order === 'as-listed' ? lanes : lanes.toSorted((a, b) => (a.node < b.node ? -1 : 1))
  const nodes = (rolling: DcosRolling) => lanes(rolling).map(({ node }) => node)
  const others = listDifferences(saved.id, nodes(saved), nodes(fresh))
  return [
    ...differences(saved.id, limits(saved), limits(fresh)),
    ...others,
    ...(others.length > 0
      ? []
      : lanes(saved).flatMap((lane, at) => sequenceDifferences(lane.node, lane.parts, lanes(fresh)[at]?.parts ?? []))),
  ]
}

/** These keys are not compared: `limitZnodeDeletionsToSavedPlan` handles `removesUpTo`, and `absent` is only descriptive. */
const ignoredKeys: ReadonlySet<string> = new Set(['removesUpTo', 'absent'])

/**
 * Describes how two values differ, at any depth. Ignores keys that `saved` lacks, since its release did not know them.
 */
function differences(where: string, saved: unknown, fresh: unknown): readonly string[] {
  if (Array.isArray(saved) && Array.isArray(fresh)) return listDifferences(where, saved, fresh)
  if (isRecord(saved) && isRecord(fresh))
    return Object.keys(saved)
      .filter(key => !ignoredKeys.has(key))
      .flatMap(key => {
        const place = `${where}: ${key.replaceAll(/[A-Z]/g, letter => ` ${letter.toLowerCase()}`)}`
        if (key === 'objects') return objectDifferences(saved[key], fresh[key])
        if (key === 'masters') return differences(place, sortedNames(saved[key]), sortedNames(fresh[key]))
        return differences(place, saved[key], fresh[key])
      })
  if (saved === fresh) return []
  return [`${where} is ${formatValue(saved)} in the plan, and would be ${formatValue(fresh)} now`]
}

const sortedNames = (names: unknown): unknown => (Array.isArray(names) ? names.toSorted() : names)

/** Compares the objects to back up, ignoring which master they are read from. Additional objects are fine. */
function objectDifferences(saved: unknown, fresh: unknown): readonly string[] {
  const toMap = (list: unknown) => new Map((Array.isArray(list) ? list : []).map(withoutItsMaster))
  const after = toMap(fresh)
  return [...toMap(saved)].flatMap(([name, what]) =>
    after.has(name) ? differences(name, what, after.get(name)) : [`${name} is in the plan, and would not be now`],
  )
}

/**
 * Returns a backup object's name and fields without the master that it is read from. Replicated logs are named after
 * that master, so it is replaced in their names too.
 */
function withoutItsMaster(object: unknown): readonly [string, unknown] {
  if (!isRecord(object)) return [String(object), object]
  const { from: _from, orElse: _orElse, name, ...rest } = object
  return [String(name).replace(/^replicated-log\/.*(?=\.tar$)/, 'replicated-log/MASTER'), rest]
}

function listDifferences(where: string, saved: readonly unknown[], fresh: readonly unknown[]): readonly string[] {
  const before = byName(saved)
  const after = byName(fresh)
  const hasParts = [...saved, ...fresh].some(isRecord)
  const qualify = (name: string) => (hasParts ? name : `${where}: ${name}`)
  const found = [
    ...[...after].flatMap(([name, item]) =>
      before.has(name) ? differences(name, before.get(name), item) : [`${qualify(name)} is not in the plan`],
    ),
    ...[...before.keys()]
      .filter(name => !after.has(name))
      .map(name => `${qualify(name)} is in the plan, and would not be now`),
  ]
  if (found.length > 0) return found
  if (saved.length !== fresh.length)
    return [`${where} are ${saved.length} in the plan, and would be ${fresh.length} now`]
  return [...before.keys()].join('\n') !== [...after.keys()].join('\n')
    ? [`${where} are in another order in the plan`]
    : []
}

const byName = (list: readonly unknown[]): ReadonlyMap<string, unknown> =>
  new Map(list.map(item => [nameOf(item), item]))

function nameOf(item: unknown): string {
  if (!isRecord(item)) return String(item)
  const name = item.id ?? item.node ?? item.name ?? item.path ?? item.what
  return typeof name === 'string' ? name : JSON.stringify(item)
}

const formatValue = (value: unknown): string =>
  value === undefined || value === null ? 'nothing' : typeof value === 'object' ? JSON.stringify(value) : String(value)

const isRecord = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === 'object' && value !== null && !Array.isArray(value)

/** Caps deletions at the saved plan's limit, because nobody has reviewed znodes created since then. */
export function limitZnodeDeletionsToSavedPlan(saved: DcosPlan, fresh: DcosPlan): DcosPlan {
  const limits = new Map<string, string>()
  for (const part of listTopLevelParts(saved)) {
    const limit = limitOf(part)
    if (limit !== undefined) limits.set(part.id, limit)
  }
  const hold = (part: PlanPart<Action, Check>): PlanPart<Action, Check> => {
    const earlier = limits.get(part.id)
    const current = limitOf(part)
    if (earlier === undefined || current === undefined || BigInt(earlier) >= BigInt(current)) return part
    if (part.kind === 'step' && part.action.do === 'restore-subtree')
      return { ...part, action: { ...part.action, removesUpTo: earlier } }
    if (part.kind === 'gate' && part.check.ask === 'subtree-as-backup')
      return { ...part, check: { ...part.check, removesUpTo: earlier } }
    return part
  }
  return { ...fresh, stages: fresh.stages.map(stage => ({ ...stage, parts: stage.parts.map(hold) })) }
}

function limitOf(part: PlanPart<Action, Check>): string | undefined {
  if (part.kind === 'step' && part.action.do === 'restore-subtree') return part.action.removesUpTo
  if (part.kind === 'gate' && part.check.ask === 'subtree-as-backup') return part.check.removesUpTo
  return undefined
}
