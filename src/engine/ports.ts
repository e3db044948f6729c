// What the engine needs from outside: performers, checkers, a journal, a clock, the lock.
import type { ActionData, CheckData, NodeName, PartId, Plan, Rolling, Verdict } from '../plan/types.ts'
import type { Driver, NodeBehind, RunEvent, Stop, TimedEvent } from './events.ts'

/**
 * What is there before a step. `under-way`: an earlier driver started it, and `perform` follows it.
 * Without `under-way` a resume could not tell whether the gates before the step have to be asked
 * again.
 */
export type Look =
  | 'absent'
  | 'in-place'
  | 'under-way'
  | ({ readonly unclear: string } & Pick<Stop, 'canRepair' | 'stillRuns'>)

export interface StepContext {
  readonly run: string
  readonly part: PartId
  /**
   * From 1. The same after a crash, so that a step running on a node is found again. It rises when
   * the step failed, was undone or was resolved as not done, so that a node's old result is not
   * taken for the new one.
   */
  readonly attempt: number
  /** An operator agreed that this try repairs what the last one left. */
  readonly repairs?: boolean
  /**
   * Only for the close of a during: steps inside it that were started. They must have ended before
   * the service starts, or a late stop or copy would disturb it.
   */
  readonly mustEndFirst?: readonly { readonly part: PartId; readonly attempt: number }[]
  readonly token: number
  /** The actions of this run that are finished, in the order of the plan. */
  finished?(): readonly ActionData[]
  /** The actions of all steps of the plan, in its order. */
  planned?(): readonly ActionData[]
  /** Journals the name of what the step is about to create, so that it is found again after a crash. */
  recordName?(name: string): Promise<void>
  /** The last name that this or another step has recorded. */
  nameOf?(part: PartId): string | undefined
  /**
   * Aborted when the lock is lost or the operator detaches, never for the close of a during.
   * Stop following the node step and throw; it finishes by itself.
   */
  readonly signal: AbortSignal
  /** Shown to the operator, never journaled. */
  say(text: string): void
}

export interface Performer<A extends ActionData, W> {
  /** Asks the cluster itself, and changes nothing. */
  look(action: A, world: W, context: StepContext): Promise<Look>
  /** Returns the evidence for the journal. Throws `InDoubt` when only a person can tell. */
  perform(action: A, world: W, context: StepContext): Promise<string>
}
export type Performers<A extends ActionData, W> = { readonly [D in A['do']]: Performer<Extract<A, { do: D }>, W> }

/** Nodes that a run does without: those that are gone for good, and those that an operator has put on hold. */
type ExcusedNodes = Readonly<Record<'dropped' | 'held', Pick<ReadonlySet<NodeName>, 'has'>>>

type AskingRun = ExcusedNodes & { readonly run?: string }

/**
 * Throwing counts as unhealthy. (A method, so that a checker of one kind fits a map of all kinds.)
 * @param again whether the step behind this gate was begun before, so that it may have left something broken
 */
export type Checker<C extends CheckData, W> = {
  ask(check: C, world: W, signal: AbortSignal, again?: boolean, excused?: AskingRun): Promise<Verdict>
}['ask']
export type Checkers<C extends CheckData, W> = { readonly [K in C['ask']]: Checker<Extract<C, { ask: K }>, W> }

export type Choice =
  | { readonly start: NodeName; readonly because: string }
  | { readonly wait: string; readonly remedy?: string }

/** The lanes of a rolling, as its chooser sees them. */
export interface Lanes {
  /** One of these is to be chosen. */
  readonly waiting: readonly NodeName[]
  readonly underWay: readonly NodeName[]
  /** They have failed, and may have left a step running. */
  readonly stopped?: readonly NodeName[]
  readonly dropped?: ExcusedNodes['dropped']
  /** Whether the run has passed gates of this kind, and none of them by an override. */
  hasVerified?(ask: string): boolean
}

export interface MissingNode {
  readonly node: NodeName
  /** As the cluster knows it. */
  readonly id: string
  /** It will never come back. */
  readonly isGone: boolean
}

/** The plan says which nodes may be touched; only the cluster says which ones there are. */
export interface Membership<A extends ActionData, C extends CheckData, W> {
  findMissing(plan: Plan<A, C>, world: W): Promise<readonly MissingNode[]>
  /** Asked when all parts are done. Throwing pauses the run. */
  findBehind(plan: Plan<A, C>, world: W): Promise<readonly NodeBehind[]>
}

export interface Journal {
  /** Resolves once all are on disk, in order. Rejects if they can't be written. */
  append(events: readonly RunEvent[]): Promise<void>
}

export interface Clock {
  now(): Date
  /** Never runs backwards, and stands still while a laptop sleeps. */
  monotonic(): number
  sleep(milliseconds: number, signal: AbortSignal): Promise<void>
}

/** The lock on the cluster, as the engine sees it. */
export interface Hold {
  readonly token: number
  /** Aborted with the reason as soon as another operator could get the lock. */
  readonly lost: AbortSignal
  /** Asks the cluster; throws if the lock is lost. Called before each step changes anything. */
  assertHeld(): Promise<void>
}

export interface Interruption {
  /** First Ctrl-C: stop at the next safe point. */
  readonly stop: AbortSignal
  /** Second Ctrl-C: leave; steps on nodes finish by themselves. */
  readonly detach: AbortSignal
  /** Why it stops, if not by Ctrl-C. */
  readonly reason?: string | undefined
}

/** The engine itself carries out any plan, so it leaves out the type parameters. */
export interface Ports<A extends ActionData = ActionData, C extends CheckData = CheckData, W = unknown> {
  readonly by: Omit<Driver, 'token'>
  readonly world: W
  readonly performers: Performers<A, W>
  readonly checkers: Checkers<C, W>
  /** Chooses the next lane. Throwing counts as `wait`. */
  choose(rolling: Rolling<A, C>, lanes: Lanes, world: W): Promise<Choice>
  /** Without it, the plan's nodes are all that there are. */
  readonly membership?: Membership<A, C, W>
  readonly journal: Journal
  readonly clock: Clock
  readonly hold: Hold
  readonly interruption: Interruption
  /** A step has changed the cluster, or tried to. Gates after it need answers that were asked for after it. */
  stepEnded(): void
  /** Renderers only listen. */
  tell(event: TimedEvent): void
  /** A renderer threw. The run goes on. */
  rendererFailed(error: unknown): void
}
