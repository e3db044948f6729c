// The leader is found with few requests, and also when it has changed.
import { expect, test } from 'vitest'
import { findLeader } from '../../../../src/cluster/discovery/find-leader.ts'
import { fakeContext } from '../../../utils/fake-world.ts'

function cluster() {
  const { ctx } = fakeContext()
  return async (leader: string, ofM2?: () => Promise<string>) => {
    const asked: string[] = []
    const queryNode = (node: string) => {
      asked.push(node)
      return (node === 'm2' && ofM2?.()) || Promise.resolve(node)
    }
    return {
      found: await findLeader(ctx, { queryNode, isLeader: node => node === leader, label: 'Marathon', suggestion: '' }),
      asked,
    }
  }
}

test('while the leader stays, only it is asked', async () => {
  const find = cluster()

  expect(await find('m2')).toEqual({ found: 'm2', asked: ['m1', 'm2', 'm3'] })
  expect(await find('m2')).toEqual({ found: 'm2', asked: ['m2'] })
})

test.each([
  ['no longer leads', undefined],
  ['fails', () => Promise.reject(new Error('down'))],
  ['is silent', () => new Promise<string>(() => {})],
])('if the last leader %s, the others are asked', async (_, ofM2) => {
  const find = cluster()
  await find('m2')

  expect(await find('m3', ofM2)).toEqual({ found: 'm3', asked: ['m2', 'm1', 'm3'] })
})
