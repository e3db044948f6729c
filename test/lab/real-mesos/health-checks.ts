// The health checks that an executor runs: a command, HTTP or TCP. Rules: apache/mesos src/checks/health_checker.cpp.
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { connect } from 'node:net'
import { setTimeout as sleep } from 'node:timers/promises'
import { type JsonObject, numberAt, objectAt, textAt } from '../services/json.ts'

type CheckedTask = {
  readonly host: string
  readonly env: NodeJS.ProcessEnv
  /** Ends the checks. */
  readonly signal: AbortSignal
  readonly report: (healthy: boolean) => Promise<void>
  /** Called when too many checks in a row have failed. */
  readonly giveUp: () => void
}

/** Reports the first success, every failure after the grace period, and the first success after a failure. */
export async function followHealth(check: JsonObject, task: CheckedTask): Promise<void> {
  const graceEndsAtMs = Date.now() + numberAt(check, 'grace_period_seconds') * 1000
  let hasPassed = false
  let failures = 0
  await sleep(numberAt(check, 'delay_seconds') * 1000)

  while (!task.signal.aborted) {
    const passes = await runCheck(check, task).catch(() => false)
    if (task.signal.aborted) return

    if (passes) {
      if (!hasPassed || failures > 0) await task.report(true)
      hasPassed = true
      failures = 0
    } else if (hasPassed || Date.now() > graceEndsAtMs) {
      await task.report(false)
      if (++failures >= numberAt(check, 'consecutive_failures')) return task.giveUp()
    }

    await sleep(numberAt(check, 'interval_seconds') * 1000)
  }
}

async function runCheck(check: JsonObject, { host, env }: CheckedTask): Promise<boolean> {
  const signal = AbortSignal.timeout(numberAt(check, 'timeout_seconds') * 1000)

  if (check.http) {
    const url = `http://${host}:${numberAt(check.http, 'port')}${textAt(check.http, 'path')}`
    const response = await fetch(url, { signal })
    await response.body?.cancel()
    return response.status < 400
  }

  if (check.tcp) {
    const socket = connect({ host, port: numberAt(check.tcp, 'port'), signal })
    await once(socket, 'connect')
    socket.destroy()
    return true
  }

  const script = textAt(objectAt(check, 'command'), 'value')
  const [code] = await once(spawn('/bin/sh', ['-c', script], { env, signal, stdio: 'ignore' }), 'exit')
  return code === 0
}
