// @module-tag extended
// Recoveries beside a survivor, on masters that were installed by hand, and after a failed upgrade. Told in order.
import { describe, expect, test } from 'vitest'
import { startKafkaOn } from '../../lab/applications/kafka.ts'
import { databasesMissing } from '../../lab/cockroach-program.ts'
import { addIamUser, putEtcdKey } from '../../lab/databases.ts'
import { until } from '../../lab/deadline.ts'
import { labUnavailable } from '../../lab/lab.ts'
import { bestMesos } from '../../lab/real-mesos/install.ts'
import { upgradeScriptPath } from '../../lab/services/upgrade-script-path.ts'
import { unless } from '../../utils/needs.ts'
import { deleteApp, putApp } from '../helpers/lab-apps.ts'
import { appsOf, leadersOf, mastersOf, upgradeByHand, versionOn, word } from '../helpers/lab-cluster.ts'
import { untilWell } from '../helpers/operator.ts'
import { recoverySite } from '../helpers/recovery-site.ts'
import { all, drive, untilTold } from '../helpers/run-story.ts'

const app = { cmd: 'sleep 1000000', cpus: 0.1, mem: 32, instances: 1 }
const missing = labUnavailable({ s3: false }) ?? databasesMissing()

describe(`with ${bestMesos()} Mesos, three masters`, unless(missing), () => {
  const site = recoverySite({ masters: 3, agents: 2 })
  const { type, on } = site
  const znode = (node: string) =>
    `/opt/lab/bin/node /opt/lab/repo/test/e2e/programs/znode.ts ${site.lab.node(node).address}:2181`
  const install = () =>
    `curl -fsSo /root/install.sh ${site.lab.description.bootstrapUrl}/dcos_install.sh && bash /root/install.sh master`
  const runningUnits = async (...units: readonly string[]) =>
    (await Promise.all(mastersOf(site.lab).map(node => on(node, `systemctl is-active ${units.join(' ')} || :`))))
      .flatMap(states => states.split('\n'))
      .filter(state => state.startsWith('activ')).length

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
    expect(plan.summary.lines[0]).toContain('from m3')

    let typed = drive(operator, `${recover} --confirm lab`.split(' '))
    for (const { id } of plan.stages.slice(1)) {
      const isOfStage = ({ part }: { part: string }) => part.startsWith(`${id}/`)
      const hasSteps = !['masters', 'agents', 'after'].includes(id)
      await (hasSteps
        ? untilTold(typed, 'step-started', isOfStage, 240)
        : untilTold(typed, 'gate-passed', isOfStage, 240))
      typed.kill('SIGKILL')
      await typed.ended
      if (id === 'data') {
        await lab.fault('reboot', 'm1')
        expect(await runningUnits('dcos-exhibitor', 'dcos-mesos-master', 'dcos-marathon', 'dcos-etcd')).toBe(0)
      }
      if (id === 'iam') expect(await runningUnits('dcos-marathon', 'dcos-adminrouter')).toBe(0)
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
    for (const node of ['m1', 'm2']) await on(node, install())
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

  test('all were installed by hand as a new cluster, and the first recovery is abandoned', async () => {
    const { lab, operator } = site
    await type('backup')
    const [tasks, databases] = [await site.readTasks(), await site.readDatabases()]
    await putApp(lab, '/unknown', app)
    const fingerprints = await site.lose('m1', 'm2', 'm3')
    await Promise.all(mastersOf(lab).map(node => on(node, install())))
    await until('the empty Marathon answers', 180, () =>
      appsOf(lab).then(
        () => true,
        () => false,
      ),
    )
    const id = await on('m1', 'cat /var/lib/dcos/cluster-id')
    await on('a1', 'systemctl restart dcos-net')
    await expect.poll(() => on('a1', 'cat /var/lib/dcos/cluster-id'), { timeout: 30_000 }).toBe(id)

    expect(await type(`recover latest ${fingerprints}`, 10)).toContain(`--accept cluster-id:${id}`)
    expect(await type('status')).toContain('dcosctl recover latest')
    expect(await type('restore latest --only zookeeper --plan', 10)).toContain('dcosctl recover latest')
    const recover = `recover latest --accept cluster-id:${id} --reason fire`
    await putApp(lab, '/theirs', { ...app, instances: 0 })
    expect(await type(`${recover} --plan`, 10)).toContain('holds apps of another cluster: /theirs')
    await deleteApp(lab, '/theirs')
    expect(await type(`${recover} --plan`, 10)).toContain('does not know 1 task of marathon')
    const accepted = `${recover} --accept end-newer-tasks`
    expect(await type(`${accepted} --plan`)).toContain('An empty Marathon has registered as framework')

    const first = drive(operator, `${accepted} --confirm lab`.split(' '))
    await untilTold(first, 'step-started', ({ part }) => part === 'data/zookeeper/copy', 240)
    first.kill('SIGKILL')
    await first.ended
    expect(await type('run abandon --reason test')).toContain('stay stopped on the masters')
    expect(await type('status')).toContain('A recovery that was abandoned')
    expect(await type('backup', 10)).toContain('A recovery has not finished')
    expect(await word(lab, 'm1', 'srvr')).toBe('')
    await type(`${accepted} --confirm lab`)

    await expect.poll(site.readTasks, { timeout: 60_000, interval: 1000 }).toEqual(tasks)
    expect(await site.readDatabases()).toEqual(databases)
    await site.expectWorkingCluster('/third')
  })

  test('an upgrade fails on the masters, and they return to the old version', async () => {
    const { lab, operator } = site
    const tasks = await site.readTasks()
    const upgrade = drive(operator, ['upgrade', '--confirm', 'lab'])
    const { node } = await untilTold(upgrade, 'lane-finished', ({ rolling }) => rolling === 'masters', 400)
    upgrade.kill('SIGINT')
    await upgrade.ended
    const backup = all(await operator.journalOf(), 'run-started')[0]?.run
    await addIamUser(lab, 'lost-user')
    const recover = `recover ${backup} --accept lose-newer-data --reason upgrade`
    await type(`${recover} --confirm lab`, 11)
    await type('run abandon --reason test')
    expect(await versionOn(lab, node)).toBe('2.2.1')

    expect(await type(`recover ${backup} --plan`, 10)).toContain('--accept lose-newer-data')
    expect(await type(`${recover} --plan`)).toContain('DC/OS documents no downgrade')
    await type(`${recover} --confirm lab`)

    for (const master of mastersOf(lab)) expect(await versionOn(lab, master)).toBe('2.1.1')
    expect((await site.readDatabases()).users).not.toContain('lost-user')
    expect(await site.readTasks()).toEqual(tasks)
    await site.expectWorkingCluster('/fourth')

    await upgradeByHand(lab, 'a1', `${lab.description.bootstrapUrl}${upgradeScriptPath('2.1.1', '2.2.1')}`)
    expect(await type(`${recover} --plan`, 10)).toContain('these agents are upgraded already: a1 (2.2.1)')
  })
})

describe(`with ${bestMesos()} Mesos, the only master`, unless(missing), () => {
  const site = recoverySite({ masters: 1, agents: 1, profiles: { m1: ['el7'] } })

  test('is lost on CentOS 7, and comes back', async () => {
    await site.type('backup')
    const [tasks, databases] = [await site.readTasks(), await site.readDatabases()]
    const fingerprint = await site.lose('m1')

    await site.type(`recover latest ${fingerprint} --accept empty-machine --reason fire --confirm lab`)

    expect([await site.readTasks(), await site.readDatabases()]).toEqual([tasks, databases])
    await site.expectWorkingCluster('/new')
  })
})

describe('with Kafka on an agent', unless(missing), () => {
  const site = recoverySite({ masters: 1, agents: 1, mesos: 'simulated' })

  test('--kafka-brokers brings back every message, also of a topic that is newer than the backup', async () => {
    const { lab, type } = site
    const kafka = await startKafkaOn([lab.node('a1')], `${lab.node('m1').address}:2181/kafka`)
    await kafka.run('create:old:1', 'fill:old:before:2')
    await type('backup')
    await kafka.run('fill:old:after:1', 'create:newer:1', 'fill:newer:after:2')
    const command = `recover latest --confirm lab --reason fire --accept empty-machine ${await site.lose('m1')} --kafka-brokers a1 --keep-kafka-messages`
    expect(await type(command, 10)).toContain('a broker runs')
    await kafka.kill()

    await type(command)

    await kafka.start()
    const answers = await kafka.run('fill:newer:last:1', 'read:old', 'read:newer')
    expect(answers.slice(1)).toEqual(['before0 before1 after0', 'after0 after1 last0'])
  })
})
