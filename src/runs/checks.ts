// The implementation of each check, by name. A missing one is a compile error.

import type { ClusterContext } from '../cluster/context/cluster-context.ts'
import { agentJoinedCheck } from '../cluster/gates/agent-joined.ts'
import { agentNotAwaitedCheck } from '../cluster/gates/agent-not-awaited.ts'
import { agentRegisteredCheck } from '../cluster/gates/agent-registered.ts'
import { agentDrainStateCheck } from '../cluster/gates/agent-standing.ts'
import { allAgentsRegisteredCheck } from '../cluster/gates/agents-registered.ts'
import { allMastersServingCheck } from '../cluster/gates/all-serving.ts'
import { appsNoWorseCheck } from '../cluster/gates/apps-no-worse.ts'
import { matchesBaselineCheck } from '../cluster/gates/as-before.ts'
import { agentAttributesKeptCheck } from '../cluster/gates/attributes-kept.ts'
import { freshBackupCheck } from '../cluster/gates/backup-fresh.ts'
import { databasesHealthyCheck } from '../cluster/gates/databases-healthy.ts'
import { hostsReadyCheck } from '../cluster/gates/hosts-ready.ts'
import { marathonAnswersCheck } from '../cluster/gates/marathon-answers.ts'
import { noDeploymentsCheck } from '../cluster/gates/no-deployments.ts'
import { noRunningStepCheck } from '../cluster/gates/no-running-step.ts'
import { nodeHealthyCheck } from '../cluster/gates/node-healthy.ts'
import { oneMesosLeaderCheck } from '../cluster/gates/one-mesos-leader.ts'
import { sameVersionCheck } from '../cluster/gates/one-version.ts'
import { otherMastersHealthyCheck } from '../cluster/gates/other-masters-healthy.ts'
import { othersCanResyncCheck } from '../cluster/gates/others-can-resync.ts'
import { registrarRecoveredCheck } from '../cluster/gates/registrar-recovered.ts'
import { scriptReachableCheck } from '../cluster/gates/script-reachable.ts'
import { serviceAnswersCheck } from '../cluster/gates/service-answers.ts'
import { storeWritableCheck } from '../cluster/gates/store-writable.ts'
import { offlineBackupPossibleCheck } from '../cluster/gates/zookeeper-at-rest.ts'
import { zookeeperQuorumCheck } from '../cluster/gates/zookeeper-quorum.ts'
import type { GateCheckerMap } from '../engine/ports.ts'
import { appsSettledCheck } from '../operations/apps/deploy/apps-settled.ts'
import { getsTrafficCheck } from '../operations/apps/deploy/gets-traffic.ts'
import { operatorAgreesCheck } from '../operations/apps/deploy/operator-agrees.ts'
import { plansCompleteCheck } from '../operations/frameworks/plans-complete.ts'
import { subtreeMatchesBackupCheck } from '../operations/restore/subtree/subtree-as-backup.ts'
import { readyForSwapCheck } from '../operations/restore/swap/ready-for-swap.ts'
import { restoredDataServedCheck } from '../operations/restore/swap/restored-data-serves.ts'
import { memberSyncedCheck } from '../operations/restore/zookeeper/member-synced.ts'
import { membersReadyCheck } from '../operations/restore/zookeeper/members-ready.ts'
import type { Check } from '../plan/checks.ts'

export const gateChecks: GateCheckerMap<Check, ClusterContext> = {
  'all-serving': allMastersServingCheck,
  'one-mesos-leader': oneMesosLeaderCheck,
  'registrar-recovered': registrarRecoveredCheck,
  'zookeeper-quorum': zookeeperQuorumCheck,
  'zookeeper-at-rest': offlineBackupPossibleCheck,
  'no-deployments': noDeploymentsCheck,
  'apps-settled': appsSettledCheck,
  'plans-complete': plansCompleteCheck,
  'gets-traffic': getsTrafficCheck,
  'operator-agrees': operatorAgreesCheck,
  'agents-registered': allAgentsRegisteredCheck,
  'one-version': sameVersionCheck,
  'others-are-well': otherMastersHealthyCheck,
  'node-is-well': nodeHealthyCheck,
  'attributes-kept': agentAttributesKeptCheck,
  'agent-registered': agentRegisteredCheck,
  'agent-not-awaited': agentNotAwaitedCheck,
  'agent-joined': agentJoinedCheck,
  'databases-healthy': databasesHealthyCheck,
  'agent-standing': agentDrainStateCheck,
  'hosts-ready': hostsReadyCheck,
  'script-reachable': scriptReachableCheck,
  'store-writable': storeWritableCheck,
  'backup-fresh': freshBackupCheck,
  'subtree-as-backup': subtreeMatchesBackupCheck,
  'apps-no-worse': appsNoWorseCheck,
  'as-before': matchesBaselineCheck,
  'restored-data-serves': restoredDataServedCheck,
  'members-ready': membersReadyCheck,
  'ready-for-swap': readyForSwapCheck,
  'others-can-fill': othersCanResyncCheck,
  'member-is-filled': memberSyncedCheck,
  'no-running-step': noRunningStepCheck,
  'marathon-answers': marathonAnswersCheck,
  'service-answers': serviceAnswersCheck,
}
