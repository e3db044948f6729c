// @module-tag extended
// Restarts on real hosts: while dcosctl is killed, that Mesos would not accept, and that lose an agent.
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { until } from '../../lab/deadline.ts'
import { type Lab, labUnavailable, labUp } from '../../lab/lab.ts'
import { bestMesos } from '../../lab/real-mesos/install.ts'
import { unless } from '../../utils/needs.ts'
import { type Operator, operatorOf, untilWell } from '../helpers/operator.ts'
import { all, drive, untilTold } from '../helpers/run-story.ts'

describe(`with ${bestMesos()} Mesos, a restart`, unless(labUnavailable({ s3: false })), () => {
  let folder = ''
  let lab: Lab
  let operator: Operator

  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), 'dcosctl-restart-'))
    lab = await labUp({ dir: join(folder, 'lab'), masters: 3, agents: 1, s3: false, mesos: bestMesos() })
    operator = operatorOf(lab)
    await untilWell(operator)
  })

  afterAll(async () => {
    await operator?.close()
    await lab?.down()
    rmSync(folder, { recursive: true, force: true })
  })

  /** One for each time that systemd started it. */
  const started = async () => {
    const script = 'systemctl show -p InvocationID --value dcos-mesos-master; ls -d /var/lib/dcosctl/*/*/script | wc -l'
    const [invocation = '', scripts = '0'] = (await lab.node('m1').exec(script)).stdout.trim().split('\n')
    return { invocation, scripts: Number(scripts) }
  }

  test('that is interrupted happens once, and the resumed run goes on with its checks', async () => {
    const before = await started()
    const typed = drive(operator, ['node', 'restart', 'm1', '--reason', 'a test', '--confirm', 'lab'])
    await untilTold(typed, 'step-started', ({ part }) => part === 'masters/m1/restart')
    await until('the node is at work', 20, () => typed.output.includes('the script is running'), 20)
    typed.kill('SIGKILL')
    await typed.ended

    const resumed = await operator.dcosctl(['run', 'resume'])

    expect(resumed.exit, resumed.stderr).toBe(0)
    const after = await started()
    expect(after.invocation).not.toBe(before.invocation)
    expect(after.scripts).toBe(1)
    expect(all(await operator.journalOf(), 'step-finished').map(({ part }) => part)).toEqual(['masters/m1/restart'])
  })

  test('goes on to its end although it is resumed and abandoned in other terminals', async () => {
    const typed = drive(operator, ['node', 'restart', '--masters', '--reason', 'a test', '--confirm', 'lab'])
    await untilTold(typed, 'lane-started', () => true)

    const commands = [['resume'], ['resume'], ['abandon', '--reason', 'a test']]
    const others = await Promise.all(commands.map(args => operator.dcosctl(['run', ...args])))

    for (const { exit, stderr } of others)
      expect([exit, stderr.replaceAll(/\s+/g, ' ')]).toEqual([11, expect.stringContaining('is still working on it')])
    await typed.ended
    expect(all(await operator.journalOf(), 'run-finished'), typed.output).toHaveLength(1)
  })

  test('does not take down an agent whose attributes were changed, until they are as before', async () => {
    const setAttributes = (attributes: string) =>
      lab.node('a1').exec(`echo 'MESOS_ATTRIBUTES=${attributes}' >/var/lib/dcos/mesos-slave-common`)
    const runs = async () => (await lab.node('a1').exec('systemctl show -p MainPID dcos-mesos-slave')).stdout
    const before = await runs()
    await setAttributes('os:other')

    const paused = await operator.dcosctl(['node', 'restart', 'a1', '--reason', 'a test', '--confirm', 'lab'])

    expect(paused, paused.stderr).toMatchObject({ exit: 20, stderr: expect.stringContaining('mesos-slave-common') })
    expect(JSON.stringify(await operator.journalOf())).toContain('os is linux and would become other')
    expect(await runs()).toBe(before)

    await setAttributes('os:linux;rack:r1')
    const resumed = await operator.dcosctl(['run', 'resume'])

    expect(resumed.exit, resumed.stderr).toBe(0)
    expect(await runs()).not.toBe(before)
  })

  test('of a master does not finish while an agent that was lost meanwhile is missing', async () => {
    const typed = drive(operator, ['node', 'restart', 'm2', '--reason', 'a test', '--confirm', 'lab'])
    await untilTold(typed, 'step-started', ({ part }) => part === 'masters/m2/restart')
    await lab.node('a1').exec('systemctl stop dcos-mesos-slave')

    expect((await typed.ended).exit, typed.output).toBe(20)
    expect(JSON.stringify(all(await operator.journalOf(), 'gate-unwell').at(-1))).toMatch(/\ba1\b/)

    await lab.node('a1').exec('systemctl start dcos-mesos-slave')
    const resumed = await operator.dcosctl(['run', 'resume'])
    expect(resumed.exit, resumed.stderr).toBe(0)
  })
})
