# Written at each release by promise-names.ts. Delete a name only with a step in the changelog.

dcosctl agent forget: [--json, --config, --verbose, --progress, --progress tty, --progress plain, --progress jsonl, --confirm, --plan, --out, --expect-plan, --age-identity, --accept, --accept agent-may-return, --reason]
dcosctl apps apply: [--json, --config, --verbose, --progress, --progress tty, --progress plain, --progress jsonl, --confirm, --plan, --out, --expect-plan, --strategy, --strategy rolling, --strategy blue-green, --strategy canary, --canary, --prune, --accept, --accept skipped-files, --accept empty-group, --accept lose-volumes, --reason]
dcosctl apps cancel: [--json, --config, --verbose, --progress, --progress tty, --progress plain, --progress jsonl, --confirm, --plan, --out, --expect-plan, --accept, --accept lose-volumes, --reason, --stop]
dcosctl apps diff: [--json, --config, --verbose, --age-identity, --exit-code]
dcosctl apps export: [--json, --config, --verbose, --group]
dcosctl apps lint: [--json, --config, --verbose, --live, --fail-on, --fail-on error, --fail-on warning, --fail-on note, --fix, --exceptions, --format, --format text, --format sarif, --explain]
dcosctl apps rollback: [--json, --config, --verbose, --progress, --progress tty, --progress plain, --progress jsonl, --confirm, --plan, --out, --expect-plan, --accept, --accept lose-volumes, --reason]
dcosctl backup: [--json, --config, --verbose, --progress, --progress tty, --progress plain, --progress jsonl, --plan, --quiet, --way, --way files, --way stopped, --way api, --store, --accept, --accept loss, --accept no-majority-lock, --accept single-master-outage, --reason, --unattended, --probe-stores, --skip-if-busy, --wait-if-busy, --start-within]
dcosctl backup copy: [--json, --config, --verbose, --from, --plan, --quiet]
dcosctl backup diff: [--json, --config, --verbose, --path, --all, --stat, --age-identity, --exit-code, --store]
dcosctl backup extract: [--json, --config, --verbose, --to, --age-identity, --no-unpack, --store, --accept, --accept unsigned-backup, --accept unknown-signer, --accept bad-signature, --accept plain-backup, --reason]
dcosctl backup list: [--json, --config, --verbose, --store]
dcosctl backup notify: [--json, --config, --verbose]
dcosctl backup prune: [--json, --config, --verbose, --progress, --progress tty, --progress plain, --progress jsonl, --plan, --quiet, --store]
dcosctl backup remove: [--json, --config, --verbose, --progress, --progress tty, --progress plain, --progress jsonl, --confirm, --reason, --store]
dcosctl backup schedule: [--json, --config, --verbose, --cron, --system, --system cron, --system systemd, --user, --jitter, --wait-if-busy, --mail, --plan, --confirm]
dcosctl backup schedule remove: [--json, --config, --verbose, --confirm]
dcosctl backup schedule show: [--json, --config, --verbose]
dcosctl backup show: [--json, --config, --verbose, --store]
dcosctl backup sign: [--json, --config, --verbose, --progress, --progress tty, --progress plain, --progress jsonl, --reason, --age-identity, --all, --plan, --confirm, --store]
dcosctl backup verify: [--json, --config, --verbose, --level, --level stored, --level decoded, --open, --drill, --drill-on, --zookeeper-home, --age-identity, --all, --within, --no-record, --store]
dcosctl check: [--json, --config, --verbose, --all, --before, --before upgrade, --script-url, --record, --since, --fail-on, --fail-on error, --fail-on warning, --fail-on note, --format, --format text, --format prometheus, --format junit, --explain]
dcosctl completion: [--json, --config, --verbose]
dcosctl disk: [--json, --config, --verbose, --progress, --progress tty, --progress plain, --progress jsonl, --confirm, --masters, --agents, --prune, --mount, --plan, --out, --expect-plan]
dcosctl frameworks cleanup: [--json, --config, --verbose, --progress, --progress tty, --progress plain, --progress jsonl, --confirm, --plan, --out, --expect-plan, --reason, --volume]
dcosctl frameworks list: [--json, --config, --verbose]
dcosctl frameworks upgrade: [--json, --config, --verbose, --progress, --progress tty, --progress plain, --progress jsonl, --confirm, --plan, --out, --expect-plan, --dcos, --to, --options, --timeout, --accept, --accept undocumented-path, --accept lose-volumes, --reason]
dcosctl init: [--json, --config, --verbose, --store, --new-age-key, --encrypt-to, --no-encryption, --from, --signer, --endpoint, --region, --age-identity, --master, --zookeeper, --connect, --user, --ssh-key, --jump, --known-hosts, --name, --tls, --tls-ca, --tls-ca-password-file, --tls-cert, --tls-key, --tls-key-password-file, --tls-server-name, --sasl-user, --sasl-password-file, --digest-file]
dcosctl inspect kafka-script: [--json, --config, --verbose]
dcosctl inspect replicated-log: [--json, --config, --verbose, --log, --log replicated_log, --log overlay_replicated_log]
dcosctl inspect zookeeper: [--json, --config, --verbose, --at, --path, --stats, --depth, --age-identity, --log, --fuzz-end]
dcosctl node activate: [--json, --config, --verbose, --progress, --progress tty, --progress plain, --progress jsonl, --confirm, --plan, --out, --expect-plan, --accept, --accept lose-volumes, --reason]
dcosctl node add: [--json, --config, --verbose, --progress, --progress tty, --progress plain, --progress jsonl, --confirm, --plan, --out, --expect-plan, --reason, --accept, --accept outage, --accept connected-clients, --install-command, --observer, --group]
dcosctl node configure: [--json, --config, --verbose, --progress, --progress tty, --progress plain, --progress jsonl, --confirm, --plan, --out, --expect-plan, --until, --pause-after, --pause-after masters, --pause-after canaries, --members, --set, --unset, --reason, --accept, --accept outage]
dcosctl node diff: [--json, --config, --verbose, --peer]
dcosctl node drain: [--json, --config, --verbose, --progress, --progress tty, --progress plain, --progress jsonl, --confirm, --plan, --out, --expect-plan, --grace, --accept, --accept app-outage, --accept app-outage:NAME, --accept task-loss, --accept lose-volumes, --reason]
dcosctl node exec: [--json, --config, --verbose, --masters, --members, --agents, --sudo, --stdin, --timeout]
dcosctl node list: [--json, --config, --verbose]
dcosctl node logs: [--json, --config, --verbose, --masters, --members, --agents, --unit, --since, --follow]
dcosctl node maintain: [--json, --config, --verbose, --progress, --progress tty, --progress plain, --progress jsonl, --confirm, --plan, --out, --expect-plan, --until, --pause-after, --pause-after masters, --pause-after canaries, --masters, --members, --agents, --command, --reboot, --reboot always, --reboot if-needed, --reboot never, --keep-tasks, --reason, --accept, --accept app-outage, --accept app-outage:NAME, --accept task-loss, --accept single-master-outage, --accept outage, --accept anonymous-volumes]
dcosctl node reinstall: [--json, --config, --verbose, --progress, --progress tty, --progress plain, --progress jsonl, --confirm, --plan, --out, --expect-plan, --accept, --accept empty-machine, --accept app-outage, --accept app-outage:NAME, --accept task-loss, --accept lose-volumes, --reason, --agent, --agent private, --agent public, --script-url, --age-identity]
dcosctl node remove: [--json, --config, --verbose, --progress, --progress tty, --progress plain, --progress jsonl, --confirm, --plan, --out, --expect-plan, --reason, --accept, --accept outage, --accept connected-clients]
dcosctl node replace: [--json, --config, --verbose, --progress, --progress tty, --progress plain, --progress jsonl, --confirm, --plan, --out, --expect-plan, --reason, --accept, --accept outage, --accept connected-clients, --install-command, --with]
dcosctl node restart: [--json, --config, --verbose, --until, --pause-after, --pause-after masters, --pause-after canaries, --progress, --progress tty, --progress plain, --progress jsonl, --confirm, --masters, --members, --agents, --service, --service zookeeper, --service mesos, --service marathon, --service agent, --install-command, --reason, --plan, --out, --expect-plan, --accept, --accept single-master-outage, --accept outage, --accept app-outage, --accept app-outage:NAME, --accept task-loss, --accept later-task-loss, --accept connected-clients, --accept anonymous-volumes]
dcosctl node trust: [--json, --config, --verbose, --fingerprint]
dcosctl recover: [--json, --config, --verbose, --progress, --progress tty, --progress plain, --progress jsonl, --confirm, --plan, --out, --expect-plan, --fingerprint, --new-address, --script-url, --age-identity, --store, --keep-volumes, --kafka-brokers, --kafka-replicas, --keep-kafka-messages, --exact, --accept, --reason]
dcosctl restore: [--json, --config, --verbose, --progress, --progress tty, --progress plain, --progress jsonl, --confirm, --only, --plan, --out, --expect-plan, --at, --into, --how, --how merge, --how overwrite, --how mirror, --skip-counters-above, --node, --age-identity, --store, --from, --keep-volumes, --kafka-brokers, --kafka-replicas, --keep-kafka-messages, --exact, --accept, --reason]
dcosctl run abandon: [--json, --config, --verbose, --lost, --reason]
dcosctl run adopt: [--json, --config, --verbose, --until, --progress, --progress tty, --progress plain, --progress jsonl, --confirm]
dcosctl run hold: [--json, --config, --verbose, --reason]
dcosctl run list: [--json, --config, --verbose]
dcosctl run log: [--json, --config, --verbose]
dcosctl run release: [--json, --config, --verbose]
dcosctl run report: [--json, --config, --verbose, --html]
dcosctl run resolve: [--json, --config, --verbose, --as, --as done, --as not-done, --as repair, --reason]
dcosctl run resume: [--json, --config, --verbose, --until, --progress, --progress tty, --progress plain, --progress jsonl, --override, --reason]
dcosctl run rollback: [--json, --config, --verbose, --progress, --progress tty, --progress plain, --progress jsonl, --confirm, --plan, --out, --expect-plan, --keep-volumes, --kafka-brokers, --kafka-replicas, --keep-kafka-messages, --exact, --accept, --reason]
dcosctl run show: [--json, --config, --verbose]
dcosctl status: [--json, --config, --verbose, --watch, --every, --html]
dcosctl support: [--json, --config, --verbose, --since, --until, --recipient, --out]
dcosctl upgrade: [--json, --config, --verbose, --until, --pause-after, --pause-after masters, --pause-after canaries, --progress, --progress tty, --progress plain, --progress jsonl, --confirm, --plan, --out, --expect-plan, --rehearse, --to, --script-url, --archive, --sha512, --install-command, --accept, --accept undocumented-path, --accept known-bug, --accept single-master-outage, --accept outage, --accept app-outage, --accept app-outage:NAME, --accept task-loss, --accept later-task-loss, --accept anonymous-volumes, --reason]
dcosctl upgrade finish: [--json, --config, --verbose, --progress, --progress tty, --progress plain, --progress jsonl, --confirm, --plan, --out, --expect-plan]
dcosctl upgrade prepare: [--json, --config, --verbose, --progress, --progress tty, --progress plain, --progress jsonl, --confirm, --plan, --out, --expect-plan, --to, --installer, --accept, --reason]
exit codes: [1 BUG, 2 USAGE, 3 CHECK_FAILED, 4 FAILED, 5 SKIPPED, 10 REFUSED, 11 LOCKED, 20 PAUSED_GATE, 21 PAUSED_STEP, 22 PAUSED_DOUBT, 23 PAUSED_BUDGET, 24 PAUSED_LOCK, 25 PAUSED_WINDOW, 26 PAUSED_PLANNED, 130 INTERRUPTED]
checks:
  - all-serving
  - zookeeper-quorum
  - one-mesos-leader
  - registrar-recovered
  - agents-registered
  - marathon-connected
  - no-deployments
  - one-version
  - zookeeper-same-data
  - masters-can-lead
  - etcd-runs
  - services-run
  - volumes-known
  - zookeeper-same-trees
  - number-of-masters
  - hosts-answer
  - steps-run
  - clock-in-sync
  - no-swapping
  - disk-space
  - zookeeper-own-disk
  - zookeeper-slow-disk
  - zookeeper-too-large
  - out-of-memory
  - kernel-healthy
  - masters-close
  - package-swap
  - requirements
  - ipv6
  - distribution
  - iam-replicated
  - no-automatic-updates
  - no-unwanted-services
  - docker-answers
  - one-docker
  - zookeeper-in-sync
  - zookeeper-latency
  - zookeeper-slowest
  - zookeeper-queue
  - zookeeper-znodes
  - zookeeper-size
  - zookeeper-watches
  - zookeeper-files
  - survives-reboot
  - znode-size
  - mesos-quorum
  - masters-stay-up
  - overlay-recovered
  - frameworks-connected
  - agents-connected
  - overlay-subnets
  - agent-attributes
  - reservations-used
  - reserved-share
  - agent-headroom
  - capacity
  - apps-healthy
  - services-healthy
  - deployments-end
  - versions-replaced
  - apps-placed
  - apps-stay-up
  - images-fixed
  - backup-fresh
  - backup-intact
  - backup-complete
  - replicated-logs-whole
  - backup-encrypted
  - backup-opened
  - backup-safe
  - backup-shrunk
  - znodes-lost
  - apps-lost
  - jobs-lost
  - backup-present
  - backup-copied
  - backup-schedule
  - mesos-teardown
  - exhibitor-open
  - zookeeper-password
  - security-mode
  - secrets-private
  - certificate
  - authority
  - tasks-failed
  - tasks-lost
  - agents-stay
  - agents-return
  - services-stay-up
  - zookeeper-growth
  - zookeeper-clients
  - settings-as-in-file
  - number-of-voters
  - data-not-in-tmp
  - data-on-volumes
  - zookeeper-purging
  - zookeeper-unit
  - data-folders
  - zookeeper-release
  - members-can-lead
  - backup-possible
  - restore-finished
  - one-release
  - zookeeper-readable
risks: [agent-may-return, anonymous-volumes, app-outage, app-outage:NAME, bad-signature, bookkeeper-is-stopped, clickhouse-is-stopped, hbase-is-stopped, kafka-is-stopped, pinot-is-stopped, pulsar-is-stopped, solr-is-stopped, changed-SETTING, cluster-id:ID, connected-clients, damaged-backup, empty-group, empty-machine, end-newer-tasks, known-bug, kraft-migration, later-task-loss, lose-clickhouse-parts, lose-damaged-data, lose-hbase-replication, lose-ledgers, lose-newer-data, lose-newer-users, lose-pinot-segments, lose-pulsar-messages, lose-solr-cores, lose-volumes, loss, missing-kafka-replicas, new-master-list, no-majority-lock, no-way-back, old-masters-gone, other-cluster, outage, plain-backup, running-bookkeeper, running-clickhouse, running-hbase, running-kafka, running-pinot, running-pulsar, running-solr, shorter-kafka-retention, single-master-outage, skipped-files, task-loss, uncompared-config, undocumented-path, unfit-hosts, unhealthy-master, unknown-edition, unknown-kafka-leaders, unknown-signer, unreadable-znodes, unsaved-iam, unsigned-backup]
lint rules: [broken-file, empty-file, invalid-id, invalid-value, invalid-definition, invalid-constraint, accepted-resource-roles, breaks-marathon, depends-on-cluster, placeholder-in-uri, unknown-field, not-as-written, no-agent-fits, deployment-cannot-proceed, deployment-stops-everything, single-instance, host-folder-left-behind, host-folder-shared, no-health-check, useless-health-check, impatient-health-check, too-little-memory, image-without-tag, image-latest, image-from-public-registry, docker-containerizer, secret-in-environment, secret-in-command, credentials-in-url, download-without-checksum, download-can-change, download-from-one-machine, relative-id, old-field]
JSON:
  - "check: cluster.name"
  - "check: cluster.id"
  - "check: healthy"
  - "check: checks[].id"
  - "check: checks[].healthy"
  - "check: checks[].unknown"
  - "check: checks[].severity"
  - "check: checks[].saw"
  - "check: checks[].wanted"
  - "check: checks[].next[]"
  - "check: causes[].says"
  - "check: causes[].nodes[]"
  - "check: causes[].next[]"
  - "check: ready"
  - "status: cluster.name"
  - "status: cluster.id"
  - "status: masters[].name"
  - "status: masters[].leads[]"
  - "status: masters[].version.value"
  - "status: members[].name"
  - "status: members[].server.value.mode"
  - "status: members[].server.value.version"
  - "status: agents.value.active"
  - "status: agents.value.unreachable"
  - "status: apps.value.all"
  - "status: apps.value.unhealthy[]"
  - "status: backup.value.newest"
  - "status: backup.value.newest.backup"
  - "status: backup.value.newest.finished"
  - "status: backup.value.passedOver[].backup"
  - "status: backup.trouble"
  - "status: lock.value"
  - "status: checks.value.failed[].id"
  - "status: causes[].says"
  - "status: causes[].nodes[]"
  - "status: causes[].next[]"
  - "backup: run"
  - "backup: status"
  - "backup: backupWarnings[]"
  - "backup list: store"
  - "backup list: whole[].backup"
  - "backup list: whole[].started"
  - "backup list: whole[].finished"
  - "backup list: whole[].objects[].name"
  - "backup list: whole[].objects[].bytes"
  - "backup list: restorable[].backup"
  - "backup list: restorable[].isGood"
  - "backup list: restorable[].problem.why"
  - "backup list: restorable[].restores[].what"
  - "backup list: restorable[].restores[].can"
  - "backup list: damaged[].backup"
  - "backup list: copies[].name"
  - "backup list: copies[].missing[]"
  - "backup verify: backup"
  - "backup verify: well"
  - "backup verify: reached"
  - "backup verify: signed.by"
  - "backup verify: findings[].object"
  - "backup verify: findings[].fault"
  - "backup verify: backups"
  - "backup verify: copies"
  - "A plan: title"
  - "A plan: cluster.name"
  - "A plan: cluster.id"
  - "A plan: notes[].text"
  - "A plan: notes[].topic"
  - "A plan: notes[].items[]"
  - "A plan: notes[].args[]"
  - "A plan: stages[].title"
  - "A plan: accepted[].what"
  - "A plan: accepted[].by"
  - "A plan: accepted[].reason"
  - "A plan: obstacles[].says"
  - "A run's result: run"
  - "A run's result: status"
  - "A run's result: checkWarnings[].part"
  - "A run's result: checkWarnings[].warning"
  - "A run's result: warnings[].part"
  - "A run's result: warnings[].error"
  - "A run's result: stop.part"
  - "A run's result: stop.reason"
  - "A run's result: dropped[]"
  - "An error: error.code"
  - "An error: error.exit"
  - "An error: error.what"
  - "An error: error.state"
  - "An error: error.next[]"
  - "The webhook, about a backup: event"
  - "The webhook, about a backup: format"
  - "The webhook, about a backup: text"
  - "The webhook, about a backup: cluster.name"
  - "The webhook, about a backup: cluster.id"
  - "The webhook, about a backup: host"
  - "The webhook, about a backup: started"
  - "The webhook, about a backup: ended"
  - "The webhook, about a backup: seconds"
  - "The webhook, about a backup: exit"
  - "The webhook, about a backup: code"
  - "The webhook, about a backup: what"
  - "The webhook, about a backup: state"
  - "The webhook, about a backup: next[]"
  - "The webhook, about a backup: backupWarnings[]"
  - "The webhook, about a backup: newestGood"
  - "The webhook, about a backup: newestGood.backup"
  - "The webhook, about a backup: newestGood.finished"
  - "The webhook, about another run: event"
  - "The webhook, about another run: format"
  - "The webhook, about another run: text"
  - "The webhook, about another run: cluster.name"
  - "The webhook, about another run: cluster.id"
  - "The webhook, about another run: host"
  - "The webhook, about another run: run"
  - "The webhook, about another run: status"
  - "The webhook, about another run: exit"
  - "The webhook, about another run: next[]"
