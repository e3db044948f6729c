// From a unit's journal to how its process ended, in the words of systemd 219 and 252.
import { describe, expect, test } from 'vitest'
import { parseUnitJournal, quoteLastWords } from '../../../../src/cluster/host/unit-journal.ts'
import fc from '../../../utils/fast-check.ts'
import { probeLog } from './fake-host.ts'

const versions = {
  219: {
    start: ['Started Agent.', 'Starting Agent...'],
    exit: (code: string, status: string) => [
      `a.service: main process exited, code=${code}, status=${status}`,
      'Unit a.service entered failed state.',
    ],
    waitFails: ['a.service: control process exited, code=exited status=1', 'Failed to start Agent.'],
    restart: ['a.service holdoff time over, scheduling restart.', 'Stopping Agent...'],
  },
  252: {
    start: ['Starting a.service - Agent...', 'Started a.service - Agent.'],
    exit: (code: string, status: string) => [
      `a.service: Main process exited, code=${code}, status=${status}`,
      "a.service: Failed with result 'exit-code'.",
    ],
    waitFails: [
      'a.service: Control process exited, code=exited, status=1/FAILURE',
      'Failed to start a.service - Agent.',
    ],
    restart: ['a.service: Scheduled restart job, restart counter is at 1.', 'Stopped a.service - Agent.'],
  },
}

const systemd = (...texts: readonly string[]) => texts.map(text => `systemd[1]: ${text}`)
const logs = (...texts: readonly string[]) => texts.map(text => `agent[77]: ${text}`)

/** The entries are a second apart, oldest first. */
function read(entries: readonly (readonly string[])[], secondsLater = 1) {
  const lines = entries.flat().map((entry, at) => `[${`${1000 + at}.000000`.padStart(12)}] a1 ${entry}`)
  return parseUnitJournal(lines.toReversed(), 999 + lines.length + secondsLater, String)
}

describe.each(Object.entries(versions))('systemd %s', (_, words) => {
  const start = systemd(...words.start)

  test("probes of ZooKeeper's ports are neither its complaint nor its last words", () => {
    const killed = systemd(...words.exit('killed', '9/KILL'))
    const damaged = ['Unable to load database on disk', 'java.io.EOFException']

    expect(read([start, logs(...probeLog)]).recentError).toBeUndefined()
    expect(read([start, logs('Snapshotting', ...probeLog), killed]).exit?.excerpt).toBe('Snapshotting')
    expect(read([start, logs(...probeLog, ...damaged), killed]).exit?.excerpt).toBe(damaged.join(' | '))
  })

  test('a unit waits at the boot only for a minute, and only if it has never run', () => {
    const wait = systemd('Starting Agent...', ...words.waitFails)
    const isWaiting = (...[entries, later]: Parameters<typeof read>) => read(entries, later).exit?.isWaitingAtBoot

    expect(isWaiting([wait, wait])).toBe(true)
    expect(isWaiting([wait, wait], 70)).toBe(false)
    expect(isWaiting([start, systemd('Stopped Agent.'), wait, wait])).toBe(false)
  })

  test('a stopped unit that could not start again says why', () => {
    const { exit } = read([start, systemd('Stopped Agent.', 'Dependency failed for Agent.')])

    expect(exit?.exitText).toBe('a unit that it needs has failed')
  })
  const restart = systemd(...words.restart)
  const crash = (...lines: readonly string[]) => [
    ...start,
    ...logs(...lines),
    ...systemd(...words.exit('exited', '1/FAILURE')),
    ...restart,
  ]

  test('restarts are counted, and only the process that ended last is quoted', () => {
    const { exit } = read([
      crash('ZOO_ERROR Connection reset by peer'),
      crash('one', 'two', 'three', 'four'),
      start,
      logs('hello'),
    ])

    expect(exit).toMatchObject({ exitText: 'exit 1', exitCount: 2, excerpt: 'two | three | four' })
  })

  test('a signal is named, and an exit with 0 is noticed by the restart', () => {
    expect(read([start, systemd(...words.exit('killed', '9/KILL'))]).exit).toMatchObject({
      exitText: 'signal KILL',
      exitCount: 1,
    })
    expect(read([start, logs('Machine is DOWN'), restart, start]).exit).toMatchObject({
      exitText: 'exit 0',
      excerpt: 'Machine is DOWN',
    })
  })

  test('a restart by hand is no failure, and ends the count', () => {
    const stop = systemd('Stopping Agent...', ...words.exit('exited', '143/n/a'), 'Stopped Agent.')

    expect(read([crash('a'), crash('b'), start, stop, start]).exit).toBeUndefined()
    expect(read([crash('a'), start, stop, crash('c')]).exit).toMatchObject({ exitCount: 1, excerpt: 'c' })
  })

  test('a process that has outlived the crashes is not failing', () => {
    expect(read([crash('a'), crash('b'), start], 5).exit).toBeDefined()
    expect(read([crash('a'), crash('b'), start], 60).exit).toBeUndefined()
  })

  test('waiting for another service does not count as crashes of the process', () => {
    const wait = [...systemd(words.start[0] ?? ''), ...logs('no ZooKeeper'), ...systemd(...words.waitFails), ...restart]

    expect(read([wait, wait]).exit).toMatchObject({ exitCount: 2, excerpt: 'no ZooKeeper' })
    expect(read([wait, wait, start], 5).exit).toBeUndefined()
    expect(read([wait, wait, crash('a')]).exit).toMatchObject({ exitCount: 1, excerpt: 'a' })
  })

  test('an error counts if it is near the end, without its prefix and its trace', () => {
    const fatal = 'F1226 02:10:00.123456  4711 master.cpp:1655] Recovery failed'

    expect(read([crash(fatal, '*** Check failure stack trace: ***')]).exit?.excerpt).toBe('Recovery failed')
    expect(read([crash('ERROR harmless', ...'abcdef')]).exit?.excerpt).toBe('d | e | f')
  })

  test("of Java's exceptions, the root is quoted", () => {
    const lines = ['ConfigException: Error processing', 'Caused by: bad number', '... 3 more', 'ERROR Invalid config']

    expect(read([crash(...lines, 'ERROR Exiting JVM with code 2')]).exit?.excerpt).toBe('Caused by: bad number')
  })

  test('a long line keeps its beginning and its end', () => {
    const quote = read([crash(`EXIT with status 1: ${'Failed to recover: '.repeat(40)}no such run`, 'advice')]).exit
      ?.excerpt

    expect(quote).toMatch(/^EXIT with status 1: .* … .*no such run$/)
  })

  test('a running process complains only with its own recent lines', () => {
    expect(read([crash('Permission denied'), start, logs('IOException: refused')]).recentError).toBe(
      'IOException: refused',
    )
    expect(read([start, logs('Permission denied')], 200).recentError).toBeUndefined()
  })
})

test('whatever a journal holds, the quote is short and the numbers are sound', async () => {
  const known = Object.values(versions).flatMap(({ start, exit, waitFails, restart }) => [
    ...start,
    ...exit('dumped', '6/ABRT'),
    ...waitFails,
    ...restart,
  ])
  const entry = fc.oneof(
    fc.constantFrom(...systemd(...known)),
    fc.string({ maxLength: 600 }).map(text => `agent[7]: ${text}`),
    fc.string(),
  )
  await fc.assert(
    fc.property(fc.array(entry, { maxLength: 40 }), entries => {
      const { exit = { exitCount: 1, secondsAgo: 0, excerpt: '' }, recentError = '' } = read([entries])
      expect(Math.max(recentError.length, exit.excerpt?.length ?? 0)).toBeLessThan(320)
      expect(exit.exitCount).toBeGreaterThan(0)
      expect(exit.secondsAgo).toBeGreaterThanOrEqual(0)
    }),
  )
})

test.each([
  [
    'java.lang.OutOfMemoryError: Java heap space',
    [
      '# java.lang.OutOfMemoryError: Java heap space',
      '# -XX:OnOutOfMemoryError="kill -9 %p"',
      '#   Executing /bin/sh -c "kill -9 4756"...',
    ],
  ],
  [
    'java.lang.OutOfMemoryError: Metaspace',
    [
      'java.lang.OutOfMemoryError: Metaspace',
      'Exception: java.lang.OutOfMemoryError thrown from the UncaughtExceptionHandler in thread "main"',
    ],
  ],
  ['Error: no main class', ['Error: no main class', 'Picked up JAVA_TOOL_OPTIONS: -XX:+ExitOnOutOfMemoryError']],
  [
    'ERROR the log is closed',
    [
      'ERROR the log is closed',
      '2027-01-05 10:00:00,000 [myid:1] - INFO  [main:PrepRequestProcessor@653] - Got user-level KeeperException',
      'I0105 10:00:00.000000 42 http.cpp:1] Failed to find a framework',
    ],
  ],
])('the last words are "%s", and not a later line with such a word', (error, lines) => {
  expect(quoteLastWords(lines)).toBe(error)
})
