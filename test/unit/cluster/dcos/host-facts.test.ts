// What a node's host says of itself, as the script prints it on real ones.

import { execFileSync } from 'node:child_process'
import { describe, expect, test } from 'vitest'
import { readScript } from '../../../../src/base/shell/script.ts'
import { allHostFactsScript, parseHostFacts } from '../../../../src/cluster/dcos/host-facts.ts'
import { findClockSyncProblem, listMissingHostRequirements } from '../../../../src/cluster/dcos/host-problems.ts'

/** A certificate made for this test; the script turns line breaks into spaces. */
const certificate = [
  '-----BEGIN CERTIFICATE-----',
  'MIIBqzCCAVGgAwIBAgIUaspnfvKMy5lLdQTSOZuMQA3Z6CcwCgYIKoZIzj0EAwIwKjEQMA4GA1UECgwHT3JjaGFyZD',
  'EWMBQGA1UEAwwNREMvT1MgUm9vdCBDQTAgFw0yNjEyMTcxMzA0MTJaGA8yMDgxMDkxOTEzMDQxMlowKjEQMA4GA1UE',
  'CgwHT3JjaGFyZDEWMBQGA1UEAwwNREMvT1MgUm9vdCBDQTBZMBMGByqGSM49AgEGCCqGSM49AwEHA0IABHdE91l+fh',
  'ti2DR2AHj+9dRMzyCQFXj0T4tClsC8DI3EdIUf4XDBN4AaHQcei0c4+z+uo0k095yENiQuTTMhLoGjUzBRMB0GA1Ud',
  'DgQWBBQ5Rn+Z1AAP6ri+CaHj388JtU7qRTAfBgNVHSMEGDAWgBQ5Rn+Z1AAP6ri+CaHj388JtU7qRTAPBgNVHRMBAf',
  '8EBTADAQH/MAoGCCqGSM49BAMCA0gAMEUCIHCgk+fCr5X0c6w0pFqMRxv9YzOS14LQSvsxmFPotoE0AiEAoTN6m5eU',
  'Bhq1QgPV49viTAZaNuzBudjR3KxBf767jmo=',
  '-----END CERTIFICATE-----',
].join(' ')

const said = `swap=install_progress
systemd=Version=219
clock=yes
clock-check={"status":2,"checks":{"clock_sync":{"status":2,"output":"clock is off by 212 ms\\n"}}}
os=centos
version={ "version": "1.13.0" }
kernel=3.10.0-1160.el7.x86_64
memory=16266364
swapped=2048
disk /=8376320 4119552 /
disk /var/lib/dcos=104806400 9000000 /var/lib/my disk
noexec=/tmp
ipset=/sbin/ipset
ipv6=missing
zookeeper-journal=12 0 ended 124
mesos-starts=4
kernel-journal=0 3 0 ended 0
mode=permissive
ca=${certificate} -----BEGIN CERTIFICATE----- bm90IG9uZQ== -----END CERTIFICATE-----
password=usual
updates=yum-cron.service
unwanted=firewalld nscd
docker=19.03.13
docker-held=no
docker-answers=no
readable=
iam=0
trip 10.0.0.12=0.274
trip 10.0.0.13=
unit dcos-exhibitor=ExecMainStartTimestampMonotonic=8127361
unit dcos-marathon=NRestarts=7 ExecMainStartTimestampMonotonic=99127361
unit dcos-metronome=NRestarts=0 ExecMainStartTimestampMonotonic=0
`

test('everything that a host says is read', () => {
  expect(parseHostFacts(said)).toEqual({
    interruptedPackageSwap: 'install_progress',
    systemd: 219,
    osReleaseId: 'centos',
    version: '1.13.0',
    memoryKib: 16_266_364,
    swappedKib: 2048,
    // DC/OS' own check knows more than the kernel.
    clock: { isInSync: false, text: 'clock is off by 212 ms' },
    disks: [
      { folder: '/', totalKib: 8_376_320, freeKib: 4_119_552, mount: '/' },
      { folder: '/var/lib/dcos', totalKib: 104_806_400, freeKib: 9_000_000, mount: '/var/lib/my disk' },
    ],
    noexec: ['/tmp'],
    hasIpset: true,
    lacksNeededIpv6: true,
    hasIpv6: false,
    kernel: '3.10.0-1160.el7.x86_64',
    mode: 'permissive',
    mesosStarts: 4,
    // ZooKeeper's journal was too long to be read to its end: what was not found may be in the rest.
    slowFsyncs: 12,
    lenErrorCount: undefined,
    oomKillCount: 0,
    hungTasks: 3,
    kernelAllocFailures: 0,
    caCertificates: [{ subject: 'O=Orchard, CN=DC/OS Root CA', expiresAt: expect.any(Date) }],
    hasDefaultPassword: true,
    autoUpdaters: ['yum-cron.service'],
    unwantedUnits: ['firewalld', 'nscd'],
    docker: '19.03.13',
    isDockerHeld: false,
    isDockerResponsive: false,
    readable: [],
    scheduledReboots: [],
    iamRanges: 0,
    rttMsByMaster: { '10.0.0.12': 0.274 },
    starts: {
      'dcos-exhibitor': { last: 8_127_361, restarts: undefined },
      'dcos-marathon': { last: 99_127_361, restarts: 7 },
    },
  })
})

test('what a host does not tell is not known, and not taken for healthy', () => {
  expect(parseHostFacts('Welcome!\nclock=\niam=silent\nkernel-journal=0 0 0 ended 127\n')).toMatchObject({
    systemd: undefined,
    clock: undefined,
    memoryKib: undefined,
    swappedKib: undefined,
    disks: [],
    slowFsyncs: undefined,
    oomKillCount: undefined,
    hasDefaultPassword: undefined,
    iamRanges: 'silent',
    starts: {},
  })
})

test('the script runs in a plain POSIX shell and ends well on a machine without DC/OS', () => {
  const { disks, starts } = parseHostFacts(execFileSync('/bin/sh', { input: allHostFactsScript, encoding: 'utf8' }))
  expect(disks.find(({ folder }) => folder === '/')?.totalKib).toBeGreaterThan(0)
  expect(starts).toEqual({})
})

describe('a /tmp without exec', () => {
  const missing = (version: string | undefined, noexec = ['/tmp']) =>
    listMissingHostRequirements({ ...parseHostFacts(said), version, noexec })

  test.each(['1.11.11', '1.12.4', '1.13.1', '1.13.10', '2.0.0', '2.2.1'])('is no obstacle for %s', version => {
    expect(missing(version)).toEqual([])
  })

  test.each(['1.10.11', '1.11.10', '1.12.3', '1.13.0', undefined])('is one for %s', version => {
    expect(missing(version)).toEqual(['nothing can be executed in /tmp'])
  })

  test('does not excuse the folders of DC/OS', () => {
    expect(missing('2.2.1', ['/tmp', '/var/lib/dcos'])).toEqual(['nothing can be executed in /var/lib/dcos'])
  })
})

describe('the metrics of CockroachDB', () => {
  /** These lines are as 19.2.7 prints them. */
  const metrics = (liveNodes: number, underreplicated: number, copies = 26) => `# TYPE liveness_livenodes gauge
liveness_livenodes ${liveNodes}.0
replicas{store="3"} ${copies}.0
replicas_leaders{store="3"} 0.0
ranges_unavailable{store="3"} 0.0
ranges_underreplicated{store="3"} ${underreplicated}.0
`

  test.each([
    ['all members run', metrics(3, 0), 0],
    ['one is down', metrics(2, 26), 26],
    ['two are down, so that nobody counts', metrics(0, 0), 'no-majority'],
    ['this one has joined with an empty disk', metrics(3, 0, 0), 'no-copies'],
    ['nothing answers', '', 'silent'],
  ])('are summarized when %s', (_, input, wanted) => {
    const summary = execFileSync(
      '/bin/sh',
      ['-c', `${readScript(import.meta, '../../../../src/cluster/dcos/scripts/node-state.sh')}summarizeIamMetrics`],
      { input, encoding: 'utf8' },
    )

    expect(parseHostFacts(`iam=${summary}`).iamRanges).toBe(wanted)
  })
})

test.each([
  ['true', 'not in sync'],
  ['', 'not in sync'],
  ['false', { message: 'not in sync, which check_time allows', severity: 'warning' }],
])('a clock that the kernel calls unsynchronized, with check_time %j', (checkTime, problem) => {
  expect(findClockSyncProblem(parseHostFacts(`clock=no\ncheck-time=${checkTime}\n`))).toEqual(problem)
})
