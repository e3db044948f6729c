// The whole production checklist, asked of a fake cluster as `dcosctl check --all` asks it.
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { runHealthChecks, selectHealthChecks } from '../../../src/health/checklist/select-checks.ts'
import { getHealthChecksForClusterKind } from '../../../src/health/checks/index.ts'
import { createBackupWriter } from '../../../src/store/backup-writer.ts'
import { bytesToStream } from '../../../src/store/bytes.ts'
import { createDirectoryStore } from '../../../src/store/directory.ts'
import { type FakeContext, fakeContext } from '../../utils/fake-world.ts'
import { scratch } from '../../utils/scratch.ts'
import { ownKey } from '../../utils/signing.ts'
import { contentOf } from '../store/content-of.ts'
import { circumstances } from '../store/sample-backup.ts'

/** Without earlier numbers, trends are not asked. */
const checklist = getHealthChecksForClusterKind('dcos').filter(({ overTime, onRequest }) => !overTime && !onRequest)

const findings = async ({ ctx }: FakeContext) =>
  (await runHealthChecks(ctx, checklist)).flatMap(({ id, healthy, severity, observed }) =>
    healthy ? [] : [`${severity} ${id}: ${observed}`],
  )

test('a healthy cluster has only findings that are true of it', async () => {
  expect(await findings(fakeContext({ store: createDirectoryStore(scratch()) }))).toMatchInlineSnapshot(`
    [
      "warning number-of-masters: 3 masters",
      "note znode-size: can't tell: there is no backup that says it",
      "warning backup-fresh: no backup",
      "note backup-complete: there is no backup",
      "note replicated-logs-whole: there is no backup",
      "note backup-encrypted: there is no backup",
      "note backup-shrunk: there is no backup",
      "note znodes-lost: there is no backup",
      "note apps-lost: there is no backup",
      "note jobs-lost: there is no backup",
      "warning certificate: m1, m2, m3: nothing listens on port 443",
    ]
  `)
})

test('a damaged backup is an error, although an older one is good, until there is a newer one', async () => {
  const root = scratch()
  const store = createDirectoryStore(root)
  const fake = fakeContext({ store })
  const { cluster } = fake.ctx.file
  const take = async (backup: string) => {
    const writer = createBackupWriter({ store, cluster, backup, encryption: 'none', readBack: true, signedBy: ownKey })
    await writer.object('mesos/state.json', bytesToStream(Buffer.from('{}')), () => contentOf('mesos-state'))
    await writer.commit(circumstances)
  }
  const ask = async () => (await runHealthChecks(fake.ctx, selectHealthChecks('backup-intact', false)))[0]
  await take('2026-11-18T020000Z-1111')
  await take('2026-11-19T020000Z-2222')

  await writeFile(join(root, cluster.name, '2026-11-19T020000Z-2222', 'manifest.json'), '{"format": ')
  expect(await ask()).toMatchObject({
    severity: 'error',
    healthy: false,
    observed: expect.stringMatching(/^damaged: 2026-11-19T020000Z-2222 \(its manifest is damaged/),
  })

  await take('2026-11-20T020000Z-3333')
  expect(await ask()).toMatchObject({ healthy: true })
})

test('of thousands of agents only a few are logged in to', async () => {
  const fake = fakeContext({ agents: 2000 })
  const asked = new Set<string>()
  const hosts = {
    ...fake.ctx.hosts,
    host: (name: string) => {
      asked.add(name)
      return fake.ctx.hosts.host(name)
    },
  }

  const [verdict] = await runHealthChecks({ ...fake.ctx, hosts }, selectHealthChecks('one-version', false))

  expect(verdict).toMatchObject({ healthy: true, observed: '2.1.1 on 53 of 53 nodes; 1950 more agents not checked' })
  expect(asked.size).toBe(53)
})

test('a master that is down is a finding of few checks, not of all', async () => {
  const before = await findings(fakeContext({ store: createDirectoryStore(scratch()) }))
  const fake = fakeContext({ store: createDirectoryStore(scratch()) })
  fake.node('m3').reachable = false

  expect((await findings(fake)).filter(finding => !before.includes(finding))).toMatchInlineSnapshot(`
    [
      "error zookeeper-quorum: m3 can't be checked (m3 can't be reached: no route to host)",
      "error one-mesos-leader: m3 can't be reached: no route to host",
      "error registrar-recovered: m3 can't be checked: m3 can't be reached: no route to host",
      "warning marathon-connected: m3 can't be reached: no route to host",
      "error one-version: m3 can't be checked: m3 can't be reached: no route to host",
      "error hosts-answer: m3: can't be reached: no route to host",
      "warning certificate: m1, m2: nothing listens on port 443",
    ]
  `)
})

test('no check that asks agents is healthy while an active one does not answer', async () => {
  const fake = fakeContext({ store: createDirectoryStore(scratch()) })
  fake.node('a2').reachable = false

  const results = await runHealthChecks(fake.ctx, checklist)

  expect(results.filter(({ healthy, observed }) => healthy && observed.includes('no answer from'))).toEqual([])
  expect(results.flatMap(({ id, unknown, severity }) => (unknown ? `${severity} ${id}` : []))).toMatchInlineSnapshot(`
    [
      "error one-version",
      "warning masters-can-lead",
      "error hosts-answer",
      "warning steps-run",
      "warning clock-in-sync",
      "warning disk-space",
      "warning out-of-memory",
      "warning kernel-healthy",
      "warning package-swap",
      "warning requirements",
      "warning ipv6",
      "note distribution",
      "warning no-automatic-updates",
      "warning no-unwanted-services",
      "warning docker-answers",
      "note one-docker",
      "warning survives-reboot",
      "warning agent-headroom",
    ]
  `)
})

test('a check of hosts is unknown while no master names the agents', async () => {
  const fake = fakeContext()
  for (const master of fake.masters) fake.node(master).mesos = 'standby'

  const results = await runHealthChecks(fake.ctx, selectHealthChecks('hosts-answer', false))

  expect(results).toMatchObject([{ healthy: false, unknown: true, observed: 'no master names the agents' }])
})
