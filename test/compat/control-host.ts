// A control host with its own home, account, processes and /etc/cron.d, for a released dcosctl that works on a lab.
import { type ChildProcess, execFileSync } from 'node:child_process'
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { Ended } from '../lab/command.ts'
import type { Lab } from '../lab/lab.ts'
import { repository } from '../lab/paths.ts'
import { newestVersion, upgradeScriptPath } from '../lab/services/upgrade-script-path.ts'

export interface ControlHost {
  /** Has `home/` (there `/home/ops`) and `cron.d/` (there `/etc/cron.d`). */
  readonly folder: string
  readonly home: string
  /** For `init` of the version that was installed first. */
  readonly loginFlags: readonly string[]
  /** To its end, without a terminal. */
  dcosctl(args: readonly string[]): Promise<Ended>
  /** Leads a process group of its own, so that `process.kill(-pid)` takes all of it. */
  start(args: readonly string[]): ChildProcess
  /** Installs this one over it. What the other one stored stays. */
  install(program: string): void
  close(): void
}

/**
 * Returns the id of the first process of a new PID namespace. The releases were recorded without a cron daemon, so
 * dcosctl must not see one of this machine, or of another test.
 */
function startPidNamespace(): number {
  const script = `sh -c 'sleep 1d & wait' >/dev/null 2>&1 & echo $!`
  return Number(execFileSync('unshare', ['--pid', 'sh', '-c', script], { encoding: 'utf8' }))
}

/** `program`: the folder of the dcosctl that is installed there, as /opt/dcosctl. */
export function controlHost(lab: Lab, program: string): ControlHost {
  const folder = mkdtempSync(join(tmpdir(), 'dcosctl-control-'))
  for (const name of ['home', 'cron.d', 'systemd', 'opt/dcosctl', 'opt/lab'])
    mkdirSync(join(folder, name), { recursive: true })
  const passwd = readFileSync('/etc/passwd', 'utf8').replace(/^(root:.*:)[^:]*(:[^:]*)$/m, '$1/home/ops$2')
  writeFileSync(join(folder, 'passwd'), passwd)
  const { s3 } = lab.description
  const env = {
    HOME: '/home/ops',
    PATH: '/usr/local/bin:/usr/bin:/bin:/usr/sbin:/sbin',
    LANG: 'C.UTF-8',
    ...(s3 && { AWS_ACCESS_KEY_ID: s3.accessKey, AWS_SECRET_ACCESS_KEY: s3.secretKey }),
  }
  const initPid = startPidNamespace()
  let installed = program
  const script = `set -e
program=$1
shift
mount --make-rprivate /
mount --bind "$program" ${folder}/opt/dcosctl
[ -e "$program/node_modules/node/bin" ] || mount --bind ${repository}/node_modules/node ${folder}/opt/dcosctl/node_modules/node
mount --bind ${lab.paths.root} ${folder}/opt/lab
mount --rbind ${folder}/opt /opt
mount -t tmpfs tmpfs /home
mkdir /home/ops
mount --bind ${folder}/home /home/ops
mount --bind ${folder}/cron.d /etc/cron.d
mount --bind ${folder}/systemd /etc/systemd/system
mount --bind ${folder}/passwd /etc/passwd
hostname control
cd /home/ops
exec /opt/dcosctl/bin/dcosctl "$@"`
  const typed = (args: readonly string[]) => [
    ...['nsenter', `--target=${initPid}`, '--pid', '--'],
    ...['unshare', '--mount', '--mount-proc', '--uts', 'sh', '-c', script, 'sh', installed],
    ...args,
  ]
  const { version } = JSON.parse(readFileSync(join(program, 'package.json'), 'utf8'))
  const keyFlag = /^0\.[1-5]\./.test(version) ? '--identity' : '--ssh-key'
  return {
    folder,
    loginFlags: ['--user', 'core', keyFlag, '/opt/lab/keys/operator', '--known-hosts', '/opt/lab/known_hosts'],
    home: join(folder, 'home'),
    dcosctl: args => lab.exec(typed(args), { env, timeout: 1200 }),
    // Callers wait for the line of a step, which newer versions print only with this variable.
    start: args => lab.spawn(typed(args), { env: { ...env, DCOSCTL_DEBUG: '1' }, stdio: ['ignore', 'pipe', 'pipe'] }),
    install(other) {
      installed = other
    },
    close() {
      process.kill(initPid, 'SIGKILL')
      rmSync(folder, { recursive: true, force: true })
    },
  }
}

/** What every release understands, with waits that fit a lab. */
export function clusterFile({ description }: Lab): object {
  const { clusterName, clusterId, nodes, bootstrapUrl, version } = description
  const of = (role: 'master' | 'agent') => nodes.filter(node => node.role === role)
  return {
    cluster: { name: clusterName, id: clusterId },
    masters: of('master').map(({ name, address }) => ({ name, address })),
    nodes: Object.fromEntries(of('agent').map(({ name, address }) => [address, { name }])),
    ssh: {
      user: 'core',
      identities: ['/opt/lab/keys/operator'],
      knownHosts: ['/opt/lab/known_hosts'],
      connectWithin: '5s',
    },
    zookeeper: { sessionTimeout: '8s' },
    upgrade: {
      scriptUrl: `${bootstrapUrl}${upgradeScriptPath(version, newestVersion)}`,
      agents: { atMost: 1, canaries: 1, soak: '1s' },
    },
    patience: {
      cluster: { within: '30s', every: '1s', steady: '0s' },
      master: { within: '20s', every: '1s', steady: '1s' },
      agent: { within: '60s', every: '1s', steady: '0s' },
    },
    retention: { keep: { last: 3, daily: 14 } },
  }
}
