// Records a rollout on real Mesos that has paused because a replica of a database does not return.
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { stringify } from 'yaml'
import { listRunningTasks, reserveForJob, startFramework } from '../../e2e/helpers/jobs.ts'
import { agentsOf } from '../../e2e/helpers/lab-cluster.ts'
import { until } from '../../lab/deadline.ts'
import type { Lab } from '../../lab/lab.ts'
import { clusterFile } from '../control-host.ts'
import type { Recorder } from './recorder.ts'

export async function recordTasks(lab: Lab, recorder: Recorder): Promise<void> {
  const { host, type, untilHealthy } = recorder
  const keepPlan = (name: string, ...args: readonly string[]) => recorder.keepPlan('json-tasks', name, args)
  const patience = { within: '45s', every: '1s', steady: '0s' }
  const file = {
    ...clusterFile(lab),
    patience: { cluster: patience, master: patience, agent: patience, reboot: '2m' },
    store: { directory: '/home/ops/backups' },
    encryption: 'none',
  }
  writeFileSync(join(host.home, 'dcosctl.yaml'), stringify(file), { mode: 0o600 })
  await untilHealthy()
  // The volumes come first, or the framework may take a reservation without one. It never starts a task again.
  for (const agent of agentsOf(lab)) await reserveForJob(lab, 'db', agent, { withVolume: true })
  await startFramework(lab, 'db', 'checkpoint')
  await until('both replicas run', 60, async () => (await listRunningTasks(lab)).includes('db/job-2'), 500)
  await untilHealthy()
  await type('backup')
  const outage = ['--accept', 'single-master-outage', '--reason', 'museum']
  await type('upgrade', ...outage, '--plan', '--out', 'plans/upgrade-with-tasks.json')

  const risks = ['--accept', 'app-outage', '--accept', 'task-loss', '--reason', 'museum']
  const maintain = ['node', 'maintain', 'a1', 'a2', '--reboot', 'always', ...risks]
  await keepPlan('maintain-plan', ...maintain, '--plan')
  await recorder.killAt(/waiting for its boot/, [...maintain, '--confirm', 'lab'], 'state-of-killed-maintain')
  const paused = await recorder.ask('run', 'resume')
  if (!/agents\/a\d\/tasks-return/.test(paused)) throw new Error(`the run does not wait for the replica:\n${paused}`)
}
