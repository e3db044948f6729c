// Prints a warning only once, even if many connections run into the same problem.
import { toStderr } from './terminal.ts'

const printed = new Set<string>()

export function warnOnce(line: string): void {
  if (!printed.has(line)) toStderr(`${line}\n`)
  printed.add(line)
}
