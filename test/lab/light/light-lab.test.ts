// @module-tag extended
// The light lab: its simulated systemd really runs units, and nothing of it is left running.
import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { unless } from '../../utils/needs.ts'
import { command } from '../command.ts'
import { until } from '../deadline.ts'
import { startEnsemble } from '../ensemble/ensemble.ts'
import { type Lab, labUp } from '../lab.ts'
import { familyOf } from './processes.ts'
import { lightLabUnavailable } from './requirements.ts'

describe('the light lab', unless(lightLabUnavailable()), () => {
  const dir = mkdtempSync(join(tmpdir(), 'dcosctl-light-'))
  let lab: Lab
  beforeAll(async () => {
    lab = await labUp({ dir, light: true, masters: 1, agents: 0, hosts: 1, log: () => undefined })
  })
  afterAll(async () => {
    await lab.down()
    expect((await command(['pgrep', '--full', dir], { seconds: 10 })).stdout).toBe('')
    rmSync(dir, { recursive: true, force: true })
  })

  /** As root on the node, in an ssh session of its own. */
  const ssh = (script: string) => lab.exec([...lab.sshArgv('m1'), `sudo sh -c '${script}'`])
  const isActive = async (unit: string) => (await ssh(`systemctl is-active ${unit}`)).stdout.trim()
  const writeUnit = (name: string, service: string) =>
    writeFileSync(join(lab.node('m1').disk, 'etc/systemd/system', name), `[Service]\n${service}\n`)

  test('a unit is started, stopped with all its processes, and started again when it dies', async () => {
    writeUnit('two.service', 'Restart=always\nRestartSec=0\nExecStart=/bin/sh -c "echo $$ >/run/two; sleep 60 & wait"')
    const pid = async () => Number((await ssh('cat /run/two')).stdout) || undefined
    await ssh('systemctl start two')
    const first = await until('it has written its number', 20, pid)
    process.kill(first, 'SIGKILL')
    const second = await until('it runs again', 20, async () => {
      const now = await pid()
      return now !== first && now
    })

    expect(await isActive('two')).toBe('active')
    await ssh('systemctl stop two')
    expect(await isActive('two')).toBe('inactive')
    expect(familyOf(second)).toEqual([])
  })

  test('a unit runs as its user, and only after the units that it requires', async () => {
    writeUnit('first.service', 'Type=oneshot\nExecStart=/bin/touch /run/first')
    writeUnit('as-core.service', 'User=core\nType=oneshot\nExecStart=/bin/sh -c "id -un; ls /run/first"')
    await ssh('mkdir -p /etc/systemd/system/as-core.service.d')
    writeUnit('as-core.service.d/needs.conf', '[Unit]\nRequires=first.service')

    expect(await ssh('systemctl start as-core')).toMatchObject({ exit: 0 })
    expect((await ssh('journalctl -u as-core')).stdout).toBe('core\n/run/first\n')
  })

  test('a unit that fails says so until it is reset, and keeps back what requires it', async () => {
    writeUnit('fails.service', 'Type=oneshot\nExecStart=/bin/false')
    writeUnit('waits.service', 'ExecStart=/bin/sleep 60\n[Unit]\nRequires=fails.service')

    expect(await ssh('systemctl start waits')).toMatchObject({ exit: 1, stderr: expect.stringContaining('fails') })
    expect(await isActive('waits')).toBe('inactive')
    expect(await isActive('fails')).toBe('failed')
    await ssh('systemctl reset-failed fails')
    expect(await isActive('fails')).toBe('inactive')
  })

  test('a transient unit outlives the ssh session that started it', async () => {
    await ssh('systemd-run --unit=lives sh -c "sleep 1; echo late >/run/lives"')

    await until('it has written its file', 20, () => existsSync(join(lab.node('m1').disk, 'run/lives')))
    expect((await ssh('systemctl show -p LoadState lives')).stdout).toBe('LoadState=not-found\n')
  })

  test('a ZooKeeper server is in /proc of its own node while it runs', async () => {
    const ensemble = await startEnsemble(lab, ['zk1'], { version: 'debian', start: 'unit' })
    const script = `for file in $(grep -ls QuorumPeerMain /proc/[0-9]*/cmdline); do
      cd "$(dirname "$file")" && test root -ef / && test exe -ef /usr/bin/java && cat cgroup && stat -c %U . && readlink cwd
    done`
    const found = async (node: string) => (await lab.node(node).exec(script)).stdout || undefined

    expect(await until('it is there', 10, () => found('zk1'))).toBe(
      '0::/system.slice/zookeeper.service\nzookeeper\n/\n',
    )
    expect(await found('m1')).toBeUndefined()
    await ensemble.stop()
    expect(await found('zk1')).toBeUndefined()
  })

  test('a timer starts its command, unless it is stopped before', async () => {
    await ssh('systemd-run --on-active=2 --unit=stopped touch /run/stopped; systemctl stop stopped.timer')
    await ssh('systemd-run --on-active=1 --unit=fires touch /run/fires')
    expect(await isActive('fires.timer')).toBe('active')

    await until('the timer has fired', 20, () => existsSync(join(lab.node('m1').disk, 'run/fires')))
    expect(await isActive('stopped.timer')).toBe('inactive')
  })
})
