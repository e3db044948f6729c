// What restarts, upgrades and rollbacks of an ensemble plan, check and refuse.

import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { describe, expect, onTestFinished, test, vi } from 'vitest'
import { NodeUnreachableError } from '../../../../src/clients/ssh/errors.ts'
import { getEnsembleMember } from '../../../../src/cluster/context/ensemble-kind.ts'
import { suggestForRunningStep } from '../../../../src/cluster/context/step-advice.ts'
import { verifyMemberIdentity } from '../../../../src/cluster/ensemble/identity.ts'
import type { RunEvent } from '../../../../src/engine/events.ts'
import { listRemainingParts } from '../../../../src/engine/resume-point.ts'
import { createInitialRunState, replayRunEvents } from '../../../../src/engine/state.ts'
import { chooseNextMember } from '../../../../src/operations/members/order.ts'
import { planMemberRestart as planMemberRestartAlone } from '../../../../src/operations/members/plan-restart.ts'
import { planEnsembleRollback as planEnsembleRollbackAlone } from '../../../../src/operations/members/plan-rollback.ts'
import {
  planEnsembleRehearsal,
  planEnsembleUpgrade as planEnsembleUpgradeAlone,
} from '../../../../src/operations/members/plan-upgrade.ts'
import {
  restartMemberHandler,
  runInstallCommandHandler,
  stopEmptyServerHandler,
} from '../../../../src/operations/members/steps.ts'
import { type Check, checkSchema } from '../../../../src/plan/checks.ts'
import { listPlanDifferences } from '../../../../src/plan/compare.ts'
import { type DcosPlan, parsePlan } from '../../../../src/plan/dcos-plan.ts'
import { listRollingParts } from '../../../../src/plan/estimate.ts'
import { listActions } from '../../../../src/plan/types.ts'
import { gateChecks } from '../../../../src/runs/gates.ts'
import { suggestForPausedRun } from '../../../../src/runs/reports/explain-outcome.ts'
import { listNodesThatRunMayHaveStopped } from '../../../../src/runs/reports/loose-ends.ts'
import { readSavedPlanForCommand, replanAndCompare, savePlan } from '../../../../src/runs/saved-plan.ts'
import { createDirectoryStore } from '../../../../src/store/directory.ts'
import { asCommand } from '../../../utils/as-command.ts'
import { gateContextOf, stepContextOf } from '../../../utils/contexts.ts'
import { noteTexts, reportTexts } from '../../../utils/plan-notes.ts'
import { scratch } from '../../../utils/scratch.ts'
import { fakeEnsemble, usualProcess } from '../../cluster/ensemble/fake-ensemble.ts'
import { formatShortPlan, formatVerbosePlan } from '../../plan/plan-text.ts'
import { archiveOf, topOf } from './archives.ts'

const planMemberRestart = asCommand(planMemberRestartAlone)
const planEnsembleUpgrade = asCommand(planEnsembleUpgradeAlone)
const planEnsembleRollback = asCommand(planEnsembleRollbackAlone)

vi.mock('node:timers/promises', { spy: true })

const { signal } = new AbortController()

const versionReminder = expect.stringMatching(/^If Ansible or Puppet installs ZooKeeper, change the version there to/)

const prints = (stdout: string) => ({ exit: 0, stdout, stderr: '' })

/** zk1 leads. Each was started by the zkServer.sh behind a link. */
function ensemble(version = '3.8.6', size = 3, voters = size) {
  const fake = fakeEnsemble(size, voters)
  const store = createDirectoryStore(scratch())
  const hosts = Array.from({ length: size }, (_, at) => {
    const host = { snapshots: 'snapshot 4\n', files: '/data/version-2/snapshot.5' }
    Object.assign(fake.member(at + 1), {
      version,
      process: {
        ...usualProcess,
        words: ['java', '-Xmx1g', '-cp', `/opt/zk/bin/../lib/zookeeper-${version}.jar`, ...usualProcess.words.slice(1)],
      },
      answer(script: string) {
        if (script.includes('echo link yes'))
          return prints(`${host.snapshots}real /opt/zk-${version}\nlink yes\nown 5910760\nown-jar agent.jar\n`)
        return script.includes('-type f -size +0') ? prints(host.files) : undefined
      },
    })
    return host
  })
  const ctx = { ...fake.ctx, store: async () => store }
  const ask = <A extends Check['type']>(check: Extract<Check, { type: A }>) =>
    gateChecks[check.type](check, ctx, gateContextOf())
  const host = (id: number) => hosts[id - 1] ?? expect.unreachable()
  return { ...fake, ctx, ask, host }
}

async function fromArchive(to = '3.9.5') {
  const { source: archive, sha512 } = await archiveOf(to)
  return { to, archive, sha512 }
}

const lanesOf = (plan: DcosPlan) =>
  listRollingParts(plan)
    .filter(({ id }) => id === 'members')
    .flatMap(({ lanes }) =>
      lanes.map(({ node, parts }) => `${node}: ${parts.map(({ id }) => id.split('/').at(-1)).join(' ')}`),
    )

describe('the next member', () => {
  const all = ['zk1', 'zk2', 'zk3', 'zk4']

  test('is an observer, then a follower, and the leader last, whoever leads by then', async () => {
    const { ctx, member } = ensemble('3.8.6', 4, 3)

    expect(await chooseNextMember(all, ctx)).toEqual({
      start: 'zk4',
      reason: 'observer; zk2 follower; zk3 follower; zk1 leader',
    })
    expect(await chooseNextMember(['zk1', 'zk2'], ctx)).toMatchObject({ start: 'zk2' })
    member(1).mode = 'follower'
    member(2).mode = 'leader'
    expect(await chooseNextMember(['zk1', 'zk2'], ctx)).toMatchObject({ start: 'zk1' })
  })

  test('is one that is stopped, also if none serves', async () => {
    const { ctx, member } = ensemble('3.8.6', 4, 3)
    member(3).process = undefined

    expect(await chooseNextMember(all, ctx)).toMatchObject({ start: 'zk3' })
    for (const id of [1, 2, 4]) member(id).mode = 'looking'
    expect(await chooseNextMember(all, ctx)).toMatchObject({ start: 'zk3' })
  })

  test('is chosen after an election, or once that has taken too long', async () => {
    const { ctx, member } = ensemble()
    const voters = all.slice(0, 3)
    const setModes = (...modes: string[]) => modes.map((mode, at) => Object.assign(member(at + 1), { mode }))

    setModes('looking', 'looking', 'looking')
    vi.mocked(pause).mockImplementationOnce(async () => setModes('leader', 'follower', 'follower'))
    expect(await chooseNextMember(voters, ctx)).toMatchObject({ start: 'zk2' })

    setModes('looking', 'looking', 'looking')
    vi.mocked(pause).mockImplementationOnce(async () => {
      const now = vi.spyOn(performance, 'now').mockReturnValue(performance.now() + 11_000)
      onTestFinished(() => now.mockRestore())
    })
    expect(await chooseNextMember(voters, ctx)).toMatchObject({ start: 'zk1' })
  })
})

describe('a member', () => {
  const canStop = { type: 'member-can-stop', node: 'zk2', isOutageAccepted: false } as const

  test('may stop while the others are well, also if it is down itself', async () => {
    const { ask, member } = ensemble()

    expect(await ask(canStop)).toMatchObject({ passed: true })
    member(2).process = undefined
    expect(await ask(canStop)).toMatchObject({ passed: true })
  })

  test.each([
    [{ process: undefined }, 'zk3 is not in the quorum'],
    [{ zxid: '0x100000004' }, 'zk3 has not caught up'],
    [{ znodes: 11 }, 'zk3'],
  ])('may not stop while another has %j', async (trouble, observed) => {
    const { ask, member } = ensemble()
    Object.assign(member(3), trouble)

    expect(await ask(canStop)).toMatchObject({ passed: false, observed: expect.stringContaining(observed) })
  })

  test('that is down may be repaired beside another one, but not upgraded', async () => {
    const { ask, member } = ensemble('3.8.6', 5)
    const always = { ...canStop, mayBeDown: true } as const
    const verdicts = () => Promise.all([canStop, always].map(async check => (await ask(check)).passed))

    member(3).process = undefined
    expect(await verdicts()).toEqual([false, false])
    member(2).process = undefined
    expect(await verdicts()).toEqual([false, true])
    // Whatever the plan has seen, what counts is how it is now.
    for (const id of [1, 4, 5]) member(id).mode = 'looking'
    expect(await verdicts()).toEqual([false, true])
  })

  test('that only takes part in an election is not down, although none served when the plan was made', async () => {
    const { ask, member } = ensemble()
    const always = { ...canStop, mayBeDown: true } as const
    const setModes = (...modes: string[]) => modes.map((mode, at) => Object.assign(member(at + 1), { mode }))
    member(3).process = undefined

    setModes('looking', 'looking')
    vi.mocked(pause).mockImplementationOnce(async () => setModes('leader', 'follower'))
    expect(await ask(always)).toMatchObject({
      passed: false,
      observed: expect.stringContaining('zk3 is not in the quorum'),
    })

    setModes('looking', 'looking')
    vi.mocked(pause).mockImplementationOnce(async () => {
      const now = vi.spyOn(performance, 'now').mockReturnValue(performance.now() + 11_000)
      onTestFinished(() => now.mockRestore())
    })
    expect(await ask(always)).toMatchObject({ passed: true, observed: 'zk2 does not serve anyway' })
  })

  test('that outweighs the others stops only if the outage is accepted', async () => {
    const { ctx, ask, member, logIn } = ensemble()
    for (const id of [1, 2, 3]) member(id).files['/etc/zoo.cfg'] += '\ngroup.1=1:2:3\nweight.2=5'
    await logIn()

    expect(await ask(canStop)).toMatchObject({ passed: false, observed: 'without zk2, there is no quorum' })
    expect(await ask({ ...canStop, isOutageAccepted: true })).toMatchObject({ passed: true })
    await expect(planMemberRestart(ctx, ['zk1', 'zk2'], { reason: 'x' }, 'ann')).rejects.toThrow(
      'Without zk2 there is no quorum',
    )
    expect((await planMemberRestart(ctx, ['zk1'], { reason: 'x' }, 'ann')).accepted).toEqual([])
  })

  test.each([
    [{ version: '3.8.6' }, 'zk2 runs 3.8.6'],
    [{ mode: 'looking' }, 'zk2 is not in the quorum'],
    [{ mode: 'standalone' }, 'zk2 runs standalone'],
    [{ zxid: '0x100000004' }, 'zk2 has not caught up'],
    [{ znodes: 3 }, 'zk2'],
  ])('is not done with %j', async (trouble, observed) => {
    const { ask, member } = ensemble('3.9.5')
    const serves = { type: 'members-serve', members: ['zk2'], version: '3.9.5' } as const

    expect(await ask(serves)).toMatchObject({ passed: true })
    Object.assign(member(2), trouble)
    expect(await ask(serves)).toMatchObject({ passed: false, observed: expect.stringContaining(observed) })
  })
})

test('the restart of a standalone server is an outage, accepted by name', async () => {
  const { ctx } = ensemble('3.8.6', 1)

  await expect(planMemberRestart(ctx, ['zk1'], { reason: 'x' }, 'ann')).rejects.toMatchObject({
    next: ['if you accept that, add:  --accept outage'],
  })
  const plan = await planMemberRestart(ctx, ['zk1'], { reason: 'x', accept: ['outage'] }, 'ann')
  expect(plan.accepted).toEqual([
    { what: 'outage', by: 'ann', reason: 'x', losses: [{ what: '--accept outage', items: ['zk1'] }] },
  ])
})

test('a restart accepts any version afterwards, and waits for no quorum if there is none', async () => {
  const { ctx, member, ask } = ensemble()
  const plan = () => planMemberRestart(ctx, ['zk1', 'zk2', 'zk3'], { reason: 'x' }, 'ann')

  expect(JSON.stringify(await plan())).not.toContain('3.8.6')
  expect(lanesOf(await plan())).toContain('zk1: release can-lead files-complete can-stop restart serves same')
  member(1).mode = 'looking'
  for (const id of [2, 3]) member(id).process = undefined
  expect(lanesOf(await plan())).toEqual(
    ['zk2', 'zk3', 'zk1'].map(node => `${node}: release can-lead files-complete can-stop restart serves`),
  )
  expect(JSON.stringify(parsePlan(await plan()))).toMatch(/"mayBeDown":true.*"unlessNoneServes":true/)

  const serves = { type: 'members-serve', members: ['zk2'], unlessNoneServes: true } as const
  expect(await ask(serves)).toMatchObject({ passed: true })
  Object.assign(member(1), { mode: 'leader' })
  member(3).process = usualProcess
  expect(await ask(serves)).toMatchObject({ passed: false })
})

test('a restart brings a quorum back beside a host that is off', async () => {
  const { ctx: whole, member } = ensemble()
  const host = (name: string) =>
    name === 'zk3' ? Promise.reject(new NodeUnreachableError(name, { what: 'no route' })) : whole.hosts.host(name)
  const ctx = { ...whole, hosts: { ...whole.hosts, host } }
  const serves = (node: string) =>
    gateChecks['members-serve'](
      { type: 'members-serve', members: [node], unlessNoneServes: true },
      ctx,
      gateContextOf({ signal }),
    )
  for (const id of [1, 2]) member(id).process = undefined

  expect(JSON.stringify(await planMemberRestart(ctx, ['zk1', 'zk2'], { reason: 'x' }, 'ann'))).toContain(
    'unlessNoneServes',
  )
  Object.assign(member(1), { process: usualProcess, mode: 'looking' })
  expect(await serves('zk1')).toMatchObject({ passed: true })
  expect(await serves('zk3')).toMatchObject({ passed: false })
})

describe('a member is not taken for down', () => {
  test.each([1, 2, 3, 4])('because its answer number %i is missing', async missing => {
    const { ask, member } = ensemble('3.8.6', 5)
    for (const id of [4, 5]) member(id).process = undefined
    let asked = 0
    Object.defineProperty(member(2), 'mode', { get: () => (++asked === missing ? 'looking' : 'follower') })

    const canStop = { type: 'member-can-stop', node: 'zk2', isOutageAccepted: false, mayBeDown: true } as const
    expect(await ask(canStop)).toMatchObject({ passed: false })
  })

  test('during an election, by a plan or by a trial', async () => {
    const { ctx, ask, member } = ensemble()
    const setModes = (...modes: string[]) => modes.map((mode, at) => Object.assign(member(at + 1), { mode }))
    vi.mocked(pause).mockImplementation(async () => setModes('leader', 'follower', 'follower'))
    onTestFinished(() => void vi.mocked(pause).mockReset())

    setModes('looking', 'looking', 'looking')
    const plan = await planMemberRestart(ctx, ['zk2'], { reason: 'x' }, 'ann')
    expect(plan.stages.map(({ id }) => id)).toContain('start')
    expect(lanesOf(plan)).toEqual(['zk2: release can-lead files-complete can-stop restart serves same'])

    setModes('looking', 'looking', 'looking')
    expect((await ask({ type: 'members-can-start', members: [{ node: 'zk2' }] })).observed).not.toContain(
      'does not serve',
    )
  })
})

describe('the trial start of a restart', () => {
  const stagesOf = (plan: DcosPlan) => plan.stages.map(({ id }) => id)

  test('comes before the first stop, but never before the start of a member that is down', async () => {
    const { ctx, member, ask } = ensemble()
    const plan = () => planMemberRestart(ctx, ['zk2', 'zk3'], { reason: 'x' }, 'ann')

    expect(stagesOf(await plan())).toEqual(['preflight', 'start', 'members', 'after'])
    member(3).process = undefined
    expect(stagesOf(await plan())).not.toContain('start')
    expect(lanesOf(await plan())).toEqual([
      'zk3: release can-lead files-complete can-stop restart serves',
      'zk2: trial release can-lead files-complete can-stop restart serves same',
    ])
    expect(await ask({ type: 'members-can-start', members: [{ node: 'zk3' }] })).toMatchObject({
      passed: true,
      observed: 'not tried on zk3: it does not serve anyway',
    })
  })

  test('is not spared a member that only can not be asked', async () => {
    const { ctx } = ensemble()
    const connect = () => Promise.reject(new NodeUnreachableError('zk', { what: 'no route' }))
    const hosts = { ...ctx.hosts, host: async (name: string) => ({ ...(await ctx.hosts.host(name)), connect }) }

    const plan = await planMemberRestart({ ...ctx, hosts }, ['zk2', 'zk3'], { reason: 'x' }, 'ann')

    expect(stagesOf(plan)).toContain('start')
    expect(JSON.stringify(plan)).not.toMatch(/No member serves|unlessNoneServes/)
  })

  test('pauses the run where the host has no room or no namespaces, which the plan says', async () => {
    const { ctx, member, ask } = ensemble()
    const has =
      (sizes: string, lacks = '') =>
      (script: string) =>
        script.includes('emit lacks')
          ? prints(`lacks ${btoa(lacks)} \nsizes ${btoa(sizes)} \nsystemd ${btoa('Version=252')} \n`)
          : undefined
    member(1).answer = has('600000 100000 9000000 100 10')
    member(2).answer = has('9000000 100000 900000 100 10')
    member(3).answer = has('9000000 100000 9000000 100 10', 'it allows no namespaces')

    const notes = noteTexts(await planMemberRestart(ctx, ['zk1', 'zk2', 'zk3'], { reason: 'x' }, 'ann'))

    expect(notes.filter(note => note.startsWith('The run will pause')).toSorted()).toEqual([
      expect.stringMatching(/on zk1: it has .* of memory available, and a trial needs/),
      expect.stringMatching(/on zk2: it has .* free in \/var\/tmp/),
      expect.stringMatching(/on zk3: it allows no namespaces/),
    ])
    expect(await ask({ type: 'members-can-start', members: [{ node: 'zk3' }] })).toMatchObject({ passed: false })
  })
})

test('a restart runs an install command whatever the version, with its time limit, and judges what it installed', async () => {
  const plan = await planMemberRestart(ensemble().ctx, ['zk2'], { reason: 'x', installCommand: 'apt upgrade' }, 'ann')

  expect(lanesOf(parsePlan(plan))).toEqual(['zk2: release can-lead files-complete can-stop install serves same'])
  expect(formatShortPlan(plan)).toMatch(/as root for up to 1 h.*\n +\$ apt upgrade/)
  expect(JSON.stringify(plan)).toContain('"onlyReports":false')
})

test('an upgrade says that it skips its command where the version is the same', async () => {
  const reportNotes = reportTexts(
    await planEnsembleUpgrade(ensemble().ctx, { to: '3.8.6', installCommand: 'make' }, 'ann'),
  )

  expect(reportNotes).toEqual([expect.stringMatching(/not run on .* dcosctl node restart --members --install-command/)])
})

test('without sudo, nothing is planned', async () => {
  const { ctx } = ensemble()
  ctx.file.ssh.sudo = false

  await expect(planMemberRestart(ctx, ['zk1'], { reason: 'x' }, 'ann')).rejects.toThrow(
    'A restart stops ZooKeeper, which needs sudo',
  )
  await expect(planEnsembleUpgrade(ctx, await fromArchive(), 'ann')).rejects.toThrow('needs sudo')
})

test.each(['standalone', 'leader'])('a single server in mode %s that comes back empty is not done', async mode => {
  const { ctx, ask, member } = ensemble('3.8.6', 1)
  Object.assign(member(1), { mode, zxid: '0xd7' })
  const plan = await planMemberRestart(ctx, ['zk1'], { reason: 'x', accept: ['outage'] }, 'ann')
  const last = listRollingParts(plan)[0]?.lanes[0]?.parts.at(-3)
  const check = { type: 'server-kept-data', node: 'zk1', zxid: '0xd7' } as const

  expect(last).toMatchObject({ check })
  expect(await ask(check)).toMatchObject({ passed: true })
  member(1).zxid = '0x6'
  expect(await ask(check)).toMatchObject({ passed: false, observed: 'it has started without its data, at zxid 0x6' })
})

test('a single server that comes back empty is stopped, and the pause prints the restore', async () => {
  const { ctx, ask, member } = ensemble('3.8.6', 1)
  Object.assign(member(1), { mode: 'standalone', zxid: '0xd7' })
  const plan = await planMemberRestart(ctx, ['zk1'], { reason: 'x', accept: ['outage'] }, 'ann')
  const action = { type: 'stop-empty-server', node: 'zk1', zxid: '0xd7' } as const
  const scripts: string[] = []
  member(1).answer = script => void scripts.push(script)
  const perform = () => stopEmptyServerHandler.perform(action, ctx, stepContextOf())

  expect(listRollingParts(plan)[0]?.lanes[0]?.parts.at(-4)).toMatchObject({ action })
  await perform()
  expect(scripts).toEqual([])
  member(1).zxid = '0x6'
  await perform()
  expect(scripts.map(script => script.trim().split('\n').at(-1))).toEqual([expect.stringMatching(/^stopService /)])
  member(1).process = undefined
  expect(String((await ask({ type: 'server-kept-data', node: 'zk1', zxid: '0xd7' })).suggestion)).toContain(
    'dcosctl restore latest --only zookeeper',
  )
})

test('`status` leaves an empty server that the run has stopped to the advice of that run', async () => {
  const { ctx, member } = ensemble('3.8.6', 1)
  Object.assign(member(1), { mode: 'standalone', zxid: '0xd7' })
  const plan = await planMemberRestart(ctx, ['zk1'], { reason: 'x', accept: ['outage'] }, 'ann')
  const state = createInitialRunState({ run: 'r', plan } as never)
  const listStoppedAt = (position: number) => {
    const part = listRollingParts(plan)[0]?.lanes[0]?.parts.at(position)?.id ?? ''
    return listNodesThatRunMayHaveStopped({
      ...state,
      status: { is: 'paused', stop: { why: 'gate', part, reason: '' } },
    })
  }

  expect([listStoppedAt(0), listStoppedAt(-3)]).toEqual([[], ['zk1']])
})

test('a single server is looked at as soon as it answers, and its saved plan outlasts writes', async () => {
  const { ctx, member } = ensemble('3.8.6', 1)
  const planAt = (zxid: string) => {
    Object.assign(member(1), { mode: 'standalone', zxid })
    return planMemberRestart(ctx, ['zk1'], { reason: 'x', accept: ['outage'], installCommand: 'true' }, 'ann')
  }
  const plan = parsePlan(await planAt('0xd7'))

  expect(lanesOf(plan)).toEqual([
    'zk1: release can-lead files-complete can-stop install answers stop-if-empty kept-data serves same',
  ])
  expect(listRollingParts(plan)[0]?.lanes[0]?.parts.slice(4, 6)).toMatchObject([
    { action: { keptZxid: '0xd7' } },
    { patience: { steady: 0 } },
  ])
  expect(listPlanDifferences(plan, await planAt('0xd9'))).toEqual([])
})

test('a single server that comes back empty from a failed command is stopped too', async () => {
  const { ctx, member } = ensemble('3.8.6', 1)
  const scripts: string[] = []
  Object.assign(member(1), { mode: 'standalone', zxid: '0xd7', answer: (script: string) => void scripts.push(script) })
  const host = async (name: string) => ({ ...(await ctx.hosts.host(name)), put: async () => {} })
  const perform = () =>
    runInstallCommandHandler.perform(
      { type: 'run-install-command', node: 'zk1', to: '3.9.5', command: 'true', keptZxid: '0xd7' },
      { ...ctx, hosts: { ...ctx.hosts, host } },
      stepContextOf({ signal }),
    )
  const wasStopped = () => scripts.some(script => /\nstopService [^\n]*\n?$/.test(script))

  await expect(perform()).rejects.toThrow(/not 3.9.5$/)
  expect(wasStopped()).toBe(false)
  member(1).zxid = '0x6'
  await expect(perform()).rejects.toThrow('has started without its data, and is stopped')
  expect(wasStopped()).toBe(true)
})

test('a lone server that is down is started without an acceptance, which its gate needs once it serves', async () => {
  const { ctx, ask, member } = ensemble('3.8.6', 1)
  const { process } = member(1)
  const plan = () => planMemberRestart(ctx, ['zk1'], { reason: 'x' }, 'ann')
  await expect(plan()).rejects.toThrow('There is only one server')

  member(1).process = undefined
  const [gate] = listRollingParts(await plan()).flatMap(({ lanes }) =>
    lanes[0]?.parts.filter(({ id }) => id.endsWith('can-stop')),
  )
  const check = checkSchema.parse(gate?.kind === 'gate' && gate.check)

  expect(await ask(check)).toMatchObject({ passed: true })
  member(1).process = process
  expect(await ask(check)).toMatchObject({ passed: false })
})

test('a restart takes a backup first only if its command may lose an anonymous volume', async () => {
  const { ctx, logIn } = ensemble()
  await logIn()
  const flags = { reason: 'x', installCommand: 'true', accept: ['anonymous-volumes'] }
  const listStages = async () => (await planMemberRestart(ctx, ['zk2'], flags, 'ann')).stages.map(({ id }) => id)
  expect(await listStages()).not.toContain('backup')

  const ownSetup = ctx.setupAtLogin?.get('zk2') ?? expect.unreachable()
  const container = { runtime: 'docker', name: 'zk', mounts: [{ kind: 'anonymous', target: '/data' }], ownSetup }
  ctx.setupAtLogin?.set('zk2', { ...ownSetup, container: container as never })

  expect(await listStages()).toEqual(['preflight', 'start', 'backup', 'members', 'after'])
})

describe('an upgrade', () => {
  test('checks, backs up and unpacks everywhere before the first stop', async () => {
    const plan = await planEnsembleUpgrade(ensemble().ctx, await fromArchive(), 'ann')

    expect(parsePlan(plan)).toEqual(plan)
    expect(plan.stages.map(({ parts }) => parts.map(({ id }) => id))).toEqual([
      ['preflight/all-serve', 'preflight/ready', 'preflight/can-upgrade'],
      ['backup/store-writable', 'backup/take', 'backup/fresh'],
      ['archives'],
      ['start/trial'],
      ['members'],
      ['after/all-serve', 'after/lasts'],
    ])
    expect(lanesOf(plan)).toEqual(
      ['zk2', 'zk3', 'zk1'].map(node => `${node}: lasts can-lead files-complete can-stop upgrade serves same`),
    )
    expect(formatShortPlan(plan)).toContain('the link /opt/zk gets the target /opt/apache-zookeeper-3.9.5-bin')
    expect(plan.estimates).toEqual([{ of: 'members', nodes: 3, each: 20 }])
    expect(formatVerbosePlan(plan)).toContain('Your jars are kept: agent.jar.')
    expect(JSON.stringify(plan)).not.toContain('mayBeDown')
  })

  test.each([
    ['openjdk version "17.0.9"', true, '1 of 1 members'],
    ['openjdk version "11.0.21"', false, 'zk2: 3.10.0 needs Java 17, and java is Java 11; install a newer one'],
    ['sh: java: not found', false, 'java does not tell its version'],
  ])('to 3.10 with a command asks for Java 17, where it says %s', async (output, passed, observed) => {
    const { ask, member } = ensemble('3.9.7')
    const { answer } = member(2)
    member(2).answer = script => (script.includes('-Xmx32m -version') ? prints(output) : answer?.(script))

    expect(await ask({ type: 'members-can-upgrade', to: '3.10.0', members: [{ node: 'zk2' }] })).toMatchObject({
      passed,
      observed: expect.stringContaining(observed),
    })
  })

  test('names a known fault of its target, also in its report', async () => {
    const report = async (to: string) =>
      reportTexts(await planEnsembleUpgrade(ensemble().ctx, { to, installCommand: 'true' }, 'ann')).join()

    expect(await report('3.9.5')).toMatch(/Apache's 3.9.5 lets any client .* at least 3.9.7/)
    expect(await report('3.9.7')).not.toContain("Apache's")
  })

  test('does not promise to keep a jar that the archive has too', async () => {
    const { source: archive, sha512 } = await archiveOf('3.9.5', [{ name: `${topOf('3.9.5')}/lib/agent-2.0.jar` }])

    const plan = await planEnsembleUpgrade(ensemble().ctx, { to: '3.9.5', archive, sha512 }, 'ann')

    expect(formatVerbosePlan(plan)).not.toContain('Your jars are kept')
    expect(formatVerbosePlan(plan)).toContain('The archive has its own version')
  })

  test('is refused at once if another script than zkServer.sh has made the class path', async () => {
    const { ctx, host } = ensemble()
    host(2).snapshots += 'start-script missing\n'

    const error = await planEnsembleUpgrade(ctx, await fromArchive(), 'ann').catch((thrown: unknown) => thrown)

    expect(error).toMatchObject({ message: expect.stringContaining('is not made by bin/zkServer.sh') })
    expect(error).toMatchObject({ next: [expect.stringContaining('--install-command')] })
  })

  test('copies its backup to the other stores', async () => {
    const { ctx } = ensemble()
    Object.assign(ctx.file, { copies: { offsite: { directory: scratch() } } })

    const { stages } = await planEnsembleUpgrade(ctx, await fromArchive(), 'ann')

    expect(stages[1]?.parts.at(-1)).toMatchObject({ action: { type: 'copy-backup', to: ['offsite'] } })
  })

  test('shows a setting that only the last member needs, and removes it once there is a snapshot', async () => {
    const { ctx, host } = ensemble('3.4.14')
    host(1).snapshots = ''

    const plan = await planEnsembleUpgrade(ctx, await fromArchive('3.5.10'), 'ann')

    expect(lanesOf(plan).at(-1)).toBe(
      'zk1: settings lasts can-lead files-complete can-stop upgrade serves has-snapshot remove-settings same',
    )
    expect(formatShortPlan(plan)).toMatch(/Steps for zk1:\n +> Configure zk1\n +add snapshot.trust.empty=true/s)
  })

  test('asks the others again when it resumes after the settings', async () => {
    const plan = await planEnsembleUpgrade(ensemble('3.4.14').ctx, await fromArchive('3.5.10'), 'ann')
    const part = 'members/zk2/settings'
    const state =
      replayRunEvents([
        { event: 'run-started', run: 'r1', plan, by: { user: 'ann', host: 'h', pid: 1, token: 1 } },
        { event: 'step-started', part },
        { event: 'step-finished', part, found: 'absent', evidence: '' },
      ]) ?? expect.unreachable()

    const left = listRemainingParts(listRollingParts(plan).at(-1)?.lanes[0]?.parts ?? [], {
      state,
      underWay: new Set(),
    })

    expect(left.slice(0, 5).map(({ id }) => id)).toEqual([
      'members/zk2/lasts',
      'members/zk2/can-lead',
      'members/zk2/files-complete',
      'members/zk2/can-stop',
      'members/zk2/upgrade',
    ])
  })

  test('leaves out the members that have the version, and only checks if all have it', async () => {
    const { ctx, member } = ensemble()
    member(2).version = '3.9.5'

    expect(lanesOf(await planEnsembleUpgrade(ctx, await fromArchive(), 'ann'))).toHaveLength(2)
    const { stages } = await planEnsembleUpgrade(ensemble('3.9.5').ctx, await fromArchive(), 'ann')
    expect(stages.flatMap(({ parts }) => parts.map(({ id }) => id))).toEqual(['after/all-serve', 'after/lasts'])
  })

  test('is refused with a member down, a wrong archive, or a start that names the old jars', async () => {
    const [down, byHand] = [ensemble(), ensemble()]
    down.member(3).process = undefined
    getEnsembleMember(byHand.ctx, 'zk3').unit = undefined
    const flags = await fromArchive()

    await expect(planEnsembleUpgrade(down.ctx, flags, 'ann')).rejects.toThrow('An upgrade needs every member')
    await expect(
      planEnsembleUpgrade(ensemble().ctx, { ...(await fromArchive('3.9.4')), to: '3.9.5' }, 'ann'),
    ).rejects.toThrow('it holds 3.9.4')
    await expect(planEnsembleUpgrade(byHand.ctx, flags, 'ann')).rejects.toMatchObject({
      next: [expect.stringContaining('start: /opt/zk/bin/zkServer.sh start-foreground')],
    })
  })

  test('names the settings that lead into the old folder, also in its report', async () => {
    const { ctx, member } = ensemble()
    member(3).files['/etc/zoo.cfg'] += '\nssl.keyStore.location=/opt/zk-3.8.6/conf/keys\nother=/opt/zk-3.8.66'

    const reportNotes = reportTexts(await planEnsembleUpgrade(ctx, await fromArchive('3.9.7'), 'ann'))

    expect(reportNotes).toEqual([
      expect.stringMatching(/^On zk3: Don't delete \/opt\/zk-3.8.6 .* in ssl.keyStore.location\. /),
      versionReminder,
    ])
  })

  test('warns if only the cluster file names the old folder', async () => {
    const { ctx } = ensemble()
    Object.assign(getEnsembleMember(ctx, 'zk3'), { dataDir: '/opt/zk-3.8.6/data' })

    const reportNotes = reportTexts(await planEnsembleUpgrade(ctx, await fromArchive('3.9.7'), 'ann'))

    expect(reportNotes).toEqual([
      expect.stringMatching(/^On zk3: Don't delete \/opt\/zk-3.8.6 .* cluster file names it/),
      versionReminder,
    ])
  })

  test('with a command is refused if one of its secrets is missing', async () => {
    const { ctx } = ensemble()
    ctx.file.upgrade.secrets = { TOKEN: { env: 'NOT_SET' } }

    await expect(planEnsembleUpgrade(ctx, { to: '3.9.5', installCommand: 'make' }, 'ann')).rejects.toThrow(
      'upgrade.secrets.TOKEN is empty',
    )
  })

  test('is rehearsed without a step that stops anything', async () => {
    const plan = await planEnsembleRehearsal(ensemble('3.4.14').ctx, await fromArchive())

    expect(new Set(listActions(parsePlan(plan)).map(({ type }) => type))).toEqual(new Set(['rehearse-member']))
    expect(plan.stages.at(-1)?.parts).toMatchObject([{ check: { members: [{ archive: {}, programs: {} }, {}, {}] } }])
    expect(noteTexts(plan)).toEqual(['The upgrade will need --accept undocumented-path.'])
  })
})

describe('a saved plan', () => {
  async function savedWith(flags: object) {
    const fake = ensemble()
    const path = join(scratch(), 'plan.json')
    const plan = await planEnsembleUpgrade(fake.ctx, { to: '3.9.5', ...flags }, 'ann')
    await savePlan(path, plan)
    const run = async (command?: string) =>
      replanAndCompare(
        fake.ctx,
        await readSavedPlanForCommand(path, 'upgrade', command ? ['install-command'] : []),
        command,
      )
    return { ...fake, plan, run }
  }

  test('with an archive runs after another member has come to lead', async () => {
    const { member, run } = await savedWith(await fromArchive())
    member(1).mode = 'follower'
    member(2).mode = 'leader'

    expect(lanesOf(await run()).at(-1)).toMatch(/^zk2:/)
    await expect(run('reboot')).rejects.toThrow("--install-command can't be used")
  })

  test('of a release without trial starts may run with them', async () => {
    const { plan } = await savedWith(await fromArchive())
    const older = JSON.parse(JSON.stringify(plan), (_, value) =>
      Array.isArray(value) ? value.filter(part => part?.id !== 'start' && part?.check?.type !== 'same-server') : value,
    )

    expect(older).not.toEqual(plan)
    expect(listPlanDifferences({ ...older, release: '0.5.0' }, plan)).toEqual([])
  })

  test('alone runs no command: it must be given again, or stand in the cluster file', async () => {
    const command = 'apt-get install -y \\\n  zookeeper'
    const { ctx, plan, run } = await savedWith({ installCommand: command })

    expect(formatShortPlan(plan)).toMatch(/\$ apt-get install -y \\\n +\$ {3}zookeeper\n/)
    await expect(run()).rejects.toThrow('a plan file alone never makes dcosctl run one')
    await expect(run('reboot')).rejects.toThrow('no longer fits')
    expect((await run(command)).stages).toEqual(plan.stages)
    ctx.file.upgrade.installCommand = command
    expect((await run()).stages).toEqual(plan.stages)
  })
})

test("the install command's secrets are in no script, output or error", async () => {
  const { ctx, steps } = ensemble()
  ctx.file.upgrade.secrets = { TOKEN: { env: 'TOKEN' } }
  vi.stubEnv('TOKEN', 'sesame')
  onTestFinished(() => void vi.unstubAllEnvs())
  steps.becomes = { exit: 22, output: 'refused: sesame\n' }
  const put = vi.fn(async () => {})
  const hosts = { ...ctx.hosts, host: async (name: string) => ({ ...(await ctx.hosts.host(name)), put }) }
  const said: string[] = []
  const stepContext = stepContextOf({ log: (line: string) => said.push(line) })
  const action = {
    type: 'run-install-command',
    node: 'zk1',
    from: '3.8.6',
    to: '3.9.5',
    command: 'get $TOKEN',
  } as const

  await expect(runInstallCommandHandler.perform(action, { ...ctx, hosts }, stepContext)).rejects.toThrow(
    /refused: \*\*\*$/,
  )

  expect(said).toContain('refused: ***')
  expect(JSON.stringify([...steps.begun.values()].map(({ script }) => script))).not.toContain('sesame')
  expect(put).toHaveBeenCalledWith(expect.stringMatching(/^\/run\//), Buffer.from("export TOKEN='sesame'\n"), {
    runAs: 'root',
    mode: 0o600,
  })
})

test('an install command that ends with 0 and has installed nothing is a failed step', async () => {
  const { ctx, member } = ensemble()
  const stepContext = stepContextOf()
  const action = { type: 'run-install-command', node: 'zk1', from: '3.8.6', to: '3.9.5', command: 'true' } as const
  const hosts = {
    ...ctx.hosts,
    host: async (name: string) => ({ ...(await ctx.hosts.host(name)), put: async () => {} }),
  }
  const perform = () => runInstallCommandHandler.perform(action, { ...ctx, hosts }, stepContext)

  await expect(perform()).rejects.toThrow('but zk1 runs 3.8.6, not 3.9.5')
  // As after a kill during the command.
  const probe = () => runInstallCommandHandler.probe(action, ctx, stepContext)
  expect(await probe()).toBe('under-way')
  member(1).mode = 'looking'
  expect(await probe()).toBe('under-way')
  Object.assign(member(1), { mode: 'leader', version: '3.9.5' })
  expect(await probe()).toBe('in-place')
  expect(await perform()).toBe('the command has ended with exit 0')
})

test('a member that serves late, and with the wrong version, needs a new run', async () => {
  const { suggestion } = await ensemble().ask({ type: 'members-serve', members: ['zk2'], version: '3.9.5' })

  expect(String(suggestion)).toMatch(/abandon.*repeat its command/)
})

test('a restart that a reboot has cut off says so', async () => {
  const { ctx, steps } = ensemble()
  steps.becomes = { exit: 0, output: '', ends: 'cut-off' }
  const stepContext = stepContextOf()

  await expect(restartMemberHandler.perform({ type: 'restart-member', node: 'zk1' }, ctx, stepContext)).rejects.toThrow(
    'the node restarted while the step was running, so ZooKeeper may be down on zk1',
  )
})

test('the advice for a step that hangs says that ZooKeeper is stopped', () => {
  expect(suggestForRunningStep({ node: 'zk1', run: 'r', part: 'members/zk1/upgrade' })[1]).toContain(
    'ZooKeeper on zk1 is stopped until then',
  )
})

test('a member whose dynamic file has vanished with the old folder is not taken for one that lost its disk', async () => {
  const { ctx, member } = ensemble()
  member(1).files['/etc/zoo.cfg'] += '\ndynamicConfigFile=/opt/zk-3.8.6/conf/zoo.cfg.dynamic'

  await expect(
    verifyMemberIdentity(await ctx.hosts.host('zk1'), getEnsembleMember(ctx, 'zk1'), [], 'root'),
  ).rejects.toMatchObject({
    next: [
      expect.stringContaining('correct dynamicConfigFile in /etc/zoo.cfg'),
      expect.stringContaining('dcosctl init'),
    ],
  })
})

describe('a rollback', () => {
  /** zk2 is upgraded, and zk3 does not start. */
  async function paused(from = '3.8.6', to = '3.9.5', flags?: object) {
    const fake = ensemble(from)
    const plan = await planEnsembleUpgrade(fake.ctx, { to, ...(flags ?? (await fromArchive(to))) }, 'ann')
    const stop = { part: 'members/zk3/upgrade', why: 'step', reason: 'it failed' } as const
    const stepsOf = (node: string) => [
      ...(lanesOf(plan).join().includes('settings') ? [`members/${node}/settings`] : []),
      `members/${node}/upgrade`,
    ]
    const finished = (part: string) => [
      { event: 'step-started', part },
      { event: 'step-finished', part, found: 'absent', evidence: '' },
    ]
    const events = [
      { event: 'run-started', run: 'r1', plan, by: { user: 'ann', host: 'h', pid: 1, token: 1 } },
      ...stepsOf('zk2').flatMap(finished),
      { event: 'step-started', part: stop.part },
      { event: 'run-paused', stop },
    ] as RunEvent[]
    fake.member(2).version = to
    fake.member(3).process = undefined
    const state = replayRunEvents(events) ?? expect.unreachable()
    return { ...fake, stop, state, plan: () => planEnsembleRollback(fake.ctx, state, 'ann') }
  }

  test('is offered at a pause, and takes the member that is down first, and none that was not touched', async () => {
    const { plan, stop, state } = await paused()

    const back = await plan()

    expect(suggestForPausedRun(stop, state)).toContain('or return to the old version:  dcosctl run rollback')
    expect(parsePlan(back)).toEqual(back)
    expect(lanesOf(back)).toEqual([
      'zk3: reads-data trial can-lead files-complete can-stop roll-back serves',
      'zk2: reads-data trial can-lead files-complete can-stop roll-back serves same',
    ])
    expect(formatVerbosePlan(back)).toContain('the link /opt/zk gets the target /opt/zk-3.8.6')
    expect(formatVerbosePlan(back)).toMatch(/zk3 has only data that 3.8.6 can read \(.*no\s+override\)/)
  })

  test('is refused if the old programs are gone, and removes settings only after the new version', async () => {
    const { plan, member } = await paused('3.4.14', '3.5.10')
    for (const id of [2, 3]) member(id).answer = script => (script.includes('-size +0') ? prints('') : undefined)

    expect(lanesOf(await plan()).at(-1)).toBe(
      'zk2: reads-data trial can-lead files-complete can-stop roll-back serves remove-settings same',
    )
    member(3).answer = script =>
      script.includes('are not in') ? { exit: 8, stdout: '', stderr: 'they are gone' } : undefined
    await expect(plan()).rejects.toThrow("zk3 can't be rolled back: they are gone")
  })

  test('skips a member that has left since', async () => {
    const { ctx, state } = await paused()
    const members = (ctx.file.members ?? []).filter(({ name }) => name !== 'zk3')

    const back = await planEnsembleRollback(
      { ...ctx, file: { ...ctx.file, members, masters: members } },
      {
        ...state,
        plan: { ...state.plan, accepted: [{ what: 'outage', by: 'ann', reason: 'x' }] },
      },
      'ann',
    )

    expect(back.title).toBe('Roll back zk2 of solr')
  })

  test('takes the acceptance of an outage that its upgrade did not need', async () => {
    const { ctx, state } = await paused()
    const members = (ctx.file.members ?? []).filter(({ name }) => name !== 'zk3')
    const shrunk = { ...ctx, file: { ...ctx.file, members, masters: members } }

    await expect(planEnsembleRollback(shrunk, state, 'ann')).rejects.toThrow('quorum')
    const { accepted } = await planEnsembleRollback(shrunk, state, 'ann', { accept: ['outage'], reason: 'x' })
    expect(accepted).toMatchObject([{ what: 'outage' }])
  })

  test('says which members an earlier run has upgraded', async () => {
    const { plan, member } = await paused()

    expect(reportTexts(await plan())).toEqual([versionReminder])
    member(1).version = '3.9.5'
    expect(reportTexts(await plan())).toEqual([
      expect.stringContaining('Still on 3.9.5, from another run: zk1.'),
      versionReminder,
    ])
  })

  test('with two members down waits for a quorum only at its end', async () => {
    const { plan, member } = await paused()
    member(1).mode = 'looking'
    member(2).process = undefined

    const back = await plan()

    expect(lanesOf(back)).toEqual(
      ['zk2', 'zk3'].map(node => `${node}: reads-data trial can-lead files-complete can-stop roll-back serves`),
    )
    expect(back.stages.at(-1)?.parts).toMatchObject([{ check: { members: ['zk2', 'zk3'], version: '3.8.6' } }])
  })

  test('removes the settings of a member that was not switched, unless a later run has upgraded it', async () => {
    const { plan, member, state } = await paused('3.4.14', '3.5.10')
    for (const id of [2, 3]) member(id).answer = script => (script.includes('-size +0') ? prints('') : undefined)
    Object.assign(state.steps.get('members/zk1/settings') ?? expect.unreachable(), { is: 'finished' })

    expect(lanesOf(await plan()).at(-1)).toMatch(/^zk1: remove-settings/)
    member(1).version = '3.5.10'
    expect(lanesOf(await plan()).join()).not.toContain('zk1')
    expect(reportTexts(await plan())).toEqual([
      expect.stringContaining('Still on 3.5.10, from another run: zk1.'),
      versionReminder,
    ])
  })

  test('asks the disk of such a member if it is down, and says if it can not', async () => {
    const { plan, member, state } = await paused('3.4.14', '3.5.10')
    for (const id of [2, 3]) member(id).answer = script => (script.includes('-size +0') ? prints('') : undefined)
    Object.assign(state.steps.get('members/zk1/settings') ?? expect.unreachable(), { is: 'finished' })
    member(1).process = undefined
    const planIfScriptEndsWith = (exit: number) => {
      member(1).answer = script =>
        script.includes('hasJarOf "$home" "$version"') ? { ...prints(''), exit } : undefined
      return plan()
    }

    expect(lanesOf(await planIfScriptEndsWith(0))).toContain(
      'zk1: remove-settings release can-lead files-complete can-stop restart serves',
    )
    const [upgraded, unknown] = [await planIfScriptEndsWith(1), await planIfScriptEndsWith(127)]
    expect([...lanesOf(upgraded), ...lanesOf(unknown)].join()).not.toContain('zk1')
    expect(reportTexts(upgraded)).toEqual([versionReminder])
    expect(reportTexts(unknown)).toEqual([expect.stringContaining('The added settings stay on zk1'), versionReminder])
  })

  test('leaves out a member that is back, and refuses one that has gone further', async () => {
    const { plan, member } = await paused()

    member(2).version = '3.8.6'
    expect(lanesOf(await plan())).toHaveLength(1)
    member(2).version = '3.9.6'
    await expect(plan()).rejects.toThrow('zk2 runs 3.9.6 now')
  })

  test("is refused, and stops at its gate, once the old version can't read the data", async () => {
    const { plan, host, ask } = await paused('3.5.10', '3.8.6')
    const reads = { type: 'version-reads-data', node: 'zk2', version: '3.5.10' } as const

    expect(noteTexts(await plan())).toContainEqual(
      expect.stringMatching(/^A rollback is possible until you turn on snapshot.compression.method, or .* multi/),
    )
    expect(await ask(reads)).toMatchObject({ passed: true })
    host(2).files += '\n/data/version-2/snapshot.9.snappy'
    await expect(plan()).rejects.toThrow('3.5.10 can no longer read the data of zk2')
    expect(await ask(reads)).toMatchObject({ passed: false })
  })

  test.each([
    ['autopurge.purgeInterval=30m', 'takes only whole hours'],
    ['server.2=zk2:2888:3888;2181;2281', 'opens neither client port'],
  ])('from 3.10 is refused with %s', async (line, words) => {
    const { plan, member, logIn } = await paused('3.9.7', '3.10.0')
    member(2).files['/etc/zoo.cfg'] += `\n${line}`
    await logIn()

    await expect(plan()).rejects.toThrow(words)
  })

  test("is neither offered nor planned after the operator's command", async () => {
    const { plan, stop, state } = await paused('3.8.6', '3.9.5', { installCommand: 'make' })

    expect(suggestForPausedRun(stop, state).join()).not.toContain('rollback')
    await expect(plan()).rejects.toThrow('has not kept the old programs')
  })
})
