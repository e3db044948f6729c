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
