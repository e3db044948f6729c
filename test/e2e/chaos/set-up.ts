// Sets a chaos run up on a lab: two operators, a first backup, copies of its files to inspect.
import { mkdirSync, readdirSync } from 'node:fs'
import { join } from 'node:path'
import type { Lab } from '../../lab/lab.ts'
import { mastersOf, versionOn } from '../helpers/lab-cluster.ts'
import { type Operator, operatorOf, untilWell } from '../helpers/operator.ts'
import { type Had, linesFor } from './commands.ts'
import { within } from './limits.ts'
import { type ChaosOptions, type Found, runChaos } from './run-chaos.ts'

export interface Story extends Found {
  /** How a backup ended after it all, with every master whole again. */
  readonly afterwards: { readonly exit: number; readonly stderr: string }
  /** All that this backup must say. How far the upgrade has come depends on the machine's speed. */
  readonly expectedStderr: RegExp
}

const mixedVersionsWarning =
  /^Warning: \S+ was taken in the middle of an upgrade, from\s+DC\/OS \S+ and \S+, so it restores only apps, jobs and paths\.\n$/

/** On a lab with fresh disks. `store`: an empty folder. */
export async function runChaosOnLab(
  lab: Lab,
  store: string,
  how: Pick<ChaosOptions, 'seed' | 'seconds' | 'typists' | 'log'>,
): Promise<Story> {
  mkdirSync(store, { recursive: true })
  const desk = operatorOf(lab, { name: 'desk', file: { store: { directory: store } } })
  const other = operatorOf(lab, { name: 'other', file: { store: { directory: store } } })
  try {
    await untilWell(desk, 300)
    const lines = linesFor(await firstBackup(desk, join(store, lab.description.clusterName)))
    const found = await runChaos(lab, desk, other, { ...how, lines, within })
    const afterwards = await lastBackup(desk)
    const versions = new Set(await Promise.all(mastersOf(lab).map(master => versionOn(lab, master))))
    return { ...found, afterwards, expectedStderr: versions.size > 1 ? mixedVersionsWarning : /^$/ }
  } finally {
    await desk.close()
    await other.close()
  }
}

async function firstBackup(desk: Operator, folder: string): Promise<Had> {
  const { exit, stderr } = await desk.dcosctl(['backup'], { timeout: 300 })
  if (exit !== 0) throw new Error(`no backup of a healthy cluster: ${stderr}`)
  const [first = ''] = readdirSync(folder).filter(name => /^\d{4}-/.test(name))
  const [replicatedLog = ''] = readdirSync(join(folder, first, 'replicated-log'))
  return {
    first,
    zookeeper: join(folder, first, 'zookeeper/files.tar.zst'),
    replicatedLog: join(folder, first, 'replicated-log', replicatedLog),
  }
}

/** The upgrade was interrupted, and pauses once the step under way has ended. */
const lastBackup = (desk: Operator) =>
  desk.dcosctl(['backup', '--unattended', '--wait-if-busy', '2m'], { timeout: 600 })
