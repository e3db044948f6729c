// What the demo shows, in either lab: the real dcosctl, each command printed before it runs. A master fails on the way.
import { appendFile } from 'node:fs/promises'
import { basename, join } from 'node:path'
import { readPlanFile } from '../../src/runs/saved-plan.ts'
import { until } from './deadline.ts'
import { log, show } from './demo-terminal.ts'
import type { Lab } from './lab.ts'
import { faultsFolder } from './services/faults.ts'
import { newestVersion } from './services/upgrade-script-path.ts'
import { healthySeconds, labSettingsOf, untilComplete, workstationOf } from './workstation.ts'

export async function tellStory(lab: Lab): Promise<void> {
  const { clusterName } = lab.description
  const workstation = workstationOf(lab)
  const { cwd, env, clusterFile } = workstation
  const type = (line: string, expected = 0) => show(lab, workstation, line, expected)

  await untilComplete(lab)
  await type('dcosctl init --master m1 --store backups --no-encryption')
  await appendFile(clusterFile, labSettingsOf(lab))

  const isHealthy = async () => (await lab.exec(['dcosctl', 'check'], { cwd, env })).exit === 0
  // If it never is, the next command shows why.
  await until('the cluster is healthy', healthySeconds, isHealthy, 500).catch(() => undefined)
  await type('dcosctl check')
  await type('dcosctl backup && dcosctl backup verify')

  log(`We have added the new version's script and short time limits to ${basename(clusterFile)}.
The upgrade's plan says whether it can start, the way back, and the time:`)
  await type('dcosctl upgrade --plan --out plan.json >plan.txt')
  await type("sed -n '1p; /^Way back/,/^Takes/p' plan.txt")
  const broken = await firstToGo(join(cwd, 'plan.json'))
  const fault = 'registrar-does-not-recover'
  log(`Now something goes wrong: after its upgrade, ${broken} will not recover its registry.`)
  await lab.fault(fault, broken)
  await type(`dcosctl upgrade plan.json --confirm ${clusterName}`, 20)
  log('The upgrade has paused before it touched another master. We look into the log:')
  await type(`dcosctl node exec ${broken} --sudo -- journalctl -u dcos-mesos-master -n 20 | grep -o 'Replica.*'`)
  log(`In this simulation, the cause is a file. We repair ${broken} and continue:`)
  await type(`ssh ${broken} sudo rm /${faultsFolder}/${fault}`)
  // So that `lab status` knows it too.
  await lab.fault(fault, broken, 'off')
  await type('dcosctl run resume')
  await expectVersion(lab)

  log('Somebody deletes the wrong app:')
  await type('curl -fsS -o /dev/null -X DELETE m1:8080/v2/apps/shop/queue')
  await type(`dcosctl restore latest --only marathon:/shop --confirm ${clusterName}`)
  await type('dcosctl status')
}

/** The master that goes first, says the plan that was just saved. */
async function firstToGo(planFile: string): Promise<string> {
  const plan = await readPlanFile(planFile)
  const rolling = plan.stages.flatMap(({ parts }) => parts).find(part => part.kind === 'rolling')
  const [first] = rolling?.kind === 'rolling' ? rolling.lanes : []
  if (!first) throw new Error('The plan names no master.')
  return first.node
}

async function expectVersion(lab: Lab): Promise<void> {
  for (const { name } of lab.description.nodes) {
    const { stdout } = await lab.node(name).exec('cat /opt/mesosphere/etc/dcos-version.json')
    if (!stdout.includes(`"${newestVersion}"`)) throw new Error(`${name} does not run ${newestVersion}: ${stdout}`)
  }
}
