// Gives the records of an older journal today's shape. The file stays as it is.
import { z } from 'zod'
import { isObject } from '../base/same-json.ts'
import { type MemoryChanges, nameFrameworkTask, type WatchedTask } from '../plan/memory.ts'
import { addRolloutGates, addWatchedApps, isRolloutGateId } from '../plan/migrate/running-plan.ts'
import { parseSuggestionText } from '../plan/migrate/suggestion.ts'
import { renameOldFieldsAt } from '../plan/migrate/words.ts'
import { listSteps, type Plan } from '../plan/types.ts'
import { mapSuggestions, type RunEvent } from './events.ts'

const pathsWithOldFields = [[], ['verdict'], ['stop'], ['behind']]

/** Gives one event today's fields, before it is validated. */
export function migrateEvent(stored: unknown): unknown {
  const event = mergeWaitingFlags(renameLostLock(pathsWithOldFields.reduce(renameOldFieldsAt, stored)))
  if (!isObject(event) || (event.event !== 'step-finished' && event.event !== 'brought-back'))
    return mapSuggestions(nameFailedComponents(event), each =>
      typeof each === 'string' ? parseSuggestionText(each) : each,
    )
  // Up to 0.9.0, only the evidence said which data a swap had started.
  const [, outcome] = / runs on .*, with the (new|old) data$/.exec(String(event.evidence)) ?? []
  return outcome ? { outcome, ...event } : event
}

/** Up to 0.10.0, the lock was called a claim. */
function renameLostLock(event: unknown): unknown {
  if (!isObject(event) || !isObject(event.stop) || event.stop.why !== 'claim-lost') return event
  return { ...event, stop: { ...event.stop, why: 'lock-lost' } }
}

const waitingByOldFlag = [
  ['isFinal', 'final'],
  ['onlyWarns', 'only-warns'],
  ['mayFlap', 'may-flap'],
  ['isRoutine', 'routine'],
] as const

/** Up to 0.10.0, a verdict had a flag for each kind of waiting, and at most one was set. The schema drops the flags. */
function mergeWaitingFlags(event: unknown): unknown {
  if (!isObject(event) || !isObject(event.verdict)) return event

  const { verdict } = event
  const [, waiting] = waitingByOldFlag.find(([flag]) => verdict[flag] === true) ?? []
  return waiting ? { ...event, verdict: { ...verdict, waiting } } : event
}

const failedVerdictSchema = z.looseObject({
  verdict: z.looseObject({ observed: z.string(), differences: z.array(z.string()) }),
})

/** Up to 0.10.0, DC/OS' check of components was one failure, and only the verdict's text named the components. */
function nameFailedComponents(event: unknown): unknown {
  const stored = failedVerdictSchema.safeParse(event).data
  if (!stored) return event

  const { observed, differences } = stored.verdict
  const named = [...observed.matchAll(/\bcomponent (.+?) has health status \d/g)].map(([, name]) => name)
  const components = named.length > 0 ? [...new Set(named)] : ['no list of components']
  const split = differences.flatMap(name =>
    /^DC\/OS' checks of \S+: components_\w+$/.test(name) ? components.map(each => `${name} (${each})`) : name,
  )
  return { ...stored, verdict: { ...stored.verdict, differences: split } }
}

interface EventRecord {
  readonly event: RunEvent
}

/** @param storedEvents the event of each record as it is in the file, with the fields that today's schema drops */
export function migrateJournal<R extends EventRecord>(
  records: readonly R[],
  storedEvents: readonly unknown[],
): readonly R[] {
  const [first] = records
  if (first?.event.event !== 'run-started') return records
  const events = records.map(({ event }) => event)
  // A rollout that has ended without today's gates is shown as it was.
  const hasEnded = events.some(({ event }) => event === 'run-finished' || event === 'run-abandoned')
  const needsGates = !hasEnded || events.some(event => 'part' in event && isRolloutGateId(event.part))
  const plan = addWatchedApps(needsGates ? addRolloutGates(first.event.plan) : first.event.plan)
  const migrated = records.with(0, { ...first, event: { ...first.event, plan } })

  const firstRemembered = events.findIndex(({ event }) => event === 'remembered')
  const olderEvents = firstRemembered === -1 ? events : events.slice(0, firstRemembered)
  const changes = recallFromVerdicts(plan, olderEvents, storedEvents)
  const last = migrated[olderEvents.length - 1]
  if (!changes || !last) return migrated
  // It has the number of the record that it precedes, so a journal still ends with what was written last.
  return migrated.toSpliced(Math.max(1, olderEvents.length - 1), 0, {
    ...last,
    event: { event: 'remembered', changes },
  })
}

/** The gates of 0.7.0 and 0.8.0 noted in their verdicts what they had seen. */
const notingEventSchema = z.object({
  verdict: z.object({
    /** How many tasks of each framework served just before an agent went down. */
    taskCounts: z
      .object({
        node: z.string(),
        frameworks: z.array(z.object({ name: z.string(), mustReturn: z.boolean(), total: z.number() })),
      })
      .optional(),
    baseline: z
      .object({
        agents: z.array(z.string()).optional(),
        tasks: z
          .array(z.object({ framework: z.string(), id: z.string(), node: z.string(), hasVolume: z.boolean() }))
          .optional(),
      })
      .optional(),
  }),
})
type Noted = z.infer<typeof notingEventSchema>['verdict']

function recallFromVerdicts(
  plan: Plan,
  events: readonly RunEvent[],
  storedEvents: readonly unknown[],
): MemoryChanges | undefined {
  const tasks = new Map<string, WatchedTask>()
  const agents = new Set<string>()
  const countsByGate = new Map<string, Noted['taskCounts']>()
  for (const [index, event] of events.entries()) {
    if (!('verdict' in event)) continue
    const { taskCounts, baseline }: Noted = notingEventSchema.safeParse(storedEvents[index]).data?.verdict ?? {}
    countsByGate.set(event.part, taskCounts)
    if (event.event !== 'gate-passed') continue
    for (const name of baseline?.agents ?? []) agents.add(name)
    for (const { framework: service, id, node, hasVolume } of baseline?.tasks ?? [])
      tasks.set(nameFrameworkTask(id, service), { service, node, holds: hasVolume ? 'volume' : 'reservation' })
  }
  const counts = [...countsByGate.values()].filter(taskCounts => taskCounts !== undefined)
  const nodesOut = counts.length > 0 ? findNodesOut(plan, events) : new Set()
  for (const { frameworks } of counts.filter(({ node }) => nodesOut.has(node)))
    for (const { name: service, total } of frameworks.filter(({ mustReturn }) => mustReturn)) {
      const known = [...tasks.values()].filter(task => task.service === service).length
      for (let number = known + 1; number <= total; number++)
        tasks.set(`task ${number} of ${total} of ${service}`, { service, node: '', holds: 'reservation' })
    }
  return tasks.size + agents.size > 0 ? { tasks: [...tasks], agents: [...agents].map(name => [name, true]) } : undefined
}

/** Returns the nodes on which a step has begun, and whose lane has not finished. */
function findNodesOut(plan: Plan, events: readonly RunEvent[]): ReadonlySet<unknown> {
  const begun = new Set(
    events.flatMap(event => (event.event === 'step-started' || event.event === 'step-finished' ? event.part : [])),
  )
  const nodes = new Set(
    listSteps(plan).flatMap(({ id, action }) => (begun.has(id) && 'node' in action ? [action.node] : [])),
  )
  for (const event of events) if (event.event === 'lane-finished') nodes.delete(event.node)
  return nodes
}
