// `apps lint --live` on a simulated cluster of three agents.
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { lintAgainstCluster } from '../../../../src/operations/apps/lint/command.ts'
import { fakeMarathon, withServices } from '../../../utils/fake-apps.ts'
import { fakeContext } from '../../../utils/fake-world.ts'
import { scratch } from '../../../utils/scratch.ts'

const app = {
  id: '/shop/web',
  cmd: './serve',
  mem: 256,
  instances: 2,
  constraints: [['os', 'LIKE', 'windows']],
  healthChecks: [{ protocol: 'MESOS_HTTP', path: '/health', portIndex: 0 }],
}

const clusterWith = (...apps: Parameters<typeof fakeMarathon>[0] & object) =>
  withServices(fakeContext().ctx, { 8080: fakeMarathon(apps) })

async function fileOf(definition: object): Promise<string> {
  const file = join(scratch(), 'app.json')
  await writeFile(file, JSON.stringify(definition))
  return file
}

test('files are checked with the agents of the cluster, and running apps are not', async () => {
  const file = await fileOf(app)

  const { findings, workloads } = await lintAgainstCluster(clusterWith({ ...app, id: '/other' }), [file])

  expect(workloads).toBe(1)
  expect(findings).toMatchObject([{ rule: 'no-agent-fits', app: '/shop/web', file, path: 'constraints[0]' }])
})

test('a file with exceptions counts for running apps if it is named', async () => {
  const exceptions = join(scratch(), 'allowed.yaml')
  await writeFile(exceptions, 'exceptions: [{ rule: no-agent-fits, app: /other, reason: they come on Monday }]')
  const cluster = clusterWith({ ...app, id: '/other' }, app)

  const { findings } = await lintAgainstCluster(cluster, [], { exceptions })

  expect(findings.map(({ app: id }) => id)).toEqual(['/shop/web'])
})

test('without files, the running apps are checked', async () => {
  const { findings } = await lintAgainstCluster(clusterWith({ ...app, id: '/other' }), [])

  expect(findings).toMatchObject([{ rule: 'no-agent-fits', app: '/other', file: 'live' }])
})

test.each([
  [['@zone', 'LIKE', 'eu-a'], []],
  [['@zone', 'LIKE', 'eu-b'], ['None of 3 agents satisfies @zone LIKE eu-b.']],
  [['@zone', 'UNIQUE'], [expect.stringContaining('2 instances need 2 different values of @zone')]],
])("the constraint %j is compared with the agents' fault domains", async (constraint, messages) => {
  const fake = fakeContext()
  const domain = { fault_domain: { region: { name: 'eu' }, zone: { name: 'eu-a' } } }
  for (const agent of fake.agents) agent.placement = { domain }
  const cluster = withServices(fake.ctx, { 8080: fakeMarathon([{ ...app, constraints: [constraint] }]) })

  const { findings } = await lintAgainstCluster(cluster, [])

  expect(findings.filter(({ rule }) => rule === 'no-agent-fits').map(({ message }) => message)).toEqual(messages)
})
