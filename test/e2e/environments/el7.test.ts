// @module-tag extended
// From the first command to the end of an upgrade, on hosts that all are like CentOS 7.
import { appendFileSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { stringify } from 'yaml'
import { type Lab, labUnavailable, labUp } from '../../lab/lab.ts'
import { bestMesos } from '../../lab/real-mesos/install.ts'
import { untilComplete } from '../../lab/workstation.ts'
import { unless } from '../../utils/needs.ts'
import { installerPath, setUpBootstrapHost } from '../helpers/bootstrap-host.ts'
import { agentsOf, mastersOf, onNode, swapTakes, versionOn } from '../helpers/lab-cluster.ts'
import { clusterFileOf, expectSuccess, type Operator, operatorOf, untilWell } from '../helpers/operator.ts'

describe(`on el7 with ${bestMesos()} Mesos`, unless(labUnavailable({ s3: false })), () => {
  const folder = mkdtempSync(join(tmpdir(), 'dcosctl-el7-'))
  const ageKey = join(folder, 'age.key')
  let lab: Lab
  let operator: Operator
  let scriptUrl = ''
  const nodes = () => [...mastersOf(lab), ...agentsOf(lab)]

  beforeAll(async () => {
    const profiles = { all: ['el7', 'noexec-tmp'] } as const
    lab = await labUp({ dir: join(folder, 'lab'), masters: 3, agents: 2, s3: false, mesos: bestMesos(), profiles })
    operator = operatorOf(lab)
    swapTakes(lab, 1, nodes())
    await untilComplete(lab)
    await untilWell(operator)
  })
  afterAll(async () => {
    await operator?.close()
    await lab?.down()
    rmSync(folder, { recursive: true, force: true })
  })

  const dcosctl = (...args: readonly string[]) => expectSuccess(operator, args, { timeout: 280 })

  test('init writes a cluster file with which a backup is taken and verified', async () => {
    const { ssh } = lab.description
    const login = ['--user', ssh.user, '--ssh-key', ssh.identityFile, '--known-hosts', ssh.knownHostsFile]
    rmSync(operator.configPath)

    await dcosctl(
      'init',
      '--master',
      lab.node('m1').address,
      ...login,
      '--store',
      join(folder, 'backups'),
      '--new-age-key',
      ageKey,
    )
    await dcosctl('backup')

    expect(await dcosctl('backup', 'verify', '--drill', '--age-identity', ageKey)).toContain('no difference')
  })

  test('the bundle is prepared', async () => {
    const { checks, patience, upgrade } = clusterFileOf(lab, folder)
    const bootstrap = await setUpBootstrapHost(lab)
    appendFileSync(
      operator.configPath,
      stringify({ checks, patience, bootstrap, upgrade: { agents: upgrade?.agents } }),
    )

    const prepare = ['upgrade', 'prepare', '--to', '2.2.1', '--installer', installerPath('2.2.1')]
    scriptUrl = JSON.parse(await dcosctl(...prepare, '--confirm', 'lab', '--json')).scriptUrl

    expect(scriptUrl).toContain('dcos_node_upgrade.sh')
  })

  test('a systemctl that fails without a word is found before the upgrade', async () => {
    const shim = '/usr/local/sbin/systemctl'
    const failing = `#!/bin/sh\n/usr/local/bin/systemctl "$@" || exit\ncase $* in *dcosctl-*) exit 1 ;; esac\n`
    await lab.node('a2').exec(`cat >${shim} && chmod +x ${shim}`, { input: failing })
    const says = /a2.* systemctl show ended with exit 1 and printed: LoadState=not-found/

    for (const command of [
      ['check', '--before', 'upgrade'],
      ['upgrade', '--plan'],
      ['upgrade', '--rehearse'],
    ]) {
      const { exit, stdout } = await operator.dcosctl([...command, '--script-url', scriptUrl])
      expect(stdout.replaceAll(/\s+/g, ' '), command.join(' ')).toMatch(says)
      expect(exit, command.join(' ')).toBe(command.includes('--plan') ? 0 : 3)
    }
    expect((await operator.dcosctl(['check', '--all'])).stdout.replaceAll(/\s+/g, ' ')).toMatch(says)

    await onNode(lab, 'a2', `rm ${shim}`)
  })

  test('the upgrade is rehearsed, and runs to its end', async () => {
    expect(await dcosctl('upgrade', '--rehearse', '--script-url', scriptUrl)).toContain('no problem on 5 nodes')

    await dcosctl('upgrade', '--script-url', scriptUrl, '--confirm', 'lab')

    expect(await Promise.all(nodes().map(node => versionOn(lab, node)))).toEqual(nodes().map(() => '2.2.1'))
    await dcosctl('check')
  })

  test('node logs shows the entries of a unit, oldest first', async () => {
    const times = (await dcosctl('node', 'logs', 'm1', '--unit', 'mesos-master'))
      .trimEnd()
      .split('\n')
      .map(line => line.slice(0, 24))

    expect(times.length).toBeGreaterThan(3)
    expect(times).toEqual(times.toSorted())
  })
})
