// Prints a warning only the first time, however many connections meet its cause.
import { toStderr } from './terminal.ts'

const printed = new Set<string>()

export function warnOnce(line: string): void {
  if (!printed.has(line)) toStderr(`${line}\n`)
  printed.add(line)
}
