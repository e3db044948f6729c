// Records the upkeep of a cluster: apps, disks, hosts that are patched zone by zone, and a master at a new address.
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { stringify } from 'yaml'
import { showHostKeysCommand } from '../../../src/clients/ssh/errors.ts'
import { genconf, installerPath, setUpBootstrapHost } from '../../e2e/helpers/bootstrap-host.ts'
import { agentsOf, onNode, swapTakes } from '../../e2e/helpers/lab-cluster.ts'
import { untilDatabasesServe } from '../../lab/databases.ts'
import type { Lab } from '../../lab/lab.ts'
import { newestVersion, upgradeScriptPath } from '../../lab/services/upgrade-script-path.ts'
import { clusterFile } from '../control-host.ts'
import type { Recorder } from './recorder.ts'

const approved = ['--reason', 'museum', '--confirm', 'lab']

/** Writes a cluster file with hooks, in which each agent is a zone. */
async function setUpPatching(lab: Lab, { host, untilHealthy }: Recorder): Promise<void> {
  const patience = { within: '120s', every: '1s', steady: '0s' }
  const hook = 'env | grep -E "^DCOSCTL_(CLUSTER|RUN|NODE)" | sort >>/home/ops/hooks.log'
  const file = {
    ...clusterFile(lab),
    upgrade: { agents: { atMost: 1, canaries: 1, soak: '0s', zoneBy: { attribute: 'zone' } } },
    hooks: { beforeNode: hook, afterNode: hook, timeLimit: '1m' },
    patience: { cluster: { ...patience, within: '30s' }, master: patience, agent: patience, reboot: '2m' },
    store: { directory: '/home/ops/backups' },
    encryption: 'none',
  }
  writeFileSync(join(host.home, 'dcosctl.yaml'), stringify(file), { mode: 0o600 })
  await untilDatabasesServe(lab)
  await untilHealthy()
  for (const agent of agentsOf(lab)) {
    const attributes = `echo 'MESOS_ATTRIBUTES=os:linux;zone:of-${agent}' >>/var/lib/dcos/mesos-slave-common`
    await onNode(lab, agent, `${attributes}; systemctl restart dcos-mesos-slave`)
  }
  await untilHealthy()
}

export async function recordPatching(lab: Lab, recorder: Recorder): Promise<void> {
  const { host, type, untilHealthy } = recorder
  const keepPlan = (name: string, ...args: readonly string[]) => recorder.keepPlan('json-patching', name, args)
  await setUpPatching(lab, recorder)
  await type('backup')
  const outage = ['--accept', 'single-master-outage', '--reason', 'museum']
  const scriptUrl = [
    '--script-url',
    `${lab.description.bootstrapUrl}${upgradeScriptPath(lab.description.version, newestVersion)}`,
  ]
  await type('upgrade', ...scriptUrl, ...outage, '--plan', '--out', 'plans/upgrade-by-zones.json')

  await type('apps', 'export', 'apps')
  const app = { id: '/new', cmd: 'sleep 86400', cpus: 0.1, mem: 32, instances: 1 }
  writeFileSync(join(host.home, 'new-app.json'), JSON.stringify(app))
  await keepPlan('apps-apply-plan', 'apps', 'apply', 'new-app.json', '--plan')

  const maintain = ['node', 'maintain', '--command', 'touch /run/reboot-required', '--reboot', 'if-needed']
  const risks = ['--accept', 'app-outage', '--accept', 'task-loss']
  await keepPlan('maintain-plan', ...maintain, '--masters', '--agents', '--plan')
  await recorder.killAt(/waiting for its boot/, [...maintain, 'a1', ...risks, ...approved], 'state-of-killed-maintain')
  await type('run', 'resume')
  await untilHealthy()
  await type(...maintain, 'a2', ...risks, ...approved)
  await untilHealthy()
  await type('check', '--all')
  await type('check', '--record')

  await lab.fault('leftovers', 'a2')
  await keepPlan('disk-prune-plan', 'disk', 'a2', '--prune', '--plan')
  await type('disk', 'a2', '--prune', '--confirm', 'lab')

  await recorder.killAt(/> Copy /, [...(await moveMaster(lab, recorder)), ...approved], 'state-of-killed-recovery')
  const recovered = await recorder.ask('run', 'resume')
  if (JSON.parse(recovered).status !== 'finished') throw new Error(`the recovery has not finished:\n${recovered}`)
  await untilHealthy()

  // The run stays paused, with its agent drained.
  await type('node', 'maintain', 'a1', '--command', 'false', '--reboot', 'always', ...risks, ...approved)
}

/** Replaces the only master by an empty machine at another address. Returns the command that recovers it. */
async function moveMaster(lab: Lab, { type }: Recorder): Promise<readonly string[]> {
  await setUpBootstrapHost(lab)
  await type('backup')
  swapTakes(lab, 1, ['m1'])
  await lab.fault('power-cut', 'm1')
  await lab.fault('new-address', 'm1')
  const { address } = lab.node('m1')
  const editList = `sed -i '/^master_list/,$d' config.yaml && echo 'master_list: [${address}]' >>config.yaml`
  await onNode(
    lab,
    'm1',
    `cd ${genconf} && ${editList} && cd .. && bash ${installerPath(lab.description.version)}`,
    120,
  )
  const [, fingerprint = ''] = (await onNode(lab, 'm1', String(showHostKeysCommand))).trim().split(' ')
  const risks = ['empty-machine', 'old-masters-gone', 'new-master-list'].flatMap(risk => ['--accept', risk])
  return ['recover', 'latest', '--new-address', `m1=${address}`, '--fingerprint', fingerprint, ...risks]
}
