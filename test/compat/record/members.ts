// Records changes of an ensemble's settings and members, and saved restores with Kafka's brokers and into another ensemble.
import { appendFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { stringify } from 'yaml'
import { superUserSetting } from '../../e2e/helpers/membership.ts'
import { startKafka } from '../../lab/applications/kafka.ts'
import { type Ensemble, startEnsemble } from '../../lab/ensemble/ensemble.ts'
import type { LayoutOptions } from '../../lab/ensemble/layout.ts'
import type { Lab } from '../../lab/lab.ts'
import { credentials } from '../../lab/load/record.ts'
import type { Recorder } from './recorder.ts'

const patience = { within: '60s', every: '1s', steady: '0s' }
const commonSettings = {
  store: { directory: '/home/ops/backups' },
  encryption: 'none',
  // The disks are those of this machine.
  checks: { limits: { 'disk-space': 0 } },
  patience: { cluster: patience, master: patience, install: '10m' },
}
const approved = ['--reason', 'museum', '--confirm', 'lab']

/** Starts three members that allow reconfig, and writes their cluster file. The lab needs two more hosts. */
async function setUpMembers(lab: Lab, { host, type, untilHealthy }: Recorder): Promise<Ensemble> {
  const layout = { version: '3.9.5', dynamic: true, settings: [superUserSetting] } satisfies LayoutOptions
  const ensemble = await startEnsemble(lab, ['zk1', 'zk2', 'zk3'], layout)
  await type('init', '--zookeeper', lab.node('zk1').address, '--name', 'lab', ...host.loginFlags)
  writeFileSync(join(host.home, 'keys/zookeeper-auth'), credentials, { mode: 0o600 })
  const zookeeper = { sessionTimeout: '8s', auth: { file: '/home/ops/keys/zookeeper-auth' } }
  appendFileSync(join(host.home, 'dcosctl.yaml'), stringify({ ...commonSettings, zookeeper }))
  await untilHealthy()
  return ensemble
}

export async function recordMembers(lab: Lab, recorder: Recorder): Promise<void> {
  const { host, type, untilHealthy } = recorder
  const keepPlan = (name: string, ...args: readonly string[]) => recorder.keepPlan('json-members', name, args)
  const [fourth, fifth] = [lab.node('zk4').address, lab.node('zk5').address]
  const ensemble = await setUpMembers(lab, recorder)

  const kafka = await startKafka(ensemble, ['zk1'])
  await type('backup')
  await kafka.run('create:orders:1', 'send:orders:0:hello')
  await kafka.stop()
  const restore = ['restore', 'latest', '--only', 'zookeeper', '--plan']
  const brokers = ['--kafka-brokers', lab.node('zk1').address, '--keep-kafka-messages']
  await keepPlan('restore-with-brokers-plan', ...restore, ...brokers, '--out', 'plans/restore-with-brokers.json')

  // A standalone server without reconfig. Its cluster file stands aside, since it has no backups.
  await startEnsemble(lab, ['zk5'], { version: '3.9.5' })
  const staging = ['--config', 'cluster-files/staging.yaml']
  await type('init', '--zookeeper', fifth, '--name', 'staging', ...host.loginFlags, ...staging)
  const restoreFrom = { lab: commonSettings.store }
  appendFileSync(join(host.home, 'cluster-files/staging.yaml'), stringify({ ...commonSettings, restoreFrom }))
  const risks = ['--accept', 'other-cluster', '--accept', 'kafka-is-stopped']
  const fromLab = ['--from', 'lab', ...risks, '--reason', 'museum', ...staging]
  await keepPlan('restore-from-plan', ...restore, ...fromLab, '--out', 'plans/restore-from-other-cluster.json')
  const outage = ['--accept', 'outage', '--reason', 'museum']
  await keepPlan('add-by-restarts-plan', 'node', 'add', fourth, ...outage, '--plan', ...staging)

  const slowOnce = '[ -e /home/ops/was-slow ] || { touch /home/ops/was-slow; sleep 60; }'
  appendFileSync(join(host.home, 'dcosctl.yaml'), stringify({ hooks: { beforeNode: slowOnce, timeLimit: '2m' } }))
  const configure = ['node', 'configure', '--members', '--set', 'maxClientCnxns=90']
  await keepPlan('configure-plan', ...configure, '--plan')
  // The first member's hook uses up this window, so the run pauses before the second.
  const soon = new Date(Date.now() + 60_000).toISOString().slice(0, 19)
  await type(...configure, '--until', soon, ...approved)
  const later = new Date(Date.now() + 3_600_000).toISOString().slice(0, 19)
  await recorder.killAt(/stopping zookeeper/, ['run', 'resume', '--until', later], 'state-of-killed-configure')
  const { run: configured } = JSON.parse(await recorder.ask('run', 'resume'))
  await keepPlan('rollback-plan', 'run', 'rollback', configured, '--plan')

  const clients = ['--accept', 'connected-clients']
  await type('node', 'add', fourth, '--observer', ...approved)
  await keepPlan('remove-plan', 'node', 'remove', 'zk4', '--plan')
  await type('node', 'remove', 'zk4', ...clients, ...approved)
  await keepPlan('maintain-plan', 'node', 'maintain', '--members', '--command', 'true', '--reboot', 'always', '--plan')

  await lab.node('zk4').exec('rm -r /var/lib/zookeeper')
  const replace = ['node', 'replace', 'zk3', '--with', fourth, ...clients]
  await untilHealthy()
  await keepPlan('replace-plan', ...replace, '--reason', 'museum', '--plan')
  await recorder.killAt(/> Send reconfig/, [...replace, ...approved], 'state-of-killed-replace')
  await type('run', 'resume')
}
