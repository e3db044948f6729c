// The kinds of clusters, and what each one has. `src/cluster/context/README.md` explains how shared code uses them.

export type ClusterKindName = 'dcos' | 'zookeeper'

/**
 * A feature that a command, flag, check or backup object can require of a cluster. `plain-zookeeper` is a ZooKeeper
 * that the operator installed.
 */
export type ClusterFeature = 'dcos' | 'mesos' | 'marathon' | 'plain-zookeeper'

/** Anything that has a kind, such as a cluster file. The default is DC/OS. */
export interface OfClusterKind {
  readonly kind?: ClusterKindName | undefined
}

export type ByClusterKind<T> = { readonly [K in ClusterKindName]: T }

export const selectByKind = <T>({ kind = 'dcos' }: OfClusterKind, table: ByClusterKind<T>): T => table[kind]

interface ClusterKindFacts {
  readonly singular: string
  readonly plural: string
  /** The word for a node that runs ZooKeeper. */
  readonly nodeNoun: 'master' | 'member'
  readonly features: readonly ClusterFeature[]
}

const clusterKinds: ByClusterKind<ClusterKindFacts> = {
  dcos: {
    singular: 'a DC/OS cluster',
    plural: 'DC/OS clusters',
    nodeNoun: 'master',
    features: ['dcos', 'mesos', 'marathon'],
  },
  zookeeper: {
    singular: 'a ZooKeeper ensemble',
    plural: 'ZooKeeper ensembles',
    nodeNoun: 'member',
    features: ['plain-zookeeper'],
  },
}

export const getKindFacts = (cluster: OfClusterKind): ClusterKindFacts => selectByKind(cluster, clusterKinds)

/** Returns the kinds that have the feature, or all if none is needed. */
export const listKindsWith = (feature: ClusterFeature | undefined): readonly ClusterKindFacts[] =>
  Object.values(clusterKinds).filter(({ features }) => feature === undefined || features.includes(feature))

export type WithNeeds<T> = T & { readonly needs?: ClusterFeature | undefined }

export const allNeeding = <T>(needs: ClusterFeature, items: readonly T[]): readonly WithNeeds<T>[] =>
  items.map(item => ({ ...item, needs }))

/** Skips the items that need a feature that the cluster lacks. Removes `needs`, which belongs in no plan or JSON. */
export const keepSupported = <T>(cluster: OfClusterKind, items: readonly WithNeeds<T>[]): readonly T[] =>
  items.flatMap(({ needs, ...item }) => (listKindsWith(needs).includes(getKindFacts(cluster)) ? [item as T] : []))
