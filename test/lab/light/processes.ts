// Which processes belong together, where there are no cgroups to ask: children, and whoever is in the session.
import { readdirSync, readFileSync } from 'node:fs'
import { killQuietly } from '../command.ts'
import { until } from '../deadline.ts'
import { unlessMissing } from './in-node.ts'

interface Process {
  readonly pid: number
  readonly parent: number
  readonly session: number
}

/** All that run; one that has ended and waits for its parent does not count. */
export function listRunningProcesses(): readonly Process[] {
  return readdirSync('/proc')
    .filter(name => /^\d+$/.test(name))
    .flatMap(name => {
      const stat = unlessMissing(() => readFileSync(`/proc/${name}/stat`, 'utf8'))
      // The program's name is in brackets and may hold anything (proc(5)).
      const [state = 'Z', parent, , session] = stat?.slice(stat.lastIndexOf(')') + 2).split(' ') ?? []
      return state === 'Z' || state === 'X'
        ? []
        : [{ pid: Number(name), parent: Number(parent), session: Number(session) }]
    })
}

/** The process, its session, and all their descendants, whichever of them still live. */
export function familyOf(leader: number): readonly number[] {
  const all = listRunningProcesses()
  const family = new Set(all.filter(({ pid, session }) => pid === leader || session === leader).map(({ pid }) => pid))
  for (let size = -1; size !== family.size;) {
    size = family.size
    for (const { pid, parent } of all) if (parent === leader || family.has(parent)) family.add(pid)
  }
  return [...family]
}

/** Asks a family to end, and kills after so many seconds what is left of it. Ends when nothing of it runs any more. */
export async function endFamily(leader: number, seconds: number): Promise<void> {
  const left = () => familyOf(leader)
  for (const pid of left()) terminate(pid)
  const late = performance.now() + seconds * 1000
  await until(`the processes of ${leader} end`, seconds + 10, () => {
    const pids = left()
    if (performance.now() > late) for (const pid of pids) killQuietly(pid)
    return pids.length === 0
  })
}

function terminate(pid: number): void {
  unlessMissing(() => process.kill(pid, 'SIGTERM'))
}
