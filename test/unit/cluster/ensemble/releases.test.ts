// What dcosctl says of the releases that it knows, and of those that are newer.
import { describe, expect, test } from 'vitest'
import { describeKnownFault, isApacheBuild } from '../../../../src/cluster/ensemble/release-faults.ts'
import { describeUntestedRelease } from '../../../../src/cluster/ensemble/releases.ts'
import { runHealthChecks, selectHealthChecks } from '../../../../src/health/checklist/select-checks.ts'
import { planMemberRestart } from '../../../../src/operations/members/plan-restart.ts'
import { showOrRunPlan } from '../../../../src/runs/plan-and-run.ts'
import { reportTexts } from '../../../utils/plan-notes.ts'
import { type FakeMember, fakeEnsemble } from './fake-ensemble.ts'

test('all advice ends at a release without a known fault, and names its line and a minimum', () => {
  const versions = [4, 5, 6, 7, 8, 9, 10].flatMap(minor =>
    Array.from({ length: 15 }, (_, patch) => `3.${minor}.${patch}`),
  )
  const advice = versions.flatMap(version => describeKnownFault(version) ?? [])
  const minimums = new Set(advice.map(text => /; go to the newest \d\.\d+, at least (\S+)$/.exec(text)?.[1]))

  expect([...minimums]).toEqual(['3.8.8', '3.9.7'])
  for (const release of ['3.8.8', '3.9.7', '3.10.0']) expect(describeKnownFault(release)).toBeUndefined()
})

test.each(['3.8.9', '3.9.8', '3.10.1', '3.11.0', '4.0.0'])('%s is untested, with the age of the list', version => {
  expect(describeUntestedRelease(version, Date.parse('2028-01-09T12:00Z'))).toMatch(/untested.* 365 days old$/)
})

test.each(['3.3.6', '3.4.6', '3.8.8', '3.9.0', '3.10.0'])('%s is not newer than the list', version => {
  expect(describeUntestedRelease(version, Date.now())).toBeUndefined()
})

test.each([
  ['3.4.6-1569965, built on 02/20/2014 09:09 GMT', true],
  ['3.5.3-beta-8ce24f9e675cbefffb8f21a47e06b42864475a60, built on 04/03/2017 16:19 GMT', true],
  ['3.6.3--6401e4ad2087061bc6b9f80dec2d69f2e3c8660a, built on 04/08/2021 16:35 GMT', true],
  // biome-ignore lint/suspicious/noTemplateCurlyInString: Debian's build prints this
  ['3.8.0-${mvngit.commit.id}, built on 2024-12-29 17:54 UTC', false],
  ['3.4.5-cdh5.16.2--1, built on 06/03/2019 10:40 GMT', false],
  ['3.4.6-292--1, built on 05/11/2018 07:15 GMT', false],
])("the build %s is Apache's: %s", (build, isApaches) => {
  expect(isApacheBuild(build)).toBe(isApaches)
})

async function check(id: string, member: Partial<FakeMember>, settings = '') {
  const ensemble = fakeEnsemble(1)
  Object.assign(ensemble.member(1), member).files['/etc/zoo.cfg'] += `\n${settings}`
  await ensemble.logIn()
  const [result] = await runHealthChecks(ensemble.ctx, selectHealthChecks(id, false, false, 'zookeeper'))
  return result
}

describe('check', () => {
  test('notes a release that is newer than the list', async () => {
    expect(await check('zookeeper-release', { version: '3.11.0' })).toMatchObject({
      healthy: false,
      severity: 'note',
      observed: expect.stringMatching(/3\.11\.0 is untested.* old$/),
      next: [expect.stringContaining('update dcosctl')],
    })
    expect(await check('zookeeper-release', { version: '3.10.0' })).toMatchObject({ healthy: true })
  })

  test.each(['3.5.10', '3.8.6', '3.9.5'])('warns of a critical security fault of %s', async version => {
    expect(await check('zookeeper-security', { version })).toMatchObject({
      healthy: false,
      severity: 'warning',
      observed: expect.stringContaining('CVE-2026-79993'),
    })
  })

  test.each(['3.4.14', '3.8.7', '3.9.6', '3.10.0', '3.11.0'])('knows no critical fault of %s', async version => {
    expect(await check('zookeeper-security', { version })).toMatchObject({ healthy: true, observed: version })
  })

  test('warns of a fault in the login between members only where they use it', async () => {
    expect(await check('zookeeper-security', { version: '3.4.14' }, 'quorum.auth.enableSasl=true')).toMatchObject({
      healthy: false,
      observed: expect.stringContaining('CVE-2023-44981'),
    })
  })

  test("does not judge a distribution's package by its number, nor DC/OS' ZooKeeper", async () => {
    expect(await check('zookeeper-security', { version: '3.8.0', build: '11--1' })).toMatchObject({
      healthy: true,
      observed: expect.stringContaining('of a distribution'),
    })
    expect(selectHealthChecks(undefined, true, false, undefined).map(({ id }) => id)).not.toContain(
      'zookeeper-security',
    )
  })
})

test.each([
  ['3.10.0', []],
  ['3.10.1', [expect.stringMatching(/^ZooKeeper 3\.10\.1 is untested/)]],
])('the plan of a restart of %s says whether that is untested', async (version, texts) => {
  const { ctx, member } = fakeEnsemble()
  member(3).version = version
  const plan = await planMemberRestart(ctx, ['zk2'], { reason: 'test' })
  const command = { jsonEnabled: () => true, printResult: () => {} }

  expect(reportTexts(await showOrRunPlan(command, ctx, plan, { plan: true }))).toEqual(texts)
})
