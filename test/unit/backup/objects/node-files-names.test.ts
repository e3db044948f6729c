// Files of a service get into the backup whatever they are called: root's tar takes no name for an option or a path.

import { spawnSync } from 'node:child_process'
import { existsSync, mkdirSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { expect, test } from 'vitest'
import { readScript } from '../../../../src/base/shell/script.ts'
import { scratch } from '../../../utils/scratch.ts'

test('names that are options or escapes to tar are only names', () => {
  const folder = scratch()
  const got = join(folder, 'got')
  const names = [
    'var/pki/ca.crt',
    'var/pki/x --checkpoint=1 --checkpoint-action=exec=pwd>ran y',
    'var/pki/\\056\\056/\\056\\056/\\056\\056/secret',
    'var/pki/*',
  ]
  for (const name of names) {
    mkdirSync(dirname(join(got, name)), { recursive: true })
    writeFileSync(join(got, name), 'theirs')
  }
  writeFileSync(join(folder, 'secret'), 'only for root')
  writeFileSync(join(folder, 'own'), 'of root')

  const made = spawnSync(
    'sh',
    [
      '-c',
      `${readScript(import.meta, '../../../../src/backup/objects/scripts/pack-files.sh')}set -uf; packFiles "$@"`,
      'sh',
      got,
      './own',
    ],
    {
      cwd: folder,
    },
  )

  expect({ status: made.status, stderr: made.stderr.toString() }).toEqual({ status: 0, stderr: '' })
  expect(existsSync(join(folder, 'ran'))).toBe(false)
  const listed = spawnSync('tar', ['-t', '--quoting-style=literal'], { input: made.stdout, encoding: 'utf8' })
  expect(listed.stdout.trimEnd().split('\n').toSorted()).toEqual(['./own', ...names].toSorted())
  expect(made.stdout.includes('only for root')).toBe(false)
})
