// What a terminal shows while dcosctl waits.
import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { writeStderr } from '../../../../src/base/text/terminal.ts'
import { hideWaitIndicator, withWaitIndicator } from '../../../../src/base/text/waiting.ts'

const erase = '\r\u001b[K'
const { isTTY } = process.stderr
let written: string[]

beforeEach(() => {
  written = []
  vi.useFakeTimers()
  vi.stubEnv('TERM', 'xterm')
  process.stderr.isTTY = true
  vi.spyOn(process.stderr, 'write').mockImplementation(text => written.push(String(text)) > 0)
})
afterEach(async () => {
  await vi.runAllTimersAsync()
  process.stderr.isTTY = isTTY
  vi.useRealTimers()
  vi.restoreAllMocks()
  vi.unstubAllEnvs()
})

const login = (node: string, takes: number) =>
  withWaitIndicator('the login to', node, new Promise(resolve => setTimeout(resolve, takes)))

test('after half a second, it names the nodes that have not answered; then the line is gone', async () => {
  for (const [node, takes] of Object.entries({ m1: 200, m2: 900, m3: 900 })) void login(node, takes)

  await vi.advanceTimersByTimeAsync(450)
  expect(written).toEqual([])
  await vi.advanceTimersByTimeAsync(1000)
  expect(written).toEqual([`${erase}Waiting for the login to m2, m3 (1 s)`, erase])
})

test('the line goes before anything else is written', async () => {
  void login('m1', 900)
  await vi.advanceTimersByTimeAsync(600)

  writeStderr('Warning\n')

  expect(written.slice(1)).toEqual([erase, 'Warning\n'])
})

test('nothing is drawn over a question, or into a file', async () => {
  const show = hideWaitIndicator()
  void login('m1', 900)
  await vi.advanceTimersByTimeAsync(1200)
  show()
  process.stderr.isTTY = false
  void login('m1', 900)
  await vi.advanceTimersByTimeAsync(1200)

  expect(written).toEqual([])
})
