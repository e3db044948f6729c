// What a node needs, and whether its next boot brings that. test/e2e/ensemble/ensemble-reboot.test.ts asks the real systemd.
import { describe, expect, test } from 'vitest'
import { withVariables } from '../../../../src/base/shell/script.ts'
import { parseKeyValues } from '../../../../src/cluster/dcos/key-values.ts'
import { compareMachineStates, machineScript, parseMachineState } from '../../../../src/cluster/host/machine-state.ts'
import { listNeededFolders } from '../../../../src/cluster/host/needs.ts'
import { judgeNextBoot, suggestMovingData } from '../../../../src/cluster/host/next-boot.ts'
import { fakeHost } from './fake-host.ts'

/** `mounts` has the lines of findmnt, parents first. ZooKeeper's data is in /srv/lib/data. */
function findNeeds(mounts: readonly string[], files: Record<string, string> = {}, variables = {}) {
  const { root, run } = fakeHost({
    mounts: ['ext4 / /dev/sda1', ...mounts].join('\n'),
    'bin/df': '',
    'bin/dirname': '#!/bin/sh\necho /',
    'bin/readlink': '#!/bin/sh\necho /srv/lib/data',
    'bin/systemd-escape': '#!/bin/sh\necho "$2" | cut -c 2- | tr / -',
    'bin/systemctl': "#!/bin/sh\nprintf '%s loaded active running\\n' kafka.service sshd.service sshd.socket",
    'bin/findmnt': `#!/bin/sh
awk -v path="$5/" '$2 == "/" || index(path, $2 "/") == 1 { line = $0 } END { print line }' "\${0%/*}/../mounts"`,
    ...files,
  })
  const script = machineScript.replaceAll(/\/proc\/(\[0-9\]|\$pid\/(cgroup|root))/g, `${root}$&`)
  const layout = { services: 'zookeeper/zookeeper/2181', dataDir: '/srv/lib/data', logDir: '/srv/lib/data', others: '' }
  return parseKeyValues(run(withVariables(script, { ...layout, ...variables })))
}

describe('what a node needs', () => {
  const srv = 'xfs /srv /dev/mapper/srv'

  test.each([
    ['the root', [], '-.mount'],
    ['a disk', [srv], 'srv.mount'],
    ['a self-bind on the root', ['ext4 /srv/lib/data /dev/sda1[/srv/lib/data]'], '-.mount'],
    ['a self-bind on a disk', [srv, 'xfs /srv/lib/data /dev/mapper/srv[/lib/data]'], 'srv.mount'],
    [
      'a self-bind within another',
      ['ext4 /srv/lib /dev/sda1[/srv/lib]', 'ext4 /srv/lib/data /dev/sda1[/srv/lib/data]'],
      '-.mount',
    ],
    ['a bind from another disk', ['xfs /srv/lib/data /dev/sdb[/srv/lib/data]'], 'srv-lib-data.mount'],
  ])('data on %s', (_, mounts, mountUnit) => {
    expect(listNeededFolders(findNeeds(mounts))[0]).toMatchObject({ path: '/srv/lib/data', mountUnit })
  })

  const broker = (mainClass: string, group: string) => ({
    'proc/7/cmdline': `java\0${mainClass}\0server.properties\0`,
    'proc/7/cgroup': `2:cpu:/\n1:name=systemd:/${group}\n`,
  })

  test.each(['kafka.Kafka', 'io.confluent.support.metrics.SupportedKafka'])(
    'its server, a login, and a broker %s',
    mainClass => {
      const needs = findNeeds([], broker(mainClass, 'system.slice/kafka.service')).getValues('needs')
      expect(needs).toEqual(['zookeeper.service', 'sshd.service sshd.socket', 'kafka.service'])
    },
  )

  test('a broker in a container needs no unit', () => {
    const inContainer = {
      ...broker('kafka.Kafka', 'system.slice/docker-0a1b.scope'),
      'proc/7/root/etc/hostname': 'kafka',
    }
    expect(findNeeds([], inContainer).getValues('without-unit')).toEqual([])
  })

  test('a broker needs a unit, unless it is a task of DC/OS', () => {
    const byHand = broker('kafka.Kafka', 'user.slice/session-3.scope')
    expect(findNeeds([], byHand).getValues('without-unit')).toEqual(["7 Kafka's broker"])
    expect(findNeeds([], byHand, { workDir: '/srv' }).getValues('without-unit')).toEqual([])
  })
})

describe('the next boot', () => {
  const judge = (...lines: readonly string[]) =>
    judgeNextBoot(parseKeyValues(['job=local-fs.target', ...lines].join('\n')), suggestMovingData, [
      { sourceIp: '10.0.0.2', destinationIp: '10.0.0.1', port: 3888 },
    ])
  const saved = (...rules: readonly string[]) => [
    'saved-rules=/rules.v4',
    ...['*filter', ':INPUT DROP [0:0]', ...rules, 'COMMIT'].map(rule => `saved-rule=${rule}`),
  ]
  const onSrv = 'data=xfs /srv srv.mount /srv/data'
  const fstab = (unit: string, state: string, kind = 'Requires', holder = '-.mount') => [
    `link=local-fs.target ${kind} ${unit}`,
    `source=${unit} ${state} ${holder} /dev/sdb`,
  ]

  test.each([
    ['a service with a job', ['needs=zk.service', 'job=zk.service']],
    [
      'a cycle of other units',
      [
        'needs=zk.service',
        'job=zk.service',
        'link=zk.service Requires basic.target',
        'cycle=basic.target',
        'cycle=a.socket',
      ],
    ],
    [
      'saved rules that let the members in',
      saved('# peers', '[3:180] -A INPUT -s 10.0.0.0/8 -p tcp -m multiport --dports 2888,3888 -j ACCEPT'),
    ],
    ['saved rules with a host name', saved('-A INPUT -s zk2 -j ACCEPT')],
    ['saved rules that insert', saved('-I INPUT -p tcp --dport 3888 -j ACCEPT')],
    ['another port that firewalld forgets', ['unsaved-port=8080/tcp', 'unsaved-port=3888/udp']],
    [
      'a service behind a socket',
      ['needs=docker.service', 'job=docker.socket', 'link=docker.socket Triggers docker.service'],
    ],
    ['one of two ways to log in', ['needs=sshd.service sshd.socket', 'job=sshd.socket']],
    ['a mount of fstab', [onSrv, ...fstab('srv.mount', 'present')]],
    [
      'a mount that a service requires',
      [onSrv, 'job=zk.service', 'link=zk.service Requires srv.mount', 'source=srv.mount present -.mount /dev/sdb'],
    ],
    ['a missing disk with nofail', fstab('old.mount', 'missing', 'Wants')],
    ['a dataset of ZFS', ['data=zfs /srv srv.mount /srv/data']],
  ])('brings %s', (_, lines) => {
    expect(judge(...lines)).toEqual({ problem: undefined, warning: undefined })
  })

  test.each([
    [['needs=zk.service', 'link=local-fs.target Wants zk.service'], 'a boot would not start zk'],
    [['needs=zk.service', 'came-up=zk.service disabled', 'edited=units'], 'a boot would not start zk'],
    [
      ['needs=d.service', 'job=d.socket', 'link=d.socket Triggers d.service', 'not-loaded=d.service'],
      'a boot would not start d',
    ],
    [['without-unit=7 ZooKeeper'], 'ZooKeeper has no systemd unit'],
    [
      ['needs=zk.service', 'cycle=zk.service', 'cycle=a.service'],
      'a boot may leave out zk, because a.service, zk.service wait for each other',
    ],
    [
      saved('-A INPUT -p tcp -m tcp --dport 22 -j ACCEPT'),
      'after a boot, the rules in /rules.v4 would close port 3888',
    ],
    [['unsaved-port=2888-3888/tcp'], 'after a boot, firewalld would close port 3888'],
    [['unsaved-name=zk2'], 'a boot lets cloud-init write /etc/hosts without zk2, and DNS does not help'],
    [['sshd=Bad option'], 'sshd would not start (Bad option)'],
    [['data=tmpfs /srv srv.mount /srv/data'], '/srv/data is in memory (tmpfs)'],
    [['data=ext4 / -.mount /tmp/zk'], '/tmp/zk is in /tmp, which a boot may empty'],
    [[onSrv], '/srv is mounted, but a boot would not mount it'],
    [[onSrv, 'came-up=srv.mount', 'edited=fstab'], '/srv is mounted, but a boot would not mount it'],
    [[onSrv, ...fstab('srv.mount', 'other')], 'a boot would mount /dev/sdb on /srv, not what is there now'],
    [
      [onSrv, ...fstab('srv.mount', 'present', 'Requires', 'big.mount')],
      '/srv is bound from /dev/sdb, whose disk a boot would not mount',
    ],
    [fstab('old.mount', 'missing'), 'its boot needs /dev/sdb for old.mount, and that does not exist'],
  ])('fails with %j', (lines, message) => {
    expect(judge(...lines).problem).toMatchObject({ message, suggestion: expect.anything() })
  })

  test('the advice unmasks a masked service, which systemd refuses to enable', () => {
    expect(judge('needs=ssh.service', 'needs=zk.service', 'not-loaded=ssh.service').problem?.suggestion).toBe(
      'run `systemctl unmask ssh; systemctl enable ssh; systemctl enable zk` there',
    )
  })

  test.each([
    [[], 'systemctl enable dcos.target'],
    [['job=dcos.target'], 'systemctl add-wants dcos.target dcos-marathon'],
  ])('a unit of DC/OS with %j needs %s', (jobs, command) => {
    expect(judge('needs=dcos-marathon.service', ...jobs).problem?.suggestion).toBe(`run \`${command}\` there`)
  })

  test.each([
    [[onSrv, 'came-up=srv.mount static', 'edited=units']],
    [['needs=zk.service', 'came-up=zk.service static']],
    [['without-unit=7 ZooKeeper', 'came-up=7']],
  ])('only warns of what the last one brought: %j', lines => {
    expect(judge(...lines)).toMatchObject({
      problem: undefined,
      warning: expect.stringContaining('came with the last boot'),
    })
  })
})

describe('after a boot', () => {
  const before = `needs=kafka.service\nactive=kafka.service running\nactive=cron.service running\nown-port=9999\nown-port=2888\nport=80
data=xfs /srv srv.mount /srv/data\nmount=/srv xfs rw /dev/sdb 1-2\nmount=/mnt nfs rw files:/a`
  const parse = (text: string) => parseMachineState(parseKeyValues(text), [2888])

  test.each([
    ['/dev/sdb', '/dev/sdc', []],
    ['own-port=2888', '', []],
    ['1-2', '3-4', [true]],
    ['xfs rw', 'xfs ro', [true]],
    ['active=kafka.service running', '', [true]],
    ['own-port=9999', '', [true]],
    ['active=cron.service running', '', [false]],
    ['\nport=80', '', [false]],
    ['mount=/mnt', '', [false]],
  ])('%j has become %j', (old, now, matters) => {
    expect(compareMachineStates(parse(before), parse(before.replace(old, now))).map(each => each.matters)).toEqual(
      matters,
    )
  })
})
