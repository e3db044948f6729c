// @module-tag heavy
import { execFile } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { promisify } from 'node:util'
import { expect, test } from 'vitest'

const page = readFileSync(new URL('../../../runbooks/manual/reference/guarantees.md', import.meta.url), 'utf8')
const guarantees = [...page.matchAll(/^(\d+)\. \*\*(.*?)\*\*/gm)].map(([, number = '', words = '']) => [number, words])

/** A real shell knows no virtual time: test/unit/runs/check-hook.test.ts has that one. */
const simulated = guarantees.filter(([, words]) => !words?.includes('hooks.check'))

test('the page has its guarantees', () => {
  expect([guarantees.length, simulated.length]).toEqual([12, 11])
})

test.each(simulated)('guarantee %s holds: %s', async (number = '') => {
  const { stdout } = await promisify(execFile)(process.execPath, [`${import.meta.dirname}/main.ts`, number])

  expect(stdout).toMatch(/^(held: .*\n)+$/)
})
