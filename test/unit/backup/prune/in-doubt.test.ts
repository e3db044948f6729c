// What a prune keeps in doubt, and that the operator can still delete it.
import { afterEach, expect, test, vi } from 'vitest'
import { buildBackupListReport } from '../../../../src/backup/copy/list.ts'
import { recordWrittenBackup } from '../../../../src/backup/copy/lost-backups.ts'
import { planRemoveOrForgetLostBackup } from '../../../../src/backup/copy/remove.ts'
import { formatPruneTable, planPrune } from '../../../../src/backup/prune/plan.ts'
import type { ClusterContext } from '../../../../src/cluster/context/cluster-context.ts'
import { updateWrittenBackupsStateFile } from '../../../../src/cluster/discovery/store/written-backups.ts'
import type { DcosPlan } from '../../../../src/plan/dcos-plan.ts'
import { listTopLevelSteps } from '../../../../src/plan/types.ts'
import { actionHandlers } from '../../../../src/runs/actions.ts'
import { deleteBackup } from '../../../../src/store/backup-folder.ts'
import { StoreError } from '../../../../src/store/store.ts'
import { backupsIn, dayMs, nightlyStore } from '../../../simulation/backups/nightly-store.ts'
import { stepContextOf } from '../../../utils/contexts.ts'
import { scratch } from '../../../utils/scratch.ts'

vi.mock('../../../../src/backup/read/versions-of-masters.ts', () => ({ fetchMasterDcosVersions: async () => [] }))
afterEach(() => void vi.useRealTimers())

async function carryOut({ plan }: { readonly plan: DcosPlan }, ctx: ClusterContext): Promise<void> {
  for (const { action } of listTopLevelSteps(plan))
    await actionHandlers[action.type].perform(action as never, { ...ctx, cache: new Map() }, stepContextOf())
}

function site(keep: object) {
  const nightly = nightlyStore(keep)
  const ctx: ClusterContext = { ...nightly.ctx, stateFolder: scratch() }
  const fresh = () => ({ ...ctx, cache: new Map() })
  return {
    ...nightly,
    ctx,
    keysOf: (backup: string) => [...nightly.store.objects.keys()].filter(key => key.includes(backup)),
    pruneAll: async () => carryOut(await planPrune(fresh(), new Date()), ctx),
    remove: async (backup: string) => carryOut(await planRemoveOrForgetLostBackup(fresh(), backup, 'test'), ctx),
    texts: async () => [
      formatPruneTable(await planPrune(fresh(), new Date()), new Date()),
      (await buildBackupListReport(fresh(), undefined)).text,
    ],
    wait: (days: number) => vi.setSystemTime(Date.now() + days * dayMs),
  }
}

test('a backup with an archived object stays, takes no place, and can be removed by name', async () => {
  const { take, store, prune, remove, texts } = site({ last: 2 })
  const [, second = '', archived = '', newest = ''] = [take(), take(), take(), take()]
  store.archived.add(`orchard/${archived}/zookeeper/files.tar.zst`)

  expect(await prune()).toEqual([second, archived, newest])
  for (const text of await texts()) expect(text).toMatch(new RegExp(`archived: ${archived}[^]*backup remove NAME`))
  await remove(archived)
  expect(backupsIn(store)).toEqual([second, newest])
})

test('within never counts from a future date', async () => {
  const { take, prune, texts } = site({ within: '7d' })
  const taken = [take(), take(), take(), take({ hostOffMs: 30 * dayMs, storeOffMs: 30 * dayMs })]

  expect(await prune()).toEqual(taken)
  for (const text of await texts()) expect(text).toContain(`dated in the future: ${taken[3]}`)
})

test('complete backups do not expire while later ones lack a part, and those do', async () => {
  const { take, prune } = site({ within: '2d' })
  const complete = [take(), take(), take(), take()]
  const incomplete = Array.from({ length: 6 }, () => take({ lacks: ['iam-database'] }))

  expect(await prune()).toEqual([...complete.slice(1), ...incomplete.slice(3)])
})

test.each(['verified', 'restored', 'written here'])('a backup that was %s outlives its manifest', async evidence => {
  const { take, store, ctx, pruneAll, keysOf, wait, remove, texts } = site({ last: 10 })
  const [, lost = ''] = [take(), take()]
  if (evidence === 'written here')
    await updateWrittenBackupsStateFile(ctx, () => ({ stores: { '/main': { newest: lost } } }))
  else store.write(`orchard/verified/${lost}.json${evidence === 'restored' ? '.restored' : ''}`, Buffer.from('{}'))
  store.objects.delete(`orchard/${lost}/manifest.json`)
  const before = keysOf(lost)
  wait(2)

  await pruneAll()

  expect(keysOf(lost)).toEqual(before)
  for (const text of await texts()) expect(text).toContain(`without a valid manifest: ${lost}`)
  await remove(lost)
  expect(keysOf(lost)).toEqual([`orchard/removed/${lost}.json`])
})

test('so does each of several that were the newest from this host', async () => {
  const { take, store, ctx, pruneAll, keysOf, wait } = site({ last: 10 })
  const lost: string[] = []
  for (const isLost of [false, true, true, true, false, false]) {
    const backup = take()
    await recordWrittenBackup(ctx, backup)
    if (!isLost) continue
    lost.push(backup)
    store.objects.delete(`orchard/${backup}/manifest.json`)
  }
  const before = lost.map(keysOf)
  wait(2)

  await pruneAll()

  expect(lost.map(keysOf)).toEqual(before)
})

test('a backup whose manifest is archived is removed unread, with a warning if no good one is left', async () => {
  const { take, store, ctx, keysOf, remove } = site({ last: 10 })
  const [old = '', newest = ''] = [take(), take()]
  for (const key of keysOf(old)) store.archived.add(key)
  const removal = await planRemoveOrForgetLostBackup(ctx, old, 'test')
  expect(removal).toMatchObject({ preview: expect.stringContaining("can't tell what it holds"), warning: '' })

  await remove(newest)

  await expect(carryOut(removal, ctx)).rejects.toThrow('may be the ONLY good backup')
  expect((await planRemoveOrForgetLostBackup(ctx, old, 'test')).warning).toContain('may be the ONLY good backup')
  await remove(old)
  expect(keysOf(old)).toEqual([`orchard/removed/${old}.json`])
})

test.each([1, 2, 3])('a deletion that was cut off after %i requests is finished by the next prune', async count => {
  const { take, store, ctx, pruneAll, keysOf, wait } = site({ last: 10 })
  const [half = ''] = [take(), take()]
  store.write(`orchard/verified/${half}.json`, Buffer.from('{}'))
  let left = count
  const cutOff = (keys: readonly string[]) =>
    left-- > 0 ? store.delete(keys) : Promise.reject(new StoreError('unreachable', '/main', 'cut off'))
  await expect(deleteBackup({ ...store, delete: cutOff }, ctx.file.cluster, half)).rejects.toThrow('cut off')
  wait(2)

  await pruneAll()

  expect(keysOf(half)).toEqual([])
})

test('backup remove looks again, and stops if a prune has taken the others meanwhile', async () => {
  const { take, ctx, store, prune } = site({ last: 1 })
  const [, , newest = ''] = [take(), take(), take()]
  const removal = await planRemoveOrForgetLostBackup(ctx, newest, 'test')
  await prune()

  await expect(carryOut(removal, ctx)).rejects.toThrow('is the ONLY good backup')
  expect(backupsIn(store)).toEqual([newest])
})
