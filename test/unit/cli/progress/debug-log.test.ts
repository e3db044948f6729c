// The debug log: what a line holds, where it is kept, and how it shares the terminal.
// @module-tag slow
import { mkdirSync, readdirSync, readFileSync, statSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { beforeEach, describe, expect, onTestFinished, test, vi } from 'vitest'
import { logOperation, recordDebugLog, runAndLogOperation, showDebugLog } from '../../../../src/base/debug-log.ts'
import { readDebugLog, startDebugLogFile } from '../../../../src/base/files/debug-log-file.ts'
import { Secret } from '../../../../src/base/secret.ts'
import { hideWaitIndicator } from '../../../../src/base/text/waiting.ts'
import { openFullScreenDisplay } from '../../../../src/cli/progress/full-screen.ts'
import { createScreenRenderer } from '../../../../src/cli/progress/screen-renderer.ts'
import { createProgressLine } from '../../../../src/cli/progress-line.ts'
import { ScriptFailedError } from '../../../../src/clients/ssh/errors.ts'
import { sendHttpNotification } from '../../../../src/runs/notify/http-notification.ts'
import { hangLimitMs } from '../../../utils/hang-limit.ts'
import { scratch } from '../../../utils/scratch.ts'
import { fakeTerminal } from './fake-terminal.ts'
import { planOf, recorder } from './recorded-run.ts'

const operation = { kind: 'script', node: 'm1', purpose: 'reading its state' } as const
const log = (result: string) => logOperation(operation, performance.now(), result)

function recorded(): string[] {
  const lines: string[] = []
  onTestFinished(recordDebugLog(line => lines.push(line)))
  return lines
}

beforeEach(() => recordDebugLog(() => {})())

test('a line has time, node, kind, duration, purpose and result, whatever they contain', () => {
  const lines = recorded()

  log('one\ntwo\u001b[2J')

  expect(lines).toEqual([
    expect.stringMatching(/^20\S+Z m1 {3}script +\d+m?s reading its state: one two\\u001b\[2J\n$/),
  ])
})

test('a failure is logged without the output that its message quotes', async () => {
  const lines = recorded()
  const url = new Secret('http://user:hidden@127.0.0.1:1/hidden?hidden')

  for (const error of [new ScriptFailedError('m1', 1, 'hidden', 'asking'), new Error('hidden')])
    await expect(runAndLogOperation(operation, () => Promise.reject(error))).rejects.toBe(error)
  await sendHttpNotification(
    { url, method: 'POST' },
    { timeoutMs: hangLimitMs, retryDelaysMs: [] },
    { env: {}, warn() {} },
  )

  expect(lines.map(line => line.split(': failed: ')[1])).toEqual(['ScriptFailedError\n', 'Error\n', 'ECONNREFUSED\n'])
  expect(lines.join('')).not.toMatch(/hidden|127\.0/)
})

test('a run keeps what came before it, and a resume adds to it, for its owner alone', async () => {
  const folder = scratch()
  log('planning')
  startDebugLogFile(folder)()
  const close = startDebugLogFile(folder)
  log('resumed')
  close()
  log('afterwards')

  expect((await readDebugLog(folder)).match(/\w+$/gm)).toEqual(['planning', 'resumed'])
  expect(statSync(join(folder, 'debug.log')).mode & 0o777).toBe(0o600)
})

test('the stored log is limited, and keeps the newest lines', async () => {
  const folder = scratch()
  const close = startDebugLogFile(folder, 100_000)
  for (let line = 0; line <= 20_000; line++) log(String(line))
  close()

  const text = await readDebugLog(folder)
  expect(text).toMatch(/: 20000\n$/)
  expect(text.length).toBeGreaterThan(100_000)
  expect(text.length).toBeLessThan(300_000)
})

test('memory holds only the newest lines of a command that starts no run', () => {
  for (let line = 0; line < 20_000; line++) log('ok')

  expect(recorded().length).toBeLessThanOrEqual(2000)
})

test('a log that cannot be written harms nothing, and follows no link', () => {
  const [blocked, linked] = [scratch(), scratch()]
  mkdirSync(join(blocked, 'debug.log'))
  writeFileSync(join(linked, 'other'), '')
  symlinkSync('other', join(linked, 'debug.log'))

  for (const folder of [blocked, linked, join(blocked, 'gone')]) {
    const close = startDebugLogFile(folder)
    log('ok')
    close()
  }

  expect(readFileSync(join(linked, 'other'), 'utf8')).toBe('')
  expect(readdirSync(blocked)).toEqual(['debug.log'])
})

describe('on a terminal', () => {
  function verboseTerminal() {
    const terminal = fakeTerminal(80, 40)
    const write = terminal.stream.write.bind(terminal.stream)
    // The fake terminal refuses a carriage return, which only hostile text would bring to the screen of a run.
    vi.spyOn(terminal.stream, 'write').mockImplementation(text => write(String(text).replaceAll('\r', '\u001b[G')))
    const spy = vi.spyOn(process, 'stderr', 'get').mockReturnValue(terminal.stream as typeof process.stderr)
    vi.stubEnv('TERM', 'xterm')
    onTestFinished(() => void [spy.mockRestore(), vi.unstubAllEnvs()])
    showDebugLog()
    return terminal
  }
  const aLine = (result: string) => expect.stringMatching(new RegExp(`^\\d\\d:\\S+Z m1 .*: ${result}$`))

  test('lines stand above the screen of a run, which leaves nothing between them', async () => {
    const terminal = verboseTerminal()
    const run = recorder(planOf(1))
    run.start()
    const renderer = createScreenRenderer(terminal.stream, { now: () => new Date(), envVariables: {} })
    renderer.replay(run.told)
    await expect.poll(() => terminal.lines().length).toBeGreaterThan(3)

    log('first')
    await expect.poll(() => terminal.lines()[0]).toEqual(aLine('first'))
    log('second')
    await renderer.close()

    expect(terminal.lines().slice(0, 2)).toEqual([aLine('first'), aLine('second')])
  })

  test('a line of progress moves down', () => {
    const terminal = verboseTerminal()
    const line = createProgressLine(terminal.stream)
    onTestFinished(line.close)

    line.show('Reading')
    log('ok')

    expect(terminal.lines()).toEqual([aLine('ok'), 'Reading'])
  })

  test('a line of progress is not drawn into the screen of a run', () => {
    const terminal = verboseTerminal()
    onTestFinished(hideWaitIndicator())

    createProgressLine(terminal.stream).show('Copying')

    expect(terminal.written).toEqual([])
  })

  test('lines wait while a page has the whole terminal', () => {
    const terminal = verboseTerminal()
    const page = openFullScreenDisplay(fakeTerminal(80, 40).stream.on('error', () => {}))

    log('ok')
    expect(terminal.lines().join('')).toBe('')
    page.close()
    expect(terminal.lines()[0]).toEqual(aLine('ok'))
  })
})
