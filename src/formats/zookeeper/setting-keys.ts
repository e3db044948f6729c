// The keys of zoo.cfg that a server of 3.10 reads (apache/zookeeper QuorumPeerConfig, and its system properties).
// It ignores other keys, and takes most malformed numbers and booleans for their defaults.

/** Each key for TLS with clients has a twin for TLS between members. */
const toKeys = (spaceSeparatedKeys: string): readonly string[] =>
  spaceSeparatedKeys
    .replaceAll(/\sssl\.(\S+)/g, '$& ssl.quorum.$1')
    .trim()
    .split(/\s+/)

export const integerKeys = toKeys(`
  admin.httpVersion admin.idleTimeout admin.rateLimiterIntervalInMS admin.serverPort
  autopurge.snapRetainCount bitHashCacheSize clientPortListenBacklog cnxTimeout commitLogCount
  commitProcessor.maxCommitBatchSize commitProcessor.maxReadBatchSize commitProcessor.numWorkerThreads
  commitProcessor.shutdownTimeout connectToLearnerMasterLimit electionAlg electionPortBindRetry
  fastleader.maxNotificationInterval fastleader.minNotificationInterval flushDelay fsync.warningthresholdms
  globalOutstandingLimit initLimit kerberos.shutdownTimeoutMs multiRead.maxOps multiRead.maxResponseBytes
  largeRequestMaxBytes largeRequestThreshold leader.maxConcurrentDiffSyncs
  leader.maxConcurrentSnapSyncs leader.maxTimeToWaitForEpoch leaderConnectDelayDuringRetryMs maxBatchSize maxClientCnxns
  maxCnxns maxGetChildrenResponseCacheSize maxResponseCacheSize maxSessionTimeout maxWriteQueuePollTime
  minSessionTimeout multiAddress.reachabilityCheckTimeoutMs nio.directBufferBytes nio.numSelectorThreads
  nio.numWorkerThreads nio.sessionlessCnxnTimeout observer.election.DelayMs observer.reconnectDelayMs observerMasterPort
  preAllocSize quorum.cnxn.threads.size quorumCnxnTimeoutMs request_throttle_max_requests request_throttle_stall_time
  secureClientPort snapCount snapSizeLimitInKb syncLimit throttled_op_wait_time tickTime txnLogSizeLimitInKb`)

export const booleanKeys = toKeys(`
  admin.enableServer admin.forceHttps admin.needClientAuth admin.portUnification admin.restore.enabled
  admin.snapshot.enabled allowSaslFailedClients audit.enable client.certReload client.portUnification clientTcpKeepAlive
  closeSessionTxn.enabled datadir.autocreate db.autocreate digest.enabled emulate353TTLNodes enableEagerACLCheck
  enforce.auth.enabled enforceQuota extendedTypesEnabled fips-mode forceSnapshotSync jmx.log4j.disable
  kerberos.canonicalizeHostNames kerberos.removeHostFromPrincipal kerberos.removeRealmFromPrincipal
  leader.closeSocketAsync learner.asyncSending learner.closeSocketAsync localSessionsEnabled
  localSessionsUpgradingEnabled multiAddress.enabled multiAddress.reachabilityCheckEnabled portUnification
  quorum.auth.enableSasl quorum.auth.learnerRequireSasl quorum.auth.serverRequireSasl quorumListenOnAllIPs
  reconfigEnabled request_stale_connection_check request_stale_latency_check request_throttle_drop_stale
  serializeLastProcessedZxid.enabled sessionRequireClientSASLAuth snapshot.trust.empty sslQuorum
  ssl.allowReverseDnsLookup ssl.clientHostnameVerification ssl.crl ssl.hostnameVerification ssl.ocsp
  sslQuorumReloadCertFiles syncEnabled tcpKeepAlive`)

export const yesOrNoKeys = toKeys('forceSync leaderServes skipACL')

const textKeys = toKeys(`
  4lw.commands.whitelist admin.commandURL admin.serverAddress audit.impl.class autopurge.purgeInterval dataDir dataLogDir
  enforce.auth.schemes ensembleAuthName
  quorum.auth.kerberos.servicePrincipal quorum.auth.learner.saslLoginContext quorum.auth.server.saslLoginContext
  sasl.serverconfig secureClientPortAddress serverCnxnFactory snapshot.compression.method snapshotSizeFactor superUser
  ssl.authProvider ssl.ciphersuites ssl.clientAuth ssl.context.supplier.class ssl.enabledProtocols
  ssl.client.keyStore.location ssl.client.keyStore.passwordPath ssl.client.keyStore.type
  ssl.server.trustStore.location ssl.server.trustStore.passwordPath ssl.server.trustStore.type
  ssl.handshakeDetectionTimeoutMillis ssl.keyStore.location ssl.keyStore.passwordPath ssl.keyStore.type ssl.protocol
  ssl.trustStore.location ssl.trustStore.passwordPath ssl.trustStore.type watchManagerName`)

export const knownKeys: readonly string[] = [...integerKeys, ...booleanKeys, ...yesOrNoKeys, ...textKeys]

const knownFamilies =
  /^(authProvider\.|\w+AuthenticationProvider\.|connection_throttle_|jvm\.pause\.|metricsProvider\.|netty\.|pathStats\.)/

export const isKnownKey = (configKey: string): boolean => knownKeys.includes(configKey) || knownFamilies.test(configKey)
