// @module-tag extended
// Steps and bring-back timers on a real host with real systemd, real sudo-rs and real reboots, through lines that are cut.
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest'
import { Secret } from '../../../src/base/secret.ts'
import { SudoRefusedError } from '../../../src/clients/ssh/errors.ts'
import type { HostPool } from '../../../src/clients/ssh/host.ts'
import { followNodeStep, getNodeStepState, startNodeStep } from '../../../src/clients/ssh/node-step.ts'
import { armRestartTimer, disarmRestartTimer } from '../../../src/clients/ssh/restart-timer.ts'
import { type Lab, labUnavailable, labUp } from '../../lab/lab.ts'
import { type Reach, reach } from '../../unit/clients/ssh/reach.ts'
import { unless } from '../../utils/needs.ts'
import { type LabWay, wayInto } from '../helpers/lab-way.ts'

const why = labUnavailable({ s3: false })

describe('node steps in the lab', unless(why), () => {
  let folder = ''
  let lab: Lab
  let way: LabWay
  let hosts: HostPool
  const opened: HostPool[] = []

  beforeAll(async () => {
    folder = await mkdtemp(join(tmpdir(), 'dcosctl-steps-'))
    lab = await labUp({ dir: join(folder, 'lab'), masters: 1, agents: 1, s3: false, system: 'rust-tools' })
    way = await wayInto(lab, 'm1', folder)
    hosts = await open({})
  })

  afterAll(async () => {
    await Promise.all(opened.map(one => one.close()))
    await way?.close()
    await lab?.down()
    await rm(folder, { recursive: true, force: true })
  })

  async function open(how: Partial<Reach>): Promise<HostPool> {
    const { user, identityFile } = lab.description.ssh
    const key = { file: '', private: '', public: way.hostKey }
    const nodes = [{ name: 'm1', port: way.port, key, address: lab.node('m1').address }]
    const one = await reach({ folder, nodes, user, identities: [identityFile], ...how })
    opened.push(one)
    return one
  }
  const m1 = () => hosts.host('m1')
  const following = (said: string[] = []) => ({
    onLine: (line: string) => said.push(line),
    giveUpAfterMs: 60_000,
    retryDelayMs: 200,
  })

  test('a step goes on while the line is cut, again and again, and its result is told once', async () => {
    const name = { run: 'r1', part: 'masters/m1/cut' }
    const script = 'for i in 1 2 3 4 5 6 7 8; do echo "line $i"; sleep 0.5; done; exit 4'
    await startNodeStep(await m1(), { ...name, script, token: 1 })
    const said: string[] = []
    const onLine = (line: string) => {
      said.push(line)
      if (line === 'line 2' || line === 'line 5') way.cut()
    }

    const troubles: string[] = []
    const end = await followNodeStep(m1, name, { ...following(), onLine, onUnreachable: why => troubles.push(why) })

    expect(end).toMatchObject({ state: 'ended', exit: 4 })
    expect(troubles.join()).toContain('the connection to m1 was lost')
    expect(said).toEqual(Array.from({ length: 8 }, (_, i) => `line ${i + 1}`))
    expect(await startNodeStep(await m1(), { ...name, script, token: 1 })).toMatchObject({
      start: 'found',
      step: { state: 'ended', exit: 4 },
    })
  })

  test('a step runs as root with HOME and PATH, in a unit of its own', async () => {
    const name = { run: 'r1', part: 'masters/m1/who' }
    await startNodeStep(await m1(), {
      ...name,
      script: 'id -un; echo "$HOME"; command -v systemctl; cat /proc/self/cgroup',
      token: 1,
    })

    const { tail } = await followNodeStep(m1, name, following())

    expect(tail.slice(0, 2)).toEqual(['root', '/root'])
    expect(tail.join('\n')).toContain('dcosctl-r1-masters_2fm1_2fwho.service')
  })

  test('four starters at once begin a step once', async () => {
    const name = { run: 'r1', part: 'masters/m1/once' }
    const starts = await Promise.all(
      Array.from({ length: 4 }, async () =>
        startNodeStep(await m1(), { ...name, script: 'echo once >>/root/once', token: 1 }),
      ),
    )
    await followNodeStep(m1, name, following())

    expect(starts.filter(({ start }) => start === 'begun')).toHaveLength(1)
    expect(
      (await (await m1()).run('cat /root/once', { purpose: 'a test', runAs: 'root', timeoutMs: 10_000 })).stdout,
    ).toBe('once\n')
  })

  test('a step that was at work when the node rebooted is lost, and is not begun again', async () => {
    const name = { run: 'r1', part: 'masters/m1/reboot' }
    const order = { ...name, script: 'echo begun >>/root/begun; sleep 600', token: 1 }
    await startNodeStep(await m1(), order)
    await vi.waitFor(
      async () =>
        expect(await getNodeStepState(await m1(), name)).toMatchObject({ state: 'running', since: expect.any(Number) }),
      10_000,
    )
    const followed = followNodeStep(m1, name, following())

    await lab.node('m1').reboot()

    expect(await followed).toMatchObject({ state: 'lost', reason: expect.stringContaining('the node restarted') })
    expect(await startNodeStep(await m1(), order)).toMatchObject({ start: 'found', step: { state: 'lost' } })
    expect(
      (await (await m1()).run('cat /root/begun', { purpose: 'a test', runAs: 'root', timeoutMs: 10_000 })).stdout,
    ).toBe('begun\n')
  })

  test('while a step is at work, none of another run is begun beside it; after it was stopped, one is', async () => {
    const first = { run: 'r1', part: 'masters/m1/left-behind' }
    const second = { run: 'r2', part: 'masters/m1/left-behind', script: 'echo second', token: 1 }
    await startNodeStep(await m1(), { ...first, script: 'sleep 600', token: 1 })
    await vi.waitFor(
      async () => expect(await getNodeStepState(await m1(), first)).toMatchObject({ since: expect.any(Number) }),
      10_000,
    )

    await expect(startNodeStep(await m1(), second)).rejects.toMatchObject({
      name: 'AnotherStepRunningError',
      atWork: { ...first, unit: 'dcosctl-r1-masters_2fm1_2fleft-behind', since: expect.any(Number) },
    })
    expect(await getNodeStepState(await m1(), second)).toEqual({ state: 'absent' })
    await lab.node('m1').exec('systemctl stop dcosctl-r1-masters_2fm1_2fleft-behind.service')
    expect(await startNodeStep(await m1(), second)).toMatchObject({ start: 'begun' })
    expect((await followNodeStep(m1, second, following())).tail).toEqual(['second'])
  })

  test('a step that somebody killed is lost', async () => {
    const name = { run: 'r1', part: 'masters/m1/killed' }
    await startNodeStep(await m1(), { ...name, script: 'sleep 600', token: 1 })
    await vi.waitFor(
      async () => expect(await getNodeStepState(await m1(), name)).toMatchObject({ since: expect.any(Number) }),
      10_000,
    )
    await lab.node('m1').exec('systemctl kill -s KILL dcosctl-r1-masters_2fm1_2fkilled.service')

    expect(await followNodeStep(m1, name, following())).toMatchObject({ state: 'lost' })
  })

  test('a bring-back that is not disarmed brings back, also after a daemon-reload; one that is disarmed does not', async () => {
    const fires = { run: 'r1', part: 'masters/m1/stop' }
    const stays = { run: 'r1', part: 'masters/m1/other' }
    await armRestartTimer(await m1(), { ...stays, script: 'echo no >>/root/brought', delaySeconds: 600 })
    await armRestartTimer(await m1(), { ...stays, script: 'echo no >>/root/brought', delaySeconds: 600 })
    await armRestartTimer(await m1(), { ...fires, script: 'echo back >>/root/brought', delaySeconds: 5 })
    await (await m1()).run('systemctl daemon-reload', { purpose: 'a test', runAs: 'root', timeoutMs: 30_000 })

    expect(await disarmRestartTimer(await m1(), stays)).toBe('disarmed')
    expect(await disarmRestartTimer(await m1(), stays)).toBe('absent')
    const brought = async () =>
      (await (await m1()).run('cat /root/brought', { purpose: 'a test', runAs: 'root', timeoutMs: 10_000 })).stdout
    await vi.waitFor(async () => expect(await brought()).toBe('back\n'), { timeout: 70_000, interval: 500 })
    expect(await disarmRestartTimer(await m1(), fires)).toBe('fired')
  })

  test('the real sudo requires a password: without one, with a wrong one, and with the right one', async () => {
    const { user, password } = lab.description.ssh.asks
    const as = async (sudoPassword?: Secret) =>
      (await open({ user, ...(sudoPassword ? { sudoPassword } : {}) })).host('m1')
    const whoami = { purpose: 'a test', runAs: 'root', timeoutMs: 15_000 } as const

    await expect((await as()).run('id -un', whoami)).rejects.toThrow(/requires a password/)
    await expect((await as(new Secret('wrong'))).run('id -un', whoami)).rejects.toBeInstanceOf(SudoRefusedError)
    const right = await as(new Secret(password))
    expect(await right.run('id -un; cat', { ...whoami, stdin: Buffer.from('exact') })).toEqual({
      exit: 0,
      stdout: 'root\nexact',
      stderr: '',
    })
  })

  test('a user whose shell talks at every login is no trouble', async () => {
    const noisy = await (await open({ user: lab.description.ssh.noisy.user })).host('m1')

    expect(await noisy.run('echo mine', { purpose: 'a test', runAs: 'login', timeoutMs: 15_000 })).toEqual({
      exit: 0,
      stdout: 'mine\n',
      stderr: '',
    })
  })
})
