// @module-tag extended
// @module-tag rounds
// Compares what the gates say of a node's next start with what real Mesos and systemd then do.
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest'
import { parseEnvironmentFile } from '../../../src/formats/systemd/environment-file.ts'
import { until } from '../../lab/deadline.ts'
import { type Lab, labUnavailable, labUp } from '../../lab/lab.ts'
import { realMesosMissing } from '../../lab/real-mesos/install.ts'
import fc from '../../utils/fast-check.ts'
import { unless } from '../../utils/needs.ts'
import { chooseOne, chooseShare } from '../../utils/sampling.ts'
import { listRunningTasks } from '../helpers/jobs.ts'
import { onNode } from '../helpers/lab-cluster.ts'
import { clusterFileOf, type Operator, operatorOf, untilWell } from '../helpers/operator.ts'

const agent = { node: 'a1', unit: 'dcos-mesos-slave', file: '/var/lib/dcos/mesos-slave-common' }
const master = { node: 'm1', unit: 'dcos-mesos-master', file: '/etc/mesosphere/mesos/master.env' }
type Service = typeof agent

/** `add LINE…` adds to the service's settings, `unit LINE…` to its unit, and `keep PATH` saves a file for `undo`. */
const tools = ({ unit, file }: Service) => `set -e
F=${file} D=/etc/systemd/system/${unit}.service.d/zz.conf META=/var/lib/mesos/slave/meta
keep() { echo "rm -rf '$1'" >>/root/undo; [ ! -e "$1" ] || { copy=$(mktemp -d); cp -a "$1" $copy/it; echo "cp -a $copy/it '$1'" >>/root/undo; }; }
later() { echo "$*" >>/root/undo; }
add() { mkdir -p "\${F%/*}"; keep $F; printf '%s\\n' "$@" >>$F; }
unit() { mkdir -p "\${D%/*}"; keep $D; printf '%s\\n' '[Service]' "$@" >$D; systemctl daemon-reload; }
spoil() { file=$(find $META/slaves/latest/ /run/mesos -name $1 | head -n 1); keep "$file"; printf "$2" >"$file"; }
`

const resources = (text: string) => `add 'MESOS_RESOURCES=${text};disk:4096;ports:[31000-31999]'`

/** What is done, and what dcosctl must say. */
type Fault = readonly [script: string, message: string]
type FaultsByKind = Record<string, Record<string, Fault>>

const agentFaults: FaultsByKind = {
  identity: {
    'another host name': [
      'add MESOS_HOSTNAME=a1.example.test',
      'its hostname is 10.77.0.21 and would become a1.example.test',
    ],
    'a host name that is looked up': ['add MESOS_HOSTNAME_LOOKUP=true', 'would become a1'],
    'another port': ['add MESOS_PORT=5052', 'its port is 5051 and would become 5052'],
    'another advertised address': [
      'add MESOS_HOSTNAME=10.77.0.21 MESOS_ADVERTISE_IP=10.77.0.99',
      'gives the address "10.77.0.99"',
    ],
  },
  domain: {
    'a domain that the leader lacks': [
      `add 'MESOS_DOMAIN={"fault_domain":{"region":{"name":"r"},"zone":{"name":"z"}}}'`,
      'and m1 has none',
    ],
  },
  resources: {
    'less memory': [resources('cpus:4;mem:1024'), 'mem is 2048 and would become 1024'],
    'fewer ports': [
      "add 'MESOS_RESOURCES=cpus:4;mem:2048;disk:4096;ports:[31500-31999]'",
      'ports is [31000-31999] and would become [31500-31999]',
    ],
    'another default role': ['add MESOS_DEFAULT_ROLE=slave_public', 'cpus is 4 and would be gone'],
    'an addition under the policy equal': [
      "add MESOS_RECONFIGURATION_POLICY=equal 'MESOS_ATTRIBUTES=os:linux;rack:r1'",
      'rack would be added',
    ],
    'a disk that is not mounted': [
      `add 'MESOS_RESOURCES=${JSON.stringify([
        ...Object.entries({ cpus: 4, mem: 2048, disk: 4096 }).map(([name, value]) => ({
          name,
          type: 'SCALAR',
          scalar: { value },
        })),
        {
          name: 'disk',
          type: 'SCALAR',
          scalar: { value: 9 },
          disk: { source: { type: 'MOUNT', mount: { root: '/srv' } } },
        },
      ])}'`,
      'its disk /srv is not mounted',
    ],
  },
  'values of flags': {
    'an attribute without a value': ["add 'MESOS_ATTRIBUTES=os:linux;ssd'", '"ssd" is no valid attribute'],
    'a quote that is never closed': [
      `add 'MESOS_RESOURCES="cpus:4;mem:2048' MESOS_GC_DELAY=1days`,
      'MESOS_RESOURCES is invalid',
    ],
    'a duration without its unit': ['add MESOS_GC_DELAY=2d', 'MESOS_GC_DELAY is "2d", and must be a duration'],
    'a comment behind a value': ["add 'MESOS_STRICT=true # default'", 'must be true or false'],
    'a time-out above its limit': ['add MESOS_EXECUTOR_REREGISTRATION_TIMEOUT=1mins', 'at most 15secs'],
    'a flag under both its names': ['add MESOS_SLAVE_SUBSYSTEMS=cpu MESOS_AGENT_SUBSYSTEMS=cpu', 'are the same flag'],
  },
  'what flags need': {
    'a missing file of a flag': [
      'add MESOS_DOCKER_CONFIG=file:///etc/docker.json',
      'names /etc/docker.json, which is missing',
    ],
    'a missing credential': ['add MESOS_CREDENTIAL=file:///etc/agent.json', 'missing or empty'],
    'authentication without credentials': ['add MESOS_AUTHENTICATE_HTTP_READONLY=true', 'needs MESOS_HTTP_CREDENTIALS'],
  },
  containerizers: {
    'an unknown isolator': ['add MESOS_ISOLATION=posix/cpu,cgroup/mem', 'cgroup/mem, which Mesos does not know'],
    'an isolator for another launcher': ['add MESOS_ISOLATION=filesystem/linux', 'needs the launcher linux'],
    'an isolator for cgroup v1': ['add MESOS_ISOLATION=cgroups/cpu', 'needs cgroup v1'],
    'images without their isolators': ['add MESOS_IMAGE_PROVIDERS=docker', 'needs the isolator filesystem/linux'],
    'a logger without its module': [
      'add MESOS_CONTAINER_LOGGER=org_apache_mesos_LogrotateContainerLogger',
      'no such module',
    ],
    'no Docker': ['add MESOS_CONTAINERIZERS=mesos,docker', '`docker ps` fails'],
    'a missing folder of CNI': [
      'add MESOS_NETWORK_CNI_CONFIG_DIR=/cni MESOS_NETWORK_CNI_PLUGINS_DIR=/bin',
      'names /cni',
    ],
  },
  ZooKeeper: {
    'another znode': ['add MESOS_MASTER=zk://10.77.0.11:2181/other', 'the cluster is at /mesos'],
    'a ZooKeeper that is gone': ['add MESOS_MASTER=zk://10.77.0.11:2999/mesos', 'names no ZooKeeper'],
  },
  checkpoints: {
    'a damaged identity': ['spoil slave.info garbage', 'slave.info is damaged'],
    'a damaged framework': ["spoil framework.info '\\0\\0\\0\\0\\0\\0'", 'framework.info is damaged'],
    'a task that was cut off': ["spoil task.info '\\177\\0\\0\\0abc'", 'task.info is damaged'],
    'a damaged container': ['spoil config garbage', '/config is damaged'],
    'a damaged registry of providers': ['spoil CURRENT garbage', 'resource_provider_registry is damaged'],
    'a link to a run that is gone': [
      'link=$(find $META/slaves/latest/ -path "*/runs/latest" | head -n 1); later "ln -sfn $(readlink $link) $link"; ln -sfn /gone $link',
      'runs/latest is damaged',
    ],
  },
  'work directory': {
    'a read-only work directory': [
      'mount --bind $META $META; mount -o remount,bind,ro $META; later umount -l $META',
      'mounted read-only',
    ],
    'a full disk': [
      'cp -a $META /root/meta; mount -t tmpfs -o size=2m tmpfs $META; cp -a /root/meta/. $META; later "umount -l $META; rm -r /root/meta"; cat /dev/zero >$META/filler || true',
      'MB free in /var/lib/mesos/slave/meta',
    ],
  },
  programs: {
    'an empty library': [
      "lib=$(ldd /opt/lab/mesos/bin/mesos-1.10.0 | awk '/libsvn_delta/ { print $3 }'); : >/root/empty; mount --bind /root/empty $lib; later umount -l $lib",
      'libsvn_delta-1.so.1: file too short',
    ],
  },
  unit: {
    'a missing environment file': ['unit EnvironmentFile=/etc/proxy.env', 'environment file /etc/proxy.env is missing'],
    'an unknown user': ['unit User=mesos', 'there is no user mesos'],
  },
  commands: {
    'a missing command': ['unit ExecStartPre=/usr/local/bin/prepare', '/usr/local/bin/prepare is missing'],
    'a script from Windows': [
      "keep /root/prepare; printf '#!/bin/sh\\r\\n' >/root/prepare; chmod +x /root/prepare; unit ExecStartPre=/root/prepare",
      '/root/prepare needs /bin/sh',
    ],
  },
  network: {
    'a port that takes no new connection': [
      'rule="INPUT -p tcp --syn --dport 5051 -s 10.77.0.11 -j REJECT"; iptables -I $rule; later iptables -D $rule',
      "m1 can't connect to port 5051 of a1",
    ],
  },
}

const masterFaults: FaultsByKind = {
  quorum: {
    'a quorum that it can never have': ['add MESOS_QUORUM=2', 'must be 1 for this cluster'],
  },
  'values of flags': {
    'a time-out below its limit': ['add MESOS_AGENT_REREGISTER_TIMEOUT=5mins', 'at least 10mins'],
    'a flag under both its names': ['add MESOS_MAX_SLAVE_PING_TIMEOUTS=20', 'are the same flag'],
    'broken JSON': [`add 'MESOS_ACLS={"permissive":'`, 'MESOS_ACLS must be a JSON object'],
  },
  log: {
    'a log without its manifest': [
      'log=/var/lib/dcos/mesos/master/replicated_log; later "cp -a /root/log/. $log; rm -r /root/log"; cp -a $log /root/log; rm $log/MANIFEST-*',
      'replicated_log is damaged',
    ],
  },
}

const harmlessChanges: Record<string, string> = {
  'more of everything': `${resources('cpus:8;mem:2048;mem(db):64')}; echo 'MESOS_ATTRIBUTES="os:linux;rack:r 1"' >>$F`,
  'other flags, and lines that systemd ignores':
    "add MESOS_GC_DELAY=2days 'export MESOS_PORT=1' '# MESOS_PORT=2' MESOS_NO_SUCH_FLAG=1 MESOS_HOSTNAME=10.77.0.21",
  'a command that may fail': 'unit ExecStartPre=-/usr/local/bin/prepare EnvironmentFile=-/etc/proxy.env',
  'a status update that was cut off': 'printf abc >>$(find $META/slaves/latest/ -name task.updates | head -n 1)',
}

const chooseOfEachKind = (faults: FaultsByKind) =>
  Object.values(faults).flatMap(ofKind => chooseOne(Object.entries(ofKind)))
const chosenAgentFaults = chooseOfEachKind(agentFaults)
const chosenMasterFaults = chooseOfEachKind(masterFaults)

/** That Mesos really fails with them does not depend on dcosctl, so each run shows it for a few. */
const provedFaults = chooseShare([...chosenAgentFaults, ...chosenMasterFaults], 3).map(([, fault]) => fault)

describe('with real Mesos', unless(labUnavailable({ s3: false }) ?? realMesosMissing()), () => {
  let folder = ''
  let lab: Lab
  let operator: Operator
  let changed = agent

  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), 'dcosctl-next-start-'))
    lab = await labUp({ dir: join(folder, 'lab'), masters: 1, agents: 1, s3: false, mesos: 'real' })
    const { patience } = clusterFileOf(lab, folder)
    operator = operatorOf(lab, {
      file: { patience: { ...patience, cluster: { within: '2s', every: '1s', steady: '0s' } } },
    })
    await untilWell(operator)
    await until('the apps run', 60, async () => (await listRunningTasks(lab)).length === 4)
  })
  afterAll(async () => {
    await operator?.close()
    await lab?.down()
    rmSync(folder, { recursive: true, force: true })
  })
  afterEach(async () => {
    const { node, unit } = changed
    const undo = `systemctl stop ${unit}; [ ! -e /root/undo ] || sh /root/undo; rm -f /root/undo; systemctl daemon-reload`
    await onNode(lab, node, `${undo}; systemctl start --no-block ${unit}`)
    await until('it works again', 90, works, 300)
    if (changed === master) await untilWell(operator)
  })

  const restart = (node: string) =>
    operator.dcosctl([
      'node',
      'restart',
      node,
      '--accept',
      'single-master-outage',
      '--reason',
      'a test',
      '--confirm',
      'lab',
    ])
  const show = ({ node, unit }: Service, property: string) =>
    onNode(lab, node, `systemctl show --value -p ${property} ${unit}`)
  /** Only a leader that has recovered its registry lists agents. */
  const works = async () =>
    (await onNode(lab, 'm1', 'curl -sm 2 http://10.77.0.11:5050/slaves || true')).includes('"active":true')

  async function expectRefusal(service: Service, fault: Fault): Promise<void> {
    const [script, message] = fault
    changed = service
    const pid = await show(service, 'MainPID')
    await onNode(lab, service.node, tools(service) + script)

    const { exit, stderr } = await restart(service.node)
    await operator.dcosctl(['run', 'abandon', '--reason', 'a test'])

    expect([exit, await show(service, 'MainPID')], stderr).toEqual([20, pid])
    expect(stderr).toContain(message)
    if (!provedFaults.includes(fault)) return
    await onNode(lab, service.node, `systemctl restart ${service.unit} || true`)
    const outcome = async () => ((await show(service, 'NRestarts')) !== '0\n' ? 'exits' : (await works()) && 'works')
    expect(await until('its start ends', 12, outcome, 300).catch(() => 'never joins')).not.toBe('works')
  }

  test.each(chosenAgentFaults)('an agent is not stopped with %s', (_name, fault) => expectRefusal(agent, fault))

  test.each(Object.entries(harmlessChanges))(
    'an agent restarts, and keeps its tasks, with %s',
    async (_name, script) => {
      changed = agent
      await expect.poll(() => listRunningTasks(lab), { timeout: 60_000 }).toHaveLength(4)
      const tasks = await listRunningTasks(lab)
      await onNode(lab, 'a1', tools(agent) + script)

      const { exit, stderr } = await restart('a1')

      expect(exit, stderr).toBe(0)
      expect(await listRunningTasks(lab)).toEqual(tasks)
    },
  )

  test('an agent restarts whose own start script sets its identity, but not once its file has changed', async () => {
    changed = agent
    const script = `#!/bin/sh\nexport MESOS_ATTRIBUTES=os:linux\\;rack:r\\ 1\nexec /opt/lab/repo/test/lab/real-mesos/launchers/mesos agent`
    const asNewAgent = 'rm $META/slaves/latest'
    const plant = `keep /root/start; echo '${script}' >/root/start; chmod +x /root/start; unit ExecStart= ExecStart=/root/start`
    await onNode(lab, 'a1', `${tools(agent)}${plant}; systemctl restart ${agent.unit}`)
    await until('it has joined', 60, works)
    await untilWell(operator)

    const { exit, stderr } = await restart('a1')

    expect(exit, stderr).toBe(0)
    await expectRefusal(agent, [`add MESOS_PORT=5052; later ${asNewAgent}`, 'its port is 5051 and would become 5052'])
  })

  test('the resources that Mesos detects are worked out exactly', async () => {
    changed = agent
    const asNewAgent = 'rm $META/slaves/latest'
    const settings = 'add MESOS_RESOURCES= MESOS_DEFAULT_ROLE=slave_public MESOS_RECONFIGURATION_POLICY=equal'
    await onNode(
      lab,
      'a1',
      `${tools(agent)}${settings}; later ${asNewAgent}; ${asNewAgent}; systemctl restart ${agent.unit}`,
    )
    await until('it has joined', 60, works)
    await untilWell(operator)

    await restart('a1')
    await operator.dcosctl(['run', 'abandon', '--reason', 'a test'])

    const { stdout } = await operator.dcosctl(['run', 'log', ...operator.runs().slice(-1)])
    expect(stdout).toContain('+ can start again')
  })

  test.each(chosenMasterFaults)('a master is not stopped with %s', (_name, fault) => expectRefusal(master, fault))

  test('environment files are read as systemd reads them', async () => {
    changed = agent
    const values = await fc.sample(
      fc.string({ unit: fc.constantFrom(...'A=', '\nB=', ...'  \n\\"\'#;x'), maxLength: 14 }),
      { numRuns: 150 },
    )
    const texts = values.map(text => `A=${text}\n`)
    const script = texts.map(
      text => `echo ${Buffer.from(text).toString('base64')} | base64 -d >/run/test.env
        systemd-run -qP -p EnvironmentFile=/run/test.env env -0 </dev/null | base64 -w 0; echo`,
    )

    const answers = (await onNode(lab, 'a1', script.join('\n'), 240)).split('\n')

    const real = texts.map((text, at) => {
      const variables = Buffer.from(answers[at] ?? '', 'base64')
        .toString()
        .matchAll(/(?<=^|\0)([ABx]+)=([^\0]*)/g)
      return [text, Object.fromEntries([...variables].map(([, name, value]) => [name, value]))]
    })
    expect(texts.map(text => [text, Object.fromEntries(parseEnvironmentFile(text, 252))])).toEqual(real)
  })

  test('a master is not stopped without java', async () => {
    changed = master
    await onNode(lab, 'm1', `${tools(master)}later mv /root/java /usr/bin/java; mv /usr/bin/java /root/java`)

    const { exit, stderr } = await restart('m1')
    await operator.dcosctl(['run', 'abandon', '--reason', 'a test'])

    expect([exit, stderr]).toEqual([
      20,
      expect.stringContaining('dcos-exhibitor on m1 would not start again: java is not on its PATH'),
    ])
  })
})
