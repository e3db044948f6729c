// @module-tag extended
// Two agents join after a backup, and return in another order after its restore. Real Mesos has no overlay module.
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { describe, expect, onTestFinished, test } from 'vitest'
import { until } from '../../lab/deadline.ts'
import { labUnavailable, labUp } from '../../lab/lab.ts'
import { unless } from '../../utils/needs.ts'
import { onNode } from '../helpers/lab-cluster.ts'
import { operatorOf, untilWell } from '../helpers/operator.ts'

describe('with simulated Mesos', unless(labUnavailable({ s3: false })), () => {
  test("a restore and `check` name the agents that the master has given each other's subnets", {}, async () => {
    const folder = mkdtempSync(join(tmpdir(), 'dcosctl-overlay-'))
    const lab = await labUp({ dir: join(folder, 'lab'), masters: 1, agents: 2, s3: false, mesos: 'simulated' })
    const operator = operatorOf(lab)
    onTestFinished(async () => {
      await operator.close()
      await lab.down()
      rmSync(folder, { recursive: true, force: true })
    })
    const type = async (command: string) => {
      const { exit, stdout, stderr } = await operator.dcosctl(command.split(' '), { timeout: 300 })
      if (process.env.SHOW_OUTPUT) console.log(`$ dcosctl ${command}\n${stderr}${stdout}`)
      return `${exit} ${stderr}${stdout}`.replaceAll(/\s+/g, ' ')
    }
    const readRecord = () => onNode(lab, 'm1', 'curl -s m1:5050/overlay-master/state || true')
    const start = async (agent: string) => {
      await onNode(lab, agent, 'systemctl start dcos-mesos-slave')
      await until(`${agent} has a subnet`, 60, async () => (await readRecord()).includes(lab.node(agent).address))
    }
    await untilWell(operator)
    for (const agent of ['a1', 'a2']) await onNode(lab, agent, 'systemctl stop dcos-mesos-slave')
    await onNode(
      lab,
      'm1',
      'systemctl stop dcos-mesos-master; rm -r /var/lib/dcos/mesos/master/*; systemctl start dcos-mesos-master',
    )
    await until('Mesos leads again', 90, async () => (await type('check marathon-connected')).startsWith('0'))
    expect(await type('backup')).toMatch(/^0 /)
    for (const agent of ['a1', 'a2']) await start(agent)
    await untilWell(operator)
    expect(await type('check overlay-subnets')).toMatch(/^0 .*right on 2 agents/)
    await lab.fault('agent-does-not-re-register', 'a1')

    const restoring = type('restore latest --only replicated-log --confirm lab')
    await until('a2 is the first to return', 120, async () => {
      const record = await readRecord()
      return record.includes(lab.node('a2').address) && !record.includes(lab.node('a1').address)
    })
    await lab.fault('agent-does-not-re-register', 'a1', 'off')
    const restore = await restoring

    expect(restore).toMatch(/^[1-9]\d* .*a2 uses 9.0.1.0\/24, not 9.0.0.0\/24.*--override after\/overlay/)
    expect(await type('run resume --override after/overlay --reason later')).toMatch(/^0 /)
    expect(await type('check overlay-subnets')).toMatch(/^[1-9].*node drain a\d.*docker network rm/)
    for (const agent of ['a1', 'a2']) await lab.fault('reboot', agent)
    await until('both are right again', 60, async () =>
      (await type('check overlay-subnets')).includes('right on 2 agents'),
    )
  })
})
