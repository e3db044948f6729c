// The settings whose values are recorded and shown. All others may hold a secret, and are kept only as HMACs.

const matchingAny = (...names: readonly string[]): RegExp => new RegExp(`^(${names.join(' ').replaceAll(' ', '|')})$`)

export const harmlessVariables = matchingAny(
  'MESOS_(QUORUM|PORT|IP|HOSTNAME|HOSTNAME_LOOKUP|ADVERTISE_IP|ADVERTISE_PORT|CLUSTER|WORK_DIR|LOG_DIR|RUNTIME_DIR)',
  'MESOS_(REGISTRY|REGISTRY_STRICT|REGISTRY_FETCH_TIMEOUT|REGISTRY_STORE_TIMEOUT|ZK_SESSION_TIMEOUT|OFFER_TIMEOUT)',
  'MESOS_(ISOLATION|CONTAINERIZERS|LAUNCHER|RECOVER|RECOVERY_TIMEOUT|RECONFIGURATION_POLICY|STRICT|GC_DELAY|ROLES)',
  'MESOS_(AUTHENTICATE|AUTHENTICATE_AGENTS|AUTHENTICATE_FRAMEWORKS|AUTHENTICATE_HTTP_READONLY|AUTHENTICATE_HTTP_READWRITE)',
  'MESOS_(AGENT_PING_TIMEOUT|MAX_AGENT_PING_TIMEOUTS|AGENT_REREGISTER_TIMEOUT|EXECUTOR_REGISTRATION_TIMEOUT)',
  'LIBPROCESS_(IP|PORT|ADVERTISE_IP|ADVERTISE_PORT|SSL_ENABLED|SSL_SUPPORT_DOWNGRADE|NUM_WORKER_THREADS)',
  'MARATHON_(HOSTNAME|HTTP_PORT|HTTPS_PORT|HTTP_ADDRESS|FRAMEWORK_NAME|MESOS_ROLE|ZK_TIMEOUT|ZK_SESSION_TIMEOUT)',
  'ZOO_LOG_DIR ZOOCFG ZOOCFGDIR ZK_SERVER_HEAP JAVA_HOME PATH LD_LIBRARY_PATH LANG LC_ALL TZ TMPDIR',
)

export const harmlessUnitSettings = matchingAny(
  'User Group Type Restart RestartSec KillMode WorkingDirectory EnvironmentFile OOMScoreAdjust UMask Requires Wants After',
  '(Limit|Memory|Tasks|CPU|Timeout|StartLimit|Protect|Private|ReadOnly|ReadWrite|Inaccessible|ConditionPath)[A-Za-z]*',
)

export const harmlessZookeeperSettings = matchingAny(
  'tickTime initLimit syncLimit clientPort clientPortAddress secureClientPort dataDir dataLogDir maxClientCnxns snapCount',
  'minSessionTimeout maxSessionTimeout peerType standaloneEnabled reconfigEnabled quorumListenOnAllIPs sslQuorum',
  'portUnification electionAlg extendedTypesEnabled emulate353TTLNodes quorum\\.auth\\.(enable|learnerRequire|serverRequire)Sasl',
  '(server|group|weight)\\.\\d+ autopurge\\.(purgeInterval|snapRetainCount) admin\\.(enableServer|serverPort)',
)
