// @module-tag extended
// Clusters that were hardened: sshd forwards nothing, and Exhibitor wants a certificate or a password. All works as without it.
import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { until } from '../../lab/deadline.ts'
import { type Lab, labUnavailable, labUp } from '../../lab/lab.ts'
import { snapCountFile } from '../../lab/services/zookeeper-server.ts'
import { unless } from '../../utils/needs.ts'
import { zookeeperData } from '../helpers/corrupt-zookeeper.ts'
import { agentsOf, mastersOf, onNode } from '../helpers/lab-cluster.ts'
import { type Operator, operatorOf, untilWell } from '../helpers/operator.ts'
import { all } from '../helpers/run-story.ts'

describe('on hardened nodes', unless(labUnavailable({ s3: false })), () => {
  let folder = ''
  let lab: Lab
  let operator: Operator

  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), 'dcosctl-hardened-'))
    lab = await labUp({ dir: join(folder, 'lab'), masters: 3, agents: 1, s3: false, system: 'rust-tools' })
    operator = operatorOf(lab)
    await untilWell(operator)
    await writeSnapshots()
  })

  /**
   * As on a cluster that has run for a while. The low snapCount must not stay: a snapshot that 3.4.14 begins during
   * a multi can lack it, and that member differs from the others after its next start (ZOOKEEPER-3127).
   */
  async function writeSnapshots(): Promise<void> {
    await restartEachAfter(`echo 20 >${snapCountFile}`)
    for (const master of mastersOf(lab))
      await until(`${master} has a snapshot`, 60, async () => {
        // Opening a session is a transaction.
        const client = `/opt/lab/bin/node /opt/lab/repo/test/e2e/programs/znode.ts ${lab.node(master).address}:2181`
        await onNode(lab, master, `${client} get /cluster-id`)
        return (await onNode(lab, master, `ls ${zookeeperData}/snapshot/version-2`)).includes('snapshot.')
      })
    await restartEachAfter(`rm ${snapCountFile}`)
  }

  async function restartEachAfter(command: string): Promise<void> {
    for (const master of mastersOf(lab)) {
      await onNode(lab, master, `${command}; systemctl restart dcos-exhibitor`)
      await untilWell(operator)
    }
  }

  afterAll(async () => {
    await operator?.close()
    await lab?.down()
    rmSync(folder, { recursive: true, force: true })
  })

  const onMasters = async (fault: string, on: boolean) => {
    for (const master of mastersOf(lab)) await (on ? lab.fault(fault, master) : lab.fault(fault, master, 'off'))
    await untilWell(operator)
  }
  const succeeds = async (...args: readonly string[]) => {
    const ended = await operator.dcosctl(args, { timeout: 280 })
    expect(ended.exit, `dcosctl ${args.join(' ')}\n${ended.stdout}${ended.stderr}`).toBe(0)
    return ended
  }
  const init = (file: string) => {
    const { ssh } = lab.description
    const login = ['--user', ssh.user, '--ssh-key', ssh.identityFile, '--known-hosts', ssh.knownHostsFile]
    return ['init', '--master', lab.node('m1').address, ...login, '--config', file]
  }
  const because = ['--reason', 'a test', '--confirm', 'lab']

  test('an agent that does not come back holds up its gate, whatever Mesos said of it before the restart', async () => {
    await lab.fault('agent-does-not-re-register', 'a1')
    const typed = operator.start(['node', 'restart', 'a1', ...because])
    const events = async () => (operator.runs().length > 0 ? operator.journalOf() : [])
    const isBack = 'agents/a1/agent-registered'
    await until('the gate to see that the agent is away', 60, async () =>
      all(await events(), 'gate-unwell').some(({ part }) => part === isBack),
    )

    expect(all(await events(), 'gate-passed').map(({ part }) => part)).not.toContain(isBack)
    await lab.fault('agent-does-not-re-register', 'a1', 'off')
    expect((await typed.ended).exit).toBe(0)
  })

  test('without SSH forwarding, and with one session for each connection, everything can still be asked', async () => {
    for (const node of [...mastersOf(lab), ...agentsOf(lab)]) await lab.fault('no-forwarding', node)

    await succeeds('check')
    expect((await succeeds('status')).stdout).toContain('ZooKeeper 3 of 3; Mesos 3 of 3')
    expect(await succeeds('backup')).toMatchObject({ stdout: '', stderr: '' })
    expect((await succeeds('backup', 'list')).stdout).toMatch(/ all +stored/)
    expect((await succeeds('backup', 'show', 'latest')).stdout).not.toMatch(/can't be restored|It lacks|it lacks/)
    await succeeds('backup', 'verify', '--drill-on', 'm1')
    await succeeds('restore', 'latest', '--only', 'path:/marathon/state', '--how', 'overwrite', '--confirm', 'lab')

    for (const node of mastersOf(lab))
      expect(await onNode(lab, node, 'ps -eo args | grep "[/]dev/tcp/" || true')).toBe('')
    for (const node of [...mastersOf(lab), ...agentsOf(lab)]) await lab.fault('no-forwarding', node, 'off')
  })

  test('an Exhibitor with mutual TLS is asked with the certificate that lies on its master', async () => {
    await onMasters('exhibitor-tls', true)

    const file = join(folder, 'found.yaml')
    await succeeds(...init(file))
    expect(readFileSync(file, 'utf8')).toContain('name: m3')
    await succeeds('backup', '--way', 'stopped')
    await succeeds('node', 'restart', 'm1', ...because)
    await succeeds('restore', 'latest', '--only', 'zookeeper', '--confirm', 'lab')
    expect((await operator.dcosctl(['check', '--all'])).stdout).not.toContain('exhibitor-tls-artifacts')
    await onMasters('exhibitor-tls', false)
  })

  test('behind a password, its status is enough; after a start it needs a minute, and no restart', async () => {
    await onMasters('exhibitor-password', true)
    await succeeds('node', 'restart', 'm2', ...because)

    await onNode(lab, 'm3', 'echo 15 >/var/lib/lab/settings/exhibitor-seconds; systemctl restart dcos-exhibitor')
    const advice = async () => (await operator.dcosctl(['check', 'all-serving'])).stderr
    await until('its server to follow before Exhibitor knows', 25, async () =>
      (await advice()).includes('wait a minute'),
    )

    expect(await advice()).not.toContain('systemctl restart')
  })

  test('in strict security mode, init and check say that it is not supported', async () => {
    for (const master of mastersOf(lab)) {
      await onNode(lab, master, `echo '{"security": "strict"}' >/opt/mesosphere/etc/bootstrap-config.json`)
      await lab.fault('unauthorized', master)
    }

    for (const args of [init(join(folder, 'strict.yaml')), ['check']]) {
      const { exit, stdout, stderr } = await operator.dcosctl(args)
      expect(exit).not.toBe(0)
      expect((stdout + stderr).replaceAll(/[\s›]+/g, ' ')).toContain('strict security mode of DC/OS Enterprise')
    }
  })
})
