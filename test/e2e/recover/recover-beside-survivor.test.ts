// @module-tag extended
// Recoveries of two masters beside the third, which has survived. Told in order.
import { describe, expect, test } from 'vitest'
import { databasesMissing } from '../../lab/cockroach-program.ts'
import { putEtcdKey } from '../../lab/databases.ts'
import { until } from '../../lab/deadline.ts'
import { labUnavailable } from '../../lab/lab.ts'
import { bestMesos } from '../../lab/real-mesos/install.ts'
import { unless } from '../../utils/needs.ts'
import { firstList } from '../../utils/plan-notes.ts'
import { putApp } from '../helpers/lab-apps.ts'
import { leadersOf, mastersOf } from '../helpers/lab-cluster.ts'
import { untilWell } from '../helpers/operator.ts'
import { recoverySite } from '../helpers/recovery-site.ts'
import { drive, untilTold } from '../helpers/run-story.ts'

const app = { cmd: 'sleep 1000000', cpus: 0.1, mem: 32, instances: 1 }
const missing = labUnavailable({ s3: false }) ?? databasesMissing()

describe(`with ${bestMesos()} Mesos, three masters`, unless(missing), () => {
  const site = recoverySite({ masters: 3, agents: 2 })
  const { type, on } = site
  const znode = (node: string) =>
    `/opt/lab/bin/node /opt/lab/repo/test/e2e/programs/znode.ts ${site.lab.node(node).address}:2181`
  const runningUnits = async (...units: readonly string[]) =>
    (await Promise.all(mastersOf(site.lab).map(node => on(node, `systemctl is-active ${units.join(' ')} || :`))))
      .flatMap(states => states.split('\n'))
      .filter(state => state.startsWith('activ')).length
  const listTasksOn = async (agent: string): Promise<string[]> => {
    const state = await on(agent, `curl -fsS http://${site.lab.node(agent).address}:5051/state`)
    const { frameworks }: { frameworks: { executors: { tasks: { name: string }[] }[] }[] } = JSON.parse(state)
    return frameworks.flatMap(({ executors }) => executors).flatMap(({ tasks }) => tasks.map(({ name }) => name))
  }

  test('two are lost: what was written after the backup survives, though dcosctl is killed in each stage', async () => {
    const { lab, operator } = site
    for (const master of mastersOf(lab)) await lab.fault('exhibitor-tls', master)
    await untilWell(operator, 180)
    await type('backup')
    await on('m3', `${znode('m3')} create /after backup`)
    await putEtcdKey(lab, '/key', 'newer')
    await putApp(lab, '/newer', app)
    const tasks = await site.readTasks()
    const fingerprints = await site.lose('m1', 'm2')
    const recover = 'recover latest --accept empty-machine --accept lose-newer-users --reason fire'
    await type(`recover latest ${fingerprints}`, 10)
    const plan = JSON.parse((await operator.dcosctl(`${recover} --plan --json`.split(' '))).stdout)
    expect(firstList(plan)?.items?.[0]).toContain('from m3')

    let typed = drive(operator, `${recover} --confirm lab`.split(' '))
    for (const { id } of plan.stages.slice(1)) {
      const isOfStage = ({ part }: { part: string }) => part.startsWith(`${id}/`)
      const hasSteps = !['masters', 'agents', 'volumes', 'after'].includes(id)
      await (hasSteps
        ? untilTold(typed, 'step-started', isOfStage, 240)
        : untilTold(typed, 'gate-passed', isOfStage, 240))
      typed.kill('SIGKILL')
      await typed.ended
      if (id === 'data') {
        await lab.fault('reboot', 'm1')
        expect(await runningUnits('dcos-exhibitor', 'dcos-mesos-master', 'dcos-marathon', 'dcos-etcd')).toBe(0)
      }
      if (id === 'agents') expect(await runningUnits('dcos-marathon', 'dcos-adminrouter')).toBe(0)
      if (id === 'iam') expect(await runningUnits('dcos-adminrouter')).toBe(0)
      typed = drive(operator, ['run', 'resume'])
    }
    const { exit, stderr } = await typed.ended

    expect(exit, stderr).toBe(0)
    expect(await on('m1', 'cat /var/lib/lab/install-executions | wc -l')).toBe('1')
    for (const node of mastersOf(lab)) expect(await on(node, `${znode(node)} get /after`)).toBe('backup')
    expect(await site.readDatabases()).toEqual({
      keys: ['newer', 'newer', 'newer'],
      users: expect.arrayContaining(['old-user']),
    })
    expect(await site.readTasks()).toEqual(tasks)
    await site.expectWorkingCluster('/second')
  })

  test('two were installed by hand beside the survivor, and `status` leads to the recovery', async () => {
    // A master that started last lacks the registry's last write until the next one, and would be behind the backup.
    const { mesos = '' } = await leadersOf(site.lab)
    await on(mesos, `curl -fsS -d '{"windows":[]}' http://${site.lab.node(mesos).address}:5050/maintenance/schedule`)
    await type('backup')
    const [tasks, databases] = [await site.readTasks(), await site.readDatabases()]
    const fingerprints = await site.lose('m1', 'm2')
    for (const node of ['m1', 'm2']) await site.installByHand(node)
    await until('both have the old cluster id', 180, async () => {
      const ids = await Promise.all(['m1', 'm2'].map(node => on(node, 'cat /var/lib/dcos/cluster-id || :')))
      return ids.every(id => id === site.lab.description.clusterId)
    })
    await type(`recover latest ${fingerprints}`, 10)

    // Such a Mesos exits every few minutes, and then can't say that its log is empty.
    await on('m1', 'systemctl stop dcos-mesos-master')
    const status = await type('status')
    await type('recover latest --accept lose-newer-users --reason fire --confirm lab')

    expect(status).toMatch(/^Mesos has no majority: m1 and m2 have no replicated log.* dcosctl recover latest/)
    expect(await site.readTasks()).toEqual(tasks)
    expect(await site.readDatabases()).toEqual(databases)
    await site.expectWorkingCluster('/beside')
  })

  test('the survivor had stopped first, and an agent with a newer task returns late', async () => {
    const { lab } = site
    await type('backup')
    await lab.fault('power-cut', 'm3')
    const late = { ...app, constraints: [['hostname', 'LIKE', lab.node('a1').address]] }
    const isDeployed = () =>
      putApp(lab, '/late', late).then(
        () => true,
        () => false,
      )
    await until('the others have elected leaders, and deploy an app', 180, isDeployed, 2000)
    expect(await listTasksOn('a1')).toContain('late')
    await lab.fault('cut', 'a1')
    const fingerprints = await site.lose('m1', 'm2')
    await lab.fault('power-cut', 'm3', 'off')
    const recover = `recover latest ${fingerprints} --accept empty-machine --accept lose-newer-users --reason fire`

    expect(await type(`${recover} --confirm lab`, 10)).toMatch(/can't be asked.*- a1 .*--accept end-newer-tasks/)
    await type(`${recover} --accept end-newer-tasks --confirm lab`)
    await lab.fault('cut', 'a1', 'off')

    // That is the loss which the plan has named.
    await expect.poll(() => listTasksOn('a1'), { timeout: 180_000, interval: 2000 }).not.toContain('late')
  })
})
