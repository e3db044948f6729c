// @module-tag slow
// The script that looks for causes on a node, run in a folder that stands for the node's disk.
import { uptime } from 'node:os'
import { expect, test } from 'vitest'
import { buildNodeDiagnosticsScript, parseNodeDiagnostics } from '../../../../src/cluster/host/node-diagnostics.ts'
import { buildMemberServiceLayout, dcosServiceLayout } from '../../../../src/cluster/host/service-layout.ts'
import { collectNodeEvidence } from '../../../../src/health/causes/collect-evidence.ts'
import { fakeContext } from '../../../utils/fake-world.ts'
import { fakeHost } from './fake-host.ts'

const diagnose = (files: Record<string, string>) =>
  parseNodeDiagnostics(fakeHost(files).run(buildNodeDiagnosticsScript(dcosServiceLayout)), String)

const master = { 'etc/mesosphere/roles/master': '' }
const log = 'var/lib/dcos/mesos/master/replicated_log'
const opened = { [`${log}/CURRENT`]: 'MANIFEST-000002\n', [`${log}/LOG`]: 'Delete type=3', [`${log}/000003.log`]: '' }

test.each([
  ['is missing', master, true],
  ['was only opened', { ...master, ...opened }, true],
  ['has a record', { ...master, ...opened, [`${log}/000003.log`]: 'x' }, undefined],
  ['was compacted', { ...master, ...opened, [`${log}/000005.ldb`]: 'x' }, undefined],
  ['would be that of an agent', {}, undefined],
])('a replicated log that %s', (_, files, isEmpty) => {
  expect(diagnose(files).hasEmptyReplicatedLog).toBe(isEmpty)
})

/** An agent between two starts, whose process has logged these lines. */
function crashedAgent(...lines: readonly string[]) {
  const host = fakeHost()
  const entry = (source: string, text: string) => `[${(uptime() - 1).toFixed(6).padStart(12)}] a1 ${source}: ${text}`
  const journal = [
    entry('systemd[1]', 'Started Mesos Agent.'),
    ...lines.map(line => entry('mesos-agent[7]', line)),
    entry('systemd[1]', 'dcos-mesos-slave.service: main process exited, code=killed, status=6/ABRT'),
  ]
  host.prints('journalctl', journal.toReversed().join('\n'))
  host.prints('systemctl', 'ActiveState=activating\nSubState=auto-restart\n')
  return host
}

test('a known error is quoted, however much was logged after it', () => {
  const noise = Array.from({ length: 500 }, (_, at) => [`line ${at}`, `    @ 0x7f${at}`]).flat()
  const output = crashedAgent('mkdir: No space left on device', ...noise).run(
    buildNodeDiagnosticsScript(dcosServiceLayout),
  )

  expect(parseNodeDiagnostics(output, String).units).toMatchObject([
    {
      state: 'restarting',
      unit: 'dcos-mesos-slave',
      exit: { exitText: 'signal ABRT' },
      log: 'mkdir: No space left on device',
    },
  ])
  expect(output.split('\n').length).toBeLessThan(70)
})

test.each([
  ['can be read', { command: 'echo ops:swordfish' }, 'no login as *** to zk://***@m1, password=***'],
  ["can't be read", { command: 'false' }, undefined],
])("a quoted line has no secret, if the cluster file's secrets %s", async (_, auth, quoted) => {
  const host = crashedAgent('no login as swordfish to zk://ann:letmein@m1, password=hunter22')
  const { ctx, node } = fakeContext({ file: { zookeeper: { auth } } })
  const run = async (script: string) => ({ exit: 0, stdout: host.run(script), stderr: '' })
  const hosts = { ...ctx.hosts, host: async () => ({ ...node('a1').host, run }) }

  const { units } = await collectNodeEvidence({ ...ctx, hosts }, 'a1')

  expect(units).toMatchObject([{ exit: { exitText: 'signal ABRT' }, log: quoted }])
})

test("Java's message is quoted with the root of its exception", () => {
  const host = crashedAgent(
    'ERROR QuorumPeer - Unable to load database on disk',
    'java.io.IOException: while reading',
    '\tat org.apache.Loader.load(Loader.java:1)',
    'Caused by: java.io.EOFException',
    'java.lang.RuntimeException: Unable to run quorum server',
  )

  expect(parseNodeDiagnostics(host.run(buildNodeDiagnosticsScript(dcosServiceLayout)), String).units).toMatchObject([
    { log: 'ERROR QuorumPeer - Unable to load database on disk | Caused by: java.io.EOFException' },
  ])
})

const damaged = 'ERROR QuorumPeer - Unable to load database on disk'
const crashed = [damaged, 'ERROR QuorumPeerMain - Unexpected exception, exiting abnormally']

test.each([
  ['has just crashed', crashed, 2, damaged],
  ['has crashed, and logged much at its next start', [...crashed, ...Array(100).fill('INFO reading')], 2, damaged],
  ['has only refused a client', ['java.io.IOException: Unreasonable length = 2000000'], 2, undefined],
  ['has run for long, so that its journal is not read', crashed, 9000, undefined],
])('a ZooKeeper that listens under an old Exhibitor, and %s', (_, lines, ageSeconds, quoted) => {
  const host = fakeHost({ ...master, uptime: '90000.00 0\n' })
  const journal = lines.map(line => `[89995.000000] m1 java[7]: ${line}`)
  host.prints('journalctl', journal.toReversed().join('\n'))
  host.prints('systemctl', 'ActiveState=active\nSubState=running\nNRestarts=0\nExecMainStartTimestampMonotonic=1\n')
  host.prints('ss', 'LISTEN 0 50 *:2181 *:* users:(("java",pid=99999999,fd=5))\n')
  host.prints('ps', `   ${ageSeconds}\n`, '99999999')
  const script = buildNodeDiagnosticsScript(dcosServiceLayout).replaceAll('/proc/uptime', `${host.root}/uptime`)

  const [zookeeper] = parseNodeDiagnostics(host.run(script), String).units

  expect(zookeeper).toMatchObject({ unit: 'dcos-exhibitor', closedPort: undefined, log: quoted })
})

test.each([
  ['has failed', 'failed', [], [{ unit: 'dcos-net', isStopped: true }]],
  ['is not installed', undefined, [], []],
  ['has crashed once', 'activating', ['main'], []],
  ['keeps crashing', 'activating', ['main', 'main'], [{ isStopped: false, exit: { exitCount: 2 } }]],
  ['is up between two crashes', 'active', ['main', 'main'], [{ isStopped: false, exit: { exitCount: 2 } }]],
  ['waits for other units', 'activating', ['control', 'control'], []],
])('a further unit that %s', (_, state, ends, failing) => {
  const host = fakeHost({ ...master, ...(state && { 'etc/systemd/system/dcos-net.service': '' }) })
  const entry = (text: string) => `[${(uptime() - 1).toFixed(6)}] a1 systemd[1]: ${text}`
  const journal = ends.flatMap(which => ['Starting D...', `d.service: ${which} process exited, code=exited status=1`])
  host.prints('journalctl', journal.map(entry).toReversed().join('\n'))
  host.prints('systemctl', `ActiveState=${state ?? 'failed'}\n`, 'dcos-net')

  const { failingUnits } = parseNodeDiagnostics(host.run(buildNodeDiagnosticsScript(dcosServiceLayout)), String)

  expect(failingUnits).toMatchObject(failing)
})

test('a further unit that systemd says nothing of is unchecked', () => {
  const host = fakeHost({ ...master, 'etc/systemd/system/dcos-net.service': '' })
  host.prints('systemctl', '', 'dcos-net')

  expect(parseNodeDiagnostics(host.run(buildNodeDiagnosticsScript(dcosServiceLayout)), String)).toMatchObject({
    failingUnits: [],
    uncheckedUnits: [{ unit: 'dcos-net', silentProgram: 'systemctl' }],
  })
})

test("an empty line in a unit's command does not give its state to the next unit", () => {
  const units = { 'etc/systemd/system/dcos-net.service': '', 'etc/systemd/system/dcos-adminrouter.service': '' }
  const host = fakeHost({ ...master, ...units })
  const show = 'ExecStart={ path=/bin/sh ; argv[]=sh -c a\n\nb }\nActiveState=failed\n'
  host.prints('systemctl', `${show}\n${show}`, 'dcos-net')

  const { failingUnits } = parseNodeDiagnostics(host.run(buildNodeDiagnosticsScript(dcosServiceLayout)), String)

  expect(failingUnits?.map(({ unit }) => unit).toSorted()).toEqual(['dcos-adminrouter', 'dcos-net'])
})

test('a disk without inodes is told from one without space', () => {
  const host = fakeHost()
  const table = (free: number, mount: string) => `echo 'Filesystem Size'; echo '/dev/a 900000 1 ${free} 1% ${mount}'`
  host.write('bin/df', `#!/bin/sh\ncase $1 in -Pk) ${table(5, '/a')} ;; *) ${table(0, '/b')} ;; esac\n`)

  const { fullDisks } = parseNodeDiagnostics(host.run(buildNodeDiagnosticsScript(dcosServiceLayout)), String)

  expect(fullDisks.map(({ mount, lacksInodes }) => `${mount} ${lacksInodes}`)).toEqual(['/a undefined', '/b true'])
})

test('a server without a unit runs if it listens', () => {
  const host = fakeHost()
  const layout = buildMemberServiceLayout({ clientPort: 9, runAs: 'root', dataDir: `${host.root}/it's here` })
  const look = () => parseNodeDiagnostics(host.run(buildNodeDiagnosticsScript(layout)), String).units

  expect(look()).toMatchObject([{ service: 'zookeeper', unit: undefined, state: 'stopped' }])
  host.prints('ss', `LISTEN 0 50 *:9 *:* users:(("java",pid=${process.pid},fd=5))\n`)
  expect(look()).toMatchObject([{ state: 'running', portHolder: undefined, closedPort: undefined }])
})
