// A standby forwards even /ping to its leader, and must not get the blame for that one.
import { expect, test } from 'vitest'
import { NodeTimeoutError } from '../../../../src/clients/ssh/errors.ts'
import type { HttpRequest } from '../../../../src/clients/ssh/host.ts'
import { pingMarathonOnNode } from '../../../../src/cluster/discovery/marathon/marathon.ts'
import { explainNoAnswer } from '../../../../src/cluster/gates/service-answers.ts'
import { fakeContext } from '../../../utils/fake-world.ts'
import { verdictOf } from './verdict.ts'

function cluster() {
  const fake = fakeContext()
  fake.marathon.leader = fake.node('m1').address
  return { fake, askGate: () => verdictOf(fake, { type: 'marathon-connected', masters: fake.masters }) }
}

test.each(['closed', '503'] as const)('a leader that is %s is blamed alone', async fault => {
  const { fake, askGate } = cluster()
  fake.node('m1').faults.marathon = fault

  const { passed, observed } = await askGate()

  expect([passed, observed.match(/m\d/g)?.every(name => name === 'm1')], observed).toEqual([false, true])
})

test('a standby answers while its leader hangs', async () => {
  const { fake } = cluster()
  fake.node('m1').faults.marathon = 'slow'

  expect(await Promise.all([pingMarathonOnNode(fake.ctx, 'm2'), explainNoAnswer(fake.ctx, 'm3', 'marathon')])).toEqual([
    true,
    undefined,
  ])
})

test('without a leader, that is the problem', async () => {
  const { fake, askGate } = cluster()
  fake.marathon.leader = undefined

  expect(await pingMarathonOnNode(fake.ctx, 'm2')).toBe(true)
  expect(await askGate()).toMatchObject({ passed: false, observed: expect.stringMatching(/^no Marathon /) })
})

test.each([
  ['Could not determine the current leader', true],
  ['Too many concurrent requests', false],
])('an instance that says 503 %j is a standby: %s', async (message, isStandby) => {
  const { fake } = cluster()
  fake.node('m2').host.http = async () => ({ status: 503, headers: {}, body: Buffer.from(message) })

  expect(await pingMarathonOnNode(fake.ctx, 'm2').catch(() => false)).toBe(isStandby)
})

test('a standby that hangs itself is blamed', async () => {
  const { fake, askGate } = cluster()
  fake.node('m2').host.http = () => Promise.reject(new NodeTimeoutError('m2', { what: 'm2 did not answer' }))

  expect(await askGate()).toMatchObject({ passed: false, observed: expect.stringContaining('m2 did not answer') })
})

test('a healthy standby gets no request that it would log as an error', async () => {
  const { fake } = cluster()
  const { host } = fake.node('m2')
  const { http } = host
  const requests: HttpRequest[] = []
  host.http = request => {
    requests.push(request)
    return http(request)
  }

  await pingMarathonOnNode(fake.ctx, 'm2')

  expect(requests.map(({ headers }) => headers)).toEqual([undefined])
})
