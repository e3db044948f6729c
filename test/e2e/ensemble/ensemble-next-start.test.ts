import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import { ownJarName } from '../../lab/archive/own-jar.ts'
import { type Ensemble, startEnsemble } from '../../lab/ensemble/ensemble.ts'
import { labUnavailable } from '../../lab/lab.ts'
import { writeTo } from '../../lab/load/load.ts'
import { create } from '../../lab/load/writer.ts'
import { unless } from '../../utils/needs.ts'
import { openSite, type Site } from '../helpers/ensemble-site.ts'
import { abandon, expectPauseAt, restart, runToEnd, unwrap } from '../helpers/ensemble-upgrades.ts'
import { onNode } from '../helpers/lab-cluster.ts'
import type { Operator } from '../helpers/operator.ts'

const names = ['zk1', 'zk2', 'zk3']
const noLab = labUnavailable({ s3: false })
const zooCfg = '/opt/zookeeper/conf/zoo.cfg'
const javaEnv = '/opt/zookeeper/conf/java.env'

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
    ['a protection that Java fails with', dropIn('MemoryDenyWriteExecute=yes'), 'restrictions of its unit'],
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

      const { exit, stdout } = await operator.dcosctl(
        ['upgrade', '--to', '3.9.5', '--install-command', 'true', '--rehearse'],
        { timeout: 240 },
      )

      // The live server has started without Kerberos, so that it can't be tried is no pass.
      expect([exit, unwrap(stdout)]).toEqual([
        3,
        expect.stringContaining('not tried on zk2: its start needs the network'),
      ])
      expect(unwrap(stdout)).not.toContain('in a trial on zk2')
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
