// Whether the process that a lock names still runs.
import { spawnSync } from 'node:child_process'
import { existsSync, readdirSync } from 'node:fs'
import { expect, test } from 'vitest'
import { isProcessAlive } from '../../../../src/cluster/lock/process-alive.ts'
import { unless } from '../../../utils/needs.ts'

test('this process is alive, and one that has ended is not', () => {
  expect([process.pid, spawnSync('true').pid].map(isProcessAlive)).toEqual([true, false])
})

test(
  'a thread that has got the id is not that process',
  unless(existsSync('/proc/self') ? undefined : 'needs Linux'),
  () => {
    const threadIds = readdirSync('/proc/self/task').map(Number)

    expect(threadIds.length).toBeGreaterThan(1)
    expect(threadIds.filter(isProcessAlive)).toEqual([process.pid])
  },
)
