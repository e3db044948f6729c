// @module-tag slow
// Each release has rebooted a1 and lost the replica of `db` there (record/tasks.ts). Today's version still waits for it.
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { decodeJournal } from '../../src/engine/journal.ts'
import { parsePlan } from '../../src/plan/dcos-plan.ts'
import { fakeRun } from '../utils/fake-run.ts'
import { type FakeTask, fakeContext } from '../utils/fake-world.ts'
import { hostOf, releasedSites } from './releases.ts'

const counts = { node: 'a1', frameworks: [{ name: 'db', mustReturn: true, total: 2, ending: 1, withVolume: 1 }] }

/** How each release has journaled the replicas, and the id of the one on a2. */
const recorded: Readonly<Record<string, { readonly survivor: string; readonly events: readonly object[] }>> = {
  '014e3005': { survivor: 'job-1', events: [{ verdict: { taskCounts: counts } }] },
  bc41e444: {
    survivor: 'job-1',
    events: [
      { verdict: { taskCounts: counts } },
      {
        verdict: {
          baseline: {
            tasks: expect.arrayContaining([
              { framework: 'db', id: 'job-1', node: 'a2', hasVolume: true },
              { framework: 'db', id: 'job-2', node: 'a1', hasVolume: true },
            ]),
          },
        },
      },
    ],
  },
  '4cc0bf13': {
    survivor: 'job-1',
    events: [
      {
        event: 'remembered',
        changes: {
          tasks: expect.arrayContaining([
            ['task job-1 of db', { service: 'db', node: 'a2', holds: 'volume' }],
            ['task job-2 of db', { service: 'db', node: 'a1', holds: 'volume', endsAfter: expect.any(Number) }],
            [expect.stringMatching(/ of app \/shop\/web$/), { service: '/shop/web', node: 'a1', isApp: true }],
          ]),
        },
      },
    ],
  },
  b1539d56: {
    survivor: 'job-2',
    events: [
      {
        event: 'remembered',
        changes: {
          tasks: expect.arrayContaining([
            ['task job-2 of db', { service: 'db', node: 'a2', holds: 'volume' }],
            ['task job-1 of db', { service: 'db', node: 'a1', holds: 'volume', endsAfter: expect.any(Number) }],
          ]),
        },
      },
      {
        event: 'remembered',
        changes: {
          services: expect.arrayContaining([
            ['framework db', { name: 'db', lowest: [1, 2] }],
            ['app /shop/queue', { name: '/shop/queue', lowest: [0, 1], isOut: true }],
          ]),
        },
      },
    ],
  },
}

function readJournal(release: string, runs: string): Buffer {
  const folder = join(hostOf(release, 'tasks').home, runs)
  return readFileSync(join(folder, readdirSync(folder).toSorted().at(-1) ?? '', 'journal.jsonl'))
}

const journals = releasedSites.flatMap(([release, site]) =>
  site === 'tasks'
    ? ([
        [release, 'paused', '.local/state/dcosctl/lab/runs'],
        [release, 'running', 'state-of-killed-maintain'],
      ] as const)
    : [],
)

describe.each(journals)('the rollout that %s has left %s', (release, status, runs) => {
  test("has that release's record of tasks", () => {
    const lines = String(readJournal(release, runs)).trim().split('\n')
    const written = lines.map(line => JSON.parse(line).event)

    for (const event of recorded[release]?.events ?? expect.unreachable())
      expect(written).toContainEqual(containing(event))
  })

  test('waits for the lost replica until it is back', async () => {
    const [started, ...events] = decodeJournal(readJournal(release, runs), release).records.map(({ event }) => event)
    const fake = fakeContext({ masters: 1, agents: 2 })
    const tasks: FakeTask[] = []
    const start = (id: string, node: string) => {
      const statuses = [{ state: 'TASK_RUNNING', timestamp: Date.now() / 1000 }]
      tasks.push({ id, slave_id: fake.agent(node).id, state: 'TASK_RUNNING', statuses, holds: 'volume' })
    }
    fake.frameworks.push({ id: 'F', name: 'db', roles: [], connected: true, tasks })
    fake.marathon.apps = [
      { id: '/shop/web', instances: 3, tasksRunning: 3, tasksUnhealthy: 0 },
      { id: '/shop/queue', instances: 1, tasksRunning: 1, tasksUnhealthy: 0 },
    ]
    start(recorded[release]?.survivor ?? '', 'a2')
    const run = fakeRun(fake, parsePlan(started?.event === 'run-started' && started.plan), events)

    expect(run.state.status.is).toBe(status)
    const { passed, observed, waiting } = await run.ask('agents/a1/tasks-return')
    expect([passed, observed, waiting]).toEqual([false, expect.stringMatching(/^db lacks 1 task/), undefined])
    start('job-3', 'a1')
    expect(await run.ask('agents/a1/tasks-return')).toMatchObject({ passed: true })
  })
})

/** Matches like `toMatchObject`. */
const containing = (expected: object): object =>
  Object.getPrototypeOf(expected) === Object.prototype
    ? expect.objectContaining(
        Object.fromEntries(
          Object.entries(expected).map(([key, value]) => [key, value instanceof Object ? containing(value) : value]),
        ),
      )
    : expected
