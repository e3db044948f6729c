// @module-tag extended
// `node maintain` on real Mesos, beside a store that has a replica with a volume on each agent.
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { type Lab, labUnavailable, labUp } from '../../lab/lab.ts'
import { realMesosMissing } from '../../lab/real-mesos/install.ts'
import { inScheduleRefusal } from '../../lab/services/mesos-draining.ts'
import { unless } from '../../utils/needs.ts'
import { askLeader, listRunningTasks, startFramework, startJob } from '../helpers/jobs.ts'
import { appsNow, deleteApp } from '../helpers/lab-apps.ts'
import { onNode } from '../helpers/lab-cluster.ts'
import { expectExit, maintain } from '../helpers/maintenance.ts'
import { clusterFileOf, expectSuccess, type Operator, operatorOf, untilWell } from '../helpers/operator.ts'

describe('beside a store', unless(labUnavailable({ s3: false }) ?? realMesosMissing()), () => {
  const folder = mkdtempSync(join(tmpdir(), 'dcosctl-maintain-frameworks-'))
  const reboot = ['--reboot', 'always', '--accept', 'task-loss']
  let lab: Lab
  let operator: Operator
  const type = (exit: number, args: readonly string[]) => expectExit(operator, exit, args)
  const countReplicas = async () => (await listRunningTasks(lab)).filter(task => task.startsWith('store/')).length
  const idOf = async (agent: string) =>
    (await onNode(lab, agent, 'basename $(readlink /var/lib/mesos/slave/meta/slaves/latest)')).trim()

  beforeAll(async () => {
    lab = await labUp({ dir: join(folder, 'lab'), masters: 1, agents: 2, s3: false, mesos: 'real' })
    const patience = { ...clusterFileOf(lab, folder).patience, agent: { within: '3m', every: '1s', steady: '0s' } }
    operator = operatorOf(lab, { file: { patience, upgrade: { agents: { atMost: 2, canaries: 0 } } } })
    await untilWell(operator)
    for (const id of (await appsNow(lab)).keys()) await deleteApp(lab, id)
    await startFramework(lab, 'store', 'replicas')
    for (const agent of ['a1', 'a2']) await startJob(lab, 'store', agent, { withVolume: true })
  })
  afterAll(async () => {
    await operator?.close()
    await lab?.down()
    rmSync(folder, { recursive: true, force: true })
  })

  /** Expects a refusal, and types its advice. */
  async function followRefusal(problem: string): Promise<void> {
    const { exit, stdout } = await operator.dcosctl([...maintain('a2', ...reboot), '--json'])
    expect([exit, stdout]).toEqual([10, expect.stringContaining(problem)])
    const advice: string = JSON.parse(stdout).error.next[0]
    await expectSuccess(operator, [], { through: ['sh', '-c', `"$0" ${advice.split(':  dcosctl ')[1]}`] })
  }

  test('one replica runs all the time, also when an agent gets a new id, and both run at the end', async () => {
    expect(await type(0, ['node', 'maintain', '--agents', ...reboot, '--reason', 'test', '--plan'])).toMatch(
      /^Yes, this can start.*store loses 1 of 2 tasks with a1; .* They hold volumes/,
    )
    const oldId = await idOf('a1')
    const lessMemory =
      'echo "MESOS_RESOURCES=cpus:4;mem:2040;disk:4096;ports:[31000-31999]" >>/var/lib/dcos/mesos-slave-common'
    const unit = `[Unit]\nBefore=dcos-mesos-slave.service\n[Service]\nType=oneshot\nExecStart=/bin/sh /root/at-boot\n[Install]\nWantedBy=multi-user.target`
    await onNode(
      lab,
      'a1',
      `echo '${lessMemory}' >/root/at-boot; echo '${unit}' >/etc/systemd/system/at-boot.service; systemctl enable at-boot`,
    )

    const report = type(0, maintain('--agents', ...reboot))
    const counts: number[] = []
    while (!(await Promise.race([report, pause(1000)]))) counts.push(await countReplicas())

    expect([Math.min(...counts), await countReplicas()]).toEqual([1, 2])
    expect(await idOf('a1')).not.toBe(oldId)
    expect(await report).toMatch(/a1 has the new id \S+ since it has 2040 MB of memory instead of 2048/)
    await untilWell(operator)
  })

  test('a machine in the maintenance schedule is refused, as by Mesos, and the advice takes it out', async () => {
    const { address } = lab.node('a2')
    const window = {
      machine_ids: [{ hostname: address, ip: address }],
      unavailability: { start: { nanoseconds: 4e18 } },
    }
    await askLeader(lab, '/maintenance/schedule', { windows: [window] })
    const id = await idOf('a2')
    const drain = JSON.stringify({ type: 'DRAIN_AGENT', drain_agent: { agent_id: { value: id } } })
    const url = `http://${lab.node('m1').address}:5050/api/v1`
    expect(await onNode(lab, 'm1', `curl -s -H 'Content-Type: application/json' -d '${drain}' ${url}`)).toBe(
      inScheduleRefusal(id, address),
    )

    await followRefusal('maintenance schedule: a2')

    expect(await askLeader(lab, '/maintenance/schedule')).toBe('{}')
  })

  test('an agent with a task whose scheduler is gone is refused, and works after the advice', async () => {
    await onNode(lab, 'm1', 'systemctl stop store')
    await expect.poll(() => type(0, ['node', 'drain', 'a2', '--plan']), { timeout: 60_000 }).toMatch(/^No, /)

    await followRefusal('the scheduler of store is not connected')

    await type(0, maintain('a2', ...reboot))
  })
})
