// What would keep the members of an ensemble from electing a leader, and when that stops a run.
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import type { Host } from '../../../../src/clients/ssh/host.ts'
import { memberElectionScript } from '../../../../src/cluster/discovery/nodes/election-survey.ts'
import { withZookeeperSession } from '../../../../src/cluster/discovery/zookeeper/zookeeper-session.ts'
import { parseContainer } from '../../../../src/cluster/ensemble/container/facts.ts'
import { mastersCanLeadCheck } from '../../../../src/cluster/gates/nodes/masters-can-lead.ts'
import { readLockFromFirstServingMember } from '../../../../src/cluster/lock/session.ts'
import { runHealthChecks, selectHealthChecks } from '../../../../src/health/checklist/select-checks.ts'
import { quickHealthChecks } from '../../../../src/health/checks/default-checks.ts'
import { membersServeCheck } from '../../../../src/operations/members/gates.ts'
import { planMemberRestart } from '../../../../src/operations/members/plan-restart.ts'
import { restartMemberHandler } from '../../../../src/operations/members/steps.ts'
import { gateContextOf, stepContextOf } from '../../../utils/contexts.ts'
import { type FakeEnsemble, fakeEnsemble, usualProcess } from './fake-ensemble.ts'

/** @param says what each member's script prints after the lines of a healthy one */
async function open(ensemble: FakeEnsemble, message: Readonly<Record<string, readonly string[]>> = {}) {
  await ensemble.logIn()
  const { ctx } = ensemble
  const probes = new Map<string, readonly string[]>()
  const host = async (name: string): Promise<Host> => {
    const real = await ctx.hosts.host(name)
    const run: Host['run'] = async (script, options) => {
      if (script !== memberElectionScript) return real.run(script, options)
      expect(options.runAs).toBe('root-if-allowed')
      probes.set(name, options.args ?? [])
      const healthy = await real.run(script, options)
      return { ...healthy, stdout: [healthy.stdout, ...(message[name] ?? [])].join('\n') }
    }
    return { ...real, run }
  }
  const opened = { ...ctx, hosts: { ...ctx.hosts, host } }
  const ask = (stopping: string) => mastersCanLeadCheck({ type: 'masters-can-lead', stopping }, opened, gateContextOf())
  return { ctx: opened, probes, ask }
}

function addSettings(ensemble: FakeEnsemble, lines: string, ...ids: readonly number[]): void {
  for (const id of ids) ensemble.member(id).files['/etc/zoo.cfg'] += `\n${lines}`
}

test('each member tries the voters as its own lines name them', async () => {
  const ensemble = fakeEnsemble(4, 3)
  addSettings(ensemble, 'server.4=zk4:2888:3888:observer', 1, 2, 3, 4)
  addSettings(ensemble, 'server.2=0.0.0.0:2888:3888\nserver.3=[fd00::3]:2999:3999', 2)
  const { ask, probes } = await open(ensemble)

  expect(await ask('zk1')).toMatchObject({ passed: true, observed: 'tried on 4 members' })
  expect(probes.get('zk2')).toEqual(['zk1/2888', 'zk1/3888', 'fd00::3/2999', 'fd00::3/3999'])
  expect(probes.get('zk4')).toHaveLength(6)
})

test('a member that had not started at the login is tried with the settings that it serves with', async () => {
  const ensemble = fakeEnsemble()
  ensemble.member(3).process = undefined
  const { ctx, ask, probes } = await open(ensemble)
  addSettings(ensemble, 'server.2=zk2:2999:3888', 3)
  ensemble.member(3).process = usualProcess

  const served = await membersServeCheck({ type: 'members-serve', members: ['zk3'] }, ctx, gateContextOf())
  await ask('zk1')

  expect(served).toMatchObject({ passed: true })
  expect(probes.get('zk3')).toEqual(['zk1/2888', 'zk1/3888', 'zk2/2999', 'zk2/3888'])
})

test('a member that a step has restarted is tried with its new settings', async () => {
  const ensemble = fakeEnsemble()
  const { ctx, ask, probes } = await open(ensemble)
  const { signal } = new AbortController()
  const stepContext = stepContextOf({ signal })

  await restartMemberHandler.perform({ type: 'restart-member', node: 'zk3' }, ctx, stepContext)
  // An image may write zoo.cfg at its start, after the step has ended.
  addSettings(ensemble, 'server.2=zk2:2999:3888', 3)
  await membersServeCheck({ type: 'members-serve', members: ['zk3'] }, ctx, gateContextOf({ signal }))
  await ask('zk1')

  expect(probes.get('zk3')).toEqual(['zk1/2888', 'zk1/3888', 'zk2/2999', 'zk2/3888'])
})

test('a container that does not publish its quorum port is told a restart that this gate allows', async () => {
  const { ctx, ask } = await open(fakeEnsemble())
  const ownSetup = ctx.setupAtLogin?.get('zk3') ?? expect.unreachable()
  const publishedPorts = new Map([2181, 3888].map(port => [port, { port, address: undefined }]))
  const recorded = readFileSync(join(import.meta.dirname, '../../../fixtures/containers/compose.inspect.txt'), 'utf8')
  ctx.setupAtLogin?.set('zk3', {
    ...ownSetup,
    container: { ...parseContainer('docker', recorded), ownSetup, hasHostNetwork: false, publishedPorts },
  })

  const verdict = await ask('zk2')

  expect(verdict).toMatchObject({ passed: false, observed: expect.stringContaining('zk3 does not publish port 2888') })
  expect(verdict.suggestion).toEqual(expect.stringContaining('dcosctl node restart zk3 --install-command'))
  expect(await ask('zk3')).toMatchObject({ passed: true })
})

test('a standalone server needs only its folders', async () => {
  const [fine, full] = [
    await open(fakeEnsemble(1)),
    await open(fakeEnsemble(1), { zk1: ['snapshots free=0 4096 0 0'] }),
  ]

  expect(await fine.ask('zk1')).toMatchObject({ passed: true, observed: 'tried on 1 member' })
  expect(await full.ask('zk1')).toMatchObject({
    suggestion: 'see what fills the disk:  dcosctl node exec zk1 -- df -h',
  })
})

test('one command repairs both folders of all members, in the gate and in `check`, but not in `status`', async () => {
  const logs = 'transactions path=/logs/version-2'
  const { ctx, ask } = await open(fakeEnsemble(), {
    zk2: [logs, 'snapshots denied=root .'],
    zk3: [logs, 'transactions denied=root .'],
  })
  const suggestion =
    'give it back to zookeeper:  dcosctl node exec zk2 zk3 --sudo -- chown -R zookeeper: /data/version-2 /logs/version-2'

  const checks = await runHealthChecks(ctx, selectHealthChecks(undefined, false, false, 'zookeeper'))

  expect(await ask('zk1')).toMatchObject({ passed: false, suggestion })
  expect(checks.filter(({ healthy }) => !healthy)).toMatchObject([{ id: 'members-can-lead', next: [suggestion] }])
  expect(quickHealthChecks.map(({ id }) => id)).not.toContain('members-can-lead')
})

test.each([
  [['/dev/tcp/zk1/3888: no answer'], "zk2 can't connect to port 3888 (ZooKeeper) of zk1: no answer"],
  [['bash: /dev/tcp/zk1/2888: Invalid argument'], 'on zk2, the name zk1 does not resolve'],
  [['address of zk1=192.0.2.3'], "on zk2, the name zk1 resolves to 192.0.2.3, which is not zk1's address"],
  [['address of zk1=127.0.1.1'], "on zk2, the name zk1 resolves to 127.0.1.1, which is not zk1's address"],
  [
    ['address of zk1=203.0.113.1', 'unused=203.0.113.1'],
    "on zk2, the name zk1 resolves to 203.0.113.1, which is not zk1's address",
  ],
])('with %j, not even zk1 may stop', async (zk2, observed) => {
  expect(await (await open(fakeEnsemble(), { zk2 })).ask('zk1')).toMatchObject({ passed: false, observed })
})

test('an address behind NAT is right if the member is connected to it', async () => {
  const { ask } = await open(fakeEnsemble(), { zk2: ['address of zk1=203.0.113.1'] })

  expect(await ask('zk3')).toMatchObject({ passed: true })
})

test('one missing answer does not spare a member the trial of the election', async () => {
  const ensemble = fakeEnsemble()
  const { ask } = await open(ensemble, { zk3: ['snapshots denied=root .'] })
  let asked = 0
  Object.defineProperty(ensemble.member(2), 'mode', { get: () => (++asked === 1 ? 'looking' : 'follower') })

  expect(await ask('zk2')).toMatchObject({ passed: false })
})

test.each([{ process: undefined }, { mode: 'looking' }])('a member with %o is never held back', async state => {
  const ensemble = fakeEnsemble()
  Object.assign(ensemble.member(2), state)
  const { ask } = await open(ensemble, { zk3: ['snapshots denied=root .'] })

  expect(await ask('zk2')).toMatchObject({ passed: true, observed: 'zk2 is down already' })
})

test('what was not tried is said, and fails nothing', async () => {
  const ensemble = fakeEnsemble()
  ensemble.ctx.file.ssh.sudo = false
  ensemble.member(2).process = { ...usualProcess, traits: 'mounts' }
  const { ask } = await open(ensemble, { zk2: ['snapshots closed=yes'] })

  expect(await ask('zk1')).toMatchObject({
    passed: true,
    observed: 'tried on 3 members; folders of ZooKeeper not checked on zk2; firewall rules not read, as only root may',
  })
})

test('no session is opened if its write would end the quorum', async () => {
  const ensemble = fakeEnsemble()
  async function openSessionAfterClosing(id: number) {
    ensemble.member(id).process = { ...usualProcess, traits: 'idle' }
    ensemble.member(id).answer = script =>
      script.includes('printf closed') ? { exit: 0, stdout: 'closed', stderr: '' } : undefined
    await ensemble.logIn()
    return withZookeeperSession(ensemble.ctx, async () => 'open')
  }

  expect(await openSessionAfterClosing(2)).toBe('open')
  await expect(openSessionAfterClosing(3)).rejects.toThrow("zk2, zk3 can't create its log")
  await expect(readLockFromFirstServingMember(ensemble.ctx)).rejects.toThrow("zk2, zk3 can't create its log")
})

test('a restart asks that before it asks whether the member can stop', async () => {
  const plan = await planMemberRestart(fakeEnsemble().ctx, ['zk2'], { reason: 'a test' })
  const lanes = plan.stages.flatMap(({ parts }) => parts.flatMap(part => (part.kind === 'rolling' ? part.lanes : [])))

  expect(lanes[0]?.parts.map(({ id }) => id).join(' ')).toContain(
    'zk2/can-lead members/zk2/files-complete members/zk2/can-stop',
  )
})
