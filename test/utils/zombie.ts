// A killed process that nobody reaps, as in a container without an init.
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { onTestFinished, vi } from 'vitest'

/** Returns the id of a process that stays a zombie until the test ends. Needs Linux. */
export async function createZombie(): Promise<number> {
  const parent = spawn('sh', ['-c', 'sleep 600 & echo $!; exec sleep 600'], { stdio: ['ignore', 'pipe', 'ignore'] })
  onTestFinished(() => void parent.kill())
  const pid = Number(String(await once(parent.stdout, 'data')))
  const waitForStatus = (id: number | undefined, line: string) =>
    vi.waitUntil(() => readFileSync(`/proc/${id}/status`, 'utf8').includes(line), 30_000)
  await waitForStatus(parent.pid, 'Name:\tsleep') // The shell would reap its child.
  process.kill(pid, 'SIGKILL')
  await waitForStatus(pid, 'State:\tZ')
  return pid
}
