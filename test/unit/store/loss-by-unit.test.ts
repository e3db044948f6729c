// A loss is judged for each application, and only by the znodes that are meant to stay.

import { describe, expect, test } from 'vitest'
import { decideRetention } from '../../../src/backup/prune/retention.ts'
import { suggestAboutLosses } from '../../../src/backup/read/loss-advice.ts'
import { toStoredSuggestion } from '../../../src/base/text/suggestion.ts'
import { LastingZnodeTracker } from '../../../src/formats/zookeeper/lasting-znodes.ts'
import { openCatalog } from '../../../src/store/catalog.ts'
import { takeCensus, toStoredCensus } from '../../../src/store/census.ts'
import { describeDoubts, listNewDoubts } from '../../../src/store/doubts.ts'
import { describeLosses, listUnacceptedLosses } from '../../../src/store/loss.ts'
import type { Manifest } from '../../../src/store/manifest.ts'
import { writeNormalSizeRecord } from '../../../src/store/normal-size-record.ts'
import { findSizeAfterRestore } from '../../../src/store/restored-size.ts'
import { findUnitLosses } from '../../../src/store/unit-loss.ts'
import { ownKey, trusted } from '../../utils/signing.ts'
import { accepted, type Counted, nameOn, normalIn, takeCounted } from './counted-backup.ts'
import { cluster, freshStore } from './sample-backup.ts'
import {
  bookkeeper,
  clickhouse,
  kafka,
  marathon,
  type Paths,
  sequence,
  service,
  solr,
  times,
  topic,
  toTracker,
  without,
} from './trees.ts'

type Night = Paths | (Counted & { readonly paths?: Paths; readonly day?: number; readonly afterCopyTo?: string })

/** The first is of day 10. */
async function play(...nights: readonly Night[]) {
  const store = freshStore()
  const manifests: Manifest[] = []
  for (const [index, night] of nights.entries()) {
    const { paths, day = 10 + index, afterCopyTo, ...counted } = 'length' in night ? { paths: night } : night
    const record = { backup: manifests.at(-1)?.backup ?? '', run: 'r', sizes: {} }
    if (afterCopyTo) await writeNormalSizeRecord(store, cluster, { ...record, copies: [afterCopyTo] }, ownKey)
    manifests.push(await takeCounted(store, cluster, day, { ...counted, ...(paths && { tree: toTracker(paths) }) }))
  }

  const judge = (manifest: Manifest) =>
    listUnacceptedLosses(manifest).length > 0 ? 'suspect' : manifest.doubts ? 'doubtful' : 'good'
  async function listKept(today: string) {
    const { assessed } = await (await openCatalog(store, cluster, { signers: trusted })).all()
    const rules = { keep: { last: 1, daily: 0, weekly: 0, monthly: 0, yearly: 0 }, zone: 'UTC' }
    return decideRetention(assessed, rules, new Date(today)).decisions.flatMap(one => (one.isKept ? one.backup : []))
  }
  return {
    store,
    manifests,
    verdicts: manifests.map(judge).join(' '),
    losses: manifests.at(-1)?.losses ?? [],
    listKept,
  }
}

const plain = (root: string, count: number): Paths => times(count, index => `${root}/n${index}`)
const [app, largeSolr] = [plain('/app', 50), solr('/solr', 100)]
const locks = (count: number) =>
  times(count, index => [`container:/app/locks/${index}`, `ephemeral:/app/locks/${index}/l`])
const queue = (root: string, count: number) => times(count, index => `${root}/entry-${sequence(index)}/payload`)
const topics = (root: string, count: number) => times(count, index => topic(root, `t${index}`, 3))
const dcos = marathon(3, 1)

test.each<[string, Night[], string]>([
  ['/kafka vanishes beside a larger /solr', [[...largeSolr, ...kafka('/kafka')], largeSolr], 'good suspect'],
  ['an unknown application does', [[...largeSolr, ...app], largeSolr, largeSolr], 'good suspect suspect'],
  ['a small known one does', [[...app, ...bookkeeper(0)], app], 'good suspect'],
  ['a top-level znode with fewer than ten does', [[...app, ...plain('/test', 8)], app], 'good good'],
  ['most of many top-level znodes do', [plain('', 100), plain('', 40)], 'good suspect'],
  [
    'one application grows while another is lost',
    [
      [...app, ...solr('/solr', 1)],
      ['/app', ...largeSolr],
    ],
    'good suspect',
  ],
  ['one lies within another', [[...plain('/a', 900), ...kafka('/a/k')], plain('/a', 900)], 'good suspect'],
  ['containers hide a loss', [app, ['/app', ...locks(300)]], 'good suspect'],
  ['the children of a container go', [['container:/app', ...app], ['/app']], 'good suspect'],
  ["Kafka's topics go", [[...kafka('/k'), ...topics('/k', 20)], kafka('/k')], 'good suspect'],
  ['/marathon/state/apps goes', [dcos, without(dcos, '/marathon/state/apps')], 'good suspect'],
  ['the data comes back', [[...largeSolr, ...app], largeSolr, [...largeSolr, ...app]], 'good suspect good'],
  ['a loss is accepted', [[...largeSolr, ...app], { paths: largeSolr, ...accepted }, largeSolr], 'good good good'],
  ['the limit is 100', [[...largeSolr, ...app], { paths: largeSolr, limitPercent: 100 }], 'good good'],
  ['the limit is 100, and all goes', [app, { paths: [], limitPercent: 100 }], 'good suspect'],
  ['the limit is 95', [plain('/a', 1000), { paths: plain('/a', 100), limitPercent: 95 }], 'good good'],

  [
    '1,000 become 600, 310 and 160',
    [1000, 600, 310, 160].map(count => plain('/a', count)),
    'good good doubtful doubtful',
  ],
  ['so do top-level znodes', [1000, 600, 310].map(count => plain('', count)), 'good good doubtful'],
  ['so do apps', [20, 12, 7].map(apps => ({ paths: app, apps })), 'good good doubtful'],
  [
    'that takes longer than a week',
    [1000, 600, 310].map((count, at) => ({ paths: plain('/a', count), day: 10 + 4 * at })),
    'good good good',
  ],
  [
    'that is accepted',
    [plain('/a', 1000), { paths: plain('/a', 600), ...accepted }, plain('/a', 310)],
    'good good good',
  ],

  ['a queue fills for a night and drains', [app, [...app, ...queue('/app/q', 500)], app], 'good good good'],
  ['a queue is all that there is', [queue('', 50), [], queue('', 3)], 'good good good'],
  ['locks come and go', [app, [...app, ...locks(300)], app], 'good good good'],
  [
    'Kafka without a chroot drops its largest topic',
    [[...kafka(''), ...topic('', 'big', 200)], kafka('')],
    'good doubtful',
  ],
  ['ClickHouse merges 1,000 parts into 100', [clickhouse('/ch/t', 1000), clickhouse('/ch/t', 100)], 'good good'],
  [
    'ClickHouse drops a table',
    [['/a', '/b', '/c'].flatMap(root => clickhouse(root, 9)), ['/a', '/b'].flatMap(root => clickhouse(root, 9))],
    'good good',
  ],
  ['ledgers expire', [bookkeeper(1000), bookkeeper(0)], 'good good'],
  ['Marathon compacts its versions', [marathon(40, 50), marathon(3, 1)], 'good good'],
  [
    'a service is uninstalled',
    [[...dcos, ...service('db', 90)], { paths: dcos, uninstalled: ['/dcos-service-db'] }, dcos],
    'good good good',
  ],
  ['a service that still has its scheduler loses its znodes', [[...dcos, ...service('db', 3)], dcos], 'good suspect'],
  [
    'an application is recognized for the first time',
    [without(clickhouse('/ch/t', 99), '/ch/t/metadata'), clickhouse('/ch/t', 99), clickhouse('/ch/t', 0)],
    'good good good',
  ],

  ['the update comes', [{ znodes: 1000 }, [...app, ...queue('/app/q', 400)], app], 'good good good'],
  ['the update comes with a loss', [{ znodes: 1000 }, app], 'good suspect'],
  ['the update comes after a loss', [{ znodes: 1000 }, { znodes: 50 }, app], 'good suspect suspect'],
  ['the update comes from 0.9', [{ older: { znodes: 1000, topLevelZnodes: 1 } }, app], 'good good'],
  ['ZooKeeper comes back without its queue', [{ paths: queue('/q', 50), zxid: '0x9' }, ['/q']], 'good suspect'],
])('%s', async (_, nights, verdicts) => {
  expect((await play(...nights)).verdicts).toBe(verdicts)
})

describe('a copy that --into has made', () => {
  const [full, damaged] = [plain('/solr', 1000), plain('/solr', 100)]

  test.each(['/solr-copy', '/solr/copy'])('at %s hides no loss', async path => {
    const withCopy = [...damaged, ...plain(path, 1000)]

    expect((await play(full, damaged, { paths: withCopy, afterCopyTo: path }, withCopy)).verdicts).toBe(
      'good suspect suspect suspect',
    )
  })

  test.each([
    ['unused', [], 'good'],
    ['grown', ['/copy/new'], 'suspect'],
    ['used by a session', ['ephemeral:/copy/lock'], 'suspect'],
  ])('is deleted when it is %s', async (_, added, verdict) => {
    const withCopy = [...damaged, ...kafka('/copy').filter(path => !path.includes('ephemeral')), ...plain('/copy', 900)]
    const { verdicts } = await play(
      damaged,
      { paths: withCopy, afterCopyTo: '/copy' },
      [...withCopy, ...added],
      damaged,
    )

    expect(verdicts).toBe(`good good good ${verdict}`)
  })
})

const bigKafka = (root: string) => [...kafka(root), ...topics(root, 20)]

test.each<[Paths, string, string]>([
  [bigKafka('/kafka'), '/kafka', 'has no /kafka, which Kafka had in'],
  [bigKafka(''), '/brokers/topics', 'has no /brokers/topics, which Kafka had in'],
  [plain('/a/b/c', 40), '/a/b', 'has 1 znode in /a, down from 43 in'],
])('the loss is named, and its undelete comes first: %#', async (paths, deleted, message) => {
  const { losses } = await play([...largeSolr, ...paths], without([...largeSolr, ...paths, '/a'], deleted))
  const [withSsh, byPort] = (['dcos', 'connection-string'] as const).map(kind =>
    suggestAboutLosses({ kind }, losses).map(toStoredSuggestion),
  )

  expect(describeLosses(losses)).toBe(`${message} ${nameOn(10)}`)
  expect(withSsh?.[0]).toContain(`dcosctl restore --only path:${deleted} --undelete`)
  expect(byPort?.join()).not.toContain('--undelete')
})

test('no undelete is suggested for a server that has started from old files', async () => {
  const { losses } = await play({ paths: [...largeSolr, ...app], zxid: '0x9' }, largeSolr)

  expect(suggestAboutLosses({}, losses).map(toStoredSuggestion).join()).toMatch(/^see what is missing/)
})

test('prune keeps the last backup with an application that has vanished, also once that is accepted', async () => {
  const { listKept } = await play([...largeSolr, ...app], largeSolr, { paths: largeSolr, ...accepted }, largeSolr)

  expect(await listKept('2027-06-01')).toEqual([10, 13].map(nameOn))
})

test('a doubt is new once, and prune keeps the backups from before it for 30 days', async () => {
  const { manifests, listKept } = await play(...[1000, 600, 310, 160, 160].map(count => plain('/a', count)))

  expect(manifests.map(manifest => describeDoubts(listNewDoubts(manifest)))).toEqual([
    '',
    '',
    `has 311 znodes in /a, down from 1001 in ${nameOn(10)}`,
    '',
    '',
  ])
  expect(await listKept('2026-12-12T01:00Z')).toEqual([10, 11, 12, 14].map(nameOn))
  expect(await listKept('2026-12-12T03:00Z')).toEqual([nameOn(14)])
})

test('through the API, emptied znodes and those above ephemeral ones may be containers', () => {
  const tracker = new LastingZnodeTracker()
  const seen = (path: string) =>
    [path, { isEphemeral: path.endsWith('/lock'), isEmptied: path.endsWith('/emptied') }] as const
  tracker.addSeen(['/a', '/a/b', '/a/b/emptied', '/a/c', '/a/c/lock', '/a/lasting'].map(seen))

  expect(takeCensus(tracker).units).toMatchObject([{ path: '/a', atLeast: 1, atMost: 5 }])
})

test('a manifest lists a hundred units, and the others still count', async () => {
  const many = (from: number, to: number) => times(to - from, index => plain(`/u${from + index}`, 10))

  expect(toStoredCensus(takeCensus(toTracker(many(0, 300))))).toMatchObject({
    units: { length: 100 },
    others: { atMost: 2200 },
  })
  expect((await play(many(0, 300), many(0, 301), many(0, 301))).verdicts).toBe('good good good')
  expect(
    (
      await play(
        [...many(0, 300), ...times(100, index => plain(`/big${index}`, 20))],
        times(100, index => plain(`/big${index}`, 20)),
      )
    ).verdicts,
  ).toBe('good suspect')
})

test.each([
  [900, []],
  [400, [{ path: '/', has: 400, had: 1001 }]],
])('a unit that a walk has not finished is judged by the total of %i', (atMost, losses) => {
  const before = toStoredCensus(takeCensus(toTracker([...app, ...plain('/large', 1000)])))
  const now = { ...takeCensus(toTracker(app)), uncounted: { atMost, has: (path: string) => path === '/large' } }

  expect(findUnitLosses(now, before, 50)).toMatchObject(losses)
})

describe('after a restore of one path', () => {
  const [a, b] = [plain('/a', 100), plain('/b', 100)]

  test.each<[string, Paths, string, number, 'open' | 'ended' | 'accepted']>([
    ['both are back', [...a, ...b], '/b', 0, 'ended'],
    ['one is back', [...a, '/b'], '/a', 0, 'open'],
    ['it has deleted in one, and the other is still lost', ['/a', '/b'], '/a', 100, 'open'],
    ['it has deleted in one, and the other is back', ['/a', ...b], '/a', 100, 'accepted'],
  ])('%s', async (_, paths, path, deleted, outcome) => {
    const { store } = await play([...a, ...b], ['/a', '/b'])
    const { sizes, openLosses } = await normalIn(store, cluster)
    const tree = toTracker(paths)
    const live = { atLeast: 0, atMost: tree.counts.lastingZnodes, census: takeCensus(tree) }
    const normal = sizes.znodes ?? expect.unreachable()

    const found = findSizeAfterRestore(
      { part: 'znodes', normal, live, openLoss: openLosses[0], limitPercent: 50 },
      { path, deleted },
    )

    expect(found ? (found.loss ? 'accepted' : 'ended') : 'open').toBe(outcome)
    if (found) expect(found.size.census?.units.find(unit => unit.path === '/b')?.atLeast).toBe(101)
  })
})
