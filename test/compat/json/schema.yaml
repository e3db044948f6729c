# All JSON for programs. `npm run json-schema` adds to it; nothing that was released is ever removed.
--progress jsonl:
  .: <event brought-back> | <event gate-asked> | <event gate-passed> | <event gate-unwell> | <event held> | <event
    lane-finished> | <event lane-started> | <event lane-stopped> | <event node-dropped> | <event overridden> | <event
    released> | <event resolved> | <event run-abandoned> | <event run-failed> | <event run-finished> | <event
    run-paused> | <event run-resumed> | <event run-started> | <event said> | <event soaked> | <event step-failed> |
    <event step-finished> | <event step-named> | <event step-started> | <event stopping> | <event waiting>
<action activate-agent>:
  .: object
  .do: '"activate-agent"'
  .id: string
  .node: string
<action add-settings>:
  .: object
  .do: '"add-settings"'
  .lines: array
  .lines[]: string
  .logback: boolean
  .node: string
<action cancel-deployment>:
  .: object
  .changes: array
  .changes[]: object
  .changes[].id: string
  .changes[].kind: '"app" | "pod"'
  .deployment: string
  .do: '"cancel-deployment"'
  .how: '"roll-back" | "stop"'
  .within: number
<action copy-backup>:
  .: object
  .do: '"copy-backup"'
  .takenBy: string
  .to: array
  .to[]: string
<action copy-stopped>:
  .: object
  .do: '"copy-stopped"'
  .node: string
  .service: '"mesos-master" | "zookeeper"'
<action deactivate-agent>:
  .: object
  .do: '"deactivate-agent"'
  .id: string
  .node: string
<action delete-service-znodes>:
  .: object
  .do: '"delete-service-znodes"'
  .framework: string
  .path: string
  .upTo: string
<action destroy-volumes>:
  .: object
  .agent: string
  .do: '"destroy-volumes"'
  .framework: string
  .roles: array
  .roles[]: string
  .volumes: array
  .volumes[]: object
  .volumes[].id: string
  .volumes[].mib: number
<action discard-uploads>:
  .: object
  .do: '"discard-uploads"'
  .keys: array
  .keys[]: string
  .olderThan: number
  .store: string
<action drain-agent>:
  .: object
  .do: '"drain-agent"'
  .grace: null | number
  .id: string
  .node: string
<action free-disk>:
  .: object
  .do: '"free-disk"'
  .kind: '"containers" | "images" | "journal" | "packages" | "sandboxes" | "zookeeper"'
  .limits: object
  .limits.containers: number
  .limits.journal: number
  .limits.packages: number
  .limits.snapshots: number
  .nodes: array
  .nodes[]: object
  .nodes[].address: string
  .nodes[].items: array
  .nodes[].items[]: object
  .nodes[].items[].bytes: number
  .nodes[].items[].identity: string
  .nodes[].items[].name: string
  .nodes[].items[].says: string
  .nodes[].node: string
<action generate-bundle>:
  .: object
  .configSha256: string
  .do: '"generate-bundle"'
  .from: string
  .genconf: string
  .installer: string
  .installerSha256: string
  .master: string
  .scripts: array
  .scripts[]: object
  .scripts[].file: string
  .scripts[].sha256: string
  .to: string
<action give-zookeeper-unit>:
  .: object
  .do: '"give-zookeeper-unit"'
  .node: string
<action hold-master>:
  .: object
  .do: '"hold-master"'
  .hadClusterId: null | string
  .node: string
<action install-node>:
  .: object
  .address: string
  .do: '"install-node"'
  .inRecovery: boolean
  .node: string
  .resolvers: array
  .resolvers[]: string
  .role: '"master" | "slave" | "slave_public"'
  .sha256: string
  .url: string
  .version: string
<action keep-config>:
  .: object
  .do: '"keep-config"'
  .genconf: string
  .master: string
  .name: string
<action lay-empty-zookeeper>:
  .: object
  .do: '"lay-empty-zookeeper"'
  .node: string
  .room: number
<action lay-etcd-image>:
  .: object
  .do: '"lay-etcd-image"'
  .masters: array
  .masters[]: string
  .room: number
  .source: object
  .source.backup: string
  .source.identity: null | string
  .source.manifest: string
  .source.object: string
  .source.sha256: string
  .source.store: string
<action lay-log-image>:
  .: object
  .do: '"lay-log-image"'
  .masters: array
  .masters[]: string
  .room: number
  .source: null | object
  .source.backup: string
  .source.identity: null | string
  .source.manifest: string
  .source.object: string
  .source.sha256: string
  .source.store: string
<action lay-survivor-data>:
  .: object
  .do: '"lay-survivor-data"'
  .image: string
  .leaveOut: array
  .leaveOut[]: string
  .marks: '"containers" | "containers-and-ttl" | "none"'
  .masters: array
  .masters[]: string
  .minPosition: string
  .room: number
  .survivors: array
  .survivors[]: string
  .what: '"etcd" | "replicated-log" | "zookeeper"'
<action lay-zookeeper-image>:
  .: object
  .at: string
  .config: array
  .config[]: string
  .do: '"lay-zookeeper-image"'
  .edits: object
  .edits.keep: array
  .edits.keep[]: string
  .edits.leaveOut: array
  .edits.leaveOut[]: string
  .edits.set: array
  .edits.set[]: object
  .edits.set[].data: string
  .edits.set[].path: string
  .fuzzEnd: null | string
  .leaveOut: array
  .leaveOut[]: string
  .marks: '"containers" | "containers-and-ttl" | "none"'
  .masters: array
  .masters[]: string
  .room: number
  .source: object
  .source.backup: string
  .source.identity: null | string
  .source.manifest: string
  .source.object: string
  .source.sha256: string
  .source.store: string
<action mark-agent-gone>:
  .: object
  .do: '"mark-agent-gone"'
  .host: null | object
  .host.address: string
  .host.node: string
  .id: string
  .mayReturn: boolean
<action prepare-data-folders>:
  .: object
  .do: '"prepare-data-folders"'
  .node: string
  .startsEmpty: array
  .startsEmpty[]: '"etcd" | "iam"'
<action protect-served-files>:
  .: object
  .do: '"protect-served-files"'
  .genconf: string
<action put-app>:
  .: object
  .after: string
  .do: '"put-app"'
  .id: string
  .kind: '"app" | "pod"'
  .rollBack: boolean
  .source: object
  .source.backup: string
  .source.file: string
  .source.identity: null | string
  .source.manifest: string
  .source.object: string
  .source.options: null | object
  .source.options.file: string
  .source.options.sha256: string
  .source.package: object
  .source.package.name: string
  .source.package.version: string
  .source.sha256: string
  .source.store: string
  .was: null | string
  .within: number
<action put-data-in-place>:
  .: object
  .do: '"put-data-in-place"'
  .masters: array
  .masters[]: string
  .what: '"etcd" | "replicated-log" | "zookeeper"'
<action put-group>:
  .: object
  .dependencies: array
  .dependencies[]: string
  .do: '"put-group"'
  .enforceRole: boolean
  .id: string
  .within: number
<action put-job>:
  .: object
  .do: '"put-job"'
  .id: string
  .source: object
  .source.backup: string
  .source.identity: null | string
  .source.manifest: string
  .source.object: string
  .source.sha256: string
  .source.store: string
  .was: array
  .was[]: string
<action rehearse-member>:
  .: object
  .do: '"rehearse-member"'
  .node: string
  .staging: object
  .staging.archive: object
  .staging.archive.sha512: string
  .staging.archive.source: string
  .staging.programs: object
  .staging.programs.from: object
  .staging.programs.from.folder: string
  .staging.programs.from.version: string
  .staging.programs.home: string
  .staging.programs.isLink: boolean
  .staging.programs.to: object
  .staging.programs.to.folder: string
  .staging.programs.to.version: string
<action rehearse-node>:
  .: object
  .do: '"rehearse-node"'
  .node: string
  .script: object
  .script.from: string
  .script.packages: string
  .script.sha256: string
  .script.to: string
  .script.url: string
<action release-services>:
  .: object
  .do: '"release-services"'
  .node: string
  .services: array
  .services[]: '"adminRouter" | "etcd" | "iamDatabase" | "marathon" | "mesosMaster" | "metronome" | "zookeeper"'
<action reload-iam>:
  .: object
  .do: '"reload-iam"'
  .node: string
<action remove-app>:
  .: object
  .do: '"remove-app"'
  .id: string
  .kind: '"app" | "pod"'
  .was: null | string
  .within: number
<action remove-backup>:
  .: object
  .backup: string
  .because: string
  .do: '"remove-backup"'
  .rules: object
  .rules.keep: object
  .rules.keep.daily: number
  .rules.keep.last: number
  .rules.keep.monthly: number
  .rules.keep.weekly: number
  .rules.keep.yearly: number
  .rules.zone: string
  .store: string
<action remove-group>:
  .: object
  .do: '"remove-group"'
  .id: string
  .within: number
<action remove-job>:
  .: object
  .do: '"remove-job"'
  .id: string
  .was: array
  .was[]: string
<action remove-leftover>:
  .: object
  .backup: string
  .do: '"remove-leftover"'
  .olderThan: number
  .store: string
<action remove-named-backup>:
  .: object
  .backup: string
  .do: '"remove-named-backup"'
  .manifest: string
  .store: string
<action remove-settings>:
  .: object
  .do: '"remove-settings"'
  .lines: array
  .lines[]: string
  .node: string
<action reset-cluster-id>:
  .: object
  .address: string
  .do: '"reset-cluster-id"'
  .node: string
<action restart-member>:
  .: object
  .do: '"restart-member"'
  .node: string
<action restart-node>:
  .: object
  .do: '"restart-node"'
  .node: string
  .role: '"agent" | "master"'
  .service: '"agent" | "marathon" | "mesos" | "zookeeper"'
<action restore-exhibitor-tls>:
  .: object
  .do: '"restore-exhibitor-tls"'
  .node: string
  .source: object
  .source.backup: string
  .source.identity: null | string
  .source.manifest: string
  .source.object: string
  .source.sha256: string
  .source.store: string
<action restore-iam>:
  .: object
  .do: '"restore-iam"'
  .node: string
  .source: object
  .source.backup: string
  .source.identity: null | string
  .source.manifest: string
  .source.object: string
  .source.sha256: string
  .source.store: string
  .unsaved: boolean
<action restore-master-files>:
  .: object
  .do: '"restore-master-files"'
  .node: string
  .onlyMissing: boolean
  .source: object
  .source.backup: string
  .source.identity: null | string
  .source.manifest: string
  .source.object: string
  .source.sha256: string
  .source.store: string
<action restore-subtree>:
  .: object
  .at: null | string
  .do: '"restore-subtree"'
  .edits: object
  .edits.keep: array
  .edits.keep[]: string
  .edits.leaveOut: array
  .edits.leaveOut[]: string
  .edits.set: array
  .edits.set[]: object
  .edits.set[].data: string
  .edits.set[].path: string
  .how: '"merge" | "mirror" | "overwrite"'
  .into: string
  .path: string
  .removesUpTo: string
  .skipCountersAbove: number
  .source: object
  .source.backup: string
  .source.identity: null | string
  .source.manifest: string
  .source.object: string
  .source.sha256: string
  .source.store: string
<action return-to-version>:
  .: object
  .do: '"return-to-version"'
  .id: string
  .kind: '"app" | "pod"'
  .version: string
  .within: number
<action run-install-command>:
  .: object
  .command: string
  .do: '"run-install-command"'
  .from: string
  .node: string
  .to: string
<action save-iam>:
  .: object
  .do: '"save-iam"'
  .node: string
<action save-master-data>:
  .: object
  .do: '"save-master-data"'
  .kinds: array
  .kinds[]: '"etcd" | "replicated-log" | "zookeeper"'
  .node: string
<action scale-app>:
  .: object
  .do: '"scale-app"'
  .id: string
  .instances: number
  .kind: '"app" | "pod"'
  .was: null | string
  .within: number
<action serve-bundle>:
  .: object
  .bundle: string
  .do: '"serve-bundle"'
  .genconf: string
<action sign-backup>:
  .: object
  .backup: string
  .do: '"sign-backup"'
  .manifest: string
  .store: string
<action stage-archive>:
  .: object
  .archive: object
  .archive.sha512: string
  .archive.source: string
  .do: '"stage-archive"'
  .node: string
  .programs: object
  .programs.from: object
  .programs.from.folder: string
  .programs.from.version: string
  .programs.home: string
  .programs.isLink: boolean
  .programs.to: object
  .programs.to.folder: string
  .programs.to.version: string
<action start-after-swap>:
  .: object
  .do: '"start-after-swap"'
  .masters: array
  .masters[]: string
  .what: '"etcd" | "replicated-log" | "zookeeper"'
<action start-again>:
  .: object
  .do: '"start-again"'
  .node: string
  .service: '"mesos-master" | "zookeeper"'
<action start-beside>:
  .: object
  .beside: string
  .do: '"start-beside"'
  .id: string
  .instances: number
  .kind: '"app" | "pod"'
  .source: object
  .source.backup: string
  .source.file: string
  .source.identity: null | string
  .source.manifest: string
  .source.object: string
  .source.options: null | object
  .source.options.file: string
  .source.options.sha256: string
  .source.package: object
  .source.package.name: string
  .source.package.version: string
  .source.sha256: string
  .source.store: string
  .was: string
  .within: number
<action stop-for-swap>:
  .: object
  .backAfter: number
  .do: '"stop-for-swap"'
  .masters: array
  .masters[]: string
  .what: '"etcd" | "replicated-log" | "zookeeper"'
<action swap-data>:
  .: object
  .backAfter: number
  .do: '"swap-data"'
  .masters: array
  .masters[]: string
  .what: '"etcd" | "replicated-log" | "zookeeper"'
<action switch-programs>:
  .: object
  .do: '"switch-programs"'
  .node: string
  .programs: object
  .programs.from: object
  .programs.from.folder: string
  .programs.from.version: string
  .programs.home: string
  .programs.isLink: boolean
  .programs.to: object
  .programs.to.folder: string
  .programs.to.version: string
<action take-backup>:
  .: object
  .absent: array
  .absent[]: object
  .absent[].what: string
  .absent[].why: string
  .do: '"take-backup"'
  .encryption: '"none" | array'
  .encryption[]: string
  .mayLack: boolean
  .objects: array
  .objects[]: object
  .objects[].from: string
  .objects[].name: string
  .objects[].orElse: array
  .objects[].orElse[]: string
  .objects[].purpose: '"before-upgrade"'
  .objects[].what: '"bootstrap-genconf" | "cluster-file" | "etcd" | "iam-database" | "known-hosts" | "marathon-groups" |
    "marathon-info" | "mesos-flags" | "mesos-maintenance-schedule" | "mesos-maintenance-status" | "mesos-quota" |
    "mesos-registry" | "mesos-roles" | "mesos-state" | "mesos-weights" | "metronome-jobs" | "node-facts" | "node-files"
    | "overlay-state" | "replicated-logs" | "replicated-logs-stopped" | "zookeeper-files" | "zookeeper-files-at-rest" |
    "zookeeper-files-stopped" | "zookeeper-znodes"'
  .objects[].withoutLock: string
  .store: string
  .way: '"api" | "files" | "stopped"'
<action take-second-backup>:
  .: object
  .do: '"take-second-backup"'
  .encryption: '"none" | array'
  .encryption[]: string
  .store: string
<action unreserve>:
  .: object
  .agent: string
  .do: '"unreserve"'
  .framework: string
  .roles: array
  .roles[]: string
<action upgrade-node>:
  .: object
  .do: '"upgrade-node"'
  .node: string
  .role: '"agent" | "master"'
  .script: object
  .script.from: string
  .script.packages: string
  .script.sha256: string
  .script.to: string
  .script.url: string
<check agent-joined>:
  .: object
  .ask: '"agent-joined"'
  .node: string
<check agent-not-awaited>:
  .: object
  .ask: '"agent-not-awaited"'
  .id: string
<check agent-registered>:
  .: object
  .ask: '"agent-registered"'
  .id: string
  .node: string
<check agent-standing>:
  .: object
  .ask: '"agent-standing"'
  .id: string
  .is: '"active" | "drained"'
  .node: string
<check agents-registered>:
  .: object
  .ask: '"agents-registered"'
  .wanted: '"all-known" | array'
  .wanted[]: string
<check agents-returned>:
  .: object
  .agents: array
  .agents[]: object
  .agents[].address: string
  .agents[].id: string
  .agents[].node: string
  .ask: '"agents-returned"'
<check all-serving>:
  .: object
  .ask: '"all-serving"'
  .masters: array
  .masters[]: string
<check applications-stopped>:
  .: object
  .applications: array
  .applications[]: object
  .applications[].id: string
  .applications[].mayBeUnreadable: boolean
  .applications[].name: string
  .applications[].roots: array
  .applications[].roots[]: string
  .applications[].startCounters: array
  .applications[].startCounters[]: object
  .applications[].startCounters[].path: string
  .applications[].startCounters[].values: array
  .applications[].startCounters[].values[]: number
  .ask: '"applications-stopped"'
<check apps-no-worse>:
  .: object
  .ask: '"apps-no-worse"'
  .baseline: array
  .baseline[]: object
  .baseline[].id: string
  .baseline[].tasks: number
  .node: string
<check apps-settled>:
  .: object
  .apps: array
  .apps[]: string
  .ask: '"apps-settled"'
  .pods: array
  .pods[]: string
<check as-before>:
  .: object
  .ask: '"as-before"'
  .baseline: object
  .baseline.agents: array
  .baseline.agents[]: object
  .baseline.agents[].address: string
  .baseline.agents[].id: string
  .baseline.agents[].node: string
  .baseline.apps: array
  .baseline.apps[]: object
  .baseline.apps[].id: string
  .baseline.apps[].instances: number
  .baseline.apps[].running: number
  .baseline.apps[].unhealthy: number
  .baseline.frameworkId: null | string
  .baseline.otherAgents: array
  .baseline.otherAgents[]: object
  .baseline.otherAgents[].address: string
  .baseline.otherAgents[].id: string
  .baseline.otherAgents[].node: string
  .baseline.unreachable: array
  .baseline.unreachable[]: object
  .baseline.unreachable[].id: string
  .baseline.unreachable[].since: string
<check attributes-kept>:
  .: object
  .ask: '"attributes-kept"'
  .node: string
  .reinstalls: boolean
  .version: string
<check backup-fresh>:
  .: object
  .ask: '"backup-fresh"'
  .atMost: number
<check databases-healthy>:
  .: object
  .ask: '"databases-healthy"'
  .masters: array
  .masters[]: string
<check etcd-restored>:
  .: object
  .ask: '"etcd-restored"'
  .masters: array
  .masters[]: string
<check gets-traffic>:
  .: object
  .app: string
  .ask: '"gets-traffic"'
  .balancers: array
  .balancers[]: string
  .drained: null | string
  .instances: number
<check hosts-ready>:
  .: object
  .ask: '"hosts-ready"'
  .masters: array
  .masters[]: string
<check iam-answers>:
  .: object
  .ask: '"iam-answers"'
  .node: string
<check iam-restored>:
  .: object
  .ask: '"iam-restored"'
  .node: string
  .source: object
  .source.backup: string
  .source.identity: null | string
  .source.manifest: string
  .source.object: string
  .source.sha256: string
  .source.store: string
<check marathon-answers>:
  .: object
  .ask: '"marathon-answers"'
<check marathon-connected>:
  .: object
  .ask: '"marathon-connected"'
  .masters: array
  .masters[]: string
<check marathon-knows-tasks>:
  .: object
  .ask: '"marathon-knows-tasks"'
  .frameworkId: string
<check marathon-recovered>:
  .: object
  .ask: '"marathon-recovered"'
  .frameworkId: null | string
  .instances: number
<check member-can-stop>:
  .: object
  .ask: '"member-can-stop"'
  .ifDown: '"always" | "beside-a-quorum"'
  .isOutageAccepted: boolean
  .node: string
<check member-has-snapshot>:
  .: object
  .ask: '"member-has-snapshot"'
  .node: string
<check member-is-filled>:
  .: object
  .ask: '"member-is-filled"'
  .node: string
  .others: array
  .others[]: string
<check members-can-upgrade>:
  .: object
  .ask: '"members-can-upgrade"'
  .members: array
  .members[]: object
  .members[].node: string
  .members[].programs: object
  .members[].programs.from: object
  .members[].programs.from.folder: string
  .members[].programs.from.version: string
  .members[].programs.home: string
  .members[].programs.isLink: boolean
  .members[].programs.to: object
  .members[].programs.to.folder: string
  .members[].programs.to.version: string
  .to: string
<check members-ready>:
  .: object
  .ask: '"members-ready"'
  .members: array
  .members[]: string
  .room: number
<check members-serve>:
  .: object
  .ask: '"members-serve"'
  .members: array
  .members[]: string
  .version: string
<check no-deployments>:
  .: object
  .ask: '"no-deployments"'
<check no-running-step>:
  .: object
  .ask: '"no-running-step"'
  .except: string
<check node-is-well>:
  .: object
  .ask: '"node-is-well"'
  .node: string
  .packages: string
  .role: '"agent" | "master"'
  .version: string
<check one-mesos-leader>:
  .: object
  .ask: '"one-mesos-leader"'
  .masters: array
  .masters[]: string
<check one-version>:
  .: object
  .ask: '"one-version"'
  .nodes: array
  .nodes[]: string
  .version: string
<check operator-agrees>:
  .: object
  .app: string
  .ask: '"operator-agrees"'
  .canary: string
  .instances: number
  .of: number
<check others-are-well>:
  .: object
  .ask: '"others-are-well"'
  .node: string
  .others: array
  .others[]: string
<check others-can-fill>:
  .: object
  .ask: '"others-can-fill"'
  .node: string
  .others: array
  .others[]: string
<check plans-complete>:
  .: object
  .app: string
  .ask: '"plans-complete"'
<check ready-for-swap>:
  .: object
  .ask: '"ready-for-swap"'
  .masters: array
  .masters[]: string
  .room: number
  .version: string
  .what: '"etcd" | "replicated-log" | "zookeeper"'
<check registrar-recovered>:
  .: object
  .ask: '"registrar-recovered"'
  .masters: array
  .masters[]: string
<check restored-data-serves>:
  .: object
  .ask: '"restored-data-serves"'
  .image: string
  .masters: array
  .masters[]: string
  .sample: array
  .sample[]: object
  .sample[].czxid: string
  .sample[].path: string
  .what: '"etcd" | "replicated-log" | "zookeeper"'
<check script-reachable>:
  .: object
  .ask: '"script-reachable"'
  .nodes: array
  .nodes[]: string
  .script: object
  .script.from: string
  .script.packages: string
  .script.sha256: string
  .script.to: string
  .script.url: string
<check server-kept-data>:
  .: object
  .ask: '"server-kept-data"'
  .node: string
  .zxid: string
<check service-answers>:
  .: object
  .answers: boolean
  .ask: '"service-answers"'
  .node: string
  .service: '"agent" | "marathon" | "mesos" | "zookeeper"'
<check store-writable>:
  .: object
  .ask: '"store-writable"'
  .store: string
<check subtree-as-backup>:
  .: object
  .ask: '"subtree-as-backup"'
  .at: null | string
  .edits: object
  .edits.keep: array
  .edits.keep[]: string
  .edits.leaveOut: array
  .edits.leaveOut[]: string
  .edits.set: array
  .edits.set[]: object
  .edits.set[].data: string
  .edits.set[].path: string
  .how: '"merge" | "mirror" | "overwrite"'
  .into: string
  .path: string
  .removesUpTo: string
  .skipCountersAbove: number
  .source: object
  .source.backup: string
  .source.identity: null | string
  .source.manifest: string
  .source.object: string
  .source.sha256: string
  .source.store: string
<check version-reads-data>:
  .: object
  .ask: '"version-reads-data"'
  .node: string
  .version: string
<check zookeeper-at-rest>:
  .: object
  .ask: '"zookeeper-at-rest"'
  .masters: array
  .masters[]: string
<check zookeeper-quorum>:
  .: object
  .ask: '"zookeeper-quorum"'
  .masters: array
  .masters[]: string
  .unreached: array
  .unreached[]: string
<during>:
  .: object
  .close: <step>
  .id: string
  .kind: '"during"'
  .open: <step>
  .parts: array
  .parts[]: <gate> | <step>
  .title: string
<event brought-back>:
  .: object
  .at: string
  .event: '"brought-back"'
  .evidence: string
  .part: string
  .run: string
<event gate-asked>:
  .: object
  .at: string
  .event: '"gate-asked"'
  .part: string
  .secondsLeft: number
  .verdict: object
  .verdict.deleted: array
  .verdict.deleted[]: string
  .verdict.remedy: string
  .verdict.saw: string
  .verdict.unknown: boolean
  .verdict.wanted: string
  .verdict.well: boolean
<event gate-passed>:
  .: object
  .at: string
  .event: '"gate-passed"'
  .part: string
  .run: string
  .verdict: object
  .verdict.deleted: array
  .verdict.deleted[]: string
  .verdict.remedy: string
  .verdict.saw: string
  .verdict.unknown: boolean
  .verdict.wanted: string
  .verdict.well: boolean
<event gate-unwell>:
  .: object
  .at: string
  .event: '"gate-unwell"'
  .part: string
  .run: string
  .verdict: object
  .verdict.deleted: array
  .verdict.deleted[]: string
  .verdict.remedy: string
  .verdict.saw: string
  .verdict.unknown: boolean
  .verdict.wanted: string
  .verdict.well: boolean
<event held>:
  .: object
  .at: string
  .by: string
  .event: '"held"'
  .node: string
  .reason: string
  .run: string
<event lane-finished>:
  .: object
  .at: string
  .event: '"lane-finished"'
  .node: string
  .rolling: string
  .run: string
<event lane-started>:
  .: object
  .at: string
  .because: string
  .event: '"lane-started"'
  .node: string
  .rolling: string
  .run: string
<event lane-stopped>:
  .: object
  .at: string
  .event: '"lane-stopped"'
  .node: string
  .rolling: string
  .run: string
  .stop: <stop>
<event node-dropped>:
  .: object
  .at: string
  .event: '"node-dropped"'
  .id: string
  .node: string
  .run: string
<event overridden>:
  .: object
  .at: string
  .by: string
  .event: '"overridden"'
  .part: string
  .reason: string
  .run: string
<event released>:
  .: object
  .at: string
  .by: string
  .event: '"released"'
  .node: string
  .run: string
<event resolved>:
  .: object
  .as: '"done" | "not-done" | "repair"'
  .at: string
  .by: string
  .event: '"resolved"'
  .part: string
  .reason: string
  .run: string
<event run-abandoned>:
  .: object
  .at: string
  .by: string
  .event: '"run-abandoned"'
  .reason: string
  .run: string
<event run-failed>:
  .: object
  .at: string
  .event: '"run-failed"'
  .run: string
  .stop: <stop>
<event run-finished>:
  .: object
  .at: string
  .behind: array
  .behind[]: object
  .behind[].lostId: string
  .behind[].node: string
  .behind[].saw: string
  .event: '"run-finished"'
  .run: string
<event run-paused>:
  .: object
  .at: string
  .event: '"run-paused"'
  .run: string
  .stop: <stop>
<event run-resumed>:
  .: object
  .at: string
  .by: object
  .by.host: string
  .by.pid: number
  .by.token: number
  .by.user: string
  .event: '"run-resumed"'
  .run: string
<event run-started>:
  .: object
  .at: string
  .by: object
  .by.host: string
  .by.pid: number
  .by.token: number
  .by.user: string
  .event: '"run-started"'
  .plan: <plan>
  .run: string
<event said>:
  .: object
  .at: string
  .event: '"said"'
  .part: string
  .text: string
<event soaked>:
  .: object
  .at: string
  .event: '"soaked"'
  .rolling: string
  .run: string
<event step-failed>:
  .: object
  .at: string
  .error: string
  .event: '"step-failed"'
  .part: string
  .run: string
<event step-finished>:
  .: object
  .at: string
  .event: '"step-finished"'
  .evidence: string
  .found: '"absent" | "in-place"'
  .part: string
  .run: string
<event step-named>:
  .: object
  .at: string
  .event: '"step-named"'
  .name: string
  .part: string
  .run: string
<event step-started>:
  .: object
  .at: string
  .event: '"step-started"'
  .part: string
  .run: string
<event stopping>:
  .: object
  .at: string
  .event: '"stopping"'
  .text: string
<event waiting>:
  .: object
  .at: string
  .event: '"waiting"'
  .part: string
  .text: string
<gate>:
  .: object
  .check: <check agent-joined> | <check agent-not-awaited> | <check agent-registered> | <check agent-standing> | <check
    agents-registered> | <check agents-returned> | <check all-serving> | <check applications-stopped> | <check
    apps-no-worse> | <check apps-settled> | <check as-before> | <check attributes-kept> | <check backup-fresh> | <check
    databases-healthy> | <check etcd-restored> | <check gets-traffic> | <check hosts-ready> | <check iam-answers> |
    <check iam-restored> | <check marathon-answers> | <check marathon-connected> | <check marathon-knows-tasks> | <check
    marathon-recovered> | <check member-can-stop> | <check member-has-snapshot> | <check member-is-filled> | <check
    members-can-upgrade> | <check members-ready> | <check members-serve> | <check no-deployments> | <check
    no-running-step> | <check node-is-well> | <check one-mesos-leader> | <check one-version> | <check operator-agrees> |
    <check others-are-well> | <check others-can-fill> | <check plans-complete> | <check ready-for-swap> | <check
    registrar-recovered> | <check restored-data-serves> | <check script-reachable> | <check server-kept-data> | <check
    service-answers> | <check store-writable> | <check subtree-as-backup> | <check version-reads-data> | <check
    zookeeper-at-rest> | <check zookeeper-quorum> | object
  .check.ask: string
  .id: string
  .kind: '"gate"'
  .noOverride: string
  .patience: object
  .patience.every: number
  .patience.steady: number
  .patience.within: number
  .title: string
<manifest>:
  .: object
  .absent: array
  .absent[]: object
  .absent[].what: string
  .absent[].why: string
  .backup: string
  .cluster: object
  .cluster.id: string
  .cluster.name: string
  .damagedObjects: array
  .damagedObjects[]: string
  .dcosctl: string
  .encryption: '"age" | "none"'
  .finished: string
  .format: '"dcosctl-backup"'
  .host: string
  .isGood: boolean
  .levels: object
  .levels.decoded: boolean
  .levels.stored: boolean
  .misdated: '"too-early" | "too-late"'
  .objects: array
  .objects[]: object
  .objects[].bytes: number
  .objects[].content: object
  .objects[].content.*: array | boolean | null | number | object | string
  .objects[].content.*.*: any
  .objects[].content.*[]: any
  .objects[].content.agents: number
  .objects[].content.apps: number
  .objects[].content.behind: array
  .objects[].content.behind[]: string
  .objects[].content.claim: '"exact" | "except" | "fuzzy"'
  .objects[].content.committed: string
  .objects[].content.connect: string
  .objects[].content.exactAt: string
  .objects[].content.files: number
  .objects[].content.from: string
  .objects[].content.fuzzEnd: string
  .objects[].content.incomplete: array
  .objects[].content.incomplete[]: object
  .objects[].content.incomplete[].from: string
  .objects[].content.incomplete[].why: string
  .objects[].content.kind: '"bootstrap-genconf" | "cluster-file" | "etcd" | "iam-database" | "known-hosts" |
    "marathon-groups" | "marathon-info" | "mesos-flags" | "mesos-maintenance-schedule" | "mesos-maintenance-status" |
    "mesos-quota" | "mesos-registry" | "mesos-roles" | "mesos-state" | "mesos-weights" | "metronome-jobs" | "node-facts"
    | "node-files" | "overlay-state" | "replicated-logs" | "unknown" | "zookeeper-files" | "zookeeper-znodes"'
  .objects[].content.largestZnode: object
  .objects[].content.largestZnode.bytes: number
  .objects[].content.largestZnode.path: string
  .objects[].content.logs: object
  .objects[].content.logs.*: array | boolean | null | number | object | string
  .objects[].content.logs.*.*: any
  .objects[].content.logs.*[]: any
  .objects[].content.members: array
  .objects[].content.members[]: object
  .objects[].content.members[].address: string
  .objects[].content.members[].name: string
  .objects[].content.noMajority: boolean
  .objects[].content.nodes: array
  .objects[].content.nodes[]: string
  .objects[].content.notCompared: string
  .objects[].content.oddMembers: array
  .objects[].content.oddMembers[]: string
  .objects[].content.purpose: string
  .objects[].content.recipients: array
  .objects[].content.recipients[]: string
  .objects[].content.serverVersion: string
  .objects[].content.version: string
  .objects[].content.withoutLock: string
  .objects[].content.written: object
  .objects[].content.written.*: array | boolean | null | number | object | string
  .objects[].content.written.*.*: any
  .objects[].content.written.*[]: any
  .objects[].content.znodes: number
  .objects[].content.znodesInSnapshot: number
  .objects[].level: '"decoded" | "stored"'
  .objects[].name: string
  .objects[].plainBytes: number
  .objects[].plainSha256: string
  .objects[].restoreCommand: string
  .objects[].sha256: string
  .problem: null | object
  .problem.kind: '"archived" | "damaged" | "dated-in-future" | "never-verified" | "untrusted"'
  .problem.why: string
  .restores: array
  .restores[]: object
  .restores[].but: string
  .restores[].can: '"absent" | "depends" | "no" | "yes"'
  .restores[].what: '"etcd" | "iam" | "marathon" | "metronome" | "path" | "replicated-log" | "zookeeper"'
  .restores[].why: string
  .signed: object
  .signed.by: '"bad-signature" | "nobody" | "trusted" | "unknown-signer"'
  .signed.fingerprint: string
  .signed.key: string
  .signed.name: string
  .signed.why: string
  .started: string
  .sums: string
  .takenAt: string
  .verified: object
  .verified.backup: string
  .verified.clusterId: string
  .verified.failed: null | object
  .verified.failed.at: string
  .verified.failed.level: '"decoded" | "drilled" | "opened" | "stored"'
  .verified.failed.why: string
  .verified.format: '"dcosctl-verified"'
  .verified.reached: object
  .verified.reached.decoded: string
  .verified.reached.drilled: string
  .verified.reached.opened: string
  .verified.reached.stored: string
  .verified.signed: object
  .verified.signed.by: '"bad-signature" | "nobody" | "trusted" | "unknown-signer"'
  .verified.signed.fingerprint: string
  .verified.signed.key: string
  .verified.signed.name: string
  .verified.signed.why: string
  .verified.version: number
  .version: number
  .way: '"api" | "files" | "stopped"'
<plan>:
  .: object
  .accepted: array
  .accepted[]: object
  .accepted[].by: string
  .accepted[].reason: string
  .accepted[].what: string
  .cluster: object
  .cluster.id: string
  .cluster.name: string
  .confirmWith: string
  .estimates: array
  .estimates[]: object
  .estimates[].each: number
  .estimates[].nodes: number
  .estimates[].of: string
  .estimates[].run: string
  .format: number
  .keepGoing: boolean
  .kind: '"changing" | "reading"'
  .lock: '"changing" | "changing-without-zookeeper" | "none" | "reading" | "reading-without-zookeeper"'
  .madeFrom: object
  .madeFrom.archive: null | object
  .madeFrom.archive.sha512: string
  .madeFrom.archive.source: string
  .madeFrom.at: null | string
  .madeFrom.backup: null | string
  .madeFrom.command: '"restore" | "upgrade" | "upgrade-ensemble"'
  .madeFrom.exact: boolean
  .madeFrom.how: '"merge" | "mirror" | "overwrite"'
  .madeFrom.identity: null | string
  .madeFrom.into: null | string
  .madeFrom.kafkaReplicas: string
  .madeFrom.keepKafkaMessages: boolean
  .madeFrom.node: null | string
  .madeFrom.only: string
  .madeFrom.scriptUrl: string
  .madeFrom.skipCountersAbove: number
  .madeFrom.store: string
  .madeFrom.to: string
  .notes: array
  .notes[]: string
  .onFailure: '"end" | "pause"'
  .reportNotes: array
  .reportNotes[]: string
  .runbook: string
  .stages: array
  .stages[]: object
  .stages[].id: string
  .stages[].parts: array
  .stages[].parts[]: <during> | <gate> | <rolling> | <step>
  .stages[].title: string
  .summary: object
  .summary.lines: array
  .summary.lines[]: string
  .summary.title: string
  .title: string
<rolling>:
  .: object
  .atMost: number
  .budget: object
  .budget.failures: number
  .canaries: number
  .id: string
  .kind: '"rolling"'
  .lanes: array
  .lanes[]: object
  .lanes[].node: string
  .lanes[].parts: array
  .lanes[].parts[]: <during> | <gate> | <step>
  .order: '"any" | "as-listed" | "by-rank"'
  .patience: object
  .patience.every: number
  .patience.steady: number
  .patience.within: number
  .soak: number
  .title: string
<step>:
  .: object
  .action: <action activate-agent> | <action add-settings> | <action cancel-deployment> | <action copy-backup> | <action
    copy-stopped> | <action deactivate-agent> | <action delete-service-znodes> | <action destroy-volumes> | <action
    discard-uploads> | <action drain-agent> | <action free-disk> | <action generate-bundle> | <action
    give-zookeeper-unit> | <action hold-master> | <action install-node> | <action keep-config> | <action
    lay-empty-zookeeper> | <action lay-etcd-image> | <action lay-log-image> | <action lay-survivor-data> | <action
    lay-zookeeper-image> | <action mark-agent-gone> | <action prepare-data-folders> | <action protect-served-files> |
    <action put-app> | <action put-data-in-place> | <action put-group> | <action put-job> | <action rehearse-member> |
    <action rehearse-node> | <action release-services> | <action reload-iam> | <action remove-app> | <action
    remove-backup> | <action remove-group> | <action remove-job> | <action remove-leftover> | <action
    remove-named-backup> | <action remove-settings> | <action reset-cluster-id> | <action restart-member> | <action
    restart-node> | <action restore-exhibitor-tls> | <action restore-iam> | <action restore-master-files> | <action
    restore-subtree> | <action return-to-version> | <action run-install-command> | <action save-iam> | <action
    save-master-data> | <action scale-app> | <action serve-bundle> | <action sign-backup> | <action stage-archive> |
    <action start-after-swap> | <action start-again> | <action start-beside> | <action stop-for-swap> | <action
    swap-data> | <action switch-programs> | <action take-backup> | <action take-second-backup> | <action unreserve> |
    <action upgrade-node> | object
  .action.do: string
  .id: string
  .kind: '"step"'
  .optional: boolean
  .title: string
<stop>:
  .: object
  .absent: array
  .absent[]: object
  .absent[].id: string
  .absent[].node: string
  .canRepair: boolean
  .part: string
  .reason: string
  .remedy: string
  .stillRuns: array
  .stillRuns[]: string
  .why: '"budget" | "claim-lost" | "gate" | "in-doubt" | "interrupted" | "step"'
agent forget:
  .: <plan> | object
  .behind: array
  .behind[]: object
  .behind[].lostId: string
  .behind[].node: string
  .behind[].saw: string
  .dropped: array
  .dropped[]: string
  .run: string
  .running: object
  .running.steps: array
  .running.steps[]: object
  .running.steps[].ageSeconds: number
  .running.steps[].node: string
  .running.steps[].part: string
  .running.steps[].run: string
  .running.steps[].silentSeconds: number
  .running.steps[].since: number
  .running.steps[].unit: string
  .running.unknown: array
  .running.unknown[]: object
  .running.unknown[].node: string
  .running.unknown[].reason: string
  .secondBackup: string
  .status: '"abandoned" | "failed" | "finished" | "paused"'
  .stop: <stop>
  .warnings: array
  .warnings[]: object
  .warnings[].error: string
  .warnings[].part: string
apps apply:
  .: <plan> | object
  .behind: array
  .behind[]: object
  .behind[].lostId: string
  .behind[].node: string
  .behind[].saw: string
  .dropped: array
  .dropped[]: string
  .run: string
  .running: object
  .running.steps: array
  .running.steps[]: object
  .running.steps[].ageSeconds: number
  .running.steps[].node: string
  .running.steps[].part: string
  .running.steps[].run: string
  .running.steps[].silentSeconds: number
  .running.steps[].since: number
  .running.steps[].unit: string
  .running.unknown: array
  .running.unknown[]: object
  .running.unknown[].node: string
  .running.unknown[].reason: string
  .secondBackup: string
  .status: '"abandoned" | "failed" | "finished" | "paused"'
  .stop: <stop>
  .warnings: array
  .warnings[]: object
  .warnings[].error: string
  .warnings[].part: string
apps cancel:
  .: <plan> | object
  .behind: array
  .behind[]: object
  .behind[].lostId: string
  .behind[].node: string
  .behind[].saw: string
  .dropped: array
  .dropped[]: string
  .run: string
  .running: object
  .running.steps: array
  .running.steps[]: object
  .running.steps[].ageSeconds: number
  .running.steps[].node: string
  .running.steps[].part: string
  .running.steps[].run: string
  .running.steps[].silentSeconds: number
  .running.steps[].since: number
  .running.steps[].unit: string
  .running.unknown: array
  .running.unknown[]: object
  .running.unknown[].node: string
  .running.unknown[].reason: string
  .secondBackup: string
  .status: '"abandoned" | "failed" | "finished" | "paused"'
  .stop: <stop>
  .warnings: array
  .warnings[]: object
  .warnings[].error: string
  .warnings[].part: string
apps diff:
  .: object
  .added: array
  .added[]: string
  .changed: array
  .changed[]: object
  .changed[].fields: array
  .changed[].fields[]: string
  .changed[].id: string
  .removed: array
  .removed[]: string
apps export:
  .: object
  .files: array
  .files[]: string
apps lint:
  .: object
  .findings: array
  .findings[]: object
  .findings[].app: string
  .findings[].file: string
  .findings[].line: number
  .findings[].message: string
  .findings[].path: string
  .findings[].rule: string
  .findings[].severity: '"error" | "note" | "warning"'
  .findings[].suggestion: string
  .id: string
  .severity: '"error" | "note" | "warning"'
  .why: string
apps rollback:
  .: <plan> | object
  .behind: array
  .behind[]: object
  .behind[].lostId: string
  .behind[].node: string
  .behind[].saw: string
  .dropped: array
  .dropped[]: string
  .run: string
  .running: object
  .running.steps: array
  .running.steps[]: object
  .running.steps[].ageSeconds: number
  .running.steps[].node: string
  .running.steps[].part: string
  .running.steps[].run: string
  .running.steps[].silentSeconds: number
  .running.steps[].since: number
  .running.steps[].unit: string
  .running.unknown: array
  .running.unknown[]: object
  .running.unknown[].node: string
  .running.unknown[].reason: string
  .secondBackup: string
  .status: '"abandoned" | "failed" | "finished" | "paused"'
  .stop: <stop>
  .warnings: array
  .warnings[]: object
  .warnings[].error: string
  .warnings[].part: string
backup:
  .: <plan> | object
  .behind: array
  .behind[]: object
  .behind[].lostId: string
  .behind[].node: string
  .behind[].saw: string
  .disagreement: object
  .disagreement.hasMajority: boolean
  .disagreement.oddMembers: array
  .disagreement.oddMembers[]: string
  .dropped: array
  .dropped[]: string
  .run: string
  .running: object
  .running.steps: array
  .running.steps[]: object
  .running.steps[].ageSeconds: number
  .running.steps[].node: string
  .running.steps[].part: string
  .running.steps[].run: string
  .running.steps[].silentSeconds: number
  .running.steps[].since: number
  .running.steps[].unit: string
  .running.unknown: array
  .running.unknown[]: object
  .running.unknown[].node: string
  .running.unknown[].reason: string
  .secondBackup: string
  .status: '"abandoned" | "failed" | "finished" | "paused"'
  .stop: <stop>
  .store: string
  .warnings: array
  .warnings[]: object
  .warnings[].error: string
  .warnings[].part: string
backup copy:
  .: object
  .backups: array
  .backups[]: object
  .backups[].backup: string
  .backups[].from: string
  .backups[].remedy: string
  .backups[].status: '"copied" | "failed" | "planned"'
  .backups[].to: string
  .backups[].why: string
  .from: string
backup diff:
  .: object
  .after: object
  .after.bytes: null | number
  .after.mtime: number
  .after.mzxid: string
  .after.name: string
  .after.version: number
  .after.zookeeper: null | object
  .after.zookeeper.inexact: boolean
  .after.zookeeper.znodes: number
  .after.zookeeper.zxid: string
  .before: object
  .before.bytes: null | number
  .before.mtime: number
  .before.mzxid: string
  .before.name: string
  .before.version: number
  .before.zookeeper: null | object
  .before.zookeeper.inexact: boolean
  .before.zookeeper.znodes: number
  .before.zookeeper.zxid: string
  .change: '"acl" | "added" | "changed" | "created" | "data and acl" | "data" | "deleted" | "removed" | "stat"'
  .ephemeral: boolean
  .fields: array
  .fields[]: object
  .fields[].after: string
  .fields[].before: string
  .fields[].field: string
  .kind: string
  .name: string
  .notCompared: array
  .notCompared[]: string
  .path: string
backup extract:
  .: object
  .backup: string
  .folder: string
  .objects: array
  .objects[]: object
  .objects[].bytes: number
  .objects[].files: number
  .objects[].kind: '"bootstrap-genconf" | "cluster-file" | "etcd" | "iam-database" | "known-hosts" | "marathon-groups" |
    "marathon-info" | "mesos-flags" | "mesos-maintenance-schedule" | "mesos-maintenance-status" | "mesos-quota" |
    "mesos-registry" | "mesos-roles" | "mesos-state" | "mesos-weights" | "metronome-jobs" | "node-facts" | "node-files"
    | "overlay-state" | "replicated-logs" | "unknown" | "zookeeper-files" | "zookeeper-znodes"'
  .objects[].name: string
  .objects[].path: string
  .objects[].skipped: array
  .objects[].skipped[]: string
backup list:
  .: object
  .archived: array
  .archived[]: object
  .archived[].backup: string
  .copies: array
  .copies[]: object
  .copies[].backups: number
  .copies[].missing: array
  .copies[].missing[]: string
  .copies[].name: string
  .copies[].onlyThere: array
  .copies[].onlyThere[]: string
  .copies[].removed: array
  .copies[].removed[]: string
  .copies[].unknown: string
  .damaged: array
  .damaged[]: object
  .damaged[].backup: string
  .damaged[].why: string
  .foreign: array
  .foreign[]: object
  .foreign[].backup: string
  .foreign[].clusterId: string
  .leftovers: array
  .leftovers[]: object
  .leftovers[].backup: string
  .leftovers[].bytes: number
  .leftovers[].lastWrite: string
  .restorable: array
  .restorable[]: object
  .restorable[].backup: string
  .restorable[].damagedObjects: array
  .restorable[].damagedObjects[]: string
  .restorable[].isGood: boolean
  .restorable[].lacks: array
  .restorable[].lacks[]: object
  .restorable[].lacks[].what: string
  .restorable[].lacks[].why: string
  .restorable[].misdated: '"too-early" | "too-late"'
  .restorable[].problem: null | object
  .restorable[].problem.kind: '"archived" | "damaged" | "dated-in-future" | "never-verified" | "untrusted"'
  .restorable[].problem.why: string
  .restorable[].restores: array
  .restorable[].restores[]: object
  .restorable[].restores[].but: string
  .restorable[].restores[].can: '"absent" | "depends" | "no" | "yes"'
  .restorable[].restores[].what: '"etcd" | "iam" | "marathon" | "metronome" | "path" | "replicated-log" | "zookeeper"'
  .restorable[].restores[].why: string
  .restorable[].takenAt: string
  .signatures: array
  .signatures[]: object
  .signatures[].backup: string
  .signatures[].by: '"bad-signature" | "nobody" | "trusted" | "unknown-signer"'
  .signatures[].fingerprint: string
  .signatures[].key: string
  .signatures[].name: string
  .signatures[].why: string
  .store: string
  .verified: array
  .verified[]: object
  .verified[].backup: string
  .verified[].clusterId: string
  .verified[].failed: null | object
  .verified[].failed.at: string
  .verified[].failed.level: '"decoded" | "drilled" | "opened" | "stored"'
  .verified[].failed.why: string
  .verified[].format: '"dcosctl-verified"'
  .verified[].reached: object
  .verified[].reached.decoded: string
  .verified[].reached.drilled: string
  .verified[].reached.opened: string
  .verified[].reached.stored: string
  .verified[].signed: object
  .verified[].signed.by: '"bad-signature" | "nobody" | "trusted" | "unknown-signer"'
  .verified[].signed.fingerprint: string
  .verified[].signed.key: string
  .verified[].signed.name: string
  .verified[].signed.why: string
  .verified[].version: number
  .whole: array
  .whole[]: <manifest>
backup notify:
  .: object
  .deliveries: array
  .deliveries[]: object
  .deliveries[].note: string
  .deliveries[].to: string
  .deliveries[].trouble: string
backup prune:
  .: object
  .behind: array
  .behind[]: object
  .behind[].lostId: string
  .behind[].node: string
  .behind[].saw: string
  .copies: array
  .copies[]: object
  .copies[].behind: array
  .copies[].behind[]: object
  .copies[].behind[].lostId: string
  .copies[].behind[].node: string
  .copies[].behind[].saw: string
  .copies[].decisions: array
  .copies[].decisions[]: object
  .copies[].decisions[].backup: string
  .copies[].decisions[].because: string
  .copies[].decisions[].isKept: boolean
  .copies[].dropped: array
  .copies[].dropped[]: string
  .copies[].error: object
  .copies[].error.code: '"BUG" | "CHECK_FAILED" | "FAILED" | "INTERRUPTED" | "LOCKED" | "PAUSED_BUDGET" | "PAUSED_DOUBT" |
    "PAUSED_GATE" | "PAUSED_LOCK" | "PAUSED_STEP" | "REFUSED" | "SKIPPED" | "USAGE"'
  .copies[].error.exit: number
  .copies[].error.next: array
  .copies[].error.next[]: string
  .copies[].error.state: string
  .copies[].error.was: string
  .copies[].error.what: string
  .copies[].fates: array
  .copies[].fates[]: object
  .copies[].fates[].backup: string
  .copies[].fates[].because: string
  .copies[].fates[].isKept: boolean
  .copies[].name: string
  .copies[].plan: <plan>
  .copies[].run: string
  .copies[].running: object
  .copies[].running.steps: array
  .copies[].running.steps[]: object
  .copies[].running.steps[].ageSeconds: number
  .copies[].running.steps[].node: string
  .copies[].running.steps[].part: string
  .copies[].running.steps[].run: string
  .copies[].running.steps[].silentSeconds: number
  .copies[].running.steps[].since: number
  .copies[].running.steps[].unit: string
  .copies[].running.unknown: array
  .copies[].running.unknown[]: object
  .copies[].running.unknown[].node: string
  .copies[].running.unknown[].reason: string
  .copies[].secondBackup: string
  .copies[].status: '"abandoned" | "failed" | "finished" | "paused"'
  .copies[].stop: <stop>
  .copies[].warnings: array
  .copies[].warnings[]: object
  .copies[].warnings[].error: string
  .copies[].warnings[].part: string
  .decisions: array
  .decisions[]: object
  .decisions[].backup: string
  .decisions[].because: string
  .decisions[].isKept: boolean
  .dropped: array
  .dropped[]: string
  .fates: array
  .fates[]: object
  .fates[].backup: string
  .fates[].because: string
  .fates[].isKept: boolean
  .plan: <plan>
  .run: string
  .running: object
  .running.steps: array
  .running.steps[]: object
  .running.steps[].ageSeconds: number
  .running.steps[].node: string
  .running.steps[].part: string
  .running.steps[].run: string
  .running.steps[].silentSeconds: number
  .running.steps[].since: number
  .running.steps[].unit: string
  .running.unknown: array
  .running.unknown[]: object
  .running.unknown[].node: string
  .running.unknown[].reason: string
  .secondBackup: string
  .status: '"abandoned" | "failed" | "finished" | "paused"'
  .stop: <stop>
  .warnings: array
  .warnings[]: object
  .warnings[].error: string
  .warnings[].part: string
backup remove:
  .: object
  .behind: array
  .behind[]: object
  .behind[].lostId: string
  .behind[].node: string
  .behind[].saw: string
  .dropped: array
  .dropped[]: string
  .run: string
  .running: object
  .running.steps: array
  .running.steps[]: object
  .running.steps[].ageSeconds: number
  .running.steps[].node: string
  .running.steps[].part: string
  .running.steps[].run: string
  .running.steps[].silentSeconds: number
  .running.steps[].since: number
  .running.steps[].unit: string
  .running.unknown: array
  .running.unknown[]: object
  .running.unknown[].node: string
  .running.unknown[].reason: string
  .secondBackup: string
  .status: '"abandoned" | "failed" | "finished" | "paused"'
  .stop: <stop>
  .warnings: array
  .warnings[]: object
  .warnings[].error: string
  .warnings[].part: string
backup schedule:
  .: object
  .files: array
  .files[]: object
  .files[].path: string
  .files[].text: string
  .next: array
  .next[]: string
  .status: string
backup schedule remove:
  .: object
  .removed: array
  .removed[]: string
backup schedule show:
  .: object
  .cluster: string
  .installed: array
  .installed[]: object
  .installed[].facts: object
  .installed[].facts.cluster: string
  .installed[].facts.config: string
  .installed[].facts.cron: string
  .installed[].facts.home: string
  .installed[].facts.id: string
  .installed[].facts.jitter: number
  .installed[].facts.launcher: string
  .installed[].facts.system: '"cron" | "systemd"'
  .installed[].facts.user: string
  .installed[].files: array
  .installed[].files[]: object
  .installed[].files[].is: string
  .installed[].files[].path: string
  .installed[].next: array
  .installed[].next[]: string
  .installed[].system: string
  .last: null | object
  .last.clusterId: string
  .last.ended: null | object
  .last.ended.at: string
  .last.ended.code: string
  .last.ended.exit: number
  .last.ended.was: string
  .last.ended.what: string
  .last.format: '"dcosctl-last-backup"'
  .last.lastSuccess: null | object
  .last.lastSuccess.backup: string
  .last.lastSuccess.bytes: number
  .last.lastSuccess.finished: string
  .last.lastSuccess.level: '"decoded" | "stored"'
  .last.lastSuccess.objects: number
  .last.lastSuccess.started: string
  .last.process: null | object
  .last.process.mark: string
  .last.process.pid: number
  .last.started: string
  .last.trouble: string
  .last.version: number
  .lastIs: '"at work" | "ended" | "hangs" | "killed" | "unknown" | null'
  .newest: object
  .newest.good: null | object
  .newest.good.backup: string
  .newest.good.bytes: number
  .newest.good.finished: string
  .newest.good.level: '"decoded" | "stored"'
  .newest.good.objects: number
  .newest.good.started: string
  .newest.passedOver: array
  .newest.passedOver[]: object
  .newest.passedOver[].backup: string
  .newest.passedOver[].why: string
  .newest.unknown: string
  .newest.where: string
  .next: array
  .next[]: string
  .problems: array
  .problems[]: string
backup show:
  .: <manifest>
backup sign:
  .: <plan> | object
  .backup: string
  .behind: array
  .behind[]: object
  .behind[].lostId: string
  .behind[].node: string
  .behind[].saw: string
  .dropped: array
  .dropped[]: string
  .run: string
  .running: object
  .running.steps: array
  .running.steps[]: object
  .running.steps[].ageSeconds: number
  .running.steps[].node: string
  .running.steps[].part: string
  .running.steps[].run: string
  .running.steps[].silentSeconds: number
  .running.steps[].since: number
  .running.steps[].unit: string
  .running.unknown: array
  .running.unknown[]: object
  .running.unknown[].node: string
  .running.unknown[].reason: string
  .secondBackup: string
  .signed: string
  .status: '"abandoned" | "failed" | "finished" | "paused"'
  .stop: <stop>
  .warnings: array
  .warnings[]: object
  .warnings[].error: string
  .warnings[].part: string
backup verify:
  .: object
  .archived: array
  .archived[]: string
  .backup: string
  .backups: array
  .backups[]: object
  .backups[].backup: string
  .backups[].bytes: number
  .backups[].drilled: object
  .backups[].drilled.differences: array
  .backups[].drilled.differences[]: object
  .backups[].drilled.differences[].path: string
  .backups[].drilled.differences[].saw: string
  .backups[].drilled.differences[].wanted: string
  .backups[].drilled.differing: number
  .backups[].drilled.excluded: array
  .backups[].drilled.excluded[]: string
  .backups[].drilled.place: string
  .backups[].drilled.problem: string
  .backups[].drilled.version: string
  .backups[].drilled.znodes: number
  .backups[].drilled.zxid: string
  .backups[].etcdDrill: object
  .backups[].etcdDrill.is: '"failed" | "loaded" | "skipped"'
  .backups[].etcdDrill.keys: number
  .backups[].etcdDrill.place: string
  .backups[].etcdDrill.revision: number
  .backups[].etcdDrill.version: string
  .backups[].etcdDrill.why: string
  .backups[].findings: array
  .backups[].findings[]: object
  .backups[].findings[].fault: '"contradicts" | "differs" | "flipped" | "missing" | "not decodable" | "surplus" | "truncated"'
  .backups[].findings[].object: string
  .backups[].findings[].saw: string
  .backups[].findings[].wanted: string
  .backups[].objects: number
  .backups[].reached: '"decoded" | "drilled" | "opened" | "stored"'
  .backups[].remarks: array
  .backups[].remarks[]: string
  .backups[].restores: array
  .backups[].restores[]: object
  .backups[].restores[].but: string
  .backups[].restores[].can: '"absent" | "depends" | "no" | "yes"'
  .backups[].restores[].what: '"etcd" | "iam" | "marathon" | "metronome" | "path" | "replicated-log" | "zookeeper"'
  .backups[].restores[].why: string
  .backups[].short: string
  .backups[].signed: object
  .backups[].signed.by: '"bad-signature" | "nobody" | "trusted" | "unknown-signer"'
  .backups[].signed.fingerprint: string
  .backups[].signed.key: string
  .backups[].signed.name: string
  .backups[].signed.why: string
  .backups[].unrecorded: string
  .backups[].well: boolean
  .backups[].zookeeper: object
  .backups[].zookeeper.transactions: number
  .backups[].zookeeper.znodes: number
  .backups[].zookeeper.zxid: string
  .bytes: number
  .copies: array
  .copies[]: object
  .copies[].archived: array
  .copies[].archived[]: string
  .copies[].backup: string
  .copies[].backups: array
  .copies[].backups[]: object
  .copies[].backups[].backup: string
  .copies[].backups[].bytes: number
  .copies[].backups[].drilled: object
  .copies[].backups[].drilled.differences: array
  .copies[].backups[].drilled.differences[]: object
  .copies[].backups[].drilled.differences[].path: string
  .copies[].backups[].drilled.differences[].saw: string
  .copies[].backups[].drilled.differences[].wanted: string
  .copies[].backups[].drilled.differing: number
  .copies[].backups[].drilled.excluded: array
  .copies[].backups[].drilled.excluded[]: string
  .copies[].backups[].drilled.place: string
  .copies[].backups[].drilled.problem: string
  .copies[].backups[].drilled.version: string
  .copies[].backups[].drilled.znodes: number
  .copies[].backups[].drilled.zxid: string
  .copies[].backups[].etcdDrill: object
  .copies[].backups[].etcdDrill.is: '"failed" | "loaded" | "skipped"'
  .copies[].backups[].etcdDrill.keys: number
  .copies[].backups[].etcdDrill.place: string
  .copies[].backups[].etcdDrill.revision: number
  .copies[].backups[].etcdDrill.version: string
  .copies[].backups[].etcdDrill.why: string
  .copies[].backups[].findings: array
  .copies[].backups[].findings[]: object
  .copies[].backups[].findings[].fault: '"contradicts" | "differs" | "flipped" | "missing" | "not decodable" | "surplus" | "truncated"'
  .copies[].backups[].findings[].object: string
  .copies[].backups[].findings[].saw: string
  .copies[].backups[].findings[].wanted: string
  .copies[].backups[].objects: number
  .copies[].backups[].reached: '"decoded" | "drilled" | "opened" | "stored"'
  .copies[].backups[].remarks: array
  .copies[].backups[].remarks[]: string
  .copies[].backups[].restores: array
  .copies[].backups[].restores[]: object
  .copies[].backups[].restores[].but: string
  .copies[].backups[].restores[].can: '"absent" | "depends" | "no" | "yes"'
  .copies[].backups[].restores[].what: '"etcd" | "iam" | "marathon" | "metronome" | "path" | "replicated-log" | "zookeeper"'
  .copies[].backups[].restores[].why: string
  .copies[].backups[].short: string
  .copies[].backups[].signed: object
  .copies[].backups[].signed.by: '"bad-signature" | "nobody" | "trusted" | "unknown-signer"'
  .copies[].backups[].signed.fingerprint: string
  .copies[].backups[].signed.key: string
  .copies[].backups[].signed.name: string
  .copies[].backups[].signed.why: string
  .copies[].backups[].unrecorded: string
  .copies[].backups[].well: boolean
  .copies[].backups[].zookeeper: object
  .copies[].backups[].zookeeper.transactions: number
  .copies[].backups[].zookeeper.znodes: number
  .copies[].backups[].zookeeper.zxid: string
  .copies[].bytes: number
  .copies[].drilled: object
  .copies[].drilled.differences: array
  .copies[].drilled.differences[]: object
  .copies[].drilled.differences[].path: string
  .copies[].drilled.differences[].saw: string
  .copies[].drilled.differences[].wanted: string
  .copies[].drilled.differing: number
  .copies[].drilled.excluded: array
  .copies[].drilled.excluded[]: string
  .copies[].drilled.place: string
  .copies[].drilled.problem: string
  .copies[].drilled.version: string
  .copies[].drilled.znodes: number
  .copies[].drilled.zxid: string
  .copies[].error: object
  .copies[].error.code: '"BUG" | "CHECK_FAILED" | "FAILED" | "INTERRUPTED" | "LOCKED" | "PAUSED_BUDGET" | "PAUSED_DOUBT" |
    "PAUSED_GATE" | "PAUSED_LOCK" | "PAUSED_STEP" | "REFUSED" | "SKIPPED" | "USAGE"'
  .copies[].error.exit: number
  .copies[].error.next: array
  .copies[].error.next[]: string
  .copies[].error.state: string
  .copies[].error.was: string
  .copies[].error.what: string
  .copies[].etcdDrill: object
  .copies[].etcdDrill.is: '"failed" | "loaded" | "skipped"'
  .copies[].etcdDrill.keys: number
  .copies[].etcdDrill.place: string
  .copies[].etcdDrill.revision: number
  .copies[].etcdDrill.version: string
  .copies[].etcdDrill.why: string
  .copies[].findings: array
  .copies[].findings[]: object
  .copies[].findings[].fault: '"contradicts" | "differs" | "flipped" | "missing" | "not decodable" | "surplus" | "truncated"'
  .copies[].findings[].object: string
  .copies[].findings[].saw: string
  .copies[].findings[].wanted: string
  .copies[].left: number
  .copies[].name: string
  .copies[].objects: number
  .copies[].reached: '"decoded" | "drilled" | "opened" | "stored"'
  .copies[].remarks: array
  .copies[].remarks[]: string
  .copies[].restores: array
  .copies[].restores[]: object
  .copies[].restores[].but: string
  .copies[].restores[].can: '"absent" | "depends" | "no" | "yes"'
  .copies[].restores[].what: '"etcd" | "iam" | "marathon" | "metronome" | "path" | "replicated-log" | "zookeeper"'
  .copies[].restores[].why: string
  .copies[].short: string
  .copies[].signed: object
  .copies[].signed.by: '"bad-signature" | "nobody" | "trusted" | "unknown-signer"'
  .copies[].signed.fingerprint: string
  .copies[].signed.key: string
  .copies[].signed.name: string
  .copies[].signed.why: string
  .copies[].store: string
  .copies[].unrecorded: string
  .copies[].well: boolean
  .copies[].zookeeper: object
  .copies[].zookeeper.transactions: number
  .copies[].zookeeper.znodes: number
  .copies[].zookeeper.zxid: string
  .drilled: object
  .drilled.differences: array
  .drilled.differences[]: object
  .drilled.differences[].path: string
  .drilled.differences[].saw: string
  .drilled.differences[].wanted: string
  .drilled.differing: number
  .drilled.excluded: array
  .drilled.excluded[]: string
  .drilled.place: string
  .drilled.problem: string
  .drilled.version: string
  .drilled.znodes: number
  .drilled.zxid: string
  .etcdDrill: object
  .etcdDrill.is: '"failed" | "loaded" | "skipped"'
  .etcdDrill.keys: number
  .etcdDrill.place: string
  .etcdDrill.revision: number
  .etcdDrill.version: string
  .etcdDrill.why: string
  .findings: array
  .findings[]: object
  .findings[].fault: '"contradicts" | "differs" | "flipped" | "missing" | "not decodable" | "surplus" | "truncated"'
  .findings[].object: string
  .findings[].saw: string
  .findings[].wanted: string
  .left: number
  .objects: number
  .reached: '"decoded" | "drilled" | "opened" | "stored"'
  .remarks: array
  .remarks[]: string
  .restores: array
  .restores[]: object
  .restores[].but: string
  .restores[].can: '"absent" | "depends" | "no" | "yes"'
  .restores[].what: '"etcd" | "iam" | "marathon" | "metronome" | "path" | "replicated-log" | "zookeeper"'
  .restores[].why: string
  .short: string
  .signed: object
  .signed.by: '"bad-signature" | "nobody" | "trusted" | "unknown-signer"'
  .signed.fingerprint: string
  .signed.key: string
  .signed.name: string
  .signed.why: string
  .store: string
  .unrecorded: string
  .well: boolean
  .zookeeper: object
  .zookeeper.transactions: number
  .zookeeper.znodes: number
  .zookeeper.zxid: string
check:
  .: object
  .category: '"agents" | "apps" | "backups" | "masters" | "mesos" | "nodes" | "security" | "zookeeper"'
  .causes: array
  .causes[]: object
  .causes[].changes: array
  .causes[].changes[]: string
  .causes[].explains: array
  .causes[].explains[]: '"agents" | "apps" | "frameworks" | string'
  .causes[].id: string
  .causes[].next: array
  .causes[].next[]: string
  .causes[].nodes: array
  .causes[].nodes[]: string
  .causes[].recentErrors: array
  .causes[].recentErrors[]: string
  .causes[].says: string
  .checks: array
  .checks[]: object
  .checks[].category: '"agents" | "apps" | "backups" | "masters" | "mesos" | "nodes" | "security" | "zookeeper"'
  .checks[].cause: string
  .checks[].deleted: array
  .checks[].deleted[]: string
  .checks[].healthy: boolean
  .checks[].id: string
  .checks[].next: array
  .checks[].next[]: string
  .checks[].remedy: null | string
  .checks[].saw: string
  .checks[].seconds: number
  .checks[].severity: '"error" | "note" | "warning"'
  .checks[].source: string
  .checks[].title: string
  .checks[].unknown: boolean
  .checks[].wanted: string
  .checks[].well: boolean
  .cluster: object
  .cluster.id: string
  .cluster.name: string
  .healthy: boolean
  .id: string
  .isBasic: boolean
  .limit: object
  .limit.unit: string
  .limit.usual: number
  .looks: object
  .looks.apart: number
  .looks.times: number
  .obstacles: array
  .obstacles[]: object
  .obstacles[].id: string
  .obstacles[].remedy: null | string
  .obstacles[].says: string
  .onRequest: object
  .onRequest.timeoutMs: number
  .overTime: boolean
  .ready: boolean
  .remedy: string
  .severity: '"error" | "note" | "warning"'
  .source: string
  .title: string
  .toAccept: array
  .toAccept[]: string
  .well: boolean
  .why: string
completion:
  .: object
  .script: string
disk:
  .: <plan> | object
  .behind: array
  .behind[]: object
  .behind[].lostId: string
  .behind[].node: string
  .behind[].saw: string
  .cluster: object
  .cluster.id: string
  .cluster.name: string
  .deletable: array
  .deletable[]: object
  .deletable[].bytes: number
  .deletable[].count: number
  .deletable[].kind: '"containers" | "images" | "journal" | "packages" | "sandboxes" | "zookeeper"'
  .deletable[].node: string
  .disks: array
  .disks[]: object
  .disks[].bytes: number
  .disks[].free: number
  .disks[].fullIn: null | number
  .disks[].mount: string
  .disks[].node: string
  .disks[].uses: array
  .disks[].uses[]: object
  .disks[].uses[].bytes: null | number
  .disks[].uses[].what: string
  .dropped: array
  .dropped[]: string
  .error: object
  .error.code: '"BUG" | "CHECK_FAILED" | "FAILED" | "INTERRUPTED" | "LOCKED" | "PAUSED_BUDGET" | "PAUSED_DOUBT" |
    "PAUSED_GATE" | "PAUSED_LOCK" | "PAUSED_STEP" | "REFUSED" | "SKIPPED" | "USAGE"'
  .error.exit: number
  .error.next: array
  .error.next[]: string
  .error.state: string
  .error.was: string
  .error.what: string
  .failed: array
  .failed[]: object
  .failed[].error: string
  .failed[].node: string
  .hasHistory: boolean
  .noAgents: string
  .run: string
  .running: object
  .running.steps: array
  .running.steps[]: object
  .running.steps[].ageSeconds: number
  .running.steps[].node: string
  .running.steps[].part: string
  .running.steps[].run: string
  .running.steps[].silentSeconds: number
  .running.steps[].since: number
  .running.steps[].unit: string
  .running.unknown: array
  .running.unknown[]: object
  .running.unknown[].node: string
  .running.unknown[].reason: string
  .secondBackup: string
  .stages: array
  .status: '"abandoned" | "failed" | "finished" | "paused"'
  .stop: <stop>
  .warnings: array
  .warnings[]: object
  .warnings[].error: string
  .warnings[].part: string
error:
  .: object
  .error: object
  .error.code: '"BUG" | "CHECK_FAILED" | "FAILED" | "INTERRUPTED" | "LOCKED" | "PAUSED_BUDGET" | "PAUSED_DOUBT" |
    "PAUSED_GATE" | "PAUSED_LOCK" | "PAUSED_STEP" | "REFUSED" | "SKIPPED" | "USAGE"'
  .error.exit: number
  .error.next: array
  .error.next[]: string
  .error.state: string
  .error.was: string
  .error.what: string
frameworks cleanup:
  .: <plan> | object
  .behind: array
  .behind[]: object
  .behind[].lostId: string
  .behind[].node: string
  .behind[].saw: string
  .dropped: array
  .dropped[]: string
  .run: string
  .running: object
  .running.steps: array
  .running.steps[]: object
  .running.steps[].ageSeconds: number
  .running.steps[].node: string
  .running.steps[].part: string
  .running.steps[].run: string
  .running.steps[].silentSeconds: number
  .running.steps[].since: number
  .running.steps[].unit: string
  .running.unknown: array
  .running.unknown[]: object
  .running.unknown[].node: string
  .running.unknown[].reason: string
  .secondBackup: string
  .status: '"abandoned" | "failed" | "finished" | "paused"'
  .stop: <stop>
  .warnings: array
  .warnings[]: object
  .warnings[].error: string
  .warnings[].part: string
frameworks list:
  .: object
  .agentsAway: number
  .frameworks: array
  .frameworks[]: object
  .frameworks[].isConnected: boolean
  .frameworks[].key: string
  .frameworks[].name: string
  .frameworks[].removedAt: null | string
  .frameworks[].reservations: array
  .frameworks[].reservations[]: object
  .frameworks[].reservations[].agent: string
  .frameworks[].reservations[].cpus: number
  .frameworks[].reservations[].disk: number
  .frameworks[].reservations[].hostname: string
  .frameworks[].reservations[].mem: number
  .frameworks[].reservations[].roles: array
  .frameworks[].reservations[].roles[]: string
  .frameworks[].reservations[].volumes: array
  .frameworks[].reservations[].volumes[]: object
  .frameworks[].reservations[].volumes[].id: string
  .frameworks[].reservations[].volumes[].mib: number
  .frameworks[].reservations[].volumes[].role: string
  .frameworks[].sharedBy: array
  .frameworks[].sharedBy[]: string
  .frameworks[].state: '"inactive" | "registered" | "removed" | "unknown"'
  .frameworks[].tasks: number
  .frameworks[].znodes: null | object
  .frameworks[].znodes.bytes: number
  .frameworks[].znodes.changed: string
  .frameworks[].znodes.created: string
  .frameworks[].znodes.held: number
  .frameworks[].znodes.path: string
  .frameworks[].znodes.znodes: number
  .unreadable: array
  .unreadable[]: string
frameworks upgrade:
  .: <plan> | object
  .behind: array
  .behind[]: object
  .behind[].lostId: string
  .behind[].node: string
  .behind[].saw: string
  .dcos: null | string
  .dropped: array
  .dropped[]: string
  .packages: array
  .packages[]: object
  .packages[].app: string
  .packages[].atLeast: string
  .packages[].name: string
  .packages[].needsUpgrade: '"no" | "unknown" | "yes"'
  .packages[].newer: array
  .packages[].newer[]: string
  .packages[].problem: string
  .packages[].remedy: null | string
  .packages[].unclear: array
  .packages[].unclear[]: string
  .packages[].upgradesTo: array | null
  .packages[].upgradesTo[]: string
  .packages[].version: string
  .run: string
  .running: object
  .running.steps: array
  .running.steps[]: object
  .running.steps[].ageSeconds: number
  .running.steps[].node: string
  .running.steps[].part: string
  .running.steps[].run: string
  .running.steps[].silentSeconds: number
  .running.steps[].since: number
  .running.steps[].unit: string
  .running.unknown: array
  .running.unknown[]: object
  .running.unknown[].node: string
  .running.unknown[].reason: string
  .secondBackup: string
  .status: '"abandoned" | "failed" | "finished" | "paused"'
  .stop: <stop>
  .warnings: array
  .warnings[]: object
  .warnings[].error: string
  .warnings[].part: string
init:
  .: object
  .agents: array
  .agents[]: object
  .agents[].address: string
  .agents[].host: string
  .agents[].name: string
  .backup: string
  .backups: object
  .backups.newAgeKey: null | string
  .backups.recipients: array
  .backups.recipients[]: string
  .backups.signer: null | string
  .backups.store: string
  .cluster: string
  .clusterId: string
  .connect: string
  .kind: '"zookeeper"'
  .knownHosts: string
  .masters: array
  .masters[]: object
  .masters[].address: string
  .masters[].host: string
  .masters[].name: string
  .members: array
  .members[]: object
  .members[].address: string
  .members[].clientPort: number
  .members[].config: string
  .members[].dataDir: string
  .members[].dataLogDir: string
  .members[].host: string
  .members[].id: number
  .members[].jump: string
  .members[].knownAs: array
  .members[].knownAs[]: string
  .members[].loopback: boolean
  .members[].name: string
  .members[].observer: boolean
  .members[].port: number
  .members[].runAs: string
  .members[].start: string
  .members[].unit: string
  .members[].user: string
  .notes: array
  .notes[]: string
  .path: string
  .servers: array
  .servers[]: object
  .servers[].address: string
  .servers[].mode: string
  .servers[].name: string
inspect kafka-script:
  .: object
  .script: string
inspect replicated-log:
  .: object
  .begin: number
  .end: number
  .holes: array
  .holes[]: number
  .status: '"EMPTY" | "RECOVERING" | "STARTING" | "VOTING"'
  .unlearned: array
  .unlearned[]: number
  .variables: object
  .variables.*: object
  .variables.*.agents: array
  .variables.*.agents[]: object
  .variables.*.agents[].deactivated: boolean
  .variables.*.agents[].hostname: string
  .variables.*.agents[].id: string
  .variables.*.agents[].ip: string
  .variables.*.agents[].subnets: array
  .variables.*.agents[].subnets[]: object
  .variables.*.agents[].subnets[].overlay: string
  .variables.*.agents[].subnets[].subnet: null | string
  .variables.*.bytes: number
  .variables.*.gone: array
  .variables.*.gone[]: object
  .variables.*.gone[].deactivated: boolean
  .variables.*.gone[].id: string
  .variables.*.gone[].since: string
  .variables.*.machines: array
  .variables.*.machines[]: object
  .variables.*.machines[].machine: string
  .variables.*.machines[].mode: string
  .variables.*.maintenance: array
  .variables.*.maintenance[]: object
  .variables.*.maintenance[].for: number
  .variables.*.maintenance[].from: string
  .variables.*.maintenance[].machines: array
  .variables.*.maintenance[].machines[]: string
  .variables.*.minimumCapabilities: array
  .variables.*.minimumCapabilities[]: string
  .variables.*.overlays: array
  .variables.*.overlays[]: object
  .variables.*.overlays[].name: string
  .variables.*.overlays[].subnet: null | string
  .variables.*.quotas: array
  .variables.*.quotas[]: object
  .variables.*.quotas[].guarantees: object
  .variables.*.quotas[].guarantees.*: number
  .variables.*.quotas[].limits: object
  .variables.*.quotas[].limits.*: number
  .variables.*.quotas[].role: string
  .variables.*.unreachable: array
  .variables.*.unreachable[]: object
  .variables.*.unreachable[].deactivated: boolean
  .variables.*.unreachable[].id: string
  .variables.*.unreachable[].since: string
  .variables.*.uuid: string
  .variables.*.weights: array
  .variables.*.weights[]: object
  .variables.*.weights[].role: string
  .variables.*.weights[].weight: number
inspect zookeeper:
  .: object
  .claim: '"exact" | "none" | "unproven" | "up-to-damage"'
  .foreign: array
  .foreign[]: string
  .notes: array
  .notes[]: object
  .notes[].expected: string
  .notes[].file: string
  .notes[].offset: number
  .notes[].saw: string
  .reason: string
  .subtrees: array
  .subtrees[]: object
  .subtrees[].bytes: number
  .subtrees[].max: number
  .subtrees[].mean: number
  .subtrees[].min: number
  .subtrees[].p99: number
  .subtrees[].path: string
  .subtrees[].withoutAcl: number
  .subtrees[].znodes: number
  .whole: object
  .whole.bytes: number
  .whole.max: number
  .whole.mean: number
  .whole.min: number
  .whole.p99: number
  .whole.withoutAcl: number
  .whole.znodes: number
  .zxid: null | string
inspect zookeeper --log:
  .: object
  .bytes: number
  .ephemeral: boolean
  .op: '"closeSession" | "create" | "createSession" | "delete" | "setAcl" | "setData"'
  .path: string
  .session: string
  .sessionEnded: boolean
  .time: number
  .version: number
  .zxid: string
last-backup.json:
  .: object
  .clusterId: string
  .ended: null | object
  .ended.at: string
  .ended.code: string
  .ended.exit: number
  .ended.was: string
  .ended.what: string
  .format: '"dcosctl-last-backup"'
  .lastSuccess: null | object
  .lastSuccess.backup: string
  .lastSuccess.bytes: number
  .lastSuccess.finished: string
  .lastSuccess.level: '"decoded" | "stored"'
  .lastSuccess.objects: number
  .lastSuccess.started: string
  .process: null | object
  .process.mark: string
  .process.pid: number
  .started: string
  .version: number
node activate:
  .: <plan> | object
  .behind: array
  .behind[]: object
  .behind[].lostId: string
  .behind[].node: string
  .behind[].saw: string
  .dropped: array
  .dropped[]: string
  .run: string
  .running: object
  .running.steps: array
  .running.steps[]: object
  .running.steps[].ageSeconds: number
  .running.steps[].node: string
  .running.steps[].part: string
  .running.steps[].run: string
  .running.steps[].silentSeconds: number
  .running.steps[].since: number
  .running.steps[].unit: string
  .running.unknown: array
  .running.unknown[]: object
  .running.unknown[].node: string
  .running.unknown[].reason: string
  .secondBackup: string
  .status: '"abandoned" | "failed" | "finished" | "paused"'
  .stop: <stop>
  .warnings: array
  .warnings[]: object
  .warnings[].error: string
  .warnings[].part: string
node diff:
  .: object
  .at: string
  .changes: array
  .changes[]: object
  .changes[].after: null | string
  .changes[].before: null | string
  .changes[].file: string
  .changes[].isExpected: boolean
  .changes[].kind: '"firewall" | "limit" | "listener" | "mount" | "network" | "owner" | "package" | "release" | "service"
    | "setting" | "system"'
  .changes[].name: string
  .node: string
  .peer: null | string
node drain:
  .: <plan> | object
  .behind: array
  .behind[]: object
  .behind[].lostId: string
  .behind[].node: string
  .behind[].saw: string
  .dropped: array
  .dropped[]: string
  .run: string
  .running: object
  .running.steps: array
  .running.steps[]: object
  .running.steps[].ageSeconds: number
  .running.steps[].node: string
  .running.steps[].part: string
  .running.steps[].run: string
  .running.steps[].silentSeconds: number
  .running.steps[].since: number
  .running.steps[].unit: string
  .running.unknown: array
  .running.unknown[]: object
  .running.unknown[].node: string
  .running.unknown[].reason: string
  .secondBackup: string
  .status: '"abandoned" | "failed" | "finished" | "paused"'
  .stop: <stop>
  .warnings: array
  .warnings[]: object
  .warnings[].error: string
  .warnings[].part: string
node exec:
  .: object
  .failed: number
  .nodes: array
  .nodes[]: object
  .nodes[].error: string
  .nodes[].exit: number
  .nodes[].node: string
  .nodes[].stderr: string
  .nodes[].stdout: string
  .nodes[].timedOut: boolean
node list:
  .: object
  .cluster: object
  .cluster.id: string
  .cluster.name: string
  .error: object
  .error.code: '"BUG" | "CHECK_FAILED" | "FAILED" | "INTERRUPTED" | "LOCKED" | "PAUSED_BUDGET" | "PAUSED_DOUBT" |
    "PAUSED_GATE" | "PAUSED_LOCK" | "PAUSED_STEP" | "REFUSED" | "SKIPPED" | "USAGE"'
  .error.exit: number
  .error.next: array
  .error.next[]: string
  .error.state: string
  .error.was: string
  .error.what: string
  .nodes: array
  .nodes[]: object
  .nodes[].address: null | string
  .nodes[].leads: array
  .nodes[].leads[]: '"marathon" | "mesos" | "zookeeper"'
  .nodes[].name: string
  .nodes[].reason: string
  .nodes[].role: '"agent" | "master"'
  .nodes[].state: '"active" | "deactivated" | "drained" | "draining" | "in maintenance" | "not active" | "not registered"
    | "unreachable"'
  .nodes[].used: null | object
  .nodes[].used.cpus: number
  .nodes[].used.disk: number
  .nodes[].used.memory: number
  .nodes[].version: null | string
node logs:
  .: object
  .entries: array
  .entries[]: object
  .entries[].text: string
  .entries[].time: number
  .failed: array
  .failed[]: string
node reinstall:
  .: <plan> | object
  .behind: array
  .behind[]: object
  .behind[].lostId: string
  .behind[].node: string
  .behind[].saw: string
  .dropped: array
  .dropped[]: string
  .run: string
  .running: object
  .running.steps: array
  .running.steps[]: object
  .running.steps[].ageSeconds: number
  .running.steps[].node: string
  .running.steps[].part: string
  .running.steps[].run: string
  .running.steps[].silentSeconds: number
  .running.steps[].since: number
  .running.steps[].unit: string
  .running.unknown: array
  .running.unknown[]: object
  .running.unknown[].node: string
  .running.unknown[].reason: string
  .secondBackup: string
  .status: '"abandoned" | "failed" | "finished" | "paused"'
  .stop: <stop>
  .warnings: array
  .warnings[]: object
  .warnings[].error: string
  .warnings[].part: string
node restart:
  .: <plan> | object
  .behind: array
  .behind[]: object
  .behind[].lostId: string
  .behind[].node: string
  .behind[].saw: string
  .dropped: array
  .dropped[]: string
  .run: string
  .running: object
  .running.steps: array
  .running.steps[]: object
  .running.steps[].ageSeconds: number
  .running.steps[].node: string
  .running.steps[].part: string
  .running.steps[].run: string
  .running.steps[].silentSeconds: number
  .running.steps[].since: number
  .running.steps[].unit: string
  .running.unknown: array
  .running.unknown[]: object
  .running.unknown[].node: string
  .running.unknown[].reason: string
  .secondBackup: string
  .status: '"abandoned" | "failed" | "finished" | "paused"'
  .stop: <stop>
  .warnings: array
  .warnings[]: object
  .warnings[].error: string
  .warnings[].part: string
node trust:
  .: object
  .node: string
  .saved: null | object
  .saved.file: string
  .saved.fingerprint: string
recover:
  .: <plan> | object
  .behind: array
  .behind[]: object
  .behind[].lostId: string
  .behind[].node: string
  .behind[].saw: string
  .dropped: array
  .dropped[]: string
  .run: string
  .running: object
  .running.steps: array
  .running.steps[]: object
  .running.steps[].ageSeconds: number
  .running.steps[].node: string
  .running.steps[].part: string
  .running.steps[].run: string
  .running.steps[].silentSeconds: number
  .running.steps[].since: number
  .running.steps[].unit: string
  .running.unknown: array
  .running.unknown[]: object
  .running.unknown[].node: string
  .running.unknown[].reason: string
  .secondBackup: string
  .status: '"abandoned" | "failed" | "finished" | "paused"'
  .stop: <stop>
  .warnings: array
  .warnings[]: object
  .warnings[].error: string
  .warnings[].part: string
restore:
  .: <plan> | object
  .behind: array
  .behind[]: object
  .behind[].lostId: string
  .behind[].node: string
  .behind[].saw: string
  .dropped: array
  .dropped[]: string
  .run: string
  .running: object
  .running.steps: array
  .running.steps[]: object
  .running.steps[].ageSeconds: number
  .running.steps[].node: string
  .running.steps[].part: string
  .running.steps[].run: string
  .running.steps[].silentSeconds: number
  .running.steps[].since: number
  .running.steps[].unit: string
  .running.unknown: array
  .running.unknown[]: object
  .running.unknown[].node: string
  .running.unknown[].reason: string
  .secondBackup: string
  .status: '"abandoned" | "failed" | "finished" | "paused"'
  .stop: <stop>
  .warnings: array
  .warnings[]: object
  .warnings[].error: string
  .warnings[].part: string
run abandon:
  .: object
  .behind: array
  .behind[]: object
  .behind[].lostId: string
  .behind[].node: string
  .behind[].saw: string
  .dropped: array
  .dropped[]: string
  .reason: string
  .run: string
  .running: object
  .running.steps: array
  .running.steps[]: object
  .running.steps[].ageSeconds: number
  .running.steps[].node: string
  .running.steps[].part: string
  .running.steps[].run: string
  .running.steps[].silentSeconds: number
  .running.steps[].since: number
  .running.steps[].unit: string
  .running.unknown: array
  .running.unknown[]: object
  .running.unknown[].node: string
  .running.unknown[].reason: string
  .secondBackup: string
  .status: '"abandoned" | "failed" | "finished" | "paused" | "released"'
  .stop: <stop>
  .warnings: array
  .warnings[]: object
  .warnings[].error: string
  .warnings[].part: string
run adopt:
  .: object
  .behind: array
  .behind[]: object
  .behind[].lostId: string
  .behind[].node: string
  .behind[].saw: string
  .dropped: array
  .dropped[]: string
  .run: string
  .running: object
  .running.steps: array
  .running.steps[]: object
  .running.steps[].ageSeconds: number
  .running.steps[].node: string
  .running.steps[].part: string
  .running.steps[].run: string
  .running.steps[].silentSeconds: number
  .running.steps[].since: number
  .running.steps[].unit: string
  .running.unknown: array
  .running.unknown[]: object
  .running.unknown[].node: string
  .running.unknown[].reason: string
  .secondBackup: string
  .status: '"abandoned" | "failed" | "finished" | "paused"'
  .stop: <stop>
  .warnings: array
  .warnings[]: object
  .warnings[].error: string
  .warnings[].part: string
run hold:
  .: <event brought-back> | <event gate-passed> | <event gate-unwell> | <event held> | <event lane-finished> | <event
    lane-started> | <event lane-stopped> | <event node-dropped> | <event overridden> | <event released> | <event
    resolved> | <event run-abandoned> | <event run-failed> | <event run-finished> | <event run-paused> | <event
    run-resumed> | <event run-started> | <event soaked> | <event step-failed> | <event step-finished> | <event
    step-named> | <event step-started>
run list:
  .: object
  .cluster: object
  .cluster.id: string
  .cluster.name: string
  .lock: object
  .lock.trouble: string
  .lock.value: null | object
  .lock.value.cluster: string
  .lock.value.driver: object
  .lock.value.driver.host: string
  .lock.value.driver.pid: number
  .lock.value.driver.user: string
  .lock.value.restores: object
  .lock.value.restores.backup: string
  .lock.value.restores.how: '"merge" | "mirror" | "overwrite"'
  .lock.value.restores.only: string
  .lock.value.run: string
  .lock.value.runbook: string
  .lock.value.since: string
  .lock.value.state: '"paused" | "running" | "taking"'
  .lock.value.where: "\"ZooKeeper\" | \"the masters' disks\""
  .lock.value.who: object
  .lock.value.who.host: string
  .lock.value.who.pid: number
  .lock.value.who.user: string
  .runs: array
  .runs[]: object
  .runs[].lastAt: string
  .runs[].run: string
  .runs[].status: string
  .runs[].title: string
run log:
  .: object
  .records: array
  .records[]: object
  .records[].at: string
  .records[].event: <event brought-back> | <event gate-passed> | <event gate-unwell> | <event held> | <event
    lane-finished> | <event lane-started> | <event lane-stopped> | <event node-dropped> | <event overridden> | <event
    released> | <event resolved> | <event run-abandoned> | <event run-failed> | <event run-finished> | <event
    run-paused> | <event run-resumed> | <event run-started> | <event soaked> | <event step-failed> | <event
    step-finished> | <event step-named> | <event step-started>
  .records[].seq: number
  .run: string
run release:
  .: <event brought-back> | <event gate-passed> | <event gate-unwell> | <event held> | <event lane-finished> | <event
    lane-started> | <event lane-stopped> | <event node-dropped> | <event overridden> | <event released> | <event
    resolved> | <event run-abandoned> | <event run-failed> | <event run-finished> | <event run-paused> | <event
    run-resumed> | <event run-started> | <event soaked> | <event step-failed> | <event step-finished> | <event
    step-named> | <event step-started>
run report:
  .: object
  .file: string
  .run: string
run resolve:
  .: <event brought-back> | <event gate-passed> | <event gate-unwell> | <event held> | <event lane-finished> | <event
    lane-started> | <event lane-stopped> | <event node-dropped> | <event overridden> | <event released> | <event
    resolved> | <event run-abandoned> | <event run-failed> | <event run-finished> | <event run-paused> | <event
    run-resumed> | <event run-started> | <event soaked> | <event step-failed> | <event step-finished> | <event
    step-named> | <event step-started>
run resume:
  .: object
  .behind: array
  .behind[]: object
  .behind[].lostId: string
  .behind[].node: string
  .behind[].saw: string
  .dropped: array
  .dropped[]: string
  .run: string
  .running: object
  .running.steps: array
  .running.steps[]: object
  .running.steps[].ageSeconds: number
  .running.steps[].node: string
  .running.steps[].part: string
  .running.steps[].run: string
  .running.steps[].silentSeconds: number
  .running.steps[].since: number
  .running.steps[].unit: string
  .running.unknown: array
  .running.unknown[]: object
  .running.unknown[].node: string
  .running.unknown[].reason: string
  .secondBackup: string
  .status: '"abandoned" | "failed" | "finished" | "paused"'
  .stop: <stop>
  .warnings: array
  .warnings[]: object
  .warnings[].error: string
  .warnings[].part: string
run rollback:
  .: <plan> | object
  .behind: array
  .behind[]: object
  .behind[].lostId: string
  .behind[].node: string
  .behind[].saw: string
  .dropped: array
  .dropped[]: string
  .run: string
  .running: object
  .running.steps: array
  .running.steps[]: object
  .running.steps[].ageSeconds: number
  .running.steps[].node: string
  .running.steps[].part: string
  .running.steps[].run: string
  .running.steps[].silentSeconds: number
  .running.steps[].since: number
  .running.steps[].unit: string
  .running.unknown: array
  .running.unknown[]: object
  .running.unknown[].node: string
  .running.unknown[].reason: string
  .secondBackup: string
  .status: '"abandoned" | "failed" | "finished" | "paused"'
  .stop: <stop>
  .warnings: array
  .warnings[]: object
  .warnings[].error: string
  .warnings[].part: string
run show:
  .: object
  .drivers: array
  .drivers[]: object
  .drivers[].host: string
  .drivers[].pid: number
  .drivers[].token: number
  .drivers[].user: string
  .gates: object
  .gates.*: object
  .gates.*.is: '"not-asked" | "passed" | "unwell"'
  .gates.*.override: object
  .gates.*.override.by: string
  .gates.*.override.reason: string
  .gates.*.verdict: object
  .gates.*.verdict.deleted: array
  .gates.*.verdict.deleted[]: string
  .gates.*.verdict.remedy: string
  .gates.*.verdict.saw: string
  .gates.*.verdict.unknown: boolean
  .gates.*.verdict.wanted: string
  .gates.*.verdict.well: boolean
  .lastAt: string
  .next: array
  .next[]: string
  .plan: <plan>
  .progress: string
  .rollings: object
  .rollings.*: object
  .rollings.*.choices: array
  .rollings.*.choices[]: object
  .rollings.*.choices[].because: string
  .rollings.*.choices[].node: string
  .rollings.*.lanes: object
  .rollings.*.lanes.*: object
  .rollings.*.lanes.*.because: string
  .rollings.*.lanes.*.is: '"dropped" | "finished" | "stopped" | "under-way" | "waiting"'
  .rollings.*.lanes.*.stop: <stop>
  .run: string
  .startedAt: string
  .status: object
  .status.behind: array
  .status.behind[]: object
  .status.behind[].lostId: string
  .status.behind[].node: string
  .status.behind[].saw: string
  .status.by: string
  .status.is: '"abandoned" | "failed" | "finished" | "paused" | "running"'
  .status.reason: string
  .status.stop: <stop>
  .steps: object
  .steps.*: object
  .steps.*.attempt: number
  .steps.*.by: string
  .steps.*.error: string
  .steps.*.evidence: string
  .steps.*.found: '"absent" | "in-place"'
  .steps.*.is: '"failed" | "finished" | "in-doubt" | "not-started" | "resolved-not-done" | "started"'
  .steps.*.reason: string
  .steps.*.repairs: boolean
status:
  .: object
  .agents: object
  .agents.isDown: boolean
  .agents.isPending: boolean
  .agents.isReplaced: boolean
  .agents.isSilent: boolean
  .agents.lacksQuorum: boolean
  .agents.last: object
  .agents.last.at: string
  .agents.last.value: object
  .agents.last.value.active: number
  .agents.last.value.deactivated: array
  .agents.last.value.deactivated[]: object
  .agents.last.value.deactivated[].name: string
  .agents.last.value.deactivated[].standing: '"active" | "deactivated" | "drained" | "draining" | "not active"'
  .agents.last.value.inactive: array
  .agents.last.value.inactive[]: string
  .agents.last.value.mesos: object
  .agents.last.value.mesos.*: number
  .agents.last.value.missing: array
  .agents.last.value.missing[]: string
  .agents.last.value.refusals: array
  .agents.last.value.refusals[]: object
  .agents.last.value.refusals[].node: string
  .agents.last.value.refusals[].remedy: string
  .agents.last.value.refusals[].why: string
  .agents.last.value.refused: array
  .agents.last.value.refused[]: string
  .agents.last.value.twice: array
  .agents.last.value.twice[]: string
  .agents.last.value.unreachable: array
  .agents.last.value.unreachable[]: object
  .agents.last.value.unreachable[].deactivated: boolean
  .agents.last.value.unreachable[].host: object
  .agents.last.value.unreachable[].host.address: string
  .agents.last.value.unreachable[].host.node: string
  .agents.last.value.unreachable[].host.unknown: string
  .agents.last.value.unreachable[].id: string
  .agents.last.value.unreachable[].newId: string
  .agents.last.value.unreachable[].since: string
  .agents.last.value.used: object
  .agents.last.value.used.cpus: number
  .agents.last.value.used.disk: number
  .agents.last.value.used.memory: number
  .agents.noLogin: array
  .agents.noLogin[]: string
  .agents.remedy: string
  .agents.trouble: string
  .agents.value: object
  .agents.value.active: number
  .agents.value.deactivated: array
  .agents.value.deactivated[]: object
  .agents.value.deactivated[].name: string
  .agents.value.deactivated[].standing: '"active" | "deactivated" | "drained" | "draining" | "not active"'
  .agents.value.inactive: array
  .agents.value.inactive[]: string
  .agents.value.mesos: object
  .agents.value.mesos.*: number
  .agents.value.missing: array
  .agents.value.missing[]: string
  .agents.value.refusals: array
  .agents.value.refusals[]: object
  .agents.value.refusals[].node: string
  .agents.value.refusals[].remedy: string
  .agents.value.refusals[].why: string
  .agents.value.refused: array
  .agents.value.refused[]: string
  .agents.value.twice: array
  .agents.value.twice[]: string
  .agents.value.unreachable: array
  .agents.value.unreachable[]: object
  .agents.value.unreachable[].deactivated: boolean
  .agents.value.unreachable[].host: object
  .agents.value.unreachable[].host.address: string
  .agents.value.unreachable[].host.node: string
  .agents.value.unreachable[].host.unknown: string
  .agents.value.unreachable[].id: string
  .agents.value.unreachable[].newId: string
  .agents.value.unreachable[].since: string
  .agents.value.used: object
  .agents.value.used.cpus: number
  .agents.value.used.disk: number
  .agents.value.used.memory: number
  .apps: object
  .apps.isDown: boolean
  .apps.isPending: boolean
  .apps.isReplaced: boolean
  .apps.isSilent: boolean
  .apps.lacksQuorum: boolean
  .apps.last: object
  .apps.last.at: string
  .apps.last.value: object
  .apps.last.value.all: number
  .apps.last.value.deploying: object
  .apps.last.value.deploying.apps: array
  .apps.last.value.deploying.apps[]: string
  .apps.last.value.deploying.deployments: number
  .apps.last.value.pods: number
  .apps.last.value.runningTasks: number
  .apps.last.value.stuck: array
  .apps.last.value.stuck[]: object
  .apps.last.value.stuck[].apps: array
  .apps.last.value.stuck[].apps[]: string
  .apps.last.value.stuck[].id: string
  .apps.last.value.stuck[].lastGoodBackup: string
  .apps.last.value.stuck[].since: string
  .apps.last.value.stuck[].why: string
  .apps.last.value.unhealthy: array
  .apps.last.value.unhealthy[]: string
  .apps.noLogin: array
  .apps.noLogin[]: string
  .apps.remedy: string
  .apps.trouble: string
  .apps.value: object
  .apps.value.all: number
  .apps.value.deploying: object
  .apps.value.deploying.apps: array
  .apps.value.deploying.apps[]: string
  .apps.value.deploying.deployments: number
  .apps.value.notWell: array
  .apps.value.notWell[]: string
  .apps.value.pods: number
  .apps.value.runningTasks: number
  .apps.value.stuck: array
  .apps.value.stuck[]: object
  .apps.value.stuck[].apps: array
  .apps.value.stuck[].apps[]: string
  .apps.value.stuck[].id: string
  .apps.value.stuck[].lastGoodBackup: string
  .apps.value.stuck[].since: string
  .apps.value.stuck[].why: string
  .apps.value.unhealthy: array
  .apps.value.unhealthy[]: string
  .backup: object
  .backup.isDown: boolean
  .backup.isPending: boolean
  .backup.isReplaced: boolean
  .backup.isSilent: boolean
  .backup.lacksQuorum: boolean
  .backup.last: object
  .backup.last.at: string
  .backup.last.value: object
  .backup.last.value.apps: null | object
  .backup.last.value.apps.backup: string
  .backup.last.value.apps.cannotRestore: array
  .backup.last.value.apps.cannotRestore[]: '"marathon" | "path"'
  .backup.last.value.apps.count: number
  .backup.last.value.appsBefore: null | object
  .backup.last.value.appsBefore.backup: string
  .backup.last.value.appsBefore.count: number
  .backup.last.value.deletedHint: object
  .backup.last.value.deletedHint.next: string
  .backup.last.value.deletedHint.says: string
  .backup.last.value.newest: null | object
  .backup.last.value.newest.backup: string
  .backup.last.value.newest.finished: string
  .backup.last.value.newest.host: string
  .backup.last.value.newest.isOutdated: boolean
  .backup.last.value.newest.limits: array
  .backup.last.value.newest.limits[]: string
  .backup.last.value.newest.znodes: number
  .backup.last.value.newest.zxid: string
  .backup.last.value.passedOver: array
  .backup.last.value.passedOver[]: object
  .backup.last.value.passedOver[].backup: string
  .backup.last.value.passedOver[].details: string
  .backup.last.value.passedOver[].isRestorable: boolean
  .backup.last.value.passedOver[].why: string
  .backup.last.value.shrunk: object
  .backup.last.value.shrunk.before: string
  .backup.last.value.shrunk.says: string
  .backup.noLogin: array
  .backup.noLogin[]: string
  .backup.remedy: string
  .backup.trouble: string
  .backup.value: object
  .backup.value.apps: null | object
  .backup.value.apps.backup: string
  .backup.value.apps.cannotRestore: array
  .backup.value.apps.cannotRestore[]: '"marathon" | "path"'
  .backup.value.apps.count: number
  .backup.value.appsBefore: null | object
  .backup.value.appsBefore.backup: string
  .backup.value.appsBefore.count: number
  .backup.value.backup: string
  .backup.value.deletedHint: object
  .backup.value.deletedHint.next: string
  .backup.value.deletedHint.says: string
  .backup.value.finished: string
  .backup.value.newest: null | object
  .backup.value.newest.backup: string
  .backup.value.newest.finished: string
  .backup.value.newest.host: string
  .backup.value.newest.isOutdated: boolean
  .backup.value.newest.limits: array
  .backup.value.newest.limits[]: string
  .backup.value.newest.znodes: number
  .backup.value.newest.zxid: string
  .backup.value.passedOver: array
  .backup.value.passedOverCount: number
  .backup.value.passedOver[]: object
  .backup.value.passedOver[].backup: string
  .backup.value.passedOver[].details: string
  .backup.value.passedOver[].isRestorable: boolean
  .backup.value.passedOver[].why: string
  .backup.value.shrunk: object
  .backup.value.shrunk.before: string
  .backup.value.shrunk.says: string
  .causes: array
  .causes[]: object
  .causes[].changes: array
  .causes[].changes[]: string
  .causes[].explains: array
  .causes[].explains[]: '"agents" | "apps" | "frameworks" | string'
  .causes[].id: string
  .causes[].next: array
  .causes[].next[]: string
  .causes[].nodes: array
  .causes[].nodes[]: string
  .causes[].recentErrors: array
  .causes[].recentErrors[]: string
  .causes[].says: string
  .checks: object
  .checks.isDown: boolean
  .checks.isPending: boolean
  .checks.isReplaced: boolean
  .checks.isSilent: boolean
  .checks.lacksQuorum: boolean
  .checks.last: object
  .checks.last.at: string
  .checks.last.value: object
  .checks.last.value.all: number
  .checks.last.value.at: string
  .checks.last.value.failed: array
  .checks.last.value.failed[]: object
  .checks.last.value.failed[].id: string
  .checks.last.value.failed[].saw: string
  .checks.last.value.failed[].unknown: boolean
  .checks.noLogin: array
  .checks.noLogin[]: string
  .checks.remedy: string
  .checks.trouble: string
  .checks.value: object
  .checks.value.all: number
  .checks.value.at: string
  .checks.value.failed: array
  .checks.value.failed[]: object
  .checks.value.failed[].id: string
  .checks.value.failed[].saw: string
  .checks.value.failed[].unknown: boolean
  .claim: object
  .claim.isDown: boolean
  .claim.isPending: boolean
  .claim.isReplaced: boolean
  .claim.isSilent: boolean
  .claim.lacksQuorum: boolean
  .claim.last: object
  .claim.last.at: string
  .claim.last.value: null | string
  .claim.noLogin: array
  .claim.noLogin[]: string
  .claim.remedy: string
  .claim.trouble: string
  .claim.value: null | string
  .cluster: object
  .cluster.id: string
  .cluster.name: string
  .kind: '"zookeeper"'
  .lock: object
  .lock.isDown: boolean
  .lock.isPending: boolean
  .lock.isReplaced: boolean
  .lock.isSilent: boolean
  .lock.lacksQuorum: boolean
  .lock.last: object
  .lock.last.at: string
  .lock.last.value: null | string
  .lock.noLogin: array
  .lock.noLogin[]: string
  .lock.remedy: string
  .lock.trouble: string
  .lock.value: null | string
  .lostLogs: array
  .lostLogs[]: string
  .masters: array
  .masters[]: object
  .masters[].address: string
  .masters[].leads: array
  .masters[].leads[]: '"marathon" | "mesos" | "zookeeper"'
  .masters[].marathon: object
  .masters[].marathon.isDown: boolean
  .masters[].marathon.isPending: boolean
  .masters[].marathon.isReplaced: boolean
  .masters[].marathon.isSilent: boolean
  .masters[].marathon.lacksQuorum: boolean
  .masters[].marathon.last: object
  .masters[].marathon.last.at: string
  .masters[].marathon.last.value: string
  .masters[].marathon.noLogin: array
  .masters[].marathon.noLogin[]: string
  .masters[].marathon.remedy: string
  .masters[].marathon.trouble: string
  .masters[].marathon.value: string
  .masters[].mesos: object
  .masters[].mesos.isDown: boolean
  .masters[].mesos.isPending: boolean
  .masters[].mesos.isReplaced: boolean
  .masters[].mesos.isSilent: boolean
  .masters[].mesos.lacksQuorum: boolean
  .masters[].mesos.last: object
  .masters[].mesos.last.at: string
  .masters[].mesos.last.value: string
  .masters[].mesos.noLogin: array
  .masters[].mesos.noLogin[]: string
  .masters[].mesos.remedy: string
  .masters[].mesos.trouble: string
  .masters[].mesos.value: string
  .masters[].mesos.was: string
  .masters[].name: string
  .masters[].version: object
  .masters[].version.isDown: boolean
  .masters[].version.isPending: boolean
  .masters[].version.isReplaced: boolean
  .masters[].version.isSilent: boolean
  .masters[].version.lacksQuorum: boolean
  .masters[].version.last: object
  .masters[].version.last.at: string
  .masters[].version.last.value: string
  .masters[].version.noLogin: array
  .masters[].version.noLogin[]: string
  .masters[].version.remedy: string
  .masters[].version.trouble: string
  .masters[].version.value: string
  .masters[].zookeeper: object
  .masters[].zookeeper.isDown: boolean
  .masters[].zookeeper.isPending: boolean
  .masters[].zookeeper.isReplaced: boolean
  .masters[].zookeeper.isSilent: boolean
  .masters[].zookeeper.lacksQuorum: boolean
  .masters[].zookeeper.last: object
  .masters[].zookeeper.last.at: string
  .masters[].zookeeper.last.value: string
  .masters[].zookeeper.noLogin: array
  .masters[].zookeeper.noLogin[]: string
  .masters[].zookeeper.remedy: string
  .masters[].zookeeper.trouble: string
  .masters[].zookeeper.value: string
  .members: array
  .members[]: object
  .members[].address: string
  .members[].name: string
  .members[].server: object
  .members[].server.isDown: boolean
  .members[].server.isPending: boolean
  .members[].server.isReplaced: boolean
  .members[].server.isSilent: boolean
  .members[].server.lacksQuorum: boolean
  .members[].server.last: object
  .members[].server.last.at: string
  .members[].server.last.value: object
  .members[].server.last.value.mode: string
  .members[].server.last.value.version: null | string
  .members[].server.last.value.zxid: string
  .members[].server.noLogin: array
  .members[].server.noLogin[]: string
  .members[].server.remedy: string
  .members[].server.trouble: string
  .members[].server.value: object
  .members[].server.value.mode: string
  .members[].server.value.version: null | string
  .members[].server.value.zxid: string
  .next: array
  .next[]: string
  .nightly: object
  .nightly.isDown: boolean
  .nightly.isPending: boolean
  .nightly.isReplaced: boolean
  .nightly.isSilent: boolean
  .nightly.lacksQuorum: boolean
  .nightly.last: object
  .nightly.last.at: string
  .nightly.last.value: null | object
  .nightly.last.value.cron: string
  .nightly.last.value.next: array
  .nightly.last.value.next[]: string
  .nightly.last.value.problems: array
  .nightly.last.value.problems[]: string
  .nightly.noLogin: array
  .nightly.noLogin[]: string
  .nightly.remedy: string
  .nightly.trouble: string
  .nightly.value: null | object
  .nightly.value.cron: string
  .nightly.value.next: array
  .nightly.value.next[]: string
  .nightly.value.problems: array
  .nightly.value.problems[]: string
  .stores: object
  .stores.isDown: boolean
  .stores.isPending: boolean
  .stores.isReplaced: boolean
  .stores.isSilent: boolean
  .stores.lacksQuorum: boolean
  .stores.last: object
  .stores.last.at: string
  .stores.last.value: array
  .stores.last.value[]: object
  .stores.last.value[].hasLatest: boolean
  .stores.last.value[].name: string
  .stores.last.value[].newest: null | object
  .stores.last.value[].newest.backup: string
  .stores.last.value[].newest.finished: string
  .stores.last.value[].problem: null | object
  .stores.last.value[].problem.kind: '"behind" | "lost" | "unreachable"'
  .stores.last.value[].problem.next: array
  .stores.last.value[].problem.next[]: string
  .stores.last.value[].problem.says: string
  .stores.noLogin: array
  .stores.noLogin[]: string
  .stores.remedy: string
  .stores.trouble: string
  .stores.value: array
  .stores.value[]: object
  .stores.value[].hasLatest: boolean
  .stores.value[].name: string
  .stores.value[].newest: null | object
  .stores.value[].newest.backup: string
  .stores.value[].newest.finished: string
  .stores.value[].problem: null | object
  .stores.value[].problem.kind: '"behind" | "lost" | "unreachable"'
  .stores.value[].problem.next: array
  .stores.value[].problem.next[]: string
  .stores.value[].problem.says: string
status (ensemble):
  .: object
  .backup: object
  .backup.isDown: boolean
  .backup.isPending: boolean
  .backup.isReplaced: boolean
  .backup.isSilent: boolean
  .backup.lacksQuorum: boolean
  .backup.last: object
  .backup.last.at: string
  .backup.last.value: object
  .backup.last.value.apps: null | object
  .backup.last.value.apps.backup: string
  .backup.last.value.apps.cannotRestore: array
  .backup.last.value.apps.cannotRestore[]: '"marathon" | "path"'
  .backup.last.value.apps.count: number
  .backup.last.value.appsBefore: null | object
  .backup.last.value.appsBefore.backup: string
  .backup.last.value.appsBefore.count: number
  .backup.last.value.deletedHint: object
  .backup.last.value.deletedHint.next: string
  .backup.last.value.deletedHint.says: string
  .backup.last.value.newest: null | object
  .backup.last.value.newest.backup: string
  .backup.last.value.newest.finished: string
  .backup.last.value.newest.host: string
  .backup.last.value.newest.isOutdated: boolean
  .backup.last.value.newest.limits: array
  .backup.last.value.newest.limits[]: string
  .backup.last.value.newest.znodes: number
  .backup.last.value.newest.zxid: string
  .backup.last.value.passedOver: array
  .backup.last.value.passedOver[]: object
  .backup.last.value.passedOver[].backup: string
  .backup.last.value.passedOver[].details: string
  .backup.last.value.passedOver[].isRestorable: boolean
  .backup.last.value.passedOver[].why: string
  .backup.last.value.shrunk: object
  .backup.last.value.shrunk.before: string
  .backup.last.value.shrunk.says: string
  .backup.noLogin: array
  .backup.noLogin[]: string
  .backup.remedy: string
  .backup.trouble: string
  .backup.value: object
  .backup.value.apps: null | object
  .backup.value.apps.backup: string
  .backup.value.apps.cannotRestore: array
  .backup.value.apps.cannotRestore[]: '"marathon" | "path"'
  .backup.value.apps.count: number
  .backup.value.appsBefore: null | object
  .backup.value.appsBefore.backup: string
  .backup.value.appsBefore.count: number
  .backup.value.deletedHint: object
  .backup.value.deletedHint.next: string
  .backup.value.deletedHint.says: string
  .backup.value.newest: null | object
  .backup.value.newest.backup: string
  .backup.value.newest.finished: string
  .backup.value.newest.host: string
  .backup.value.newest.isOutdated: boolean
  .backup.value.newest.limits: array
  .backup.value.newest.limits[]: string
  .backup.value.newest.znodes: number
  .backup.value.newest.zxid: string
  .backup.value.passedOver: array
  .backup.value.passedOver[]: object
  .backup.value.passedOver[].backup: string
  .backup.value.passedOver[].details: string
  .backup.value.passedOver[].isRestorable: boolean
  .backup.value.passedOver[].why: string
  .backup.value.shrunk: object
  .backup.value.shrunk.before: string
  .backup.value.shrunk.says: string
  .causes: array
  .causes[]: object
  .causes[].changes: array
  .causes[].changes[]: string
  .causes[].explains: array
  .causes[].explains[]: '"agents" | "apps" | "frameworks" | string'
  .causes[].id: string
  .causes[].next: array
  .causes[].next[]: string
  .causes[].nodes: array
  .causes[].nodes[]: string
  .causes[].recentErrors: array
  .causes[].recentErrors[]: string
  .causes[].says: string
  .checks: object
  .checks.isDown: boolean
  .checks.isPending: boolean
  .checks.isReplaced: boolean
  .checks.isSilent: boolean
  .checks.lacksQuorum: boolean
  .checks.last: object
  .checks.last.at: string
  .checks.last.value: object
  .checks.last.value.all: number
  .checks.last.value.at: string
  .checks.last.value.failed: array
  .checks.last.value.failed[]: object
  .checks.last.value.failed[].id: string
  .checks.last.value.failed[].saw: string
  .checks.last.value.failed[].unknown: boolean
  .checks.noLogin: array
  .checks.noLogin[]: string
  .checks.remedy: string
  .checks.trouble: string
  .checks.value: object
  .checks.value.all: number
  .checks.value.at: string
  .checks.value.failed: array
  .checks.value.failed[]: object
  .checks.value.failed[].id: string
  .checks.value.failed[].saw: string
  .checks.value.failed[].unknown: boolean
  .cluster: object
  .cluster.id: string
  .cluster.name: string
  .kind: '"zookeeper"'
  .lock: object
  .lock.isDown: boolean
  .lock.isPending: boolean
  .lock.isReplaced: boolean
  .lock.isSilent: boolean
  .lock.lacksQuorum: boolean
  .lock.last: object
  .lock.last.at: string
  .lock.last.value: null | string
  .lock.noLogin: array
  .lock.noLogin[]: string
  .lock.remedy: string
  .lock.trouble: string
  .lock.value: null | string
  .members: array
  .members[]: object
  .members[].address: string
  .members[].name: string
  .members[].server: object
  .members[].server.isDown: boolean
  .members[].server.isPending: boolean
  .members[].server.isReplaced: boolean
  .members[].server.isSilent: boolean
  .members[].server.lacksQuorum: boolean
  .members[].server.last: object
  .members[].server.last.at: string
  .members[].server.last.value: object
  .members[].server.last.value.mode: string
  .members[].server.last.value.version: null | string
  .members[].server.last.value.zxid: string
  .members[].server.noLogin: array
  .members[].server.noLogin[]: string
  .members[].server.remedy: string
  .members[].server.trouble: string
  .members[].server.value: object
  .members[].server.value.mode: string
  .members[].server.value.version: null | string
  .members[].server.value.zxid: string
  .next: array
  .next[]: string
  .nightly: object
  .nightly.isDown: boolean
  .nightly.isPending: boolean
  .nightly.isReplaced: boolean
  .nightly.isSilent: boolean
  .nightly.lacksQuorum: boolean
  .nightly.last: object
  .nightly.last.at: string
  .nightly.last.value: null | object
  .nightly.last.value.cron: string
  .nightly.last.value.next: array
  .nightly.last.value.next[]: string
  .nightly.last.value.problems: array
  .nightly.last.value.problems[]: string
  .nightly.noLogin: array
  .nightly.noLogin[]: string
  .nightly.remedy: string
  .nightly.trouble: string
  .nightly.value: null | object
  .nightly.value.cron: string
  .nightly.value.next: array
  .nightly.value.next[]: string
  .nightly.value.problems: array
  .nightly.value.problems[]: string
  .stores: object
  .stores.isDown: boolean
  .stores.isPending: boolean
  .stores.isReplaced: boolean
  .stores.isSilent: boolean
  .stores.lacksQuorum: boolean
  .stores.last: object
  .stores.last.at: string
  .stores.last.value: array
  .stores.last.value[]: object
  .stores.last.value[].hasLatest: boolean
  .stores.last.value[].name: string
  .stores.last.value[].newest: null | object
  .stores.last.value[].newest.backup: string
  .stores.last.value[].newest.finished: string
  .stores.last.value[].problem: null | object
  .stores.last.value[].problem.kind: '"behind" | "lost" | "unreachable"'
  .stores.last.value[].problem.next: array
  .stores.last.value[].problem.next[]: string
  .stores.last.value[].problem.says: string
  .stores.noLogin: array
  .stores.noLogin[]: string
  .stores.remedy: string
  .stores.trouble: string
  .stores.value: array
  .stores.value[]: object
  .stores.value[].hasLatest: boolean
  .stores.value[].name: string
  .stores.value[].newest: null | object
  .stores.value[].newest.backup: string
  .stores.value[].newest.finished: string
  .stores.value[].problem: null | object
  .stores.value[].problem.kind: '"behind" | "lost" | "unreachable"'
  .stores.value[].problem.next: array
  .stores.value[].problem.next[]: string
  .stores.value[].problem.says: string
support:
  .: object
  .file: string
upgrade:
  .: <plan> | object
  .behind: array
  .behind[]: object
  .behind[].lostId: string
  .behind[].node: string
  .behind[].saw: string
  .dropped: array
  .dropped[]: string
  .problems: array
  .problems[]: object
  .problems[].node: null | string
  .problems[].part: string
  .problems[].remedy: null | string
  .problems[].says: string
  .run: string
  .running: object
  .running.steps: array
  .running.steps[]: object
  .running.steps[].ageSeconds: number
  .running.steps[].node: string
  .running.steps[].part: string
  .running.steps[].run: string
  .running.steps[].silentSeconds: number
  .running.steps[].since: number
  .running.steps[].unit: string
  .running.unknown: array
  .running.unknown[]: object
  .running.unknown[].node: string
  .running.unknown[].reason: string
  .secondBackup: string
  .status: '"abandoned" | "failed" | "finished" | "paused"'
  .stop: <stop>
  .warnings: array
  .warnings[]: object
  .warnings[].error: string
  .warnings[].part: string
upgrade finish:
  .: <plan> | object
  .behind: array
  .behind[]: object
  .behind[].lostId: string
  .behind[].node: string
  .behind[].saw: string
  .dropped: array
  .dropped[]: string
  .run: string
  .running: object
  .running.steps: array
  .running.steps[]: object
  .running.steps[].ageSeconds: number
  .running.steps[].node: string
  .running.steps[].part: string
  .running.steps[].run: string
  .running.steps[].silentSeconds: number
  .running.steps[].since: number
  .running.steps[].unit: string
  .running.unknown: array
  .running.unknown[]: object
  .running.unknown[].node: string
  .running.unknown[].reason: string
  .secondBackup: string
  .status: '"abandoned" | "failed" | "finished" | "paused"'
  .stop: <stop>
  .warnings: array
  .warnings[]: object
  .warnings[].error: string
  .warnings[].part: string
upgrade prepare:
  .: <plan> | object
  .behind: array
  .behind[]: object
  .behind[].lostId: string
  .behind[].node: string
  .behind[].saw: string
  .dropped: array
  .dropped[]: string
  .run: string
  .running: object
  .running.steps: array
  .running.steps[]: object
  .running.steps[].ageSeconds: number
  .running.steps[].node: string
  .running.steps[].part: string
  .running.steps[].run: string
  .running.steps[].silentSeconds: number
  .running.steps[].since: number
  .running.steps[].unit: string
  .running.unknown: array
  .running.unknown[]: object
  .running.unknown[].node: string
  .running.unknown[].reason: string
  .scriptUrl: null | string
  .secondBackup: string
  .status: '"abandoned" | "failed" | "finished" | "paused"'
  .stop: <stop>
  .warnings: array
  .warnings[]: object
  .warnings[].error: string
  .warnings[].part: string
webhook:
  .: object
  .cluster: object
  .cluster.id: string
  .cluster.name: string
  .code: '"BUG" | "CHECK_FAILED" | "DONE" | "FAILED" | "INTERRUPTED" | "LOCKED" | "PAUSED_BUDGET" | "PAUSED_DOUBT" |
    "PAUSED_GATE" | "PAUSED_LOCK" | "PAUSED_STEP" | "REFUSED" | "SKIPPED" | "USAGE"'
  .ended: string
  .event: '"failure" | "skipped" | "start" | "success" | string'
  .exit: number
  .format: number
  .host: string
  .newestGood: null | object
  .newestGood.backup: string
  .newestGood.bytes: number
  .newestGood.finished: string
  .newestGood.level: '"decoded" | "stored"'
  .newestGood.objects: number
  .newestGood.started: string
  .next: array
  .next[]: string
  .previous: object
  .previous.ended: string
  .previous.exit: number
  .previous.started: string
  .seconds: number
  .started: string
  .state: string
  .stores: array
  .stores[]: object
  .stores[].hasLost: boolean
  .stores[].isUp: boolean
  .stores[].name: string
  .stores[].newestAt: null | string
  .text: string
  .was: string
  .what: string
