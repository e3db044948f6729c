// @module-tag heavy
import { execFile } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { promisify } from 'node:util'
import { expect, test } from 'vitest'

/** The groups in `attempts.ts`. */
const attemptsByGuarantee = {
  4: ['no-answer'],
  5: ['overrides'],
  6: ['other-masters', 'node-left-down'],
  7: ['own-health'],
  8: ['canaries', 'absent-agents', 'failure-budget', 'finished-agents'],
  9: ['missing-tasks', 'vanished-apps'],
  10: ['ordinary-work'],
}

test.each(Object.entries(attemptsByGuarantee).flatMap(([number, groups]) => groups.map(group => [number, group])))(
  'guarantee %s holds: %s',
  async (_, group = '') => {
    const { stdout } = await promisify(execFile)(process.execPath, [`${import.meta.dirname}/main.ts`, group])

    expect(stdout).toMatch(/^(held: .*\n)+$/)
  },
)

test('each claim of the README leads to the guarantees', () => {
  const readme = readFileSync(new URL('../../../README.md', import.meta.url), 'utf8')
  const claims = /^## Why not a script\?\n(.*?)^## /ms.exec(readme)?.[1]?.match(/^- .*/gm) ?? []

  expect(claims).not.toEqual([])
  expect(claims.filter(claim => !claim.includes('reference/guarantees.md#'))).toEqual([])
})
