// The unit, port and data folders of one ZooKeeper server. Each kind of cluster provides its own values.

export interface ZookeeperServerSettings {
  readonly unit: string
  /** Shell functions for a server that its unit only starts. They replace those of base/shell/service.sh. */
  readonly serviceFunctions?: string
  /** The user that runs the server, if not the unit's `User=`: init scripts switch the user themselves. */
  readonly owner?: string
  readonly port: number
  /** True if the server listens only on 127.0.0.1. */
  readonly loopback?: boolean
  /** Set if the port is open only within the server's container. */
  readonly isUnpublished?: true
  /** `dataDir` and `dataLogDir` from zoo.cfg. Each holds a `version-2` folder, and they may be the same. */
  readonly dataDir: string
  readonly dataLogDir: string
  /**
   * The folders in which dcosctl keeps its copies of `dataDir` and `dataLogDir`: each is that folder itself or a
   * parent.
   */
  readonly root: string
  readonly logDataFolder: string
  /** Set if they belong to a container. */
  readonly volumes?: { readonly dataDir: string; readonly dataLogDir: string }
}

/** The size limit for one request, unless the server's jute.maxbuffer was changed. */
export const defaultMaxBufferBytes = 0xfffff
