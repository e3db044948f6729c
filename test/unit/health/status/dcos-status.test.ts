// The page of `dcosctl status`: what can't be had is said in its place, the rest is shown.
// @module-tag slow

import { join } from 'node:path'
import { expect, test, vi } from 'vitest'
import { suggest } from '../../../../src/base/text/suggestion.ts'
import { verifyNodeIdentity } from '../../../../src/cluster/context/dcos-kind.ts'
import { fullDiagnosis } from '../../../../src/health/causes/complete-diagnosis.ts'
import { runHealthChecks, selectHealthChecks } from '../../../../src/health/checklist/select-checks.ts'
import { toStatusJson } from '../../../../src/health/json.ts'
import type { ClusterStatus } from '../../../../src/health/status/cluster-status.ts'
import { startStatusQuery } from '../../../../src/health/status/collectors.ts'
import { getClusterStatus } from '../../../../src/health/status/dcos-status.ts'
import { formatStatusPage } from '../../../../src/health/status/page.ts'
import { gateChecks } from '../../../../src/runs/gates.ts'
import { createBackupWriter } from '../../../../src/store/backup-writer.ts'
import { bytesToStream } from '../../../../src/store/bytes.ts'
import { createDirectoryStore } from '../../../../src/store/directory.ts'
import { gateContextOf } from '../../../utils/contexts.ts'
import { type FakeContext, fakeContext } from '../../../utils/fake-world.ts'
import { scratch } from '../../../utils/scratch.ts'
import { ownKey } from '../../../utils/signing.ts'
import { contentOf } from '../../store/content-of.ts'
import { circumstances } from '../../store/sample-backup.ts'

const now = new Date('2026-11-20T05:00:00Z')

const newest = { backup: '2026-11-20T020000Z-7f3a', finished: '2026-11-20T02:00:00Z', host: 'control' }

const master: ClusterStatus['masters'][number] = {
  name: 'm1',
  address: '127.0.0.11',
  leads: ['zookeeper', 'marathon', 'mesos'],
  version: { value: '2.1.1' },
  zookeeper: { value: 'leader' },
  mesos: { value: 'leading' },
  marathon: { value: 'leading' },
}
const used = { cpus: 0.175, memory: 0.05, disk: 0 }
const passed: ClusterStatus = {
  cluster: { name: 'orchard', id: 'aa11bb22-0000-4000-8000-00000000cafe' },
  masters: [
    master,
    {
      ...master,
      name: 'm2',
      address: '127.0.0.12',
      leads: [],
      zookeeper: { value: 'follower' },
      mesos: { value: 'standby' },
      marathon: { value: 'standby' },
    },
  ],
  lostLogs: [],
  agents: { value: { active: 3, inactive: [], deactivated: [], unreachable: [], mesos: { '1.12.0': 3 }, used } },
  apps: { value: { all: 1, pods: 0, unhealthy: [], deploying: { deployments: 0, apps: [] } } },
  lock: { value: null },
  backup: { value: { newest: { ...newest, limits: [], isOutdated: false }, apps: null, passedOver: [] } },
  nightly: { value: { cron: '0 2 * * *', problems: [] } },
  causes: [],
  next: [],
}

test('a cluster that is well fits one page', () => {
  expect(formatStatusPage(passed, now)).toMatchInlineSnapshot(`
    "orchard (aa11bb22-0000-4000-8000-00000000cafe)

    master     address          DC/OS     ZooKeeper   Mesos                Marathon
    m1         127.0.0.11       2.1.1     leader      leader               leader
    m2         127.0.0.12       2.1.1     follower    standby              standby

    Quorum   ZooKeeper 2 of 2; Mesos 2 of 2
    Agents   3 active
             In use: 18% of the CPUs, 5% of the memory, 0% of the disks
    Apps     1, all healthy
    Run      none
    Backup   2026-11-20T020000Z-7f3a, 3 h old
    Nightly  scheduled on this host: 0 2 * * *"
  `)
})

test('who is not well is named', () => {
  const page = formatStatusPage(
    {
      ...passed,
      agents: {
        value: {
          active: 1,
          inactive: ['a2', 'a10'],
          deactivated: [],
          unreachable: [],
          mesos: { '1.11.0': 1, '1.12.0': 2 },
          used,
        },
      },
      apps: { value: { all: 2, pods: 1, unhealthy: ['/db'], deploying: { deployments: 1, apps: ['/web'] } } },
      lock: {
        value: 'upgrade 2026-11-20T020000Z-7f3a is paused, no process is working on it; started 02:00 by ann@control-1',
      },
      backup: { value: { newest: null, apps: null, passedOver: [] } },
    },
    now,
  )

  expect(page).toContain('1 active, not active: a2, a10')
  expect(page).toContain('2 and 1 pod, unhealthy: /db')
  expect(page).toContain('is paused, no process')
  expect(page).toMatch(/^Backup +none$/m)
})

test('a master that refuses the login may lead: nobody says that there is no quorum', () => {
  const [m1, m2] = passed.masters
  if (!m1 || !m2) throw new Error('there are two masters')
  const trouble = { trouble: 'm2 takes none of our keys' }
  const refused = { ...m2, version: trouble, zookeeper: trouble, mesos: trouble }
  const asked = { ...m1, mesos: { value: 'standby' } } as const

  const page = formatStatusPage({ ...passed, masters: [asked, { ...asked, name: 'm3' }, refused] }, now)

  expect(page).toMatch(/^Quorum .*; Mesos 2 of 3, 1 unknown$/m)
})

test('the cause and what to type stand first, and its symptom is marked below', () => {
  const next = ['restart it:  dcosctl node exec m1']
  const causes = [
    { id: 'frozen', nodes: ['m1'], message: 'ZooKeeper on m1 is frozen.', next, explains: ['zookeeper:m1' as const] },
  ]
  const masters = [{ ...master, zookeeper: { trouble: 'no answer' }, marathon: { trouble: 'it answers with 500' } }]

  const page = formatStatusPage({ ...passed, masters, causes, next }, now)

  expect(page.split('\n').slice(0, 3)).toEqual(['ZooKeeper on m1 is frozen.', 'Try this:', `  * ${next[0]}`])
  expect(page).toContain('  m1: no answer (cause: frozen)\n  m1: it answers with 500\n')
})

test('after clues, what to type stands before the paused run', () => {
  const cause = { nodes: [], next: [], explains: [] }
  const causes = [
    { ...cause, id: 'frozen', message: 'm1 is frozen.', recentErrors: ['m1: no space'] },
    { ...cause, id: 'run', message: 'The upgrade is paused.' },
  ]

  expect(formatStatusPage({ ...passed, causes, next: ['wait'] }, now)).toMatch(
    /^m1 is frozen.\nRecent errors in the logs:\n {2}m1: no space\nTry this:\n {2}\* wait\nThe upgrade is paused.\n/,
  )
})

test('nodes with the same cause share its sentence', () => {
  const causes = ['m1', 'm2'].map(node => ({
    id: 'frozen',
    nodes: [node],
    message: `${node} is frozen.`,
    next: [],
    explains: [],
  }))

  expect(formatStatusPage({ ...passed, causes }, now)).toMatch(/^m1 is frozen \(likewise m2\).\n\n/)
})

test('a majority without a leader is not called "no quorum"', () => {
  const masters = [{ value: 'standby' }, { value: 'standby' }, { trouble: 'refused', isDown: true }] as const

  expect(formatStatusPage({ ...passed, masters: masters.map(mesos => ({ ...master, mesos })) }, now)).toContain(
    'Mesos 2 of 3, NO LEADER',
  )
})

test('while a login hangs, the others are shown, and that master has not answered yet', async () => {
  const { ctx } = fakeContext({ file: { zookeeper: { sessionTimeout: '0.2s' } } })
  const login = Promise.withResolvers<void>()
  const host = async (name: string) =>
    (name === 'm2' ? login.promise : Promise.resolve()).then(() => ctx.hosts.host(name))
  const { fullStatus, soFar } = startStatusQuery({ ...ctx, hosts: { ...ctx.hosts, host } }, now)

  await expect
    .poll(async () => formatStatusPage(await soFar(), now))
    .toMatch(/^m2 has not answered yet\..*\nm3 +\S+ +2\.1\.1/s)
  login.resolve()

  expect(formatStatusPage(await fullStatus, now)).not.toContain('yet')
})

test('the newest good backup is shown with what it can no longer restore, and newer bad ones with why', () => {
  const passedOver = ['damaged', 'not signed', 'damaged'].map((why, n) => ({
    backup: `2026-11-2${n}T030000Z-0000`,
    why,
  }))
  const limits = ["ZooKeeper as a whole can't be restored now."]

  const page = formatStatusPage(
    {
      ...passed,
      backup: { value: { newest: { ...newest, limits, isOutdated: true }, apps: null, passedOver } },
      nightly: { value: null },
    },
    now,
  )

  expect(page.slice(page.indexOf('Backup'))).toMatchInlineSnapshot(`
    "Backup   2026-11-20T020000Z-7f3a, 3 h old
             ZooKeeper as a whole can't be restored now.
             Newer, but not usable: 2 damaged, 1 not signed
    Nightly  none scheduled on this host"
  `)
})

test('after an upgrade `status` asks for a new backup until there is one', async () => {
  const store = createDirectoryStore(scratch())
  const fake = fakeContext({ store, file: { zookeeper: { sessionTimeout: '0.2s' } } })
  const take = async (backup: string, version: string) => {
    const { cluster } = fake.ctx.file
    const writer = createBackupWriter({ store, cluster, backup, encryption: 'none', readBack: true, signedBy: ownKey })
    await writer.object('zookeeper/files.tar', bytesToStream(Buffer.from('x')), () => contentOf('zookeeper-files'))
    await writer.object('nodes/m1.tar', bytesToStream(Buffer.from('x')), () => contentOf('node-files', { version }))
    await writer.commit(circumstances)
  }
  await take('2026-11-19T020000Z-1111', '2.1.1')
  for (const name of fake.masters) fake.node(name).version = '2.2.1'

  fake.node('m1').version = '2.1.1'
  const between = formatStatusPage(await getClusterStatus(fake.ctx, now), now)
  fake.node('m1').version = '2.2.1'
  const before = formatStatusPage(await getClusterStatus(fake.ctx, now), now)
  await take('2026-11-20T020000Z-2222', '2.2.1')
  const after = formatStatusPage(await getClusterStatus(fake.ctx, now), now)

  expect(between).toContain('the masters run 2.1.1 and 2.2.1')
  expect(between).not.toContain('take a new backup')
  expect(before).toMatch(/take a new backup.*: {2}dcosctl backup$/m)
  expect(after).toContain('2026-11-20T020000Z-2222')
  expect(after).not.toContain('take a new backup')
})

test('each look lists the store once', async () => {
  const store = createDirectoryStore(scratch())
  const list = vi.spyOn(store, 'list')
  const { ctx } = fakeContext({
    store,
    file: { store: { directory: store.where }, zookeeper: { sessionTimeout: '0.2s' } },
  })

  expect(await getClusterStatus(ctx, now)).toMatchObject({ stores: { value: [{ name: 'main' }] } })
  await getClusterStatus(ctx, now)

  expect(list.mock.calls.filter(([prefix]) => prefix === 'orchard/')).toHaveLength(2)
})

test('with everything in trouble the reason is said once, and nobody is said to lead nothing', async () => {
  const store = createDirectoryStore(join(scratch(), 'not-mounted'))
  const fake = fakeContext({ store, file: { zookeeper: { sessionTimeout: '0.2s' } } })
  for (const name of [...fake.masters, 'a1', 'a2', 'a3']) fake.node(name).reachable = false

  const page = formatStatusPage(await getClusterStatus(fake.ctx), now)

  for (const name of fake.masters) {
    expect(page).toMatch(new RegExp(`^${name} +127\\.0\\.0\\.1\\d +\\? +\\? +\\? +\\?$`, 'm'))
  }
  expect(page).toMatch(/^m1, m2, m3 can't be reached: no route to host\.$/m)
  expect(page.match(/no route/g)).toHaveLength(1)
  expect(page).toMatch(/^Agents +\? no master can be asked\nApps +\? no master can be asked$/m)
  expect(page).toMatch(/^Run +\? /m)
  expect(page).toMatch(/^Backup +\? .*not-mounted/m)
  expect(page).not.toContain('leads nothing')
})

test('pods are watched, but none stands in for an app that a backup has', async () => {
  const fake = fakeContext({ file: { zookeeper: { sessionTimeout: '0.2s' } } })
  fake.marathon.pods = [{ id: '/pod', status: 'DEGRADED', instances: [{ status: 'STAGING' }] }]

  const { apps } = await getClusterStatus(fake.ctx)

  expect(apps).toMatchObject({ value: { all: 1, pods: 1, unhealthy: ['/pod'] } })
})

test('an elected master whose registry is not recovered does not lead, and its log is said to be behind', async () => {
  const fake = fakeContext({ file: { zookeeper: { sessionTimeout: '0.2s' } } })
  fake.node('m1').mesos = 'elected-not-recovered'
  fake.node('m2').recovered = false
  for (const name of fake.masters) fake.node(name).zookeeper = 'closed'

  const { masters } = toStatusJson(await getClusterStatus(fake.ctx))

  expect(masters[0]).toMatchObject({ leads: ['marathon'], mesos: { value: 'not recovered' } })
  expect(masters[1]).toMatchObject({ leads: [], mesos: { value: 'standby, not recovered' } })
})

test.each([
  ['closed', 'ZooKeeper 1 of 3, NO QUORUM'],
  ['refuses-word', 'ZooKeeper 1 of 3, 2 unknown'],
] as const)('of two servers that are %s it says what is known: %s', async (how, quorum) => {
  const fake = fakeContext({ file: { zookeeper: { sessionTimeout: '0.2s' } } })
  for (const name of ['m2', 'm3']) fake.node(name).zookeeper = how

  expect(formatStatusPage(await getClusterStatus(fake.ctx), now)).toContain(quorum)
})

test('a Marathon that is down does not look like a standby', async () => {
  const fake = fakeContext({ file: { zookeeper: { sessionTimeout: '0.2s' } } })
  fake.node('m3').faults.marathon = 'closed'

  const page = formatStatusPage(await getClusterStatus(fake.ctx), now)

  expect(page).toMatch(/^m2 .* standby$/m)
  expect(page).toMatch(/^m3 .* down$/m)
})

const quickly = { file: { zookeeper: { sessionTimeout: '0.2s' } } }
const faults: Record<string, (fake: FakeContext) => unknown> = {
  'an agent of the cluster file is not in Mesos': ({ agents }) => agents.pop(),
  "an agent can't be reached by SSH": ({ node }) => Object.assign(node('a2'), { reachable: false }),
  'Marathon has lost Mesos': ({ marathon }) => Object.assign(marathon, { inMesos: { connected: false } }),
  'Mesos knows another Marathon': ({ marathon }) => Object.assign(marathon, { inMesos: { id: 'other' } }),
  'a deployment runs': ({ marathon }) => marathon.deployments.push({ id: 'd', affectedApps: ['/web'] }),
  'Exhibitor rolls out a change': ({ exhibitor }) => Object.assign(exhibitor, { rolling: true }),
  'a master names another leader': ({ node }) => Object.assign(node('m3'), { namesLeader: node('m2').address }),
}

test.each(Object.entries(faults))(
  '`status` is not silent while `check` fails, and does not point to it: %s',
  async (_, plant) => {
    const fake = fakeContext({ ...quickly, store: createDirectoryStore(scratch()) })
    plant(fake)

    const checks = await runHealthChecks(fake.ctx, selectHealthChecks(undefined, false))
    const { causes, next } = await getClusterStatus(fake.ctx, now)

    expect(checks.some(({ healthy, severity }) => !healthy && severity === 'error')).toBe(true)
    expect(causes.filter(({ id }) => !id.startsWith('backup-'))).not.toEqual([])
    expect(next.join('\n')).not.toMatch(/dcosctl check$/m)
  },
)

test('a healthy cluster has no cause but its missing backup', async () => {
  const { ctx } = fakeContext({ ...quickly, store: createDirectoryStore(scratch()) })

  expect((await getClusterStatus(ctx, now)).causes).toMatchObject([{ id: 'backup-missing' }])
})

test('a standby Marathon that is down is a cause and stops an upgrade, but does not fail `check`', async () => {
  const fake = fakeContext(quickly)
  fake.node('m3').faults.marathon = 'closed'
  const gate = { type: 'marathon-connected', masters: fake.masters } as const

  const checks = await runHealthChecks(fake.ctx, selectHealthChecks(undefined, false))

  expect(checks.filter(({ healthy }) => !healthy)).toMatchObject([{ id: 'marathon-connected', severity: 'warning' }])
  expect((await getClusterStatus(fake.ctx, now)).causes).toMatchObject([{ nodes: ['m3'] }])
  expect(await gateChecks[gate.type](gate, fake.ctx, gateContextOf())).toMatchObject({ passed: false })
})

test('a command that is wider than the page stays on one line, so that it can be copied', () => {
  const forget = suggest`if a1 is gone:  dcosctl agent forget ${'0'.repeat(40)} --accept agent-may-return --reason '…'`

  expect(formatStatusPage({ ...passed, next: [forget] }, now)).toContain(
    `  * if a1 is gone:\n      ${forget.command}\n`,
  )
})

test('it says since when an agent is drained', async () => {
  const fake = fakeContext({ store: createDirectoryStore(scratch()), file: { zookeeper: { sessionTimeout: '0.2s' } } })
  Object.assign(fake.agent('a1'), {
    drain: 'DRAINED',
    placement: { estimated_drain_start_time_seconds: 1795191176.97 },
  })
  expect(formatStatusPage(await getClusterStatus(fake.ctx), now)).toContain('a1 drained since 2026-11-20')
})

test('it names an agent whose detect_ip prints a wrong address, and what to type', async () => {
  const { ctx, node, agent } = fakeContext({
    store: createDirectoryStore(scratch()),
    file: { zookeeper: { sessionTimeout: '0.2s' } },
  })
  agent('a1').active = false
  const { host: right, address } = node('a1')
  const misreporting: typeof right = {
    ...right,
    async run(script, options) {
      const result = await right.run(script, options)
      return { ...result, stdout: result.stdout.replace(/^detect_ip=.*/m, `detect_ip=10.9.9.9\naddresses=${address}`) }
    },
  }
  async function host(name: string) {
    if (name === 'a1') await verifyNodeIdentity(misreporting, ctx.file, { name, address, role: 'agent' }, false)
    return ctx.hosts.host(name)
  }

  const page = formatStatusPage(await getClusterStatus({ ...ctx, hosts: { ...ctx.hosts, host } }), now)

  expect(page.replaceAll(/\s+/g, ' ')).toMatch(/detect_ip prints 10.9.9.9, not 127.*log in to a1, and make that script/)
})

test('a script gets the checks that fail, also beside a master that is off', async () => {
  const fake = fakeContext()
  fake.node('m2').reachable = false

  const json = toStatusJson(await getClusterStatus(fake.ctx, now, { ...fullDiagnosis, reportsChecks: true }))

  expect(json.checks).toMatchObject({
    value: { failed: expect.arrayContaining([expect.objectContaining({ id: 'zookeeper-quorum' })]) },
  })
})
