// @module-tag extended
// @module-tag long
// @module-tag rounds
// One ensemble goes from 3.4.14 to 3.8.6 while a client counts. Each test goes on where the one before it ended.
import { once } from 'node:events'
import { describe, expect, onTestFinished, test } from 'vitest'
import { ensureArchive } from '../../lab/archive/archive.ts'
import { labUnavailable } from '../../lab/lab.ts'
import { unless } from '../../utils/needs.ts'
import { succeeds } from '../helpers/ensemble-site.ts'
import { archiveFlags, confirm, expectRounds, succeedsAfterTrials, upgradeTo } from '../helpers/ensemble-upgrades.ts'
import { addAdvisedStartCommand, dataInInstallation, fourLayouts } from '../helpers/four-layouts.ts'
import { onNode } from '../helpers/lab-cluster.ts'

describe('an ensemble of four layouts', unless(labUnavailable({ s3: false })), () => {
  const scene = fourLayouts('3.4.14')
  const onEach = (script: string) => Promise.all(scene.ensemble.names.map(name => onNode(scene.site.lab, name, script)))

  test('a server that was started by hand is refused, with the line that the cluster file needs', () =>
    addAdvisedStartCommand(scene.operator, '3.5.10'))

  test('--plan changes nothing on the members, and --rehearse stops nobody', async () => {
    const list = () => onEach('find /opt/zookeeper* /var/lib/dcosctl /etc/systemd/system 2>/dev/null | sort')
    const before = await list()
    const flags = archiveFlags(ensureArchive('3.5.10'))

    expect(await succeeds(scene.operator, 'upgrade', ...flags, '--plan')).toContain('snapshot.trust.empty')
    expect(await list()).toEqual(before)
    await succeedsAfterTrials(scene.operator, 'upgrade', ...flags, '--rehearse')

    await expectRounds(scene.ensemble, scene.counter, '3.4.14', 0)
  })

  test('3.4.14 without a snapshot to 3.5.10', async () => {
    expect(
      await onEach(`find /var/lib/zookeeper ${dataInInstallation} -name 'snapshot.*' 2>/dev/null || true`),
    ).toContain('')

    await succeedsAfterTrials(scene.operator, ...upgradeTo('3.5.10'))

    await expectRounds(scene.ensemble, scene.counter, '3.5.10')
  })

  test('3.5.10 to 3.8.6, from a URL', async () => {
    const archive = ensureArchive('3.8.6')
    const program = `http.createServer((_, out) => fs.createReadStream(process.argv[1]).pipe(out))
      .listen(8000, '127.0.0.1', () => console.log('listening'))`
    const server = scene.site.lab.spawn([process.execPath, '-e', program, archive.file])
    onTestFinished(() => void server.kill())
    await once(server.stdout ?? server, 'data')
    const url = 'http://127.0.0.1:8000/zookeeper.tar.gz'

    await succeedsAfterTrials(scene.operator, 'upgrade', ...archiveFlags(archive, url), ...confirm)

    await expectRounds(scene.ensemble, scene.counter, '3.8.6')
  })

  test('and on to 3.9.5', { tags: ['endurance'] }, async () => {
    await succeedsAfterTrials(scene.operator, ...upgradeTo('3.9.5'))

    await expectRounds(scene.ensemble, scene.counter, '3.9.5')
  })
})
