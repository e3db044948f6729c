// @module-tag extended
// @module-tag long
// @module-tag rounds
// One ensemble goes from 3.8.6 to 3.9.5, back, and there again while a client counts.
// Each test goes on where the one before it ended.
import { copyFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, test } from 'vitest'
import { ensureArchive } from '../../lab/archive/archive.ts'
import { labUnavailable } from '../../lab/lab.ts'
import { unless } from '../../utils/needs.ts'
import { succeeds } from '../helpers/ensemble-site.ts'
import { confirm, expectNoHarm, expectRounds, succeedsAfterTrials, upgradeTo } from '../helpers/ensemble-upgrades.ts'
import { addAdvisedStartCommand, fourLayouts } from '../helpers/four-layouts.ts'

describe('an ensemble of four layouts', unless(labUnavailable({ s3: false })), () => {
  const scene = fourLayouts('3.8.6')

  test('a server that was started by hand is refused, with the line that the cluster file needs', () =>
    addAdvisedStartCommand(scene.operator, '3.9.5'))

  test('3.8.6 to 3.9.5', async () => {
    await succeedsAfterTrials(scene.operator, ...upgradeTo('3.9.5'))

    await expectRounds(scene.ensemble, scene.counter, '3.9.5')
  })

  test('a rollback after the finished upgrade returns to 3.8.6, with all that was written since', async () => {
    await succeedsAfterTrials(scene.operator, 'run', 'rollback', ...confirm)

    await expectRounds(scene.ensemble, scene.counter, '3.8.6')
  })

  test("the operator's own command installs 3.9.5 while the server is stopped", async () => {
    for (const { disk } of scene.ensemble.hosts) copyFileSync(ensureArchive('3.9.5').file, join(disk, 'srv/new.tar.gz'))
    const command = [
      '! pgrep -x java',
      'cd /opt/zookeeper',
      'rm lib/zookeeper-*.jar',
      "tar -xzf /srv/new.tar.gz --strip-components=1 --no-same-owner --wildcards '*/lib/*'",
    ].join(' && ')

    await succeedsAfterTrials(scene.operator, 'upgrade', '--to', '3.9.5', '--install-command', command, ...confirm)

    await expectRounds(scene.ensemble, scene.counter, '3.9.5')
  })

  test('node restart --members takes the observer first and the leader last', { tags: ['endurance'] }, async () => {
    await succeedsAfterTrials(scene.operator, 'node', 'restart', '--members', '--reason', 'a new heap size', ...confirm)

    await expectRounds(scene.ensemble, scene.counter, '3.9.5')
  })

  test('afterwards a backup works, and a member that boots comes back with the new version', async () => {
    await succeeds(scene.operator, 'backup')
    await scene.site.lab.node('zk2').reboot()

    await expectNoHarm(scene.ensemble, scene.counter, '3.9.5')
  })
})
