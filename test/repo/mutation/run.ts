// `npm run test:mutation [-- --quotes] [NAME…]`: removes one guard at a time, and expects a test to fail.
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { errorMessage } from '../../../src/base/errors.ts'
import { findMisfit } from './check-quotes.ts'
import { applyMutation, type Mutation } from './mutation.ts'
import { mutations } from './mutations.ts'
import type { TestResult } from './report.ts'
import { createWorkspace, runTests } from './workspace.ts'

interface Outcome {
  readonly is: 'killed' | 'SURVIVED' | 'ERROR'
  readonly detail: string
}

const baselines = new Map<string, TestResult>()

async function tryMutation(workspace: string, mutation: Mutation): Promise<Outcome> {
  const { file, tests, testTitle, rule } = mutation
  const path = join(workspace, file)
  const source = readFileSync(path, 'utf8')
  const mutated = applyMutation(source, mutation)
  for (const test of tests) {
    const key = `${test} ${testTitle}`
    const baseline = baselines.get(key) ?? (await runTests(workspace, test, testTitle))
    baselines.set(key, baseline)
    if (baseline.is !== 'passed') return { is: 'ERROR', detail: `${test}, without the mutation: ${baseline.detail}` }
  }
  writeFileSync(path, mutated)
  try {
    const failures: string[] = []
    for (const test of tests) {
      const result = await runTests(workspace, test, testTitle)
      if (result.is === 'passed')
        return { is: 'SURVIVED', detail: `${test} does not notice that this is false: ${rule}` }
      if (result.is === 'broken') return { is: 'ERROR', detail: `${test}: ${result.detail}` }
      failures.push(result.detail)
    }
    return { is: 'killed', detail: failures.join('; ') }
  } finally {
    writeFileSync(path, source)
  }
}

const matches = ({ name }: Mutation, wanted: string): boolean => name === wanted || name.startsWith(`${wanted}/`)

const { values, positionals: names } = parseArgs({ allowPositionals: true, options: { quotes: { type: 'boolean' } } })
const unknown = names.filter(name => !mutations.some(mutation => matches(mutation, name)))
if (unknown.length > 0) {
  console.error(`There is no mutation or group called ${unknown.join(' or ')}. Choose from:`)
  for (const { name } of mutations) console.error(`  ${name}`)
  process.exit(2)
}

const secondsSince = (startedAt: number): string => `${Math.round((performance.now() - startedAt) / 1000)} s`
const chosen = mutations.filter(mutation => names.length === 0 || names.some(name => matches(mutation, name)))
const checkout = join(import.meta.dirname, '../../..')

// A quote that is out of date shows within a second, and not only when its turn comes.
const misfits = chosen.map(mutation => ({ ...mutation, why: findMisfit(checkout, mutation) })).filter(({ why }) => why)
for (const { name, why } of misfits) console.log(`ERROR    ${name}\n         ${why}`)
if (misfits.length > 0 || values.quotes) {
  console.log(`${chosen.length - misfits.length} of ${chosen.length} mutations fit the source. None was run.`)
  process.exit(misfits.length > 0 ? 1 : 0)
}

const workspace = createWorkspace(checkout)
const counts = { killed: 0, SURVIVED: 0, ERROR: 0 }
for (const mutation of chosen) {
  const startedAt = performance.now()
  const { is, detail } = await tryMutation(workspace, mutation).catch(
    (error: unknown): Outcome => ({ is: 'ERROR', detail: errorMessage(error) }),
  )
  counts[is]++
  console.log(`${is.padEnd(8)} ${mutation.name} (${secondsSince(startedAt)})\n         ${detail}`)
}
console.log(`${counts.killed} killed, ${counts.SURVIVED} survived, ${counts.ERROR} errors in ${secondsSince(0)}`)
process.exitCode = counts.killed === chosen.length ? 0 : 1
