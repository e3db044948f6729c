// Runs DC/OS' own checks on a node: the upgrade script ignores their results since 1.12.

import { z } from 'zod'
import { readScript } from '../../base/shell/script.ts'

export const runDcosChecksScript = readScript(import.meta, 'scripts/run-checks.sh')

/** Returns true if the node has DC/OS' own check runner. */
export const hasDcosCheckRunner = (runChecksStdout: string): boolean => !/^runner=none$/m.test(runChecksStdout)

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

interface FailedDcosCheck {
  readonly kind: 'node-poststart' | 'cluster'
  /** That of the check, or its kind if the runner has failed as a whole. */
  readonly name: string
  readonly message: string
  /** What has failed, if the check is about many things. */
  readonly parts?: readonly string[]
  readonly isUnknown?: true
}

/** Returns nothing if all checks passed or there is no runner. The runner may exit with 0 and still print an `error`. */
export function parseFailedDcosChecks(scriptOutput: string): readonly FailedDcosCheck[] {
  if (!hasDcosCheckRunner(scriptOutput)) return []
  return (['node-poststart', 'cluster'] as const).flatMap(checkKind => {
    const checkKindJsonLine = scriptOutput.split('\n').find(outputLine => outputLine.startsWith(`${checkKind}=`))
    return parseFailures(checkKind, checkKindJsonLine?.slice(checkKind.length + 1).trim() ?? '')
  })
}

function parseFailures(kind: FailedDcosCheck['kind'], reportText: string): readonly FailedDcosCheck[] {
  const noResult = (message: string): readonly FailedDcosCheck[] => [{ kind, name: kind, message, isUnknown: true }]
  let runnerReport: z.output<typeof runnerOutputSchema>
  try {
    runnerReport = runnerOutputSchema.parse(JSON.parse(reportText))
  } catch {
    return noResult(`the ${kind} checks did not answer: ${JSON.stringify(reportText.slice(0, 80))}`)
  }
  if (runnerReport.error !== undefined) return noResult(`the ${kind} checks were not run: ${runnerReport.error}`)
  const checks = runnerReport.checks && !Array.isArray(runnerReport.checks) ? runnerReport.checks : {}
  const failedChecks = Object.entries(checks).filter(([, checkResult]) => checkResult.status !== 0)
  if (failedChecks.length > 0)
    return failedChecks.map(([name, { status, output }]) => ({
      kind,
      name,
      message: `check ${name} says ${status}: ${output.trim().replace(/;$/, '').replaceAll('\n', ', ')}`,
      ...(isComponentsCheck(name) && { parts: listFailedComponents(output) }),
    }))
  if (runnerReport.status !== 0) return noResult(`the ${kind} checks ended with status ${runnerReport.status}`)
  // Every runner has built-in node checks: if none ran, something is wrong.
  if (kind === 'node-poststart' && Object.keys(checks).length === 0) return noResult('no node-poststart check was run')
  return []
}

/** The checks `components_master` and `components_agent` fail while any service is down. */
export const isComponentsCheck = (checkName: string): boolean => checkName.startsWith('components_')

/** The check prints a line for each (dcos/dcos-checks, diagnostics_response.go), or an error if it can't ask. */
function listFailedComponents(output: string): readonly string[] {
  const names = [...output.matchAll(/^component (.+) has health status \d+$/gm)].flatMap(([, name]) => name ?? [])
  return names.length > 0 ? names : ['no list of components']
}

/** Returns the result of the named check, or undefined if there is no such check or it timed out. */
export function parseDcosCheckResult(
  checkName: string,
  checkRunnerJson: string,
): { readonly hasPassed: boolean; readonly text: string } | undefined {
  try {
    const { checks } = runnerOutputSchema.parse(JSON.parse(checkRunnerJson))
    const check = checks && !Array.isArray(checks) ? checks[checkName] : undefined
    return check && check.status <= 2 ? { hasPassed: check.status === 0, text: check.output.trim() } : undefined
  } catch {
    return undefined
  }
}
