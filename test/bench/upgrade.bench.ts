// An upgrade of 3 masters and 30 agents, beside Ansible on the same nodes.
import { labUnavailable } from '../lab/lab.ts'
import { newestVersion, upgradeScriptPath } from '../lab/services/upgrade-script-path.ts'
import { withPlaybook } from './ansible.ts'
import { type BenchDesk, proveUpgraded, withDesk } from './bench-desk.ts'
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
    const ansible = await withAnsible(desk, scriptUrl)
    const dcosctl = await withDcosctl(desk, scriptUrl, 10)
    const auto = await withDcosctl(desk, scriptUrl, 'auto')
    for (const [name, { cpuSeconds, wallSeconds }] of Object.entries({ dcosctl, auto, ansible })) {
      figure(bench, `${name}: CPU here`, cpuSeconds, 's')
      figure(bench, `${name}: wall`, wallSeconds, 's')
    }
    atMost(bench, "share of Ansible's time", dcosctl.wallSeconds / ansible.wallSeconds, 1)
  })

async function withDcosctl(desk: BenchDesk, scriptUrl: string, width: number | 'auto'): Promise<Cost> {
  await desk.lab.reset()
  await desk.healthy()
  desk.configure({
    upgrade: { scriptUrl, agents: { atMost: width, canaries: 0, soak: '0s' } },
    patience: { cluster: everySecond, master: everySecond, agent: everySecond },
  })
  const backupsBefore = desk.countBackups()
  return desk.time([desk.dcosctl, 'upgrade', '--confirm', 'lab'], async () => ({
    ...(await proveUpgraded(desk.lab)),
    backups: [desk.countBackups() - backupsBefore, 2],
  }))
}

/** Ansible's ssh processes in the background are not counted. */
function withAnsible({ lab, time }: BenchDesk, script: string): Promise<Cost> {
  const namesOf = (role: string) => lab.description.nodes.filter(node => node.role === role).map(({ name }) => name)
  const groups = { masters: namesOf('master'), agents: namesOf('agent') }
  return withPlaybook(lab, { name: 'upgrade-playbook.yaml', groups, variables: { script } }, argv =>
    time(argv, () => proveUpgraded(lab)),
  )
}
