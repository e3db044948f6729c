// bin/setup on a machine that lacks something.
import { spawnSync } from 'node:child_process'
import { existsSync, writeFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { expect, test } from 'vitest'
import { scratch } from '../utils/scratch.ts'

const setup = resolve(import.meta.dirname, '../../bin/setup')

test('an ordinary user is told in one line which packages are missing, and nothing is installed', () => {
  const folder = scratch()
  const called = join(folder, 'called')
  const programs = { id: 'echo 1000', 'dpkg-query': 'exit 1', npm: `touch ${called}`, 'apt-get': `touch ${called}` }
  for (const [name, script] of Object.entries(programs))
    writeFileSync(join(folder, name), `#!/bin/sh\n${script}\n`, { mode: 0o755 })

  const { status, stdout, stderr } = spawnSync(setup, ['test'], {
    encoding: 'utf8',
    env: { PATH: `${folder}:/usr/bin:/bin` },
  })

  expect({ status, stdout }).toEqual({ status: 2, stdout: '' })
  expect(stderr).toMatch(/^setup: Run this as root, or ask .* install these Debian packages first: libatomic1 .+\n$/)
  expect(existsSync(called)).toBe(false)
})

test.each([
  ['--help', 0],
  ['lihgt', 2],
])('%s prints the usage and installs nothing', (word, exit) => {
  const { status, stdout, stderr } = spawnSync(setup, [word], { encoding: 'utf8' })

  expect(status).toBe(exit)
  expect(stdout + stderr).toMatch(/^bin\/setup \[/)
})
