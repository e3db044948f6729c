// What a restart makes of a zoo.cfg that somebody else has edited.
import { expect, onTestFinished, test, vi } from 'vitest'
import { recordNodeFacts } from '../../../../src/cluster/discovery/node-records.ts'
import { compareNodeFacts } from '../../../../src/cluster/host/fact-changes.ts'
import { planMemberRestart } from '../../../../src/operations/members/plan-restart.ts'
import { scratch } from '../../../utils/scratch.ts'
import { fakeEnsemble } from '../../cluster/ensemble/fake-ensemble.ts'

const names = ['zk1', 'zk2', 'zk3']

/** The servers start with these lines, and a backup records them. Each event takes a minute. */
async function ensemble(firstLines = '') {
  vi.useFakeTimers({ toFake: ['Date'] })
  onTestFinished(() => void vi.useRealTimers())
  const tick = () => vi.setSystemTime(Date.now() + 60_000) && Date.now() / 1000
  const fake = fakeEnsemble()
  const nodes = new Map(names.map((name, index) => [name, { name, address: fake.member(index + 1).address }]))
  const ctx = { ...fake.ctx, nodes, stateFolder: scratch() }
  const members = [1, 2, 3].map(fake.member)
  const baseText = members[0].files['/etc/zoo.cfg']
  const times = { start: 0, edit: 0 }
  for (const member of members)
    member.answer = script => {
      const prints = stdout => ({ exit: 0, stdout, stderr: '' })
      if (script.includes('-newerct')) return prints(times.edit > times.start ? `${times.start} ${times.edit}` : '')
      const settings = member.files['/etc/zoo.cfg'].replaceAll(/^/gm, 'zoo=')
      return script.includes('complete=yes')
        ? prints(`service=zookeeper 70 10\n${settings}\ncomplete=yes\n`)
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
  await backUp()
  const plan = (nodes = names) => fake.logIn().then(() => planMemberRestart(ctx, nodes, { reason: 'test' }, 'ann'))
  return { edit, start, backUp, plan }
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

test('a value that an earlier release has hidden is no change', () => {
  const fact = { kind: 'setting', name: 'electionAlg in zoo.cfg', value: '3' } as const
  const options = { isPeer: false, hasSameKey: true }
  expect(compareNodeFacts([{ ...fact, value: 'ab12', isHidden: true }], [fact], options)).toEqual([])
})
