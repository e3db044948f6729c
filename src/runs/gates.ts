// The implementation of each check, by name. A missing one is a compile error.

import type { ClusterContext } from '../cluster/context/cluster-context.ts'
import { filesCompleteCheck } from '../cluster/gates/files-complete.ts'
import { clusterGateChecks } from '../cluster/gates/index.ts'
import { mastersReachAgentCheck } from '../cluster/gates/registration.ts'
import type { GateCheckerMap } from '../engine/ports.ts'
import { appsSettledCheck, getsTrafficCheck, operatorAgreesCheck } from '../operations/apps/deploy/gates.ts'
import { plansCompleteCheck } from '../operations/frameworks/plans-complete-gate.ts'
import {
  appsSpreadCheck,
  dockerSupportedCheck,
  hostChangesCheck,
  survivesRebootCheck,
} from '../operations/maintain/gates.ts'
import { kafkaInSyncCheck } from '../operations/maintain/kafka-gate.ts'
import { machineRegisteredCheck } from '../operations/maintain/new-id-gate.ts'
import { sameMachineCheck } from '../operations/maintain/same-machine-gate.ts'
import { memberHasSettingsCheck } from '../operations/members/configure/gates.ts'
import {
  memberCanStopCheck,
  memberHasSnapshotCheck,
  membersCanUpgradeCheck,
  membersServeCheck,
  versionReadsDataCheck,
} from '../operations/members/gates.ts'
import {
  serverCanStopCheck,
  serverHasJoinedCheck,
  serversCanElectCheck,
  serversHaveListsCheck,
  serversInSyncCheck,
} from '../operations/members/membership/gates.ts'
import {
  machineHasFilesCheck,
  machineIsEmptyCheck,
  serverIsDeadCheck,
} from '../operations/members/membership/machine-gates.ts'
import { sameAsModelCheck } from '../operations/members/membership/same-as-model-gate.ts'
import { sameServerCheck } from '../operations/members/same-server-gate.ts'
import { serverKeptDataCheck } from '../operations/members/server-kept-data-gate.ts'
import { membersCanStartCheck } from '../operations/members/trial/gates.ts'
import {
  agentsReturnedCheck,
  marathonKnowsTasksCheck,
  marathonRecoveredCheck,
  oldMastersSilentCheck,
} from '../operations/recover/gates.ts'
import { applicationsStoppedCheck } from '../operations/restore/applications/applications-stopped-gate.ts'
import { calicoNetworkCheck } from '../operations/restore/etcd/calico-network-gate.ts'
import { etcdRestoredCheck } from '../operations/restore/etcd/etcd-restored-gate.ts'
import { iamAnswersCheck, iamRestoredCheck } from '../operations/restore/iam/gates.ts'
import { subtreeAsBackupCheck } from '../operations/restore/subtree/subtree-matches-backup-gate.ts'
import { readyForSwapCheck } from '../operations/restore/swap/ready-for-swap-gate.ts'
import { restoredDataServesCheck } from '../operations/restore/swap/restored-data-serves-gate.ts'
import { volumesKeptCheck } from '../operations/restore/volumes/volumes-kept-gate.ts'
import { appsRestartedCheck } from '../operations/restore/zookeeper/apps-restarted-gate.ts'
import { memberIsFilledCheck } from '../operations/restore/zookeeper/member-synced-gate.ts'
import { membersReadyCheck } from '../operations/restore/zookeeper/members-ready-gate.ts'
import type { Check } from '../plan/checks.ts'
import { asBeforeCheck } from './rollout/as-before-gate.ts'
import { healthyBeforeTurnCheck, hookPassesCheck, stillHealthyCheck } from './rollout/still-healthy-gates.ts'
import {
  appsNoWorseCheck,
  canDrainCheck,
  canLoseTasksCheck,
  tasksReturnCheck,
  tasksSurviveCheck,
} from './rollout/task-gates.ts'
import { tasksKeptCheck } from './rollout/tasks-kept-gate.ts'

export const gateChecks: GateCheckerMap<Check, ClusterContext> = {
  ...clusterGateChecks,
  'apps-no-worse': appsNoWorseCheck,
  'as-before': asBeforeCheck,
  'can-drain': canDrainCheck,
  'can-lose-tasks': canLoseTasksCheck,
  'tasks-survive': tasksSurviveCheck,
  'tasks-kept': tasksKeptCheck,
  'still-healthy': stillHealthyCheck,
  'healthy-before-turn': healthyBeforeTurnCheck,
  'hook-passes': hookPassesCheck,
  'apps-settled': appsSettledCheck,
  'plans-complete': plansCompleteCheck,
  'gets-traffic': getsTrafficCheck,
  'operator-agrees': operatorAgreesCheck,
  'applications-stopped': applicationsStoppedCheck,
  'volumes-kept': volumesKeptCheck,
  'apps-restarted': appsRestartedCheck,
  'subtree-as-backup': subtreeAsBackupCheck,
  'restored-data-serves': restoredDataServesCheck,
  'etcd-restored': etcdRestoredCheck,
  'calico-network': calicoNetworkCheck,
  'old-masters-silent': oldMastersSilentCheck,
  'iam-answers': iamAnswersCheck,
  'iam-restored': iamRestoredCheck,
  'members-ready': membersReadyCheck,
  'member-can-stop': memberCanStopCheck,
  'members-serve': membersServeCheck,
  'members-can-upgrade': membersCanUpgradeCheck,
  'members-can-start': membersCanStartCheck,
  'same-server': sameServerCheck,
  'files-complete': filesCompleteCheck,
  'server-kept-data': serverKeptDataCheck,
  'member-has-settings': memberHasSettingsCheck,
  'server-is-dead': serverIsDeadCheck,
  'machine-is-empty': machineIsEmptyCheck,
  'machine-has-files': machineHasFilesCheck,
  'servers-can-elect': serversCanElectCheck,
  'servers-have-lists': serversHaveListsCheck,
  'server-can-stop': serverCanStopCheck,
  'server-has-joined': serverHasJoinedCheck,
  'servers-in-sync': serversInSyncCheck,
  'member-has-snapshot': memberHasSnapshotCheck,
  'version-reads-data': versionReadsDataCheck,
  'masters-reach-agent': mastersReachAgentCheck,
  'same-machine': sameMachineCheck,
  'same-as-model': sameAsModelCheck,
  'survives-reboot': survivesRebootCheck,
  'docker-supported': dockerSupportedCheck,
  'host-changes': hostChangesCheck,
  'tasks-return': tasksReturnCheck,
  'machine-registered': machineRegisteredCheck,
  'apps-spread': appsSpreadCheck,
  'kafka-in-sync': kafkaInSyncCheck,
  'ready-for-swap': readyForSwapCheck,
  'member-is-filled': memberIsFilledCheck,
  'agents-returned': agentsReturnedCheck,
  'marathon-knows-tasks': marathonKnowsTasksCheck,
  'marathon-recovered': marathonRecoveredCheck,
}
