// @module-tag slow
// From a node's journal to the errors that `status` quotes below a cause.
import { expect, test } from 'vitest'
import { shellQuote } from '../../../../src/base/text/shell-quote.ts'
import { parseRecentErrors, recentErrorsScript } from '../../../../src/cluster/host/recent-errors.ts'
import { findRecentErrors } from '../../../../src/health/causes/clues.ts'
import { fakeContext } from '../../../utils/fake-world.ts'
import fc from '../../../utils/fast-check.ts'
import { fakeHost, probeLog } from './fake-host.ts'

type Entry = readonly [secondsAgo: number, line: string]

function runScript(entries: readonly Entry[], args: readonly string[] = []): string {
  const host = fakeHost()
  const newestFirst = entries.toSorted(([a], [b]) => a - b)
  const up = 10_000
  host.prints('journalctl', newestFirst.map(([ago, line]) => `[${(up - ago).toFixed(6)}] m1 ${line}`).join('\n'))
  host.write('uptime', `${up} 0\n`)
  const script = recentErrorsScript.replace('/proc/uptime', `${host.root}/uptime`)
  return host.run(`set -- ${args.map(shellQuote).join(' ')}\n${script}`)
}

const quotes = (entries: readonly Entry[], healthySecondsAgo = Number.POSITIVE_INFINITY, args: string[] = []) =>
  parseRecentErrors(runScript(entries, args), healthySecondsAgo, String).map(
    ({ count, excerpt }) => `${count} ${excerpt}`,
  )

test('known faults come first, and then what repeats most', () => {
  const refused = (ago: number): Entry => [ago, `java[7]: WARN refused client 0x${ago}f`]

  expect(
    quotes([
      [1, 'mesos[9]: W1226 15:00:00.000001  9 slave.cpp:12] Master is late'],
      [2, 'mesos[9]: all is well'],
      refused(3),
      refused(40),
      refused(900),
      [50, 'kernel: write: No space left on device'],
      [900, 'mesos[9]: Failed long ago'],
    ]),
  ).toEqual(['1 write: No space left on device', '2 WARN refused client 0x3f', '1 Master is late'])
})

test('what the node logged while it was healthy is left out, and so are our own logins', () => {
  const entries: Entry[] = [
    [5, 'java[7]: WARN harmless 2'],
    [4000, 'java[3]: WARN harmless 1'],
    [9, 'java[7]: ERROR new'],
    [1, 'sudo[5]: core : COMMAND=/bin/sh -c dcosctl_failed'],
  ]

  expect(quotes(entries, 3600)).toEqual(['1 ERROR new'])
})

test('an address is not found inside a longer one', () => {
  const entries = ['10.0.0.21', '10.0.0.2', '110.0.0.2'].map((from, at): Entry => [at, `zk[1]: Too many from /${from}`])

  expect(quotes(entries, 3600, ['10.0.0.2'])).toEqual(['1 Too many from /10.0.0.2'])
})

test('what a master logs about the node comes first, and no line has a secret', async () => {
  const { ctx, node } = fakeContext({ file: { zookeeper: { auth: { command: 'echo ops:swordfish' } } } })
  const journals: Record<string, readonly Entry[]> = {
    m1: [[1, 'zk[1]: ERROR no login as swordfish']],
    m2: [
      [1, `zk[1]: WARN refused ${ctx.nodes.get('m1')?.address}`],
      [2, 'zk[1]: WARN about something else'],
    ],
  }
  const host = async (name: string) => ({
    ...node(name).host,
    run: async (_: string, { args }: { args?: readonly string[] }) => ({
      exit: 0,
      stdout: runScript(journals[name] ?? [], args),
      stderr: '',
    }),
  })
  const find = (id: string) =>
    findRecentErrors(
      { ...ctx, hosts: { ...ctx.hosts, host } },
      [{ id, nodes: ['m1'], message: '', next: [], explains: [] }],
      ['m1', 'm2', 'm3'],
    )

  expect(await find('hung')).toEqual([
    expect.stringMatching(/^m2, zk, 1 time: "WARN refused [\d.]+"$/),
    'm1, zk, 1 time: "ERROR no login as ***"',
  ])
  expect(await find('port-taken')).toEqual([])
})

test('any output gives at most ten short quotes', async () => {
  const line = fc.tuple(fc.constantFrom('error=1 2 a[3]: ', 'error=', ''), fc.string({ maxLength: 200, size: 'max' }))
  await fc.assert(
    fc.property(fc.array(line, { maxLength: 14 }), lines => {
      const found = parseRecentErrors(lines.map(parts => parts.join('')).join('\n'), 100, String)

      expect(found.length).toBeLessThanOrEqual(10)
      expect(found.filter(({ excerpt }) => excerpt.length > 140)).toEqual([])
    }),
  )
})

test("what ZooKeeper logs about dcosctl's probes of its ports is left out", () => {
  expect(quotes(probeLog.map(line => [5, `java[7]: ${line}`]))).toEqual([])
})
