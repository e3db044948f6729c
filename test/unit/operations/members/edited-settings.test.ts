// What a restart makes of a zoo.cfg that somebody else has edited.
import { expect, onTestFinished, test, vi } from 'vitest'
import { recordNodeFacts } from '../../../../src/cluster/discovery/node-records.ts'
import { compareNodeFacts } from '../../../../src/cluster/host/fact-changes.ts'
import { planConfigure } from '../../../../src/operations/members/configure/plan.ts'
import { planMemberRestart } from '../../../../src/operations/members/plan-restart.ts'
import { createDirectoryStore } from '../../../../src/store/directory.ts'
import { scratch } from '../../../utils/scratch.ts'
import { fakeEnsemble } from '../../cluster/ensemble/fake-ensemble.ts'

const names = ['zk1', 'zk2', 'zk3']

/** The servers start with these lines, and a backup records them. Each event takes a minute. */
async function ensemble(firstLines = '', { skewSeconds = 0, isRecorded = true } = {}) {
  vi.useFakeTimers({ toFake: ['Date'] })
  onTestFinished(() => void vi.useRealTimers())
  const nodeSeconds = () => Date.now() / 1000 + skewSeconds
  const tick = () => vi.setSystemTime(Date.now() + 60_000) && nodeSeconds()
  const fake = fakeEnsemble()
  const nodes = new Map(names.map((name, index) => [name, { name, address: fake.member(index + 1).address }]))
  const ctx = { ...fake.ctx, nodes, stateFolder: scratch(), store: async () => createDirectoryStore(scratch()) }
  const members = [1, 2, 3].map(fake.member)
  const baseText = members[0].files['/etc/zoo.cfg']
  const times = { start: 0, edit: 0 }
  for (const member of members)
    member.answer = script => {
      const prints = stdout => ({ exit: 0, stdout, stderr: '' })
      if (script.includes('-newerct')) return prints(times.edit > times.start ? `${times.start} ${times.edit}` : '')
      const settings = member.files['/etc/zoo.cfg'].replaceAll(/^(?=[A-Za-z].*=)/gm, 'zoo=')
      return script.includes('complete=yes')
        ? prints(`service=zookeeper 70 10\nconfig_times=${times.edit} ${nodeSeconds()}\n${settings}\ncomplete=yes\n`)
        : undefined
    }
  const edit = (lines: string) => {
    for (const { files } of members) files['/etc/zoo.cfg'] = `${baseText}\n${lines.replaceAll(' ', '\n')}`
    times.edit = tick()
  }
  const start = () => {
    times.start = tick()
  }
  const backUp = () => tick() && Promise.all(names.map(name => recordNodeFacts(ctx, name)))
  edit(firstLines)
  start()
  if (isRecorded) await backUp()
  const configure = (assignment: string) =>
    fake.logIn().then(() => planConfigure(ctx, { names: [], masters: true, set: [assignment], reason: 'test' }, 'ann'))
  const plan = (nodes = names) => fake.logIn().then(() => planMemberRestart(ctx, nodes, { reason: 'test' }, 'ann'))
  return { edit, start, backUp, plan, configure, members }
}

test('the plan shows a harmless edit', async () => {
  const { edit, plan } = await ensemble()
  edit('maxClientCnxns=200')
  expect((await plan()).notes.join()).toContain('maxClientCnxns in zoo.cfg: 200, was none')
})

test.each([
  ['sslQuorum=true', 'disagree on TLS'],
  ['quorum.auth.enableSasl=true quorum.auth.serverRequireSasl=true', 'disagree on SASL'],
  ['group.1=1:2:3 weight.1=5', 'two quorums'],
])('%s is refused, also for one member, and after a backup has recorded it', async (lines, words) => {
  const { edit, backUp, plan } = await ensemble()
  edit(lines)
  await expect(plan()).rejects.toThrow(words)
  await backUp()
  await expect(plan(['zk2'])).rejects.toThrow(words)
})

test('the next phase of TLS passes', async () => {
  const { edit, plan } = await ensemble('portUnification=true')
  edit('portUnification=true sslQuorum=true')
  expect((await plan()).notes.join()).toContain('sslQuorum in zoo.cfg: true')
})

test('an edit that was undone after a backup holds up nothing', async () => {
  const { edit, backUp, plan } = await ensemble()
  edit('sslQuorum=true')
  await backUp()
  edit('')
  expect((await plan()).notes.join()).not.toContain('zoo.cfg has changed')
})

test('a record from before the last start is no reason to refuse', async () => {
  const { edit, start, plan } = await ensemble()
  edit('sslQuorum=true')
  start()
  edit('sslQuorum=true maxClientCnxns=200')
  expect((await plan()).notes.join()).toContain('maxClientCnxns in zoo.cfg: 200')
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
  expect((await configure('sslQuorum=false')).notes.join()).toContain('sslQuorum in zoo.cfg: true')
})

test('a stopped member does not start with weights that split the ensemble', async () => {
  const { edit, plan, members } = await ensemble()
  edit('group.1=1:2:3 weight.3=5')
  Object.assign(members[2], { process: undefined, answer: undefined })
  await expect(plan(['zk3'])).rejects.toThrow('two quorums')
})

test('a line that was only indented is no change', async () => {
  const { edit, plan, members } = await ensemble('sslQuorum=true')
  edit('\tsslQuorum=true')
  expect(members[0].files['/etc/zoo.cfg']).toContain('\tsslQuorum')
  expect((await plan()).runbook).toBe('restart-members')
})

test('a value that an earlier release has hidden is no change', () => {
  const fact = { kind: 'setting', name: 'electionAlg in zoo.cfg', value: '3' } as const
  const options = { isPeer: false, hasSameKey: true }
  expect(compareNodeFacts([{ ...fact, value: 'ab12', isHidden: true }], [fact], options)).toEqual([])
})
