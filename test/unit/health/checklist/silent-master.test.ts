// A check that has not reached a master does not read as healthy.
// @module-tag slow
import { expect, test, vi } from 'vitest'
import { loadConfig } from '../../../../src/cli/load-config.ts'
import { withClusterFromFile } from '../../../../src/cli/open-cluster.ts'
import { runCheckCommand } from '../../../../src/health/checklist/run-checklist.ts'
import { createDirectoryStore } from '../../../../src/store/directory.ts'
import { fakeContext } from '../../../utils/fake-world.ts'
import { scratch } from '../../../utils/scratch.ts'

vi.mock(import('../../../../src/cli/load-config.ts'), { spy: true })
vi.mock(import('../../../../src/cli/open-cluster.ts'), { spy: true })

function checkWithoutMaster(flags: object) {
  const fake = fakeContext({ store: createDirectoryStore(scratch()) })
  fake.node('m3').reachable = false
  vi.mocked(loadConfig).mockResolvedValue(fake.ctx.file)
  vi.mocked(withClusterFromFile).mockImplementation((_, work) => work(fake.ctx))
  return runCheckCommand({ all: false, record: false, format: 'text', ...flags })
}

test.each(['masters-can-lead', 'etcd-runs', 'services-run', 'zookeeper-same-data'])(
  '%s fails as unknown if it is named',
  async name => {
    const { json, error } = await checkWithoutMaster({ name })

    expect(error?.exitCode).toBe(3)
    expect(json.checks).toMatchObject([{ healthy: false, unknown: true, saw: 'no answer from m3' }])
  },
)

test('no check in the JSON is healthy without its answer', async () => {
  const { json } = await checkWithoutMaster({ isJson: true })

  const partial = json.checks.filter(({ saw }) => saw.includes('no answer from m3'))
  expect(partial).not.toEqual([])
  expect(partial.filter(({ healthy }) => healthy)).toEqual([])
})
