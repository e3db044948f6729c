// Which framework a reservation and a znode belong to, and how the list shows them.
import { describe, expect, test } from 'vitest'
import { fetchFrameworks } from '../../../../src/clients/mesos/frameworks.ts'
import { fetchReservations } from '../../../../src/clients/mesos/reservations.ts'
import { createNodeServiceHttpClient } from '../../../../src/cluster/context/cluster-context.ts'
import { formatFrameworkList } from '../../../../src/operations/frameworks/list-text.ts'
import { assignOwners, listKnownFrameworks } from '../../../../src/operations/frameworks/reservation-owners.ts'
import { summarizeFrameworks } from '../../../../src/operations/frameworks/summarize-frameworks.ts'
import type { ServiceZnodeSummary } from '../../../../src/operations/frameworks/znodes.ts'
import { type FakeContext, fakeContext } from '../../../utils/fake-world.ts'
import { reservedFor } from './reserved.ts'

const znodesOf = (key: string, more: Partial<ServiceZnodeSummary> = {}): readonly [string, ServiceZnodeSummary] => [
  key,
  {
    path: `/dcos-service-${key}`,
    znodes: 120,
    bytes: 1_300_000,
    held: 0,
    newestCzxid: '0x1',
    created: '2026-03-02T09:00:00.000Z',
    changed: '2026-11-20T02:11:00.000Z',
    ...more,
  },
]

async function seen(fake: FakeContext, znodes: readonly (readonly [string, ServiceZnodeSummary])[] = []) {
  const mesos = createNodeServiceHttpClient(fake.ctx, 'm1', 'mesos')
  const known = listKnownFrameworks(await fetchFrameworks(mesos), new Map(znodes.map(([key]) => [key, []])))
  return summarizeFrameworks(known, assignOwners(await fetchReservations(mesos), known), new Map(znodes))
}

describe('what a framework left behind', () => {
  test('is found by its role and its znode, however its name is written', async () => {
    const fake = fakeContext()
    fake.frameworks.push({ id: 'F1', name: '/data/kafka', roles: ['data__kafka-role'], connected: false })
    fake.agent('a1').reserved = reservedFor('data__kafka-role', ['volume-1'])
    fake.agent('a2').reserved = reservedFor('slave_public/data__kafka-role')

    const [kafka, ...others] = await seen(fake, [znodesOf('data__kafka')])

    expect(others).toEqual([])
    expect(kafka).toMatchObject({
      name: '/data/kafka',
      key: 'data__kafka',
      state: 'inactive',
      sharedBy: [],
      reservations: [
        {
          hostname: '127.0.0.21',
          cpus: 1,
          mem: 512,
          disk: 1024,
          volumes: [{ id: 'volume-1', role: 'data__kafka-role', mib: 1024 }],
        },
        { hostname: '127.0.0.22', cpus: 1, disk: 0, volumes: [] },
      ],
      znodes: { znodes: 120 },
    })
  })

  test('does not pass to a stranger that registers with its role', async () => {
    const fake = fakeContext()
    fake.frameworks.push({ id: 'F9', name: 'junk', roles: ['kafka-role'], connected: false, removed: true })
    fake.agent('a1').reserved = reservedFor('kafka-role', ['volume-1'])

    const all = await seen(fake, [znodesOf('kafka')])

    expect(all).toMatchObject([
      { name: 'junk', reservations: [] },
      { name: 'kafka', reservations: [{ volumes: [{ id: 'volume-1' }] }], sharedBy: ['junk'] },
    ])
  })

  test('is listed although Mesos has forgotten the framework', async () => {
    const fake = fakeContext()
    fake.agent('a1').reserved = reservedFor('kafka-role', ['volume-1'])

    expect(await seen(fake)).toMatchObject([{ name: 'kafka', state: 'unknown', reservations: [{ cpus: 1 }] }])
  })

  test('belongs to nobody in particular where two frameworks use the role', async () => {
    const fake = fakeContext()
    fake.frameworks.push(
      { id: 'F1', name: 'spark', roles: ['dev'], connected: true },
      { id: 'F2', name: 'flink', roles: ['dev'], connected: false, removed: true },
    )
    fake.agent('a1').reserved = reservedFor('dev')

    expect(await seen(fake)).toMatchObject([
      { name: 'flink', reservations: [] },
      { name: 'spark', reservations: [] },
    ])
  })

  test("is not Marathon's if the SDK has made it", async () => {
    const fake = fakeContext()
    fake.frameworks.push({ id: 'F1', name: 'marathon', roles: ['dev'], connected: true })
    fake.agent('a1').reserved = reservedFor('dev', [], name => ({ resource_id: name }))

    expect(await seen(fake)).toMatchObject([{ name: 'marathon', reservations: [] }])
  })

  test.each([
    ['es', []],
    ['elastic-role', [{ cpus: 1 }]],
  ])("with another framework's id in the role %s is listed as %j", async (role, reservations) => {
    const fake = fakeContext()
    fake.frameworks.push({ id: 'F1', name: 'elastic', roles: [role], connected: false, removed: true })
    fake.agent('a1').reserved = reservedFor(role, [], () => ({ framework_id: 'F0' }))

    expect(await seen(fake)).toMatchObject([{ name: 'elastic', reservations }])
  })

  test('does not include what the flags of an agent reserve', async () => {
    const fake = fakeContext()
    const [cpus = {}] = reservedFor('kafka-role')
    const fixed = { type: 'STATIC', role: 'kafka-role' }
    fake.agent('a1').reserved = [{ ...cpus, reservations: [fixed] }]

    expect(await seen(fake)).toEqual([])
  })
})

test('the table fits 80 columns, leaves out what is clean, and says what to do', async () => {
  const fake = fakeContext()
  fake.frameworks.push(
    { id: 'F1', name: 'marathon', roles: ['slave_public'], connected: true, tasks: 12 },
    { id: 'F2', name: 'once', roles: ['*'], connected: false, removed: true },
    { id: 'F3', name: '/data-platform/staging/elasticsearch', roles: ['es'], connected: false, removed: true },
  )
  fake.agent('a1').reserved = reservedFor('es', ['volume-1', 'volume-2'])
  const frameworks = await seen(fake, [znodesOf('kafka')])

  const text = formatFrameworkList(
    { frameworks, known: [], reservations: [], unowned: [], agentsAway: 1, znodes: { unreadable: [], lastZxid: 1n } },
    false,
  )

  expect(text.split('\n').filter(line => line.length > 80)).toEqual([])
  expect(`\n${text}\n`).toMatchInlineSnapshot(`
    "
    framework            state      tasks reserved            in ZooKeeper
    /data-platform/stagi removed    0     on 1 agent, 2       -
    ng/elasticsearch                      volumes (2.0 GiB)
    kafka                unknown    0     -                   120 znodes, 1.2 MiB,
                                                              last changed
                                                              2026-11-20
    marathon             registered 12    -                   -

    Not shown: 1 removed framework that left nothing behind.
    1 agent can't be reached now. Reservations there are not included.
    unknown: Mesos does not know the framework. It was removed, or its scheduler is
    down and may come back.
    Free what a removed framework left behind:  dcosctl frameworks cleanup NAME
    "
  `)
})
