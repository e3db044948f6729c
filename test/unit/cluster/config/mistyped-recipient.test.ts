// A mistyped age recipient stops the commands that take a backup, and no others.
// @module-tag slow
import { spawnSync } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { stringify } from 'yaml'
import { planBackupBeforeFrameworkChange } from '../../../../src/operations/frameworks/plan-cleanup.ts'
import { fakeContext } from '../../../utils/fake-world.ts'
import { launcher } from '../../../utils/launcher.ts'
import { scratch } from '../../../utils/scratch.ts'
import { factsOf } from '../../runbooks/facts.ts'

const encryption = [`age1${'q'.repeat(58)}`]

function type(line: string) {
  const folder = scratch()
  const cluster = { name: 'lab', id: '0b767f2a-77c7-4076-9e05-c6ad8e28c8a0' }
  const masters = [{ name: 'm1', address: '127.0.0.1', port: 1 }]
  const file = { cluster, masters, ssh: {}, store: { directory: folder }, encryption }
  writeFileSync(join(folder, 'dcosctl.yaml'), stringify(file))
  const env = { PATH: process.env.PATH, HOME: folder }
  return spawnSync(launcher, line.split(' '), { cwd: folder, env, encoding: 'utf8' })
}

test.for(['backup', 'backup --plan', 'backup schedule --cron @daily --plan', 'upgrade --plan'])('%s refuses', line => {
  expect(type(line)).toMatchObject({ status: 2, stderr: expect.stringContaining("Backups can't be encrypted") })
})

test('so do the commands for frameworks', async () => {
  const { ctx } = fakeContext({ file: { encryption } })

  await expect(planBackupBeforeFrameworkChange(ctx, factsOf({ masters: 3, agents: 0 }))).rejects.toMatchObject({
    code: 'USAGE',
  })
})

test('others warn', () => {
  const warning = /^Warning: .* encryption\[0\] has a typo/

  expect(type('backup list')).toMatchObject({ status: 0, stderr: expect.stringMatching(warning) })
})
