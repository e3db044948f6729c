// @module-tag extended
// @module-tag long
// Faults of an ensemble that show only at the next start, and changes that show only afterwards.
import { execFileSync } from 'node:child_process'
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import { ensureArchive } from '../../lab/archive/archive.ts'
import { ownJarName } from '../../lab/archive/own-jar.ts'
import { startCounter } from '../../lab/counter/counter.ts'
import { type Ensemble, startEnsemble } from '../../lab/ensemble/ensemble.ts'
import { copyFiles } from '../../lab/ensemble/install.ts'
import type { LayoutOptions } from '../../lab/ensemble/layout.ts'
import { labUnavailable } from '../../lab/lab.ts'
import { servedChildren, startLoad, withTtl, writeTo } from '../../lab/load/load.ts'
import { create } from '../../lab/load/writer.ts'
import { unless } from '../../utils/needs.ts'
import { scratch } from '../../utils/scratch.ts'
import { openSite, type Site, succeeds } from '../helpers/ensemble-site.ts'
import {
  abandon,
  archiveFlags,
  confirm,
  expectNoHarm,
  expectPauseAt,
  restart,
  runToEnd,
  unwrap,
  upgradeTo,
} from '../helpers/ensemble-upgrades.ts'
import { onNode } from '../helpers/lab-cluster.ts'
import type { Operator } from '../helpers/operator.ts'

const names = ['zk1', 'zk2', 'zk3']
const noLab = labUnavailable({ s3: false })
const zooCfg = '/opt/zookeeper/conf/zoo.cfg'
const javaEnv = '/opt/zookeeper/conf/java.env'

async function openEnsemble(layout: LayoutOptions, exceptions: Record<string, LayoutOptions> = {}, before = ':') {
  const site = await openSite(3, { withinSeconds: 60 })
  onTestFinished(() => site.close())
  const onEach = (script: string) => Promise.all(names.map(name => onNode(site.lab, name, script)))
  await onEach(before)
  const ensemble = await startEnsemble(site.lab, names, layout, exceptions)
  return { site, ensemble, onEach, operator: await site.operatorFor('zk1'), listPids: () => onEach('pgrep -x java') }
}

describe('a fault that the running server does not notice', unless(noLab), () => {
  let site: Site
  let ensemble: Ensemble
  let operator: Operator
  const onZk2 = (script: string) => onNode(site.lab, 'zk2', script)

  beforeAll(async () => {
    site = await openSite(3)
    const layout = {
      version: '3.8.6',
      archive: 'link',
      start: 'forking',
      dataLogDir: '/var/lib/txlog',
      ownJar: true,
    } as const
    ensemble = await startEnsemble(site.lab, names, layout)
    operator = await site.operatorFor('zk1')
    await writeTo(ensemble, create('/kept'), create('/kept/large', 'x'.repeat(100_000)))
    await onZk2('cp -a /opt/zookeeper/conf /root/conf; cat /etc/hosts >/root/hosts')
  })
  afterAll(() => site?.close())

  const dropIn = (line: string) =>
    `mkdir -p /etc/systemd/system/zookeeper.service.d && printf '[Service]\\n${line}\\n' >/etc/systemd/system/zookeeper.service.d/a.conf && systemctl daemon-reload`
  const undo = `cat /root/hosts >/etc/hosts; cp -a /root/conf/. /opt/zookeeper/conf; rm -rf /etc/systemd/system/zookeeper.service.d /var/lib/zookeeper/version-2/log.* /var/lib/txlog/version-2/log.7ff00000001
    chown -R zookeeper: /var/log/zookeeper; [ ! -e /root/epoch ] || { cat /root/epoch >/var/lib/zookeeper/version-2/currentEpoch; rm /root/epoch; }; systemctl daemon-reload`

  test.each([
    [
      'a comment after a value',
      `echo 'autopurge.purgeInterval=1 # hours' >>${zooCfg}`,
      'For input string: "1 # hours"',
    ],
    [
      'a log among the snapshots',
      'cp -a /var/lib/txlog/version-2/log.* /var/lib/zookeeper/version-2',
      'Snapshot directory has log files',
    ],
    [
      'an epoch file that is empty',
      'cd /var/lib/zookeeper/version-2; cp currentEpoch /root/epoch; : >currentEpoch',
      'currentEpoch',
    ],
    [
      'an option that Java lacks',
      `echo 'SERVER_JVMFLAGS=-XX:+UseConcMarkSweepGC' >>${javaEnv}`,
      "Unrecognized VM option 'UseConcMarkSweepGC'",
    ],
    ['a Java that is gone', `echo JAVA_HOME=/usr/lib/jvm/gone >>${javaEnv}`, '/usr/lib/jvm/gone/bin/java'],
    ['a limit below the size of a znode', `echo 'JVMFLAGS=-Djute.maxbuffer=4096' >>${javaEnv}`, 'Unreasonable length'],
    ['a log folder of root', 'chown -R root: /var/log/zookeeper', 'Permission denied'],
    [
      'the port of another program',
      `echo 'JVMFLAGS=-javaagent:/opt/zookeeper/lib/${ownJarName}=22' >>${javaEnv}; ${dropIn('User=root')}`,
      'needs port 22, which another program has',
    ],
    ['an environment file that is missing', dropIn('EnvironmentFile=/etc/default/gone'), 'needs /etc/default/gone'],
    ['a name that leads to loopback', `echo '127.0.1.1 zk2' | cat - /root/hosts >/etc/hosts`, 'on loopback only'],
    [
      'a required unit that fails',
      `printf '[Service]\\nType=oneshot\\nExecStart=/bin/test -e /gone\\n' >/etc/systemd/system/secrets.service; ${dropIn('[Unit]\\nRequires=secrets.service')}`,
      '/bin/test of secrets.service exits with 1',
    ],
    ['a required unit that is missing', dropIn('[Unit]\\nRequires=gone.mount'), 'gone.mount is not-found'],
    ['an output file without its folder', dropIn('StandardOutput=append:/gone/zk.log'), 'needs the folder /gone'],
    ['a user that is missing', dropIn('User=gone'), 'there is no user gone'],
    [
      'a hardened unit',
      dropIn('ProtectSystem=strict\\nReadWritePaths=/var/lib/zookeeper /var/lib/txlog'),
      'Read-only file system',
    ],
    ['a start that leaves the foreground', dropIn('Type=simple'), 'without Type=forking'],
  ])('%s stops no server', async (_, plant, says) => {
    const pid = await onZk2('pgrep -x java')
    onTestFinished(async () => {
      await onZk2(undo)
      await operator.dcosctl(abandon)
    })
    await onZk2(plant)

    const said = await expectPauseAt(operator, 'start/trial', restart('zk2'))

    expect(said).toContain(says)
    expect(await onZk2('pgrep -x java')).toBe(pid)
  })

  test.each(['kdc.example.org', '192.0.2.88', '127.0.0.1'])(
    'is not assumed if the start needs the KDC %s',
    async kdc => {
      onTestFinished(() => onZk2(undo).then(() => {}))
      // Version 2 of the format, with one AES key of zk@LAB.
      const keytab = `0502 00000028 0001 0003${Buffer.from('LAB').toString('hex')} 00027a6b 00000001 00000000 01 0011 0010${'ab'.repeat(16)}`
      const jaas =
        'Server { com.sun.security.auth.module.Krb5LoginModule required useKeyTab=true storeKey=true keyTab="/etc/zk.keytab" principal="zk@LAB"; };'
      await onZk2(`echo ${Buffer.from(keytab.replaceAll(' ', ''), 'hex').toString('base64')} | base64 -d >/etc/zk.keytab; echo '${jaas}' >/etc/jaas.conf
      echo 'JVMFLAGS="-Djava.security.auth.login.config=/etc/jaas.conf -Djava.security.krb5.realm=LAB -Djava.security.krb5.kdc=${kdc}"' >>${javaEnv}`)

      const { stderr } = await operator.dcosctl(
        ['upgrade', '--to', '3.9.5', '--install-command', 'true', '--rehearse'],
        { timeout: 240 },
      )

      expect(unwrap(stderr)).toContain('not tried on zk2: its start needs the network')
    },
  )

  test('does not keep another member down, and is no alarm once it is repaired', async () => {
    await onZk2(`echo 'tickTime=soon' >>${zooCfg}`)
    await ensemble.stop(['zk3'])

    await expectPauseAt(operator, 'members/zk2/trial', restart('zk2', 'zk3'))

    expect(await ensemble.modeOf('zk3')).toBeDefined()
    await onZk2('mkdir /srv/my-disk && mount -t tmpfs disk /srv/my-disk')
    const hardened =
      'ExecStartPre=/bin/systemd-notify --status=starting\\nNotifyAccess=all\\nProtectSystem=strict\\nProtectHome=yes\\nPrivateTmp=yes\\nLogsDirectory=zookeeper\\nReadWritePaths=/var/lib/zookeeper /var/lib/txlog\\n[Unit]\\nRequiresMountsFor=/srv/my-disk'
    await onZk2(`${undo}; ${dropIn(hardened)}`)
    expect(await runToEnd(operator, 'run', 'resume', '--verbose')).toContain('(tried on zk2)')
  })
})

test.for<[string, LayoutOptions, Record<string, LayoutOptions>?]>([
  ['3.4.14', { version: '3.4.14' }, { zk2: { start: 'nohup' }, zk3: { archive: 'folder', start: 'zkServer.sh' } }],
  ["Debian's", { version: 'debian' }, { zk3: { start: 'zkServer.sh' } }],
  [
    'a dynamic 3.9.6',
    { version: '3.9.6', dynamic: true, settings: [withTtl, 'snapCount=200'], dataLogDir: '/srv/txlog' },
    { zk2: { archive: 'link', ownJar: true, javaOptions: [`-javaagent:/opt/zookeeper/lib/${ownJarName}=7071`] } },
  ],
])('%s under load is no alarm', { ...unless(noLab) }, async ([, layout, exceptions]) => {
  const { ensemble, operator } = await openEnsemble(layout, exceptions, '[ $(hostname) != zk2 ] || ln -sf bash /bin/sh')
  await startLoad(ensemble, { ballast: 20 })

  // The load writes through zk1, and ends with it.
  const said =
    (await runToEnd(operator, ...restart('zk2', 'zk3', '--verbose'))) +
    (await runToEnd(operator, ...restart('zk1', '--verbose')))

  expect(said).toMatch(/\(tried on zk\d and zk\d\).*\(tried on zk1\)/)
  expect(said.match(/nothing has changed/g), said).toHaveLength(3)
})

test(
  '3.9.6 keeps logins with DIGEST-MD5, and an option that is lost pauses after one member',
  unless(noLab),
  async () => {
    const jaas = 'Server { org.apache.zookeeper.server.auth.DigestLoginModule required user_kafka="secret"; };'
    const { operator, onEach, listPids, ensemble } = await openEnsemble(
      { version: '3.9.5', archive: 'link', javaOptions: ['-Djava.security.auth.login.config=/etc/jaas.conf'] },
      {},
      `echo '${jaas}' >/etc/jaas.conf`,
    )
    await onEach(`echo 'JVMFLAGS=-Djute.maxbuffer=8000000' >>/opt/zookeeper/bin/zkEnv.sh`)
    expect(await runToEnd(operator, ...restart('--members'))).toContain(
      'it has the new JVM option -Djute.maxbuffer=8000000',
    )
    const pids = await listPids()

    await onEach(`echo fips-mode=true >>${zooCfg}`)
    const rehearsed = await operator.dcosctl(['upgrade', ...archiveFlags(ensureArchive('3.9.6')), '--rehearse'], {
      timeout: 240,
    })
    expect(unwrap(rehearsed.stdout + rehearsed.stderr)).toMatch(
      /in a trial on .* no longer lets clients log in with DIGEST-MD5/,
    )
    expect(rehearsed.exit).not.toBe(0)
    await onEach(`sed -i '$d' ${zooCfg}`)
    expect(await listPids()).toEqual(pids)

    const said = await expectPauseAt(operator, /^members\/zk\d\/same$/, upgradeTo('3.9.6'))

    expect(said).toMatch(/Found: it has lost the JVM option -Djute.maxbuffer=8000000\./)
    expect((await listPids()).filter(pid => !pids.includes(pid))).toHaveLength(1)
    await succeeds(
      operator,
      'run',
      'resume',
      '--override',
      /--override (\S+)/.exec(said)?.[1] ?? '',
      '--reason',
      'not needed',
    )
    expect(await onEach(`grep fips ${zooCfg}`)).toEqual(names.map(() => expect.stringContaining('fips-mode=false')))
    await ensemble.untilServing()
  },
)

test('a log file goes on in 3.8, and no older version gets a write that it would skip', unless(noLab), async () => {
  const log = '/var/log/zookeeper/zookeeper.log'
  const { operator, onEach, ensemble, listPids, site } = await openEnsemble({ version: '3.5.10', archive: 'link' })
  const log4j = `log4j.rootLogger=INFO,file\\nlog4j.appender.file=org.apache.log4j.RollingFileAppender\\nlog4j.appender.file.File=${log}\\nlog4j.appender.file.layout=org.apache.log4j.SimpleLayout\\n`
  await onEach(`printf '${log4j}' >/opt/zookeeper/conf/log4j.properties`)
  await succeeds(operator, ...restart('--members'))

  await succeeds(operator, ...upgradeTo('3.8.6'))

  for (const lines of await onEach(`cat ${log}`)) expect(lines).toContain('version=3.8.6')
  await writeTo(ensemble, create('/plain'), { ...create('/in-multi'), withStat: true })
  const pids = await listPids()
  const { exit, stderr } = await operator.dcosctl(['run', 'rollback', ...confirm])
  expect([exit, unwrap(stderr)]).toEqual([10, expect.stringContaining('a multi that it would silently skip')])
  // The trial needs no list to see that.
  await onNode(site.lab, 'zk2', 'ln -sfT apache-zookeeper-3.5.10-bin /opt/zookeeper')
  expect(await expectPauseAt(operator, 'start/trial', restart('zk2'))).toMatch(
    /another tree than its files hold: \/(in-multi|plain) is missing/,
  )
  expect(await listPids()).toEqual(pids)
  expect(await servedChildren(ensemble, 'zk2', '/')).toContain('/in-multi')
})

const debianVersions = noLab
  ? []
  : [...execFileSync('apt-cache', ['madison', 'zookeeper'], { encoding: 'utf8' }).matchAll(/\| *(\S+) \|/g)].map(
      ([, version]) => version,
    )
const [newest, oldest] = [debianVersions[0], debianVersions.at(-1)]

test(
  "Debian's package is updated on three members",
  unless(noLab ?? (newest === oldest ? 'apt knows only one version of zookeeper' : undefined)),
  async () => {
    const { operator, onEach, ensemble } = await openEnsemble({ version: 'debian' })
    for (const version of [oldest, newest]) {
      const cwd = scratch()
      const packages = ['zookeeper', 'zookeeperd', 'libzookeeper-java'].map(name => `${name}=${version}`)
      execFileSync('apt-get', ['download', ...packages], { cwd, stdio: 'pipe' })
      for (const host of ensemble.hosts) copyFiles(cwd, host, `/srv/${version}`)
    }
    const install = (version?: string) => `dpkg --force-depends --force-confold -i /srv/${version}/*.deb`
    const listVersions = async () =>
      (await onEach('dpkg-query -W libzookeeper-java | cut -f 2')).map(text => text.trim())
    await succeeds(operator, ...restart('--members', '--install-command', install(oldest)))
    expect(await listVersions()).toEqual(names.map(() => oldest))
    await onEach('systemd-run --unit=broker -p Requires=zookeeper.service -p After=zookeeper.service sleep infinity')
    const counter = await startCounter(ensemble)

    const skipped = await runToEnd(
      operator,
      'upgrade',
      '--to',
      '3.8.0',
      '--install-command',
      install(newest),
      ...confirm,
    )

    expect(unwrap(skipped)).toMatch(/Your command is not run on .* dcosctl node restart --members --install-command/)
    const said = await expectPauseAt(operator, /same$/, restart('--members', '--install-command', install(newest)))
    expect(said).toMatch(/broker.service (has stopped|was restarted)/)
    await succeeds(operator, ...abandon)
    const quietly = `printf '#!/bin/sh\\nexit 101\\n' >/usr/sbin/policy-rc.d; chmod +x /usr/sbin/policy-rc.d; ${install(newest)} && rm /usr/sbin/policy-rc.d`
    await succeeds(operator, ...restart('--members', '--install-command', quietly))
    expect(await listVersions()).toEqual(names.map(() => newest))
    await expectNoHarm(ensemble, counter, '3.8.0')
  },
)
