// What `--expect-plan` takes for a difference, and what it lets pass.

import { describe, expect, test } from 'vitest'
import { type Action, actionSchema } from '../../../src/plan/actions.ts'
import { gate, stage, step } from '../../../src/plan/builders.ts'
import type { Check } from '../../../src/plan/checks.ts'
import { limitZnodeDeletionsToSavedPlan } from '../../../src/plan/compare.ts'
import { type DcosPlan, parsePlan } from '../../../src/plan/dcos-plan.ts'
import { listDeviations } from '../../../src/plan/expected-plan.ts'
import type { Loss } from '../../../src/plan/losses.ts'
import { addNotes, lossNote } from '../../../src/plan/notes.ts'
import { listActions } from '../../../src/plan/types.ts'

const isAction = (part: Action | Check): part is Action =>
  actionSchema.options.some(({ shape }) => shape.type.value === part.type)

const timing = { within: 1, every: 1, steady: 0 }

const planOf = (...parts: readonly (Action | Check)[]): DcosPlan => ({
  format: 1,
  runbook: 'maintain-nodes',
  lock: 'changing',
  onFailure: 'pause',
  cluster: { name: 'orchard', id: 'c1' },
  title: 'Reboot nodes of orchard',
  notes: [],
  accepted: [],
  stages: [
    stage(
      'work',
      'Work',
      parts.map((part, at) =>
        isAction(part) ? step(part.type, '', part) : gate(`${part.type}-${at}`, '', part, timing),
      ),
    ),
  ],
})

const restart: Action = { type: 'restart-node', node: 'a1', role: 'agent' }

test('an option that only the new plan has is a difference', () => {
  expect(listDeviations(planOf(restart), planOf(restart))).toEqual([])
  expect(listDeviations(planOf(restart), planOf({ ...restart, service: 'agent' }))).toEqual([
    'work/restart-node: service is nothing in the plan, and would be agent now',
  ])
})

test('the plan of another command is named', () => {
  expect(listDeviations(planOf(restart), { ...planOf(restart), runbook: 'restart-nodes' })).toEqual([
    'it is the plan of another command: Reboot nodes of orchard',
  ])
})

test('somebody else may accept the same risks, or fewer, but no other', () => {
  const accepting = (by: string, ...risks: readonly string[]): DcosPlan => ({
    ...planOf(restart),
    accepted: risks.map(what => ({ what, by, reason: `${by} knows` })),
  })

  expect(listDeviations(accepting('ops', 'outage', 'task-loss'), accepting('root', 'outage'))).toEqual([])
  expect(listDeviations(accepting('ops', 'outage'), accepting('ops', 'outage', 'task-loss'))).toEqual([
    '--accept task-loss is not in the plan',
  ])
})

test('a check may vanish only if it follows tasks', () => {
  expect(listDeviations(planOf(restart, { type: 'plans-complete', app: '/kafka' }), planOf(restart))).toEqual([])
  expect(listDeviations(planOf(restart, { type: 'kafka-in-sync', roots: ['/'] }), planOf(restart))).toHaveLength(1)
})

describe('outages of apps', () => {
  const losing = (covered: readonly string[], named: readonly string[] = []) =>
    planOf({ type: 'may-go-down', node: 'a1', covered, named, stop: { kind: 'keeps-tasks' } }, restart)

  test('may be fewer', () => {
    expect(listDeviations(losing(['/web'], ['/db']), losing([], ['/db']))).toEqual([])
  })

  test('may not be more', () => {
    expect(listDeviations(losing([]), losing(['/web'], ['/db']))).toEqual([
      'the outage of /db is not in the plan',
      'the outage of /web is not in the plan',
    ])
  })
})

test('a noted loss may shrink, and neither grow nor be new', () => {
  const losing = (...losses: readonly Loss[]) => addNotes(planOf(restart), [lossNote('', losses)])
  const deleting = (count: number) => ({ what: 'the deletion of znodes', count })

  expect(listDeviations(losing(deleting(2), { what: 'the outage of /db' }), losing(deleting(1)))).toEqual([])
  expect(listDeviations(losing(deleting(2)), losing(deleting(3), { what: 'the outage of /db' }))).toEqual([
    'the deletion of znodes: 2 in the plan, and 3 now',
    'the outage of /db is not in the plan',
  ])
})

test('a file may be in another folder, but not have other contents, and its app may not have changed', () => {
  const applying = (file: string, sha256: string, was = 'v1') =>
    planOf({ type: 'put-app', kind: 'app', id: '/web', source: { file, sha256 }, was, within: 1, rollBack: true })

  expect(listDeviations(applying('/a/web.json', '1'), applying('/b/web.json', '1'))).toEqual([])
  expect(listDeviations(applying('/a/web.json', '1'), applying('/b/web.json', '2', 'v2'))).toEqual([
    'work/put-app: source: sha256 is 1 in the plan, and would be 2 now',
    'work/put-app has been changed since the plan was made',
  ])
})

test('settings may be given in another order, but not with other values', () => {
  const setting = (values: Record<string, string>) =>
    planOf({
      type: 'configure-member',
      node: 'zk1',
      changes: Object.entries(values).map(([key, to]) => ({ key, from: null, to })),
    })

  expect(listDeviations(setting({ a: '1', b: '2' }), setting({ b: '2', a: '1' }))).toEqual([])
  expect(listDeviations(setting({ a: '1' }), setting({ a: '2' }))).toEqual([
    'a: to is 1 in the plan, and would be 2 now',
  ])
})

test('what --plan --json prints is a plan', () => {
  expect(parsePlan({ ...planOf(restart), obstacles: [] })).toEqual(planOf(restart))
})

describe('tasks that end', () => {
  const uuid = (digit: number) => `${String(digit).repeat(8)}-0a1b-11eb-8c2d-70b3d5800001`
  const web = (digit: number) => `shop_web.instance-${uuid(digit)}._app.${digit}`
  const ending = (idsByNode: Record<string, readonly string[]>, acceptedFrameworks: readonly string[] = []) =>
    planOf(
      ...Object.entries(idsByNode).map(
        ([node, ids]): Check => ({
          type: 'may-go-down',
          node,
          stop: { kind: 'restart', accepted: [{ framework: 'F1', ids }], acceptedFrameworks },
        }),
      ),
      restart,
    )
  const approved = ending({ a1: [web(1), `kafka__broker-0__${uuid(2)}`], a2: [] })

  test('may have moved to another agent, under another id', () => {
    expect(listDeviations(approved, ending({ a1: [], a2: [web(3), `kafka__broker-0__${uuid(4)}`] }))).toEqual([])
  })

  test('may not be more, or those of another app', () => {
    expect(listDeviations(approved, ending({ a1: [web(1), web(3)], a2: [`shop_db.${uuid(4)}`] }))).toEqual([
      'shop_web of framework F1 loses 1 task in the plan, and would lose 2 now',
      'shop_db of framework F1 loses 0 tasks in the plan, and would lose 1 now',
    ])
  })

  test("may be any of a framework only if the saved plan accepts its later tasks' end", () => {
    expect(listDeviations(ending({ a1: ['1'] }, ['F1']), ending({ a1: ['2', '3'] }, ['F1']))).toEqual([])
    expect(listDeviations(ending({ a1: ['1'] }), ending({ a1: ['1'] }, ['F1']))).toEqual([
      'the end of later tasks of framework F1 is not in the plan',
    ])
  })
})

test('znodes that were created after the saved plan are kept, and a file can never widen that', () => {
  const deleting = (upTo: string) => planOf({ type: 'delete-service-znodes', framework: 'kafka', path: '/kafka', upTo })
  const limitOf = (saved: string) => listActions(limitZnodeDeletionsToSavedPlan(deleting(saved), deleting('0x20')))

  expect(listDeviations(deleting('0x10'), deleting('0x20'))).toEqual([])
  expect(limitOf('0x10')).toMatchObject([{ upTo: '0x10' }])
  expect(limitOf('0x30')).toMatchObject([{ upTo: '0x20' }])
})
