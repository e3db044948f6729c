// Records an ensemble of which dcosctl knows only the connection string: backups, saved plans, and a killed restore.

import { type Ensemble, startEnsemble } from '../../lab/ensemble/ensemble.ts'
import type { Lab } from '../../lab/lab.ts'
import { writeTo } from '../../lab/load/load.ts'
import { create, remove } from '../../lab/load/writer.ts'
import { type Recorder, writeAgeKey } from './recorder.ts'

/** Starts an ensemble whose client port the control host reaches. Returns the `init` for its subtree `/load`. */
export async function setUpConnect(
  lab: Lab,
  names: readonly string[],
): Promise<{ readonly ensemble: Ensemble; readonly init: readonly string[] }> {
  const ensemble = await startEnsemble(lab, names, { version: '3.9.5' })
  const { clientPort } = ensemble.layout
  const { exit, stderr } = await lab.exec(['nft', `insert rule inet lab output tcp dport ${clientPort} accept`])
  if (exit !== 0) throw new Error(`the client port could not be opened: ${stderr}`)
  for (const path of ['/load', '/load/app', '/load/app/settings']) await writeTo(ensemble, create(path))
  const servers = ensemble.hosts.map(({ address }) => `${address}:${clientPort}`)
  return { ensemble, init: ['init', '--connect', `${servers.join()}/load`, '--name', 'lab'] }
}

export async function recordConnect(lab: Lab, recorder: Recorder): Promise<void> {
  const { host, type, backups } = recorder
  const _keepPlan = (name: string, ...args: readonly string[]) => recorder.keepPlan('json-connect', name, args)
  const { ensemble, init } = await setUpConnect(lab, ['zk1', 'zk2', 'zk3'])

  await type(...init, '--store', '/home/ops/backups', '--no-encryption')
  await type(
    ...init,
    '--store',
    '/home/ops/backups-age',
    '--encrypt-to',
    writeAgeKey(host.home),
    '--config',
    'age.yaml',
  )
  await type('backup')
  await type('backup', '--config', 'age.yaml')
  await writeTo(ensemble, remove('/load/app/settings'))
  await type('backup')
  const [first = '', _second = ''] = backups()

  await type('backup', 'verify', first, '--open')

  await type('restore', first, '--only', 'path:/app', '--plan', '--out', 'plans/restore-path.json')
  await writeTo(ensemble, remove('/load/app'))
  await type('restore', first, '--only', 'zookeeper', '--plan', '--out', 'plans/restore-zookeeper.json')
  const restoreAll = ['restore', 'plans/restore-zookeeper.json', '--confirm', 'lab']
  await recorder.killAt(/> Restore/, restoreAll, 'state-of-killed-restore')
  await type('run', 'resume')
}
