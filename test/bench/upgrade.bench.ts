// The processor time of the control host for an upgrade of 3 masters and 30 agents, beside Ansible on the same nodes.
import { cpSync, realpathSync, rmSync, writeFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { labUnavailable } from '../lab/lab.ts'
import { repository } from '../lab/paths.ts'
import { newestVersion, upgradeScriptPath } from '../lab/services/upgrade-script-path.ts'
import { type BenchDesk, withDesk } from './bench-desk.ts'
import { type Cost, missing } from './measure.ts'
import { atMost, figure, log } from './report.ts'

const bench = 'upgrade'
const everySecond = { within: '10m', every: '1s', steady: '0s' }

const reason = labUnavailable({ s3: false }) ?? missing({ 'ansible-core': 'ansible-playbook' })
if (reason) log({ bench, skipped: reason })
else
  await withDesk({ masters: 3, agents: 30, s3: false }, async desk => {
    const { bootstrapUrl, version } = desk.lab.description
    const scriptUrl = `${bootstrapUrl}${upgradeScriptPath(version, newestVersion)}`
    const ansible = withAnsible(desk, scriptUrl)
    await desk.lab.reset()
    await desk.healthy()
    desk.configure({
      upgrade: { scriptUrl, agents: { atMost: 10, canaries: 0, soak: '0s' } },
      patience: { cluster: everySecond, master: everySecond, agent: everySecond },
    })
    const dcosctl = desk.time([desk.dcosctl, 'upgrade', '--confirm', 'lab'])
    for (const [name, { cpuSeconds, wallSeconds }] of Object.entries({ dcosctl, ansible })) {
      figure(bench, `${name}: CPU here`, cpuSeconds, 's')
      figure(bench, `${name}: wall`, wallSeconds, 's')
    }
    atMost(bench, "share of Ansible's processor time", dcosctl.cpuSeconds / ansible.cpuSeconds, 0.33)
  })

/** Nodes have no Python: they get this machine's through the checkout. Ansible's ssh processes in the background are not counted. */
function withAnsible({ lab, folder, time }: BenchDesk, script: string): Cost {
  const { nodes, ssh } = lab.description
  const [python, copy] = [basename(realpathSync('/usr/bin/python3')), '.lab/python']
  for (const part of ['bin', 'lib'])
    cpSync(join('/usr', part, python), join(repository, copy, part, python), { recursive: true })
  const group = (role: string) => ({
    hosts: Object.fromEntries(nodes.filter(node => node.role === role).map(({ address }) => [address, null])),
  })
  const vars = {
    script,
    ansible_user: ssh.user,
    ansible_pipelining: true,
    ansible_ssh_private_key_file: ssh.identityFile,
    ansible_ssh_common_args: `-o UserKnownHostsFile=${ssh.knownHostsFile}`,
    ansible_python_interpreter: join('/opt/lab/repo', copy, 'bin', python),
  }
  const inventory = join(folder, 'inventory.json')
  writeFileSync(
    inventory,
    JSON.stringify({ all: { vars, children: { masters: group('master'), agents: group('agent') } } }),
  )
  try {
    const playbook = join(import.meta.dirname, 'upgrade-playbook.yaml')
    return time(['sh', '-c', '/usr/bin/ansible-playbook --forks 100 -i "$0" "$1" >&2', inventory, playbook])
  } finally {
    rmSync(join(repository, copy), { recursive: true })
  }
}
