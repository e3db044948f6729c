// What a host says about its last boot and its next one.

import { readScript } from '../../base/shell/script.ts'
import { formatFullList } from '../../base/text/format.ts'
import { type HostVersions, sanitizeHostVersion } from '../../plan/maintenance.ts'
import { parseKeyValues } from '../dcos/key-values.ts'

export const inspectBootScript = readScript(import.meta, 'scripts/inspect-boot.sh')

export interface BootFacts {
  readonly bootId: string
  readonly versions: HostVersions
  /** Undefined if the host has neither Debian's sign nor Red Hat's. */
  readonly needsReboot: boolean | undefined
  readonly hasKafkaBroker: boolean
  /** Why its services would not be back after a boot. */
  readonly problem: string | undefined
}

const versionNames = ['system', 'kernel', 'systemd', 'Docker', 'Java']

/** Returns undefined if the output is not complete. */
export function parseBootFacts(output: string): BootFacts | undefined {
  const { all, said } = parseKeyValues(output)
  const listValues = (wantedKey: string): string[] => [
    ...new Set(said.flatMap(([lineKey, value]) => (lineKey === wantedKey ? value : []))),
  ]
  const bootId = all.get('boot')
  if (!bootId || all.get('complete') !== 'yes') return undefined
  const disabledUnits = listValues('disabled')
  const problems = [
    ...(disabledUnits.length > 0 ? [`a boot would not start ${formatFullList(disabledUnits)}`] : []),
    ...listValues('problem'),
  ]
  const versionEntries = versionNames.map(name => [name, sanitizeHostVersion(all.get(name)?.trim() ?? '')] as const)
  return {
    bootId,
    versions: Object.fromEntries(versionEntries.filter(([, version]) => version !== '')),
    needsReboot: all.has('needs-reboot') ? listValues('needs-reboot').includes('yes') : undefined,
    hasKafkaBroker: all.has('broker'),
    problem: problems.join(', and ') || undefined,
  }
}

/** Returns texts like `kernel 5.10.0 to 5.10.1`. */
export const listVersionChanges = (oldVersions: HostVersions, newVersions: HostVersions): readonly string[] =>
  versionNames
    .filter(component => oldVersions[component] !== newVersions[component])
    .map(component => `${component} ${oldVersions[component] ?? 'none'} to ${newVersions[component] ?? 'none'}`)
