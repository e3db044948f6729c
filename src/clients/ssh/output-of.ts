// Runs a script that has to succeed.
import { ScriptFailed } from './errors.ts'
import type { Host, RunOptions } from './host.ts'

/**
 * Runs a script and returns its stdout. `doing` begins the error message if it fails.
 * @throws ScriptFailed, and the errors of `Host.run`
 */
export async function outputOf(
  host: Pick<Host, 'name' | 'run'>,
  doing: string,
  script: string,
  options: Omit<RunOptions, 'purpose'>,
): Promise<string> {
  const { exit, stdout, stderr, failedProgram } = await host.run(script, { ...options, purpose: doing })
  if (exit === 0) return stdout
  throw new ScriptFailed(host.name, exit, stderr, doing, failedProgram)
}
