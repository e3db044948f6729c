// Records a cluster with etcd and an IAM database: saved restores of both, and a killed recovery of all masters.
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { stringify } from 'yaml'
import { showHostKeysCommand } from '../../../src/clients/ssh/errors.ts'
import { onNode, swapTakes } from '../../e2e/helpers/lab-cluster.ts'
import { addIamUser, putEtcdKey, untilDatabasesServe } from '../../lab/databases.ts'
import type { Lab } from '../../lab/lab.ts'
import { clusterFile } from '../control-host.ts'
import type { Recorder } from './recorder.ts'

export async function backUpWithDatabases(lab: Lab, { host, type, untilHealthy }: Recorder): Promise<void> {
  const patience = { within: '120s', every: '1s', steady: '0s' }
  const file = {
    ...clusterFile(lab),
    patience: { cluster: { ...patience, within: '30s' }, master: patience },
    store: { directory: '/home/ops/backups' },
    encryption: 'none',
  }
  writeFileSync(join(host.home, 'dcosctl.yaml'), stringify(file), { mode: 0o600 })
  await untilDatabasesServe(lab)
  await untilHealthy()
  await putEtcdKey(lab, '/key', 'old')
  await addIamUser(lab, 'old-user')
  await type('backup')
}

/** Replaces the only master by an empty machine, and kills its recovery when the data is about to be copied. */
export async function killRecovery(lab: Lab, recorder: Recorder): Promise<void> {
  swapTakes(lab, 1, ['m1'])
  await lab.fault('wipe', 'm1')
  const [, fingerprint = ''] = (await onNode(lab, 'm1', String(showHostKeysCommand))).trim().split(' ')
  const flags = ['--fingerprint', fingerprint, '--accept', 'empty-machine', '--reason', 'fire', '--confirm', 'lab']
  await recorder.killAt(/> Copy /, ['recover', 'latest', ...flags], 'state-of-killed-recovery')
}

export async function recordRecovery(lab: Lab, recorder: Recorder): Promise<void> {
  const { type, backups } = recorder
  const _keepPlan = (name: string, ...args: readonly string[]) => recorder.keepPlan('json-recovery', name, args)
  await backUpWithDatabases(lab, recorder)
  const [first = ''] = backups()
  await putEtcdKey(lab, '/key', 'new')
  await addIamUser(lab, 'new-user')

  for (const only of ['etcd', 'iam'])
    await type('restore', first, '--only', only, '--plan', '--out', `plans/restore-${only}.json`)
  await type('backup', 'verify', first, '--open')

  await killRecovery(lab, recorder)
  await type('run', 'resume')
}
