// Which shrinking is a loss, what a backup is compared with, and what ends a loss.

import { describe, expect, test } from 'vitest'
import { findMissingBackups } from '../../../src/backup/copy/missing.ts'
import { findUpgradeRestorePoints } from '../../../src/backup/prune/restore-points.ts'
import { decideRetention } from '../../../src/backup/prune/retention.ts'
import { parseOnlyFlag } from '../../../src/operations/restore/options.ts'
import { listRestoredParts } from '../../../src/operations/restore/restored-parts.ts'
import { openCatalog } from '../../../src/store/catalog.ts'
import { getNormalSizeRecordKey } from '../../../src/store/folders.ts'
import { type CountedPart, exactSize, findLoss, findLosses, measureBackup } from '../../../src/store/loss.ts'
import { writeNormalSizeRecord } from '../../../src/store/normal-size-record.ts'
import { ownKey, strangersKey, trusted } from '../../utils/signing.ts'
import { contentOf } from './content-of.ts'
import { accepted, type Counted, nameOn, normalIn, takeCounted } from './counted-backup.ts'
import { cluster, freshStore } from './sample-backup.ts'

test.each<[CountedPart, number, number, boolean, number?]>([
  ['znodes', 1000, 499, true],
  ['znodes', 1000, 500, false],
  ['znodes', 1000, 100, false, 95],
  ['znodes', 12, 2, true],
  ['znodes', 10, 1, false],
  ['znodes', 1, 0, true],
  ['znodes', 1000, 0, true, 100],
  ['znodes', 0, 0, false],
  ['apps', 1, 0, false],
  ['apps', 2, 0, true],
  ['apps', 5, 1, false],
  ['apps', 9, 4, true],
  ['apps', 10, 5, false],
  ['apps', 9, 1, false, 95],
  ['jobs', 1, 0, false],
  ['jobs', 2, 0, true],
  ['jobs', 5, 1, false],
  ['jobs', 6, 1, true],
])('%s from %i to %i: %s', (part, had, has, isLoss, limit = undefined) => {
  expect(findLoss(part, exactSize(has), { ...exactSize(had), backup: 'B' }, limit) !== undefined).toBe(isLoss)
})

const files = (fields: object) => contentOf('zookeeper-files', fields)
const api = (fields: object) => contentOf('zookeeper-znodes', { zxid: '0x1', ...fields })
const lasting = (lastingZnodes: number, expiringZnodes = 0) => ({ lastingZnodes, expiringZnodes })

test.each([
  ['sessions have ended', files({ znodes: 900, ...lasting(50) }), files({ znodes: 55, ...lasting(50) }), false],
  ['their containers have gone too', files(lasting(450, 400)), files(lasting(50)), false],
  ['sessions hide the loss', files({ znodes: 900, ...lasting(50) }), files({ znodes: 860, ...lasting(5) }), true],
  ['the API follows the files', files({ znodes: 900, ...lasting(50) }), api({ znodes: 54, ...lasting(50) }), false],
  ['the API finds a loss after the files', files(lasting(50)), api(lasting(5)), true],
  ['older files may have counted sessions', files({ znodes: 900, topLevelZnodes: 2 }), files(lasting(50)), false],
  ['an older copy says that it has', api({ znodes: 900, ephemerals: 840 }), api(lasting(50)), false],
  ['an older copy says that it has not', api({ znodes: 900, ephemerals: 0 }), api(lasting(50)), true],
  ['older files are followed by an empty tree', files({ znodes: 900 }), files(lasting(0)), true],
  ['older files are followed by a lower zxid', files({ znodes: 900, exactAt: '0x9' }), files(lasting(50)), true],
  ['a small tree came back empty, and is in use', files({ ...lasting(8), exactAt: '0x9' }), files(lasting(2)), true],
  ['new servers have the same tree', files({ ...lasting(8), exactAt: '0x9' }), files(lasting(8)), false],
])('%s', (_, before, now, isLoss) => {
  const [had, has] = [before, now].map(content => measureBackup({ objects: [{ content } as never] }))
  const normal = had?.znodes ? { znodes: { ...had.znodes, backup: 'B' } } : {}

  expect(findLosses(has ?? {}, normal)).toHaveLength(Number(isLoss))
})

/** The first is of day 10. */
async function nights(...backups: readonly Counted[]) {
  const store = freshStore()
  for (const [index, counted] of backups.entries()) await takeCounted(store, cluster, 10 + index, counted)
  const list = async () => (await openCatalog(store, cluster, { signers: trusted })).all()
  const open = async () => (await normalIn(store, cluster)).openLosses.map(({ part, normal }) => [part, normal.backup])
  return { store, list, open }
}

const [full, tenth] = [{ znodes: 1000 }, { znodes: 100 }]
const sinceFirst = (part: CountedPart) => [[part, nameOn(10)]]

test.each<[string, Counted[], string[][]]>([
  ['stays for many nights', [full, ...Array(5).fill(tenth)], sinceFirst('znodes')],
  ['ends when the data is back', [full, tenth, full], []],
  ['ends when it is accepted', [full, tenth, { ...tenth, ...accepted }, tenth], []],
  ['begins again after that', [full, { ...tenth, ...accepted }, { znodes: 10 }], [['znodes', nameOn(11)]]],
  [
    'is not accepted by a stranger',
    [full, tenth, { ...tenth, ...accepted, signedBy: strangersKey }],
    sinceFirst('znodes'),
  ],
  ['is found after the loss of the key', [{ ...full, signedBy: strangersKey }, tenth], sinceFirst('znodes')],
  [
    'is not ended by a backup that was not compared',
    [full, tenth, { ...full, notCompared: 'x' }],
    sinceFirst('znodes'),
  ],
  [
    'is found behind a backup without the part',
    [
      { ...full, apps: 9 },
      { ...full, apps: 'failed' },
      { ...full, apps: 0 },
    ],
    sinceFirst('apps'),
  ],
  [
    'is not ended by such a backup',
    [
      { ...full, apps: 9 },
      { ...full, apps: 0 },
      { ...full, apps: 'failed', ...accepted },
    ],
    sinceFirst('apps'),
  ],
  [
    'is not made by one',
    [
      { ...full, apps: 9 },
      { ...full, apps: 'failed' },
    ],
    [],
  ],
  [
    'of jobs counts',
    [
      { ...full, jobs: 2 },
      { ...full, jobs: 0 },
    ],
    sinceFirst('jobs'),
  ],
  ['is not seen in another chroot', [{ ...full, chroot: '/kafka' }, tenth], []],
  ['is not ended from another chroot', [full, tenth, { ...full, chroot: '/kafka' }], sinceFirst('znodes')],
  [
    'from before the update is none',
    [
      { older: { znodes: 1000 }, apps: 9 },
      { older: { znodes: 100 }, apps: 0 },
      { ...tenth, apps: 0 },
    ],
    [],
  ],
  [
    'for which 0.9 has failed stays',
    [{ older: { znodes: 60 } }, { older: { znodes: 5, topLevelZnodes: 0 } }, { znodes: 0 }],
    sinceFirst('znodes'),
  ],
])('a loss %s', async (_, backups, losses) => {
  expect(await (await nights(...backups)).open()).toEqual(losses)
})

describe('the record of a restore', () => {
  const record = { backup: nameOn(11), run: 'r', sizes: { znodes: { ...exactSize(100), backup: nameOn(10) } } }

  test.each([
    ['ends the loss of its part', ownKey, cluster, sinceFirst('apps')],
    ['does not count with an unknown signer', strangersKey, cluster, [...sinceFirst('znodes'), ...sinceFirst('apps')]],
    [
      'does not count for another cluster',
      ownKey,
      { ...cluster, id: 'x' },
      [...sinceFirst('znodes'), ...sinceFirst('apps')],
    ],
  ])('%s', async (_, key, owner, losses) => {
    const { store, open } = await nights({ ...full, apps: 9 }, { ...tenth, apps: 0 })
    await writeNormalSizeRecord(store, owner, record, key)

    expect(await open()).toEqual(losses)
  })

  test('hides no later loss, also if it is copied there', async () => {
    const { store, open } = await nights(full, tenth)
    await writeNormalSizeRecord(store, cluster, record, ownKey)
    await takeCounted(store, cluster, 12, { znodes: 10 })
    const [from = '', to = ''] = [11, 12].map(day => getNormalSizeRecordKey(cluster.name, nameOn(day)))
    await store.put(to, await store.get(from))

    expect(await open()).toHaveLength(1)
  })
})

test('prune keeps the backup that each part is compared with, and lets the suspect ones expire', async () => {
  const sizes = [
    [1000, 9],
    [1000, 0],
    [600, 0],
    [290, 0],
    [280, 0],
    [280, 0],
  ] as const
  const { list } = await nights(...sizes.map(([znodes, apps]) => ({ znodes, apps })))
  const rules = { keep: { last: 1, daily: 0, weekly: 0, monthly: 0, yearly: 0 }, zone: 'UTC' }

  const { decisions } = decideRetention((await list()).assessed, rules, new Date())

  expect(decisions.flatMap(({ backup, isKept }) => (isKept ? backup : []))).toEqual([10, 12, 15].map(nameOn))
})

test('a suspect backup from before an upgrade is its way back', async () => {
  const { list } = await nights(full, { ...tenth, purpose: 'before-upgrade' }, tenth)

  const [wayBack] = findUpgradeRestorePoints((await list()).assessed, new Date('2026-11-13'))

  expect(wayBack?.candidates[0]?.backup).toBe(nameOn(11))
})

test('a suspect backup is copied to another store', async () => {
  const [source, target] = [await nights(full, tenth), await nights(full)]

  expect(findMissingBackups(await source.list(), await target.list(), undefined, new Date())).toMatchObject([
    { backup: nameOn(11), problem: { kind: 'suspect' } },
  ])
})

test.each([
  ['zookeeper', ['znodes', 'apps', 'jobs']],
  ['path:/', ['znodes', 'apps', 'jobs']],
  ['path:/marathon/state', ['znodes', 'apps']],
  ['path:/kafka', ['znodes']],
  ['marathon:/web', ['apps']],
  ['metronome', ['jobs']],
  ['etcd', []],
])('--only %s restores %j', (only, parts) => {
  expect(listRestoredParts(parseOnlyFlag(only))).toEqual(parts)
})
