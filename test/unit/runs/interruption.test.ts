// Which signals stop a run, and the reason that its pause gives.
import { afterEach, expect, onTestFinished, test, vi } from 'vitest'
import { listenForInterrupts } from '../../../src/runs/interruption.ts'

afterEach(() => vi.unstubAllEnvs())

function receive(...signals: readonly NodeJS.Signals[]) {
  const listening = listenForInterrupts()
  onTestFinished(listening.off)
  for (const signal of signals) process.emit(signal, signal)
  return { stops: listening.stop.aborted, leaves: listening.detach.aborted, reason: listening.reason }
}

test.each(['SIGTERM', 'SIGHUP'] as const)('%s stops a run at a safe point, and is named', signal => {
  expect(receive(signal)).toEqual({ stops: true, leaves: false, reason: expect.stringContaining(signal) })
})

test('Ctrl-C stays the reason if the terminal is closed afterwards', () => {
  expect(receive('SIGINT', 'SIGHUP')).toEqual({ stops: true, leaves: false, reason: undefined })
})

test.each(['SIGINT', 'SIGTERM'] as const)('a second %s leaves at once', signal => {
  expect(receive(signal, signal).leaves).toBe(true)
})

test('the two SIGHUPs of one closed terminal do not leave the step', () => {
  expect(receive('SIGHUP', 'SIGHUP').leaves).toBe(false)
})

test('under nohup, SIGHUP does not stop a run, and SIGTERM still does', () => {
  vi.stubEnv('DCOSCTL_SIGHUP_IGNORED', '1')

  expect(receive('SIGHUP').stops).toBe(false)
  expect(receive('SIGHUP', 'SIGTERM')).toMatchObject({ stops: true, leaves: false })
})
