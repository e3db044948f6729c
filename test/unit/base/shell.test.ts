// How scripts get their libraries and variables, and what the common library does.
import { spawnSync } from 'node:child_process'
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { readScript, withVariables } from '../../../src/base/shell/script.ts'
import fc from '../../utils/fast-check.ts'
import { scratch } from '../../utils/scratch.ts'

const common = readScript(import.meta, '../../../src/base/shell/common.sh')

function run(script: string) {
  const { status, stdout, stderr } = spawnSync('/bin/sh', ['-c', script], { encoding: 'utf8' })
  return { status, stdout, stderr }
}

test('a library stands where it is first included, and only there', () => {
  const dirname = scratch()
  mkdirSync(join(dirname, 'lib'))
  const files = {
    'lib/a.sh': "a $& $'\n",
    'lib/b.sh': '. ./a.sh\nb\n',
    'main.sh': '. ./lib/b.sh\n. ./lib/a.sh\n. /etc/os-release\n',
  }
  for (const [name, text] of Object.entries(files)) writeFileSync(join(dirname, name), text)

  expect(readScript({ dirname }, 'main.sh')).toBe("a $& $'\nb\n. /etc/os-release\n")
})

test('a variable arrives as it is', async () => {
  const pieces = fc.constantFrom("'", '"', '$(exit 9)', '`', '\\', '\n', ' ', '*', 'ä', ';')
  await fc.assert(
    fc.property(fc.string({ unit: pieces }), value => {
      expect(run(withVariables('printf %s "$value"', { value })).stdout).toBe(value)
    }),
    { numRuns: 40 },
  )
})

test('`must` names a program that fails in silence, without its arguments, and keeps its exit code', () => {
  expect(run(`${common}set -e; must true; shown=$(must /bin/sh -c 'exit 3' hidden); echo on`)).toEqual({
    status: 3,
    stdout: '',
    stderr: 'sh ended with exit 3\n',
  })
})
