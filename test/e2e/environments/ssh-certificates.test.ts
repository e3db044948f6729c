// @module-tag extended
// Nodes that accept nothing but certificates: cron takes backups, and an upgrade outlives its certificate.
import { execFileSync } from 'node:child_process'
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import { stringify } from 'yaml'
import { until } from '../../lab/deadline.ts'
import { type Lab, labUnavailable, labUp } from '../../lab/lab.ts'
import { type KeyPair, makeKey } from '../../unit/clients/ssh/keys.ts'
import { unless } from '../../utils/needs.ts'
import { cronHost, cronUnavailable } from '../helpers/cron-host.ts'
import { agentsOf, executionsOfAll, mastersOf, onNode, swapTakes, versionOn } from '../helpers/lab-cluster.ts'
import { clusterFileOf, type Operator, operatorOf, untilWell } from '../helpers/operator.ts'

describe('nodes that accept only SSH certificates', unless(labUnavailable({ s3: false }) ?? cronUnavailable()), () => {
  let folder = ''
  let lab: Lab
  let operator: Operator
  let authority: KeyPair
  let key: KeyPair
  const nodes = () => [...mastersOf(lab), ...agentsOf(lab)]
  const ssh = () => ({ ...clusterFileOf(lab, '').ssh, identities: [key.file] })
  const certify = (validity: string) =>
    execFileSync('ssh-keygen', [
      '-q',
      '-s',
      authority.file,
      '-I',
      'ops',
      '-n',
      'core',
      '-V',
      validity,
      `${key.file}.pub`,
    ])

  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), 'dcosctl-certificates-'))
    lab = await labUp({ dir: join(folder, 'lab'), masters: 3, agents: 2, s3: false })
    authority = await makeKey(folder, 'authority')
    key = await makeKey(folder, 'key')
    const script = `echo '${authority.public}' >/etc/ssh/authority.pub
      printf '%s\\n' 'TrustedUserCAKeys /etc/ssh/authority.pub' 'AuthorizedKeysFile none' >/etc/ssh/sshd_config.d/00-ca.conf
      systemctl reload ssh`
    await Promise.all(nodes().map(node => onNode(lab, node, script)))
    certify('-5m:+1h')
    operator = operatorOf(lab, { file: { ssh: ssh() } })
    await untilWell(operator)
    swapTakes(lab, 1, nodes())
  })
  afterAll(async () => {
    await operator?.close()
    await lab?.down()
    rmSync(folder, { recursive: true, force: true })
  })

  test('a schedule warns only if the certificate ends before its next backup, and cron takes that', async () => {
    const host = await cronHost(lab, 6)
    onTestFinished(() => host.end())
    const [config, backups] = [join(host.folder, 'lab.yaml'), join(host.folder, 'backups')]
    mkdirSync(backups)
    writeFileSync(config, stringify({ ...clusterFileOf(lab, backups), ssh: ssh() }))
    const dcosctl = (...args: string[]) => host.dcosctl([...args, '--config', config])
    const install = (cron: string) => dcosctl('backup', 'schedule', '--cron', cron, '--confirm', 'lab')

    const late = await install(`0 ${(new Date().getHours() + 12) % 24} * * *`)
    const soon = await install('* * * * *')

    expect(late.exit, late.stderr).toBe(0)
    expect(late.stderr.replaceAll(/\s+/g, ' ')).toMatch(/key-cert.pub expires at .* UTC, before the next backup/)
    expect(soon.exit, soon.stderr).toBe(0)
    expect(soon.stderr).not.toContain('key-cert.pub')
    await until(
      'cron has taken a backup',
      120,
      async () => (await dcosctl('backup', 'verify', 'latest')).exit === 0,
      3000,
    )
    expect(host.mails()).toEqual([])
    await dcosctl('backup', 'schedule', 'remove', '--confirm', 'lab')
    await until('the last backup has ended', 60, () => !host.isAtWork())
  })

  test('an upgrade warns, pauses when the certificate has expired, and goes on after its renewal', async () => {
    certify('-5m:+30d')
    expect((await operator.dcosctl(['upgrade', '--plan'])).stdout).not.toContain('certificate')
    certify('-5m:+80s')
    expect((await operator.dcosctl(['upgrade', '--plan'])).stdout).toMatch(/Warning: The SSH certificate in/)

    const upgrade = operator.start(['upgrade', '--confirm', 'lab'])
    const versions = () => Promise.all(nodes().map(node => versionOn(lab, node).catch(() => '')))
    await until('a master is upgraded', 110, async () => (await versions()).includes('2.2.1'), 500)
    // The next node's step is held, so that the run can't end first. Connections outlive a certificate, until they are idle.
    swapTakes(lab, 120, nodes())
    await until(
      'the certificate has expired',
      150,
      async () => (await operator.dcosctl(['node', 'exec', 'm1', '--', 'true'])).stderr.includes('expired'),
      3000,
    )
    swapTakes(lab, 1, nodes())
    const paused = await upgrade.ended

    expect(paused.exit, paused.stderr).toBe(20)
    expect(paused.stderr.replaceAll(/\s+/g, ' ')).toMatch(
      /this run may last longer.*Stopped: The SSH certificate in \S+ expired at.*renew your SSH certificate \* then continue: dcosctl run resume/,
    )
    const early = await operator.dcosctl(['run', 'resume'])
    expect(early.stderr).toContain('renew your SSH certificate')
    certify('-5m:+1h')
    const finished = await operator.dcosctl(['run', 'resume'], { timeout: 300 })

    expect(finished.exit, finished.stderr).toBe(0)
    expect(await versions()).toEqual(nodes().map(() => '2.2.1'))
    expect(await executionsOfAll(lab, nodes())).toEqual(Object.fromEntries(nodes().map(node => [node, 1])))
  }, 900_000)
})
