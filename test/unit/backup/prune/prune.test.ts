// Pruning a real directory and a bucket of the S3 double: what goes, what never goes, and what is decided anew right before.
// @module-tag heavy

import { readdir, utimes, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { beforeEach, describe, expect, test } from 'vitest'
import { formatPruneTable, planPrune } from '../../../../src/backup/prune/plan.ts'
import type { ClusterContext } from '../../../../src/cluster/context/cluster-context.ts'
import type { Action } from '../../../../src/plan/actions.ts'
import type { DcosPlan } from '../../../../src/plan/dcos-plan.ts'
import { actionHandlers } from '../../../../src/runs/actions.ts'
import { deleteBackup } from '../../../../src/store/backup-folder.ts'
import { bytesToStream } from '../../../../src/store/bytes.ts'
import { createDirectoryStore } from '../../../../src/store/directory.ts'
import { recordBackupUsedForRestore } from '../../../../src/store/restored.ts'
import type { Store } from '../../../../src/store/store.ts'
import {
  readVerificationRecord,
  type VerificationRecord,
  writeVerificationRecord,
} from '../../../../src/store/verified.ts'
import { stepContextOf } from '../../../utils/contexts.ts'
import { fakeContext } from '../../../utils/fake-world.ts'
import { noteTexts } from '../../../utils/plan-notes.ts'
import { scratch } from '../../../utils/scratch.ts'
import { ownKey, trusted } from '../../../utils/signing.ts'
import { keys } from '../../store/conformance.ts'
import { doubleStore } from '../../store/double-store.ts'
import { backupAt, takeBackupAt } from '../../store/history.ts'
import { listBackups } from '../../store/list-backups.ts'

const cluster = { name: 'orchard', id: 'aa11bb22-0000-4000-8000-00000000cafe' }
const now = new Date('2026-11-25T12:00:00Z')

let root = ''
let store: Store
beforeEach(() => {
  root = scratch()
  store = createDirectoryStore(root)
})

const worldOf = (of: Store, keep: object = { last: 1, daily: 2 }): ClusterContext =>
  fakeContext({ store: of, file: { retention: { keep } } }).ctx

const days = ['2026-11-20T02', '2026-11-21T02', '2026-11-22T02', '2026-11-22T14']
async function takeAll(of: Store = store): Promise<void> {
  for (const day of days) await takeBackupAt(of, cluster, day)
}

const stepContext = stepContextOf({ run: '2026-11-25T120000Z-0000', part: 'remove/x', token: 0 })

const actionsOf = async (ctx: ClusterContext): Promise<readonly Action[]> =>
  (await planPrune(ctx, now)).plan.stages
    .flatMap(({ parts }) => parts)
    .flatMap(part => (part.kind === 'step' ? part.action : []))

const notesOnKept = ({ notes }: DcosPlan) => noteTexts({ notes: notes.filter(({ topic }) => topic !== 'way-back') })

/** As the engine does: looks, and performs what is absent. */
async function carryOut(action: Action, ctx: ClusterContext): Promise<unknown> {
  switch (action.type) {
    case 'remove-backup': {
      const { probe: look, perform } = actionHandlers[action.type]
      return (await look(action, ctx, stepContext)) === 'in-place' ? 'in-place' : perform(action, ctx, stepContext)
    }
    case 'remove-leftover': {
      const { probe: look, perform } = actionHandlers[action.type]
      return (await look(action, ctx, stepContext)) === 'in-place' ? 'in-place' : perform(action, ctx, stepContext)
    }
    case 'discard-uploads': {
      const { probe: look, perform } = actionHandlers[action.type]
      return (await look(action, ctx, stepContext)) === 'in-place' ? 'in-place' : perform(action, ctx, stepContext)
    }
    default:
      throw new Error(`a prune does not ${action.type}`)
  }
}

async function prune(ctx: ClusterContext): Promise<readonly string[]> {
  const evidence: string[] = []
  for (const action of await actionsOf(ctx)) evidence.push(String(await carryOut(action, ctx)))
  return evidence
}

const left = async (of: Store = store): Promise<readonly string[]> =>
  (await listBackups(of, cluster)).whole.map(({ backup }) => backup)

const record = (backup: string, failed: VerificationRecord['failed']): VerificationRecord => ({
  format: 'dcosctl-verified',
  version: 1,
  backup,
  clusterId: cluster.id,
  reached: failed ? {} : { stored: '2026-11-23T00:00:00Z' },
  failed,
})

test('what no rule keeps is removed to the last file, its record with it; a second prune finds nothing to do', async () => {
  await takeAll()
  for (const day of days) await writeVerificationRecord(store, cluster.name, record(backupAt(day), null), ownKey)

  const evidence = await prune(worldOf(store))

  expect(evidence).toEqual([expect.stringMatching(/^4 objects, /), expect.stringMatching(/^4 objects, /)])
  expect(await left()).toEqual([backupAt('2026-11-21T02'), backupAt('2026-11-22T14')])
  expect(await readdir(join(root, 'orchard'))).toEqual([...(await left()), 'verified'])
  expect(await readdir(join(root, 'orchard/verified'))).toEqual((await left()).map(backup => `${backup}.json`))
  expect(await actionsOf(worldOf(store))).toEqual([])
})

test('the table keeps the name of a backup from before a restore on one line', async () => {
  await takeAll()
  const prunePlan = await planPrune(worldOf(store), now)
  const decisions = prunePlan.decisions.map(decision => ({ ...decision, backup: `${decision.backup}-before` }))

  const text = formatPruneTable({ ...prunePlan, decisions }, now)

  expect(text).toContain('keep   2026-11-21T020000Z-7f3a-before ')
  expect(text.split('\n').filter(line => /^(keep|delete| )/.test(line) && line.length > 80)).toEqual([])
})

test('the table names every backup, its fate and the reason, and what is left alone', async () => {
  await takeAll()
  await takeBackupAt(store, { ...cluster, id: 'ffffffff-0000-4000-8000-00000000cafe' }, '2026-11-19T02')
  await writeFile(join(root, 'orchard', backupAt('2026-11-20T02'), 'manifest.json'), '{}')

  const text = formatPruneTable(await planPrune(worldOf(store), now), now)

  expect(`${text.replaceAll(root, '/srv/backups')}\n`).toBe(`\
Prune the backups of orchard in /srv/backups: 1 of 3 will be deleted.

       backup                  age       reason
keep   2026-11-21T020000Z-7f3a 4 d       daily 2026-11-21
delete 2026-11-22T020000Z-7f3a 3 d       not among the last 1; daily: a newer
                                         one of 2026-11-22
keep   2026-11-22T140000Z-7f3a 2 d       last 1; daily 2026-11-22; newest that
                                         is signed and verified

Before anything is deleted, dcosctl reads back 2026-11-22T140000Z-7f3a.
2026-11-19T020000Z-7f3a is kept: it belongs to cluster
  ffffffff-0000-4000-8000-00000000cafe.
Prune keeps backups that are without a valid manifest: 2026-11-20T020000Z-7f3a.
When you no longer need one of them, delete it:
      dcosctl backup remove NAME --reason '…'
`)
  await prune(worldOf(store))
  expect(await keys(store, 'orchard/2026-11-20')).toHaveLength(4)
  expect(await keys(store, 'orchard/2026-11-19')).toHaveLength(4)
})

describe('the newest backup that counts', () => {
  test('is kept although no rule does; those that were never read back take no place and stay', async () => {
    await takeAll()
    await takeBackupAt(store, cluster, '2026-11-23T02', { readBack: false })

    await prune(worldOf(store, {}))

    expect(await left()).toEqual([backupAt('2026-11-22T14'), backupAt('2026-11-23T02')])
  })

  test('is not one that a later verification found wanting: that one takes no place and is left to a person', async () => {
    await takeAll()
    const newest = backupAt('2026-11-22T14')
    await writeVerificationRecord(
      store,
      cluster.name,
      record(newest, { at: '2026-11-23T00:00:00Z', level: 'stored', why: 'flipped' }),
      ownKey,
    )

    const { plan } = await planPrune(worldOf(store, { last: 1 }), now)
    await prune(worldOf(store, { last: 1 }))

    expect(notesOnKept(plan)).toEqual([
      expect.stringMatching(/^Before anything is deleted/),
      expect.stringContaining(`${newest} is damaged. It is kept, and the rules ignore it`),
      expect.stringContaining('dcosctl backup remove NAME'),
    ])
    expect(await left()).toEqual([backupAt('2026-11-22T02'), newest])
  })
})

describe('right before a removal', () => {
  test('a backup that a rule keeps by now is kept', async () => {
    await takeAll()
    const ctx = worldOf(store)
    const [, second] = await actionsOf(ctx) // the morning's of the 22nd, for the afternoon's
    await store.delete(await keys(store, `orchard/${backupAt('2026-11-22T14')}/`))

    expect(second && (await carryOut(second, ctx))).toBe(
      'not deleted after all: last 1; daily 2026-11-22; newest that is signed and verified',
    )

    expect(await left()).toContain(backupAt('2026-11-22T02'))
  })

  test('a manifest that is damaged or of another cluster by now is left alone', async () => {
    await takeAll()
    const ctx = worldOf(store)
    const [first, second] = await actionsOf(ctx)
    await writeFile(join(root, 'orchard', backupAt('2026-11-20T02'), 'manifest.json'), '{}')
    await store.delete(await keys(store, `orchard/${backupAt('2026-11-22T02')}/`))
    await takeBackupAt(store, { ...cluster, id: 'another' }, '2026-11-22T02')

    await expect(first && carryOut(first, ctx)).rejects.toThrow('is not deleted: its bytes do not have the digest')
    await expect(second && carryOut(second, ctx)).rejects.toThrow('is not deleted: it belongs to cluster another')

    expect(await keys(store, 'orchard/')).toHaveLength(16)
  })

  test('another store than the plan shows is refused', async () => {
    await takeAll()
    const [first] = await actionsOf(worldOf(store))
    const other = createDirectoryStore(scratch())

    await expect(first && carryOut(first, worldOf(other))).rejects.toThrow('the cluster file now says')
  })

  test('one that somebody else has removed is in place', async () => {
    await takeAll()
    const ctx = worldOf(store)
    const [first] = await actionsOf(ctx)
    await store.delete(await keys(store, `orchard/${backupAt('2026-11-20T02')}/`))

    expect(first && (await carryOut(first, ctx))).toBe('in-place')
  })
})

test('two prunes side by side come to what one comes to', async () => {
  await takeAll()
  const [one, other] = [worldOf(store), worldOf(store)]
  const [a, b] = [await actionsOf(one), await actionsOf(other)]

  await Promise.all([a.map(action => carryOut(action, one)), b.map(action => carryOut(action, other))].flat())

  expect(await left()).toEqual([backupAt('2026-11-21T02'), backupAt('2026-11-22T14')])
  expect(await readdir(join(root, 'orchard'))).toEqual(await left())
})

describe('what killed runs left', () => {
  async function leftoverOf(hours: number, object = 'mesos/state.json.zst'): Promise<string> {
    const key = `orchard/${backupAt('2026-11-23T02')}/${object}`
    await store.put(key, bytesToStream(Buffer.from('half')))
    const at = new Date(Date.now() - hours * 3_600_000)
    await utimes(join(root, key), at, at)
    return key
  }
  const today = async (ctx: ClusterContext) => (await planPrune(ctx, new Date())).plan

  test('is removed once nothing was written to it for a day, and named', async () => {
    await takeAll()
    await leftoverOf(25)
    const ctx = worldOf(store, { last: 9 })
    const [step] = (await today(ctx)).stages.flatMap(({ parts }) => parts)

    expect(step?.title).toBe(`Delete what is left of ${backupAt('2026-11-23T02')}: 4 B, last write 1 d ago`)
    if (step?.kind === 'step') expect(await carryOut(step.action, ctx)).toBe('1 objects, 4 B')
    expect(await readdir(join(root, 'orchard'))).toEqual(await left())
  })

  test('is left alone while it is younger, and named as well', async () => {
    await leftoverOf(23)

    const plan = await today(worldOf(store))
    const { stages } = plan
    const notes = notesOnKept(plan)

    expect(stages).toEqual([])
    expect(notes).toEqual([
      expect.stringMatching(/T020000Z-7f3a is incomplete: interrupted or still being written. Last write 23 h ago/),
    ])
  })

  test('is left alone when something is written to it between plan and removal', async () => {
    await leftoverOf(25)
    const ctx = worldOf(store)
    const [step] = (await today(ctx)).stages.flatMap(({ parts }) => parts)
    await leftoverOf(0, 'mesos/flags.json.zst')

    if (step?.kind === 'step')
      expect(await carryOut(step.action, ctx)).toMatch(/^not deleted: something was written to it at /)

    expect(await keys(store, 'orchard/')).toHaveLength(2)
  })

  test('is never a backup whose manifest a listing leaves out', async () => {
    await takeBackupAt(store, cluster, '2026-11-20T02')
    const lying: Store = {
      ...store,
      async *list(prefix) {
        for await (const listed of store.list(prefix))
          if (!listed.key.endsWith('manifest.json')) yield { ...listed, modifiedAt: new Date('2026-11-20T02:00:00Z') }
      },
    }
    const ctx = worldOf(lying)
    const [step] = (await today(ctx)).stages.flatMap(({ parts }) => parts)

    if (step?.kind === 'step') expect(await carryOut(step.action, ctx)).toBe('not deleted: it is a complete backup')

    expect(await left()).toEqual([backupAt('2026-11-20T02')])
  })

  test('of a prune that was cut short behind the manifest is ended by the next one', async () => {
    await takeAll()
    const backup = backupAt('2026-11-20T02')
    await store.delete([`orchard/${backup}/manifest.json`])
    const old = new Date(Date.now() - 90_000_000)
    for (const key of await keys(store, `orchard/${backup}/`)) await utimes(join(root, key), old, old)
    const ctx = worldOf(store, { last: 9 })

    for (const { parts } of (await today(ctx)).stages)
      for (const part of parts) if (part.kind === 'step') await carryOut(part.action, ctx)

    expect(await keys(store, `orchard/${backup}/`)).toEqual([])
    expect(await left()).toHaveLength(3)
  })
})

describe('in a bucket', () => {
  const locked = async () => {
    const { double, store: bucket } = await doubleStore({ buckets: { backups: { lock: true } } })
    await takeAll(bucket)
    return { bucket, versions: double.buckets.get('backups')?.objects ?? new Map() }
  }

  test('what is locked is kept and says until when; once the lock has ended it goes', async () => {
    const { bucket, versions } = await locked()
    const until = new Date(Date.now() + 5 * 86_400_000)
    const ofFirst = [...versions].filter(([key]) => key.includes('2026-11-20')).flatMap(([, all]) => all)
    for (const version of ofFirst) version.retention = { mode: 'GOVERNANCE', until }
    const ctx = worldOf(bucket)
    const { decisions } = await planPrune(ctx, now)

    await prune(ctx)

    const [decision] = decisions
    expect(decision).toEqual({
      backup: backupAt('2026-11-20T02'),
      isKept: true,
      reason: `kept until ${until.toISOString()} by Object Lock`,
    })
    expect((await left(bucket))[0]).toBe(backupAt('2026-11-20T02'))
    for (const version of ofFirst) version.retention = { mode: 'GOVERNANCE', until: new Date(Date.now() - 1) }
    await prune(ctx)
    expect((await left(bucket))[0]).toBe(backupAt('2026-11-21T02'))
  })

  test('one object that is locked keeps its backup whole', async () => {
    const { bucket, versions } = await locked()
    const [version] = versions.get(`orchard/${backupAt('2026-11-20T02')}/mesos/state.json.zst`) ?? []
    const until = new Date(Date.now() + 86_400_000)
    if (version) version.retention = { mode: 'COMPLIANCE', until }

    const [evidence] = await prune(worldOf(bucket))

    expect(evidence).toBe(`kept until ${until.toISOString()} by Object Lock`)
    expect(await keys(bucket, `orchard/${backupAt('2026-11-20T02')}/`)).toHaveLength(4)
  })

  test('with versions what is removed is hidden, its versions stay, and the plan says what that costs', async () => {
    const { bucket, versions } = await locked()
    const ctx = worldOf(bucket)

    const { plan } = await planPrune(ctx, now)
    await prune(ctx)

    expect(notesOnKept(plan)).toEqual([
      expect.stringMatching(/^Before anything is deleted/),
      expect.stringMatching(/^bucket backups keeps old versions: .* cost money until a lifecycle rule/),
    ])
    expect(await left(bucket)).toEqual([backupAt('2026-11-21T02'), backupAt('2026-11-22T14')])
    const manifest = versions.get(`orchard/${backupAt('2026-11-20T02')}/manifest.json`)
    expect(manifest?.map((version: { isMarker: boolean }) => version.isMarker)).toEqual([false, true])
  })

  test('uploads beside whole backups are taken back once nothing came for a day; a part that came today keeps one', async () => {
    const { double, store: bucket } = await doubleStore()
    await takeAll(bucket)
    const uploads = double.buckets.get('backups')?.uploads
    const old = new Date(Date.now() - 2 * 86_400_000)
    const base = { initiated: old, headers: {}, retention: undefined, wantsCrc32: false }
    const part = { bytes: Buffer.from('x'), etag: '"x"', crc32: undefined, modified: new Date() }
    const dead = `orchard/${backupAt('2026-11-22T14')}/mesos/state.json.zst`
    uploads?.set('dead', { ...base, id: 'dead', key: dead, parts: new Map() })
    uploads?.set('slow', { ...base, id: 'slow', key: `${dead}-slow`, parts: new Map([[1, part]]) })
    const ctx = worldOf(bucket, { last: 9 })
    const [step] = (await planPrune(ctx, new Date())).plan.stages.flatMap(({ parts }) => parts)

    if (step?.kind === 'step') expect(step.action).toMatchObject({ type: 'discard-uploads', keys: [dead] })
    if (step?.kind === 'step') expect(await carryOut(step.action, ctx)).toBe('1 cancelled')

    expect((await Array.fromAsync(bucket.unfinished(''))).map(({ key }) => key)).toEqual([`${dead}-slow`])
    expect(await left(bucket)).toHaveLength(4)
  })
})

test('without rules in the cluster file nothing is pruned', async () => {
  await takeAll()

  await expect(planPrune(fakeContext({ store }).ctx, now)).rejects.toMatchObject({ code: 'USAGE' })
})

test('a record whose backup was removed is not read as another’s', async () => {
  await takeAll()
  await writeVerificationRecord(store, cluster.name, record(backupAt('2026-11-20T02'), null), ownKey)

  await prune(worldOf(store))

  expect(await readVerificationRecord(store, cluster, backupAt('2026-11-20T02'), trusted)).toBeUndefined()
})

test('a large store is not listed for each deletion, and a restore that begins meanwhile still keeps its backup', async () => {
  const hours = Array.from({ length: 150 }, (_, hour) =>
    new Date(Date.UTC(2026, 10, 1, hour)).toISOString().slice(0, 13),
  )
  const [first = '', second = '', third = ''] = await Promise.all(hours.map(hour => takeBackupAt(store, cluster, hour)))
  let listings = 0
  const list: Store['list'] = prefix => {
    if (prefix === 'orchard/') listings++
    return store.list(prefix)
  }
  const ctx = worldOf({ ...store, list }, { hourly: 147 })
  const actions = await actionsOf(ctx)
  listings = 0

  for (const action of actions.slice(0, 2)) await carryOut(action, ctx)
  expect(listings).toBe(1)
  await recordBackupUsedForRestore(store, 'orchard', third, 'marathon')
  for (const action of actions.slice(2)) await carryOut(action, ctx)

  const left = await readdir(join(root, 'orchard'))
  expect([first, second, third].filter(backup => left.includes(backup))).toEqual([third])
})

test('a large store is listed again once the backup that was read back is gone', async () => {
  const hours = Array.from({ length: 150 }, (_, hour) =>
    new Date(Date.UTC(2026, 10, 1, hour)).toISOString().slice(0, 13),
  )
  const backups = await Promise.all(hours.map(hour => takeBackupAt(store, cluster, hour)))
  const ctx = worldOf(store, { hourly: 148 })
  const actions = await actionsOf(ctx)

  for (const action of actions.slice(0, 1)) await carryOut(action, ctx)
  await deleteBackup(store, cluster, backups.at(-1) ?? '')
  for (const action of actions.slice(1)) await carryOut(action, ctx)

  expect(await readdir(join(root, 'orchard'))).toContain(backups[1])
})
