// `status` names a ZooKeeper member that has other data than the rest.
import { beforeEach, expect, test, vi } from 'vitest'
import { getClusterStatus } from '../../../src/health/status/dcos-status.ts'
import { getEnsembleStatus } from '../../../src/health/status/ensemble-status.ts'
import { getLockSummary } from '../../../src/health/status/parts.ts'
import { fakeContext } from '../../utils/fake-world.ts'
import { fakeEnsemble } from '../cluster/ensemble/fake-ensemble.ts'

// The fake servers open no session, in which the lock could be read.
vi.mock(import('../../../src/health/status/parts.ts'), async original => ({
  ...(await original()),
  getLockSummary: vi.fn(),
}))

beforeEach(() => void vi.mocked(getLockSummary).mockResolvedValue(undefined))

function clusterWithOddMember() {
  const fake = fakeContext()
  fake.node('m2').znodes -= 5
  return { fake, odd: 'm2', status: () => getClusterStatus(fake.ctx) }
}

function ensembleWithOddMember() {
  const fake = fakeEnsemble()
  fake.member(2).znodes -= 5
  return { odd: fake.ctx.file.masters[1]?.name, status: () => getEnsembleStatus(fake.ctx) }
}

const kinds = [
  ['DC/OS', clusterWithOddMember],
  ['an ensemble', ensembleWithOddMember],
] as const

test.each(kinds)('status of %s names the odd member and its cure', async (_, open) => {
  const { odd, status } = open()

  const { causes, next } = await status()

  expect(causes).toContainEqual(
    expect.objectContaining({
      id: 'members-disagree',
      nodes: [odd],
      message: expect.stringContaining('5 znodes fewer'),
    }),
  )
  expect(next.join('\n')).toContain(`dcosctl restore --only zookeeper --node ${odd}`)
})

test.each(kinds)('a restore of %s raises no alarm', async (_, open) => {
  const held = { message: 'A restore is under way.', run: { message: 'A restore is under way.', next: [] }, agents: [] }
  vi.mocked(getLockSummary).mockResolvedValue({ ...held, activeRunName: undefined })

  expect((await open().status()).causes.map(({ id }) => id)).not.toContain('members-disagree')
})

test('a member that is some writes behind raises no alarm', async () => {
  const { fake, status } = clusterWithOddMember()
  fake.node('m2').zxid -= 1n

  expect((await status()).causes.map(({ id }) => id)).not.toContain('members-disagree')
})
