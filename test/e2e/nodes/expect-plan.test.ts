// @module-tag extended
// A saved plan holds through elections, and refuses a run that would touch another node or run another command.
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { until } from '../../lab/deadline.ts'
import { startEnsemble } from '../../lab/ensemble/ensemble.ts'
import { type Lab, labUnavailable, labUp } from '../../lab/lab.ts'
import { realMesosMissing } from '../../lab/real-mesos/install.ts'
import { unless } from '../../utils/needs.ts'
import { openSite, type Site } from '../helpers/ensemble-site.ts'
import { appsNow, deleteApp, putApp } from '../helpers/lab-apps.ts'
import { leadersOf, onNode } from '../helpers/lab-cluster.ts'
import { expectExit } from '../helpers/maintenance.ts'
import { type Operator, operatorOf, untilWell } from '../helpers/operator.ts'

const run = ['--reason', 'a test', '--confirm', 'lab']
const latestId = '/var/lib/mesos/slave/meta/slaves/latest'
let folder = ''
beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), 'dcosctl-expect-plan-'))
})
afterAll(() => rmSync(folder, { recursive: true, force: true }))

/** Returns the command, held to its plan of now. */
async function approve(operator: Operator, ...command: readonly string[]): Promise<readonly string[]> {
  const file = join(mkdtempSync(join(folder, 'ticket-')), 'plan.json')
  await expectExit(operator, 0, [...command, '--plan', '--out', file])
  return [...command, '--expect-plan', file]
}

describe('on DC/OS', unless(labUnavailable({ s3: false }) ?? realMesosMissing()), () => {
  let lab: Lab
  let operator: Operator
  beforeAll(async () => {
    lab = await labUp({ dir: join(folder, 'lab'), masters: 3, agents: 2, s3: false, mesos: 'real' })
    operator = operatorOf(lab, { file: { nodes: {} } })
    await untilWell(operator)
    for (const app of ['/shop/web', '/shop/queue']) await deleteApp(lab, app)
  })
  afterAll(async () => {
    await operator?.close()
    await lab?.down()
  })

  test('a whole restore is refused once it would end more tasks', async () => {
    await expectExit(operator, 0, ['backup'])
    const restore = await approve(operator, 'restore', 'latest', '--only', 'zookeeper')
    await expectExit(operator, 0, [...restore, '--plan'])

    await putApp(lab, '/solo', { cmd: 'sleep 1000000', cpus: 0.1, mem: 32 })

    expect(await expectExit(operator, 10, [...restore, '--confirm', 'lab'])).toContain('the end of instances')
    expect([...(await appsNow(lab)).keys()]).toEqual(['/solo'])
    await deleteApp(lab, '/solo')
  })

  test('an election is no difference, and an agent that joins is one', async () => {
    const id = await onNode(lab, 'a2', `basename "$(readlink ${latestId})"`)
    await lab.node('a2').powerCut()
    await until(
      'it is unreachable',
      120,
      async () => (await operator.dcosctl(['status'])).stdout.includes('unreachable'),
      2000,
    )
    await expectExit(operator, 0, ['agent', 'forget', id.trim(), '--accept', 'agent-may-return', ...run])
    const patch = ['node', 'maintain', '--command', 'echo >>/root/patched']
    const patchAgents = await approve(operator, ...patch, '--agents')
    const patchMasters = await approve(operator, ...patch, '--masters')

    const { mesos = '', zookeeper = '' } = await leadersOf(lab)
    await onNode(lab, zookeeper, 'systemctl restart dcos-exhibitor')
    await untilWell(operator, 180)
    await onNode(lab, mesos, 'systemctl restart dcos-mesos-master')
    await untilWell(operator, 180)
    const leaders = await leadersOf(lab)
    expect(leaders.mesos === mesos && leaders.zookeeper === zookeeper).toBe(false)
    await expectExit(operator, 0, [...patchMasters, '--plan'])
    await expectExit(operator, 0, [...patchAgents, ...run])

    await lab.node('a2').boot()
    await onNode(lab, 'a2', `systemctl stop dcos-mesos-slave; rm -f ${latestId}; systemctl start dcos-mesos-slave`)
    const { address } = lab.node('a2')
    await until(
      'it has joined',
      60,
      async () => (await operator.dcosctl(['node', 'list'])).stdout.includes(address),
      1000,
    )

    expect(await expectExit(operator, 10, [...patchAgents, ...run])).toContain(`${address} is not in the plan`)
    expect(await onNode(lab, 'a1', 'wc -l </root/patched')).toMatch(/^1\s*$/)
  })
})

describe('on an ensemble', unless(labUnavailable({ s3: false })), () => {
  let site: Site
  beforeAll(async () => {
    site = await openSite(4)
  })
  afterAll(() => site?.close())

  test('no plan depends on who leads, and another command is refused', async () => {
    const members = ['zk1', 'zk2', 'zk3']
    const ensemble = await startEnsemble(site.lab, members, { version: '3.8.6', start: 'unit' })
    const operator = await site.operatorFor('zk1')
    const restart = await approve(operator, 'node', 'restart', '--members', '--install-command', 'true')
    const others = [
      await approve(operator, 'node', 'configure', '--members', '--set', 'maxClientCnxns=77'),
      await approve(operator, 'node', 'remove', 'zk3', '--accept', 'outage', '--reason', 'a test'),
      await approve(operator, 'node', 'add', site.lab.node('zk4').address),
      await approve(operator, 'restore', '--only', 'zookeeper', '--node', 'zk2'),
    ]

    // With equal data, the highest id that runs is elected.
    await ensemble.stop(members)
    await ensemble.start(['zk1', 'zk2'])
    await ensemble.untilServing(['zk1', 'zk2'])
    await ensemble.start(['zk3'])
    await ensemble.untilServing()
    const leader = (await ensemble.modeOf('zk1')) === 'leader' ? 'zk1' : 'zk2'
    for (const command of [restart, ...others]) await expectExit(operator, 0, [...command, '--plan'])
    await ensemble.stop([leader])
    await ensemble.untilServing(members.filter(member => member !== leader))
    await ensemble.start([leader])
    await ensemble.untilServing()
    for (const command of [restart, ...others]) await expectExit(operator, 0, [...command, '--plan'])

    expect(await expectExit(operator, 10, [...restart.with(4, 'false'), ...run])).toContain(
      'command is true in the plan, and would be false now',
    )
  })
})
