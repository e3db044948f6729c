// @module-tag extended
// @module-tag rounds
// Members whose files are complete raise no alarm, however busy they are. Those that have lost a log are led to a repair.
import { describe, expect, onTestFinished, test } from 'vitest'
import { type Ensemble, startEnsemble } from '../../lab/ensemble/ensemble.ts'
import { type Lab, labUnavailable } from '../../lab/lab.ts'
import { servedChildren, startLoad, writeTo } from '../../lab/load/load.ts'
import { create } from '../../lab/load/writer.ts'
import { unless } from '../../utils/needs.ts'
import { chooseOne, chooseRounds } from '../../utils/sampling.ts'
import { openSite, succeeds } from '../helpers/ensemble-site.ts'
import { abandon, confirm, restart, runToEnd, unwrap } from '../helpers/ensemble-upgrades.ts'
import { onNode } from '../helpers/lab-cluster.ts'

const versions = ['3.4.14', '3.5.10', '3.9.5'] as const
const restartCount = chooseRounds(6, 20)

async function open(names: readonly string[], version: (typeof versions)[number], snapCount = 20_000) {
  const site = await openSite(names.length)
  onTestFinished(() => site.close())
  const ensemble = await startEnsemble(site.lab, names, {
    version,
    settings: ['forceSync=no', `snapCount=${snapCount}`],
  })
  return { lab: site.lab, ensemble, operator: await site.operatorFor('zk1') }
}

/** Afterwards `/app/old` is only in the memory of the members. */
async function loseFirstLog(lab: Lab, ensemble: Ensemble): Promise<void> {
  await writeTo(ensemble, create('/app'), create('/app/old'))
  await ensemble.stop()
  await ensemble.start()
  await ensemble.untilServing()
  await writeTo(ensemble, create('/later'))
  for (const name of ensemble.names) await onNode(lab, name, 'cd /var/lib/zookeeper/version-2; rm -f snapshot.* log.1*')
}

describe('the files of a member', unless(labUnavailable({ s3: false })), () => {
  test.for(chooseOne(versions))('of %s raise no false alarm', { tags: ['long'] }, async version => {
    const { lab, ensemble, operator } = await open(['zk1', 'zk2', 'zk3'], version)
    const load = await startLoad(ensemble, { outlastsElections: true })

    for (let round = 0; round < chooseRounds(2, 7); round++) {
      const modes = await Promise.all(ensemble.names.map(name => ensemble.modeOf(name)))
      await onNode(lab, ensemble.names[modes.indexOf('leader')] ?? '', 'systemctl restart zookeeper')
      await ensemble.untilServing()
      await load.untilMore(50)
      for (let backup = 0; backup < chooseRounds(2, 10); backup++)
        expect(await operator.dcosctl(['backup'], { timeout: 240 })).toEqual({ exit: 0, stdout: '', stderr: '' })
      const report = await runToEnd(operator, ...restart(`zk${(round % 3) + 1}`))
      expect(report).not.toContain('could not be compared with the tree')
    }
  })

  test(`of 3.4 pause none of ${restartCount} restarts under load`, { tags: ['long'] }, async () => {
    // Without a snapshot, the logs have every election, and the tree is compared before each stop.
    const { ensemble, operator } = await open(['zk1', 'zk2', 'zk3'], '3.4.14', 1_000_000)
    const load = await startLoad(ensemble, { outlastsElections: true })

    for (let restarts = 0; restarts < restartCount; restarts += ensemble.names.length) {
      await load.untilMore(50)
      expect(await runToEnd(operator, ...restart('--members'))).not.toContain('could not be compared with the tree')
    }
  })

  test('of 3.4 that lack a log on all members are no way back from a restore, but the API is', async () => {
    const { lab, ensemble, operator } = await open(['zk1', 'zk2', 'zk3'], '3.4.14')
    await succeeds(operator, 'backup')
    await loseFirstLog(lab, ensemble)

    const report = await runToEnd(operator, 'restore', 'latest', '--only', 'zookeeper', ...confirm)
    expect(report).not.toContain('dcosctl run rollback')
    const [, wayBack = ''] = /dcosctl (restore \S+-before .*?mirror)/.exec(report) ?? expect.unreachable(report)
    const rollback = await operator.dcosctl(['run', 'rollback', ...operator.runs().slice(-1), ...confirm])
    expect([rollback.exit, unwrap(rollback.stderr)]).toEqual([10, expect.stringContaining(wayBack)])
    await runToEnd(operator, ...wayBack.split(' '), ...confirm)

    for (const name of ensemble.names) expect(await servedChildren(ensemble, name, '/app')).toEqual(['/app/old'])
  })

  test('of 3.4 that lack a log on all members are repaired as the messages say', async () => {
    const { lab, ensemble, operator } = await open(['zk1', 'zk2', 'zk3'], '3.4.14')
    await loseFirstLog(lab, ensemble)

    const backup = await operator.dcosctl(['backup'], { timeout: 240 })
    expect([backup.exit, unwrap(backup.stderr)]).toEqual([3, expect.stringContaining('lack data')])
    expect(await succeeds(operator, 'inspect', 'zookeeper', ...operator.runs().slice(-1), '--json')).toContain(
      '/app/old',
    )
    for (const _ of ensemble.names) {
      const { exit, stderr } = await operator.dcosctl(restart('--members'), { timeout: 280 })
      if (exit === 0) break
      const [, node = ''] = /restore --only zookeeper --node (\w+)/.exec(stderr) ?? expect.unreachable(stderr)
      await succeeds(operator, ...abandon)
      await succeeds(operator, 'restore', '--only', 'zookeeper', '--node', node, ...confirm)
    }
    await runToEnd(operator, ...restart('--members'))

    for (const name of ensemble.names) expect(await servedChildren(ensemble, name, '/app')).toEqual(['/app/old'])
  })

  test.for(chooseOne(['3.4.14', '3.9.5'] as const))('of a single %s are replaced', async version => {
    const { lab, ensemble, operator } = await open(['zk1'], version)
    await writeTo(ensemble, create('/app'), create('/app/old'))
    await onNode(lab, 'zk1', 'rm /var/lib/zookeeper/version-2/*')

    const paused = await operator.dcosctl(restart('zk1', '--accept', 'outage'), { timeout: 280 })
    expect([paused.exit, paused.stderr]).toEqual([20, expect.stringContaining('restore --only zookeeper --node zk1')])
    await succeeds(operator, ...abandon)
    await succeeds(operator, 'restore', '--only', 'zookeeper', '--node', 'zk1', ...confirm)
    await runToEnd(operator, ...restart('zk1', '--accept', 'outage'))

    expect(await servedChildren(ensemble, 'zk1', '/app')).toEqual(['/app/old'])
  })
})
