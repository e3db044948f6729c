// Loads the cluster file that a command's flags name, without loading SSH or ZooKeeper.

import {
  assertClusterHasFeature,
  type FlagsWithRequiredClusterFeature,
  requiredClusterFeatureKey,
} from '../cluster/config/cluster-kinds.ts'
import { listConfigLocations, loadClusterFile } from '../cluster/config/load.ts'
import type { ClusterFile } from '../cluster/config/schema.ts'
import type { BackupStoreContext } from '../cluster/context/cluster-context.ts'
import { openAccountSigningKeys, openStore } from '../cluster/context/open-store.ts'
import { terminalReporter } from './terminal-reporter.ts'

export interface ConfigFlag extends FlagsWithRequiredClusterFeature {
  readonly config?: string | undefined
}

export interface StoreFlags extends ConfigFlag {
  readonly store?: string | undefined
}

/**
 * Loads the cluster file and prints its warnings to stderr.
 * @throws DcosctlError USAGE with all mistakes, or if the cluster lacks what the command needs
 */
export const loadConfig = async (flags: ConfigFlag): Promise<ClusterFile> => (await loadConfigWithPath(flags)).file

export async function loadConfigWithPath(
  flags: ConfigFlag,
): Promise<{ readonly path: string; readonly file: ClusterFile }> {
  const { path, file, warnings } = await loadClusterFile(listConfigLocations(flags.config, process.env, process.cwd()))
  for (const warning of warnings) terminalReporter.note(warning)
  const featureRequirement = flags[requiredClusterFeatureKey]
  if (featureRequirement) assertClusterHasFeature(file, featureRequirement.needs, featureRequirement.command)
  return { path, file }
}

/** Loads the cluster file, for a command that reads backups and asks no node. */
export async function loadStoreContext(flags: ConfigFlag): Promise<BackupStoreContext> {
  const file = await loadConfig(flags)
  const signing = openAccountSigningKeys(file, process.env)
  return { file, signing, store: () => openStore(file), reporter: terminalReporter }
}
