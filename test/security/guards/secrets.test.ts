// Secrets are in no error, and only you can read the files that may hold some.
import { statSync } from 'node:fs'
import { join } from 'node:path'
import { afterEach, expect, test, vi } from 'vitest'
import { Secret } from '../../../src/base/secret.ts'
import { exportApps } from '../../../src/operations/apps/export.ts'
import { sendHttpNotification } from '../../../src/runs/notify/http-notification.ts'
import { savePlan } from '../../../src/runs/saved-plan.ts'
import { fakeMarathon, withServices } from '../../utils/fake-apps.ts'
import { fakeContext } from '../../utils/fake-world.ts'
import { scratch } from '../../utils/scratch.ts'
import { everyPart } from '../every-part.ts'

afterEach(() => void vi.restoreAllMocks())

const modeOf = (path: string): number => statSync(path).mode & 0o777

test('only you can read a saved plan', async () => {
  const path = join(scratch(), 'plan.json')
  vi.spyOn(process.stderr, 'write').mockReturnValue(true)

  await savePlan(path, everyPart)

  expect(modeOf(path)).toBe(0o600)
})

test('only you can read exported apps', async () => {
  const ctx = withServices(fakeContext().ctx, { 8080: fakeMarathon([{ id: '/web', cmd: 'x' }]) })

  expect((await exportApps(ctx, scratch(), '/')).map(modeOf)).toEqual([0o600])
})

test("a notification's mistyped address is not quoted in the error", async () => {
  const trouble = await sendHttpNotification(
    { url: new Secret('sesame'), method: 'GET' },
    { timeoutMs: 1, retryDelaysMs: [] },
  )

  expect(trouble).toMatch(/not an http/)
  expect(trouble).not.toContain('sesame')
})
