// Records a ZooKeeper ensemble without DC/OS: its cluster file, backups and saved plans.
import { appendFileSync, copyFileSync, mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { stringify } from 'yaml'
import { startEnsemble } from '../../lab/ensemble/ensemble.ts'
import type { Lab } from '../../lab/lab.ts'
import { startLoad, writeTo } from '../../lab/load/load.ts'
import { credentials } from '../../lab/load/record.ts'
import { create } from '../../lab/load/writer.ts'
import { type Recorder, writeAgeKey } from './recorder.ts'

export async function recordEnsemble(lab: Lab, recorder: Recorder): Promise<void> {
  const { host, type, untilHealthy, backups } = recorder
  const { home } = host
  const keepPlan = (name: string, ...args: readonly string[]) => recorder.keepPlan('json-ensemble', name, args)
  const ensemble = await startEnsemble(lab, ['zk1', 'zk2', 'zk3'], { version: '3.8.6' })
  await (await startLoad(ensemble)).stop()

  await type('init', '--zookeeper', lab.node('zk1').address, '--name', 'lab', ...recorder.host.loginFlags)
  const [written, age] = [join(home, 'dcosctl.yaml'), join(home, 'age.yaml')]
  for (const copy of [join(home, 'cluster-files/as-init-wrote-it.yaml'), age]) copyFileSync(written, copy)
  writeFileSync(join(home, 'keys/zookeeper-auth'), credentials, { mode: 0o600 })
  mkdirSync(join(home, 'backups-age'), { mode: 0o700 })
  const settings = {
    zookeeper: { sessionTimeout: '8s', auth: { file: '/home/ops/keys/zookeeper-auth' } },
    // The disks are those of this machine.
    checks: { limits: { 'disk-space': 0 } },
  }
  appendFileSync(written, stringify({ store: { directory: '/home/ops/backups' }, encryption: 'none', ...settings }))
  const encryption = [writeAgeKey(home)]
  appendFileSync(age, stringify({ store: { directory: '/home/ops/backups-age' }, encryption, ...settings }))
  await untilHealthy()

  await type('backup')
  await writeTo(ensemble, create('/load/new'))
  await type('backup')
  await type('backup', '--config', 'age.yaml')
  const [first = '', _second = ''] = backups()
  await type('restore', first, '--only', 'zookeeper', '--plan', '--out', 'plans/restore-zookeeper.json')
  const path = ['--only', 'path:/load', '--how', 'mirror']
  await type('restore', first, ...path, '--plan', '--out', 'plans/restore-path.json')

  await keepPlan('backup-plan', 'backup', '--plan')
  await type('backup', 'verify', first, '--open')

  const restoreAll = ['restore', 'plans/restore-zookeeper.json', '--confirm', 'lab']
  await recorder.killAt(/swap .*> Stop/, restoreAll, 'state-of-killed-restore')
  await type('run', 'resume')
}
