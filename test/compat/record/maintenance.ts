// Records a cluster with a bootstrap host: a prepared upgrade, and a paused reinstallation.
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { stringify } from 'yaml'
import { installerPath, setUpBootstrapHost } from '../../e2e/helpers/bootstrap-host.ts'
import { onNode } from '../../e2e/helpers/lab-cluster.ts'
import type { Lab } from '../../lab/lab.ts'
import { newestVersion } from '../../lab/services/upgrade-script-path.ts'
import { clusterFile } from '../control-host.ts'
import type { Recorder } from './recorder.ts'

export async function recordMaintenance(lab: Lab, recorder: Recorder): Promise<void> {
  const { host, type, untilHealthy } = recorder
  const keepPlan = (name: string, ...args: readonly string[]) => recorder.keepPlan('json-maintenance', name, args)
  const bootstrap = await setUpBootstrapHost(lab)
  const file = { ...clusterFile(lab), bootstrap, store: { directory: '/home/ops/backups' }, encryption: 'none' }
  writeFileSync(join(host.home, 'dcosctl.yaml'), stringify(file), { mode: 0o600 })
  await untilHealthy()
  await type('backup')

  // These commands have no --out. Their plans are stored in the journals of their runs.
  const prepare = ['upgrade', 'prepare', '--to', newestVersion, '--installer', installerPath(newestVersion)]
  await keepPlan('upgrade-prepare-plan', ...prepare, '--plan')
  await keepPlan('reinstall-master-plan', 'node', 'reinstall', 'm2', '--plan')
  await keepPlan('reinstall-agent-plan', 'node', 'reinstall', 'a1', '--plan')
  await keepPlan('restart-plan', 'node', 'restart', 'a1', '--plan')
  await keepPlan('drain-plan', 'node', 'drain', 'a1', '--plan')

  await recorder.killAt(/> Generate the bundle/, [...prepare, '--confirm', 'lab'], 'state-of-killed-prepare')
  await type('run', 'resume')
  const { scriptUrl } = JSON.parse(await recorder.ask(...prepare, '--confirm', 'lab'))
  await type('upgrade', '--script-url', scriptUrl, '--plan', '--out', 'plans/upgrade-with-bundle.json')

  // The install script refuses a host without xz.
  await onNode(lab, 'a1', 'mv /usr/bin/xz /root')
  await type('node', 'reinstall', 'a1', '--confirm', 'lab')
}
