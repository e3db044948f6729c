// @module-tag extended
// Agents of real Mesos, whose tasks are processes: drained, rebooted, and lost for good.
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { type Lab, labUnavailable, labUp } from '../../lab/lab.ts'
import { expectAgreementOnTasks } from '../../lab/marathon-and-mesos.ts'
import { realMesosMissing } from '../../lab/real-mesos/install.ts'
import { unless } from '../../utils/needs.ts'
import { agentsOf, onNode, taskProcessesOn } from '../helpers/lab-cluster.ts'
import { type Operator, operatorOf, untilWell } from '../helpers/operator.ts'

const soon = { timeout: 90_000, interval: 1000 }

describe('with real Mesos', unless(labUnavailable({ s3: false }) ?? realMesosMissing()), () => {
  let folder = ''
  let lab: Lab
  let operator: Operator

  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), 'dcosctl-real-agents-'))
    mkdirSync(join(folder, 'store'))
    lab = await labUp({ dir: join(folder, 'lab'), masters: 1, agents: 2, s3: false, mesos: 'real' })
    operator = operatorOf(lab, { file: { store: { directory: join(folder, 'store') } } })
    await untilWell(operator)
  })
  afterAll(async () => {
    await operator?.close()
    await lab?.down()
    rmSync(folder, { recursive: true, force: true })
  })

  const tasksPerAgent = () => Promise.all(agentsOf(lab).map(async agent => (await taskProcessesOn(lab, agent)).length))
  async function change(...args: readonly string[]): Promise<void> {
    const { exit, stderr } = await operator.dcosctl([...args, '--confirm', 'lab'])
    expect(exit, stderr).toBe(0)
  }

  test('the lab refuses a fault that would have no effect', async () => {
    await expect(lab.fault('tasks-do-not-end', 'm1')).rejects.toThrow('needs the simulated Mesos')
  })

  test('Mesos and Marathon tell the same of a task that fails, and of one whose check has no result yet', () =>
    expectAgreementOnTasks((port, method, path, body = '') => {
      const url = `http://${lab.node('m1').address}:${port}${path}`
      return onNode(lab, 'm1', `curl -fsS -X ${method} -H 'Content-Type: application/json' -d '${body}' '${url}'`)
    }))

  test('a drain moves all tasks to the other agent, and back', async () => {
    await change('node', 'drain', 'a1')
    await expect.poll(tasksPerAgent, soon).toEqual([0, 4])

    await change('node', 'activate', 'a1')
    await change('node', 'drain', 'a2')
    await expect.poll(tasksPerAgent, soon).toEqual([4, 0])
  })

  test('a restore drains an agent again only if the end of its tasks is accepted', async () => {
    const restore = ['restore', 'latest', '--only', 'replicated-log']
    expect(await operator.dcosctl(['backup'])).toMatchObject({ exit: 0 })
    expect((await operator.dcosctl([...restore, '--plan'])).stdout).toMatch(/Tasks\s+keep\s+running/)
    await change('node', 'activate', 'a2')
    await change('node', 'drain', 'a1')
    await expect.poll(tasksPerAgent, soon).toEqual([0, 4])

    const refused = await operator.dcosctl([...restore, '--confirm', 'lab'])

    expect(refused.exit).toBe(10)
    expect(refused.stderr).toContain('All tasks end on a2, which the backup has as drained')
    expect(await tasksPerAgent()).toEqual([0, 4])
    await change(...restore, '--accept', 'task-loss', '--reason', 'a test')
    await expect.poll(tasksPerAgent, soon).toEqual([4, 0])
  })

  test('tasks start again after a reboot', async () => {
    await lab.node('a1').reboot()

    await expect.poll(tasksPerAgent, soon).toEqual([4, 0])
    await untilWell(operator)
  })

  test('an agent that is lost for good is forgotten, and its tasks run elsewhere', async () => {
    await change('node', 'activate', 'a2')
    const id = (await onNode(lab, 'a1', 'basename $(readlink /var/lib/mesos/slave/meta/slaves/latest)')).trim()
    const status = async () => (await operator.dcosctl(['status'])).stdout
    await lab.node('a1').powerCut()
    await expect.poll(status, soon).toContain('unreachable')

    await change('agent', 'forget', id, '--accept', 'agent-may-return', '--reason', 'a test')

    expect(await status()).toMatch(/^Agents +1 active; not in Mesos: a1$/m)
    await expect.poll(() => taskProcessesOn(lab, 'a2'), soon).toHaveLength(4)
  })
})
