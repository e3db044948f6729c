// The checks of this folder, by name. Health checks use these without loading those of the operations.

import type { GateCheckerMap } from '../../engine/ports.ts'
import type { Check } from '../../plan/checks.ts'
import type { ClusterContext } from '../context/cluster-context.ts'
import {
  agentNotAwaitingReregistrationCheck,
  agentRegisteredCheck,
  reinstalledAgentJoinedCheck,
} from './agent-registered.ts'
import { agentDrainStateCheck } from './agent-standing.ts'
import { allAgentsRegisteredCheck } from './agents-registered.ts'
import { exhibitorAllServingCheck } from './all-serving.ts'
import { appsNoWorseCheck } from './apps-no-worse.ts'
import { agentsAndAppsMatchBaselineCheck } from './as-before.ts'
import { freshBackupCheck } from './backup-fresh.ts'
import { agentCanStartCheck, mastersCanStartCheck } from './can-start.ts'
import { databasesHealthyCheck } from './databases-healthy.ts'
import { hostsReadyForUpgradeCheck } from './hosts-ready.ts'
import { marathonAnswersCheck, marathonConnectedCheck } from './marathon.ts'
import { mastersCanLeadCheck } from './masters-can-lead.ts'
import { noDeploymentsCheck } from './no-deployments.ts'
import { noRunningStepCheck } from './no-running-step.ts'
import { nodeHealthyCheck } from './node-healthy.ts'
import { oneMesosLeaderCheck } from './one-mesos-leader.ts'
import { sameVersionCheck } from './one-version.ts'
import { otherMastersHealthyCheck } from './other-masters-healthy.ts'
import { otherMembersInSyncCheck } from './others-can-resync.ts'
import { overlaySubnetsCheck } from './overlay-subnets.ts'
import { registrarRecoveredCheck } from './registrar-recovered.ts'
import { upgradeScriptReachableCheck } from './script-reachable.ts'
import { serviceAnswersCheck } from './service-answers.ts'
import { storeWritableCheck } from './store-writable.ts'
import { tasksKeptCheck } from './tasks-kept.ts'
import { tasksSurviveCheck } from './tasks-survive.ts'
import { offlineBackupPossibleCheck } from './zookeeper-at-rest.ts'
import { zookeeperQuorumCheck } from './zookeeper-quorum.ts'

const checks = {
  'all-serving': exhibitorAllServingCheck,
  'one-mesos-leader': oneMesosLeaderCheck,
  'registrar-recovered': registrarRecoveredCheck,
  'zookeeper-quorum': zookeeperQuorumCheck,
  'zookeeper-at-rest': offlineBackupPossibleCheck,
  'no-deployments': noDeploymentsCheck,
  'agents-registered': allAgentsRegisteredCheck,
  'one-version': sameVersionCheck,
  'others-are-well': otherMastersHealthyCheck,
  'masters-can-lead': mastersCanLeadCheck,
  'node-is-well': nodeHealthyCheck,
  'attributes-kept': agentCanStartCheck,
  'masters-can-start': mastersCanStartCheck,
  'tasks-survive': tasksSurviveCheck,
  'tasks-kept': tasksKeptCheck,
  'agent-registered': agentRegisteredCheck,
  'agent-not-awaited': agentNotAwaitingReregistrationCheck,
  'agent-joined': reinstalledAgentJoinedCheck,
  'databases-healthy': databasesHealthyCheck,
  'overlay-subnets': overlaySubnetsCheck,
  'agent-standing': agentDrainStateCheck,
  'hosts-ready': hostsReadyForUpgradeCheck,
  'script-reachable': upgradeScriptReachableCheck,
  'store-writable': storeWritableCheck,
  'backup-fresh': freshBackupCheck,
  'apps-no-worse': appsNoWorseCheck,
  'as-before': agentsAndAppsMatchBaselineCheck,
  'others-can-fill': otherMembersInSyncCheck,
  'no-running-step': noRunningStepCheck,
  'marathon-connected': marathonConnectedCheck,
  'marathon-answers': marathonAnswersCheck,
  'service-answers': serviceAnswersCheck,
}

export type ClusterCheck = Extract<Check, { ask: keyof typeof checks }>

export const clusterGateChecks: GateCheckerMap<ClusterCheck, ClusterContext> = checks
