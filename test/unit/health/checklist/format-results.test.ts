// How the answers of the health checks are asked for and shown.
import { stripVTControlCharacters } from 'node:util'
import { describe, expect, test } from 'vitest'
import { suggest } from '../../../../src/base/text/suggestion.ts'
import {
  explainHealthCheck,
  failedChecksError,
  formatCheckTable,
  formatFailedChecksPage,
} from '../../../../src/health/checklist/format-results.ts'
import type { HealthCheckResult } from '../../../../src/health/checklist/health-check.ts'
import { runHealthChecks, selectHealthChecks } from '../../../../src/health/checklist/select-checks.ts'
import { fakeContext } from '../../../utils/fake-world.ts'

const all = selectHealthChecks(undefined, false)

describe('asking', () => {
  test('a healthy cluster passes every check, in their order', async () => {
    const checks = await runHealthChecks(fakeContext().ctx, all)

    expect(checks.map(({ id, healthy }) => [id, healthy])).toEqual(all.map(({ id }) => [id, true]))
    expect(failedChecksError('orchard', checks, 'error')).toBeUndefined()
  })

  test('a Mesos that has not recovered hides nothing of the others, and the masters are asked for their version', async () => {
    const fake = fakeContext()
    fake.node('m1').mesos = 'elected-not-recovered'

    const checks = await runHealthChecks(fake.ctx, all)

    expect(checks.filter(({ healthy }) => !healthy).map(({ id }) => id)).toEqual([
      'one-mesos-leader',
      'agents-registered',
      'marathon-connected',
      'one-version',
      'volumes-known',
    ])
    expect(checks.find(({ id }) => id === 'one-version')).toMatchObject({
      unknown: true,
      observed: '2.1.1 on 3 of 3 nodes; agents not checked',
    })
  })

  test('a check that got no answer is unknown, one that saw something wrong has failed', async () => {
    const fake = fakeContext()
    for (const name of ['m2', 'm3']) fake.node(name).zookeeper = 'refuses-word'
    fake.marathon.deployments.push({ id: 'd1', affectedApps: [], affectedPods: ['/pod'] })

    const checks = await runHealthChecks(fake.ctx, all)
    const failure = failedChecksError('orchard', checks, 'error')

    const wrong = checks.filter(({ healthy }) => !healthy)
    expect(wrong.map(({ id, unknown }) => [id, unknown])).toEqual([
      ['zookeeper-quorum', true],
      ['no-deployments', undefined],
      ['zookeeper-same-data', true],
    ])
    expect(formatCheckTable(wrong, false)).toMatch(
      /^UNKNOWN +zookeeper-quorum(?:.|\n)*^FAILED +no-deployments +1 running, for \/pod$/m,
    )
    expect(failure?.message).toBe(
      '1 of 14 checks failed on orchard: no-deployments.\n1 of 14 checks got no answer from orchard: zookeeper-quorum.',
    )
    expect(failure?.next.join('\n')).toMatch(/dcosctl apps cancel d1$/m)
    const noLogin = { id: 'no-login', nodes: ['m2'], message: '', next: [], explains: [] }
    expect(failedChecksError('orchard', checks, 'error', [], undefined, [noLogin])?.message).toMatch(
      /can.t log in to m2\.$/,
    )
  })

  test('an agent that was drained has a version while it runs', async () => {
    const fake = fakeContext()
    for (const name of ['a1', 'a2']) fake.agent(name).drain = 'DRAINED'
    fake.node('a1').version = '2.2.1'
    fake.node('a2').reachable = false

    const [check] = await runHealthChecks(fake.ctx, selectHealthChecks('one-version', false))

    expect(check?.observed).toBe('2.1.1 on a3, m1 to m3; 2.2.1 on a1')
  })

  test.each([
    ['one-verison', ['did you mean one-version?']],
    ['quorum', [expect.stringMatching(/^did you mean .*zookeeper-quorum.{0,50}$/)]],
    ['xyz', []],
  ])('%s, which is no check, is refused with similar names', (name, guesses) => {
    expect(() => selectHealthChecks(name, false)).toThrow(
      expect.objectContaining({
        message: `There is no check named ${name}.`,
        exitCode: 2,
        next: [...guesses, 'see all checks, with their results:  dcosctl check --all'],
      }),
    )
    expect(selectHealthChecks('one-version', false).map(({ id }) => id)).toEqual(['one-version'])
  })
})

describe('showing', () => {
  const long: HealthCheckResult = {
    id: 'agents-registered',
    title: 'Mesos: every agent is active',
    seconds: 1,
    category: 'agents',
    severity: 'error',
    source: '',
    healthy: false,
    expected: '12 active',
    next: ['check the agent:  journalctl -u dcos-mesos-slave'],
    observed: `${Array.from({ length: 40 }, (_, index) => `agent-${index}`).join(', ')} not active`,
  }

  test.each([false, true])('the table fits 80 columns, colours or not (%s), and loses no word', colours => {
    const shown = formatCheckTable([long, { ...long, id: 'one-version', healthy: true }], colours)
    const plain = stripVTControlCharacters(shown)

    for (const line of plain.split('\n')) expect(line.length, line).toBeLessThanOrEqual(80)
    for (let index = 0; index < 40; index++) expect(plain).toMatch(new RegExp(`agent-${index}\\b`))
    expect(plain).toMatch(/^FAILED +agents-registered/m)
    expect(plain).toMatch(/^healthy +one-version/m)
    expect(shown === plain).toBe(!colours)
  })

  test('of the long list only findings are shown, the worst first, with what to do where the error does not say it', () => {
    const mild = {
      ...long,
      id: 'capacity',
      severity: 'warning' as const,
      observed: '95 % in use',
      next: ['add agents'],
    }
    const bad = { ...long, observed: 'a1 not active' }
    const page = formatFailedChecksPage(
      [{ ...long, healthy: true }, mild, bad, { ...bad, id: 'capacity' }],
      'error',
      false,
    )

    expect(page.split('\n')).toEqual([
      '          check                seen',
      'FAILED    agents-registered    a1 not active; also capacity',
      '                               wanted: 12 active',
      'warning   capacity             95 % in use',
      '                               wanted: 12 active',
      '',
      'What to do about the others:',
      '  * capacity: add agents',
      '',
      '1 of 4 checks passed. Why one matters:  dcosctl check --explain CHECK',
    ])
  })

  test('an explanation says what to do where that does not depend on what is found', () => {
    const explained = (id: string) => selectHealthChecks(id, false).map(explainHealthCheck).join()

    expect(explained('disk-space')).toContain('\nWhat to do: see what fills it:  dcosctl disk\n')
    expect(explained('apps-healthy')).not.toContain('What to do')
  })

  test('the ending names each failed check and each remedy once', () => {
    const error = failedChecksError(
      'orchard',
      [long, { ...long, id: 'one-version' }, { ...long, id: 'all-serving', healthy: true }],
      'error',
    )

    expect(error).toMatchObject({
      exitCode: 3,
      message: '2 of 3 checks failed on orchard: agents-registered, one-version.',
      state: 'Nothing was changed: checks only read.',
      next: ['check the agent:  journalctl -u dcos-mesos-slave'],
    })
  })

  test('checks that got no answer still end with something to type', () => {
    const silent = { ...long, next: [] }

    expect(failedChecksError('orchard', [silent], 'error')?.next).toEqual(['see the whole cluster:  dcosctl status'])
  })
})

test('a full disk gets one command that prunes it', () => {
  const pruneAll = suggest`delete old snapshots and logs:  dcosctl disk --prune`
  const pruneOne = suggest`delete them:  dcosctl disk zk1 --prune`
  const check: HealthCheckResult = {
    ...{ id: 'disk-space', title: '', category: 'nodes', severity: 'error', healthy: false },
    ...{ observed: '', expected: '', next: [pruneAll], source: '', seconds: 0 },
  }
  const cause = { id: 'zookeeper-disk-full', nodes: ['zk1'], message: '', next: [pruneOne], explains: [] }
  const listPruneCommands = (causes: readonly (typeof cause)[]) =>
    failedChecksError('orchard', [check], 'error', [], undefined, causes)
      ?.next.map(String)
      .filter(text => text.includes('--prune'))

  expect(listPruneCommands([cause])).toEqual([String(pruneOne)])
  expect(listPruneCommands([])).toEqual([String(pruneAll)])
})
