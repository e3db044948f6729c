// `dcosctl completion`.

import type { BaseCommand } from '../cli/base-command.ts'
import { buildCompletionScript } from '../cli/completion.ts'
import { getHealthChecksForClusterKind } from '../health/checks/index.ts'

export function runCompletion(command: BaseCommand, shell: string): { readonly script: string } {
  const commands = command.config.commands.map(({ id, flags }) => ({ words: id.split(':'), flags: Object.keys(flags) }))
  const checks = (['dcos', 'zookeeper', 'connection-string'] as const).flatMap(getHealthChecksForClusterKind)
  const script = buildCompletionScript(shell, commands, [...new Set(checks.map(({ id }) => id))])
  command.printResult(script)
  return { script }
}
