// @module-tag extended
// Faults of running masters that would show only at the next election: `check` names them, and no master is stopped.
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import { type Lab, labUnavailable, labUp } from '../../lab/lab.ts'
import { bestMesos } from '../../lab/real-mesos/install.ts'
import { unless } from '../../utils/needs.ts'
import { expectSuccess, type Operator, operatorOf, untilWell } from '../helpers/operator.ts'

const snapshots = '/var/lib/dcos/exhibitor/zookeeper/snapshot/version-2'
const replicatedLog = '/var/lib/dcos/mesos/master/replicated_log'

describe(`with ${bestMesos()} Mesos`, unless(labUnavailable({ s3: false })), () => {
  let folder = ''
  let lab: Lab
  let operator: Operator
  /** A master that leads neither ZooKeeper nor Mesos. */
  let standby = ''

  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), 'dcosctl-can-lead-'))
    lab = await labUp({ dir: join(folder, 'lab'), masters: 3, agents: 1, s3: false, mesos: bestMesos() })
    operator = operatorOf(lab, { file: { patience: { cluster: { within: '5s', every: '1s', steady: '0s' } } } })
    await untilWell(operator)
    standby = /^(m\d) .* follower +standby /m.exec((await operator.dcosctl(['status'])).stdout)?.[1] ?? ''
  })

  afterAll(async () => {
    await operator?.close()
    await lab?.down()
    rmSync(folder, { recursive: true, force: true })
  })

  async function plant(node: string, fault: string, cure: string): Promise<void> {
    expect(await lab.node(node).exec(fault)).toMatchObject({ exit: 0 })
    onTestFinished(async () => void (await lab.node(node).exec(cure)))
  }

  const block = (node: string, port: number, how: string) => {
    const rule = `INPUT -p tcp --syn --dport ${port} ! -i lo -j ${how}`
    return plant(node, `iptables -I ${rule}`, `iptables -D ${rule}`)
  }

  async function expectCheckToSay(words: string): Promise<void> {
    const { exit, stdout } = await operator.dcosctl(['check', '--json'])
    expect(stdout).toContain(words)
    expect(exit).toBe(3)
  }

  test("no master is restarted while a firewall closes a standby's Mesos, and all are afterwards", async () => {
    const listProcesses = () =>
      Promise.all(
        ['m1', 'm2', 'm3'].map(
          async name => (await lab.node(name).exec('systemctl show -p MainPID dcos-mesos-master')).stdout,
        ),
      )
    const before = await listProcesses()
    await block(standby, 5050, 'REJECT --reject-with tcp-reset')
    const words = `can't connect to port 5050 (Mesos) of ${standby}: refused`

    await expectCheckToSay(words)
    const paused = await operator.dcosctl(['node', 'restart', standby, '--reason', 'a test', '--confirm', 'lab'])

    expect(paused.exit, paused.stderr).toBe(20)
    expect(JSON.stringify(await operator.journalOf())).toContain(words)
    expect(await listProcesses()).toEqual(before)

    await lab.node(standby).exec('iptables -D INPUT 1')
    await expectSuccess(operator, ['run', 'resume'])
  })

  test.each([
    [2181, 'REJECT', 'refused'],
    [3888, 'DROP', 'no answer'],
    [2888, 'REJECT --reject-with icmp-host-prohibited', 'no route to host'],
    [2888, 'REJECT', 'rejected by iptables'],
  ])("new connections to a follower's port %i meet %s", async (port, how, failure) => {
    await block(standby, port, how)

    await expectCheckToSay(`can't connect to port ${port} (ZooKeeper) of ${standby}: ${failure}`)
  })

  test('a new leader could not connect to an agent', async () => {
    await block('a1', 5051, 'REJECT')

    await expectCheckToSay("m1, m2, m3 can't connect to port 5051 (Mesos agent) of a1: refused")
  })

  test.each([
    [`chown -R root: ${snapshots}`, `chown -R dcos_exhibitor: ${snapshots}`, `can't write to ${snapshots} as dcos_`],
    [`chattr +i ${snapshots}/currentEpoch`, `chattr -i ${snapshots}/currentEpoch`, 'currentEpoch: it is immutable'],
    [`mount -o bind,ro ${replicatedLog} ${replicatedLog}`, `umount -l ${replicatedLog}`, 'it is mounted read-only'],
  ])('after %s', async (fault, cure, words) => {
    await plant(standby, fault, cure)

    await expectCheckToSay(words)
  })

  test('all these probes have left ZooKeeper able to elect', async () => {
    const leader = /^(m\d) +\S+ +\S+ +leader /m.exec((await operator.dcosctl(['status'])).stdout)?.[1] ?? ''

    await expectSuccess(operator, ['node', 'restart', leader, '--reason', 'a test', '--confirm', 'lab'])
    await untilWell(operator)
  })
})
