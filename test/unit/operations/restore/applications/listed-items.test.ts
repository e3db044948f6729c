// What a restore says of the applications that delete what ZooKeeper does not list. The lab has real bookies and Solr.
import { deflateSync } from 'node:zlib'
import { describe, expect, test } from 'vitest'
import { toEditedZnodeData } from '../../../../../src/operations/restore/applications/edits.ts'
import { planCounters } from '../../../../../src/operations/restore/subtree/counters.ts'
import { editDesiredSubtree } from '../../../../../src/operations/restore/subtree/desired-subtree.ts'
import { summaryNotes } from '../../../../utils/plan-notes.ts'
import { assess, change, empty, type Restore, refusalOf, type Tree } from './recordings.ts'

const put = (tree: Tree, path: string, more: { isEphemeral?: boolean; counter?: number }): Tree =>
  new Map(tree).set(path, { bytes: '', text: '', isEphemeral: false, mtimeMs: 0, ...more })
const run = (tree: Tree, path: string) => put(tree, path, { isEphemeral: true })
const whole = { root: '/', mode: 'whole' } as const

describe('BookKeeper', () => {
  const withLedgers = (next: number, ...paths: readonly string[]): Tree =>
    put(
      change(empty, {
        '/p/ledgers/LAYOUT': '2\norg.apache.bookkeeper.meta.HierarchicalLedgerManagerFactory:1',
        '/p/ledgers/INSTANCEID': 'first',
        '/p/ledgers/available/readonly': '',
        '/p/ledgers/cookies/b1:3181': '4',
        '/p/ledgers/cookies/b2:3181': '4',
        ...Object.fromEntries(paths.map(path => [`/p/ledgers/${path}`, 'closed'])),
      }),
      '/p/ledgers/idgen',
      { counter: next },
    )
  const from = withLedgers(5, '00/0000/L0004')
  const later = withLedgers(20_001, '00/0000/L0004', '00/0002/L0000')
  const running = run(later, '/p/ledgers/available/b1:3181')
  const accept = ['lose-ledgers']
  const counterOf = (restore: Restore) => assess(restore).edits?.set.find(({ path }) => path.includes('idgen'))

  test.each([
    [whole, running],
    [whole, run(from, '/p/ledgers/available/readonly/b1:3181')],
    [{ root: '/p', mode: 'mirror' }, running],
    [{ root: '/p/ledgers/00/0002', mode: 'mirror' }, running],
    [{ root: '/p/ledgers', mode: 'overwrite' }, change(running, { '/p/ledgers/00/0000/L0004': 'moved' })],
  ] as const)('a running bookie refuses %j', (restore, live) => {
    expect(refusalOf({ ...restore, from, live: [live], accept })).toContain(
      'BookKeeper runs on the data in /p/ledgers: b1:3181.',
    )
  })

  test.each([
    { root: '/p/ledgers', mode: 'merge' },
    { root: '/p/ledgers', mode: 'overwrite' },
    { root: '/p/ledgers/cookies', mode: 'mirror' },
    { root: '/p/other', mode: 'mirror' },
  ] as const)('and lets %j pass, which loses nothing', restore => {
    expect(assess({ ...restore, from, live: [running] })).toMatchObject({ text: '', edits: undefined, stoppedApps: [] })
  })

  test.each([
    ['00/0002/L0000', '20000'],
    ['000/0000/0042/9496/L7296', '4294967296'],
    ['L0000000007', '7'],
  ])('the plan counts %s, and offers what loses nothing', (path, id) => {
    expect(refusalOf({ ...whole, from, live: [change(from, { [`/p/ledgers/${path}`]: 'open' })] })).toMatch(
      new RegExp(
        `lack 1 ledger \\(${id}\\).*--only path:/p/ledgers --how merge.*gcWaitTime.*--accept lose-ledgers`,
        's',
      ),
    )
  })

  test('bookies must stay stopped, and ids go on past the live one', () => {
    const restore = { ...whole, from, live: [later], accept }

    expect(assess(restore).stoppedApps).toMatchObject([{ id: 'bookkeeper', roots: ['/p/ledgers'] }])
    expect(counterOf(restore)).toEqual({ path: '/p/ledgers/idgen', data: '', counter: 21_001 })
    expect(counterOf({ ...restore, options: { isExact: true } })).toBeUndefined()
    expect(
      counterOf({ ...restore, live: [put(later, '/p/ledgers/idgen-long/HOB-0000000001', { counter: 9 })] }),
    ).toMatchObject({
      path: '/p/ledgers/idgen-long/HOB-0000000001',
    })
  })

  test.each([
    ['lost', [empty]],
    ['unreadable', []],
    ['set up again', [change(withLedgers(0), { '/p/ledgers/INSTANCEID': 'second' })]],
  ])('where its znodes are %s, only their ports show that bookies are stopped', (_, live) => {
    const withPorts = (...states: boolean[]) => ({
      ...{ ...whole, from, live },
      isRunningByServer: new Map(states.map((runs, at) => [`b${at + 1}:3181`, runs])),
    })

    expect(refusalOf({ ...withPorts(false, true), accept })).toContain(
      'BookKeeper runs on the data in /p/ledgers: b2:3181.',
    )
    expect(refusalOf({ ...withPorts(false), accept })).toMatch(/could not be asked: b2:3181.*bookkeeper-is-stopped/s)
    expect(refusalOf(withPorts(false, false))).toMatch(/^BookKeeper.*number is unknown.*lose-ledgers/s)
    expect(counterOf({ ...withPorts(false, false), accept })?.counter).toBe(1_000_005)
  })

  test('a bookie that is newer than the backup keeps its cookie', () => {
    const live = [change(from, { '/p/ledgers/cookies/b3:3181': 'new', '/p/ledgers/cookies/b1:3181': null })]

    expect(assess({ ...whole, from, live }).edits).toMatchObject({
      set: [{ path: '/p/ledgers/cookies/b3:3181', data: 'new' }, { path: '/p/ledgers/idgen' }],
      leaveOut: [],
    })
    expect(assess({ root: '/p', mode: 'mirror', from, live }).edits?.keep).toEqual(['/p/ledgers/cookies/b3:3181'])
  })

  test('a cookie that is no text is kept byte for byte', () => {
    const cookie = Buffer.from([0, 0xe8, 0xff])
    const { edits } = assess({ ...whole, from, live: [change(from, { '/p/ledgers/cookies/b3:3181': cookie })] })

    expect(toEditedZnodeData(edits).get('/p/ledgers/cookies/b3:3181')).toEqual(cookie)
  })

  test('in the flat layout, the counter of the root moves past the highest ledger', () => {
    const flat = change(from, { '/p/ledgers/LAYOUT': '2\nFlatLedgerManagerFactory:1', '/p/ledgers/L0000000008': 'x' })
    const live = [change(flat, { '/p/ledgers/L0000000090': 'open' })]

    expect(assess({ ...whole, from: flat, live, accept }).edits?.set).toEqual([
      { path: '/p/ledgers', data: '', counter: 1_000_091 },
    ])
    expect(assess({ root: '/p', mode: 'mirror', from: flat, live, accept }).edits).toBeUndefined()
  })

  test('a merge into an installation that was set up again is refused', () => {
    const live = [change(withLedgers(0), { '/p/ledgers/INSTANCEID': 'second' })]
    expect(refusalOf({ root: '/p', mode: 'merge', from, live })).toMatch(/set up again.*--how overwrite/s)
  })

  test('a counter that was deleted alone moves past the highest ledger, and is never skipped', () => {
    const live = [change(later, { '/p/ledgers/idgen': null })]
    const { edits } = assess({ root: '/p/ledgers', mode: 'merge', from, live })
    const subtree = {
      root: '/p/ledgers',
      znodes: new Map(),
      ancestors: [],
      ephemerals: new Set<string>(),
      members: 0,
    }
    const desired = editDesiredSubtree(subtree, edits)

    expect(desired.znodes.get('/p/ledgers/idgen')?.createdCount).toBe(1_020_001)
    expect(planCounters([{ path: '/p/ledgers/idgen', size: 1_020_001 }], desired, 0).skippedCounters).toEqual([])
  })
})

const solrState = (...cores: string[]) =>
  JSON.stringify({
    c: { shards: { s: { replicas: Object.fromEntries(cores.map(core => [`node_${core}`, { core }])) } } },
  })

describe.each([
  {
    name: 'Solr',
    server: 'live_nodes/s1:8983_solr',
    znodes: { live_nodes: '', 'aliases.json': '', 'collections/c/state.json': solrState('old') },
    newer: { 'collections/c/state.json': solrState('old', 'new') },
    message: '1 core (new)',
  },
  {
    name: 'Pulsar',
    server: 'loadbalance/brokers/p1:8080',
    znodes: { 'loadbalance/brokers': '', 'managed-ledgers/public/default/persistent/orders': '1' },
    newer: { 'managed-ledgers/public/default/persistent/orders': '1 2' },
    message: 'older metadata for 1 topic (orders)',
  },
  {
    name: 'HBase',
    server: 'rs/h1,16020,1',
    znodes: { rs: '', splitWAL: '', 'backup-masters': '', 'replication/peers/1': 'peer' },
    newer: { 'replication/rs/h1,16020,1/1/wal.7': '0' },
    message: '1 queued WAL (wal.7)',
  },
  {
    name: 'Pinot',
    server: 'LIVEINSTANCES/Server_p1_8098',
    znodes: { IDEALSTATES: '', LIVEINSTANCES: '', 'STATEMODELDEFS/SegmentOnlineOfflineStateModel': '{}' },
    newer: { 'PROPERTYSTORE/SEGMENTS/t_OFFLINE/t_1': '{}' },
    message: '1 segment (t_1)',
  },
])('$name', ({ name, server, znodes, newer, message }) => {
  const below = (tree: Tree, added: object) =>
    change(tree, Object.fromEntries(Object.entries(added).map(([path, text]) => [`/a/b/${path}`, text])))
  const from = below(empty, znodes)
  const mirror = { root: '/a', mode: 'mirror', from } as const

  test('must be stopped, and needs an acceptance, only for a loss', () => {
    const later = below(from, newer)

    expect(assess({ ...mirror, live: [run(from, `/a/b/${server}`)] }).text).toBe('')
    expect(refusalOf({ ...mirror, live: [run(later, `/a/b/${server}`)] })).toContain(`${name} runs on the data in /a/b`)
    expect(refusalOf({ ...mirror, live: [later] })).toContain(message)
    expect(refusalOf({ ...mirror, live: [empty] })).toMatch(/stopped\?.*number is unknown/s)
  })
})

describe('what is not plain text', () => {
  const path = '/s/collections/c/state.json'
  const from = change(empty, { '/s/live_nodes': '', '/s/aliases.json': '', [path]: solrState('old') })
  const mirror = { root: '/s', mode: 'mirror', from } as const
  // Solr appends the size, and a check of it.
  const compressed = (text: string) => Buffer.concat([deflateSync(text, { level: 1 }), Buffer.from('sizesize')])

  test("Solr's compressed state is read", () => {
    const live = (...cores: string[]) => [change(from, { [path]: compressed(solrState(...cores)) })]

    expect(refusalOf({ ...mirror, live: live('old', 'new') })).toContain('1 core (new)')
    expect(assess({ ...mirror, live: live('old') }).text).toBe('')
  })

  test.each([
    ['cut off', compressed(solrState('new')).subarray(0, 20)],
    ['of another compressor', Buffer.from([0x28, 0xb5, 0x2f, 0xfd])],
    ['of another shape', Buffer.from('{"c":{"slices":{}}}')],
  ])('a state that is %s counts as a loss where it is changed', (_, data) => {
    const live = change(from, { [path]: data })

    expect(refusalOf({ ...mirror, live: [live] })).toMatch(
      /collections.c.state.json, which dcosctl can't read.*lose-solr-cores/s,
    )
    expect(refusalOf({ ...mirror, from: live, live: [from] })).toContain("can't read")
    expect(refusalOf({ ...mirror, live: [run(live, '/s/live_nodes/s1:8983_solr')] })).toContain('Solr runs')
    expect(assess({ ...mirror, from: live, live: [live] }).text).toBe('')
    expect(assess({ ...mirror, mode: 'merge', live: [live] }).text).toBe('')
  })

  test('Pulsar is recognized in a backup that was taken while no broker was registered', () => {
    const from = change(empty, { '/admin/clusters/c': '{}', '/managed-ledgers/t/n/persistent/x': '1' })
    const wiped = change(empty, { '/namespace/t': '' })

    expect(refusalOf({ ...whole, from, live: [run(wiped, '/loadbalance/brokers/p1:8080')] })).toContain('Pulsar runs')
    expect(refusalOf({ ...whole, from, live: [wiped] })).toMatch(/pulsar-is-stopped.*lose-pulsar-messages/s)
  })

  test("Pulsar's ledgers 1000 and 1001 differ", () => {
    const withLedger = (low: number) =>
      change(empty, { '/loadbalance': '', '/managed-ledgers/t/n/persistent/x': Buffer.from([10, 3, 8, low, 7]) })

    expect(refusalOf({ ...whole, from: withLedger(0xe8), live: [withLedger(0xe9)] })).toContain('older metadata')
  })

  test('an installation that only a member of the minority knows better has an unknown loss', () => {
    const live = [from, change(from, { [path]: solrState('old', 'new') })]

    expect(refusalOf({ ...whole, from, live })).toContain('the servers disagree')
  })

  test('an installation that the backup lacks is found although a marker may not be read', () => {
    const live = new Map(from).set('/s/live_nodes', {
      bytes: undefined,
      text: undefined,
      isEphemeral: false,
      mtimeMs: 0,
    })

    expect(refusalOf({ ...mirror, from: empty, live: [live] })).toContain('Is Solr stopped?')
  })
})

test('an HBase without replication has nothing to lose', () => {
  const from = change(empty, { '/hbase/rs': '', '/hbase/splitWAL': '', '/hbase/backup-masters': '' })
  expect(assess({ ...whole, from, live: [empty] })).toMatchObject({ text: '', stoppedApps: [] })
})

test('an unknown application gets a line where znodes are deleted beside its sessions', () => {
  const from = change(empty, { '/solr/live_nodes': '', '/solr/collections': '', '/solr/aliases.json': '' })
  const deletions = {
    deletedPaths: ['/shop', '/quiet', '/solr', '/metronome'],
    ephemeralPaths: ['/shop/locks/1', '/busy/1', '/solr/overseer_elect/leader', '/metronome/leader/1'],
  }

  expect(summaryNotes(assess({ ...whole, from, live: [from], deletions }))).toEqual([
    {
      topic: 'loss',
      text: expect.stringMatching(/^Znodes are deleted in \/shop, where.*Stop it first/),
      losses: [{ what: expect.any(String), items: ['/shop'] }],
    },
  ])
})
