// When ZooKeeper on one master may be rebuilt; a refusal says what to do instead.
import { describe, expect, test } from 'vitest'
import { planRestore, type RestoreFlags } from '../../../../src/operations/restore/plan-restore.ts'
import { findRebuildSources } from '../../../../src/operations/restore/zookeeper/plan-rebuild.ts'
import type { ZookeeperMemberStatus } from '../../../../src/plan/facts/zookeeper-members.ts'
import { type FakeContext, fakeContext } from '../../../utils/fake-world.ts'
import { noteTexts } from '../../../utils/plan-notes.ts'

const whole = expect.stringContaining('dcosctl restore latest --only zookeeper')

const rebuild = (fake: FakeContext, node: string, flags: Partial<RestoreFlags> = {}, backup?: string) =>
  planRestore(fake.ctx, backup, { only: 'zookeeper', how: 'merge', node, ...flags })

const othersOf = async (planned: ReturnType<typeof rebuild>) =>
  (await planned).stages[0]?.parts.flatMap(part =>
    part.kind === 'gate' && part.check.type === 'others-can-fill' ? part.check.others : [],
  )

describe('it is planned', () => {
  test.each(['closed', 'not-serving', 'follower'] as const)('for a server that is %s', async zookeeper => {
    const fake = fakeContext()
    fake.node('m2').zookeeper = zookeeper

    expect(await othersOf(rebuild(fake, 'm2'))).toEqual(['m1', 'm3'])
  })

  test('for the leader, and the plan says that the others elect another one', async () => {
    const notes = noteTexts(await rebuild(fakeContext(), 'm1'))

    expect(notes.join('\n')).toContain('m1 leads now, so they elect a new leader first')
  })

  test('without a backup; one that was named is said to be unused, and no store is opened for it', async () => {
    const fake = fakeContext()

    expect(noteTexts(await rebuild(fake, 'm2')).join('\n')).toContain('No backup is needed')
    expect(noteTexts(await rebuild(fake, 'm2', {}, 'latest'))[0]).toContain('(latest) is not used')
  })

  test('in a cluster whose other masters were upgraded already', async () => {
    const fake = fakeContext()
    fake.node('m1').version = '2.2.1'

    expect(await othersOf(rebuild(fake, 'm2'))).toEqual(['m1', 'm3'])
  })
})

describe('it is refused before the start', () => {
  test('where two of three are down: only a backup can help then', async () => {
    const fake = fakeContext()
    Object.assign(fake.node('m1'), { zookeeper: 'closed' })
    Object.assign(fake.node('m2'), { zookeeper: 'closed' })
    Object.assign(fake.node('m3'), { zookeeper: 'not-serving' })

    await expect(rebuild(fake, 'm2')).rejects.toMatchObject({
      code: 'REFUSED',
      message: expect.stringMatching(/no quorum: m1 is not in the quorum .*; m3 is not in the quorum/),
      next: [expect.stringContaining('start ZooKeeper on another master first'), whole],
    })
  })

  test('where it is the only master', async () => {
    await expect(rebuild(fakeContext({ masters: 1 }), 'm1')).rejects.toMatchObject({ code: 'REFUSED', next: [whole] })
  })

  test('where another one is broken, which was probably meant', async () => {
    const fake = fakeContext()
    fake.node('m3').zookeeper = 'closed'

    await expect(rebuild(fake, 'm2')).rejects.toMatchObject({
      message: expect.stringContaining('ZooKeeper on m2 is needed now: m3 is not in the quorum'),
      next: ['did you mean this?  dcosctl restore --only zookeeper --node m3'],
    })
  })

  test('where a follower lacks what the leader has: it will catch up, and no backup is needed', () => {
    const members: readonly ZookeeperMemberStatus[] = [
      { name: 'm1', state: 'leads' },
      { name: 'm2', state: 'out' },
      { name: 'm3', state: 'behind' },
    ]

    expect(() => findRebuildSources(fakeContext().ctx, 'm2', members, false)).toThrow(
      expect.objectContaining({
        message: "ZooKeeper on m2 can't be rebuilt yet: m3 has not caught up with the leader.",
        next: ['wait until it has, then try again'],
      }),
    )
  })

  test('where its disk is full, and what may be deleted is named', async () => {
    const fake = fakeContext()
    Object.assign(fake.node('m2'), { zookeeper: 'closed', freeKib: 12 })

    await expect(rebuild(fake, 'm2')).rejects.toMatchObject({
      message: expect.stringContaining('m2: only 12 KiB free'),
      next: [expect.stringContaining('transactions/version-2')],
    })
  })

  test('for a master that is none', async () => {
    await expect(rebuild(fakeContext(), 'm4')).rejects.toMatchObject({ next: ['one of these:  m1, m2, m3'] })
  })

  test('with an option that needs a backup', async () => {
    await expect(rebuild(fakeContext(), 'm2', { at: '0x5' })).rejects.toMatchObject({ code: 'USAGE' })
  })
})

test('with two of five down, a person may accept the second, and the three healthy ones fill the first', async () => {
  const fake = fakeContext({ masters: 5 })
  for (const name of ['m2', 'm4']) fake.node(name).zookeeper = 'closed'

  await expect(rebuild(fake, 'm2')).rejects.toMatchObject({
    next: expect.arrayContaining([expect.stringContaining('--accept unhealthy-master')]),
  })
  const accepted = { accept: ['unhealthy-master'], reason: 'm4 has a dead disk' }
  expect(await othersOf(rebuild(fake, 'm2', accepted))).toEqual(['m1', 'm3', 'm5'])
})

test('any other restore wants a backup', async () => {
  await expect(planRestore(fakeContext().ctx, undefined, { only: 'zookeeper', how: 'merge' })).rejects.toMatchObject({
    code: 'USAGE',
    next: expect.arrayContaining([expect.stringContaining('dcosctl restore latest --only zookeeper --plan')]),
  })
})
