// `dcosctl backup sign` and `remove` as they are typed, for backups that nobody signed.
// @module-tag heavy

import { execFile } from 'node:child_process'
import { mkdirSync, readdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { createDirectoryStore } from '../../../../src/store/directory.ts'
import { launcher } from '../../../utils/launcher.ts'
import { scratch } from '../../../utils/scratch.ts'
import { takeBackupAt } from '../../store/history.ts'

const cluster = { name: 'orchard', id: 'aa11bb22-0000-4000-8000-00000000cafe' }

test('a backup from before there were signatures is verified, signed, and removed only after a yes', async () => {
  const folder = scratch()
  const directory = join(folder, 'store')
  mkdirSync(directory)
  const config = join(folder, 'dcosctl.yaml')
  const masters = [{ name: 'm1', address: '192.0.2.1' }]
  writeFileSync(config, JSON.stringify({ cluster, masters, ssh: {}, store: { directory }, encryption: 'none' }))
  const old = await takeBackupAt(createDirectoryStore(directory), cluster, '2026-11-20T02', { signedBy: 'nobody' })
  const dcosctl = (...args: readonly string[]) =>
    new Promise<{ exit: number; stdout: string; stderr: string }>(ended => {
      const env = { PATH: process.env.PATH, HOME: folder, XDG_STATE_HOME: join(folder, 'state') }
      execFile(launcher, ['backup', ...args, '--config', config], { env }, (error, stdout, stderr) =>
        ended({ exit: typeof error?.code === 'number' ? error.code : error ? -1 : 0, stdout, stderr }),
      )
    })

  const verified = await dcosctl('verify', old)
  expect(verified).toMatchObject({ exit: 3, stdout: expect.stringContaining('matches its manifest') })
  expect(verified.stderr).toMatch(/^This account now has a key .*\n {2}SHA256:/s)
  expect(verified.stderr).toContain(`dcosctl backup sign ${old}`)

  const signed = await dcosctl('sign', old, '--reason', 'taken by us in November')
  expect(signed).toMatchObject({ exit: 0, stdout: expect.stringContaining('finished') })
  expect(await dcosctl('verify', old)).toMatchObject({ exit: 0, stderr: '' })

  const remove = ['remove', old, '--reason', 'no longer wanted']
  expect(await dcosctl(...remove)).toMatchObject({
    exit: 10,
    stderr: expect.stringContaining('this needs your confirmation'),
  })
  expect(await dcosctl(...remove, '--confirm', 'orchard')).toMatchObject({ exit: 0 })
  expect(readdirSync(directory, { recursive: true }).toSorted()).toEqual([
    'orchard',
    'orchard/removed',
    expect.stringMatching(/^orchard\/removed\/.*\.json$/),
  ])
})
