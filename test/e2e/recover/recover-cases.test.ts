// @module-tag extended
// Recoveries of masters that were installed by hand as a new cluster, and after a failed upgrade. Told in order.
import { describe, expect, test } from 'vitest'
import { databasesMissing } from '../../lab/cockroach-program.ts'
import { addIamUser } from '../../lab/databases.ts'
import { until } from '../../lab/deadline.ts'
import { labUnavailable } from '../../lab/lab.ts'
import { bestMesos } from '../../lab/real-mesos/install.ts'
import { upgradeScriptPath } from '../../lab/services/upgrade-script-path.ts'
import { unless } from '../../utils/needs.ts'
import { deleteApp, putApp } from '../helpers/lab-apps.ts'
import { appsOf, mastersOf, upgradeByHand, versionOn, word } from '../helpers/lab-cluster.ts'
import { recoverySite } from '../helpers/recovery-site.ts'
import { all, drive, untilTold } from '../helpers/run-story.ts'

const app = { cmd: 'sleep 1000000', cpus: 0.1, mem: 32, instances: 1 }
const missing = labUnavailable({ s3: false }) ?? databasesMissing()

describe(`with ${bestMesos()} Mesos, three masters`, unless(missing), () => {
  const site = recoverySite({ masters: 3, agents: 2 })
  const { type, on } = site

  test('all were installed by hand as a new cluster, and the first recovery is abandoned', async () => {
    const { lab, operator } = site
    await type('backup')
    const [tasks, databases] = [await site.readTasks(), await site.readDatabases()]
    await putApp(lab, '/unknown', app)
    const fingerprints = await site.lose('m1', 'm2', 'm3')
    await Promise.all(mastersOf(lab).map(node => site.installByHand(node)))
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
    expect(await type(`${recover} --plan`)).toMatch(/can't start now.*does not know 1 task of \/unknown/)
    expect(await type(`${recover} --confirm lab`, 10)).toContain('--accept end-newer-tasks')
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

    expect(await type(`recover ${backup} --confirm lab`, 10)).toContain('--accept lose-newer-data')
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
