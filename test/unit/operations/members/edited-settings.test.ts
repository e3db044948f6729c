// What a restart makes of a zoo.cfg that somebody else has edited.
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test, vi } from 'vitest'
import { recordNodeFacts } from '../../../../src/cluster/discovery/nodes/node-records.ts'
import { compareNodeFacts } from '../../../../src/cluster/host/fact-changes.ts'
import { getJournalPath } from '../../../../src/engine/journal-file.ts'
import { createInitialRunState } from '../../../../src/engine/state.ts'
import { planConfigure } from '../../../../src/operations/members/configure/plan.ts'
import { planMemberRestart } from '../../../../src/operations/members/plan-restart.ts'
import type { DcosPlan } from '../../../../src/plan/dcos-plan.ts'
import { resumeRun } from '../../../../src/runs/resume.ts'
import { createDirectoryStore } from '../../../../src/store/directory.ts'
import { noteTexts } from '../../../utils/plan-notes.ts'
import { scratch } from '../../../utils/scratch.ts'
import { fakeEnsemble } from '../../cluster/ensemble/fake-ensemble.ts'

// No election ends here, so there is none to wait for.
vi.mock('../../../../src/base/poll.ts', async importOriginal => ({
  ...(await importOriginal<object>()),
  pollUntil: (_seconds: number, pollOnce: () => Promise<unknown>) => pollOnce(),
}))

vi.mock('../../../../src/runs/relock.ts', () => ({ relock: () => Promise.reject(new Error('goes on')) }))

const names = ['zk1', 'zk2', 'zk3']

/** The servers start with these lines, and a backup records them. Each event takes a minute. */
async function ensemble(firstLines = '', { skewSeconds = 0, isRecorded = true } = {}) {
  vi.useFakeTimers({ toFake: ['Date'] })
  onTestFinished(() => void vi.useRealTimers())
  const nodeSeconds = () => Date.now() / 1000 + skewSeconds
  const tick = () => vi.setSystemTime(Date.now() + 60_000) && nodeSeconds()
  const fake = fakeEnsemble()
  const nodes = new Map(
    names.map((name, index) => [name, { name, address: fake.member(index + 1).address, role: 'master' } as const]),
  )
  const ctx = { ...fake.ctx, nodes, stateFolder: scratch(), store: async () => createDirectoryStore(scratch()) }
  const members = [fake.member(1), fake.member(2), fake.member(3)] as const
  const baseText = members[0].files['/etc/zoo.cfg']
  const times = { start: 0, edit: 0 }
  let otherFacts = ''
  for (const member of members)
    member.answer = script => {
      const prints = (stdout: string) => ({ exit: 0, stdout, stderr: '' })
      if (script.includes('-newerct')) return prints(times.edit > times.start ? `${times.start} ${times.edit}` : '')
      const settings = (member.files['/etc/zoo.cfg'] ?? expect.unreachable()).replaceAll(
        /^[ \t]*(?=[A-Za-z].*=)/gm,
        'zoo=',
      )
      const configTimes = `config_times=${times.edit} ${nodeSeconds()} ${times.start}`
      return script.includes('complete=yes')
        ? prints(`service=zookeeper 70 10\n${otherFacts}\n${configTimes}\n${settings}\ncomplete=yes\n`)
        : undefined
    }
  const edit = (lines: string) => {
    for (const { files } of members) files['/etc/zoo.cfg'] = `${baseText}\n${lines.replaceAll(' ', '\n')}`
    times.edit = tick()
  }
  const start = () => {
    times.start = tick()
  }
  const backUp = (facts = '') => {
    tick()
    otherFacts = facts
    return Promise.all(names.map(name => recordNodeFacts(ctx, name)))
  }
  edit(firstLines)
  start()
  if (isRecorded) await backUp()
  /** As a new command: it knows the settings of a member only once it has logged in to it. */
  const open = async () => {
    await fake.logIn()
    const setupAtLogin = new Map()
    const host = (name: string) => {
      setupAtLogin.set(name, fake.ctx.setupAtLogin?.get(name) ?? expect.unreachable())
      return fake.ctx.hosts.host(name)
    }
    return { ...ctx, cache: new Map(), setupAtLogin, hosts: { ...ctx.hosts, host } }
  }
  const configure = async (assignment: string, nodes = names) =>
    planConfigure(await open(), { names: nodes, set: [assignment], reason: 'test' })
  const plan = async (nodes = names) => planMemberRestart(await open(), nodes, { reason: 'test' })
  const stop = (id: number, lines = '') => {
    Object.assign(fake.member(id), { process: undefined, answer: undefined })
    fake.member(id).files['/etc/zoo.cfg'] += `\n${lines.replaceAll(' ', '\n')}`
  }
  /** As far as the lock, which is not there. */
  const resume = async (plan: DcosPlan, restartedNodes: readonly string[] = []) => {
    const [run, folder, at] = [
      '2026-11-27T014500Z-046a',
      join(scratch(), 'dcosctl/solr/runs/1'),
      new Date().toISOString(),
    ]
    mkdirSync(folder, { recursive: true, mode: 0o700 })
    writeFileSync(getJournalPath(folder), '', { mode: 0o600 })
    const by = { user: 'ann', host: 'h', pid: 1, token: 1 }
    const state = createInitialRunState({ event: 'run-started', run, plan, by })
    const steps = new Map(state.steps)
    for (const id of steps.keys())
      if (restartedNodes.some(node => id.includes(node)))
        steps.set(id, { is: 'finished', attempt: 1, found: 'performed', evidence: '' } as never)
    return resumeRun(await open(), { run, folder, state: { ...state, steps }, startedAt: at, lastAt: at }, [], {})
  }
  return { edit, start, stop, backUp, plan, configure, resume, members }
}

test('the plan shows a harmless edit', async () => {
  const { edit, plan } = await ensemble()
  edit('maxClientCnxns=200')
  expect(noteTexts(await plan()).join()).toContain('maxClientCnxns in zoo.cfg: 200, was none')
})

test.each([
  ['sslQuorum=true', 'disagree on TLS'],
  ['\tsslQuorum=true', 'disagree on TLS'],
  ['quorum.auth.enableSasl=true quorum.auth.serverRequireSasl=true', 'disagree on SASL'],
  ['group.1=1:2:3 weight.1=5', 'two quorums'],
])('%s is refused, also for one member, and after a backup has recorded it', async (lines, words) => {
  const { edit, backUp, plan } = await ensemble()
  edit(lines)
  await expect(plan()).rejects.toThrow(words)
  await backUp()
  await expect(plan(['zk2'])).rejects.toThrow(words)
})

test('a harmful edit during a pause stops the resume, until it is undone or no restart is left', async () => {
  const { edit, plan, resume } = await ensemble()
  const restart = await plan()
  edit('group.1=1:2:3 weight.1=5')
  await expect(resume(restart, ['zk1'])).rejects.toThrow('two quorums')
  await expect(resume(restart, names)).rejects.toThrow('goes on')
  edit('maxClientCnxns=200')
  await expect(resume(restart, ['zk1'])).rejects.toThrow('goes on')
})

test('a run that undoes a harmful edit can be resumed', async () => {
  const { edit, configure, resume } = await ensemble()
  edit('sslQuorum=true')
  await expect(resume(await configure('sslQuorum=false'))).rejects.toThrow('goes on')
})

test('an edit that can not be read is not taken for none, unless that server is down', async () => {
  const { edit, plan, members } = await ensemble()
  edit('maxClientCnxns=200')
  const [, second] = members
  const { answer } = second
  second.answer = script => (script.includes('complete=yes') ? { exit: 1, stdout: '', stderr: 'no' } : answer?.(script))

  await expect(plan()).rejects.toThrow("can't tell whether zoo.cfg on zk2 has a harmful edit")
  second.mode = 'looking'
  expect((await plan(['zk2'])).runbook).toBe('restart-members')
})

test('the next phase of TLS passes', async () => {
  const { edit, plan } = await ensemble('portUnification=true')
  edit('portUnification=true sslQuorum=true')
  expect(noteTexts(await plan()).join()).toContain('sslQuorum in zoo.cfg: true')
})

test('an edit that was undone after a backup holds up nothing', async () => {
  const { edit, backUp, plan } = await ensemble()
  edit('sslQuorum=true')
  await backUp()
  edit('')
  expect(noteTexts(await plan()).join()).not.toContain('zoo.cfg has changed')
})

test('a record from before the last start is no reason to refuse', async () => {
  const { edit, start, plan } = await ensemble()
  edit('sslQuorum=true')
  start()
  edit('sslQuorum=true maxClientCnxns=200')
  expect(noteTexts(await plan()).join()).toContain('maxClientCnxns in zoo.cfg: 200')
})

test('the undoing of an edit passes, also if no record is older than that edit', async () => {
  const { edit, backUp, plan } = await ensemble('', { isRecorded: false })
  edit('sslQuorum=true')
  await backUp()
  edit('')
  expect((await plan()).runbook).toBe('restart-members')
})

test.each([-300, 300])('a clock that is off by %i s hides no edit', async skewSeconds => {
  const { edit, plan } = await ensemble('', { skewSeconds })
  edit('sslQuorum=true')
  await expect(plan()).rejects.toThrow('disagree on TLS')
})

test('without a quorum, an edit may be the repair', async () => {
  const { edit, plan, configure, members } = await ensemble('sslQuorum=true')
  for (const member of members) member.mode = 'looking'
  expect((await configure('sslQuorum=false')).runbook).toBe('configure-members')
  edit('sslQuorum=false')
  expect((await plan()).runbook).toBe('restart-members')
})

test('node configure counts an edit that no server has read as no phase, and can undo it', async () => {
  const { edit, configure } = await ensemble()
  edit('portUnification=true')
  await expect(configure('sslQuorum=true')).rejects.toThrow('disagree on TLS')
  edit('sslQuorum=true')
  expect(noteTexts(await configure('sslQuorum=false')).join()).toContain('sslQuorum in zoo.cfg: true')
})

test('a stopped member does not start with weights that split the ensemble', async () => {
  const { edit, stop, plan } = await ensemble()
  edit('group.1=1:2:3 weight.3=5')
  stop(3)
  await expect(plan(['zk3'])).rejects.toThrow('two quorums')
})

test('nor if only its own file has them, which takes no record', async () => {
  const { stop, plan } = await ensemble('', { isRecorded: false })
  stop(3, 'group.1=1:2:3 weight.3=5')
  await expect(plan(['zk3'])).rejects.toThrow(/The file on zk3 differs .* zk. runs with .* two quorums/)
})

test('nor does a member while all look for a leader', async () => {
  const { edit, plan, members } = await ensemble()
  edit('group.1=1:2:3 weight.3=5')
  for (const member of members) member.mode = 'looking'
  await expect(plan(['zk3'])).rejects.toThrow('two quorums')
})

test('the record of the start outlasts a rewrite of the file, and other changes of the host', async () => {
  const { edit, backUp, plan } = await ensemble()
  edit('')
  await backUp()
  edit('sslQuorum=true')
  for (const version of [1, 2, 3]) await backUp(`package=openssl ${version}`)
  await expect(plan()).rejects.toThrow('disagree on TLS')
})

test('a broken member that stays down holds up neither a restart nor a repair of another one', async () => {
  const { edit, stop, plan, configure, members } = await ensemble()
  edit('maxClientCnxns=200')
  stop(3, 'sslQuorum=true')
  expect((await plan(['zk2'])).runbook).toBe('restart-members')
  stop(2, 'sslQuorum=true')
  members[0].mode = 'looking'
  expect((await configure('sslQuorum=false', ['zk2'])).runbook).toBe('configure-members')
})

test('znodes with a TTL are not turned on for one member alone', async () => {
  const { configure } = await ensemble()
  await expect(configure('extendedTypesEnabled=true', ['zk1'])).rejects.toThrow('disagree on extendedTypesEnabled')
})

test('a line that was only indented is no change', async () => {
  const { edit, plan, members } = await ensemble('sslQuorum=true')
  edit('\tsslQuorum=true')
  expect(members[0].files['/etc/zoo.cfg']).toContain('\tsslQuorum')
  expect((await plan()).runbook).toBe('restart-members')
})

test('nor is one that has lost its indent', async () => {
  const { edit, plan } = await ensemble('\tsslQuorum=true')
  edit('sslQuorum=true')
  expect(noteTexts(await plan()).join()).not.toContain('zoo.cfg has changed')
})

test('a value that an earlier release has hidden is no change', () => {
  const fact = { kind: 'setting', name: 'electionAlg in zoo.cfg', value: '3' } as const
  const options = { isPeer: false, hasSameKey: true }
  expect(compareNodeFacts([{ ...fact, value: 'ab12', isHidden: true }], [fact], options)).toEqual([])
})

test("an observer's list makes no quorum, so it may lack the voters' weights", async () => {
  const { ctx, member, logIn } = fakeEnsemble(4, 3)
  for (const id of [1, 2, 3]) member(id).files['/etc/zoo.cfg'] += '\ngroup.1=1:2:3\nweight.1=3'
  await logIn()
  expect((await planMemberRestart(ctx, ['zk2', 'zk4'], { reason: 'test' })).runbook).toBe('restart-members')
})

test('15 voters with the same list can be restarted', async () => {
  const { ctx, logIn } = fakeEnsemble(15)
  await logIn()
  expect((await planMemberRestart(ctx, ['zk2'], { reason: 'test' })).runbook).toBe('restart-members')
})
