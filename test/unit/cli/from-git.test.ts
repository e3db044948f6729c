// npm installs dcosctl from a git URL, or says how. Needs the registry.
// @module-tag extended
import { spawnSync } from 'node:child_process'
import { join, resolve } from 'node:path'
import { expect, test } from 'vitest'
import { scratch } from '../../utils/scratch.ts'

const url = `git+file://${resolve(import.meta.dirname, '../../..')}`
// `npm run --silent` would pass its log level on, and hide the error that the last test reads.
const install = (folder: string, ...flags: readonly string[]) =>
  spawnSync('npm', ['install', '--loglevel=notice', '--prefix', folder, ...flags, url], {
    cwd: folder,
    encoding: 'utf8',
  })

test.each([
  [[], 'node_modules/.bin/dcosctl'],
  [['-g', '--install-links'], 'bin/dcosctl'],
])('npm install %j gives a program that runs', (flags, program) => {
  const folder = scratch()

  const { stderr } = install(folder, ...flags)

  expect(spawnSync(join(folder, program), ['--version'], { encoding: 'utf8' }).stdout, stderr).toMatch(/^dcosctl\//)
})

test('-g alone fails, with the line that works', () => {
  expect(install(scratch(), '-g')).toMatchObject({
    status: 1,
    stderr: expect.stringContaining(`npm install -g --install-links ${url}`),
  })
})
