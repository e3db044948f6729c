// Compares jobs and schedules, ignoring the fields that Metronome adds. Source: dcos/metronome
// api/v1/models/package.scala.
import {
  hashJson,
  isObject,
  isSameJsonIgnoringDefaults,
  type Json,
  type JsonFieldDefaults,
} from '../../base/same-json.ts'
import type { MetronomeJob } from './metronome.ts'

type Fields = Readonly<Record<string, Json>>

/** Returns the job without its past runs and its schedules, which have their own endpoint. */
export function getJobWithoutSchedulesAndRuns(job: MetronomeJob): Fields {
  const { schedules: _, history, historySummary, activeRuns, ...spec } = asJson(job)
  return spec
}

/**
 * Returns the job as every version of Metronome accepts it. From 0.6 on, the operator EQ is shown as IS, but the schema
 * of requests refuses IS at least up to 0.6.11 (dcos/metronome PlacementSpec.scala, jobspec.schema.json).
 */
export function toSubmittableJob(job: MetronomeJob): Fields {
  const spec = getJobWithoutSchedulesAndRuns(job)
  const placement = isObject(spec.run) && spec.run.placement
  const constraints = isObject(placement) && Array.isArray(placement.constraints) ? placement.constraints : []
  for (const constraint of constraints)
    if (isObject(constraint) && constraint.operator === 'IS') Reflect.set(constraint, 'operator', 'EQ')
  return spec
}

/** Returns the job's schedules by id. */
export const getJobSchedules = (job: MetronomeJob): ReadonlyMap<string, Fields> =>
  new Map(
    job.schedules.map(schedule => {
      const { nextRunAt: _, nextRuns, ...fields } = asJson(schedule)
      return [schedule.id, fields]
    }),
  )

const asJson = (value: object): Fields => JSON.parse(JSON.stringify(value))

const defaults: JsonFieldDefaults = {
  env: 'user-defined',
  labels: 'user-defined',
  secrets: 'user-defined',
  cpus: [1],
  mem: [128],
  disk: [0],
  gpus: [0],
  maxLaunchDelay: [3600],
  restart: [{ policy: 'NEVER' }],
  policy: ['NEVER'],
  placement: [{ constraints: [] }],
  extract: [true],
  executable: [false],
  cache: [false],
  forcePullImage: [false],
  forcePull: [false],
  privileged: [false],
  kind: ['docker'],
  timezone: ['UTC'],
  startingDeadlineSeconds: [900],
  concurrencyPolicy: ['ALLOW'],
  enabled: [true],
}

export const isSameJobSpec = (a: MetronomeJob, b: MetronomeJob): boolean =>
  isSameJsonIgnoringDefaults(toSubmittableJob(a), toSubmittableJob(b), defaults)

export const isSameJobSchedule = (a: Fields | undefined, b: Fields | undefined): boolean =>
  a !== undefined && b !== undefined && isSameJsonIgnoringDefaults(a, b, defaults)

/**
 * Returns the names of the fields and schedules that differ between two jobs, never their values. Empty if nothing
 * differs.
 */
export function diffJobs(wantedJob: MetronomeJob, liveJob: MetronomeJob): readonly string[] {
  const a = toSubmittableJob(wantedJob)
  const b = toSubmittableJob(liveJob)
  const runs = [a.run, b.run].map(run => (isObject(run) ? run : {}))
  const [runA = {}, runB = {}] = runs
  const diffFields = (fieldsA: Fields, fieldsB: Fields) =>
    [...new Set([...Object.keys(fieldsA), ...Object.keys(fieldsB)])].filter(
      name => !isSameJsonIgnoringDefaults(fieldsA[name], fieldsB[name], defaults, name),
    )
  const topLevelFields = diffFields(a, b).filter(name => name !== 'run')
  const wantedSchedules = getJobSchedules(wantedJob)
  const liveSchedules = getJobSchedules(liveJob)
  const changedIds = [...new Set([...wantedSchedules.keys(), ...liveSchedules.keys()])].filter(
    id => !isSameJobSchedule(wantedSchedules.get(id), liveSchedules.get(id)),
  )
  return [
    ...[...topLevelFields, ...diffFields(runA, runB).map(name => `run.${name}`)].toSorted(),
    ...changedIds.map(id => `schedule ${id}`),
  ]
}

/**
 * Digests of a job and its schedules, so that a plan can recognize them without containing them.
 */
export const hashJobAndSchedules = (job: MetronomeJob): readonly string[] => [
  hashJson(getJobWithoutSchedulesAndRuns(job)),
  ...[...getJobSchedules(job).values()].map(hashJson),
]

/**
 * True if every part of the job is either unchanged or already restored, as before a restore or after an interrupted
 * one.
 */
export function isEachJobPartOldOrRestored(
  living: MetronomeJob,
  wanted: MetronomeJob | undefined,
  oldHashes: readonly string[],
): boolean {
  const isKnown = (piece: Fields) => oldHashes.includes(hashJson(piece))
  const spec = isKnown(getJobWithoutSchedulesAndRuns(living)) || (wanted !== undefined && isSameJobSpec(living, wanted))
  const wantedSchedules = wanted ? getJobSchedules(wanted) : new Map<string, Fields>()
  return (
    spec &&
    [...getJobSchedules(living)].every(
      ([id, schedule]) => isKnown(schedule) || isSameJobSchedule(schedule, wantedSchedules.get(id)),
    )
  )
}
