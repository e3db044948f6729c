// `backup sign --all` shows what an unsigned backup would bring back, before it vouches for it.
// @module-tag slow
import { readdirSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { hostOf } from '../../../compat/releases.ts'

test('an app that only the unsigned backup has is named, and nothing is signed with --plan', async () => {
  const { home, dcosctl } = hostOf('b3218cff')
  const folder = join(home, 'backups/lab')
  // /shop/web was deleted after the third of them.
  const [first = '', ...others] = readdirSync(folder)
  for (const backup of [first, ...others.slice(0, 2)]) rmSync(join(folder, backup, 'manifest.json.sig'))

  const { exit, stderr, answer } = await dcosctl('backup', 'sign', '--all', '--reason', 'ours', '--plan')

  expect(exit).toBe(0)
  expect(stderr.match(/\+ \/shop\/web/g)).toHaveLength(3)
  expect(answer).toMatchObject({ title: expect.stringContaining('Sign 3 backups') })
  expect(readdirSync(join(folder, first))).not.toContain('manifest.json.sig')
})
