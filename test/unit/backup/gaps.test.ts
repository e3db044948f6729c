// A backup that lacks something says so, and does not push out the last one that has it.

import { expect, test } from 'vitest'
import { decideRetention } from '../../../src/backup/prune/retention.ts'
import { describeRestorability } from '../../../src/backup/read/restorable-text.ts'
import { addOmissionKinds } from '../../../src/plan/migrate/omissions.ts'
import { copyBackupAndReportGaps } from '../../../src/runs/backup-command/shortfall.ts'
import { getComponentsThatFailedToCopy } from '../../../src/store/gaps.ts'
import type { Manifest } from '../../../src/store/manifest.ts'
import { fakeContext } from '../../utils/fake-world.ts'
import fc from '../../utils/fast-check.ts'
import { backupAt } from '../store/history.ts'
import { assessed } from '../store/list-backups.ts'
import { freshStore, writeSample } from '../store/sample-backup.ts'

const rules = { keep: { last: 1, daily: 0, weekly: 0, monthly: 0, yearly: 0 }, zone: 'UTC' }

const mainOnly = { used: 'main', copyTargetStores: [], failedStores: [] }

/** A backup for each night, without the kinds named for it. */
const nights = (whole: Manifest, lacking: readonly (readonly string[])[]): Manifest[] =>
  lacking.map((kinds, night) => ({
    ...whole,
    backup: backupAt(`2026-11-${10 + night}T02`),
    objects: whole.objects.filter(({ content }) => !kinds.includes(content.kind)),
    absent: kinds.map(what => ({ what, why: 'it is down' })),
  }))

test('what releases left out on purpose is no gap', () => {
  const gap = { what: 'bootstrap genconf', why: 'not copied while ZooKeeper has no quorum' }
  const absent = [
    { what: 'etcd', why: 'this cluster has none: dcos-etcdctl is not there' },
    { what: 'bootstrap genconf', why: 'the cluster file names no bootstrap host' },
    { what: 'bootstrap genconf/serve', why: '1 GiB that can be generated again' },
    { what: 'which znodes are containers or have a TTL', why: "ZooKeeper's API shows them like persistent ones" },
    gap,
  ]

  expect(getComponentsThatFailedToCopy(addOmissionKinds({ absent }))).toEqual([gap])
})

test('a gap ends the backup with 3, and the backup is kept', async () => {
  const [whole, lacking] = nights((await writeSample(freshStore(), { readBack: true })).manifest, [
    [],
    ['marathon-groups'],
  ])
  const { file } = fakeContext({ file: { retention: rules } }).ctx

  expect(await copyBackupAndReportGaps(file, {}, whole && assessed(whole), mainOnly)).toBeUndefined()
  expect(await copyBackupAndReportGaps(file, {}, lacking && assessed(lacking), mainOnly)).toMatchObject({
    exitCode: 3,
    message: 'Backup 2026-11-11T020000Z-7f3a lacks marathon-groups: it is down.',
    state: 'The backup is kept.',
  })
})

test('whatever the nights lack, pruning keeps the newest of each part and nothing more, and may be repeated', async () => {
  const { manifest } = await writeSample(freshStore(), { readBack: true })
  const kinds = ['marathon-groups', 'mesos-registry']
  const keptOf = (all: readonly Manifest[]) => {
    const { decisions } = decideRetention(
      all.map(one => assessed(one)),
      rules,
      new Date(),
    )
    return all.filter((_, index) => decisions[index]?.isKept)
  }

  await fc.assert(
    fc.property(fc.array(fc.subarray(kinds), { minLength: 1, maxLength: 6 }), lacking => {
      const all = nights(manifest, lacking)
      const needed = [all.length - 1, ...kinds.map(kind => lacking.findLastIndex(night => !night.includes(kind)))]
      const kept = keptOf(all)

      expect(kept).toEqual(all.filter((_, index) => needed.includes(index)))
      expect(keptOf(kept)).toEqual(kept)
    }),
  )
})

test.each([{ last: 3 }, { daily: 3 }])('backups of an emptied tree push out no good one, with %o', async keep => {
  const { manifest } = await writeSample(freshStore(), { readBack: true })
  const emptied = { kind: 'empty', brief: 'empty', why: 'it holds no znode' } as const
  const all = nights(manifest, Array(8).fill([])).map((one, night) => ({
    ...assessed(one),
    ...(night >= 4 && { problem: emptied }),
  }))

  const { decisions } = decideRetention(all, { ...rules, keep: { ...rules.keep, last: 0, ...keep } }, new Date())

  expect(decisions.map(({ isKept }) => isKept)).toEqual([false, true, true, true, false, true, true, true])
})

test('a gap is named also beside another limit', () => {
  const restores = [
    { what: 'zookeeper', can: 'yes' },
    { what: 'metronome', can: 'absent' },
  ] as const
  const gaps = [{ what: 'etcd', why: 'it is down' }]

  expect(describeRestorability({ restores, gaps, problem: undefined } as never, true).at(-1)).toBe(
    'Everything else in it can be restored, but it lacks etcd.',
  )
})
