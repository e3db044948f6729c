// Where the simulated bootstrap host serves the upgrade script from one version to another.
import { createHash } from 'node:crypto'

/** What most labs upgrade to. */
export const newestVersion = '2.2.1'

const smallerSteps: Readonly<Record<string, string>> = { '1.10.11': '1.11.12', '1.12.5': '1.13.9', '2.0.2': '2.0.4' }

/** The version that the bootstrap host offers to a lab of that version. */
export const upgradeTarget = (from: string): string => smallerSteps[from] ?? newestVersion

/** What the configuration of the installed version gains, served under the path from that version to itself. */
export const newSetting = { dns_search: 'lab.example' }

/** `/upgrade/<32 hex>/dcos_node_upgrade.sh`; the same for the same versions (the real one is new at each generation). */
export function upgradeScriptPath(from: string, to: string): string {
  return `/upgrade/${createHash('md5').update(`${from} ${to}`).digest('hex')}/dcos_node_upgrade.sh`
}
