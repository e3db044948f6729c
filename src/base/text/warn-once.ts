// Prints a warning only once, even if many connections run into the same problem.
import { writeStderr } from './terminal.ts'

const printed = new Set<string>()

export function warnOnce(line: string): void {
  if (!printed.has(line)) writeStderr(`${line}\n`)
  printed.add(line)
}
