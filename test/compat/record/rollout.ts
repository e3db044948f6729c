// Records the rollouts of a ZooKeeper ensemble: saved upgrades, a killed restart, and a paused upgrade.
import { appendFileSync, copyFileSync, mkdirSync } from 'node:fs'
import { join } from 'node:path'
import { stringify } from 'yaml'
import { type Archive, ensureArchive } from '../../lab/archive/archive.ts'
import { startEnsemble } from '../../lab/ensemble/ensemble.ts'
import type { Lab } from '../../lab/lab.ts'
import { writeTo } from '../../lab/load/load.ts'
import { create } from '../../lab/load/writer.ts'
import type { Recorder } from './recorder.ts'

/** Starts three members of 3.8.6, and writes their cluster file. */
export async function setUpRollout(lab: Lab, { host, type, untilHealthy }: Recorder): Promise<void> {
  const ensemble = await startEnsemble(lab, ['zk1', 'zk2', 'zk3'], { version: '3.8.6', archive: 'link' })
  await writeTo(ensemble, create('/load'))
  await type('init', '--zookeeper', lab.node('zk1').address, '--name', 'lab', ...host.loginFlags)
  const patience = { within: '30s', every: '1s', steady: '0s' }
  const settings = {
    store: { directory: '/home/ops/backups' },
    encryption: 'none',
    zookeeper: { sessionTimeout: '8s' },
    // The disks are those of this machine.
    checks: { limits: { 'disk-space': 0 } },
    patience: { cluster: patience, master: patience },
  }
  appendFileSync(join(host.home, 'dcosctl.yaml'), stringify(settings))
  await untilHealthy()
}

/** Returns the command that installs the archive. The control host sees it outside its home, which is kept. */
export function upgradeTo(lab: Lab, { release, file, sha512 }: Archive): readonly string[] {
  const name = `archives/${sha512.slice(0, 8)}.tar.gz`
  mkdirSync(join(lab.paths.root, 'archives'), { recursive: true })
  copyFileSync(file, join(lab.paths.root, name))
  return ['upgrade', '--to', release, '--archive', `/opt/lab/${name}`, '--sha512', sha512]
}

export async function recordRollout(lab: Lab, recorder: Recorder): Promise<void> {
  const { type, untilHealthy } = recorder
  const keepPlan = (name: string, ...args: readonly string[]) => recorder.keepPlan('json-rollout', name, args)
  await setUpRollout(lab, recorder)

  const upgrade = upgradeTo(lab, ensureArchive('3.9.5'))
  const byCommand = ['upgrade', '--to', '3.9.5', '--install-command', '/usr/local/sbin/install-zookeeper']
  await type(...upgrade, '--plan', '--out', 'plans/upgrade-from-archive.json')
  await type(...byCommand, '--plan', '--out', 'plans/upgrade-by-command.json')
  await keepPlan('upgrade-plan', ...upgrade, '--plan')
  await type(...upgrade, '--rehearse', '--confirm', 'lab')

  const restart = ['node', 'restart', '--members', '--reason', 'certificates']
  await keepPlan('restart-plan', ...restart, '--plan')
  await recorder.killAt(/zk\d.*> Restart/, [...restart, '--confirm', 'lab'], 'state-of-killed-restart')
  await type('run', 'resume')
  await untilHealthy()

  // This archive's server does not start, so the run pauses at its trial, and after the override at the first member.
  await type(...upgradeTo(lab, ensureArchive('3.9.5', { isBroken: true })), '--confirm', 'lab')
  await type('run', 'resume', '--override', 'start/trial', '--reason', 'museum')
  await keepPlan('rollback-plan', 'run', 'rollback', '--plan')
}
