// Records a drain that is killed while it moves instances, and a maintenance with an overridden check of components.
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { stringify } from 'yaml'
import { putApp } from '../../e2e/helpers/lab-apps.ts'
import { onNode } from '../../e2e/helpers/lab-cluster.ts'
import type { Lab } from '../../lab/lab.ts'
import { clusterFile } from '../control-host.ts'
import type { Recorder } from './recorder.ts'

const asMuseum = ['--reason', 'museum', '--confirm', 'lab']

export async function recordMoves(lab: Lab, recorder: Recorder): Promise<void> {
  const { host, type, untilHealthy } = recorder
  const patience = { within: '30s', every: '1s', steady: '0s' }
  const file = {
    ...clusterFile(lab),
    patience: { cluster: patience, master: patience, agent: { ...patience, within: '90s' } },
    upgrade: { agents: { soak: '0s' } },
    store: { directory: '/home/ops/backups' },
    encryption: 'none',
  }
  writeFileSync(join(host.home, 'dcosctl.yaml'), stringify(file), { mode: 0o600 })
  await untilHealthy()
  await type('backup')

  await killDrainInMove(lab, recorder)
  await overrideComponent(lab, recorder)
}

async function killDrainInMove(lab: Lab, { type, killAt, keepPlan }: Recorder): Promise<void> {
  // While a2 and a3 are drained, all instances start on a1.
  await type('node', 'drain', 'a2', 'a3', '--accept', 'app-outage', ...asMuseum)
  await putApp(lab, '/packed', { cmd: 'sleep 100000', cpus: 0.01, mem: 32, instances: 3 })
  await type('node', 'activate', 'a2', 'a3', '--confirm', 'lab')

  const drain = ['node', 'drain', 'a1', '--accept', 'app-outage']
  await keepPlan('json-moves', 'drain-plan', [...drain, '--reason', 'museum', '--plan'])
  await killAt(/\/packed: replacing/, [...drain, ...asMuseum], 'state-of-killed-drain')
  await type('run', 'abandon', '--reason', 'museum')
}

async function overrideComponent(lab: Lab, { type, ask, killAt, untilHealthy }: Recorder): Promise<void> {
  await untilHealthy()
  const maintain = ['node', 'maintain', 'a1', 'a2', '--keep-tasks', '--command', 'true']
  await type(...maintain, '--pause-after', 'canaries', ...asMuseum)

  await onNode(lab, 'a1', 'systemctl stop dcos-pkgpanda-api')
  const gate = 'agents/a2/still-healthy'
  const paused = await ask('run', 'resume')
  if (!paused.includes(gate)) throw new Error(`the run does not pause for the component:\n${paused}`)

  const override = ['run', 'resume', '--override', gate, '--reason', 'museum']
  await killAt(/but for what you have accepted/, override, 'state-of-killed-override')
}
