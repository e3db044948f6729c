// What everybody pays at every start from a checkout. `npm run bench -- start` has the milliseconds.
// @module-tag slow
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { findLoadedFiles } from './loaded-files.ts'

const root = join(import.meta.dirname, '../../..')

const packagesOf = (files: readonly string[]): readonly string[] =>
  files.flatMap(file => /.*node_modules\/((@[^/]+\/)?[^/]+)/.exec(file)?.[1] ?? [])

test.each(['--version', '--help'])('%s loads oclif, the commands, and next to nothing else', async flag => {
  const files = await findLoadedFiles([join(root, 'bin/run.js'), flag], { PATH: process.env.PATH })
  const { devDependencies } = (await import('../../../package.json', { with: { type: 'json' } })).default

  expect([...new Set(packagesOf(files))].filter(name => name in devDependencies)).toEqual(['@oclif/core'])
  expect(files.filter(file => !/node_modules|\/commands\//.test(file)).length).toBeLessThan(20)
})
