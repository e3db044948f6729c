// A directory whose calls never return, as on a dead NFS server. A named pipe hangs in the same way.
// @module-tag slow
import { execFileSync, spawnSync } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { expect, onTestFinished, test, vi } from 'vitest'
import { createHungMountGuard } from '../../../src/store/directory-timeout.ts'
import { hangLimitMs } from '../../utils/hang-limit.ts'
import { scratch } from '../../utils/scratch.ts'

function guardWithClock() {
  vi.useFakeTimers()
  onTestFinished(() => void vi.useRealTimers())
  return createHungMountGuard('/srv/backups')
}

test('calls are given up together, take few threads, and work again once the mount answers', async () => {
  const guard = guardWithClock()
  const mount = Promise.withResolvers<void>()
  const call = vi.fn(() => mount.promise)
  const endings = Promise.allSettled(Array.from({ length: 32 }, () => guard(call)))

  await vi.advanceTimersByTimeAsync(150_000)

  expect(await endings).toMatchObject(Array(32).fill({ reason: { kind: 'unreachable' } }))
  await expect(guard(call)).rejects.toThrow('/srv/backups: the file system has not answered')
  mount.resolve()
  await vi.advanceTimersByTimeAsync(0)
  expect(call).toHaveBeenCalledTimes(3)
  expect(await guard(async () => 'answer')).toBe('answer')
})

test('a slow mount is not given up, however long the queue takes', async () => {
  const guard = guardWithClock()
  const slow = () => new Promise(done => setTimeout(done, 100_000))
  const all = Promise.all(Array.from({ length: 32 }, () => guard(slow)))

  await vi.advanceTimersByTimeAsync(3_600_000)

  expect(await all).toHaveLength(32)
})

test('the process ends with its exit code, although a thread hangs in the kernel', () => {
  const folder = scratch()
  const [pipe, script] = [join(folder, 'pipe'), join(folder, 'hang.ts')]
  const source = resolve(import.meta.dirname, '../../../src')
  execFileSync('sh', ['-c', 'mkfifo "$0"', pipe])
  writeFileSync(
    script,
    `import { readFile } from 'node:fs/promises'
import { exitEvenIfStoreCallsHang } from '${source}/base/pending-calls.ts'
import { bytesToStream } from '${source}/store/bytes.ts'
import { createDirectoryStore } from '${source}/store/directory.ts'
import { createHungMountGuard } from '${source}/store/directory-timeout.ts'
const store = createDirectoryStore('${folder}', () => readFile('${pipe}'), createHungMountGuard('share', 1))
await store.put('a', bytesToStream(Buffer.from('x'))).catch(error => console.log(error.message))
process.exitCode = 4
exitEvenIfStoreCallsHang()`,
  )

  const ended = spawnSync(process.execPath, [script], { encoding: 'utf8', timeout: hangLimitMs, killSignal: 'SIGKILL' })

  expect(ended).toMatchObject({ status: 4, stdout: 'share: the file system has not answered for 140 s\n' })
})
