// Refuses commands and flags that need a feature that the cluster lacks.
import { usageError } from '../base/errors.ts'
import {
  type ClusterFeature,
  getClusterKindLabelsAndFeatures,
  type HasClusterKind,
  listClusterKindsWithFeature,
} from '../plan/facts/cluster-kind.ts'

/**
 * The key under which parsed flags carry the command's name and the cluster feature that it requires. The feature is
 * checked when the cluster file is read, if it is read at all.
 */
export const requiredClusterFeatureKey = Symbol('requiredClusterFeatureKey')

export interface FlagsWithRequiredClusterFeature {
  readonly [requiredClusterFeatureKey]?: { readonly command: string; readonly needs: ClusterFeature | undefined }
}

export const formatClusterKindsWithFeature = (needs: ClusterFeature | undefined): string =>
  listClusterKindsWithFeature(needs)
    .map(({ plural }) => plural)
    .join(' and ')

/**
 * Throws unless this kind of cluster has the feature.
 * @param what the command or flag that needs the feature
 * @throws DcosctlError USAGE
 */
export function assertClusterHasFeature(
  file: HasClusterKind & { readonly cluster: { readonly name: string } },
  needs: ClusterFeature | undefined,
  what: string,
): void {
  const kind = getClusterKindLabelsAndFeatures(file)
  if (listClusterKindsWithFeature(needs).includes(kind)) return
  throw usageError(
    `${what} is for ${formatClusterKindsWithFeature(needs)}, and ${file.cluster.name} is ${kind.singular}.`,
  )
}
