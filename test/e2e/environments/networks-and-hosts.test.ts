// @module-tag extended
// What operators have reported in public: aliases, NAT and bastions, a wrong detect_ip, services that don't start.
import { once } from 'node:events'
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, inject, onTestFinished, test } from 'vitest'
import { parse } from 'yaml'
import { until } from '../../lab/deadline.ts'
import { type Lab, labUnavailable, labUp } from '../../lab/lab.ts'
import { notInstalled, unless } from '../../utils/needs.ts'
import { scratch } from '../../utils/scratch.ts'
import { mastersOf, onNode } from '../helpers/lab-cluster.ts'
import { type Operator, operatorOf, untilWell } from '../helpers/operator.ts'

describe('as people have it', unless(notInstalled(['script']) ?? labUnavailable({ s3: false })), () => {
  let folder = ''
  let lab: Lab
  let operator: Operator

  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), 'dcosctl-field-'))
    lab = await labUp({ dir: join(folder, 'lab'), masters: 3, agents: 1, s3: false })
    operator = operatorOf(lab)
    await untilWell(operator)
  })
  afterAll(async () => {
    await operator?.close()
    await lab?.down()
    rmSync(folder, { recursive: true, force: true })
  })

  async function output(...args: readonly string[]): Promise<string> {
    const { stdout, stderr } = await operator.dcosctl(args)
    return (stdout + stderr).replaceAll(/\s+/g, ' ')
  }

  /** `init`, then `check`, on the terminal of somebody who knows no host key. Answers `y`, then with fingerprints. */
  async function firstCommands(flags: string, sshConfig = '') {
    const home = scratch()
    mkdirSync(join(home, '.ssh'))
    writeFileSync(join(home, '.ssh/config'), sshConfig)
    writeFileSync(join(home, 'core.key'), readFileSync(lab.description.ssh.identityFile))
    const line = `${inject('dcosctl')} init ${flags} && ${inject('dcosctl')} check`
    const child = lab.spawn(['script', '-qec', line, '/dev/null'], {
      cwd: home,
      env: { HOME: home, PATH: process.env.PATH },
    })
    let [screen, questions, confirmed] = ['', 0, 0]
    child.stdout?.on('data', chunk => {
      screen += chunk
      const fingerprints = [...screen.matchAll(/ {2}(SHA256:\S+)/g)].map(([, fingerprint]) => fingerprint)
      for (const question of (screen.match(/Do you trust|Please type/g) ?? []).slice(questions)) {
        questions++
        child.stdin?.write(question === 'Do you trust' ? 'y\n' : `${fingerprints[confirmed++]}\n`)
      }
    })
    const [exit] = await once(child, 'close')
    return { exit, screen, confirmed, file: () => parse(readFileSync(join(home, 'dcosctl.yaml'), 'utf8')) }
  }

  const publicAddress = '10.77.0.250'

  /** The workstation reaches only this node, at an address that the node does not have. */
  async function behindNat(node: string): Promise<void> {
    const input = `table ip cloud {
      chain private { type filter hook output priority -150; ip daddr 10.77.0.11-10.77.0.21 tcp dport 22 reject with tcp reset; }
      chain public { type nat hook output priority -100; ip daddr ${publicAddress} dnat to ${lab.node(node).address}; }
    }`
    expect(await lab.exec(['nft', '-f', '-'], { input })).toMatchObject({ exit: 0, stderr: '' })
    onTestFinished(async () => void (await lab.exec(['nft', 'delete table ip cloud'])))
  }

  const alias = (name: string, address: string) =>
    `Host ${name}\n  HostName ${address}\n  User core\n  IdentityFile %d/%r.key\n`

  test('init through an alias uses its user and key for all nodes, and takes no `y` for a yes', async () => {
    const { exit, screen, confirmed, file } = await firstCommands('--master dcos-m1', alias('dcos-m1', '10.77.0.11'))

    expect(exit, screen).toBe(0)
    expect(confirmed).toBe(4)
    expect(file().masters[0]).toEqual({ name: 'm1', address: '10.77.0.11', host: 'dcos-m1' })
  })

  test('init through a public address reaches the other nodes through that master', async () => {
    await behindNat('m1')

    const { exit, screen, file } = await firstCommands(`--master core@${publicAddress} --ssh-key core.key`)

    expect(exit, screen).toBe(0)
    expect(file().masters[0]).toMatchObject({ host: publicAddress, jump: 'none' })
    expect(file().ssh.jump).toBe(`core@${publicAddress}`)
  })

  test.each(['--master dcos-m1', '--master core@10.77.0.12 --ssh-key core.key --jump bastion'])(
    'init %s works through a bastion',
    async flags => {
      await behindNat('a1')
      const config = `${alias('bastion', publicAddress)}${alias('dcos-m1', '10.77.0.11')}  ProxyJump bastion\n`

      const { exit, screen, file } = await firstCommands(flags, config)

      expect(exit, screen).toBe(0)
      expect(file()).toMatchObject({ ssh: { jump: 'bastion' }, nodes: { '10.77.0.21': { name: 'a1' } } })
    },
  )

  test('init needs no sudo password, and a wrong one is named whatever sudo calls it', async () => {
    const { screen, file } = await firstCommands('--master asks@10.77.0.11 --ssh-key core.key')
    expect(screen).toContain('Note: sudo on 10.77.0.11 requires a password')
    await onNode(lab, 'm1', `echo 'Defaults badpass_message="No.", authfail_message="No!"' >/etc/sudoers.d/words`)
    operator.writeFile({ ssh: { ...file().ssh, sudoPassword: { command: 'echo wrong' } } })
    onTestFinished(() => operator.writeFile({}))

    expect(await output('node', 'exec', 'm1', '--sudo', '--', 'true')).toContain('does not take the password')
  })

  test.each(['10.77.0.12', '10.77.0.11'])('a detect_ip that prints the uid is named by init on %s', async master => {
    const script = '/opt/mesosphere/bin/detect_ip'
    const input = `#!/bin/sh\nip route get 10.77.0.1 | awk '{print $NF; exit}'\n`
    await lab.node('m2').exec(`cp ${script} /root/detect_ip; cat >${script}`, { input })
    onTestFinished(async () => void (await onNode(lab, 'm2', `cat /root/detect_ip >${script}`)))

    const { exit, screen } = await firstCommands(`--master core@${master} --ssh-key core.key`)

    expect(exit, screen).toBe(10)
    expect(screen).toContain('detect_ip on 10.77.0.12 prints "0", not an IPv4 address')
    expect(screen).toContain(`correct ${script}`)
  })

  test('a large znode that is in no snapshot yet is found', async () => {
    // An election writes snapshots; without one, all znodes would come from the logs anyway.
    await Promise.all(mastersOf(lab).map(node => onNode(lab, node, 'systemctl restart dcos-exhibitor')))
    await untilWell(operator, 150)
    const input = `const client = require('/opt/lab/repo/node_modules/node-zookeeper-client').createClient('10.77.0.11:2181')
      client.once('connected', () => client.create('/marathon/state/large', Buffer.alloc(700 * 1024), () => process.exit()))
      client.connect()`
    await lab.node('m1').exec('/opt/lab/bin/node', { input })
    await output('backup')

    expect(await output('check', 'znode-size')).toMatch(/warning .*700 KB in \/marathon\/state\/large/i)
  })

  test('a backup without credentials for S3 fails at once, and says where they go', async () => {
    operator.writeFile({ store: { s3: { bucket: 'backups', endpoint: 'http://127.0.0.1:1', pathStyle: true } } })
    onTestFinished(() => operator.writeFile({}))
    const runs = operator.runs()

    const result = await operator.dcosctl(['backup'], { env: { AWS_EC2_METADATA_DISABLED: 'true' } })

    expect(result).toMatchObject({ exit: 4, stderr: expect.stringContaining('in a profile in ~/.aws') })
    expect(operator.runs()).toEqual(runs)
  })

  async function failAtStart(nodes: readonly string[], unit: string, message: string): Promise<void> {
    const dropIn = `/etc/systemd/system/${unit}.service.d`
    const restart = `systemctl daemon-reload; systemctl restart ${unit} || true`
    const input = `[Service]\nExecStartPre=/bin/sh -c "echo ${message}; sleep 0.2; exit 1"\n`
    for (const node of nodes)
      await lab.node(node).exec(`mkdir -p ${dropIn}; cat >${dropIn}/f.conf; ${restart}`, { input })
    onTestFinished(async () => {
      for (const node of nodes) await onNode(lab, node, `rm ${dropIn}/f.conf; ${restart}`)
      await untilWell(operator, 150)
    })
  }

  test('if Marathon starts nowhere, check and status lead to its log', async () => {
    await failAtStart(mastersOf(lab), 'dcos-marathon', 'Migration Failed: Migration is already in progress')

    for (const command of ['check', 'status'])
      expect(await output(command)).toMatch(
        /Migration is already in progress.*dcosctl node logs m1 m2 m3 --unit dcos-marathon/,
      )
  })

  test('a ZooKeeper that waits for the clock is neither restarted nor rebuilt', async () => {
    await failAtStart(['m1'], 'dcos-exhibitor', 'Time is not synchronized / marked as bad by the kernel.')

    const answer = await output('check', 'zookeeper-quorum')

    expect(answer).toContain('synchronize the clock of m1')
    expect(answer).not.toMatch(/restart|rebuild/)
  })

  test('an agent whose attributes were changed is not to be restarted', async () => {
    const settings = '/var/lib/dcos/mesos-slave-common'
    await onNode(
      lab,
      'a1',
      `echo 'MESOS_ATTRIBUTES=rack:r1;zone:z1' >>${settings}; systemctl restart dcos-mesos-slave || true`,
    )

    await until('check names the file', 90, async () => (await output('check')).includes(settings), 2000)
    expect(await output('node', 'restart', 'a1', '--plan', '--reason', 'down')).toMatch(
      /Couldn't find attribute os=linux.*mesos-slave-common/,
    )
  })
})
