// How one ZooKeeper server is stopped and started, and where its data lies. Each kind of cluster says it for its own.

export interface ZookeeperServer {
  readonly unit: string
  /** Who runs it, if not the `User=` of its unit: init scripts change the user themselves. */
  readonly owner?: string
  readonly port: number
  /** It listens on 127.0.0.1 alone. */
  readonly loopback?: boolean
  /** As in zoo.cfg: each has a `version-2`. They may be the same. */
  readonly dataDir: string
  readonly dataLogDir: string
  /** Where dcosctl keeps its copies of each: the folder itself, or one above it. */
  readonly root: string
  readonly logRoot: string
}
