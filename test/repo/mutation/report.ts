// Reads from vitest's JSON report whether a test has noticed a mutation.
import { z } from 'zod'

const reportSchema = z.object({
  success: z.boolean(),
  testResults: z.array(
    z.object({
      message: z.string(),
      assertionResults: z.array(
        z.object({ title: z.string(), status: z.string(), failureMessages: z.array(z.string()).nullish() }),
      ),
    }),
  ),
})

/** `broken`: the run says nothing about the guard. */
export type TestResult = { readonly is: 'passed' } | { readonly is: 'failed' | 'broken'; readonly detail: string }

/** Code that is loaded late, or by a child process, fails inside a test. So does a test that hangs. */
const provesNothing = /\b(SyntaxError|ReferenceError|ERR_MODULE_NOT_FOUND|Cannot find module|Test timed out)\b/

const firstLine = (text: string): string => text.split('\n', 1).join('')

export function parseTestResult(json: unknown): TestResult {
  const { success, testResults } = reportSchema.parse(json)
  const tests = testResults.flatMap(({ assertionResults }) => assertionResults)
  const failed = tests.find(({ status }) => status === 'failed')
  if (failed) {
    const message = failed.failureMessages?.join('\n') ?? ''
    return { is: provesNothing.test(message) ? 'broken' : 'failed', detail: `${failed.title}: ${firstLine(message)}` }
  }
  const message = testResults.find(file => file.message !== '')?.message
  if (message !== undefined) return { is: 'broken', detail: firstLine(message) }
  if (!tests.some(({ status }) => status === 'passed')) return { is: 'broken', detail: 'no test has run' }
  return success ? { is: 'passed' } : { is: 'broken', detail: 'there was an error outside of the tests' }
}
