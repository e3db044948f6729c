// Runs a script that has to succeed.
import { ScriptFailedError } from './errors.ts'
import type { Host, RunScriptOptions } from './host.ts'

/**
 * Runs a script and returns its stdout. `purpose` begins the error message if it fails.
 * @throws ScriptFailedError, and the errors of `Host.run`
 */
export async function runScriptOrThrow(
  host: Pick<Host, 'name' | 'run'>,
  purpose: string,
  script: string,
  options: Omit<RunScriptOptions, 'purpose'>,
): Promise<string> {
  const { exit, stdout, stderr } = await host.run(script, { ...options, purpose: purpose })
  if (exit === 0) return stdout
  throw new ScriptFailedError(host.name, exit, stderr, purpose)
}
