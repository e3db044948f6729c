// Runs DC/OS' own checks on a node: the upgrade script ignores their results since 1.12.

import { z } from 'zod'
import { readScript } from '../../base/shell/script.ts'

export const runDcosChecksScript = readScript(import.meta, 'scripts/run-checks.sh')

/** Returns true if the node has DC/OS' own check runner. */
export const hasDcosCheckRunner = (output: string): boolean => !/^runner=none$/m.test(output)

const runnerOutputSchema = z.object({
  error: z.string().optional(),
  status: z.number().optional(),
  checks: z
    .union([
      z.record(z.string(), z.object({ status: z.number(), output: z.string().default('') })),
      z.array(z.string()),
    ])
    .optional(),
})

/**
 * Returns a message per failure, or nothing if all checks passed or there are none. The runner may exit with 0 and
 * still print an `error`.
 */
export function parseFailedDcosChecks(output: string): readonly string[] {
  if (!hasDcosCheckRunner(output)) return []
  return (['node-poststart', 'cluster'] as const).flatMap(kind => {
    const line = output.split('\n').find(text => text.startsWith(`${kind}=`))
    return parseFailures(kind, line?.slice(kind.length + 1).trim() ?? '')
  })
}

function parseFailures(kind: 'node-poststart' | 'cluster', text: string): readonly string[] {
  let report: z.output<typeof runnerOutputSchema>
  try {
    report = runnerOutputSchema.parse(JSON.parse(text))
  } catch {
    return [`the ${kind} checks did not answer: ${JSON.stringify(text.slice(0, 80))}`]
  }
  if (report.error !== undefined) return [`the ${kind} checks were not run: ${report.error}`]
  const checks = report.checks && !Array.isArray(report.checks) ? report.checks : {}
  const failedChecks = Object.entries(checks).filter(([, check]) => check.status !== 0)
  if (failedChecks.length > 0)
    return failedChecks.map(([name, check]) => `check ${name} says ${check.status}: ${check.output.trim()}`)
  if (report.status !== 0) return [`the ${kind} checks ended with status ${report.status}`]
  // Every runner has built-in node checks: if none ran, something is wrong.
  if (kind === 'node-poststart' && Object.keys(checks).length === 0) return ['no node-poststart check was run']
  return []
}

/** Returns the result of the named check, or undefined if there is no such check or it timed out. */
export function parseDcosCheckResult(
  name: string,
  text: string,
): { readonly passed: boolean; readonly text: string } | undefined {
  try {
    const { checks } = runnerOutputSchema.parse(JSON.parse(text))
    const check = checks && !Array.isArray(checks) ? checks[name] : undefined
    return check && check.status <= 2 ? { passed: check.status === 0, text: check.output.trim() } : undefined
  } catch {
    return undefined
  }
}
