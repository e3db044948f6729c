// The systemd units of the simulated services, with the users, waits and restart rules of DC/OS' own (dcos/dcos packages/*/extra/*.service).

/** Where operators set an agent's attributes. */
export const agentSettingsFile = '/var/lib/dcos/mesos-slave-common'

/** Where a node has what Node compiled before. */
export const compileCacheOfNode = '/var/tmp/lab-compile-cache'

/** Where nodes have the real etcd and etcdctl. */
export const etcdOfNode = '/opt/lab/etcd'

/** Where nodes have the real CockroachDB, with its libraries. */
export const cockroachOfNode = '/opt/lab/cockroach'

/** The wrapper with which DC/OS starts Mesos. */
export const startMesos = '/opt/mesosphere/bin/start_mesos.sh'

type Unit = {
  readonly name: string
  readonly command: string
  readonly description: string
  /** Who runs it; root unless said. */
  readonly user?: `dcos_${string}`
  /** The unit that it is started after, if both are started together. */
  readonly after?: string
  /** A unit that is started with it. */
  readonly wants?: string
  /** A file without which systemd skips it. */
  readonly onlyWith?: string
  readonly options: readonly string[]
}

const simulated = (service: string): string => `/opt/lab/bin/node /opt/lab/repo/test/lab/services/${service}.ts`

const titledServer = '/opt/mesosphere/active/pkgpanda/titled-server.sh'

/** As on DC/OS, a unit that needs another one fails until that is there, and systemd starts it again. */
const waits = (name: string): string => `ExecStartPre=/opt/mesosphere/bin/bootstrap ${name}`

/** DC/OS' time between two tries is 5 to 15 s. */
const triesAgain = 'RestartSec=2'

const units: readonly Unit[] = [
  {
    name: 'dcos-exhibitor',
    command: simulated('exhibitor'),
    description: 'Exhibitor',
    user: 'dcos_exhibitor',
    options: [
      ...[triesAgain, 'LimitNOFILE=16384', waits('dcos-exhibitor')],
      // Its start counts as done once ZooKeeper listens.
      'ExecStartPost=-/usr/bin/timeout 60 /opt/mesosphere/bin/bootstrap zookeeper-listens',
    ],
  },
  {
    name: 'dcos-mesos-master',
    command: `${startMesos} ${simulated('mesos-master')}`,
    description: 'Mesos Master',
    options: [
      ...[triesAgain, 'EnvironmentFile=/opt/mesosphere/etc/mesos-master'],
      ...['EnvironmentFile=-/etc/mesosphere/mesos/master.env', waits('dcos-mesos-master')],
    ],
  },
  {
    name: 'dcos-mesos-slave',
    command: `${startMesos} ${simulated('mesos-agent')}`,
    description: 'Mesos Agent',
    options: [
      ...[triesAgain, 'KillMode=control-group', 'Delegate=true'],
      ...['EnvironmentFile=/opt/mesosphere/etc/mesos-slave-common', `EnvironmentFile=-${agentSettingsFile}`],
      ...['Environment=MESOS_HOSTNAME_LOOKUP=false', 'Environment=MESOS_RECONFIGURATION_POLICY=additive'],
      'Environment=MESOS_RESOURCES=cpus:4;mem:2048;disk:4096;ports:[31000-31999]',
      waits('dcos-mesos-slave'),
    ],
  },
  {
    name: 'dcos-marathon',
    command: simulated('marathon'),
    description: 'Marathon',
    user: 'dcos_marathon',
    options: [triesAgain, waits('dcos-marathon')],
  },
  {
    name: 'dcos-metronome',
    command: simulated('metronome'),
    description: 'Metronome',
    user: 'dcos_metronome',
    options: [triesAgain, waits('dcos-metronome')],
  },
  {
    name: 'dcos-net',
    command: '/opt/mesosphere/bin/dcos-net-env foreground',
    description: 'DC/OS Net',
    // Mesos waits for it, so every second counts in the start of a lab.
    options: ['RestartSec=1', 'EnvironmentFile=/opt/mesosphere/environment', waits('dcos-net')],
  },
  {
    name: 'dcos-pkgpanda-api',
    command: `${titledServer} gunicorn`,
    description: 'The API of pkgpanda',
    options: [triesAgain, 'EnvironmentFile=/opt/mesosphere/environment'],
  },
  {
    name: 'dcos-calico-bird',
    command: '/bin/sleep infinity',
    description: "Calico's routing daemon, which is off by default",
    onlyWith: '/opt/mesosphere/etc/calico/bird_enabled',
    options: [],
  },
  {
    name: 'dcos-etcd',
    command: '/opt/mesosphere/active/etcd/bin/etcd.sh',
    description: 'The start of the real etcd',
    user: 'dcos_etcd',
    options: [
      triesAgain,
      'Type=notify',
      'TimeoutStartSec=30',
      'WorkingDirectory=/var/lib/dcos/etcd/',
      waits('dcos-etcd'),
    ],
  },
  {
    name: 'dcos-cockroach',
    command: '/opt/mesosphere/active/cockroach/bin/cockroach.sh',
    description: 'The start of the real CockroachDB',
    user: 'dcos_cockroach',
    after: 'dcos-exhibitor',
    wants: 'dcos-cockroachdb-config-change',
    options: [triesAgain, 'Type=notify', 'TimeoutStartSec=60', 'LimitNOFILE=16384', waits('dcos-cockroach')],
  },
  {
    name: 'dcos-bouncer',
    command: '/opt/mesosphere/active/bouncer/bouncer.sh',
    description: 'Identity and Access Manager',
    user: 'dcos_bouncer',
    after: 'dcos-cockroach',
    options: [triesAgain, 'RuntimeDirectory=dcos-bouncer', waits('dcos-bouncer')],
  },
  {
    name: 'dcos-adminrouter',
    command: `${titledServer} nginx`,
    description: 'Admin Router',
    after: 'dcos-bouncer',
    options: ['RestartSec=4', waits('dcos-adminrouter')],
  },
]

const asUser = (user: string): readonly string[] => [
  `User=${user}`,
  'PermissionsStartOnly=true',
  `ExecStartPre=/usr/bin/install -d -o ${user} -g ${user} ${compileCacheOfNode}/${user}`,
]

function text({ command, description, user, after, wants, onlyWith, options }: Unit): string {
  return [
    '[Unit]',
    `Description=${description}: simulated by the dcosctl lab`,
    'StartLimitIntervalSec=0',
    ...(after === undefined ? [] : [`After=${after}.service`]),
    ...(wants === undefined ? [] : [`Wants=${wants}.service`]),
    ...(onlyWith === undefined ? [] : [`ConditionPathExists=${onlyWith}`]),
    '[Service]',
    'Restart=always',
    ...options,
    ...(user === undefined ? [] : asUser(user)),
    `Environment=NODE_COMPILE_CACHE=${compileCacheOfNode}${user === undefined ? '' : `/${user}`}`,
    `ExecStart=${command}`,
    '',
  ].join('\n')
}

/** The unit file of that name, such as dcos-marathon; throws for a unit the lab does not have. */
export function unitFile(name: string): string {
  const unit = units.find(found => found.name === name)
  if (unit === undefined) throw new Error(`The lab has no unit ${name}`)
  return text(unit)
}

/** Wanted by dcos.target like its timer, so that it also runs, and fails, before the other units do. `runner`: the program. */
export const poststartService = (runner: string): string =>
  [
    ...['[Unit]', 'Description=Runs the checks of this node (simulated)', '[Service]'],
    `ExecStart=/opt/mesosphere/bin/dcos-shell ${runner} check node-poststart`,
    '',
  ].join('\n')

export const poststartTimer = [
  ...[
    '[Unit]',
    'Description=Repeats the checks of this node (simulated)',
    '[Timer]',
    'OnCalendar=minutely',
    'AccuracySec=10',
    '',
  ],
].join('\n')

/** Runs after each start of CockroachDB, and by its timer. */
export const cockroachConfigService = [
  ...['[Unit]', 'Description=Sets the number of copies in CockroachDB (simulated)', 'After=dcos-cockroach.service'],
  ...['[Service]', 'Type=oneshot', 'User=dcos_cockroach', 'TimeoutSec=300'],
  ...['ExecStart=/opt/mesosphere/active/cockroach/cockroach-config.sh', ''],
].join('\n')

export const cockroachConfigTimer = [
  ...['[Unit]', 'Description=Sets the number of copies in CockroachDB again (simulated)'],
  ...['[Timer]', 'OnUnitActiveSec=10min', ''],
].join('\n')

/** Started at boot; wants every unit linked in /etc/systemd/system/dcos.target.wants. */
export const dcosTarget = ['[Unit]', 'Description=DC/OS (simulated services)', ''].join('\n')

/** At boot, beside dcos.target and without an order. It can finish a package swap that was cut off before anything was moved. */
export const dcosSetup = [
  ...['[Unit]', 'Description=Sets up the packages of DC/OS (simulated)'],
  ...['Requires=dcos-download.service', 'After=dcos-download.service'],
  ...['[Service]', 'Type=oneshot', 'EnvironmentFile=/opt/mesosphere/environment'],
  ...['ExecStart=/opt/mesosphere/bin/pkgpanda setup --no-block-systemd', ''],
].join('\n')

/** For a host without packages. The bootstrap host no longer has what it was first installed from. */
export const dcosDownload = (bootstrapUrl: string): string =>
  [
    ...['[Unit]', 'Description=Fetches the first packages of DC/OS (simulated)'],
    'ConditionPathExists=!/opt/mesosphere/active/',
    ...['[Service]', 'Type=oneshot'],
    `ExecStartPre=/usr/bin/curl -fsSo /tmp/bootstrap.tar.xz ${bootstrapUrl}/bootstrap/first.bootstrap.tar.xz`,
    'ExecStart=/usr/bin/tar -axf /tmp/bootstrap.tar.xz -C /opt/mesosphere',
    '',
  ].join('\n')
