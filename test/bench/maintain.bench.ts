// Drains, patches and reboots 12 agents, three at a time, beside Ansible on the same nodes.
import { agentsOf } from '../e2e/helpers/lab-cluster.ts'
import { labUnavailable } from '../lab/lab.ts'
import { withPlaybook } from './ansible.ts'
import { type BenchDesk, withDesk } from './bench-desk.ts'
import { type Cost, missing } from './measure.ts'
import { atMost, figure, log } from './report.ts'

const bench = 'maintain'
const everySecond = { within: '5m', every: '1s', steady: '0s' }
const flags = ['--command', 'touch /run/reboot-required', '--reboot', 'always', '--accept', 'app-outage']

const reason = labUnavailable({ s3: false }) ?? missing({ 'ansible-core': 'ansible-playbook' })
if (reason) log({ bench, skipped: reason })
else
  await withDesk({ masters: 1, agents: 12, s3: false }, async desk => {
    const { lab } = desk
    desk.configure({
      upgrade: { agents: { atMost: 3, canaries: 0 } },
      patience: { cluster: everySecond, agent: everySecond },
    })
    const dcosctl = await timeReboots(desk, [
      desk.dcosctl,
      'node',
      'maintain',
      '--agents',
      ...flags,
      '--reason',
      'bench',
      '--confirm',
      'lab',
    ])
    const variables = { mesos: `http://${lab.node('m1').address}:5050` }
    const playbook = { name: 'maintain-playbook.yaml', groups: { agents: agentsOf(lab) }, variables }
    const ansible = await withPlaybook(lab, playbook, argv => timeReboots(desk, argv))
    for (const [name, { cpuSeconds, wallSeconds }] of Object.entries({ dcosctl, ansible })) {
      figure(bench, `${name}: CPU here`, cpuSeconds, 's')
      figure(bench, `${name}: wall`, wallSeconds, 's')
    }
    atMost(bench, "share of Ansible's time", dcosctl.wallSeconds / ansible.wallSeconds, 1)
  })

async function timeReboots({ lab, time, run, dcosctl }: BenchDesk, argv: readonly string[]): Promise<Cost> {
  const { nodes: before } = await lab.status()
  return time(argv, async () => {
    const rebooted = (await lab.status()).nodes.filter(({ boots }, index) => boots - 1 === before[index]?.boots)
    const activeCount = Number(/^Agents +(\d+) active/m.exec(run([dcosctl, 'status']))?.[1])
    return { 'rebooted once': [rebooted.length, agentsOf(lab).length], active: [activeCount, agentsOf(lab).length] }
  })
}
