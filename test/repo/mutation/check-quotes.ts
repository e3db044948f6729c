// Finds the mutations that no longer fit the source or the tests.
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { errorMessage } from '../../../src/base/errors.ts'
import { applyMutation, type Mutation } from './mutation.ts'

/** Returns why the mutation can't prove anything, or undefined if it can run. */
export function findMisfit(checkout: string, mutation: Mutation): string | undefined {
  const read = (path: string): string => readFileSync(join(checkout, path), 'utf8')
  try {
    const source = read(mutation.file)
    if (applyMutation(source, mutation) === source) return 'it changes nothing'
    if (mutation.tests.length === 0) return 'it names no test'

    for (const path of mutation.tests) {
      const text = read(path)
      if (/@module-\w+ (?!slow\b|heavy\b)\w+/.test(text)) return `${path} has a tag that keeps it out of CI`
      if (!text.includes(mutation.testTitle ?? '')) return `${path} has no test "${mutation.testTitle}"`
    }
    return undefined
  } catch (error) {
    return errorMessage(error)
  }
}
