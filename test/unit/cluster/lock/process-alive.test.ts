// Whether the process that a lock names still runs.
import { spawn, spawnSync } from 'node:child_process'
import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { expect, onTestFinished, test, vi } from 'vitest'
import { isProcessAlive } from '../../../../src/cluster/lock/process-alive.ts'
import { notInstalled, unless } from '../../../utils/needs.ts'
import { createZombie } from '../../../utils/zombie.ts'

const onLinux = unless(existsSync('/proc/self') ? undefined : 'needs Linux')

test('this process is alive, and one that has ended is not', () => {
  expect([process.pid, spawnSync('true').pid].map(isProcessAlive)).toEqual([true, false])
})

test('a thread that has got the id is not that process', onLinux, () => {
  const threadIds = readdirSync('/proc/self/task').map(Number)

  expect(threadIds.length).toBeGreaterThan(1)
  expect(threadIds.filter(isProcessAlive)).toEqual([process.pid])
})

test('a killed process that nobody has reaped is not alive', onLinux, async () => {
  expect(isProcessAlive(await createZombie())).toBe(false)
})

test(
  'a zombie is alive as long as one of its threads runs',
  unless(notInstalled(['/proc/self', 'python3'])),
  async () => {
    const endFirstThread = `import ctypes, threading, time
threading.Thread(target=time.sleep, args=[600]).start()
ctypes.CDLL(None).pthread_exit(None)`
    const child = spawn('python3', ['-c', endFirstThread], { stdio: 'ignore' })
    onTestFinished(() => void child.kill('SIGKILL'))
    await vi.waitUntil(() => readFileSync(`/proc/${child.pid}/status`, 'utf8').includes('State:\tZ'), 30_000)

    expect(isProcessAlive(Number(child.pid))).toBe(true)
  },
)
