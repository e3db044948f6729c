// The implementation of each check, by name. A missing one is a compile error.

import type { ClusterContext } from '../cluster/context/cluster-context.ts'
import { reinstalledAgentJoinedCheck } from '../cluster/gates/agent-joined.ts'
import { agentNotAwaitingReregistrationCheck } from '../cluster/gates/agent-not-awaited.ts'
import { agentRegisteredCheck } from '../cluster/gates/agent-registered.ts'
import { agentDrainStateCheck } from '../cluster/gates/agent-standing.ts'
import { allAgentsRegisteredCheck } from '../cluster/gates/agents-registered.ts'
import { exhibitorAllServingCheck } from '../cluster/gates/all-serving.ts'
import { appsNoWorseCheck } from '../cluster/gates/apps-no-worse.ts'
import { agentsAndAppsMatchBaselineCheck } from '../cluster/gates/as-before.ts'
import { agentAttributesKeptCheck } from '../cluster/gates/attributes-kept.ts'
import { freshBackupCheck } from '../cluster/gates/backup-fresh.ts'
import { databasesHealthyCheck } from '../cluster/gates/databases-healthy.ts'
import { hostsReadyForUpgradeCheck } from '../cluster/gates/hosts-ready.ts'
import { marathonAnswersCheck } from '../cluster/gates/marathon-answers.ts'
import { marathonConnectedCheck } from '../cluster/gates/marathon-connected.ts'
import { noDeploymentsCheck } from '../cluster/gates/no-deployments.ts'
import { noRunningStepCheck } from '../cluster/gates/no-running-step.ts'
import { nodeHealthyCheck } from '../cluster/gates/node-healthy.ts'
import { oneMesosLeaderCheck } from '../cluster/gates/one-mesos-leader.ts'
import { sameVersionCheck } from '../cluster/gates/one-version.ts'
import { otherMastersHealthyCheck } from '../cluster/gates/other-masters-healthy.ts'
import { otherMembersInSyncCheck } from '../cluster/gates/others-can-resync.ts'
import { registrarRecoveredCheck } from '../cluster/gates/registrar-recovered.ts'
import { upgradeScriptReachableCheck } from '../cluster/gates/script-reachable.ts'
import { serviceAnswersCheck } from '../cluster/gates/service-answers.ts'
import { storeWritableCheck } from '../cluster/gates/store-writable.ts'
import { offlineBackupPossibleCheck } from '../cluster/gates/zookeeper-at-rest.ts'
import { zookeeperQuorumCheck } from '../cluster/gates/zookeeper-quorum.ts'
import type { GateCheckerMap } from '../engine/ports.ts'
import { appsDeployedAndHealthyCheck } from '../operations/apps/deploy/apps-deployed-and-healthy.ts'
import { appGetsMarathonLbTrafficCheck } from '../operations/apps/deploy/gets-traffic.ts'
import { waitForCanaryApprovalCheck } from '../operations/apps/deploy/operator-agrees.ts'
import { sdkPlansCompleteCheck } from '../operations/frameworks/plans-complete.ts'
import { agentsReturnedCheck, marathonKnowsTasksCheck, marathonRecoveredCheck } from '../operations/recover/checks.ts'
import { etcdRestoredCheck } from '../operations/restore/etcd/etcd-restored.ts'
import { iamAnswersCheck, iamRestoredCheck } from '../operations/restore/iam/checks.ts'
import { subtreeMatchesBackupCheck } from '../operations/restore/subtree/subtree-matches-backup.ts'
import { mastersReadyForDataSwapCheck } from '../operations/restore/swap/ready-for-swap.ts'
import { restoredDataServedCheck } from '../operations/restore/swap/restored-data-serves.ts'
import { rebuiltMemberSyncedCheck } from '../operations/restore/zookeeper/member-synced.ts'
import { membersReadyForRestoreCheck } from '../operations/restore/zookeeper/members-ready.ts'
import type { Check } from '../plan/checks.ts'

export const gateChecks: GateCheckerMap<Check, ClusterContext> = {
  'all-serving': exhibitorAllServingCheck,
  'one-mesos-leader': oneMesosLeaderCheck,
  'registrar-recovered': registrarRecoveredCheck,
  'zookeeper-quorum': zookeeperQuorumCheck,
  'zookeeper-at-rest': offlineBackupPossibleCheck,
  'no-deployments': noDeploymentsCheck,
  'apps-settled': appsDeployedAndHealthyCheck,
  'plans-complete': sdkPlansCompleteCheck,
  'gets-traffic': appGetsMarathonLbTrafficCheck,
  'operator-agrees': waitForCanaryApprovalCheck,
  'agents-registered': allAgentsRegisteredCheck,
  'one-version': sameVersionCheck,
  'others-are-well': otherMastersHealthyCheck,
  'node-is-well': nodeHealthyCheck,
  'attributes-kept': agentAttributesKeptCheck,
  'agent-registered': agentRegisteredCheck,
  'agent-not-awaited': agentNotAwaitingReregistrationCheck,
  'agent-joined': reinstalledAgentJoinedCheck,
  'databases-healthy': databasesHealthyCheck,
  'agent-standing': agentDrainStateCheck,
  'hosts-ready': hostsReadyForUpgradeCheck,
  'script-reachable': upgradeScriptReachableCheck,
  'store-writable': storeWritableCheck,
  'backup-fresh': freshBackupCheck,
  'subtree-as-backup': subtreeMatchesBackupCheck,
  'apps-no-worse': appsNoWorseCheck,
  'as-before': agentsAndAppsMatchBaselineCheck,
  'restored-data-serves': restoredDataServedCheck,
  'etcd-restored': etcdRestoredCheck,
  'iam-answers': iamAnswersCheck,
  'iam-restored': iamRestoredCheck,
  'members-ready': membersReadyForRestoreCheck,
  'ready-for-swap': mastersReadyForDataSwapCheck,
  'others-can-fill': otherMembersInSyncCheck,
  'member-is-filled': rebuiltMemberSyncedCheck,
  'no-running-step': noRunningStepCheck,
  'marathon-connected': marathonConnectedCheck,
  'marathon-answers': marathonAnswersCheck,
  'agents-returned': agentsReturnedCheck,
  'marathon-knows-tasks': marathonKnowsTasksCheck,
  'marathon-recovered': marathonRecoveredCheck,
  'service-answers': serviceAnswersCheck,
}
