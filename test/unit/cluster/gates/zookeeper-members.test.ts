// What is asked of ZooKeeper's servers before one of them is rebuilt, and afterwards.
import { describe, expect, test } from 'vitest'
import { type FakeContext, fakeContext } from '../../../utils/fake-world.ts'
import { verdictOf } from './verdict.ts'

const members = { node: 'm2', others: ['m1', 'm3'] } as const

describe('others-can-fill', () => {
  const ask = (fake: FakeContext) => verdictOf(fake, { type: 'others-can-fill', ...members })

  test.each(['closed', 'not-serving', 'follower'] as const)('it does not matter that m2 is %s', async zookeeper => {
    const fake = fakeContext()
    fake.node('m2').zookeeper = zookeeper

    expect(await ask(fake)).toMatchObject({ passed: true })
  })

  test('a follower that lacks a write of its leader can not', async () => {
    const fake = fakeContext()
    fake.node('m3').zxid -= 1n

    expect(await ask(fake)).toMatchObject({ passed: false, observed: 'm3 has not caught up with the leader' })
  })

  test('a follower of a leader that was just elected has everything, though it names an older write', async () => {
    const fake = fakeContext()
    fake.node('m1').zxid = 0x300000000n

    expect(await ask(fake)).toMatchObject({ passed: true })
  })

  test('followers whose leader was stopped wait for another one', async () => {
    const fake = fakeContext()
    fake.leaders({ zookeeper: 'm2' })
    expect(await ask(fake)).toMatchObject({ passed: true })

    fake.node('m2').zookeeper = 'closed'
    expect(await ask(fake)).toMatchObject({ passed: false, observed: 'no server leads' })
  })
})

describe('member-is-filled', () => {
  const ask = (fake: FakeContext) => verdictOf(fake, { type: 'member-is-filled', ...members })

  test('it follows and is in sync', async () => {
    expect(await ask(fakeContext())).toMatchObject({ passed: true, observed: 'm2 follows m1 and is in sync' })
  })

  test.each([
    ['', /m2 has no id/],
    ['3', /m2 and m3 have the same id, 3/],
  ])('an id of "%s" is not its own', async (myid, observed) => {
    const fake = fakeContext()
    fake.node('m2').myid = myid

    expect(await ask(fake)).toMatchObject({ passed: false, observed: expect.stringMatching(observed) })
  })

  test('the leader must count it', async () => {
    const fake = fakeContext()
    fake.node('m1').syncedFollowers = 1

    expect(await ask(fake)).toMatchObject({ passed: false, observed: 'm1 has 1 synced followers, not 2' })
  })
})
