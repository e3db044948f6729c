// Random histories of nights, upgrades, damage, wrong clocks, outages, copies and prunes, in two simulated stores.
// More of them:  HISTORIES=20000 npx vitest run test/simulation/backups/histories.test.ts
// @module-tag heavy
// @module-tag long
import { afterEach, expect, test, vi } from 'vitest'
import { copyMissingBackups } from '../../../src/backup/copy/copy.ts'
import { buildBackupListReport } from '../../../src/backup/copy/list.ts'
import { showBackup } from '../../../src/backup/read/show.ts'
import { verifyBackups } from '../../../src/backup/verify/verify-backups.ts'
import type { DcosctlError } from '../../../src/base/errors.ts'
import { shell } from '../../../src/base/text/suggestion.ts'
import type { ClusterContext } from '../../../src/cluster/context/cluster-context.ts'
import { getContextForStore } from '../../../src/cluster/context/stores.ts'
import { createHealthCheckDataSource } from '../../../src/health/checklist/health-check-data.ts'
import { backupHealthChecks } from '../../../src/health/checks/backups.ts'
import { getBackupStatus } from '../../../src/health/status/backup-status.ts'
import { checkBackupRestorable } from '../../../src/operations/restore/bad-backup.ts'
import type { Manifest } from '../../../src/store/manifest.ts'
import { StoreError } from '../../../src/store/store.ts'
import { fakeContext } from '../../utils/fake-world.ts'
import fc from '../../utils/fast-check.ts'
import { extendedUnless } from '../../utils/sampling.ts'
import { type MemoryStore, memoryStore } from './memory-store.ts'
import { backupsIn, dayMs, type Night, pruneOnce, startFakeClock, writeNight } from './nightly-store.ts'
import { heldBy, readTruth } from './oracle.ts'

const opened = vi.hoisted(() => new Map<string, unknown>())
vi.mock('../../../src/backup/read/versions-of-masters.ts', () => ({ fetchMasterDcosVersions: async () => [] }))
vi.mock('../../../src/cluster/discovery/nodes/dcos-versions.ts', () => ({ fetchDcosVersionsOfMasters: async () => [] }))
vi.mock('../../../src/cluster/context/open-store.ts', async original => ({
  ...(await original<object>()),
  openStore: async ({ store }: { store: { directory: string } }) => opened.get(store.directory),
}))
afterEach(() => void vi.useRealTimers())

const names = ['main', 'offsite'] as const
type StoreName = (typeof names)[number]

const seldom = <T>(usual: T, ...others: T[]) =>
  fc.oneof({ weight: 7, arbitrary: fc.constant(usual) }, { weight: 1, arbitrary: fc.constantFrom(...others) })
const store = fc.constantFrom(...names)
const is = <K extends string>(kind: K) => fc.constant(kind)
const offMs = seldom(0, -30 * dayMs, -3_600_000, 3_600_000, 30 * dayMs)

const night = fc.record({
  is: is('night'),
  way: seldom<'files' | 'api' | 'stopped'>('files', 'api', 'api', 'stopped'),
  lacks: seldom<string[]>([], ['marathon-groups'], ['iam-database'], ['marathon-groups', 'iam-database']),
  noMajority: seldom(false, true),
  offMs,
  wrongClock: fc.constantFrom('host', 'store', 'both'),
})
const damage = fc.record({
  is: fc.constantFrom('lose', 'cut', 'flip'),
  store,
  fromNewest: fc.nat(2),
  object: fc.constantFrom('zookeeper/', 'zookeeper/', 'replicated-log/', 'marathon/', 'iam/'),
})
const event = fc.oneof(
  { weight: 9, arbitrary: night },
  { weight: 3, arbitrary: damage },
  { weight: 2, arbitrary: fc.record({ is: is('upgrade-one-master'), isMarked: fc.boolean() }) },
  { weight: 2, arbitrary: fc.record({ is: is('prune'), store, offMs }) },
  fc.record({ is: is('lose-or-deploy-apps') }),
  fc.record({ is: is('archive'), store, fromNewest: fc.nat(4) }),
  fc.record({ is: is('lose-key'), nights: fc.constantFrom(1, 3) }),
  fc.record({ is: is('wait'), days: fc.constantFrom(10, 40) }),
  fc.record({ is: is('go-or-come'), store }),
  fc.record({ is: is('copy'), store }),
  fc.record({ is: is('verify'), store, fromNewest: fc.nat(2) }),
)
type Event = typeof event extends fc.Arbitrary<infer E> ? E : never

const history = fc.record({
  keep: fc.constantFrom(
    { last: 1 },
    { last: 2 },
    { last: 1, daily: 2 },
    { weekly: 1, monthly: 2 },
    { within: '3d' },
    { within: '2w', hourly: 2 },
    { hourly: 1 },
  ),
  events: fc.array(event, { minLength: 3, maxLength: 18, size: 'max' }),
  looksAt: store,
})

/** What has happened, by a clock that is right. */
function startModel(keep: { within?: string; [rule: string]: unknown }) {
  startFakeClock()
  const stores = { main: memoryStore('/main'), offsite: memoryStore('/offsite') }
  for (const name of names) opened.set(`/${name}`, stores[name])
  const file = { retention: { keep }, store: { directory: '/main' }, copies: { offsite: { directory: '/offsite' } } }
  const { ctx } = fakeContext({ store: stores.main, file: { ...file, encryption: 'none' }, agents: 0 })
  return {
    stores,
    worldOf: (name: StoreName): ClusterContext => ({ ...getContextForStore(ctx, name), cache: new Map() }),
    cluster: ctx.file.cluster,
    /** Oldest first. */
    taken: [] as string[],
    versions: [1, 1],
    apps: 10,
    /** Nights until the signing key is back. */
    unsignedNights: 0,
    withinMs: { '3d': 3 * dayMs, '2w': 14 * dayMs }[keep.within ?? ''],
    /** By the right clock; only of the complete ones. */
    completedMs: new Map<string, number>(),
    wereClocksRight: true,
    upgrades: [] as { version: string; settledMs?: number }[],
    /** `STORE BACKUP OBJECT`, if a verification has seen that it is damaged. */
    shown: new Set<string>(),
  }
}
type Model = ReturnType<typeof startModel>

function take(model: Model, more: Night): void {
  vi.setSystemTime(Date.now() + dayMs)
  const versions = model.versions.map(minor => `2.${minor}.0`)
  const up = Object.values(model.stores).filter(({ isDown }) => !isDown)
  const isSigned = model.unsignedNights-- <= 0
  const backup = writeNight(up, model.cluster, model.taken.length + 1, {
    ...more,
    versions,
    apps: model.apps,
    isSigned,
  })
  model.taken.push(backup)
  if (isSigned && !more.lacks?.length && !more.noMajority) model.completedMs.set(backup, Date.now())
  if (versions[0] === versions[1])
    for (const upgrade of model.upgrades) if (upgrade.version !== versions[0]) upgrade.settledMs ??= Date.now()
}

const nthNewest = (model: Model, store: MemoryStore, fromNewest: number): string | undefined =>
  model.taken.filter(backup => backupsIn(store).includes(backup)).at(-1 - fromNewest)

async function play(model: Model, event: Event): Promise<void> {
  switch (event.is) {
    case 'night': {
      const { offMs, wrongClock, ...more } = event
      model.wereClocksRight &&= offMs === 0
      return take(model, {
        ...more,
        hostOffMs: wrongClock === 'store' ? 0 : offMs,
        storeOffMs: wrongClock === 'host' ? 0 : offMs,
      })
    }
    case 'upgrade-one-master': {
      const [first = 0, second = 0] = model.versions
      if (first === second) take(model, { isOfUpgrade: event.isMarked })
      if (first === second) model.upgrades.push({ version: `2.${first}.0` })
      model.versions = first === second ? [first + 1, second] : [first, first]
      return
    }
    case 'lose-or-deploy-apps':
      model.apps = 11 - model.apps
      return
    case 'archive': {
      const store = model.stores[event.store]
      const prefix = `orchard/${nthNewest(model, store, event.fromNewest)}/zookeeper/`
      for (const key of store.objects.keys()) if (key.startsWith(prefix)) store.archived.add(key)
      return
    }
    case 'lose-key':
      model.unsignedNights = event.nights
      return
    case 'wait':
      return void vi.setSystemTime(Date.now() + event.days * dayMs)
    case 'go-or-come':
      model.stores[event.store].isDown = !model.stores[event.store].isDown
      return
    case 'prune':
      return prune(model, event.store, event.offMs)
    case 'copy':
      return copy(model, event.store)
    case 'verify':
      return verify(model, event.store, event.fromNewest)
    default: {
      const store = model.stores[event.store]
      const prefix = `orchard/${nthNewest(model, store, event.fromNewest)}/${event.object}`
      for (const key of [...store.objects.keys()].filter(one => one.startsWith(prefix)))
        event.is === 'lose' ? store.objects.delete(key) : store[event.is](key)
    }
  }
}

async function prune(model: Model, name: StoreName, offMs: number): Promise<void> {
  const store = model.stores[name]
  const before = readTruth(store)
  const nowMs = Date.now()
  vi.setSystemTime(nowMs + offMs)
  store.offMs = -offMs
  const pruning = pruneOnce(model.worldOf(name))
  await (store.isDown ? expect(pruning).rejects.toBeInstanceOf(StoreError) : pruning)
  vi.setSystemTime(nowMs)
  store.offMs = 0
  const after = readTruth(store)

  expect(heldBy(after), 'the kinds of data after a prune').toEqual(heldBy(before))
  const inDoubt = before.filter(({ isArchived, isSigned }) => isArchived || !isSigned).map(({ backup }) => backup)
  expect(backupsIn(store), 'archived and unsigned backups').toEqual(expect.arrayContaining(inDoubt))
  const completeMs = (truth: (typeof before)[number]) => model.completedMs.get(truth.backup) ?? Number.NEGATIVE_INFINITY
  const youngEnoughMs = Math.max(...before.map(completeMs)) - (model.withinMs ?? Number.NEGATIVE_INFINITY)
  for (const truth of model.wereClocksRight ? before : [])
    if (model.completedMs.has(truth.backup) && completeMs(truth) >= youngEnoughMs)
      expect(backupsIn(store), 'the complete backups within the time').toContain(truth.backup)
  const newest = model.taken.findLast(backup => before.some(one => one.backup === backup && one.isIntact))
  if (newest) expect(backupsIn(store), 'the intact backup that was taken last').toContain(newest)
  const restores = (truths: typeof before, version: string) => truths.some(one => one.restoresVersion === version)
  for (const { version, settledMs = nowMs } of model.wereClocksRight ? model.upgrades : [])
    if (nowMs - settledMs < 30 * dayMs && restores(before, version))
      expect(restores(after, version), `the way back to ${version}`).toBe(true)
}

async function copy(model: Model, from: StoreName): Promise<void> {
  if (names.some(name => model.stores[name].isDown)) return
  const to = from === 'main' ? 'offsite' : 'main'
  const copied = async () => {
    const { json } = await copyMissingBackups(model.worldOf('main'), { from, plan: false, quiet: true })
    return json.backups.flatMap(one => (one.status === 'copied' && one.to === to ? (one.backup ?? []) : []))
  }
  const first = await copied()
  for (const { backup, isIntact } of readTruth(model.stores[to]))
    if (first.includes(backup)) expect(isIntact, `the copy of ${backup}`).toBe(true)
  const isAllWell =
    model.wereClocksRight &&
    names.every(name => readTruth(model.stores[name]).every(one => one.isIntact && !one.isArchived))
  if (!isAllWell) return
  await prune(model, to, 0)
  expect(backupsIn(model.stores[to]), 'what prune keeps of what was copied').toEqual(expect.arrayContaining(first))
  expect(await copied(), 'what is copied after a prune').toEqual([])
}

async function verify(model: Model, name: StoreName, fromNewest: number): Promise<void> {
  const store = model.stores[name]
  const truth = readTruth(store).find(({ backup }) => backup === nthNewest(model, store, fromNewest))
  if (!truth || truth.isArchived || store.isDown) return
  const flags = { level: 'stored', open: false, drill: false, all: false, record: true } as const
  const asked = { ...flags, drillNode: undefined, zookeeperHome: undefined }
  const { json, error } = await verifyBackups(model.worldOf(name), truth.backup, asked)

  for (const object of truth.wrong) model.shown.add(`${name} ${truth.backup} ${object}`)
  expect(error === undefined, 'whether verify passes').toBe(truth.isIntact && truth.isSigned)
  expectNoFalsePromise(model, name, truth.backup, 'restores' in json ? json.restores : [])
}

function expectNoFalsePromise(
  model: Model,
  name: StoreName,
  backup: string,
  restores: readonly { what: string; can: string }[],
): void {
  const truth = readTruth(model.stores[name]).find(one => one.backup === backup)
  const isKnown = (object: string) =>
    truth?.wrongInListing.includes(object) || model.shown.has(`${name} ${backup} ${object}`)
  const promised = restores.filter(({ can }) => can === 'yes' || can === 'depends')
  for (const { what } of promised) {
    expect(truth?.reads[what]?.length, `${backup} has something for ${what}`).toBeGreaterThan(0)
    expect(truth?.reads[what]?.filter(isKnown), `known damage, though ${backup} restores ${what}`).toEqual([])
  }
}

async function expectAgreement(model: Model, name: StoreName): Promise<void> {
  const truths = readTruth(model.stores[name])
  if (truths.length === 0) return
  const inThatStore = model.worldOf(name)
  const ctx = { ...inThatStore, file: { ...inThatStore.file, copies: undefined }, copy: undefined }
  const { restorable, damaged, whole } = (await buildBackupListReport(ctx, undefined)).json
  const shown = (await showBackup(ctx, 'latest')).json
  const status = await getBackupStatus(ctx, Promise.resolve([]))
  const seen = createHealthCheckDataSource(ctx, new AbortController().signal, { past: [], periodSeconds: 0 })
  const check = (id: string) => backupHealthChecks.find(one => one.id === id)?.ask(seen, 1e6)

  for (const { backup, restores } of restorable) expectNoFalsePromise(model, name, backup, restores)
  const isDamaged = (backup: string) => damaged.some(one => one.backup === backup)
  for (const { backup, wrongInListing, isIntact } of truths) {
    if (wrongInListing.length > 0) expect(isDamaged(backup), `list calls ${backup} damaged`).toBe(true)
    if (isIntact) expect(isDamaged(backup), `list calls ${backup} damaged`).toBe(false)
  }
  const order = restorable.map(({ backup }) => backup)
  if (model.wereClocksRight) expect(order).toEqual(model.taken.filter(backup => order.includes(backup)))
  expect({ backup: shown.backup, restores: shown.restores }).toEqual({
    backup: order.at(-1),
    restores: restorable.at(-1)?.restores,
  })
  const newestGood = restorable.findLast(({ isGood }) => isGood)?.backup
  expect(status.newest?.backup, 'the newest good one of status').toBe(newestGood)
  expect((await check('backup-fresh'))?.observed).toContain(newestGood ?? 'no backup')
  const newer = order.slice(order.indexOf(newestGood ?? '') + 1)
  expect((await check('backup-intact'))?.passed, 'backup-intact').toBe(!newer.some(isDamaged))
  for (const manifest of whole.slice(-2)) await expectHonestRestore(model, name, ctx, manifest)
}

/** Its first look, before it reads any object: it refuses what the listing shows to be lost, and suggests nothing like it. */
async function expectHonestRestore(
  model: Model,
  name: StoreName,
  ctx: ClusterContext,
  manifest: Manifest,
): Promise<void> {
  const { backup } = manifest
  const formatCommand = (other: string) => shell`dcosctl restore ${other}`
  const refusal = await checkBackupRestorable(
    ctx,
    { kind: 'zookeeper', backup, store: undefined, formatCommand },
    manifest,
  ).then(
    () => undefined,
    (error: DcosctlError) => error,
  )

  const truth = readTruth(model.stores[name]).find(one => one.backup === backup)
  const isLost = truth?.reads.zookeeper?.some(object => truth.wrongInListing.includes(object))
  expect(refusal?.code, `restore of ${backup}`).toBe(isLost ? 'REFUSED' : undefined)
  for (const [, suggested = ''] of refusal?.next.join('\n').matchAll(/dcosctl restore (\S+)/g) ?? [])
    expectNoFalsePromise(model, name, suggested, [{ what: 'zookeeper', can: 'yes' }])
}

test('a backup from before a loss that was made good again is not copied and pruned in turn', async () => {
  const night: Event = { is: 'night', way: 'files', lacks: [], noMajority: false, offMs: 0, wrongClock: 'host' }
  const [changeApps, fillMain]: [Event, Event] = [{ is: 'lose-or-deploy-apps' }, { is: 'copy', store: 'offsite' }]
  const model = startModel({ last: 1 })

  for (const one of [night, changeApps, night, changeApps, night, fillMain, night, fillMain]) await play(model, one)

  expect(backupsIn(model.stores.main)).toEqual(model.taken.slice(-1))
})

const historiesInCi = 50

for (const numRuns of [historiesInCi, Number(process.env.HISTORIES ?? 200)])
  test(
    `in ${numRuns} histories, no prune loses a kind of data, no command promises what is known to be lost, and all agree`,
    extendedUnless(numRuns === historiesInCi),
    async () => {
      await fc.assert(
        fc.property(history, async ({ keep, events, looksAt }) => {
          const model = startModel(keep)
          for (const one of events) await play(model, one)
          for (const name of names) model.stores[name].isDown = false
          await expectAgreement(model, looksAt)
          await prune(model, looksAt, 0)
        }),
        { numRuns },
      )
    },
  )
