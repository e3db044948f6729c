import { expect, test } from 'vitest'
import { fakeContext } from '../../../utils/fake-world.ts'
import { verdictOf } from './verdict.ts'

test('a node whose version has changed since the plan needs a new plan', async () => {
  const fake = fakeContext()
  fake.node('m3').version = '2.2.1'

  expect(await verdictOf(fake, { type: 'node-is-well', node: 'm3', role: 'master', version: '2.1.1' })).toMatchObject({
    observed: 'it runs 2.2.1',
    suggestion: expect.stringContaining('dcosctl run abandon'),
  })
})
