// Enlarges each kind of risk after its approval, with the code that plans it.
import { describe, expect, test } from 'vitest'
import { dcosctlVersion } from '../../../src/base/version.ts'
import { parseRegistry } from '../../../src/clients/mesos/registry.ts'
import { listIdentityRisks } from '../../../src/operations/recover/identify-masters.ts'
import { judgeTasks } from '../../../src/operations/recover/judge-agents.ts'
import { assessAddressChange } from '../../../src/operations/recover/new-addresses.ts'
import { compareByName, describeNamedDifferences } from '../../../src/operations/restore/compare-by-name.ts'
import { describeTaskLoss } from '../../../src/operations/restore/replicated-log/preview.ts'
import { type DcosPlan, parsePlan } from '../../../src/plan/dcos-plan.ts'
import { listDeviations, listUnapproved } from '../../../src/plan/expected-plan.ts'
import { listLargerLosses, toLoss, znodeDeletionLoss } from '../../../src/plan/losses.ts'
import { migrateSavedPlan } from '../../../src/plan/migrate/saved-plan.ts'
import { lossNote, type Note, toPlanNotes, uncomparedLossNote, warningNote } from '../../../src/plan/notes.ts'
import { requireAccepted } from '../../../src/plan/require-accepted.ts'
import type { Risk } from '../../../src/plan/risks.ts'
import { assess, backup, change, empty, stopped } from '../operations/restore/applications/recordings.ts'

type PlanFields = Partial<Pick<DcosPlan, 'accepted' | 'notes'>>

const withNotes = (notes: readonly Note[]): PlanFields => ({ notes: toPlanNotes(notes) })

const planWith = ({ accepted = [], notes = [] }: PlanFields, release: string | null = dcosctlVersion) =>
  migrateSavedPlan(
    parsePlan({
      format: 1,
      runbook: 'restore-subtree',
      lock: 'changing',
      onFailure: 'pause',
      cluster: { name: 'orchard', id: 'c1' },
      title: 'Restore',
      notes,
      accepted,
      stages: [],
      ...(release && { release }),
    }),
  )

const numbers = (size: number) => Array.from({ length: size }, (_, index) => index + 1)
const names = (size: number) => numbers(size).map(number => `n${number}`)
const below = (root: string, entries: readonly (readonly [string, string])[]) =>
  Object.fromEntries(entries.map(([path, text]) => [`${root}/${path}`, text]))

const accepting = (name: string, risks: readonly Risk[]) => ({
  accepted: requireAccepted(
    risks.filter(risk => risk.name === name),
    [{ what: name, by: 'ann', reason: 'test' }],
  ),
})

const application =
  (risk: string, markers: readonly string[], newer: (name: string, number: number) => readonly [string, string]) =>
  (size: number) => {
    const from = change(
      empty,
      below(
        '/a',
        markers.map(path => [path, 'x']),
      ),
    )
    const live = change(
      from,
      below(
        '/a',
        numbers(size).map(number => newer(`n${number}`, number)),
      ),
    )
    return assess({ root: '/a', mode: 'mirror', from, live: [live], accept: [risk] })
  }

const cores = (core: string) => JSON.stringify({ c: { shards: { s: { replicas: { r: { core } } } } } })
const drained = { deactivated: true, drain_info: { state: 'DRAINED', config: {} } }
const registry = (ids: readonly string[]) =>
  parseRegistry({ slaves: { slaves: ids.map(id => ({ info: { id: { value: id }, hostname: id }, ...drained })) } })
const agentsWithTasks = (size: number) => [
  {
    node: 'a1',
    address: 'a1',
    installation: { version: '2.1.1', clusterId: 'c1' },
    mesos: {
      id: 'S1',
      tasks: names(size).map(id => ({ id, startedAt: undefined, framework: { id: 'M', name: 'marathon' } })),
    },
  },
]

/** Each gives a plan's fields for a loss of that size. */
const kinds = {
  'lose-solr-cores': application('lose-solr-cores', ['live_nodes', 'collections', 'aliases.json'], name => [
    `collections/${name}/state.json`,
    cores(name),
  ]),
  'lose-pulsar-messages': application('lose-pulsar-messages', ['loadbalance/brokers', 'managed-ledgers'], name => [
    `managed-ledgers/t/n/persistent/${name}`,
    '1',
  ]),
  'lose-hbase-replication': application(
    'lose-hbase-replication',
    ['rs', 'splitWAL', 'backup-masters', 'replication/peers/1'],
    name => [`replication/rs/h1/1/${name}`, '0'],
  ),
  'lose-pinot-segments': application(
    'lose-pinot-segments',
    ['IDEALSTATES', 'LIVEINSTANCES', 'STATEMODELDEFS/SegmentOnlineOfflineStateModel'],
    name => [`PROPERTYSTORE/SEGMENTS/t/${name}`, '{}'],
  ),
  'lose-ledgers': application(
    'lose-ledgers',
    ['LAYOUT', 'INSTANCEID', 'available/readonly', 'cookies', 'idgen'],
    (_, number) => [`00/0000/L000${number}`, 'closed'],
  ),
  'lose-clickhouse-parts': (size: number) =>
    assess({
      root: '/ch',
      mode: 'mirror',
      live: [
        change(
          stopped,
          below(
            '/ch/t/replicas/r1/parts',
            names(size).map(name => [name, 'x']),
          ),
        ),
      ],
      accept: ['lose-clickhouse-parts'],
    }),
  'shorter-kafka-retention': (size: number) => {
    const kept = '{"version":1,"config":{"retention.ms":"999999999999"}}'
    const live = change(
      backup,
      below(
        '/kafka/config/topics',
        ['orders', 'audit'].slice(0, size).map(topic => [topic, kept]),
      ),
    )
    const withoutServers = new Map([...live].filter(([, { isEphemeral }]) => !isEphemeral))
    return assess({ live: [withoutServers], accept: ['shorter-kafka-retention'] })
  },
  'task-loss of a restored registry': (size: number) =>
    accepting(
      'task-loss',
      describeTaskLoss(registry(names(size)), { reason: 'no leader' }, name => name),
    ),
  'task-loss at new addresses': (size: number) =>
    accepting(
      'task-loss',
      assessAddressChange({ oldAddresses: ['1'], current: ['2'], hasStaticList: true }, [], names(size)).risks,
    ),
  'old-masters-gone': (size: number) =>
    accepting(
      'old-masters-gone',
      assessAddressChange({ oldAddresses: names(size), current: ['2'], hasStaticList: false }, [], []).risks,
    ),
  'end-newer-tasks': (size: number) =>
    accepting(
      'end-newer-tasks',
      judgeTasks(agentsWithTasks(size), {
        zookeeper: { clusterId: 'c1', marathonFrameworkId: 'M', appIds: [], tasks: new Set(), writtenAt: 0 },
        isOfSurvivor: true,
        isNewest: true,
        lostAgentIds: [],
        backupTaskIds: new Set(),
        outOfService: [],
      }).risks,
    ),
  'empty-machine': (size: number) =>
    accepting(
      'empty-machine',
      listIdentityRisks(
        names(size).map(node => ({ node, isEmptyMachine: true, otherClusterId: undefined })),
        'c1',
      ),
    ),
  'users of the IAM, and keys of etcd': (size: number) =>
    withNotes(describeNamedDifferences(compareByName(new Map(), new Map(names(size).map(name => [name, 1]))), 'user')),
  znodes: (size: number) => withNotes([lossNote('Deleted.', [znodeDeletionLoss(size, '0x5')])]),
  'a warning': (size: number) => withNotes(names(size).map(name => warningNote('Look out.', name))),
}

describe.each(Object.entries(kinds))('%s', (_, ofSize) => {
  const [small, large] = [planWith(ofSize(1)), planWith(ofSize(2))]

  test.each([listUnapproved, listDeviations])('is refused by $name if it has grown, and only then', compare => {
    expect(compare(small, large)).not.toEqual([])
    expect(compare(small, small)).toEqual([])
    expect(compare(large, small)).toEqual([])
  })

  test('is not held against a plan that could not record it', () => {
    const { accepted } = small
    const older = planWith({ accepted: accepted.map(({ losses: _losses, ...rest }) => rest) }, null)
    expect(listUnapproved(older, large)).toEqual([])
  })
})

test.each([
  [['a'], ['b'], 'x: the plan lacks b'],
  [['a'], 'unknown', 'x: 1 in the plan, and unknown now'],
  [2, ['a', 'b', 'c'], 'x: 2 in the plan, and 3 now'],
  ['unknown', ['a', 'b'], undefined],
  [2, ['a', 'b'], undefined],
  [names(10_001), names(10_002), 'x: 10001 in the plan, and 10002 now'],
] as const)('comparison %#', (approved, now, difference) => {
  expect(listLargerLosses([toLoss('x', approved)], [toLoss('x', now)])).toEqual(difference ? [difference] : [])
})

test('what clients write before a whole restore is no difference', () => {
  const planSaying = (text: string) => planWith(withNotes([uncomparedLossNote(text)]))
  expect(listDeviations(planSaying('1 changed'), planSaying('9 changed'))).toEqual([])
})

test('a warning is not held against a plan of 0.9.0, which has only its words', () => {
  const now = planWith(withNotes([warningNote('Look out.', 'a danger')]))
  expect(listDeviations(planWith({}, '0.9.0'), now)).toEqual([])
})
