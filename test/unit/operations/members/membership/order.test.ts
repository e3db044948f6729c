// No plan for a change of members passes through two quorums, or through one that lacks a write.

import { expect, test } from 'vitest'
import { buildMembershipPlan } from '../../../../../runbooks/change-membership.ts'
import { DcosctlError } from '../../../../../src/base/errors.ts'
import { getGateTimeouts } from '../../../../../src/cluster/config/time-limits.ts'
import { findDuplicatePartIds } from '../../../../../src/engine/plan-parts.ts'
import {
  assertSafeInOneRound,
  getListAfter,
  type MembershipChange,
  orderMembershipChanges,
} from '../../../../../src/operations/members/membership/safe-order.ts'
import { causesOutage } from '../../../../../src/plan/facts/membership-moves.ts'
import { isQuorum, listNames } from '../../../../../src/plan/facts/server-list.ts'
import { type ListedServer, listVoters } from '../../../../../src/plan/server-lines.ts'
import fc from '../../../../utils/fast-check.ts'
import { fakeEnsemble } from '../../../cluster/ensemble/fake-ensemble.ts'
import { type ModelStart, playPlan, server } from './quorum-model.ts'

const { file } = fakeEnsemble().ctx
const plain = (size: number, more: Partial<ModelStart> = {}): ModelStart => ({
  ...{ list: Array.from({ length: size }, (_, index) => server(index + 1)), dead: [], emptied: undefined, is34: false },
  ...more,
})
const add = (id: number, role = {}) => ({ kind: 'add', server: server(id, role) }) as const
const remove = (node: string) => ({ kind: 'remove', node }) as const
const listAlive = ({ list, dead, emptied }: ModelStart) =>
  listNames(list).filter(name => ![...dead, emptied].includes(name))

function order(start: ModelStart, changes: readonly MembershipChange[], canReconfig = false) {
  const listsByNode = new Map(listAlive(start).map(name => [name, [start.list]]))
  return orderMembershipChanges({ list: start.list, listsByNode, canReconfig, countsUnlisted: start.is34 }, changes)
}

const plan = (...args: Parameters<typeof order>) =>
  buildMembershipPlan(order(...args), {
    ...{ cluster: file.cluster, timeouts: getGateTimeouts(file), accepted: [], noUnitNodes: [], title: '', notes: [] },
    ...{
      backupSteps: [],
      hooks: undefined,
      donorNode: 'zk1',
      newMachines: [],
      editsByNode: new Map(),
      deadChecks: args[0].dead.map(node => ({ type: 'server-is-dead', node, from: 'zk1', hosts: [node], port: 3888 })),
      standaloneNode: undefined,
    },
  })

test('a machine gets the id of a dead one only while that is still dead', () => {
  const { stages } = plan(plain(3, { dead: ['zk3'] }), [{ kind: 'refill', server: server(3), unusedServerId: 4 }])

  expect(JSON.stringify(stages.find(({ title }) => title === 'Give zk3 its vote'))).toMatch(
    /server-is-dead.*set-server-list/,
  )
})

const rarely = fc.constantFrom(false, false, false, true)
const role = fc.record({
  isObserver: rarely,
  group: fc.integer({ min: 1, max: 3 }),
  weight: fc.constantFrom(0, 1, 1, 1, 2, 3),
})
const scenarios = fc.record({
  members: fc.array(fc.record({ role, isDead: rarely, leaves: rarely }), { minLength: 1, maxLength: 6 }),
  joiners: fc.array(role, { maxLength: 2 }),
  quorums: fc.constantFrom('plain', 'plain', 'weights', 'groups'),
  way: fc.constantFrom('3.4', 'restarts', 'reconfig'),
  refills: rarely,
  ranks: fc.array(fc.nat(), { minLength: 8, maxLength: 8 }),
})

test('in every state of every plan, any two quorums overlap, and each has every committed write', async () => {
  const played = new Set<string>()
  const property = fc.property(scenarios, ({ members, joiners, quorums, way, refills, ranks }) => {
    const limit = (given: Partial<ListedServer>) => ({
      ...given,
      ...(quorums !== 'groups' && { group: 0 }),
      ...(quorums === 'plain' && { weight: 1 }),
    })
    const list = members.map((member, index) => server(index + 1, limit(member.role)))
    const down = list.filter((_, index) => members[index]?.isDead)
    const emptied = refills ? down[0] : undefined
    const start = {
      list,
      dead: listNames(down.filter(one => one !== emptied)),
      emptied: emptied?.name,
      is34: way === '3.4',
    }
    const leavers = listAlive(start).filter(name => members[Number(name.slice(2)) - 1]?.leaves)
    const changes = emptied
      ? [{ kind: 'refill', server: emptied, unusedServerId: 9 } as const]
      : [
          ...start.dead.map(remove),
          ...joiners.map((given, index) => add(7 + index, limit(given))),
          ...leavers.map(remove),
        ]
    fc.pre(
      changes.length > 0 &&
        isQuorum(list, listAlive(start)) &&
        (list.length === 1 ? quorums === 'plain' : listVoters(list).length > 1),
    )
    let planned: ReturnType<typeof plan>
    try {
      planned = plan(start, changes, way === 'reconfig')
    } catch (error) {
      // Without groups and weights, there is always a safe order.
      fc.pre(!(error instanceof DcosctlError) || (quorums === 'plain' && error.message.includes('split')))
      throw error
    }

    const lists = playPlan(planned, start, lanes =>
      lanes.toSorted((a, b) => (ranks[lanes.indexOf(a)] ?? 0) - (ranks[lanes.indexOf(b)] ?? 0)),
    )

    const wanted = (changes as readonly MembershipChange[]).reduce(getListAfter, list)
    for (const name of start.dead) lists.delete(name)
    expect(lists).toEqual(new Map(wanted.flatMap(({ name }) => (start.dead.includes(name) ? [] : [[name, wanted]]))))
    expect(findDuplicatePartIds(planned)).toEqual([])
    for (const { kind } of changes) played.add(`${quorums} ${way} ${kind}`)
  })

  await fc.assert(property, { numRuns: 600 })

  expect(played.size).toBe(27)
}, 120_000)

test('an edit by hand that passes is safe in whichever order the servers restart', async () => {
  const edits = fc.array(fc.record({ before: role, after: role, isEdited: rarely, leaves: rarely, rank: fc.nat() }), {
    minLength: 3,
    maxLength: 6,
  })
  const verdicts = new Set<string>()
  const property = fc.property(edits, fc.boolean(), (members, hasGroups) => {
    const toServer = (index: number, given: Pick<ListedServer, 'isObserver' | 'group' | 'weight'>) =>
      server(index + 1, hasGroups ? given : { isObserver: given.isObserver })
    const list = members.map(({ before }, index) => toServer(index, before))
    const edited = members.flatMap(({ before, after, isEdited, leaves }, index) =>
      leaves ? [] : toServer(index, isEdited ? after : before),
    )
    fc.pre([list, edited].every(one => listVoters(one).length > 1 && isQuorum(one, listNames(one))))
    const start = plain(0, { list })
    let planned: ReturnType<typeof plan>
    try {
      assertSafeInOneRound(list, edited)
      planned = plan(start, [{ kind: 'apply', list: edited }])
    } catch (error) {
      if (!(error instanceof DcosctlError)) throw error
      return void verdicts.add('refused')
    }

    const rankOf = ({ node }: { readonly node: string }) =>
      members[Number(node.slice(2)) - 1]?.rank ?? expect.unreachable()
    const lists = playPlan(planned, start, lanes => lanes.toSorted((a, b) => rankOf(a) - rankOf(b)))

    expect(lists).toEqual(new Map(edited.map(({ name }) => [name, edited])))
    verdicts.add('applied')
  })

  await fc.assert(property, { numRuns: 300 })

  expect(verdicts.size).toBe(2)
}, 120_000)

test('the model sees that 3.4 can lose a write in the order that later versions take', () => {
  for (const [size, change] of [
    [3, add(4)],
    [4, remove('zk4')],
  ] as const)
    expect(() => playPlan(plan(plain(size), [change]), plain(size, { is34: true }), lanes => lanes)).toThrow(
      'without any of',
    )
})

test.each([
  ['1 to 3', plain(1), [add(2), add(3)], true],
  ['3 to 5', plain(3), [add(4), add(5)], false],
  ['5 to 3', plain(5), [remove('zk1'), remove('zk5')], false],
  ['3 to 2', plain(3), [remove('zk1')], true],
  ['a live one of 3 replaced', plain(3), [add(4), remove('zk1')], false],
  ['a dead one of 3 replaced', plain(3, { dead: ['zk1'] }), [remove('zk1'), add(4)], true],
  ['a dead one of 5 replaced', plain(5, { dead: ['zk1'] }), [remove('zk1'), add(6)], false],
])('%s: whether restarts are an outage', (_, start, changes, isOutage) => {
  for (const is34 of [false, true]) expect(order({ ...start, is34 }, changes).some(causesOutage)).toBe(isOutage)
  expect(order(start, changes, true).some(causesOutage)).toBe(start.list.length === 1)
})

test('a heavy voter leaves only by reconfig', () => {
  const start = plain(0, { list: [server(1, { weight: 3 }), server(2), server(3), server(4)] })
  expect(() => order(start, [remove('zk1')])).toThrow('two quorums')
  expect(order(start, [remove('zk1')], true).map(({ kind }) => kind)).toEqual(['reconfig', 'retire'])
})

test('restarts need every member that stays', () => {
  expect(() => order(plain(5, { dead: ['zk2'] }), [add(6)])).toThrow('does not serve on zk2')
})
