// Prints a warning only once, even if many connections run into the same problem.
import { writeStderr } from './terminal.ts'

const printed = new Set<string>()

export function warnOnce(warning: string): void {
  if (!printed.has(warning)) writeStderr(`${warning}\n`)
  printed.add(warning)
}
