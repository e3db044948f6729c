// Where the demo and `lab shell` type: a folder, and programs that know this lab and nothing of the user's own SSH or AWS.
import { appendFileSync, existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { shellQuote } from '../../src/base/text/shell-quote.ts'
import { until } from './deadline.ts'
import type { Lab } from './lab.ts'
import { repository } from './paths.ts'
import { upgradeScriptPath, upgradeTarget } from './services/upgrade-script-path.ts'

export interface Workstation {
  readonly cwd: string
  readonly env: NodeJS.ProcessEnv
  readonly clusterFile: string
}

/** Seconds that a cluster may take until its services have found each other. */
export const healthySeconds = 120

const isPlain = ({ nodes }: Lab['description']) => nodes.every(({ role }) => role === 'host')

/** What an earlier lab left in the folder is removed. */
export function workstationOf(lab: Lab): Workstation {
  const cwd = join(lab.paths.root, 'demo')
  const idFile = join(cwd, '.cluster-id')
  if (!existsSync(idFile) || readFileSync(idFile, 'utf8') !== lab.description.clusterId) {
    rmSync(cwd, { recursive: true, force: true })
    mkdirSync(join(cwd, 'backups'), { recursive: true })
    for (const [name, text] of Object.entries(filesOf(lab, cwd))) {
      mkdirSync(dirname(join(cwd, name)), { recursive: true })
      writeFileSync(join(cwd, name), `${text}\n`, { mode: text.startsWith('#!') ? 0o700 : 0o600 })
    }
    writeFileSync(idFile, lab.description.clusterId)
  }
  // Not dcosctl.yaml, which dcosctl would also find from outside the lab's network.
  const clusterFile = join(cwd, 'lab.yaml')
  const inherited = Object.entries(process.env).filter(([name]) => !/^AWS_|^SSH_AUTH_SOCK$|_proxy$/i.test(name))
  const own = { PATH: `${cwd}/.bin:${process.env.PATH}`, DCOSCTL_CONFIG: clusterFile, CURL_HOME: cwd }
  return { cwd, clusterFile, env: { ...Object.fromEntries(inherited), ...own } }
}

function filesOf({ description, paths }: Lab, home: string): Readonly<Record<string, string>> {
  const { ssh, s3, nodes, bootstrapUrl } = description
  const script = (...words: readonly string[]) => `#!/bin/sh\nexec ${words.map(shellQuote).join(' ')} "$@"`
  const credentials = s3 ? [`AWS_ACCESS_KEY_ID=${s3.accessKey}`, `AWS_SECRET_ACCESS_KEY=${s3.secretKey}`] : []
  return {
    '.bin/dcosctl': script(
      'env',
      `HOME=${home}`,
      `XDG_STATE_HOME=${home}/state`,
      ...credentials,
      `${repository}/bin/dcosctl`,
    ),
    '.bin/ssh': script('/usr/bin/ssh', '-F', `${home}/.ssh/config`),
    '.bin/lab': script(process.execPath, join(import.meta.dirname, 'cli.ts'), '--dir', paths.root),
    '.ssh/config': [
      ...nodes.map(({ name, address }) => `Host ${name}\n  HostName ${address}`),
      `Host *\n  User ${ssh.user}\n  IdentityFile "${ssh.identityFile}"\n  UserKnownHostsFile "${ssh.knownHostsFile}"`,
    ].join('\n'),
    // The operator's address reaches only sshd, so curl speaks as the bootstrap host.
    '.curlrc': [
      `interface = ${new URL(bootstrapUrl).hostname}`,
      ...nodes.map(({ name, address }) => `connect-to = ${name}::${address}:`),
    ].join('\n'),
    '.bashrc': `PS1='(lab) \\$ '
HISTFILE=${shellQuote(home)}/.history
source <(dcosctl completion bash)
echo 'Try:  ${isPlain(description) ? 'dcosctl check    ssh zk1' : 'dcosctl status    ssh m1    curl m1:8080/v2/apps'}    lab help'
echo 'exit leaves this shell; lab down ends the cluster.'`,
  }
}

/** What `init` can't find out. Backups go to S3 where the lab has it. */
function settingsOf(lab: Lab, { cwd }: Workstation): string {
  const { s3 } = lab.description
  const store = s3
    ? `s3: { bucket: ${s3.bucket}, endpoint: "${s3.endpoint}", pathStyle: true }`
    : `directory: ${join(cwd, 'backups')}`
  return `
store:
  ${store}
encryption: none${labSettingsOf(lab)}`
}

/** The new version, and time limits that suit a lab. */
export function labSettingsOf({ description: { bootstrapUrl, version } }: Lab): string {
  return `
checks: { limits: { disk-space: 0 } } # the nodes share this machine's disk
upgrade:
  scriptUrl: ${bootstrapUrl}${upgradeScriptPath(version, upgradeTarget(version))}
  agents: { atMost: 2, canaries: 1, soak: 1s }
  readyAfter: { /: 1s } # the lab's apps serve at once
patience:
  cluster: { within: 60s, every: 1s, steady: 0s }
  master: { within: 20s, every: 1s, steady: 0s }
  agent: { within: 60s, every: 1s, steady: 0s }
`
}

/** `init` names only the agents that have registered. */
export async function untilComplete(lab: Lab): Promise<void> {
  const { nodes } = lab.description
  const agents = nodes.filter(({ role }) => role === 'agent').length
  const { address, exec } = lab.node('m1')
  const count = async (url: string, pattern: RegExp) =>
    (await exec(`curl -fsSL -m 10 http://${address}:${url}`)).stdout.match(pattern)?.length ?? 0
  const isComplete = async () =>
    (await count('8181/exhibitor/v1/cluster/status', /"serving"/g)) === nodes.length - agents &&
    (await count('5050/slaves', /"active": ?true/g)) === agents
  await until('the cluster answers', healthySeconds, isComplete, 500)
}

/** The demo leaves one; a lab from `up` has none yet. On plain hosts, `init` is left to the user. */
export async function ensureClusterFile(lab: Lab, workstation: Workstation): Promise<void> {
  const { cwd, env, clusterFile } = workstation
  if (existsSync(clusterFile) || isPlain(lab.description)) return
  await untilComplete(lab)
  const { exit, stderr } = await lab.exec(['dcosctl', 'init', '--master', 'm1'], { cwd, env })
  if (exit !== 0) throw new Error(stderr)
  appendFileSync(clusterFile, settingsOf(lab, workstation))
}
