// A run that deletes apps first keeps their definitions, and prints a command that creates them again.

import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { usageError } from '../../../../src/base/errors.ts'
import { getSuggestedArgs } from '../../../../src/base/text/suggestion.ts'
import { planAppsApply } from '../../../../src/operations/apps/apply.ts'
import { planRestore } from '../../../../src/operations/restore/plan-restore.ts'
import { describeSavedApps, findSaveApps, withDeletedAppsSaved } from '../../../../src/operations/restore/save-apps.ts'
import { createDirectoryStore } from '../../../../src/store/directory.ts'
import { type Store, StoreError } from '../../../../src/store/store.ts'
import { fakeMarathon, withServices } from '../../../utils/fake-apps.ts'
import { fakeContext } from '../../../utils/fake-world.ts'
import { scratch } from '../../../utils/scratch.ts'
import { runOf } from '../../sweep/faults.ts'

beforeEach(() => void vi.stubEnv('XDG_STATE_HOME', scratch()))
afterEach(() => void vi.unstubAllEnvs())

const web = { id: '/team/web', cmd: 'serve', instances: 1 }
const byHand = ['/team/by-hand', '/team/tools/debug'].map(id => ({ id, cmd: `only in Marathon: ${id}`, instances: 1 }))

async function prune(store: () => Promise<Store>, live = [web, ...byHand]) {
  const marathon = fakeMarathon(live)
  const ctx = { ...withServices(fakeContext().ctx, { 8080: marathon }), store }
  const open = () => ({ ...ctx, cache: new Map() })
  const file = join(scratch(), 'web.json')
  writeFileSync(file, JSON.stringify(web))

  const plan = await withDeletedAppsSaved(open(), await planAppsApply(open(), [file], { prune: '/team' }))
  const run = runOf(plan)
  expect(await run.start(open())).toMatchObject({ run: 'finished' })
  expect([...marathon.apps.keys()]).toEqual([web.id])

  const wayBack = describeSavedApps(run.state()).flatMap(getSuggestedArgs)
  return { plan, open, wayBack, listCommands: () => byHand.map(({ id }) => marathon.apps.get(id)?.cmd) }
}

test('a backup has the apps that --prune has deleted', async () => {
  const store = createDirectoryStore(scratch())
  const { open, wayBack, listCommands } = await prune(async () => store)
  expect(wayBack).toEqual(['dcosctl', 'restore', expect.stringMatching(/-before$/), '--only', 'marathon:/team'])

  await runOf(await planRestore(open(), wayBack[2], { only: wayBack[4], how: 'merge' })).start(open())

  expect(listCommands()).toEqual(byHand.map(({ cmd }) => cmd))
})

const deny = () => Promise.reject(new StoreError('denied', 's3://backups', 'it is read-only'))

test.for([
  ['no store', () => Promise.reject(usageError('The cluster file names no store.'))],
  ['a read-only store', async () => ({ ...createDirectoryStore('/nowhere'), check: deny, put: deny })],
] as const)("with %s, the run's folder has them", async ([, store]) => {
  const { open, wayBack, listCommands } = await prune(store)
  expect(wayBack.slice(0, 3)).toEqual(['dcosctl', 'apps', 'apply'])

  await runOf(await planAppsApply(open(), wayBack.slice(3), {})).start(open())

  expect(listCommands()).toEqual(byHand.map(({ cmd }) => cmd))
})

test('a run that deletes nothing saves nothing', async () => {
  const { plan } = await prune(deny, [web])

  expect(findSaveApps(plan)).toBeUndefined()
})
