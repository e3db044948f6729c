// Refuses commands and flags that need a feature that the cluster lacks.
import { usageError } from '../base/errors.ts'
import { type ClusterFeature, getKindFacts, listKindsWith, type OfClusterKind } from '../plan/facts/cluster-kind.ts'

/**
 * The key under which parsed flags carry the command's name and the cluster feature that it requires. The feature is
 * checked when the cluster file is read, if it is read at all.
 */
export const commandNeeds = Symbol('commandNeeds')

export interface WithCommandNeeds {
  readonly [commandNeeds]?: { readonly command: string; readonly needs: ClusterFeature | undefined }
}

export const formatKindsWith = (needs: ClusterFeature | undefined): string =>
  listKindsWith(needs)
    .map(({ plural }) => plural)
    .join(' and ')

/**
 * Throws unless this kind of cluster has the feature.
 * @param what the command or flag that needs the feature
 * @throws DcosctlError USAGE
 */
export function requireFeature(
  file: OfClusterKind & { readonly cluster: { readonly name: string } },
  needs: ClusterFeature | undefined,
  what: string,
): void {
  const kind = getKindFacts(file)
  if (listKindsWith(needs).includes(kind)) return
  throw usageError(`${what} is for ${formatKindsWith(needs)}, and ${file.cluster.name} is ${kind.singular}.`)
}
