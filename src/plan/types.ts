// The types of a plan: plain data, printed, journaled whole, and executed exactly.
import { z } from 'zod'
import { line, nodeName, objectName, webUrl, znodePath } from './values.ts'

/** Everything that follows a run shares the plan, so nobody may change it. */
export type Immutable<T> = T extends object ? { readonly [K in keyof T]: Immutable<T[K]> } : T

/** Names what is meant, e.g. `masters/m2/upgrade`, never a position. Unique in its plan. */
export type PartId = string

/** As in the cluster file. */
export type NodeName = string

/** `do` selects the performer. */
export interface ActionData {
  readonly do: string
}

/** `ask` selects the checker. */
export interface CheckData {
  readonly ask: string
}

/**
 * A gate's time limit in seconds: at most `within`, asking each `every`, until it was healthy for
 * `steady`.
 */
export const timeLimit = z.strictObject({ within: z.number(), every: z.number(), steady: z.number() })
export type TimeLimit = Immutable<z.infer<typeof timeLimit>>

export interface Step<A extends ActionData = ActionData> {
  readonly kind: 'step'
  readonly id: PartId
  readonly title: string
  readonly action: A
  /** Its failure is a warning, and the run goes on. Only for a step that changes nothing in the cluster. */
  readonly optional?: true
}

/** Waits until the check is healthy, or pauses the run. */
export interface Gate<C extends CheckData = CheckData> {
  readonly kind: 'gate'
  readonly id: PartId
  readonly title: string
  readonly check: C
  readonly patience: TimeLimit
  /** Why nobody can override it: it guards the last copy of something. */
  readonly noOverride?: string
}

/** Something is stopped between `open` and `close`. `close` always runs. */
export interface During<A extends ActionData = ActionData, C extends CheckData = CheckData> {
  readonly kind: 'during'
  readonly id: PartId
  readonly title: string
  readonly open: Step<A>
  readonly parts: readonly (Step<A> | Gate<C>)[]
  readonly close: Step<A>
}

export type LanePart<A extends ActionData = ActionData, C extends CheckData = CheckData> =
  | Step<A>
  | Gate<C>
  | During<A, C>

/** The parts for one node of a rolling. */
export interface Lane<A extends ActionData = ActionData, C extends CheckData = CheckData> {
  readonly node: NodeName
  readonly parts: readonly LanePart<A, C>[]
}

/** How the next lane is chosen. Only the chooser reads it. `any` is for lanes that take nothing down. */
type Order = 'as-listed' | 'by-rank' | 'any'

/** One lane per node: canaries one at a time, a soak, then up to `atMost` at once. */
export interface Rolling<A extends ActionData = ActionData, C extends CheckData = CheckData> {
  readonly kind: 'rolling'
  readonly id: PartId
  readonly title: string
  readonly order: Order
  readonly atMost: number
  /** How many lanes run alone first. */
  readonly canaries: number
  /** Seconds of waiting after the last canary. */
  readonly soak: number
  /**
   * How many lanes may fail before no new one starts. The run pauses at the end of the rolling in
   * any case.
   */
  readonly budget: { readonly failures: number }
  /** How long the chooser may answer "wait" while no lane is running. */
  readonly patience: TimeLimit
  readonly lanes: readonly Lane<A, C>[]
}

export type Part<A extends ActionData = ActionData, C extends CheckData = CheckData> =
  | Step<A>
  | Gate<C>
  | During<A, C>
  | Rolling<A, C>

export interface Stage<A extends ActionData = ActionData, C extends CheckData = CheckData> {
  readonly id: string
  readonly title: string
  readonly parts: readonly Part<A, C>[]
}

/** A risk that the operator accepted before the run. */
export const acceptance = z.strictObject({ what: line, by: line, reason: z.string() })
export type Acceptance = Immutable<z.infer<typeof acceptance>>

/** Only `mirror` removes what the backup or the files lack; `merge` keeps what both have as it is. */
export const restoreMode = z.enum(['merge', 'overwrite', 'mirror'])
export type RestoreMode = z.infer<typeof restoreMode>

/** The options of the command line, to make the plan again. */
export const madeFrom = z.discriminatedUnion('command', [
  z.strictObject({ command: z.literal('upgrade'), scriptUrl: webUrl }),
  z.strictObject({
    command: z.literal('restore'),
    /** Null if none is read. */
    backup: objectName.nullable(),
    only: line,
    at: line.nullable(),
    into: znodePath.nullable(),
    how: restoreMode,
    node: nodeName.nullable(),
    identity: line.startsWith('/').nullable(),
    /** Its name in the cluster file, if it was given. */
    store: line.exactOptional(),
  }),
])
export type MadeFrom = Immutable<z.infer<typeof madeFrom>>

/**
 * `changing` runs exclude each other; `reading` ones run beside a paused run. `without-zookeeper`:
 * the lock must hold while ZooKeeper is down.
 */
export const planLock = z.enum([
  'changing',
  'changing-without-zookeeper',
  'reading',
  'reading-without-zookeeper',
  /** Only changes the store: each step checks again whether it is still allowed. */
  'none',
])
export type PlanLock = z.infer<typeof planLock>

/** How many nodes of a rolling have work, and the seconds for each: as in that earlier run, else a guess. */
export interface Estimate {
  readonly of: PartId
  readonly nodes: number
  readonly each: number
  readonly run?: string
}

export interface Plan<A extends ActionData = ActionData, C extends CheckData = CheckData> {
  /** Readers refuse versions that they don't know. */
  readonly format: 1
  readonly runbook: string
  readonly lock: PlanLock
  /** After a failure: wait for the operator, or clean up and end. */
  readonly onFailure: 'pause' | 'end'
  /** Every part is tried, also after a failure. Gates then protect nothing: only for plans that take nothing down. */
  readonly keepGoing?: true
  readonly cluster: { readonly name: string; readonly id: string }
  readonly title: string
  /** What a person types to start it, if the cluster's name does not say enough. */
  readonly confirmWith?: string
  /** What decides whether somebody wants this; shown before the stages. */
  readonly summary?: { readonly title: string; readonly lines: readonly string[] }
  /** For people: it decides nothing. */
  readonly estimates?: readonly Estimate[]
  /** Such as expected fail-overs, the point of no return, and what does not survive. */
  readonly notes: readonly string[]
  /** The notes that the final report repeats, such as data that a backup leaves out. */
  readonly reportNotes?: readonly string[]
  readonly accepted: readonly Acceptance[]
  readonly stages: readonly Stage<A, C>[]
  /** Only in plans that can be saved and run later. */
  readonly madeFrom?: MadeFrom
}

export const verdict = z.object({
  well: z.boolean(),
  saw: z.string(),
  wanted: z.string(),
  /** Nobody could find out. Then `well` is false, but nothing may be wrong. */
  unknown: z.literal(true).exactOptional(),
  /** May contain `overrideThisGate`. */
  remedy: z.string().exactOptional(),
  /** Apps that were there when the plan was made. */
  deleted: z.array(z.string()).exactOptional(),
})
export type Verdict = Immutable<z.infer<typeof verdict>>
