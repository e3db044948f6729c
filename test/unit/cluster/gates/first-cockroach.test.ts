// @module-tag slow
// Open DC/OS gets CockroachDB with 1.13, and its copies can't be complete before the last master has it.
import { expect, test } from 'vitest'
import { type FakeContext, fakeContext } from '../../../utils/fake-world.ts'
import { verdictOf } from './verdict.ts'

const version = '1.13.9'

/** CockroachDB adds no second or fourth copy until it can add one more, so every second member begins empty. */
function upgradeMasters(count: number, { masters = 3, from = '1.12.5' } = {}): FakeContext {
  const fake = fakeContext({ masters })
  for (const [index, name] of fake.masters.entries()) {
    const isEmpty = index === count - 1 && count % 2 === 0
    const iam = isEmpty ? 'no-copies' : index === 0 && count < masters ? 24 : 0
    Object.assign(fake.node(name), index < count ? { version, hostSays: [`iam=${iam}`] } : { version: from })
  }
  return fake
}

const isWell = async (fake: FakeContext, node: string) =>
  (await verdictOf(fake, { type: 'node-is-well', node, role: 'master', version })).passed
const haveDatabases = async (fake: FakeContext, masters = fake.masters) =>
  (await verdictOf(fake, { type: 'databases-healthy', masters })).passed

test.each([
  { masters: 3, from: '1.12.5' },
  { masters: 5, from: '1.11.12' },
])('the upgrade of $masters masters from $from passes after each of them', async options => {
  for (let count = 1; count <= options.masters; count++) {
    const fake = upgradeMasters(count, options)
    const allButNext = fake.masters.toSpliced(count, 1)

    expect(await isWell(fake, `m${count}`)).toBe(true)
    expect(await verdictOf(fake, { type: 'node-checks', masters: fake.masters })).toMatchObject({ passed: true })
    expect([await haveDatabases(fake), await haveDatabases(fake, allButNext)]).toEqual([true, true])
  }
})

test.each<[string, (fake: FakeContext) => unknown]>([
  ['has CockroachDB', fake => Object.assign(fake.node('m3'), { version, hostSays: ['iam=0'] })],
  ['has it in an older release, as in Enterprise', fake => Object.assign(fake.node('m3'), { hostSays: ['iam=0'] })],
  ['lacks it although its release has it', fake => Object.assign(fake.node('m3'), { version })],
  ['does not answer', fake => Object.assign(fake.node('m3'), { reachable: false })],
])('missing copies count if the last master %s', async (_, change) => {
  const fake = upgradeMasters(2)
  change(fake)

  expect(await isWell(fake, 'm1')).toBe(false)
  expect(await haveDatabases(fake, ['m1', 'm2'])).toBe(false)
})

test('the master with the only copies is not spared', async () => {
  expect(await haveDatabases(upgradeMasters(2), ['m2', 'm3'])).toBe(false)
})

test.each([
  ['cockroachdb_replication', 'CockroachDB has unavailable ranges'],
  ['cockroachdb_replication', 'dial tcp 127.0.0.1:8090: connect: connection refused'],
  ['components_master', 'component Bouncer has health status 1'],
])('meanwhile, %s still fails with "%s"', async (name, output) => {
  const fake = upgradeMasters(1)
  fake.node('m1').checks['node-poststart'] = JSON.stringify({ status: 2, checks: { [name]: { status: 2, output } } })

  expect(await isWell(fake, 'm1')).toBe(false)
})
