// The advice for a directory store can be pasted into a shell.
import { execFileSync } from 'node:child_process'
import { readdirSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { directoryStoreError } from '../../../src/store/directory-errors.ts'
import { scratch } from '../../utils/scratch.ts'

test('the suggested mkdir makes exactly the missing directory', () => {
  const [cwd, name] = [scratch(), "R&D's backups > old"]

  const { suggestion = '' } = directoryStoreError(join(cwd, name), "can't list", { code: 'ENOENT' })
  execFileSync('sh', ['-c', String(suggestion).slice(String(suggestion).indexOf('mkdir'))], { cwd })

  expect(readdirSync(cwd)).toEqual([name])
})

test('the cause is named if both a write and the close after it fail', () => {
  const closeError = Object.assign(new Error('read-only'), { code: 'EROFS' })

  const { message } = directoryStoreError('/srv', "can't finish a", new SuppressedError(closeError, new Error('write')))

  expect(message).toContain('not allowed (EROFS)')
})
