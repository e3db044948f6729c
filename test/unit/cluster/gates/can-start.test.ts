// Which nodes the gates keep from being stopped. test/e2e/upgrade/next-start.test.ts compares such cases with real Mesos.
import { describe, expect, test } from 'vitest'
import type { RestoredDataKind } from '../../../../src/plan/actions/restore.ts'
import type { FakeNode } from '../../../utils/fake-node.ts'
import { type FakeStart, printUnits, settingsFile, showCommand } from '../../../utils/fake-start.ts'
import { type FakeContext, fakeContext } from '../../../utils/fake-world.ts'
import { verdictOf } from './verdict.ts'

type Change = (start: FakeStart, node: FakeNode) => unknown

function askAgent(change: Change, check: object = {}) {
  const fake = fakeContext()
  fake.frameworks.push({
    ...{ id: 'F1', name: 'db', roles: [], connected: true },
    tasks: [{ id: 't1', slave_id: '68f22737-S0', state: 'TASK_RUNNING' }],
  })
  change(fake.node('a1').start, fake.node('a1'))
  return verdictOf(fake, { type: 'attributes-kept', node: 'a1', version: '2.1.1', reinstalls: false, ...check })
}

function askMaster(change: Change, check: object = {}) {
  const fake = fakeContext()
  change(fake.node('m2').start, fake.node('m2'))
  return verdictOf(fake, { type: 'masters-can-start', masters: ['m1', 'm2'], reinstalls: false, ...check })
}

const all =
  (...changes: readonly Change[]): Change =>
  (start, node) =>
    changes.map(change => change(start, node))
const set =
  (...lines: readonly string[]): Change =>
  ({ files }) =>
    Object.assign(files, { [settingsFile]: `${files[settingsFile] ?? ''}${lines.join('\n')}\n` })
const unit =
  (properties: FakeStart['properties']): Change =>
  start =>
    Object.assign(start.properties, properties)
const file =
  (path: string, content: string | undefined): Change =>
  ({ files }) =>
    Object.assign(files, { [path]: content })
const answer =
  (call: string, output: string, exit = 0): Change =>
  ({ answers }) =>
    Object.assign(answers, { [call]: { output, exit } })
const runs =
  (name: string, ...argv: readonly string[]): Change =>
  ({ sections }, { role }) =>
    sections.push(
      ['members', `/proc/7/cgroup:0::/system.slice/dcos-mesos-${role === 'master' ? role : 'slave'}.service\n`],
      ['process', ['9', name, ...argv, ''].join('\0'), '7'],
    )

const runsFrom =
  (programFile: string, userId = ''): Change =>
  ({ sections }) =>
    sections.push(['program', `${userId}\n\n${programFile}\n`, '7'])

const meta = '/var/lib/mesos/slave/meta'
const own = `${meta}/slaves/68f22737-S0`
const rest = 'disk:4096;ports:[31000-31999]'
const domain = (zone: string) => JSON.stringify({ fault_domain: { region: { name: 'r' }, zone: { name: zone } } })
const startScript = unit({
  ExecStart: showCommand('/opt/mesosphere/bin/start_mesos.sh /opt/mesosphere/bin/mesos-agent'),
})
const measuresDisks = all(
  unit({ ExecStartPre: showCommand('/opt/mesosphere/bin/make_disk_resources.py /var/lib/dcos/mesos-resources') }),
  set('MESOS_RESOURCES=cpus:4;mem:2048;ports:[31000-31999]'),
)
const free = (mib: number) => answer('measureDisks', `Filesystem …\n/dev/sda 9000000 1 ${mib * 1024} 50% /\n`)
const modules = (manifest: string) => all(set('MESOS_MODULES_DIR=/modules'), file('/modules/a.json', manifest))
const logger = JSON.stringify({ libraries: [{ file: '/lib/logger.so', modules: [{ name: 'logger' }] }] })

describe('an agent', () => {
  test('whose file was changed since its start is not taken down', async () => {
    expect(await askAgent(set('MESOS_ATTRIBUTES=rack:r2'))).toMatchObject({
      passed: false,
      observed: 'dcos-mesos-slave on a1 would not start again: rack is r1 and would become r2',
      expected: 'nothing that keeps it from starting',
      suggestion: 'on a1, correct it:  sudo vi /var/lib/dcos/mesos-slave-common',
    })
  })

  test.each([
    ['MESOS_RECOVER', true],
    ['OTHER MESOS_RECOVER=cleanup', true],
    ['MESOS_RECOVER=reconnect', false],
  ])('with a wrong variable and UnsetEnvironment=%s', async (names, passed) => {
    const unsets: Change = ({ sections }) =>
      sections.push(['systemd', 'Version=252\n'], ['unset', `UnsetEnvironment=${names}\nId=dcos-mesos-slave.service\n`])

    expect(await askAgent(all(set('MESOS_RECOVER=cleanup'), unsets))).toMatchObject({ passed })
  })

  test.each<[string, FakeStart['sections']]>([
    ['its version', [['systemd', '']]],
    ['what it unsets', [['systemd', 'Version=235\n']]],
  ])('is not taken down if systemd does not tell %s', async (_, untold) => {
    expect(await askAgent(({ sections }) => sections.push(...untold))).toMatchObject({
      passed: false,
      observed: expect.stringContaining('systemd does not say how it starts the services'),
    })
  })

  test('is corrected in the file that sets the flag', async () => {
    const files = unit({
      EnvironmentFiles: [settingsFile, '/etc/agent.env'].map(path => `${path} (ignore_errors=yes)`),
    })

    const { suggestion } = await askAgent(all(files, file('/etc/agent.env', 'MESOS_RESOURCES=cpus:1;mem:1;disk:1')))

    expect(suggestion).toBe('on a1, correct it:  sudo vi /etc/agent.env')
  })

  test.each<[string, Change]>([
    ['its hostname is 127.0.0.21 and would become a1.example', set('MESOS_HOSTNAME=a1.example')],
    ['would become a1.lan', all(set('MESOS_HOSTNAME_LOOKUP=true'), answer('lookUp', '127.0.0.21 a1.lan a1\n'))],
    ['its port is 5051 and would become 5052', unit({ ExecStart: showCommand('/bin/mesos-agent --port=5052') })],
    ['cpus is 4 and would become 2', all(set(`MESOS_RESOURCES=mem:2048;${rest}`), answer('measureHost', '2 9'))],
    [
      'mem is 2048 and would become 1976',
      all(set(`MESOS_RESOURCES=cpus:4;${rest}`), answer('measureHost', '4 3072000')),
    ],
    ['disk is 4096 and would become 3900', all(measuresDisks, free(4000))],
    ['need the isolator gpu/nvidia', set(`MESOS_RESOURCES=cpus:4;mem:2048;gpus:1;${rest}`)],
    ['MESOS_RESOURCES is invalid: it is no valid JSON', set('MESOS_RESOURCES=[{')],
    ['detect_fault_domain is "", and must be a JSON object', all(startScript, answer('detect_fault_domain', ''))],
    ['gives it a fault domain, and m1 has none', all(startScript, answer('detect_fault_domain', domain('a')))],
    ['MESOS_IP gives the address "127.0.0.99", not 127.0.0.21', set('MESOS_IP=127.0.0.99')],
    ["MESOS_IP can't be set together with MESOS_IP_DISCOVERY_COMMAND", set('MESOS_IP_DISCOVERY_COMMAND=detect_ip')],
    ['MESOS_GC_DELAY is "2d", and must be a duration', set('MESOS_GC_DELAY=2d')],
    ['MESOS_RECOVER is "cleanup", and must be reconnect', set('MESOS_RECOVER=cleanup')],
    [
      'MESOS_AGENT_SUBSYSTEMS and MESOS_SLAVE_SUBSYSTEMS are the same',
      set('MESOS_SLAVE_SUBSYSTEMS=a', 'MESOS_AGENT_SUBSYSTEMS=a'),
    ],
    ['MESOS_WORK_DIR is no longer set', unit({ Environment: '' })],
    ['MESOS_ACLS names /acls.json, which is missing', set('MESOS_ACLS=file:///acls.json')],
    ['MESOS_ACLS must be a JSON object', all(set('MESOS_ACLS=/acls.json'), file('/acls.json', '{'))],
    ['names /agent.json, which is missing or empty', set('MESOS_CREDENTIAL=file:///agent.json')],
    ['needs MESOS_HTTP_CREDENTIALS', set('MESOS_AUTHENTICATE_HTTP_READONLY=true')],
    ['LIBPROCESS_SSL_ENABLED needs LIBPROCESS_SSL_KEY_FILE', set('LIBPROCESS_SSL_ENABLED=true')],
    ['/modules/a.json is no valid list of modules', modules('{')],
    ['the module /lib/logger.so is missing', modules(logger)],
    ['names logger, and no such module is loaded', set('MESOS_CONTAINER_LOGGER=logger')],
    ['names cgroup/mem, which Mesos does not know', set('MESOS_ISOLATION=cgroup/mem')],
    ['namespaces/pid, which needs filesystem/linux', set('MESOS_ISOLATION=namespaces/pid')],
    ['needs the isolator docker/runtime', set('MESOS_ISOLATION=filesystem/linux', 'MESOS_IMAGE_PROVIDERS=docker')],
    [
      'needs cgroup v1',
      all(set('MESOS_ISOLATION=cgroups/cpu'), file('/proc/mounts', 'none /sys/fs/cgroup cgroup2 rw')),
    ],
    [
      '`docker ps` fails: Cannot connect',
      all(set('MESOS_CONTAINERIZERS=docker'), answer('ps -q', 'Cannot connect', 1)),
    ],
    ['names /providers, which is missing', set('MESOS_RESOURCE_PROVIDER_CONFIG_DIR=/providers')],
    ['names the znode /other, and the cluster is at /mesos', set('MESOS_MASTER=zk://127.0.0.11:2181/other')],
    ['names no ZooKeeper that it can connect to', answer('/2181/', '/dev/tcp/127.0.0.11/2181: no answer')],
    [
      "names zk-1.zk, which it can't resolve",
      all(set('MESOS_MASTER=zk://zk-1.zk:2181/mesos'), answer('zk-1.zk/', '/dev/tcp/zk-1.zk/2181: Invalid argument')),
    ],
    ["a1 can't connect to port 5050 of m1: refused", answer('/5050', '/dev/tcp/127.0.0.11/5050: Connection refused')],
    [
      `needs 16 MB free in ${meta}`,
      answer(`'root' '${meta}'`, `folder user=root\nfolder path=${meta}\nfolder free=0 4096 0 0`),
    ],
    [`its checkpoint ${own}/frameworks/F1/framework.info is damaged`, file(`${own}/frameworks/F1/framework.info`, 'x')],
    [
      '/var/run/mesos/containers/c1/containers/c2/pid is damaged',
      file('/var/run/mesos/containers/c1/containers/c2/pid', ''),
    ],
    ['resource_provider_registry is damaged', file(`${own}/resource_provider_registry/CURRENT`, 'x')],
    ['so it would join as a new agent', file(`${own}/slave.info`, undefined)],
    ['MESOS_WORK_DIR is no longer /var/lib/mesos/slave', set('MESOS_WORK_DIR=/srv/mesos')],
    ['its unit is masked', unit({ LoadState: 'masked' })],
    ['its environment file /etc/proxy.env is missing', unit({ EnvironmentFiles: '/etc/proxy.env (ignore_errors=no)' })],
    ['there is no user mesos', all(unit({ User: 'mesos' }), answer('lookUp', '', 2))],
    ['/gone is missing', unit({ WorkingDirectory: '/gone' })],
    ['LimitNOFILE is 10, and it has 20 files open', unit({ LimitNOFILE: '10' })],
    [
      '/ready is missing',
      ({ sections }) =>
        sections.push(['conditions', '/etc/systemd/system/dcos-mesos-slave.service:ConditionPathExists=/ready']),
    ],
    [
      'it requires docker.service, which is failed',
      all(
        unit({ Requires: 'docker.service' }),
        answer('showUnits', 'Id=docker.service\nLoadState=loaded\nActiveState=failed'),
      ),
    ],
    [
      '/bin/prepare is missing',
      all(unit({ ExecStartPre: showCommand('/bin/prepare') }), answer('/bin/prepare', 'is missing')),
    ],
    [
      'it waits for `/bin/ping -c1 ready.spartan`, which fails',
      all(unit({ ExecStartPre: showCommand('/bin/ping -c1 ready.spartan') }), answer('ready.spartan', '', 2)),
    ],
    ['the library libsvn.so.1 is missing', answer('ldd ', '\tlibsvn.so.1 => not found\n')],
  ])('is not taken down: %s', async (message, change) => {
    expect(await askAgent(change)).toMatchObject({ passed: false, observed: expect.stringContaining(message) })
  })

  test('is not taken down if the leader could not connect to it again', async () => {
    const fake = fakeContext()
    fake.node('m1').start.answers.probePorts = { output: '/dev/tcp/127.0.0.21/5051: no answer' }

    const { observed } = await verdictOf(fake, {
      type: 'attributes-kept',
      node: 'a1',
      version: '2.1.1',
      reinstalls: false,
    })

    expect(observed).toContain("m1 can't connect to port 5051 of a1: no answer")
  })

  test.each<[string, Change]>([
    [
      'more resources and attributes',
      set('MESOS_ATTRIBUTES=rack:r1;zone:a', `MESOS_RESOURCES=cpus:8;mem:2048;${rest}`),
    ],
    ['valid flags', set('MESOS_GC_DELAY=2days', 'MESOS_STRICT=false', 'MESOS_NO_SUCH_FLAG=x', 'export MESOS_PORT=1')],
    [
      'a value that its version has already taken',
      ({ environment }) => Object.assign(environment, { MESOS_LAUNCHER: 'new' }),
    ],
    [
      'a module that is loaded',
      all(modules(logger), file('/lib/logger.so', 'x'), set('MESOS_CONTAINER_LOGGER=logger')),
    ],
    ['disks that are measured again, and have not shrunk', all(measuresDisks, free(5000))],
    [
      'a damaged checkpoint that it would skip',
      all(set('MESOS_STRICT=false'), file(`${own}/frameworks/F1/framework.info`, 'x')),
    ],
    ['changed unit files that a restart does not read', unit({ NeedDaemonReload: 'yes' })],
    ['a port that could not be tried', answer('probePorts', 'sh: bash: not found')],
  ])('may restart with %s', async (_name, change) => {
    expect(await askAgent(change)).toMatchObject({ passed: true })
  })

  test('with many problems is told all that an override would accept', async () => {
    const files = Array.from({ length: 7 }, (_, index) => `/lib/module${index}.so`)
    const libraries = files.map((path, index) => ({ file: path, modules: [{ name: `module${index}` }] }))

    const { observed } = await askAgent(modules(JSON.stringify({ libraries })))

    expect(observed.match(/\/lib\/module\d\.so/g)).toEqual(files)
  })

  test('has no password in its verdict', async () => {
    const { observed } = await askAgent(set('MESOS_MASTER=zk://ann:hunter2@zk/mesos'))

    expect(observed).toMatch(/: MESOS_MASTER must be zk:/)
    expect(observed).not.toContain('hunter2')
  })

  test('that is down is not held back, and not called unchanged', async () => {
    expect(await askAgent((_start, node) => Object.assign(node, { flags: undefined }))).toMatchObject({
      passed: true,
      observed: 'the agent on a1 is not running, so its next start was not checked',
    })
  })

  test('whose systemd says nothing is not taken for unchanged', async () => {
    expect(await askAgent(unit({ Id: '' }))).toMatchObject({ passed: false })
  })
})

describe('before an installation, an agent', () => {
  const byHand = '/opt/mesosphere/etc/mesos-slave'
  const setByHand = (line: string) =>
    all(unit({ EnvironmentFiles: `${byHand} (ignore_errors=no)` }), file(byHand, line))

  test('loses what was set by hand below /opt/mesosphere', async () => {
    expect(await askAgent(setByHand('MESOS_ATTRIBUTES=rack:r1'))).toMatchObject({ passed: true })
    expect((await askAgent(setByHand('MESOS_ATTRIBUTES=rack:r1'), { reinstalls: true })).observed).toContain(
      'would be gone',
    )
  })

  test('may get new attributes since DC/OS 1.11', async () => {
    const added = all(
      set('MESOS_ATTRIBUTES=rack:r1;zone:a'),
      ({ environment }) => delete environment.MESOS_RECONFIGURATION_POLICY,
    )

    expect(await askAgent(added, { reinstalls: true })).toMatchObject({ passed: true })
    expect((await askAgent(added, { reinstalls: true, version: '1.10.11' })).observed).toContain('zone would be added')
  })

  test('needs systemd to have read its unit files', async () => {
    expect((await askAgent(unit({ NeedDaemonReload: 'yes' }), { reinstalls: true })).suggestion).toContain(
      'daemon-reload',
    )
  })

  test('that is reinstalled may lack programs, but must keep its identity', async () => {
    const check = { reinstalls: true, onlyIdentity: true }

    expect(await askAgent(answer('findProgramFault', 'is missing'), check)).toMatchObject({ passed: true })
    expect(await askAgent(set('MESOS_HOSTNAME=other'), check)).toMatchObject({ passed: false })
    expect((await askAgent(set('MESOS_GC_DELAY=soon'), check)).observed).toContain('MESOS_GC_DELAY')
  })
})

describe('a master', () => {
  test('that is reinstalled may lack programs, but not have wrong settings in a file that stays', async () => {
    const check = { reinstalls: true, onlyKeptSettings: true }

    expect(await askMaster(answer('findProgramFault', 'is missing'), check)).toMatchObject({ passed: true })
    expect((await askMaster(set('MESOS_QUORUM=3'), check)).observed).toContain('MESOS_QUORUM is 3')
  })

  test('that is reinstalled may have lost its units, which holds up any other step', async () => {
    const fake = fakeContext()
    const { host } = fake.node('m1')
    host.run = async () => ({ exit: 2, stdout: '', stderr: "cd: can't cd to /etc/systemd/system/dcos.target.wants" })
    const check = { type: 'masters-can-start', masters: ['m1'], reinstalls: true } as const

    expect(await verdictOf(fake, check)).toMatchObject({ passed: false })
    expect(await verdictOf(fake, { ...check, onlyKeptSettings: true })).toMatchObject({
      passed: true,
      warning: expect.stringContaining("can't tell how it would start"),
    })
  })

  const java = runs('java', 'java', '-cp', '/lib/*:/lib/zookeeper.jar')
  const jar = file('/lib/zookeeper.jar', 'x')

  test.each<[string, Change]>([
    ['java is not on its PATH', all(java, jar, answer("findProgramFault 'root' 'java'", 'is not on its PATH'))],
    [
      '`java -version` fails: Error: no libjvm.so',
      all(java, jar, answer('-version', 'Picked up _JAVA_OPTIONS: x\nError: no libjvm.so', 4)),
    ],
    ['/lib/zookeeper.jar is missing', java],
    ['/opt/felix is missing', all(runs('felix', '/opt/felix'), answer("'/opt/felix'", 'is missing'))],
    [
      '/opt/nginx is missing',
      all(runs('nginx', 'nginx: master process'), runsFrom('/opt/nginx (deleted)'), answer("nginx'", 'is missing')),
    ],
    ['MESOS_QUORUM is 3, and must be 2 for this cluster', set('MESOS_QUORUM=3')],
    ['MESOS_PORT is 5055, and DC/OS needs 5050', set('MESOS_PORT=5055')],
    ['at least 10mins', set('MESOS_SLAVE_REREGISTER_TIMEOUT=5mins')],
    ['without MESOS_DOMAIN: a1', set('MESOS_REQUIRE_AGENT_DOMAIN=true')],
    ['without MESOS_CREDENTIAL: a1', set('MESOS_AUTHENTICATE_SLAVES=true')],
    ['is now /srv/mesos, where there is no replicated log', set('MESOS_WORK_DIR=/srv/mesos')],
    ['replicated_log is damaged', file('/var/lib/dcos/mesos/master/replicated_log/CURRENT', 'MANIFEST-000002\n')],
  ])('is not taken down: %s', async (message, change) => {
    const { passed, observed } = await askMaster(change)

    expect([passed, observed]).toEqual([
      false,
      expect.stringMatching(/^dcos-mesos-master on m2 would not start again: /),
    ])
    expect(observed).toContain(message)
  })

  test('may restart with its java and jars, and with a program that has overwritten its command line', async () => {
    const nginx = all(runs('nginx', 'nginx: master process /gone'), answer('/gone', 'is missing'))

    expect(await askMaster(all(java, jar))).toMatchObject({ passed: true })
    expect(await askMaster(nginx)).toMatchObject({ passed: true })
  })

  const lacks = (program: string) => answer(`findProgramFault 'root' '${program}`, 'is missing')

  test.each<[string, Change]>([
    [
      "a helper that has a bare name, as Erlang's",
      all(runs('erl_child_setup', 'erl_child_setup', '1024'), lacks('erl_')),
    ],
    [
      'a program that has also changed its name in the kernel, as gunicorn does',
      all(runs('gunicorn: maste', 'gunicorn: master [API]'), runsFrom('/opt/python3.6'), lacks('gunicorn')),
    ],
    [
      'a program that an update has replaced',
      all(runs('bash', 'bash'), runsFrom('/bin/bash (deleted)'), lacks('bash')),
    ],
    ['a program that an update has moved', all(runs('epmd', 'epmd'), runsFrom('/v1/epmd (deleted)'), lacks('/v1'))],
    ['a temporary program', all(runs('probe', '/tmp/x/probe'), runsFrom('/tmp/x/probe (deleted)'), lacks('/tmp'))],
    ['a process of another user', all(runs('java', '/home/java'), runsFrom('/home/java', '99'), lacks('/home'))],
  ])('may restart with %s', async (_name, change) => {
    expect(await askMaster(change)).toMatchObject({ passed: true })
  })

  test('may restart with a sign before a number', async () => {
    expect(await askMaster(set('MESOS_MAX_AGENT_PING_TIMEOUTS=+30'))).toMatchObject({ passed: true })
  })

  test("root runs no command with variables that a service's user may have set", async () => {
    const ping = unit({ User: '1000', ExecStartPre: showCommand('/bin/ping -c1 leader.mesos') })
    const asked: string[] = []
    const record: Change = (_start, { host }) => {
      const { run } = host
      host.run = (script, options) => {
        asked.push(...(options.args ?? []).filter(call => call.startsWith("runAs 'root'")))
        return run(script, options)
      }
    }

    await askMaster(all(ping, set('LD_PRELOAD=/home/evil.so'), record))

    expect(asked).toEqual([expect.not.stringContaining('evil')])
  })
})

test('connections that could not be tried are a warning', async () => {
  expect(await askAgent(() => {})).not.toHaveProperty('warning')
  expect(await askAgent(answer('/5050', ''))).toMatchObject({
    passed: true,
    warning: 'new connections between a1 and m1 could not be tried',
  })
})

describe('what has not changed since the start', () => {
  const clock: Change = ({ sections }) =>
    sections.push(['clock', '500.00\n1700000500.5\n'], ['program', '0\n10000\n', '100'])
  const untouched = all(clock, answer("isUnchangedSince '1700000100.500'", ''))
  const touched = all(clock, answer('isUnchangedSince', '', 1))
  /** Both the unit and the running process have them. */
  const started =
    (variables: Readonly<Record<string, string>>): Change =>
    ({ environment }) =>
      Object.assign(environment, variables)
  /** Only the running process has them. */
  const setByScript =
    (variables: Readonly<Record<string, string>>): Change =>
    ({ sections, environment }) => {
      const assignments = Object.entries({ ...environment, ...variables }).map(pair => `${pair.join('=')}\0`)
      sections.push(['environment', assignments.join(''), '100'])
    }
  const hasReadItsFile = setByScript({ MESOS_ATTRIBUTES: 'rack:r1' })
  const dropIn = unit({ DropInPaths: '/etc/systemd/system/dcos-mesos-slave.service.d/a.conf' })
  const ownScript = all(dropIn, unit({ ExecStart: showCommand('/usr/local/bin/start-agent') }))
  const attributesByScript = all(file(settingsFile, ''), setByScript({ MESOS_ATTRIBUTES: 'rack:r1' }))
  const asRoot = runsFrom('/usr/bin/java', '0')
  const conditions =
    (...lines: readonly string[]): Change =>
    ({ sections }) =>
      sections.push([
        'conditions',
        lines.map(line => `/etc/systemd/system/dcos-mesos-slave.service:${line}\n`).join(''),
      ])
  const dependency = (state: string) =>
    all(unit({ Requires: 'docker.service' }), answer('showUnits', `Id=docker.service\nLoadState=loaded\n${state}`))

  test.each<[string, Change]>([
    ['attributes that a start script sets', all(ownScript, attributesByScript)],
    [
      'libraries that a start script finds',
      all(
        ownScript,
        setByScript({ MESOS_ATTRIBUTES: 'rack:r1', LD_LIBRARY_PATH: '/own' }),
        answer('/own', ''),
        answer('ldd ', 'a.so => not found'),
      ),
    ],
    [
      'a Java on the PATH of a start script',
      all(
        ...[runs('java', 'java'), asRoot, started({ PATH: '/bin' }), answer("'java' '/bin'", 'is not on its PATH')],
        setByScript({ MESOS_ATTRIBUTES: 'rack:r1', PATH: '/jdk/bin:/bin' }),
        ({ sections }) => sections.push(['environment', 'PATH=/jdk/bin:/bin\0', '7']),
      ),
    ],
    ['a jar that was never there', all(runs('java', 'java', '-cp', '/lib/optional.jar'), asRoot)],
    ['a limit that the process has raised', unit({ LimitNOFILE: '10' })],
    ['a lock of its own', all(conditions('ConditionPathExists=!/run/agent.lock'), file('/run/agent.lock', 'x'))],
    [
      'a command that root runs for another user',
      all(unit({ User: '1000' }), answer("findProgramFault '1000'", "can't be executed")),
    ],
    ['a variable with a file that is no flag', started({ MESOS_NOTES: 'file:///none' })],
    [
      'a file that its version of Mesos has taken',
      all(started({ MESOS_ACLS: '/acls.json' }), file('/acls.json', '{"a":1.}')),
    ],
    [
      'a list of modules that it has loaded',
      all(started({ MESOS_MODULES_DIR: '/modules', MESOS_HOOKS: 'h' }), file('/modules/a.json', '{"a":1.}')),
    ],
    [
      'isolators that it has taken',
      all(
        started({ MESOS_MODULES_DIR: '/modules', MESOS_ISOLATION: 'posix/cpu,posix/cpu' }),
        file('/modules/a.json', '{}'),
      ),
    ],
    ['a folder for a later version', started({ MESOS_CSI_PLUGIN_CONFIG_DIR: '/csi' })],
    ['a key for a later version', started({ MESOS_JWT_SECRET_KEY: '/key' })],
    [
      'a launcher that was never there',
      all(started({ MESOS_LAUNCHER_DIR: '/libexec' }), answer("'root' '/libexec/mesos-executor'", 'is missing')),
    ],
    ['TLS files that it did without', started({ LIBPROCESS_SSL_ENABLED: 'true', LIBPROCESS_SSL_CA_FILE: '/none' })],
    ['a wrapper with a missing script', unit({ ExecStart: showCommand('/usr/bin/nice -n 1 /opt/site/start.sh') })],
  ])('is no problem, and is one after a change: %s', async (_name, shape) => {
    expect(await askAgent(all(shape, hasReadItsFile, untouched))).toMatchObject({ passed: true })
    expect(await askAgent(all(shape, hasReadItsFile, touched))).toMatchObject({ passed: false })
  })

  test.each<[string, Change]>([
    ['a condition that a later line takes back', conditions('ConditionPathExists=/none', 'ConditionPathExists=')],
    ['a condition with a specifier', conditions('ConditionPathExists=/etc/%N')],
    ['a folder that must be no mount point', all(conditions('ConditionPathIsMountPoint=!/srv'), file('/srv/a', 'x'))],
    ['a required unit that is reloading', dependency('ActiveState=reloading')],
    ['a required unit that is starting', dependency('ActiveState=activating\nSubState=start')],
    [
      'a test for its own lock',
      all(unit({ ExecStartPre: showCommand('/bin/test ! -e /run/lock') }), answer('/run/lock', '', 1)),
    ],
    [
      "a bare command on systemd's PATH",
      all(
        started({ PATH: '/bin' }),
        unit({ ExecStartPre: showCommand('prepare') }),
        answer("'prepare' '/bin'", 'is not on its PATH'),
      ),
    ],
    [
      'a port that the running Java holds',
      all(
        ...[runs('java', 'java'), started({ JAVA_TOOL_OPTIONS: '-Djmx.port=9' }), answer('jmx.port', 'Port in use', 1)],
        ({ sections }) => sections.push(['environment', 'JAVA_TOOL_OPTIONS=-Djmx.port=9\0', '7']),
      ),
    ],
    ['all addresses', started({ MESOS_IP: '0.0.0.0' })],
    ['flags that its version takes together', started({ MESOS_IP6: '::1', MESOS_IP6_DISCOVERY_COMMAND: 'x' })],
    [
      'images and networks that it has taken',
      started({ MESOS_IMAGE_PROVIDERS: 'docker', MESOS_NETWORK_CNI_PLUGINS_DIR: '/cni' }),
    ],
    [
      'a folder that its unit makes',
      all(
        set('MESOS_RESOURCE_PROVIDER_CONFIG_DIR=/providers'),
        unit({ ExecStartPre: showCommand('/usr/bin/mkdir -p /providers') }),
      ),
    ],
  ])('is no problem: %s', async (_name, shape) => {
    expect(await askAgent(shape)).toMatchObject({ passed: true })
  })

  test('a master may keep the address and the port that it advertises', async () => {
    const advertises = started({ MESOS_ADVERTISE_IP: '127.0.0.99', MESOS_ADVERTISE_PORT: '15050' })

    expect(await askMaster(advertises)).toMatchObject({ passed: true })
  })

  test.each<[string, Change, object]>([
    ['a required unit that crashes', dependency('ActiveState=activating\nSubState=auto-restart'), {}],
    [
      'a new option that Java refuses',
      all(runs('java', 'java'), asRoot, set('JAVA_TOOL_OPTIONS=-Xbad'), answer('Xbad', '', 1)),
      {},
    ],
    ['a drop-in that systemd has read after the start', all(dropIn, attributesByScript), {}],
    ['a start script that an installation replaces', attributesByScript, { reinstalls: true }],
  ])('does not hide %s', async (_name, shape, check) => {
    expect(await askAgent(all(shape, hasReadItsFile, untouched), check)).toMatchObject({ passed: false })
  })
})

describe('before a restore', () => {
  const badFlag = set('MESOS_QUORUM=3')
  const otherUnit =
    (name: string): Change =>
    (start, node) => {
      const [, mesosUnit = ''] = /^units (\S+)/m.exec(printUnits(node)) ?? []
      start.sections.push(['units', `Id=${name}.service\nLoadState=masked\nMainPID=9\n\n${atob(mesosUnit)}`])
    }
  const noLeader = ({ node }: FakeContext) =>
    ['m1', 'm2', 'm3'].map(name => Object.assign(node(name), { mesos: 'standby' }))

  function ask(what: RestoredDataKind, change: Change, prepare?: (fake: FakeContext) => unknown) {
    const fake = fakeContext()
    change(fake.node('m2').start, fake.node('m2'))
    prepare?.(fake)
    return verdictOf(fake, { type: 'services-can-start', what, masters: ['m1', 'm2', 'm3'] })
  }

  test.each<[RestoredDataKind, string, Change]>([
    ['zookeeper', 'dcos-exhibitor', otherUnit('dcos-exhibitor')],
    ['zookeeper', 'dcos-marathon', otherUnit('dcos-marathon')],
    ['zookeeper', 'dcos-mesos-master', badFlag],
    ['replicated-log', 'dcos-mesos-master', badFlag],
    ['etcd', 'dcos-etcd', otherUnit('dcos-etcd')],
  ])('of %s, nothing is stopped if %s would not start again', async (what, unitName, change) => {
    expect(await ask(what, change)).toMatchObject({
      passed: false,
      observed: expect.stringContaining(`${unitName} on m2`),
    })
  })

  test('a service that it does not restart is no obstacle', async () => {
    expect(await ask('zookeeper', otherUnit('dcos-etcd'))).toMatchObject({ passed: true })
    expect(await ask('replicated-log', otherUnit('dcos-exhibitor'))).toMatchObject({ passed: true })
    expect(await ask('etcd', badFlag)).toMatchObject({ passed: true })
  })

  test('an emergency does not wait for what is down, or for what it repairs', async () => {
    const damagedLog = file('/var/lib/dcos/mesos/master/replicated_log/CURRENT', 'MANIFEST-000009\n')
    const notChecked = { passed: true, warning: expect.stringContaining('not checked on m2') }

    expect(
      await ask('zookeeper', badFlag, ({ node }) => Object.assign(node('m2'), { zookeeper: 'not-serving' })),
    ).toMatchObject(notChecked)
    expect(await ask('replicated-log', badFlag, ({ node }) => Object.assign(node('m2'), { units: [] }))).toMatchObject(
      notChecked,
    )
    expect(await ask('zookeeper', otherUnit('dcos-marathon'), noLeader)).toMatchObject({ passed: true })
    expect(await ask('zookeeper', damagedLog)).toMatchObject({ passed: false })
    expect(await ask('replicated-log', damagedLog)).toMatchObject({ passed: true })
  })
})
