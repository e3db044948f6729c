// The engine's dependencies: action handlers, gate checks, a journal, a clock and the lock.
import type { Suggestion } from '../base/text/suggestion.ts'
import type { MemoryChanges } from '../plan/memory.ts'
import type { ActionData, CheckData, CheckVerdict, NodeName, PartId, Plan, RollingPart } from '../plan/types.ts'
import type { NodeMissedByRun, RunEvent, RunProcessIdentity, RunStopReason, TimestampedRunEvent } from './events.ts'
import type { RunState } from './state.ts'

/**
 * The state of a step's work before the step runs. `under-way` means that an earlier process started it, and `perform`
 * will follow it. A resume needs this to know whether to check the gates before the step again.
 */
export type StepProbeResult =
  'absent' | 'in-place' | 'under-way' | ({ readonly unclear: string } & Pick<RunStopReason, 'canRepair' | 'stillRuns'>)

export interface StepContext {
  readonly run: string
  readonly part: PartId
  /**
   * The attempt number, from 1. It stays the same after a crash, so that a step running on a node is found again. It
   * rises when the step failed, was undone or was resolved as not done, so that a node's old result is not mistaken for
   * the new one.
   */
  readonly attempt: number
  /** True if an operator agreed that this attempt may repair what the last one left. */
  readonly mayRepair: boolean
  /**
   * Set only for the cleanup step of a `during` block: the steps inside it that were started. They must end before the
   * service starts, or a late stop or copy would disturb it.
   */
  readonly stepsToAwait?: readonly { readonly part: PartId; readonly attempt: number }[]
  readonly token: number
  /** Returns the finished actions of this run, in plan order. */
  finished(): readonly ActionData[]
  /** Returns the actions of all steps, in plan order. */
  planned(): readonly ActionData[]
  /** What a gate knows of the run. */
  getRunInfo(): GateRunInfo
  /** True if an operator's override has accepted this for the rest of the run. */
  isAccepted(name: string): boolean
  /** Journals the name of what the step is about to create, so that it is found again after a crash. */
  recordName(chosenName: string): Promise<void>
  /** Returns the last name that the given step recorded with `recordName`. */
  nameOf(namingStepId: PartId): string | undefined
  /**
   * Aborted when the lock is lost or the operator detaches, but never for the cleanup step of a `during` block. The
   * handler should then stop following the step on the node and throw; that step finishes on its own.
   */
  readonly signal: AbortSignal
  /**
   * Shows a progress message to the operator. It is not journaled, and only a warning stays on the screen. A `gap` is a
   * warning that the run's result does not repeat, because a backup's manifest has it. A `milestone` is no warning, but gets a
   * line in the output without a terminal.
   */
  log(message: Suggestion, logLevel?: 'warning' | 'gap' | 'milestone'): void
}

/** The evidence for people. `outcome` is a word for code, if the step can end in several ways. */
export interface StepResult {
  readonly evidence: string
  readonly outcome?: string
}

export interface EngineActionHandler<A extends ActionData, W, R = string> {
  /** Checks on the cluster whether the action is already done, without changing anything. */
  probe(action: A, ctx: W, stepContext: StepContext): Promise<StepProbeResult>
  /**
   * Performs the action and returns evidence for the journal. Throws `StepInDoubtError` when only a person can tell
   * whether it worked.
   */
  perform(action: A, ctx: W, stepContext: StepContext): Promise<R>
}
export type ActionHandlerMap<A extends ActionData, W> = {
  readonly [D in A['type']]: EngineActionHandler<Extract<A, { type: D }>, W, string | StepResult>
}

/** Nodes that a run skips: those that are gone for good, and those that an operator has put on hold. */
type ExcusedNodes = Readonly<Record<'dropped' | 'held', Pick<ReadonlySet<NodeName>, 'has'>>>

export type GateRunInfo = ExcusedNodes &
  Partial<Omit<RunState, keyof ExcusedNodes>> & {
    /** Journals changes to `memory`, whether or not the gate passes. Only a process that executes the run has it. */
    remember?(changes: MemoryChanges): Promise<void>
  }

export interface GateContext {
  readonly signal: AbortSignal
  /** True if the step after this gate was started before, and so may have left something broken. */
  readonly isRetry: boolean
  readonly run: GateRunInfo
}

/**
 * Evaluates a gate's check; throwing counts as unknown, which does not pass. It is declared as a method so that a checker of one kind fits
 * a map of all kinds.
 */
export type GateChecker<C extends CheckData, W> = {
  ask(checkParams: C, ctx: W, gateContext: GateContext): Promise<CheckVerdict>
}['ask']
export type GateCheckerMap<C extends CheckData, W> = {
  readonly [K in C['type']]: GateChecker<Extract<C, { type: K }>, W>
}

export type NextLaneChoice =
  { readonly start: NodeName; readonly reason: string } | { readonly wait: string; readonly suggestion?: Suggestion }

/** The state of the lanes of a `rolling`, as passed to the function that chooses the next one. */
export interface LaneOverview {
  /** The candidates for the next lane. */
  readonly candidates: readonly NodeName[]
  readonly underWay: readonly NodeName[]
  /** Lanes that have failed, and may have left a step running. */
  readonly failedNodes: readonly NodeName[]
  /** Unfinished lanes in which a step other than a hook has started, also those on hold. */
  listBegun(): readonly NodeName[]
  readonly droppedNodes: ExcusedNodes['dropped']
  /** Returns true if the run has passed gates of this kind, and none of them by an override. */
  hasVerified(checkType: string): boolean
  readonly run: GateRunInfo
}

export interface PlannedNodeMissingFromCluster {
  readonly node: NodeName
  /** The node's id in the cluster. */
  readonly id: string
  /** True if the node will never come back. */
  readonly isGone: boolean
  /** True if the cluster does not know the id at all, and so can't mark it gone. */
  readonly isUnknown?: true
  /** True if an operator has taken it out of the cluster for a while. It leaves the run too. */
  readonly inMaintenance?: boolean
}

/** Compares the plan's nodes with those that the cluster has now. The plan only says which nodes may be touched. */
export interface NodeMembershipProvider<A extends ActionData, C extends CheckData, W> {
  findMissing(
    plan: Plan<A, C>,
    ctx: W,
    newIds?: ReadonlyMap<NodeName, string>,
  ): Promise<readonly PlannedNodeMissingFromCluster[]>
  /** Returns nodes that the run has missed. Called when all parts are done; throwing pauses the run. */
  findBehind(plan: Plan<A, C>, ctx: W): Promise<readonly NodeMissedByRun[]>
}

export interface Journal {
  /** Resolves once all are on disk, in order. Rejects if they can't be written. */
  append(events: readonly RunEvent[]): Promise<void>
}

export interface Clock {
  now(): Date
  /** Returns a time in milliseconds that never runs backwards, and stands still while a laptop sleeps. */
  monotonic(): number
  sleep(milliseconds: number, abortSignal: AbortSignal): Promise<void>
}

/** The lock on the cluster, as the engine sees it. */
export interface LockHandle {
  readonly token: number
  /** Aborted with the reason as soon as another operator could get the lock. */
  readonly lossSignal: AbortSignal
  /** Asks the cluster; throws if the lock is lost. Called before each step changes anything. */
  assertHeld(): Promise<void>
}

export interface InterruptSignals {
  /** Aborted by the first Ctrl-C: stop at the next safe point. */
  readonly stop: AbortSignal
  /** Aborted by the second Ctrl-C: exit now, and let steps on nodes finish on their own. */
  readonly detach: AbortSignal
  /** The reason for stopping, if it was not Ctrl-C. */
  readonly reason?: string | undefined
}

/**
 * Everything that the engine needs from outside. The engine runs any kind of plan, so it uses the default type
 * parameters.
 */
export interface EnginePorts<A extends ActionData = ActionData, C extends CheckData = CheckData, W = unknown> {
  readonly processIdentity: Omit<RunProcessIdentity, 'token'>
  readonly ctx: W
  readonly performers: ActionHandlerMap<A, W>
  readonly checkers: GateCheckerMap<C, W>
  /** Chooses the next lane. Throwing counts as `wait`. */
  choose(rollingPart: RollingPart<A, C>, laneOverview: LaneOverview, ctx: W): Promise<NextLaneChoice>
  /**
   * Detects nodes that have left or joined the cluster. Without it, the plan's nodes are assumed to be all the nodes.
   */
  readonly membership?: NodeMembershipProvider<A, C, W>
  /** Returns the time to allow for one lane of this `rolling`, before the window ends. */
  estimateLaneSeconds?(rollingId: PartId): number
  readonly journal: Journal
  readonly clock: Clock
  readonly lock: LockHandle
  readonly interruption: InterruptSignals
  /** Called after a step has changed the cluster or tried to, so that later gates don't use cached answers. */
  stepEnded(action: ActionData): void
  /** Passes an event to the renderers, which can't influence the run. */
  emit(runEvent: TimestampedRunEvent): void
  /** Called before a gate is asked or a step is probed. That may take long, and has no event until it is over. */
  lookingAt(partId: PartId): void
  /** Called when a renderer throws. The run continues. */
  rendererFailed(error: unknown): void
}
