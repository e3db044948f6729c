// Which of the copies that a restore has set aside its rollback takes.
import { expect, test } from 'vitest'
import { type CopyFacts, chooseAmongCopies } from '../../../../src/operations/restore/zookeeper/choose-kept-copy.ts'

const at = (epoch: number, count: number) => (BigInt(epoch) << 32n) + BigInt(count)
const hourMs = 3_600_000

function copy(node: string, facts: Partial<CopyFacts> = {}): CopyFacts {
  const { zxid = at(3, 50), seenZxids = [] } = facts
  const defaults = { epoch: zxid >> 32n, sha256: node, lastTimeMs: 100 * hourMs, epochJumps: [] }
  return { node, zxid, ...defaults, ...facts, seenZxids: [...seenZxids, zxid] }
}

const whole = { sha256: 'whole', seenZxids: [at(1, 9), at(2, 200)] }
const withoutEpoch2 = { sha256: 'less', epochJumps: [{ from: at(1, 9), to: at(3, 1), beginsFile: true }] }

function choose(copies: readonly CopyFacts[], knownIncomplete: readonly string[] = []) {
  const voters = copies.map(({ node }) => node).filter(node => node !== 'observer')
  const choice = chooseAmongCopies(copies, { voters, knownIncomplete })
  return { node: choice?.copy.node, isIncomplete: choice?.isIncomplete, notes: choice?.notes }
}

test('an election prefers a voter, then the epoch, then the zxid; of equals, the majority counts', () => {
  let copies = [
    copy('observer', { zxid: at(9, 9) }),
    copy('old', { zxid: at(1, 8) }),
    copy('odd', { zxid: at(2, 5) }),
    copy('behind', { zxid: at(2, 4) }),
    copy('a', { zxid: at(2, 5), sha256: 'x' }),
    copy('b', { zxid: at(2, 5), sha256: 'x' }),
  ]

  for (const [gone, next] of [
    ['', 'a'],
    ['a b', 'odd'],
    ['odd', 'behind'],
    ['behind', 'old'],
    ['old', 'observer'],
  ] as const) {
    copies = copies.filter(({ node }) => !gone.split(' ').includes(node))
    expect(choose(copies).node).toBe(next)
  }
})

test.for(['c', 'observer'])('a complete copy on %s wins over the majority', node => {
  expect(choose([copy('a', withoutEpoch2), copy('b', withoutEpoch2), copy(node, whole)])).toMatchObject({
    node,
    isIncomplete: false,
  })
})

test('it wins if only the end of an epoch is missing, or only the servers have shown that', () => {
  const shorter = { sha256: 'less', epochJumps: [{ from: at(2, 199), to: at(3, 1), beginsFile: true }] }
  const silent = { sha256: 'less' }

  expect(choose([copy('a', shorter), copy('b', shorter), copy('c', whole)]).node).toBe('c')
  expect(choose([copy('a', silent), copy('b', silent), copy('c', whole)], ['a', 'b']).node).toBe('c')
})

test('it wins if it has stopped a moment earlier, and the plan says what that loses', () => {
  const earlier = copy('c', { ...whole, zxid: at(3, 1000), lastTimeMs: 100 * hourMs - 2000 })

  expect(choose([copy('a', { ...withoutEpoch2, zxid: at(3, 5000) }), earlier])).toMatchObject({
    node: 'c',
    notes: [{ topic: 'loss', text: expect.stringMatching(/last 4,?000 transactions/) }],
  })
})

test('one that has been down for long, and lacks more, does not', () => {
  const stale = copy('c', { ...whole, lastTimeMs: hourMs })

  expect(choose([copy('a', { ...withoutEpoch2, zxid: at(3, 5000) }), stale])).toMatchObject({
    node: 'a',
    isIncomplete: true,
  })
})

test('the last proposals of a dead leader show no loss in the others', () => {
  const next = { sha256: 'next', epochJumps: [{ from: at(2, 200), to: at(3, 1), beginsFile: true }] }

  expect(choose([copy('dead', { zxid: at(2, 203) }), copy('a', next), copy('b', next)])).toMatchObject({
    node: 'a',
    isIncomplete: false,
  })
})

test('different trees at one zxid, of which none is proven, are a warning', () => {
  expect(choose([copy('a'), copy('b')]).notes).toMatchObject([{ topic: 'loss' }])
})
