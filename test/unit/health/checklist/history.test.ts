// What `check --record` keeps, and what `check --since` makes of it.
import { appendFile, readFile, stat } from 'node:fs/promises'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { type MetricsReading, metricsHistoryFile } from '../../../../src/health/checklist/history.ts'
import { countServiceRestarts, countTaskOrAgentEvents } from '../../../../src/health/checklist/metrics-readings.ts'
import { loadCheckHistory } from '../../../../src/health/checklist/run-checklist.ts'
import { runHealthChecks, selectHealthChecks } from '../../../../src/health/checklist/select-checks.ts'
import { fakeContext } from '../../../utils/fake-world.ts'
import { scratch } from '../../../utils/scratch.ts'

const at = (hour: number): string => new Date(Date.UTC(2026, 10, 20, hour)).toISOString()
const leader = (master: string, seconds: number, failed: number) => ({
  leader: { master, seconds, failed, lost: 0, removed: 0, returned: failed },
})
const reading = (hour: number, more: Partial<MetricsReading> = {}): MetricsReading => ({
  at: at(hour),
  starts: {},
  ...more,
})

test('what was recorded is read again by --since, from a file that only its owner can read', async () => {
  const environment = { XDG_STATE_HOME: scratch() }
  const { ctx } = fakeContext()
  const record = await loadCheckHistory('orchard', { record: true }, environment)
  await runHealthChecks(ctx, selectHealthChecks('zookeeper-quorum', false), record)

  const compare = await loadCheckHistory('orchard', { since: '24h', record: false }, environment)
  const trends = await runHealthChecks(ctx, selectHealthChecks(undefined, false, true), compare)

  expect(compare.past).toMatchObject([{ leader: { master: 'm1', failed: 0 }, zookeeper: { znodes: 41 } }])
  expect(trends.map(({ id, observed }) => `${id}: ${observed}`)).toEqual([
    'tasks-failed: 0 tasks failed, lost or killed in 0 s',
    'tasks-lost: 0 tasks lost in 0 s',
    'agents-stay: 0 agents lost in 0 s',
    'agents-return: agents came back 0 times in 0 s',
    'services-stay-up: no service restarted often in 0 s',
    'zookeeper-growth: 0 znodes more in 0 s',
    'zookeeper-clients: from 9 to 9 clients, 51 to 51 watches in 0 s',
  ])
  const { mode } = await stat(join(environment.XDG_STATE_HOME, 'dcosctl', 'orchard', 'history.jsonl'))
  expect(mode & 0o777).toBe(0o600)
})

test('without anything recorded --since says how to begin, and a wrong duration is named', async () => {
  const environment = { XDG_STATE_HOME: scratch() }
  await expect(loadCheckHistory('orchard', { since: '24h', record: false }, environment)).rejects.toMatchObject({
    code: 'REFUSED',
    next: [expect.stringContaining('dcosctl backup schedule'), expect.stringContaining('dcosctl check --record')],
  })
  await expect(loadCheckHistory('orchard', { since: 'monday', record: false }, environment)).rejects.toThrow('monday')
})

test('the file stays below 2 MB and loses its oldest lines first; a line that was cut off does no harm', async () => {
  const environment = { XDG_STATE_HOME: scratch() }
  const path = join(environment.XDG_STATE_HOME, 'dcosctl', 'orchard', 'history.jsonl')
  await metricsHistoryFile.record(environment, 'orchard', reading(1))
  const long = JSON.stringify(reading(2, { starts: { [`m1 ${'x'.repeat(1_100_000)}`]: { last: 1 } } }))
  await appendFile(path, `${long}\n${long}\n{"at":"2026-`)

  await metricsHistoryFile.record(environment, 'orchard', reading(3))

  expect((await metricsHistoryFile.read(environment, 'orchard')).map(({ at: when }) => when)).toEqual([at(2), at(3)])
  expect((await readFile(path)).length).toBeLessThan(2 * 1024 * 1024)
})

test('what one master says can keep nobody from reading the numbers of the others', async () => {
  const environment = { XDG_STATE_HOME: scratch() }
  const fake = fakeContext()
  const { host } = fake.node('m2')
  const units = Array.from({ length: 100_000 }, (_, at) => `unit ${at}=ExecMainStartTimestampMonotonic=1\n`).join('')
  const strange = `unit dcos-marathon=ExecMainStartTimestampMonotonic=${'9'.repeat(400)}\n`
  Object.assign(fake.node('m2'), {
    host: { ...host, run: async () => ({ exit: 0, stdout: units + strange, stderr: '' }) },
  })
  const record = await loadCheckHistory('orchard', { record: true }, environment)

  await runHealthChecks(fake.ctx, [], record)

  const [kept] = await metricsHistoryFile.read(environment, 'orchard')
  expect(Object.keys(kept?.starts ?? {})).toEqual(['m1 dcos-marathon', 'm3 dcos-marathon'])
})

test('failed tasks are added up across changes of the leader', () => {
  const readings = [
    reading(1, leader('m1', 1000, 10)),
    reading(2, leader('m1', 4600, 15)),
    reading(3, leader('m2', 600, 2)),
    reading(4),
    reading(5, leader('m2', 100, 1)),
  ]
  expect(countTaskOrAgentEvents(readings, 'failed')).toBe(5 + 2 + 1)
  // To a new leader all agents come back.
  expect(countTaskOrAgentEvents(readings, 'returned')).toBe(5)
  expect(countTaskOrAgentEvents([reading(1), reading(2, leader('m1', 1000, 10))], 'failed')).toBeUndefined()
})

test('restarts are those that systemd counted, or one for each new start', () => {
  const starts = (last: number, counted?: number) => ({
    starts: { 'm1 dcos-marathon': { last, ...(counted === undefined ? {} : { restarts: counted }) } },
  })
  const old = [reading(1, starts(1)), reading(2, starts(2)), reading(3, starts(2)), reading(4, starts(3))]
  expect(countServiceRestarts(old)).toEqual(new Map([['m1 dcos-marathon', 2]]))
  expect(countServiceRestarts([reading(1, starts(1, 3)), reading(2, starts(2, 9))])).toEqual(
    new Map([['m1 dcos-marathon', 6]]),
  )
  // An operator's restart begins to count from 0.
  expect(countServiceRestarts([reading(1, starts(1, 3)), reading(2, starts(2, 0))])).toEqual(
    new Map([['m1 dcos-marathon', 1]]),
  )
})
