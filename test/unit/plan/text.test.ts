// A plan as people read it: what golden plans of upgrades do not show.
import { describe, expect, test } from 'vitest'
import type { Action } from '../../../src/plan/actions.ts'
import { gate, lane, rolling, stage, step } from '../../../src/plan/builders.ts'
import type { Check } from '../../../src/plan/checks.ts'
import type { DcosPlan } from '../../../src/plan/dcos-plan.ts'
import { describeAction } from '../../../src/plan/describe.ts'
import { formatPlan } from '../../../src/plan/text.ts'
import type { LanePart, PlanPart } from '../../../src/plan/types.ts'

const patience = { within: 90, every: 5, steady: 0 }
const script = { url: 'http://bootstrap/x.sh', sha256: 'ab'.repeat(32), from: '2.1.1', to: '2.2.1' }
const action: Action = { do: 'upgrade-node', node: 'm1', role: 'master', script }
const check: Check = { ask: 'no-deployments' }

const planOf = (parts: readonly PlanPart<Action, Check>[], more: Partial<DcosPlan> = {}): DcosPlan => ({
  format: 1,
  runbook: 'upgrade',
  lock: 'changing',
  onFailure: 'pause',
  title: 'Upgrade orchard',
  cluster: { name: 'orchard', id: 'aa11' },
  notes: [],
  accepted: [],
  stages: [stage('only', 'The only stage', parts)],
  ...more,
})

test('what was accepted is said with who and why, and what is to know', () => {
  const shown = formatPlan(
    planOf([], {
      accepted: [{ what: 'undocumented path 2.0.0 to 2.2.1', by: 'ann@control-1', reason: 'tried in the lab' }],
      notes: ['Each master that leads costs a fail-over.'],
    }),
  )

  expect(shown).toContain('Accepted risks\n   - undocumented path 2.0.0 to 2.2.1, by ann@control-1: tried in the lab\n')
  expect(shown).toContain('Notes\n   - Each master that leads costs a fail-over.\n')
})

test('what is down on purpose is said with how it is brought back', () => {
  const parts: readonly LanePart<Action, Check>[] = [
    {
      kind: 'during',
      id: 'stopped',
      title: 'While it is stopped',
      open: step('open', 'Stop it', action),
      parts: [gate('calm', 'Nothing is under way', check, patience)],
      close: step('close', 'Start it again', action),
    },
  ]

  const lines = formatPlan(planOf(parts))
    .split('\n')
    .map(line => line.trim())

  expect(lines.filter(line => /^[>?]/.test(line))).toEqual([
    '> Stop it',
    '? Nothing is under way (waits up to 90 s)',
    '> Start it again',
  ])
})

test('a rolling says its rule, and names its nodes in short', () => {
  const rules = { order: 'as-listed', atMost: 2, canaries: 1, soak: 300, budget: { failures: 3 }, patience } as const
  const shown = formatPlan(
    planOf([
      rolling(
        'agents',
        'Agents',
        rules,
        ['a1', 'a2', 'a3', 'b'].map(node => lane(node, [step('upgrade', 'Upgrade', action)])),
      ),
    ]),
  )

  expect(shown.replaceAll(/\n +/g, ' ')).toContain(
    '4 nodes: the first as a canary, 5 min of soak, then 2 at a time; up to 3 may fail: a1 to a3, b',
  )
  expect(shown).toContain('Steps for each node, here for a1:')
})

describe('lines', () => {
  const long = `Upgrade ${Array.from({ length: 30 }, (_, index) => `node-${index}`).join(' ')}`

  test('fit 80 columns, and no word is lost', () => {
    const shown = formatPlan(planOf([step('upgrade', long, action)], { notes: [long] }))

    for (const line of shown.split('\n')) if (!line.includes('sha256')) expect(line.length).toBeLessThanOrEqual(80)
    expect(shown.match(/node-29/g)).toHaveLength(2)
  })

  test('a word that is longer than a line stays whole, so that it can be copied', () => {
    const url = `http://bootstrap/${'x'.repeat(90)}`

    expect(formatPlan(planOf([step('upgrade', `Fetch ${url}`, action)]))).toContain(url)
  })
})

test('what an action will do is said: the script and its digest; the store, its encryption, each object and what is left out', () => {
  expect(describeAction(action)).toEqual(['script http://bootstrap/x.sh', `sha256 ${'ab'.repeat(32)}`])
  const backup: Action = {
    do: 'take-backup',
    way: 'files',
    store: '/backups',
    encryption: ['age1x', 'age1y'],
    objects: [{ name: 'zookeeper/files.tar', what: 'zookeeper-files', from: 'm2' }],
    absent: [{ what: 'etcd', why: 'this cluster has none' }],
  }
  expect(describeAction(backup)).toEqual([
    'encrypted for 2 age recipients',
    'zookeeper/files.tar from m2',
    'not included: etcd: this cluster has none',
  ])
  expect(describeAction({ ...backup, encryption: 'none' })[0]).toBe('not encrypted')
})
