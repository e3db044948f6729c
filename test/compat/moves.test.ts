// @module-tag slow
// Each release was killed in a move of instances, and after an override of a component (record/moves.ts).
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { decodeJournal } from '../../src/engine/journal.ts'
import { parsePlan } from '../../src/plan/dcos-plan.ts'
import { fakeRun } from '../utils/fake-run.ts'
import { fakeContext } from '../utils/fake-world.ts'
import { hostOf, releasedSites } from './releases.ts'

function replay(release: string, runs: string) {
  const folder = join(hostOf(release, 'moves').home, runs)
  const journal = readFileSync(join(folder, readdirSync(folder)[0] ?? '', 'journal.jsonl'))
  const [started, ...events] = decodeJournal(journal, release).records.map(({ event }) => event)
  const fake = fakeContext({ masters: 1, agents: 3 })
  const instancesByApp = Object.entries({ '/shop/web': 3, '/shop/queue': 1, '/packed': 3 })
  fake.marathon.apps = instancesByApp.map(([id, instances]) => ({
    id,
    instances,
    tasksRunning: instances,
    tasksUnhealthy: 0,
  }))
  return { fake, run: fakeRun(fake, parsePlan(started?.event === 'run-started' && started.plan), events) }
}

describe.each(releasedSites.filter(([, site]) => site === 'moves'))('what %s has left', release => {
  test('a drain that was killed in its move still has to activate the agent', () => {
    const { state } = replay(release, 'state-of-killed-drain').run

    expect(state.blocks.get('agents/a1/empty')).toBe('open')
    expect(state.steps.get('agents/a1/move')?.is).toBe('started')
    expect(state.steps.get('agents/a1/drain')?.is).toBe('not-started')
  })

  test('an override covers the component that had failed, and no other', async () => {
    const { fake, run } = replay(release, 'state-of-killed-override')
    async function findsComponent(name: string): Promise<boolean> {
      const checks = { components_agent: { status: 2, output: `component ${name} has health status 1` } }
      fake.node('a1').checks['node-poststart'] = JSON.stringify({ status: 2, checks })
      return (await run.ask('agents/a2/still-healthy')).observed.includes(name)
    }

    expect(await findsComponent('dcos-pkgpanda-api.service')).toBe(false)
    expect(await findsComponent('dcos-net.service')).toBe(true)
  })
})
