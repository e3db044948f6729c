// How the znodes of applications are recognized, and which of them come and go in their ordinary work.
// Each comment names the source that was read.

/** Paths are below the root of an installation. In a pattern, `*` is any name, and `#` any digit. */
export interface ApplicationLayout {
  /** Names it in manifests, plans and `--accept` values. */
  readonly id: string
  readonly name: string
  /** A path is the root of an installation if all of these exist below it. They stay while no server runs. */
  readonly markerPaths: readonly string[]
  /** The top-level znodes that are its roots on DC/OS, also without markers. */
  readonly dcosRoot?: RegExp
  /** Further znodes that it never deletes once it has made them. */
  readonly essentialPaths?: readonly string[]
  /** The top-level znodes that are its own if its root is `/`, beside those of its markers. */
  readonly ownNames?: readonly string[]
  /** The patterns of the znodes whose descendants it deletes in its ordinary work. */
  readonly routineBelow?: readonly string[]
  /** The pattern of what people drop with one command. It is '' if each of those has a root of its own. */
  readonly itemPattern?: string
}

const words = (text: string): readonly string[] => text.trim().split(/\s+/)

export const applicationLayouts = {
  // apache/kafka core/src/main/scala/kafka/zk/ZkData.scala
  kafka: {
    id: 'kafka',
    name: 'Kafka',
    markerPaths: ['brokers/ids', 'brokers/topics'],
    essentialPaths: ['cluster/id', 'config/topics'],
    ownNames: words(`admin cluster config consumers controller_epoch delegation_token feature isr_change_notification
      kafka-acl kafka-acl-changes kafka-acl-extended kafka-acl-extended-changes latest_producer_id_block
      log_dir_event_notification migration`),
    routineBelow: ['admin', 'delegation_token/tokens'],
    itemPattern: 'brokers/topics/*',
  },
  // ClickHouse StorageReplicatedMergeTree::createTableIfNotExists, and ReplicatedMergeTreeCleanupThread
  clickhouse: {
    id: 'clickhouse',
    name: 'ClickHouse',
    markerPaths: ['replicas', 'block_numbers', 'metadata'],
    routineBelow: words(`async_blocks block_numbers blocks deduplication_hashes log mutations nonincrement_block_numbers
      part_moves_shard parts parts_stale quorum replicas/*/* temp zero_copy_hdfs zero_copy_s3`),
    itemPattern: '',
  },
  // apache/bookkeeper AbstractZkLedgerManager and ZkLedgerUnderreplicationManager
  bookkeeper: {
    id: 'bookkeeper',
    name: 'BookKeeper',
    markerPaths: ['LAYOUT', 'available'],
    essentialPaths: ['INSTANCEID', 'cookies'],
    ownNames: words('## ### idgen idgen-long underreplication'),
    routineBelow: words('## ### idgen idgen-long underreplication'),
  },
  // apache/solr ZkController.createClusterZkNodes and Overseer
  solr: {
    id: 'solr',
    name: 'Solr',
    markerPaths: ['live_nodes', 'collections', 'aliases.json'],
    essentialPaths: ['configs'],
    ownNames: words('autoscaling node_roles overseer overseer_elect'),
    // A configset goes with the collection for which it was made, so it counts as one.
    routineBelow: words('autoscaling collections/*/* configs/* node_roles overseer overseer_elect'),
    itemPattern: 'collections/*',
  },
  // apache/pulsar BaseResources and MetaStoreImpl. ZKMetadataStore makes parents as containers, so /loadbalance goes with
  // the last broker.
  pulsar: {
    id: 'pulsar',
    name: 'Pulsar',
    markerPaths: ['managed-ledgers'],
    essentialPaths: ['admin/clusters', 'admin/policies'],
    ownNames: words('admin bookies counters loadbalance namespace schemas txn'),
    routineBelow: [
      ...words('loadbalance namespace schemas txn'),
      ...words('managed-ledgers/*/*/persistent/* managed-ledgers/*/*/*/persistent/*'),
    ],
  },
  // apache/hbase ZNodePaths and ZKWatcher.createBaseZNodes
  hbase: {
    id: 'hbase',
    name: 'HBase',
    markerPaths: ['splitWAL', 'rs', 'backup-masters'],
    routineBelow: words(`draining flush-table-proc online-snapshot recovering-regions region-in-transition
      replication/hfile-refs replication/regions replication/rs splitWAL table-lock tokenauth`),
  },
  // apache/helix PropertyPathBuilder, and apache/pinot RetentionManager
  pinot: {
    id: 'pinot',
    name: 'Pinot',
    markerPaths: ['IDEALSTATES', 'LIVEINSTANCES', 'STATEMODELDEFS/SegmentOnlineOfflineStateModel'],
    essentialPaths: ['PROPERTYSTORE/SEGMENTS'],
    routineBelow: words(`CONFIGS/RESOURCE CONTROLLER EXTERNALVIEW INSTANCES/* PROPERTYSTORE/SEGMENTS/*
      PROPERTYSTORE/TaskRebalancer`),
  },
  // apache/mesos zookeeper/group.cpp
  mesos: { id: 'mesos', name: 'Mesos', markerPaths: ['log_replicas'] },
  // mesosphere/marathon ZkPersistenceStore. It empties the znode of a deleted app, and removes it much later.
  marathon: {
    id: 'marathon',
    name: 'Marathon',
    // Metronome has a framework id and instances too, but no groups.
    markerPaths: ['state/framework-id', 'state/group'],
    dcosRoot: /^\/marathon$/,
    essentialPaths: ['state/apps', 'state/pods', 'state/instance', 'state/group/2/root'],
    routineBelow: ['state/*/*'],
  },
  // dcos/metronome repository/impl/kv
  metronome: {
    id: 'metronome',
    name: 'Metronome',
    markerPaths: ['state/job-specs'],
    dcosRoot: /^\/metronome$/,
    routineBelow: ['state/*'],
  },
  // mesosphere/dcos-commons CuratorPersister, StateStore and ConfigStore
  sdk: {
    id: 'sdk',
    name: 'the service',
    markerPaths: ['FrameworkID'],
    essentialPaths: ['Tasks'],
    routineBelow: words('Configurations Properties Tasks/* Services/*/Configurations Services/*/Tasks/*'),
    itemPattern: 'Services/*',
  },
} as const satisfies Readonly<Record<string, ApplicationLayout>>

export const allApplicationLayouts: readonly ApplicationLayout[] = Object.values(applicationLayouts)

export const findApplicationLayout = (id: string | undefined): ApplicationLayout | undefined =>
  allApplicationLayouts.find(layout => layout.id === id)

/** True if the znodes below a path show that it is the root of an installation. */
export const hasMarkers = (
  { markerPaths }: Pick<ApplicationLayout, 'markerPaths'>,
  znodes: { has(relativePath: string): boolean },
): boolean => markerPaths.every(markerPath => znodes.has(markerPath))

export const toRegexSource = (pattern: string): string => pattern.replaceAll('*', '[^/]+').replaceAll('#', '\\d')
