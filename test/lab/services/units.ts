// The systemd units of the simulated services, with the users, waits and restart rules of DC/OS' own (dcos/dcos packages/*/extra/*.service).

/** Where operators set an agent's attributes. */
export const agentSettingsFile = '/var/lib/dcos/mesos-slave-common'

/** Where a node has what Node compiled before. */
export const compileCacheOfNode = '/var/tmp/lab-compile-cache'

type Unit = {
  readonly name: string
  readonly service: string
  readonly description: string
  /** Who runs it; root unless said. */
  readonly user?: 'dcos_exhibitor' | 'dcos_marathon' | 'dcos_metronome'
  readonly options: readonly string[]
}

/** As on DC/OS, a unit that needs another one fails until that is there, and systemd starts it again. */
const waits = (name: string): string => `ExecStartPre=/opt/mesosphere/bin/bootstrap ${name}`

/** DC/OS' time between two tries is 5 to 15 s. */
const triesAgain = 'RestartSec=2'

const units: readonly Unit[] = [
  {
    name: 'dcos-exhibitor',
    service: 'exhibitor',
    description: 'Exhibitor',
    user: 'dcos_exhibitor',
    options: [
      ...[triesAgain, 'LimitNOFILE=16384'],
      // Its start counts as done once ZooKeeper listens.
      'ExecStartPost=-/usr/bin/timeout 60 /opt/mesosphere/bin/bootstrap zookeeper-listens',
    ],
  },
  {
    name: 'dcos-mesos-master',
    service: 'mesos-master',
    description: 'Mesos Master',
    options: [
      ...[triesAgain, 'EnvironmentFile=/opt/mesosphere/etc/mesos-master'],
      ...['EnvironmentFile=-/etc/mesosphere/mesos/master.env', waits('dcos-mesos-master')],
    ],
  },
  {
    name: 'dcos-mesos-slave',
    service: 'mesos-agent',
    description: 'Mesos Agent',
    options: [
      ...[triesAgain, 'KillMode=control-group', 'Delegate=true'],
      ...['EnvironmentFile=/opt/mesosphere/etc/mesos-slave-common', `EnvironmentFile=-${agentSettingsFile}`],
      waits('dcos-mesos-slave'),
    ],
  },
  {
    name: 'dcos-marathon',
    service: 'marathon',
    description: 'Marathon',
    user: 'dcos_marathon',
    options: [triesAgain, waits('dcos-marathon')],
  },
  {
    name: 'dcos-metronome',
    service: 'metronome',
    description: 'Metronome',
    user: 'dcos_metronome',
    options: [triesAgain, waits('dcos-metronome')],
  },
]

/** pkgpanda makes the state folder of a package and gives it to its user; the other folder is the lab's. */
const asUser = (user: string): readonly string[] => [
  `User=${user}`,
  'PermissionsStartOnly=true',
  `ExecStartPre=/usr/bin/install -d -o ${user} -g ${user} /var/lib/dcos/${user.slice('dcos_'.length)} ${compileCacheOfNode}/${user}`,
]

function text({ service, description, user, options }: Unit): string {
  return [
    '[Unit]',
    `Description=${description}: simulated by the dcosctl lab`,
    'StartLimitIntervalSec=0',
    '[Service]',
    'Restart=always',
    ...options,
    ...(user === undefined ? [] : asUser(user)),
    `Environment=NODE_COMPILE_CACHE=${compileCacheOfNode}${user === undefined ? '' : `/${user}`}`,
    `ExecStart=/opt/lab/bin/node /opt/lab/repo/test/lab/services/${service}.ts`,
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
