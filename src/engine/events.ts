// The events of a run. `RunEvent`s go to the journal, `Progress` only to renderers.
import { z } from 'zod'
import { planSchema } from '../plan/schema.ts'
import { type Immutable, type PartId, type Plan, type Verdict, verdict } from '../plan/types.ts'

const text = z.string()
const node = text
const part = text

/** Actions and checks keep all their fields, and are validated before they are carried out. */
const plan: z.ZodType<Plan> = planSchema(z.looseObject({ do: text }), z.looseObject({ ask: text }))

const driver = z.object({
  user: text,
  host: text,
  pid: z.number(),
  /** Higher for each new driver. Nodes refuse steps with a lower token than the last they saw. */
  token: z.number(),
})
export type Driver = Immutable<z.infer<typeof driver>>

/** What `look` returned. A step that this run had started already counts as absent. */
const stepPresence = z.enum(['absent', 'in-place'])
export type StepPresence = z.infer<typeof stepPresence>

const stop = z.object({
  /** At which it stopped. */
  part,
  why: z.enum(['gate', 'step', 'in-doubt', 'budget', 'claim-lost', 'interrupted']),
  /** What happened, in one or two sentences. */
  reason: text,
  /** What to do about it, if the check or action knows. */
  remedy: text.exactOptional(),
  /** In doubt: the step can repair what it left (`run resolve PART --as repair`). */
  canRepair: z.literal(true).exactOptional(),
  /** The step has not failed: it goes on, or another one does on its node, and this is what to type about it. */
  stillRuns: z.array(text).exactOptional(),
  /** Nodes that the cluster missed then, but had not given up for good. */
  absent: z.array(z.object({ node, id: text })).exactOptional(),
})
export type Stop = Immutable<z.infer<typeof stop>>

/** A node that was not in the plan, and lacks what the run gave to all others. */
const nodeBehind = z.object({
  node,
  saw: text,
  /** Its id, if the cluster has lost it. */
  lostId: text.exactOptional(),
})
export type NodeBehind = Immutable<z.infer<typeof nodeBehind>>

export const runEvent = z.discriminatedUnion('event', [
  z.object({ event: z.literal('run-started'), run: text, plan, by: driver }),
  z.object({ event: z.literal('run-resumed'), by: driver }),
  /** On disk before the step changes anything. */
  z.object({ event: z.literal('step-started'), part }),
  /** The name of what the step creates, if the plan could not know it. On disk before that exists. */
  z.object({ event: z.literal('step-named'), part, name: text }),
  z.object({ event: z.literal('step-finished'), part, found: stepPresence, evidence: text }),
  z.object({ event: z.literal('step-failed'), part, error: text }),
  /**
   * The `close` of a during was carried out early (on resume, pause, abandon or error).
   * The during starts again, unless nothing inside is left to do; its finished steps stay finished.
   */
  z.object({ event: z.literal('brought-back'), part, evidence: text }),
  z.object({ event: z.literal('gate-unwell'), part, verdict }),
  /** Healthy for as long as required, or passed by an override (`verdict.well` is false). */
  z.object({ event: z.literal('gate-passed'), part, verdict }),
  z.object({ event: z.literal('lane-started'), rolling: part, node, because: text }),
  z.object({ event: z.literal('lane-finished'), rolling: part, node }),
  z.object({ event: z.literal('lane-stopped'), rolling: part, node, stop }),
  z.object({ event: z.literal('soaked'), rolling: part }),
  /** The cluster has given up the node with this id for good. The run goes on without it. */
  z.object({ event: z.literal('node-dropped'), node, id: text }),
  z.object({ event: z.literal('held'), node, by: text, reason: text }),
  z.object({ event: z.literal('released'), node, by: text }),
  /** An operator lets a gate pass once, with a reason. */
  z.object({ event: z.literal('overridden'), part, by: text, reason: text }),
  /** An operator says whether a step in doubt is done, or has it repaired and tried again. */
  z.object({ event: z.literal('resolved'), part, as: z.enum(['done', 'not-done', 'repair']), by: text, reason: text }),
  z.object({ event: z.literal('run-paused'), stop }),
  /** Only with `onFailure: 'end'`: services are started again, and nobody is waited for. */
  z.object({ event: z.literal('run-failed'), stop }),
  z.object({ event: z.literal('run-finished'), behind: z.array(nodeBehind).exactOptional() }),
  z.object({ event: z.literal('run-abandoned'), by: text, reason: text }),
])
export type RunEvent = Immutable<z.infer<typeof runEvent>>

/** Shown, never journaled. */
export type Progress =
  | { readonly event: 'said'; readonly part: PartId; readonly text: string }
  | { readonly event: 'gate-asked'; readonly part: PartId; readonly verdict: Verdict; readonly secondsLeft: number }
  | { readonly event: 'waiting'; readonly part: PartId; readonly text: string }
  | { readonly event: 'stopping'; readonly text: string }

export type TimedEvent = (RunEvent | Progress) & {
  /** ISO 8601 in UTC. */
  readonly at: string
}

export type RunOutcome =
  | { readonly run: 'finished' }
  | { readonly run: 'paused'; readonly stop: Stop }
  | { readonly run: 'failed'; readonly stop: Stop }
  | { readonly run: 'abandoned' }
