// Two definitions of a job: when they say the same, how they differ, and what is on its way from one to the other.
import { describe, expect, test } from 'vitest'
import {
  diffJobs,
  getJobSchedules,
  getJobWithoutSchedulesAndRuns,
  hashJobAndSchedules,
  isEachJobPartOldOrRestored,
} from '../../../../src/clients/metronome/definition.ts'
import { type MetronomeJob, metronomeJobsSchema } from '../../../../src/clients/metronome/metronome.ts'

/** As dcos/metronome tells one with `embed=schedules&embed=historySummary`. */
const [told] = metronomeJobsSchema.parse([
  {
    id: 'prod.report',
    description: 'Sums up the day',
    labels: {},
    run: {
      cmd: 'report',
      cpus: 0.1,
      mem: 32,
      disk: 0,
      env: { TOKEN: 'hunter2' },
      artifacts: [],
      volumes: [],
      maxLaunchDelay: 3600,
      placement: { constraints: [] },
      restart: { policy: 'NEVER' },
      secrets: {},
    },
    schedules: [
      {
        id: 'nightly',
        cron: '15 2 * * *',
        timezone: 'UTC',
        startingDeadlineSeconds: 900,
        concurrencyPolicy: 'ALLOW',
        enabled: true,
        nextRunAt: '2026-11-28T02:15:00.000+0000',
      },
    ],
    historySummary: { successCount: 7 },
  },
])
const job = (more: object = {}): MetronomeJob => {
  const [parsed] = metronomeJobsSchema.parse([{ ...told, ...more }])
  if (!parsed) throw new Error('there is a job')
  return parsed
}
const written = job({
  labels: undefined,
  run: { cmd: 'report', cpus: 0.1, mem: 32, env: { TOKEN: 'hunter2' } },
  schedules: [{ id: 'nightly', cron: '15 2 * * *' }],
  historySummary: undefined,
})

test('a job is the same after Metronome has added what it adds', () => {
  expect(diffJobs(written, job())).toEqual([])
  expect(diffJobs(job(), written)).toEqual([])
})

test.each<object>([{ PROXY: '' }, { constructor: '' }, { kind: 'docker' }])('the variable or label %j counts', more => {
  const withEnv = (env: object) => job({ run: { cmd: 'report', env } })

  expect(diffJobs(withEnv({ A: '1', ...more }), withEnv({ A: '1' }))).toEqual(['run.env'])
  expect(diffJobs(job({ labels: {} }), job({ labels: more }))).toEqual(['labels'])
  expect(diffJobs(withEnv({ A: '1', ...more }), withEnv({ ...more, A: '1' }))).toEqual([])
})

test('it is sent without schedules and history; a schedule without its next run', () => {
  expect(Object.keys(getJobWithoutSchedulesAndRuns(job())).toSorted()).toEqual(['description', 'id', 'labels', 'run'])
  expect(getJobSchedules(job()).get('nightly')).not.toHaveProperty('nextRunAt')
})

describe('what differs', () => {
  test('is told by field and by schedule, without a value', () => {
    const other = job({
      description: 'another',
      run: { cmd: 'report --all', cpus: 0.1, mem: 32, env: { TOKEN: 'swordfish' } },
      schedules: [{ id: 'hourly', cron: '0 * * * *' }],
    })

    const differences = diffJobs(written, other)

    expect(differences).toEqual(['description', 'run.cmd', 'run.env', 'schedule nightly', 'schedule hourly'])
  })

  test('is a schedule that was switched off', () => {
    const off = job({ schedules: [{ id: 'nightly', cron: '15 2 * * *', enabled: false }] })

    expect(diffJobs(written, off)).toEqual(['schedule nightly'])
  })
})

describe('a restore that was cut off', () => {
  const before = job({ run: { cmd: 'old', cpus: 0.1, mem: 32 }, schedules: [{ id: 'old', cron: '0 0 * * *' }] })
  const was = hashJobAndSchedules(before)

  test.each([
    ['not begun', before],
    ['with its job set', { ...job(), schedules: before.schedules }],
    ['with its old schedule gone', { ...job(), schedules: [] }],
    ['all but done', job()],
  ])('is on its way: %s', (_, living) => {
    expect(isEachJobPartOldOrRestored(living, written, was)).toBe(true)
  })

  test.each([
    ['its command', job({ run: { cmd: 'somebody', cpus: 0.1, mem: 32 } })],
    ['a schedule', job({ schedules: [{ id: 'nightly', cron: '0 9 * * *' }] })],
  ])('is not what somebody made of %s', (_, living) => {
    expect(isEachJobPartOldOrRestored(living, written, was)).toBe(false)
  })
})
