// Jobs given back to a fake Metronome, cut off after each call and gone on with.
import { beforeEach, describe, expect, test } from 'vitest'
import { hashJobAndSchedules } from '../../../../../src/clients/metronome/definition.ts'
import { metronomeJobsSchema } from '../../../../../src/clients/metronome/metronome.ts'
import type { ClusterContext } from '../../../../../src/cluster/context/cluster-context.ts'
import { putJobHandler, removeJobHandler } from '../../../../../src/operations/restore/jobs/put-job.ts'
import type { PinnedBackupObject } from '../../../../../src/plan/actions/backup.ts'
import { type FakeMetronome, fakeMetronome, withServices } from '../../../../utils/fake-apps.ts'
import { fakeContext } from '../../../../utils/fake-world.ts'
import { backupWith, contextOf } from '../restore-backup.ts'

const wanted = {
  id: 'report',
  run: { cmd: 'report', cpus: 0.1, mem: 32 },
  schedules: [{ id: 'nightly', cron: '15 2 * * *' }],
}
const before = {
  id: 'report',
  run: { cmd: 'old', cpus: 0.1, mem: 32 },
  schedules: [{ id: 'hourly', cron: '0 * * * *' }],
}
const was = metronomeJobsSchema.parse([before]).flatMap(hashJobAndSchedules)

let metronome: FakeMetronome
let ctx: ClusterContext
let source: PinnedBackupObject

beforeEach(async () => {
  const { store, source: pinned } = await backupWith({ 'metronome/jobs.json': [wanted] })
  metronome = fakeMetronome()
  ctx = withServices(fakeContext({ store }).ctx, { 9000: metronome })
  source = pinned('metronome/jobs.json')
})

const has = ({ schedules, ...spec }: typeof wanted) =>
  metronome.jobs.set(spec.id, { spec, schedules: new Map(schedules.map(one => [one.id, one])) })
const action = (known: readonly string[]) => ({ type: 'put-job', id: 'report', source, was: known }) as const
const look = (known: readonly string[]) => putJobHandler.probe(action(known), ctx, contextOf())
const perform = (known: readonly string[]) => putJobHandler.perform(action(known), ctx, contextOf())

test('a job that is missing is created, then its schedule; after that it is in place', async () => {
  expect(await look([])).toBe('absent')

  expect(await perform([])).toBe('report matches the backup, schedules: 1')

  expect(metronome.changes).toEqual(['POST /v1/jobs', 'POST /v1/jobs/report/schedules'])
  expect(await look([])).toBe('in-place')
})

describe.each(['0.2.4', '0.5.71', '0.6.11', '0.6.48'] as const)('Metronome %s', version => {
  test.each(['EQ', 'IS'])('gets back a job with the operator %s', async operator => {
    const placement = { constraints: [{ attribute: 'rack', operator, value: 'a' }] }
    const backup = await backupWith({ 'metronome/jobs.json': [{ ...wanted, run: { ...wanted.run, placement } }] })
    ctx = withServices(fakeContext({ store: backup.store }).ctx, { 9000: fakeMetronome(version) })
    source = backup.source('metronome/jobs.json')

    expect(await perform([])).toContain('matches the backup')
    expect(await look([])).toBe('in-place')
  })
})

test.each([
  ['an instance of Metronome 0.2 that forwards', 200, { 'x-leader': 'm2:9000' }],
  ['another program', 404, {}],
])('%s is not taken for the leader', async (_, status, headers) => {
  const answer = ({ path }: { path: string }) => ({
    status: path === '/info' ? 404 : status,
    headers,
    body: Buffer.from('[]'),
  })
  ctx = withServices(ctx, { 9000: { answer } })

  await expect(look([])).rejects.toThrow('no Metronome leads')
})

test('a job that differs is set; a schedule that the backup has not goes first, for a job takes only one', async () => {
  has(before)
  expect(await look(was)).toBe('absent')

  await perform(was)

  expect(metronome.changes).toEqual([
    'PUT /v1/jobs/report',
    'DELETE /v1/jobs/report/schedules/hourly',
    'POST /v1/jobs/report/schedules',
  ])
})

test.each([1, 2, 3])('cut off after call %i, it is looked at as not done, and the rest is done', async calls => {
  has(before)
  metronome.dropsAfter = calls

  await expect(perform(was)).rejects.toThrow('the line dropped')
  metronome.dropsAfter = undefined

  expect(await look(was)).toBe(calls === 3 ? 'in-place' : 'absent')
  await perform(was)
  expect(metronome.changes).toHaveLength(3)
  expect(await look(was)).toBe('in-place')
})

describe('a person’s matter', () => {
  test('is a job that somebody changed since the plan, or removed', async () => {
    expect(await look(was)).toEqual({ unclear: expect.stringContaining('is gone') })
    has({ ...before, run: { cmd: 'somebody', cpus: 0.1, mem: 32 } })
    expect(await look(was)).toEqual({ unclear: expect.stringContaining('was changed after the plan was made') })
    expect(await look([])).toEqual({ unclear: expect.stringContaining('was changed after the plan was made') })
  })
})

describe('a job that is to go', () => {
  const gone = { type: 'remove-job', id: 'report', was } as const

  test('is absent, removed, in place', async () => {
    has(before)
    expect(await removeJobHandler.probe(gone, ctx, contextOf())).toBe('absent')

    await removeJobHandler.perform(gone, ctx, contextOf())

    expect(await removeJobHandler.probe(gone, ctx, contextOf())).toBe('in-place')
  })

  test('stays while a run of it is under way: nobody’s run is ended for it', async () => {
    has(before)
    metronome.running.add('report')

    await expect(removeJobHandler.perform(gone, ctx, contextOf())).rejects.toThrow('409 There are active job runs.')

    expect(metronome.changes).toEqual(['DELETE /v1/jobs/report'])
  })
})

test('while no Metronome leads, a look says so', async () => {
  ctx = withServices(ctx, { 9000: { answer: () => ({ status: 503, headers: {}, body: Buffer.from('') }) } })

  await expect(look([])).rejects.toThrow('no Metronome leads')
})
