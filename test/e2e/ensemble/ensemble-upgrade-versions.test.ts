// @module-tag extended
// @module-tag long
// One ensemble goes from 3.4.14 to 3.9.5 while a client counts. Each member is installed in another way.
// Each test goes on where the one before it ended.
import { once } from 'node:events'
import { copyFileSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import { parse, stringify } from 'yaml'
import { ensureArchive } from '../../lab/archive/archive.ts'
import { type Counter, startCounter } from '../../lab/counter/counter.ts'
import { type Ensemble, startEnsemble } from '../../lab/ensemble/ensemble.ts'
import { labUnavailable } from '../../lab/lab.ts'
import { unless } from '../../utils/needs.ts'
import { openSite, type Site, succeeds } from '../helpers/ensemble-site.ts'
import {
  archiveFlags,
  confirm,
  expectNoHarm,
  expectRounds,
  steadySeconds,
  succeedsAfterTrials,
  upgradeTo,
} from '../helpers/ensemble-upgrades.ts'
import { onNode } from '../helpers/lab-cluster.ts'
import type { Operator } from '../helpers/operator.ts'

const inside = '/opt/zookeeper/data'

describe('an ensemble of four layouts', unless(labUnavailable({ s3: false })), () => {
  let site: Site
  let ensemble: Ensemble
  let operator: Operator
  let counter: Counter

  beforeAll(async () => {
    site = await openSite(4, { steadySeconds })
    ensemble = await startEnsemble(
      site.lab,
      ['zk1', 'zk2', 'zk3', 'zk4'],
      { version: '3.4.14', archive: 'link', observers: ['zk4'], ownJar: true },
      {
        zk2: { archive: 'folder', owner: 'user', start: 'forking', dataDir: inside },
        zk3: { owner: 'user', start: 'zkServer.sh', dataDir: inside },
        zk4: { archive: 'folder', dataLogDir: '/opt/zookeeper/txlog' },
      },
    )
    ;[operator, counter] = await Promise.all([site.operatorFor('zk1'), startCounter(ensemble)])
  })
  afterAll(() => site?.close())

  const onEach = (script: string) => Promise.all(ensemble.names.map(name => onNode(site.lab, name, script)))

  test('a server that was started by hand is refused, with the line that the cluster file needs', async () => {
    const { exit, stderr } = await operator.dcosctl(upgradeTo('3.5.10'))

    expect(exit, stderr).toBe(10)
    const start = /start: (.*start-foreground)/.exec(stderr)?.[1]
    expect(start, stderr).toBeDefined()
    const file = parse(readFileSync(operator.configPath, 'utf8'))
    file.members[2].start = start
    writeFileSync(operator.configPath, stringify(file))
  })

  test('--plan changes nothing on the members, and --rehearse stops nobody', async () => {
    const list = () => onEach('find /opt/zookeeper* /var/lib/dcosctl /etc/systemd/system 2>/dev/null | sort')
    const before = await list()
    const flags = archiveFlags(ensureArchive('3.5.10'))

    expect(await succeeds(operator, 'upgrade', ...flags, '--plan')).toContain('snapshot.trust.empty')
    expect(await list()).toEqual(before)
    await succeedsAfterTrials(operator, 'upgrade', ...flags, '--rehearse')

    await expectRounds(ensemble, counter, '3.4.14', 0)
  })

  test('3.4.14 without a snapshot to 3.5.10', async () => {
    expect(await onEach(`find /var/lib/zookeeper ${inside} -name 'snapshot.*' 2>/dev/null || true`)).toContain('')

    await succeedsAfterTrials(operator, ...upgradeTo('3.5.10'))

    await expectRounds(ensemble, counter, '3.5.10')
  })

  test('3.5.10 to 3.8.6, from a URL', async () => {
    const archive = ensureArchive('3.8.6')
    const program = `http.createServer((_, out) => fs.createReadStream(process.argv[1]).pipe(out))
      .listen(8000, '127.0.0.1', () => console.log('listening'))`
    const server = site.lab.spawn([process.execPath, '-e', program, archive.file])
    onTestFinished(() => void server.kill())
    await once(server.stdout ?? server, 'data')
    const url = 'http://127.0.0.1:8000/zookeeper.tar.gz'

    await succeedsAfterTrials(operator, 'upgrade', ...archiveFlags(archive, url), ...confirm)

    await expectRounds(ensemble, counter, '3.8.6')
  })

  test('3.8.6 to 3.9.5', async () => {
    await succeedsAfterTrials(operator, ...upgradeTo('3.9.5'))

    await expectRounds(ensemble, counter, '3.9.5')
  })

  test('a rollback after the finished upgrade returns to 3.8.6, with all that was written since', async () => {
    await succeedsAfterTrials(operator, 'run', 'rollback', ...confirm)

    await expectRounds(ensemble, counter, '3.8.6')
  })

  test("the operator's own command installs 3.9.5 while the server is stopped", async () => {
    for (const { disk } of ensemble.hosts) copyFileSync(ensureArchive('3.9.5').file, join(disk, 'srv/new.tar.gz'))
    const command = [
      '! pgrep -x java',
      'cd /opt/zookeeper',
      'rm lib/zookeeper-*.jar',
      "tar -xzf /srv/new.tar.gz --strip-components=1 --no-same-owner --wildcards '*/lib/*'",
    ].join(' && ')

    await succeedsAfterTrials(operator, 'upgrade', '--to', '3.9.5', '--install-command', command, ...confirm)

    await expectRounds(ensemble, counter, '3.9.5')
  })

  test('node restart --members takes the observer first and the leader last', async () => {
    await succeedsAfterTrials(operator, 'node', 'restart', '--members', '--reason', 'a new heap size', ...confirm)

    await expectRounds(ensemble, counter, '3.9.5')
  })

  test('afterwards a backup works, and a member that boots comes back with the new version', async () => {
    await succeeds(operator, 'backup')
    await site.lab.node('zk2').reboot()

    await expectNoHarm(ensemble, counter, '3.9.5')
  })
})
