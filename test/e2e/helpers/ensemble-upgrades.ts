// What the tests of rolling upgrades of ensembles type, and what they expect of every round of restarts.
import { expect } from 'vitest'
import { type Archive, ensureArchive } from '../../lab/archive/archive.ts'
import type { Counter, CounterReport } from '../../lab/counter/counter.ts'
import type { Ensemble } from '../../lab/ensemble/ensemble.ts'
import type { Release } from '../../lab/zookeeper-releases.ts'
import type { Operator } from './operator.ts'

/** Lets the watcher see a member serve before the next one stops, also on a busy machine. */
export const steadySeconds = 1

export const confirm = ['--confirm', 'lab']

export const archiveFlags = ({ release, file, sha512 }: Archive, source = file): readonly string[] => [
  ...['--to', release],
  ...['--archive', source],
  ...['--sha512', sha512],
]

export const upgradeTo = (release: Release): readonly string[] => [
  'upgrade',
  ...archiveFlags(ensureArchive(release)),
  ...confirm,
]

export const unwrap = (text: string): string => text.replaceAll(/\s+/g, ' ')

export const restart = (...args: readonly string[]): readonly string[] => [
  'node',
  'restart',
  ...args,
  '--reason',
  'a test',
  ...confirm,
]

/** The command pauses at this gate. Returns its message. */
export async function expectPauseAt(
  operator: Operator,
  gate: string | RegExp,
  args: readonly string[],
): Promise<string> {
  const { exit, stdout, stderr } = await operator.dcosctl(args, { timeout: 280 })
  expect(exit, stdout + stderr).toBe(20)
  const details = await operator.dcosctl(['run', 'show'])
  expect(/--override (\S+)/.exec(details.stdout)?.[1], stdout + stderr).toMatch(gate)
  return unwrap(stderr)
}

/** The command succeeds. Returns its progress and its report. */
export async function runToEnd(operator: Operator, ...args: readonly string[]): Promise<string> {
  const { exit, stdout, stderr } = await operator.dcosctl(args, { timeout: 280 })
  expect(exit, stdout + stderr).toBe(0)
  return unwrap(stderr + stdout)
}

/** The command succeeds, and has left out nothing of its trial starts. Returns what it has printed. */
export async function succeedsAfterTrials(operator: Operator, ...args: readonly string[]): Promise<string> {
  const { exit, stdout, stderr } = await operator.dcosctl(args, { timeout: 280 })
  expect(exit, stdout + stderr).toBe(0)
  const log = await runToEnd(operator, 'run', 'log', ...operator.runs().slice(-1))
  expect(log).toMatch(/serves its data \(tried on/)
  expect(log).not.toContain('not tried on')
  return stderr + stdout
}

export const abandon = ['run', 'abandon', '--reason', 'a test']

/** Since the counter's last report, clients have lost nothing. Now all members serve with this version. */
export async function expectNoHarm(ensemble: Ensemble, counter: Counter, version: string): Promise<CounterReport> {
  const report = await counter.report()
  expect(report).toMatchObject({
    lost: [],
    expiredSessions: 0,
    versions: Object.fromEntries(ensemble.names.map(name => [name, version])),
  })
  expect(report.maxDown, JSON.stringify(report)).toBeLessThanOrEqual(1)
  return report
}

/** Also, each round has restarted every member once: observers first, the leader last, and so with one election. */
export async function expectRounds(ensemble: Ensemble, counter: Counter, version: string, rounds = 1): Promise<void> {
  const { stopped, leaders, elections } = await expectNoHarm(ensemble, counter, version)
  const { names, layout } = ensemble
  expect({ elections, restarts: stopped.length }).toEqual({ elections: rounds, restarts: rounds * names.length })
  for (let round = 0; round < rounds; round++) {
    const order = stopped.slice(round * names.length, (round + 1) * names.length)
    expect(order.toSorted()).toEqual(names)
    expect(order.slice(0, layout.observers.length).toSorted()).toEqual(layout.observers)
    expect(order.at(-1)).toBe(leaders[round])
  }
}
