// The second backup of an upgrade, and the copies of both: the real engine and stores, and a few objects of a fake cluster.
// @module-tag slow
import { readdirSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterEach, expect, test, vi } from 'vitest'
import { upgrade } from '../../runbooks/upgrade.ts'
import { takeBackup } from '../../src/backup/take-backup.ts'
import { execute, resume } from '../../src/engine/engine.ts'
import type { RunEvent } from '../../src/engine/events.ts'
import type { Ports } from '../../src/engine/ports.ts'
import { fold } from '../../src/engine/state.ts'
import { systemClock } from '../../src/engine/system-clock.ts'
import { noLock } from '../../src/lock/acquire.ts'
import type { Action, ActionOf } from '../../src/plan/actions.ts'
import type { Check } from '../../src/plan/checks.ts'
import { planDifferences } from '../../src/plan/compare.ts'
import { listPartNames, omitAddedSteps } from '../../src/plan/older-plans.ts'
import { performers } from '../../src/runs/actions.ts'
import { checkers } from '../../src/runs/checks.ts'
import { choose } from '../../src/runs/choose-node.ts'
import { reportRun } from '../../src/runs/report.ts'
import { manifestName } from '../../src/store/manifest.ts'
import type { World } from '../../src/world/world.ts'
import { fakeWorld } from '../fake-world.ts'
import { factsOf, optionsFor } from '../runbooks/facts.ts'
import { freshStore } from '../store/sample-backup.ts'

const run = '2026-11-20T020000Z-7f3a'
const facts = factsOf({ masters: 3, agents: 1 })
const { perform } = takeBackup

afterEach(() => void vi.restoreAllMocks())

/** Only the steps of the two stages with backups. */
function setUp() {
  const [main, offsite] = [freshStore(), freshStore()]
  const fake = fakeWorld({ store: main, file: { copies: { offsite: { directory: offsite.where } } } })
  const options = optionsFor(facts)
  const whole = upgrade(facts, { ...options, backup: { ...options.backup, store: main.where }, copies: ['offsite'] })
  const stages = whole.stages
    .filter(({ id }) => id.startsWith('backup'))
    .map(stage => ({ ...stage, parts: stage.parts.filter(({ kind }) => kind === 'step') }))
  const taken: ActionOf<'take-backup'>[] = []
  const hooks = { afterSecond: (_folder: string): void => {}, absent: [] as { what: string; why: string }[] }
  vi.spyOn(takeBackup, 'perform').mockImplementation(async (action, world, context) => {
    taken.push(action)
    const objects = action.objects.filter(({ what }) => what === 'mesos-registry')
    const evidence = await perform({ ...action, objects, absent: hooks.absent }, world, context)
    if (context.run !== run) hooks.afterSecond(join(main.where, 'orchard', context.run))
    return evidence
  })
  const disk: RunEvent[] = []
  const { signal } = new AbortController()
  const ports: Ports<Action, Check, World> = {
    by: { user: 'ann', host: 'control', pid: 1 },
    world: fake.world,
    performers,
    checkers,
    choose,
    journal: { append: async events => void disk.push(...events) },
    clock: systemClock,
    hold: noLock.hold,
    interruption: { stop: signal, detach: signal },
    stepEnded: () => {},
    tell: () => {},
    rendererFailed: () => {},
  }
  const state = () => fold(disk) ?? expect.unreachable()
  return {
    ...{ fake, main, offsite, taken, hooks, disk },
    start: async () => reportRun({ run, outcome: await execute({ ...whole, stages }, run, ports), state: state() }),
    resume: async () => reportRun({ run, outcome: await resume(state(), ports), state: state() }),
  }
}

const namesIn = ({ where }: { readonly where: string }) =>
  readdirSync(join(where, 'orchard')).filter(name => name.startsWith('20'))

test('it has a name of its own, from when it was taken, and both go to every store', async () => {
  const { start, main, offsite } = setUp()
  const before = new Date().toISOString().slice(0, 19).replaceAll(':', '')

  const { json, text, ending } = await start()

  expect(ending).toBeUndefined()
  expect(json.warnings).toBeUndefined()
  expect((json.secondBackup ?? '') > before).toBe(true)
  for (const store of [main, offsite]) expect(namesIn(store)).toEqual([run, json.secondBackup].toSorted())
  expect(text).toContain(`Backup ${json.secondBackup} has the upgraded masters.`)
  expect(text).not.toContain('take a new backup')
})

test('its sources are chosen by who leads then', async () => {
  const { start, fake, taken } = setUp()
  for (const node of fake.masters.map(fake.node)) {
    const leads = node.name === 'm2'
    Object.assign(node, { zookeeper: leads ? 'leader' : 'follower', mesos: leads ? 'leading' : 'standby' })
    node.namesLeader = fake.node('m2').address
  }

  await start()

  const sources = taken.map(({ objects }) => Object.fromEntries(objects.map(({ what, from }) => [what, from])))
  expect(sources).toMatchObject([
    { 'mesos-registry': 'm1', 'zookeeper-files': 'm2' },
    { 'mesos-registry': 'm2', 'zookeeper-files': 'm3' },
  ])
})

test.each([
  ['step-started', 'nothing', 3],
  ['step-named', 'half a backup', 3],
  ['step-named', 'a backup', 2],
  ['step-finished', 'a backup', 2],
])('killed after %s with %s in the store, a resume leaves exactly one', async (last, left, takes) => {
  const { start, resume, main, offsite, disk, taken } = setUp()
  const name = (await start()).json.secondBackup ?? ''
  disk.length = 1 + disk.findIndex(at => at.event === last && 'part' in at && at.part === 'backup-2/take')
  rmSync(join(offsite.where, 'orchard', name), { recursive: true })
  if (left !== 'a backup')
    rmSync(join(main.where, 'orchard', name, left === 'nothing' ? '' : manifestName), { recursive: true })

  const { json } = await resume()

  expect(json.warnings).toBeUndefined()
  expect(taken).toHaveLength(takes)
  for (const store of [main, offsite]) expect(namesIn(store)).toEqual([run, json.secondBackup].toSorted())
})

test('its check looks at that very backup, and a failure is a warning', async () => {
  const { start, hooks } = setUp()
  hooks.afterSecond = folder => writeFileSync(join(folder, 'mesos/registry.json.zst'), '')

  const { json, text, ending } = await start()

  expect(ending).toBeUndefined()
  expect(json.secondBackup).toBeUndefined()
  expect(json.warnings?.[0]).toEqual({ part: 'backup-2/take', error: expect.stringContaining('mesos/registry.json') })
  expect(text).toContain('Warning: the backup of the upgraded masters failed')
  expect(text.split('take a new backup')).toHaveLength(2)
})

test('one that lacks something is a warning, and is copied all the same', async () => {
  const { start, hooks, offsite } = setUp()
  hooks.absent = [{ what: 'iam/iam.sql', why: 'it timed out' }]

  const { json } = await start()

  expect(json.warnings).toEqual([{ part: 'backup-2/take', error: expect.stringContaining('lacks iam/iam.sql') }])
  expect(namesIn(offsite)).toHaveLength(2)
})

test('a store that is down is a warning for each copy', async () => {
  const { start, offsite } = setUp()
  rmSync(offsite.where, { recursive: true })
  writeFileSync(offsite.where, '')

  const { json, text, ending } = await start()

  expect(ending).toBeUndefined()
  expect(json.secondBackup).toBeDefined()
  expect(json.warnings).toMatchObject([{ part: 'backup/copy' }, { part: 'backup-2/copy' }])
  expect(text).toContain('dcosctl backup copy')
})

test('it comes between masters and agents, but not for a new configuration, or a plan that was saved without it', () => {
  const options = { ...optionsFor(facts), copies: ['offsite'] }
  const now = upgrade(facts, options)
  const reconfigure = upgrade(facts, { ...options, script: { ...options.script, to: options.script.from } })
  const { stages } = upgrade(facts, optionsFor(facts))
  const saved = { ...now, stages: stages.filter(({ id }) => id !== 'backup-2') }

  expect(now.stages.map(({ id }) => id).slice(2, 5)).toEqual(['masters', 'backup-2', 'agents'])
  expect(listPartNames(reconfigure).has('take-second-backup')).toBe(false)
  expect(listPartNames(reconfigure).has('copy-backup')).toBe(true)
  expect(omitAddedSteps(saved, now)).toEqual(saved)
  expect(planDifferences(saved, omitAddedSteps(saved, now))).toEqual([])
})
