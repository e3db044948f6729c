// @module-tag extended
// @module-tag long
// The demo tells its whole story in the light lab. CI also runs `bin/demo` itself, in a container.
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { notInstalled, unless } from '../../utils/needs.ts'
import { withoutBeginningsAndWaits } from '../../utils/screen.ts'
import { command } from '../command.ts'
import { repository } from '../paths.ts'
import { down } from '../start-supervisor.ts'
import { lightLabUnavailable } from './requirements.ts'

test('the demo of ZooKeeper tells its story in the light lab', unless(lightLabUnavailable()), async () => {
  const dir = mkdtempSync(join(tmpdir(), 'dcosctl-demo-'))
  onTestFinished(() => down(dir).then(() => rmSync(dir, { recursive: true })))
  const demo = [process.execPath, join(repository, 'test/lab/demo.ts'), '--light', '--zookeeper', '--dir', dir] as const

  const { exit, stdout, stderr } = await command(demo, { seconds: 180 })

  expect(exit, stdout + stderr).toBe(0)
  expect(stdout).toMatch(/versions now: +3.10.0, 3.10.0, 3.10.0\n.*changes of the leader: +1\n/s)
  expect(stdout).toMatch(/Created \/load\/queue\/item-0*[1-9]/)
  expect((await command(['pgrep', '--full', dir], { seconds: 10 })).stdout).toBe('')
})

test('the demo on loopback tells its story', unless(notInstalled(['java'])), async () => {
  const { exit, stdout, stderr } = await command([join(repository, 'bin/demo'), '--loopback'], { seconds: 180 })

  expect(exit, stdout + stderr).toBe(0)
  expect(stdout).toMatch(/exact at 0x.*Created \/queue\/item-0*[1-9]/s)
})

test(
  'the demo tells its story in the light lab, has a shell, and leaves nothing running',
  unless(lightLabUnavailable()),
  async () => {
    const dir = mkdtempSync(join(tmpdir(), 'dcosctl-demo-'))
    const demo = [process.execPath, join(repository, 'test/lab/demo.ts'), '--light', '--keep', '--dir', dir] as const
    onTestFinished(() => down(dir))
    const { exit, stdout, stderr } = await command(demo, { seconds: 280 })

    expect({ exit, stderr: exit === 0 ? '' : stderr + stdout }).toEqual({ exit: 0, stderr: '' })
    const told = [...stdout.matchAll(/\$ dcosctl ([a-z]+)/g)].map(([, verb]) => verb)
    expect(told).toEqual(['init', 'check', 'backup', 'upgrade', 'upgrade', 'node', 'run', 'restore', 'status'])
    expect(withoutBeginningsAndWaits(stdout + stderr).split('\n').length, stdout + stderr).toBeLessThan(150)
    expect(stdout).not.toContain('export ')
    const input = 'set -e; dcosctl check; ssh -n m2 hostname; curl -fsS m1:8080/v2/apps; lab down'
    const shell = await command([process.execPath, join(repository, 'test/lab/cli.ts'), 'shell', '--dir', dir], {
      input,
      seconds: 90,
    })
    expect(shell).toMatchObject({ exit: 0, stdout: expect.stringMatching(/healthy.*\nm2\n.*\/shop\/queue/s) })
    expect((await command(['pgrep', '--full', dir], { seconds: 10 })).stdout).toBe('')
    rmSync(dir, { recursive: true, force: true })
  },
)
