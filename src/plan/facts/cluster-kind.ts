// The kinds of clusters, and what each one has. `src/cluster/context/README.md` explains how shared code uses them.

/** `zookeeper` is an ensemble that is reached over SSH, and `connection-string` one that is reached as clients do. */
export type ClusterKindName = 'dcos' | 'zookeeper' | 'connection-string'

/**
 * A feature that a command, flag, check or backup object can require of a cluster. `plain-zookeeper` is a ZooKeeper
 * that the operator installed, and `member-hosts` a shell on its servers.
 */
export type ClusterFeature =
  'dcos' | 'mesos' | 'marathon' | 'plain-zookeeper' | 'member-hosts' | 'shell' | 'connection-string'

/** Anything that has a kind, such as a cluster file. The default is DC/OS. */
export interface HasClusterKind {
  readonly kind?: ClusterKindName | undefined
}

export type RecordByClusterKind<T> = { readonly [K in ClusterKindName]: T }

export const selectByClusterKind = <T>({ kind = 'dcos' }: HasClusterKind, valueByKind: RecordByClusterKind<T>): T =>
  valueByKind[kind]

interface ClusterKindFacts {
  readonly singular: string
  readonly plural: string
  /** The word for a node that runs ZooKeeper. */
  readonly nodeNoun: 'master' | 'member'
  readonly features: readonly ClusterFeature[]
}

const clusterKinds: RecordByClusterKind<ClusterKindFacts> = {
  dcos: {
    singular: 'a DC/OS cluster',
    plural: 'DC/OS clusters',
    nodeNoun: 'master',
    features: ['dcos', 'mesos', 'marathon', 'shell'],
  },
  zookeeper: {
    singular: 'a ZooKeeper ensemble',
    plural: 'ZooKeeper ensembles',
    nodeNoun: 'member',
    features: ['plain-zookeeper', 'member-hosts', 'shell'],
  },
  'connection-string': {
    singular: 'a ZooKeeper ensemble',
    plural: 'ZooKeeper ensembles',
    nodeNoun: 'member',
    features: ['plain-zookeeper', 'connection-string'],
  },
}

export const getClusterKindLabelsAndFeatures = (clusterWithKind: HasClusterKind): ClusterKindFacts =>
  selectByClusterKind(clusterWithKind, clusterKinds)

/** Returns the kinds that have the feature, or all if none is needed. */
export const listClusterKindsWithFeature = (feature: ClusterFeature | undefined): readonly ClusterKindFacts[] =>
  Object.values(clusterKinds).filter(({ features }) => feature === undefined || features.includes(feature))

export type WithRequiredClusterFeature<T> = T & { readonly needs?: ClusterFeature | undefined }

/** An item that names a feature of its own keeps that. */
export const markAllAsRequiringFeature = <T>(
  requiredFeature: ClusterFeature,
  items: readonly T[],
): readonly WithRequiredClusterFeature<T>[] => items.map(item => ({ needs: requiredFeature, ...item }))

/** Skips the items that need a feature that the cluster lacks. Removes `needs`, which belongs in no plan or JSON. */
export const keepItemsSupportedByCluster = <T>(
  cluster: HasClusterKind,
  items: readonly WithRequiredClusterFeature<T>[],
): readonly T[] =>
  items.flatMap(({ needs, ...item }) =>
    listClusterKindsWithFeature(needs).includes(getClusterKindLabelsAndFeatures(cluster)) ? [item as T] : [],
  )
