// @module-tag extended
// Nodes with wiped disks and broken packages come back with `node reinstall`. Told in order.
import { existsSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { showHostKeysCommand } from '../../../src/clients/ssh/errors.ts'
import { agentIdScript } from '../../../src/cluster/dcos/agent-id.ts'
import { exhibitorTlsFolder } from '../../../src/cluster/dcos/exhibitor.ts'
import { buildInstallScript } from '../../../src/operations/nodes/reinstall/install-node.ts'
import { until } from '../../lab/deadline.ts'
import { type Lab, labUnavailable, labUp } from '../../lab/lab.ts'
import { bestMesos } from '../../lab/real-mesos/install.ts'
import { buildLabPackages, buildPackageList } from '../../lab/services/genconf.ts'
import { installScript as labInstallScript } from '../../lab/services/install-script.ts'
import { upgradeScriptPath } from '../../lab/services/upgrade-script-path.ts'
import { unless } from '../../utils/needs.ts'
import { genconf } from '../helpers/bootstrap-host.ts'
import { leadersOf, mastersOf, onNode } from '../helpers/lab-cluster.ts'
import { clusterFileOf, type Operator, operatorOf, untilWell } from '../helpers/operator.ts'
import { all, drive } from '../helpers/run-story.ts'

const empty = '--accept empty-machine --reason disk'

describe(`with ${bestMesos()} Mesos, reinstalling`, unless(labUnavailable({ s3: false })), () => {
  let folder = ''
  let lab: Lab
  let operator: Operator
  let tlsBefore = ''

  /** Its output, without line breaks. */
  async function type(command: string, wanted = 0): Promise<string> {
    const { exit, stdout, stderr } = await operator.dcosctl(command.split(' '), { timeout: 240 })
    expect(exit, `${command}\n${stderr}${stdout}`).toBe(wanted)
    return `${stderr}${stdout}`.replaceAll(/\s+/g, ' ')
  }
  const on = async (node: string, script: string) => (await onNode(lab, node, script, 90)).trim()
  const trust = async (node: string) =>
    type(`node trust ${node} --fingerprint ${(await on(node, String(showHostKeysCommand))).split(' ')[1]}`)
  const installations = async (node: string) => Number(await on(node, 'cat /var/lib/lab/install-executions | wc -l'))
  const untilLost = (agent: string) => {
    const list = async () => (await operator.dcosctl(['node', 'list'])).stdout
    return until(
      `Mesos gives up on ${agent}`,
      120,
      async () => new RegExp(`^${agent} .*(unreachable|not registered)`, 'm').test(await list()),
      3000,
    )
  }
  const tlsFiles = () => on('m2', `cd ${exhibitorTlsFolder} && sha256sum * && stat -c '%n %a %U %G' . *`)

  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), 'dcosctl-reinstall-'))
    lab = await labUp({ dir: join(folder, 'lab'), masters: 3, agents: 2, s3: false, mesos: bestMesos() })
    operator = operatorOf(lab)
    await untilWell(operator, 180)
    // A replica of Mesos' log may miss the first election. With a wiped one, it can later elect a leader whose proposal
    // number the third refuses, and that leader aborts with "version mismatch". So all three take part in a second.
    await on((await leadersOf(lab)).mesos ?? '', 'systemctl restart dcos-mesos-master')
    await untilWell(operator, 180)
    for (const master of mastersOf(lab)) await lab.fault('exhibitor-tls', master)
    await untilWell(operator, 180)
    await type('backup')
    tlsBefore = await tlsFiles()
  })

  afterAll(async () => {
    await operator?.close()
    await lab?.down()
    rmSync(folder, { recursive: true, force: true })
  })

  test('a wiped master is refused until its key is compared and its emptiness accepted', async () => {
    await lab.fault('wipe', 'm2')
    const refusal = async () => (await operator.dcosctl(`node reinstall m2 ${empty} --plan`.split(' '))).stderr
    await until('its new key is refused', 90, async () => (await refusal()).includes('dcosctl node trust m2'))

    await trust('m2')
    await until('the others have elected leaders', 90, async () => !(await refusal()).includes('masters are healthy'))

    expect(await type('node reinstall m2 --confirm lab', 10)).toContain('--accept empty-machine')
    expect(await type('status')).toContain('dcosctl node reinstall m2')
  })

  test('meanwhile, backups are taken from the other masters', async () => {
    expect(await type('backup', 3)).toContain('lacks files of m2: The machine that answers as m2 is empty')
    await type('backup verify')

    expect(await on('m2', 'ls /var/lib /opt /etc')).not.toMatch(/dcos|mesosphere/)
  })

  test("it is refused with another cluster's id, another script, and beside an unhealthy master", async () => {
    const command = `node reinstall m2 ${empty} --confirm lab`
    await on('m2', 'mkdir /var/lib/dcos && echo other >/var/lib/dcos/cluster-id')
    expect(await type(command, 10)).toContain('its cluster id is other')
    await on('m2', 'rm -r /var/lib/dcos')

    const url = `${lab.description.bootstrapUrl}${upgradeScriptPath('2.1.1', '2.1.1')}`
    expect(await type(`${command} --script-url ${url}`, 10)).toContain('is not a dcos_install.sh')

    await lab.fault('refuse-ssh', 'm3')
    expect(await type(command, 10)).toContain('only while all other masters are healthy')
    await lab.fault('refuse-ssh', 'm3', 'off')

    expect(await type(`node reinstall m2 ${empty} --plan`)).toContain('What m2 does not get back')
    expect(await on('m2', 'ls /var/lib /opt /etc')).not.toMatch(/dcos|mesosphere/)
  })

  test("it is refused with the script of another cluster's configuration", async () => {
    const { version, bootstrapUrl } = lab.description
    const packages = await buildLabPackages({ version, bootstrapUrl, masters: [{ address: '10.77.0.99' }] })
    const list = buildPackageList(packages)
    const serve = (path: string, input: string) =>
      lab.node('m1').exec(`mkdir -p ${genconf}/serve${dirname(path)} && cat >${genconf}/serve${path}`, { input })
    await serve('/other/dcos_install.sh', await labInstallScript({ version, bootstrapUrl, packages }))
    await serve(list.path, list.content)

    const said = await type(
      `node reinstall m2 ${empty} --script-url ${bootstrapUrl}/other/dcos_install.sh --confirm lab`,
      10,
    )

    expect(said).toContain('installs other packages than those on m1 and m3')
  })

  test('it gets the sudo password only after it was accepted', async () => {
    const asked = join(folder, 'password-was-read')
    const sudoPassword = { command: `touch ${asked}; echo sesame` }
    const { ssh } = clusterFileOf(lab, '')
    operator.writeFile({ ssh: { ...ssh, user: 'asks', sudoPassword } })
    await type('node exec m2 --sudo -- true', 201)
    expect(existsSync(asked)).toBe(false)

    await type(`node reinstall m2 ${empty} --plan`)
    operator.writeFile({})
  })

  test('it comes back with its TLS files, once, after a failed preflight and although dcosctl is killed', async () => {
    await on('m2', 'mv /usr/bin/xz /root')
    expect(await type(`node reinstall m2 ${empty} --confirm lab`, 21)).toMatch(/Its last output:.* xz .*FAIL/)
    await on('m2', 'mv /root/xz /usr/bin')

    const typed = drive(operator, ['run', 'resume'])
    await until('the node is at work', 90, () => typed.output.includes('the script is running'), 20)
    typed.kill('SIGKILL')
    await typed.ended
    await type('run resume')

    expect(await installations('m2')).toBe(1)
    expect(await tlsFiles()).toBe(tlsBefore)
    await untilWell(operator)
  })

  test('a master with broken packages keeps its data, its settings and what was broken', async () => {
    const data = () =>
      on('m3', 'cd /var/lib/dcos && stat -c %i exhibitor/zookeeper/*/version-2 mesos/master/replicated_log')
    const before = await data()
    await on(
      'm3',
      `rm -r /opt/mesosphere/bin /opt/mesosphere/packages/mesos--*; echo mine >/opt/mesosphere/etc/note
      touch /etc/mesosphere/docker_credentials /etc/systemd/system/dcos-volume0.mount`,
    )

    await type('node reinstall m3 --confirm lab')

    expect(await data()).toBe(before)
    expect(await on('m3', 'cat /opt/mesosphere.old/*/opt/mesosphere/etc/note')).toBe('mine')
    await on('m3', 'ls /etc/mesosphere/docker_credentials /etc/systemd/system/dcos-volume0.mount')
    await untilWell(operator)
  })

  test('a master that loses its power halfway is installed again', async () => {
    const typed = drive(operator, 'node reinstall m3 --confirm lab'.split(' '))
    await until('the installer is at work', 90, () => typed.output.includes('starting the setup unit'), 20)
    await lab.node('m3').powerCut()
    await lab.node('m3').boot()
    // 24: its ZooKeeper had the lock's session. Then the first resume finds the failed try.
    const { exit } = await typed.ended
    if (exit === 24) await type('run resume', 21)
    else expect(exit, typed.output).toBe(21)

    await type('run resume')

    await untilWell(operator)
  })

  test('a script that was changed after the plan stops nothing', async () => {
    const url = `${lab.description.bootstrapUrl}/dcos_install.sh`
    const pinned = { url, sha256: 'ab'.repeat(32), version: '2.1.1', resolvers: [] }
    const script = buildInstallScript(
      { type: 'install-node', node: 'm3', address: '', role: 'master', ...pinned },
      '/opt/kept',
    )

    await expect(on('m3', script)).rejects.toThrow(/the plan pinned\n$/)
    expect(await on('m3', 'systemctl is-active dcos-exhibitor')).toBe('active')
  })

  test('a running agent is drained, and keeps its id although the first try fails and Mesos gives up on it', async () => {
    const id = await on('a1', agentIdScript)
    for (const master of mastersOf(lab))
      await on(master, 'echo RESOLVERS=10.77.0.2:53,10.77.0.3:54 >/opt/mesosphere/etc/dns_config')
    await on(
      'a1',
      "printf 'search lab\\nnameserver 198.51.100.1\\n' >/etc/resolv.conf; echo fetched >/var/lib/lab/settings/pkgpanda-dies",
    )

    // As on a disk of its own.
    await on('a1', 'mount --bind /opt/mesosphere /opt/mesosphere')
    for (const verb of ['drain', 'activate']) await type(`node ${verb} a2 --confirm lab`)

    expect(await type('node reinstall a1 --plan')).toMatch(/move first.*\/shop\/web \(3 of 3\)/)
    await type('node reinstall a1 --confirm lab', 21)
    expect(await on('a1', 'cat /etc/resolv.conf')).toBe('search lab\nnameserver 10.77.0.2')
    await untilLost('a1')
    await type('run resume')

    const steps = all(await operator.journalOf(), 'step-finished').map(({ part }) => part)
    expect(steps).toEqual([
      'drain/move',
      'drain/drain',
      'drain/reopen',
      'install/deactivate',
      'install/node',
      'after/activate',
    ])
    expect(await on('a1', agentIdScript)).toBe(id)
    expect(await on('a1', 'ls /opt/mesosphere.old | wc -l')).toBe('2')
    await untilWell(operator)
  })

  test.each([
    ['a1', 'at once'],
    ['a2', 'after Mesos has given up on it'],
  ])('wiped agent %s comes back %s, and its old id is forgotten', async (agent, when) => {
    const id = await on(agent, agentIdScript)
    await lab.fault('wipe', agent)
    await trust(agent)
    if (when !== 'at once') await untilLost(agent)

    expect(await type(`node reinstall ${agent} ${empty} --plan`, 2)).toContain('--agent private')
    expect(await type(`node reinstall ${agent} ${empty} --agent private --plan`)).toContain(`Forget its old id ${id}`)
    await type(`node reinstall ${agent} ${empty} --agent private --confirm lab`)

    expect(await on(agent, agentIdScript)).not.toBe(id)
    await untilWell(operator)
  })
})
