// Signals a task's shell and all that it has started, as os::killtree does for Mesos' command executor.
import type { ChildProcess } from 'node:child_process'
import { readdirSync, readFileSync } from 'node:fs'

export function signalTree(child: ChildProcess, signal: NodeJS.Signals): void {
  if (child.pid === undefined || child.exitCode !== null || child.signalCode !== null) return

  const pids = readdirSync('/proc').map(Number).filter(Number.isInteger)
  const byParent = Map.groupBy(pids, findParent)
  const tree = [child.pid]
  for (const pid of tree) tree.push(...(byParent.get(pid) ?? []))

  for (const pid of tree) {
    try {
      process.kill(pid, signal)
    } catch {
      // The process has ended meanwhile.
    }
  }
}

/** Returns undefined for a process that has ended. */
function findParent(pid: number): number | undefined {
  try {
    return Number(/^PPid:\s*(\d+)/m.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1])
  } catch {
    return undefined
  }
}
