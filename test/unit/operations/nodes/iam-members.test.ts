// @module-tag slow
// A dead member of CockroachDB: when it is retired, when it explains DC/OS' check, and what `check` says of it.

import { readFileSync } from 'node:fs'
import { afterEach, describe, expect, test, vi } from 'vitest'
import { explainByDeadIamMembers } from '../../../../src/cluster/discovery/components/iam-members.ts'
import { getHealthChecksForClusterKind } from '../../../../src/health/checks/index.ts'
import { retireIamMemberHandler } from '../../../../src/operations/nodes/reinstall/retire-iam-member.ts'
import { stepContextOf } from '../../../utils/contexts.ts'
import { type FakeContext, fakeContext } from '../../../utils/fake-world.ts'
import { healthy, observed } from '../../health/seen-cluster.ts'

/** Member 1 was m2 until that lost its disk, and member 4 is m2 afterwards. */
const recorded = (name: string): string =>
  readFileSync(new URL(`../../../fixtures/dcos/cockroach/${name}.json`, import.meta.url), 'utf8').replaceAll(
    '10.77.0.',
    '127.0.0.',
  )
const dead = recorded('dead')
const retired = recorded('retired')
const withCleanReport = (text: string) => text.replace('"ranges.underreplicated":26', '"ranges.underreplicated":0')
const silent = dead.replace('"1":1', '"1":2')
const elsewhere = dead.replace('127.0.0.12', '127.0.0.19')
const emptySuccessor = dead.replace(/("nodeId":4.*"replicas":)26/, '$10')
const silentSuccessor = dead.replace('"4":3', '"4":2')
const retireCommand = '/opt/mesosphere/bin/cockroach node decommission 1 --wait=none --insecure --host=127.0.0.12'

/** `answers` is what all masters say, or what each one says. */
function say(fake: FakeContext, answers: Answers): FakeContext {
  for (const [index, name] of fake.masters.entries())
    fake.node(name).iamMembers = typeof answers === 'string' ? answers : answers[index]
  return fake
}
type Answers = string | readonly (string | undefined)[]

const notWhole: readonly [string, Answers][] = [
  ['the living members still copy', recorded('copying')],
  ['the new member has no copies', emptySuccessor],
  ['the new member is silent', silentSuccessor],
  ['another master is silent', dead.replace('"2":3', '"2":2')],
  ['a master does not answer', [dead, dead, undefined]],
  ['a master still sees missing copies', [dead, dead, recorded('copying')]],
  ['no master answers', []],
  ['the answer is no JSON', '<html>'],
]

afterEach(() => vi.restoreAllMocks())

describe('the step', () => {
  function skipWaiting(): void {
    let nowMs = 0
    vi.spyOn(performance, 'now').mockImplementation(() => (nowMs += 60_000))
  }

  function start(answers: Answers, afterwards = retired) {
    const fake = say(fakeContext(), answers)
    const [commands, warnings] = [[] as string[], [] as string[]]
    const { host, address } = fake.node('m2')
    const run = host.run.bind(host)
    vi.spyOn(host, 'run').mockImplementation(async (script, options) => {
      if (!script.includes('node decommission')) return run(script, options)
      commands.push(script)
      say(fake, afterwards)
      return { exit: 0, stdout: '', stderr: '' }
    })
    const { signal } = new AbortController()
    const stepContext = stepContextOf({ part: 'iam/retire', signal, log: (text: string) => warnings.push(text) })
    const perform = () =>
      retireIamMemberHandler.perform({ type: 'retire-iam-member', node: 'm2', address }, fake.ctx, stepContext)
    return { fake, commands, warnings, perform }
  }

  test('retires the dead member by its id, once', async () => {
    const { perform, commands, warnings } = start(dead)

    expect(await perform()).toBe('retired member 1; m2 is member 4 now')
    expect(await perform()).toBe('m2 has no dead member to retire')
    expect(commands).toEqual([retireCommand])
    expect(warnings).toEqual([])
  })

  test('uses the certificates of DC/OS Enterprise', async () => {
    const { perform, commands } = start(dead.replaceAll('--insecure', '--certs-dir=/run/dcos/pki/cockroach'))
    await perform()
    expect(commands).toEqual([retireCommand.replace('--insecure', '--certs-dir=/run/dcos/pki/cockroach')])
  })

  test('waits for the next reports', async () => {
    const { perform, fake } = start(recorded('copying'))
    setTimeout(() => say(fake, dead), 100)
    expect(await perform()).toContain('retired member 1')
  })

  test.each([
    ['no master has lost its disk', recorded('whole')],
    ['no living member has the address of the dead one', elsewhere],
  ])('has nothing to do if %s', async (_, answers) => {
    const { perform, commands } = start(answers)
    expect(await perform()).toBe('m2 has no dead member to retire')
    expect(commands).toEqual([])
  })

  test.each<[string, Answers]>([
    ['the old member is only silent', silent],
    ['the old member is only silent, and missed no copy', withCleanReport(silent)],
    ['its five minutes are not over', recorded('not-dead-yet')],
    ...notWhole,
  ])('retires nobody, and warns, if %s', async (_, answers) => {
    skipWaiting()
    const { perform, commands, warnings } = start(answers)

    expect(await perform()).toContain('no member was retired')
    expect(commands).toEqual([])
    expect(warnings[0]).toContain('dcosctl check --all')
  })

  test('does not take exit 0 for proof', async () => {
    skipWaiting()
    await expect(start(dead, dead).perform()).rejects.toThrow('has not retired member 1')
  })
})

describe("a failure of DC/OS' check", () => {
  const explain = (answers: Answers) => explainByDeadIamMembers(say(fakeContext(), answers).ctx)

  test('is explained by the last report of a dead member, retired or not', async () => {
    expect(await explain(dead)).toMatch(/member 1 \(127.0.0.12\) is dead and not retired.*have every copy/)
    expect(await explain(retired)).toContain('member 1 (127.0.0.12) is dead and retired')
  })

  test.each<[string, Answers]>([
    ['nobody is dead', recorded('whole')],
    ['the dead member missed no copy', withCleanReport(dead)],
    ['the old member is only silent', silent],
    ...notWhole,
  ])('is not explained if %s', async (_, answers) => {
    expect(await explain(answers)).toBeUndefined()
  })
})

describe('`check iam-replicated`', () => {
  const check = (answers: Answers, iamRanges = 0) =>
    getHealthChecksForClusterKind('dcos')
      .find(({ id }) => id === 'iam-replicated')
      ?.ask(
        {
          ...observed({ ...healthy, masters: ['m1', 'm2', 'm3'], host: { ...healthy.host, iamRanges } }),
          ctx: say(fakeContext(), answers).ctx,
        },
        0,
      )

  test.each([recorded('whole'), withCleanReport(retired)])('raises no false alarm (%#)', async answers => {
    expect(await check(answers)).toMatchObject({ passed: true, observed: 'no copies are missing' })
  })

  test.each([dead, withCleanReport(dead)])('warns of a dead member, and says how to retire it (%#)', async answers => {
    const finding = await check(answers)

    expect(finding).toMatchObject({ passed: false, severity: 'warning' })
    expect(finding?.observed).toContain('member 1 (127.0.0.12) is dead and not retired')
    expect(String(finding?.suggestion)).toContain(`node exec m1 --sudo -- ${retireCommand.replace('.12', '.11')}`)
  })

  test('does not advise that while a master has no living member', async () => {
    expect(String((await check(silentSuccessor))?.suggestion)).not.toContain('decommission')
  })

  test("notes a retired member that still fails DC/OS' check", async () => {
    expect(await check(retired)).toMatchObject({
      severity: 'note',
      observed: expect.stringContaining('dead and retired'),
    })
  })

  test('stays an error while copies are missing', async () => {
    const finding = await check(recorded('copying'), 20)

    expect(finding?.observed).toMatch(/20 ranges without enough copies; .*member 1 /)
    expect(finding).toMatchObject({ passed: false })
    expect(finding?.severity).toBeUndefined()
  })
})
