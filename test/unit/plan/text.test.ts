// A plan as people read it: what golden plans of upgrades do not show.

import { describe, expect, test } from 'vitest'
import { suggest } from '../../../src/base/text/suggestion.ts'
import { type Action, describeAction } from '../../../src/plan/actions.ts'
import { gate, lane, rolling, stage, step } from '../../../src/plan/builders.ts'
import type { Check } from '../../../src/plan/checks.ts'
import type { DcosPlan } from '../../../src/plan/dcos-plan.ts'
import {
  changeNote,
  listNote,
  type Note,
  stopNote,
  toPlanNotes,
  uncomparedLossNote,
  wayBackNote,
} from '../../../src/plan/notes.ts'
import { formatPlanWarnings } from '../../../src/plan/summary.ts'
import type { LanePart, PlanPart } from '../../../src/plan/types.ts'
import { expectReadablePlan, formatShortPlan, formatVerbosePlan, getSummary } from './plan-text.ts'

const patience = { within: 90, every: 5, steady: 0 }
const script = { url: 'http://bootstrap/x.sh', sha256: 'ab'.repeat(32), from: '2.1.1', to: '2.2.1' }
const action: Action = { type: 'upgrade-node', node: 'm1', role: 'master', script }
const check: Check = { type: 'no-deployments' }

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
  const shown = formatVerbosePlan(
    planOf([], {
      accepted: [{ what: 'undocumented path 2.0.0 to 2.2.1', by: 'ann@control-1', reason: 'tried in the lab' }],
      notes: [{ text: 'Each master that leads costs a fail-over.' }],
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

  const lines = formatVerbosePlan(planOf(parts))
    .split('\n')
    .map(line => line.trim())

  expect(lines.filter(line => /^[>?]/.test(line))).toEqual([
    '> Stop it',
    '? Nothing is under way (waits up to 1 min 30 s)',
    '> Start it again',
  ])
})

test('a rolling says its rule, and names its nodes in short', () => {
  const rules = { order: 'as-listed', atMost: 2, canaries: 1, soak: 300, budget: { failures: 3 }, patience } as const
  const shown = formatVerbosePlan(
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
    const shown = formatVerbosePlan(planOf([step('upgrade', long, action)], { notes: [{ text: long }] }))

    for (const line of shown.split('\n')) if (!line.includes('sha256')) expect(line.length).toBeLessThanOrEqual(80)
    expect(shown.match(/node-29/g)).toHaveLength(2)
  })

  test("a note's command stays on one line, so that it can be copied", () => {
    const note = suggest`A larger deletion took 25 znodes:  dcosctl restore --only path:/app --undelete --at 0x1000003de`
    expect(formatShortPlan(planOf([], { notes: toPlanNotes([note]) })).split('\n')).toContain(
      '       dcosctl restore --only path:/app --undelete --at 0x1000003de',
    )
  })

  test('a word that is longer than a line stays whole, so that it can be copied', () => {
    const url = `http://bootstrap/${'x'.repeat(90)}`

    expect(formatVerbosePlan(planOf([step('upgrade', `Fetch ${url}`, action)]))).toContain(url)
  })
})

test('what an action will do is said: the script and its digest; the store, its encryption, each object and what is left out', () => {
  expect(describeAction(action, true)).toEqual(['script http://bootstrap/x.sh', `sha256 ${'ab'.repeat(32)}`])
  const backup: Action = {
    type: 'take-backup',
    method: 'files',
    store: '/backups',
    encryption: ['age1x', 'age1y'],
    objects: [{ name: 'zookeeper/files.tar', what: 'zookeeper-files', from: 'm2' }],
    absent: [{ what: 'etcd', why: 'this cluster has none' }],
  }
  expect(describeAction(backup, true)).toEqual([
    'encrypted for 2 age recipients',
    'zookeeper/files.tar from m2',
    'not included: etcd: this cluster has none',
  ])
  expect(describeAction({ ...backup, encryption: 'none' }, false)).toEqual([
    'not encrypted',
    'not included: etcd: this cluster has none',
  ])
  expect(describeAction(action, false)).toEqual(['script http://bootstrap/x.sh'])
})

describe('the summary', () => {
  const restoreWith = (notes: readonly Note[]) => planOf([], { runbook: 'restore', notes: toPlanNotes(notes) })

  test('of a very long plan is one block with every row once, losses first', () => {
    const notes = [wayBackNote, stopNote, changeNote, uncomparedLossNote].flatMap((mark, row) =>
      Array.from({ length: 50 }, (_, index) => mark(`Item ${row}-${index} is ${'very '.repeat(20)}long.`)),
    )
    const plan = restoreWith([...notes, ...notes, 'Said once.', 'Said once.'])

    expectReadablePlan(plan)
    expect(getSummary(formatShortPlan(plan))).toMatch(/\n\nLost .*\nChanges .*\nStops .*\nWay back /s)
    expect(formatShortPlan(plan).match(/^(Lost|Changes|Stops|Way back) /gm)).toHaveLength(4)
  })

  test('loses no word of a note that is longer than a screen', () => {
    const text = formatShortPlan(restoreWith([uncomparedLossNote('word '.repeat(500)), stopNote('All stops.')]))

    expect(getSummary(text)).toContain('All stops.')
    expect(text.match(/word/g)).toHaveLength(500)
  })

  test('sorts what is lost', () => {
    expect(formatShortPlan(restoreWith([listNote('loss', 'Apps', ['/web', '/db10', '/db9'])]))).toMatch(
      /- \/db9\n +- \/db10\n +- \/web\n/,
    )
  })

  test('has no row about which nothing is known', () => {
    expect(getSummary(formatShortPlan(restoreWith(['A remark.'])))).toBe('Upgrade orchard\nCluster orchard, id aa11')
  })

  test('shrinks to the losses, the stops and the servers where the plan is not printed', () => {
    const plan = restoreWith([stopNote('All stops.'), uncomparedLossNote('Two tasks end.'), 'A remark.'])

    expect(formatPlanWarnings({ ...plan, notes: [...plan.notes, listNote('change', 'Servers', ['zk1'])] })).toEqual([
      'Lost      Two tasks end.',
      'Changes   Servers:',
      '          - zk1',
      'Stops     All stops.',
    ])
  })
})
