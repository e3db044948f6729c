// The short story that CI tells on a ZooKeeper without DC/OS: init, check, a backup under load, a whole restore, and outages.
import { expect, onTestFinished, test } from 'vitest'
import { startEnsemble } from '../../lab/ensemble/ensemble.ts'
import { labUnavailable } from '../../lab/lab.ts'
import { startLoad, writeTo } from '../../lab/load/load.ts'
import { create } from '../../lab/load/writer.ts'
import { unless } from '../../utils/needs.ts'
import { expectServed, openSite, restoreAll, succeeds, takeBackup } from '../helpers/ensemble-site.ts'
import { expectNothingMissingToReadAsHealthy } from '../helpers/missing-answers.ts'

test(
  'after a restore, every member serves what clients had written when the backup was taken',
  unless(labUnavailable({ s3: false })),
  async () => {
    const site = await openSite(3)
    onTestFinished(() => site.close())
    // Other labs share the disk, and a server that waits for it longer than syncLimit drops its clients.
    const ensemble = await startEnsemble(site.lab, ['zk1', 'zk2', 'zk3'], {
      version: 'debian',
      settings: ['forceSync=no'],
    })
    const operator = await site.operatorFor('zk1')
    const load = await startLoad(ensemble)
    const backup = await takeBackup(operator)
    await load.stop()
    await writeTo(ensemble, create('/load/after-the-backup'))

    await succeeds(operator, ...restoreAll(backup.name))

    const written = await load.treeAt(backup.zxid)
    expect(written.size).toBeGreaterThan(0)
    await expectServed(ensemble, written)
    await succeeds(operator, 'check')

    await expectNothingMissingToReadAsHealthy(site.lab, operator, ['zk3', 'zk2'], ['zookeeper'])
  },
)
