// Refuses commands and flags that need a feature that the cluster lacks.

import { type DcosctlError, usageError } from '../../base/errors.ts'
import type { Suggestion } from '../../base/text/suggestion.ts'
import {
  type ClusterFeature,
  getClusterKindLabelsAndFeatures,
  type HasClusterKind,
  listClusterKindsWithFeature,
} from '../../plan/facts/cluster-kind.ts'

/**
 * The key under which parsed flags carry the command's name and the cluster feature that it requires. The feature is
 * checked when the cluster file is read, if it is read at all.
 */
export const requiredClusterFeatureKey = Symbol('requiredClusterFeatureKey')

export interface FlagsWithRequiredClusterFeature {
  readonly [requiredClusterFeatureKey]?: { readonly command: string; readonly needs: ClusterFeature | undefined }
}

export const formatClusterKindsWithFeature = (clusterFeature: ClusterFeature | undefined): string =>
  [...new Set(listClusterKindsWithFeature(clusterFeature).map(({ plural }) => plural))].join(' and ') +
  (clusterFeature === 'shell' || clusterFeature === 'member-hosts' ? ', over SSH' : '')

/** @param subject the command or flag that needs the shell */
export const shellRequiredError = (cluster: string, subject: string, ...next: readonly Suggestion[]): DcosctlError =>
  usageError(
    `${subject} needs a shell on the servers, and ${cluster} is reached by its connection string alone.`,
    ...next,
  )

/**
 * Throws unless this kind of cluster has the feature.
 * @param commandOrFlag the command or flag that needs the feature
 * @param noShellSuggestions what to do instead, if the feature is a shell
 * @throws DcosctlError USAGE
 */
export function assertClusterHasFeature(
  clusterFile: HasClusterKind & { readonly cluster: { readonly name: string } },
  feature: ClusterFeature | undefined,
  commandOrFlag: string,
  ...noShellSuggestions: readonly Suggestion[]
): void {
  const clusterKindInfo = getClusterKindLabelsAndFeatures(clusterFile)
  if (listClusterKindsWithFeature(feature).includes(clusterKindInfo)) return
  if (feature === 'shell' || (feature === 'member-hosts' && clusterKindInfo.features.includes('plain-zookeeper')))
    throw shellRequiredError(clusterFile.cluster.name, commandOrFlag, ...noShellSuggestions)
  throw usageError(
    `${commandOrFlag} is for ${formatClusterKindsWithFeature(feature)}, and ${clusterFile.cluster.name} is ${clusterKindInfo.singular}.`,
  )
}
