// What `node configure` and its rollback plan and refuse.

import { describe, expect, test } from 'vitest'
import { replayRunEvents } from '../../../../src/engine/state.ts'
import {
  type ConfigureFlags,
  planConfigure as planConfigureAlone,
} from '../../../../src/operations/members/configure/plan.ts'
import { parseWantedSettings, warnOfUnknownKeys } from '../../../../src/operations/members/configure/request.ts'
import {
  planEnsembleRollback as planEnsembleRollbackAlone,
  suggestRollback,
} from '../../../../src/operations/members/plan-rollback.ts'
import { type DcosPlan, parsePlan } from '../../../../src/plan/dcos-plan.ts'
import { listRollingParts } from '../../../../src/plan/estimate.ts'
import { gateChecks } from '../../../../src/runs/gates.ts'
import { createDirectoryStore } from '../../../../src/store/directory.ts'
import { asCommand } from '../../../utils/as-command.ts'
import { gateContextOf } from '../../../utils/contexts.ts'
import { noteTexts, reportTexts, summaryNotes } from '../../../utils/plan-notes.ts'
import { scratch } from '../../../utils/scratch.ts'
import { fakeEnsemble } from '../../cluster/ensemble/fake-ensemble.ts'

const planConfigure = asCommand(planConfigureAlone)
const planEnsembleRollback = asCommand(planEnsembleRollbackAlone)

/** zk1 leads. */
function ensemble(size = 3) {
  const fake = fakeEnsemble(size)
  const store = createDirectoryStore(scratch())
  const ctx = { ...fake.ctx, store: async () => store }
  const append = (lines: string, ids = [1, 2, 3]) => {
    for (const id of ids) fake.member(id).files['/etc/zoo.cfg'] += `\n${lines.replaceAll(' ', '\n')}`
  }
  async function plan(assignments: string, flags: Partial<ConfigureFlags> = {}) {
    await fake.logIn()
    return planConfigure(
      ctx,
      { names: [], masters: true, set: assignments.split(' '), reason: 'test', ...flags },
      'ann',
    )
  }
  return { ...fake, ctx, append, plan }
}

const lanesOf = (plan: DcosPlan) => listRollingParts(plan).flatMap(({ lanes }) => lanes)
const stagesOf = ({ stages }: DcosPlan) => stages.map(({ id }) => id).join(' ')

describe('the request', () => {
  test.each([
    ['server.4=zk4:2888:3888', 'quorum'],
    ['group.1=1:2', 'quorum'],
    ['weight.1=0', 'quorum'],
    ['clientPort=2182', 'cluster file'],
    ['dataDir=new', 'absolute path'],
    ['dataLogDir=/data/version-2', 'without version-2'],
    ['jute.maxbuffer=1', 'no effect'],
    ['autopurge.purgeInterval=1w', 'whole number of hours'],
    ['autopurge.purgeInterval=30d', 'at most 596 hours'],
    ['snapCount=many', 'a whole number'],
    ['admin.enableServer=no', 'true or false'],
    ['forceSync=false', 'yes or no'],
    ['superUser=a\nserver.9=x', 'printable'],
    ['snapCount=0100', 'a whole number'],
    ['ssl.quorum.hostnameVerification=yes', 'true or false'],
    ['superUser=a ssl.keyStore.password=x', 'has a secret'],
    ['a b=1', 'KEY=VALUE'],
    ['initLimit', 'KEY=VALUE'],
  ])('refuses %j', (assignment, words) => {
    expect(() => parseWantedSettings([assignment], [])).toThrow(words)
  })

  test('names all mistakes at once, and repeats no secret', () => {
    expect(() => parseWantedSettings(['ssl.keyStore.password=hunter2', 'a=1'], ['a', 'server.1'])).toThrow(
      /^(?!.*hunter2).*has a secret.*a is named twice.*server.1 decides/s,
    )
  })
})

describe('the plan', () => {
  test('tries the change and takes a backup before a member stops, and leaves alone one that has the value', async () => {
    const { plan, append } = ensemble()
    append('initLimit=20', [3])
    append('initLimit=5', [2])

    const planned = await plan('initLimit=20')

    expect(parsePlan(planned)).toEqual(planned)
    expect(stagesOf(planned)).toBe('preflight start backup members after')
    expect(planned.stages[1]?.parts).toMatchObject([{ check: { members: [{ changes: [{ to: '20' }] }, {}] } }])
    expect(lanesOf(planned).map(({ node }) => node)).toEqual(['zk2', 'zk1'])
    expect(
      lanesOf(planned)[0]
        ?.parts.map(({ id }) => id.split('/').at(-1))
        .join(' '),
    ).toBe('as-planned release can-lead files-complete can-stop configure serves has-settings same')
    expect(noteTexts(planned).slice(0, 2)).toEqual(['initLimit=20 (was 5) on zk2', 'initLimit=20 (new) on zk1'])
    expect(reportTexts(planned).join()).toContain('already: zk3')
  })

  test('takes a member that is down first, without a trial or a backup before it', async () => {
    const { plan, member } = ensemble()
    member(3).mode = 'looking'

    const planned = await plan('initLimit=20')

    expect([stagesOf(planned), lanesOf(planned)[0]?.node]).toEqual(['preflight members after', 'zk3'])
  })

  test.each(['snapcount', 'zookeeper.snapCount'])('warns of the unknown key %s', async key => {
    expect(reportTexts(await ensemble().plan(`${key}=5`)).join()).toContain('Did you mean snapCount?')
  })

  test('takes a purge interval with a unit only for 3.10', async () => {
    const { plan, member } = ensemble()
    await expect(plan('autopurge.purgeInterval=30m')).rejects.toThrow('3.9.5 does not start with')

    for (const id of [1, 2, 3]) member(id).version = '3.10.0'
    expect(reportTexts(await plan('autopurge.purgeInterval=30m multiRead.maxOps=2000'))).toEqual([])
  })

  test('knows the keys of the data folders', () => {
    expect(warnOfUnknownKeys(parseWantedSettings(['dataDir=/a', 'dataLogDir=/b'], []))).toEqual([])
  })

  test('names a loss that no trial shows, and refuses the loss of znodes', async () => {
    const { plan, append } = ensemble()
    expect(summaryNotes(await plan('forceSync=no'))).toContainEqual({
      topic: 'loss',
      text: expect.stringContaining('power cut'),
      losses: [],
    })
    append('extendedTypesEnabled=true')
    await expect(plan('extendedTypesEnabled=false')).rejects.toThrow('deletes znodes')
  })

  test('needs an acceptance where a restart ends the quorum', async () => {
    await expect(ensemble(2).plan('initLimit=20')).rejects.toThrow('no quorum')
  })

  test('pauses if somebody else has changed the key since', async () => {
    const { ctx, append } = ensemble()
    const changes = [{ key: 'initLimit', from: null, to: '20' }]
    const ask = () =>
      gateChecks['member-has-settings']({ type: 'member-has-settings', node: 'zk1', changes }, ctx, gateContextOf())

    expect(await ask()).toMatchObject({ passed: true })
    append('initLimit=7')
    expect(await ask()).toMatchObject({ passed: false, observed: 'initLimit is 7' })
  })
})

describe('keys on which members must agree', () => {
  test.each([
    ['portUnification=true', 'sslQuorum=true', 'portUnification=false'],
    ['quorum.auth.enableSasl=true', 'quorum.auth.learnerRequireSasl=true', 'quorum.auth.serverRequireSasl=true'],
  ])('go in phases: %s, %s, %s', async (...phases) => {
    const { plan, append } = ensemble()
    for (const [index, phase] of phases.entries()) {
      const next = phases[index + 1]
      if (next) await expect(plan(`${phase} ${next}`)).rejects.toThrow('would disagree')
      expect(lanesOf(await plan(phase))).toHaveLength(3)
      append(phase, [1, 2])
      if (next) await expect(plan(next, { masters: false, names: ['zk1'] })).rejects.toThrow('would disagree')
      append(phase, [3])
    }
  })

  test.each(['electionAlg=1', 'tickTime=200'])('%s is refused', async assignment => {
    const { plan, append } = ensemble()
    append('tickTime=2000 syncLimit=5')
    await expect(plan(assignment)).rejects.toThrow('would disagree')
  })

  test('znodes with a TTL are turned on for all members or none, and for good', async () => {
    const { plan } = ensemble()
    await expect(plan('extendedTypesEnabled=true', { masters: false, names: ['zk2'] })).rejects.toThrow(
      'would disagree',
    )
    expect(noteTexts(await plan('extendedTypesEnabled=true')).join()).toContain('No rollback turns')
  })

  test('can be repaired on the member that differs', async () => {
    const { plan, append } = ensemble()
    append('sslQuorum=true', [1, 2])
    expect(lanesOf(await plan('sslQuorum=true'))).toHaveLength(1)
  })
})

describe('a rollback', () => {
  async function afterFirstMember() {
    const fake = ensemble()
    const plan = await fake.plan('initLimit=20')
    const state =
      replayRunEvents([
        { event: 'run-started', run: 'r1', plan, by: { user: 'ann', host: 'h', pid: 1, token: 1 } },
        { event: 'step-started', part: 'members/zk2/configure' },
      ]) ?? expect.unreachable()
    return { ...fake, state, rollBack: () => planEnsembleRollback(fake.ctx, state, 'ann') }
  }

  test('restarts only the members that the run has touched, even one whose old file is back', async () => {
    const { append, rollBack, state } = await afterFirstMember()
    append('initLimit=20', [3])

    const steps = lanesOf(await rollBack()).flatMap(({ parts }) => parts.filter(part => part.kind === 'step'))

    expect(steps).toMatchObject([{ action: { node: 'zk2', changes: [{ key: 'initLimit', from: '20', to: null }] } }])
    expect(String(suggestRollback(state))).toContain('dcosctl run rollback r1')
  })

  test('skips a member that has left since, and names one that has joined', async () => {
    const plan = await ensemble(4).plan('initLimit=20')
    const state =
      replayRunEvents([
        { event: 'run-started', run: 'r1', plan, by: { user: 'ann', host: 'h', pid: 1, token: 1 } },
        ...['zk1', 'zk2', 'zk4'].map(node => ({ event: 'step-started', part: `members/${node}/configure` }) as const),
      ]) ?? expect.unreachable()
    const { ctx, logIn } = ensemble(3)
    await logIn()

    const planned = await planEnsembleRollback(ctx, { ...state, status: { is: 'finished' } }, 'ann')

    expect(lanesOf(planned).map(({ node }) => node)).toEqual(['zk2', 'zk1'])
    expect(noteTexts(planned).join()).toContain('did not change zk3')
  })

  test('does not overwrite a later change', async () => {
    const { append, rollBack } = await afterFirstMember()
    append('initLimit=30')
    await expect(rollBack()).rejects.toThrow('initLimit is 30')
  })
})
