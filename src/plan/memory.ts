// What the gates of a run remember for later ones. The engine journals the changes, and reads none of them.

import { z } from 'zod'
import type { Immutable } from './types.ts'

const flag = z.literal(true).exactOptional()

const watchedTaskSchema = z.object({
  /** The id of an app or a pod, or the name of a framework. One that starts again gets another id. */
  service: z.string(),
  isApp: flag,
  /** Of an app: the id of the task that was seen serving. Its replacement may have the same name. */
  id: z.string().exactOptional(),
  /** Of an app: dcosctl was about to end this task. */
  isDue: flag,
  /** Empty for a task that a plan has only counted. */
  node: z.string(),
  holds: z.enum(['volume', 'reservation']).exactOptional(),
  /** It was first seen after dcosctl had begun to work on its node. */
  isAfterTurn: flag,
  /** Set if dcosctl may end this task of a framework: when the newest task of that framework had started by then. */
  endsAfter: z.number().exactOptional(),
  /** Numbers the name of its loss, so that a task that has recovered fails under a name that nobody has accepted. */
  acceptedLosses: z.number().exactOptional(),
})
export type WatchedTask = Immutable<z.infer<typeof watchedTaskSchema>>

/** What a run has seen of a version that is newer than its plan. */
const versionTrialSchema = z.object({
  version: z.string(),
  /** Its crashes. */
  onFinished: z.number(),
  onUntouched: z.number(),
  /** The longest life of a task that has crashed. */
  lifeSeconds: z.number(),
  /** A task on an untouched agent has clearly outlived those. */
  runsWell: z.boolean(),
})
export type VersionTrial = Immutable<z.infer<typeof versionTrialSchema>>

const serviceRecordSchema = z.object({
  name: z.string(),
  /** The fewest instances that have served, and of how many. */
  lowest: z.tuple([z.number(), z.number()]).exactOptional(),
  /** The run has taken more than it can spare; and when that was last so. */
  isOut: z.boolean().exactOptional(),
  outUntil: z.number().exactOptional(),
  /** Its last crashes, so that none is counted twice. */
  crashedAt: z.number().exactOptional(),
  lastCrashes: z.array(z.string()).exactOptional(),
  /** Each crash is in one of these counts, or in `trial`. First those of versions that have run well before. */
  onFinished: z.number().exactOptional(),
  onUntouched: z.number().exactOptional(),
  /** Those for which a deployment may be to blame. */
  inDoubt: z.number().exactOptional(),
  /** Those that say nothing about the run, such as on an agent that it is working on. */
  unrelated: z.number().exactOptional(),
  trial: versionTrialSchema.exactOptional(),
})
export type ServiceRecord = Immutable<z.infer<typeof serviceRecordSchema>>

/** Null removes an entry. */
const changesOf = <T extends z.ZodType>(value: T) => z.array(z.tuple([z.string(), value.nullable()])).exactOptional()

/** An app or a job is `lost-…` if it went with the old version of its scheduler, or together with most others. */
const presenceSchema = z.enum(['present', 'deleted', 'lost-with-version', 'lost-with-most'])
export type Presence = z.infer<typeof presenceSchema>

export const memoryChangesSchema = z.object({
  /** The tasks that have served and are still wanted, by their names. */
  tasks: changesOf(watchedTaskSchema),
  apps: changesOf(presenceSchema),
  /** Only those that have lacked instances, or crashed. */
  services: changesOf(serviceRecordSchema),
  /** Whether an app's readiness checks can be asked, where the plan could not tell. */
  askable: changesOf(z.boolean()),
  /** The names of the replacements that have failed a readiness check. They are asked until they pass. */
  unready: changesOf(z.literal(true)),
  /** The services that have served on each canary during the soak. */
  soaked: changesOf(z.array(z.string())),
  /** Metronome's jobs. */
  jobs: changesOf(presenceSchema),
  /** Metronome's `version`, as of its last answer. */
  metronome: changesOf(z.string()),
  /** When a task has last crashed in this place, in seconds since 1970. */
  crashes: changesOf(z.number()),
  /** Marathon's, as of its last answer. */
  versions: changesOf(z.string()),
  /** The agents that were active when a repair began. */
  agents: changesOf(z.literal(true)),
})
export type MemoryChanges = Immutable<z.infer<typeof memoryChangesSchema>>

type Topic = keyof MemoryChanges
export type RunMemory = {
  readonly [T in Topic]: ReadonlyMap<string, NonNullable<NonNullable<MemoryChanges[T]>[number][1]>>
}

const topics = memoryChangesSchema.keyof().options

export const copyMemory = (memory?: RunMemory): RunMemory => ({
  tasks: new Map(memory?.tasks),
  apps: new Map(memory?.apps),
  services: new Map(memory?.services),
  askable: new Map(memory?.askable),
  unready: new Map(memory?.unready),
  soaked: new Map(memory?.soaked),
  jobs: new Map(memory?.jobs),
  metronome: new Map(memory?.metronome),
  crashes: new Map(memory?.crashes),
  versions: new Map(memory?.versions),
  agents: new Map(memory?.agents),
})

/** Changes a memory that `copyMemory` has made. */
export function applyMemoryChanges(memory: RunMemory, changes: MemoryChanges): void {
  for (const topic of topics) {
    const entries = memory[topic] as Map<string, unknown>
    for (const [key, value] of changes[topic] ?? []) value === null ? entries.delete(key) : entries.set(key, value)
  }
}

/** Compares entries by identity. */
export const listMemoryChanges = (before: RunMemory, after: RunMemory): MemoryChanges =>
  Object.fromEntries(
    topics.flatMap(topic => {
      const changes: (readonly [string, unknown])[] = []
      for (const key of before[topic].keys()) if (!after[topic].has(key)) changes.push([key, null])
      for (const [key, value] of after[topic]) if (before[topic].get(key) !== value) changes.push([key, value])
      return changes.length > 0 ? [[topic, changes]] : []
    }),
  )

export const nameFrameworkTask = (id: string, framework: string): string => `task ${id} of ${framework}`
