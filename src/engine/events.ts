// The events of a run. `RunEvent`s go to the journal, `RunProgressEvent` only to renderers.
import { z } from 'zod'
import { isObject } from '../base/same-json.ts'
import type { Suggestion } from '../base/text/suggestion.ts'
import { memoryChangesSchema } from '../plan/memory.ts'
import { createPlanSchema } from '../plan/schema.ts'
import {
  type CheckVerdict,
  checkVerdictSchema,
  type Immutable,
  type PartId,
  type Plan,
  storedSuggestionSchema,
} from '../plan/types.ts'

const text = z.string()
const node = text
const part = text

/**
 * The schema of a journaled plan. Actions and checks keep all their fields, and are validated before they are carried
 * out.
 */
const plan: z.ZodType<Plan> = createPlanSchema(z.looseObject({ type: text }), z.looseObject({ type: text }))

const driver = z.object({
  user: text,
  host: text,
  pid: z.number(),
  /** Tells the process from a later one with the same id. */
  start: text.exactOptional(),
  /**
   * The fencing token, which is higher for each new driver. Nodes refuse steps with a lower token than the last they
   * saw.
   */
  token: z.number(),
  /** The end of the operator's window. */
  until: z.iso.datetime().exactOptional(),
})
export type RunProcessIdentity = Immutable<z.infer<typeof driver>>

/** The result of the probe before a step. A step that this run had already started counts as absent. */
const stepPresence = z.enum(['absent', 'in-place'])
export type StepAbsentOrInPlace = z.infer<typeof stepPresence>

const stop = z.object({
  /** The part at which the run stopped. */
  part,
  why: z.enum(['gate', 'step', 'in-doubt', 'budget', 'lock-lost', 'interrupted', 'window', 'planned']),
  /** The cause of the stop, in one or two sentences. */
  reason: text,
  /** A suggested fix, if the check or action has one. */
  suggestion: storedSuggestionSchema.exactOptional(),
  /** Set if a step in doubt can repair its partial work (`run resolve PART --as repair`). */
  canRepair: z.literal(true).exactOptional(),
  /** Suggested commands, set if the step has not failed, but it or another step is still running on its node. */
  stillRuns: z.array(storedSuggestionSchema).exactOptional(),
  /** Nodes that were missing from the cluster at that time, but not yet marked gone. */
  absent: z.array(z.object({ node, id: text, isUnknown: z.literal(true).exactOptional() })).exactOptional(),
})
export type RunStopReason = Immutable<z.infer<typeof stop>>

/** A node that was not in the plan, and so lacks the change that the run made on all others. */
const nodeBehind = z.object({
  node,
  observed: text,
  /** The node's id, if the cluster has lost contact with it. */
  lostId: text.exactOptional(),
})
export type NodeMissedByRun = Immutable<z.infer<typeof nodeBehind>>

export const runEventSchema = z.discriminatedUnion('event', [
  z.object({ event: z.literal('run-started'), run: text, plan, by: driver }),
  z.object({ event: z.literal('run-resumed'), by: driver }),
  /** A step is about to start. This is written to disk before the step changes anything. */
  z.object({ event: z.literal('step-started'), part }),
  /**
   * Records the name of something that the step will create, if the plan could not know it. Written before that thing
   * exists.
   */
  z.object({ event: z.literal('step-named'), part, name: text }),
  z.object({
    event: z.literal('step-finished'),
    part,
    found: stepPresence,
    evidence: text,
    outcome: text.exactOptional(),
  }),
  z.object({ event: z.literal('step-failed'), part, error: text }),
  /**
   * The cleanup step of a `during` block ran early (on resume, pause, abandon or error). The block starts again unless
   * nothing inside is left to do; its finished steps stay finished.
   */
  z.object({ event: z.literal('brought-back'), part, evidence: text, outcome: text.exactOptional() }),
  z.object({ event: z.literal('gate-unwell'), part, verdict: checkVerdictSchema }),
  /** The gate was healthy for as long as required, or was overridden (then `verdict.passed` is false). */
  z.object({ event: z.literal('gate-passed'), part, verdict: checkVerdictSchema }),
  /** What a gate has seen, for later ones. It is never displayed. */
  z.object({ event: z.literal('remembered'), changes: memoryChangesSchema }),
  z.object({ event: z.literal('lane-started'), rolling: part, node, reason: text }),
  z.object({ event: z.literal('lane-finished'), rolling: part, node }),
  z.object({ event: z.literal('lane-stopped'), rolling: part, node, stop }),
  z.object({ event: z.literal('soaked'), rolling: part }),
  /** The cluster has removed the node with this id, for good or for maintenance. The run continues without it. */
  z.object({ event: z.literal('node-dropped'), node, id: text, inMaintenance: z.literal(true).exactOptional() }),
  z.object({ event: z.literal('held'), node, by: text, reason: text }),
  z.object({ event: z.literal('released'), node, by: text }),
  /** An operator lets a gate pass once, or waives a hook that has lost its command, with a reason. */
  z.object({ event: z.literal('overridden'), part, by: text, reason: text }),
  /** An operator says whether a step in doubt is done, or has it repaired and tried again. */
  z.object({ event: z.literal('resolved'), part, as: z.enum(['done', 'not-done', 'repair']), by: text, reason: text }),
  z.object({ event: z.literal('run-paused'), stop }),
  /**
   * The run has failed for good, which occurs only with `onFailure: 'end'`: services are restarted, and the run does
   * not wait for an operator.
   */
  z.object({ event: z.literal('run-failed'), stop }),
  z.object({ event: z.literal('run-finished'), behind: z.array(nodeBehind).exactOptional() }),
  z.object({ event: z.literal('run-abandoned'), by: text, reason: text }),
])
export type RunEvent = Immutable<z.infer<typeof runEventSchema>>

/** Converts each suggestion in an event, between the form that the code uses and the one that is stored. */
export function mapSuggestions(event: unknown, convert: (suggestion: unknown) => unknown): unknown {
  if (!isObject(event)) return event
  const convertIn = (fields: unknown): unknown =>
    isObject(fields)
      ? {
          ...fields,
          ...(fields.suggestion !== undefined && { suggestion: convert(fields.suggestion) }),
          ...(Array.isArray(fields.stillRuns) && { stillRuns: fields.stillRuns.map(convert) }),
        }
      : fields
  if ('stop' in event) return { ...event, stop: convertIn(event.stop) }
  return 'verdict' in event ? { ...event, verdict: convertIn(event.verdict) } : event
}

/** Events that are displayed but never journaled. */
export type RunProgressEvent =
  | {
      readonly event: 'said'
      readonly part: PartId
      readonly text: Suggestion
      readonly isWarning?: true
      readonly isGap?: true
      readonly isMilestone?: true
    }
  | {
      readonly event: 'gate-asked'
      readonly part: PartId
      readonly verdict: CheckVerdict
      readonly secondsLeft: number
    }
  | { readonly event: 'waiting'; readonly part: PartId; readonly text: string }
  | { readonly event: 'stopping'; readonly text: string }

export type JournaledEvent = Exclude<RunEvent, { event: 'remembered' }> & { readonly at: string }

export type DisplayedEvent = Exclude<RunEvent, { event: 'remembered' }> | RunProgressEvent

export type TimestampedRunEvent = DisplayedEvent & {
  /** The time of the event, as ISO 8601 in UTC. */
  readonly at: string
}

export type RunOutcome =
  | { readonly run: 'finished' }
  | { readonly run: 'paused'; readonly stop: RunStopReason }
  | { readonly run: 'failed'; readonly stop: RunStopReason }
  | { readonly run: 'abandoned' }
