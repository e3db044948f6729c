// The checks of this folder, by name. Health checks use these without loading those of the operations.

import type { GateCheckerMap } from '../../engine/ports.ts'
import type { Check } from '../../plan/checks.ts'
import type { ClusterContext } from '../context/cluster-context.ts'
import {
  agentDrainStateCheck,
  agentNotAwaitingReregistrationCheck,
  agentRegisteredCheck,
  reinstalledAgentJoinedCheck,
} from './agent-registered.ts'
import { allAgentsRegisteredCheck } from './agents-registered.ts'
import { freshBackupCheck, storeWritableCheck } from './backups.ts'
import { agentCanStartCheck, mastersCanStartCheck, servicesCanStartCheck } from './can-start.ts'
import { databasesHealthyCheck, etcdRunsCheck } from './databases-healthy.ts'
import { mastersPassDcosChecksCheck } from './dcos-checks.ts'
import { hostsReadyForUpgradeCheck, upgradeScriptReachableCheck } from './hosts-ready.ts'
import { nodeHealthyCheck, sameVersionCheck } from './installed-version.ts'
import { marathonAnswersCheck, marathonConnectedCheck } from './marathon.ts'
import { mastersCanLeadCheck } from './masters-can-lead.ts'
import { oneMesosLeaderCheck, registrarRecoveredCheck } from './mesos-masters.ts'
import { noDeploymentsCheck } from './no-deployments.ts'
import { noRunningStepCheck } from './no-running-step.ts'
import { otherMastersHealthyCheck, otherMembersInSyncCheck } from './other-masters-healthy.ts'
import { overlaySubnetsCheck } from './overlay-subnets.ts'
import { serviceAnswersCheck } from './service-answers.ts'
import { exhibitorAllServingCheck, offlineBackupPossibleCheck, zookeeperQuorumCheck } from './zookeeper-quorum.ts'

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
  'services-can-start': servicesCanStartCheck,
  'agent-registered': agentRegisteredCheck,
  'agent-not-awaited': agentNotAwaitingReregistrationCheck,
  'agent-joined': reinstalledAgentJoinedCheck,
  'databases-healthy': databasesHealthyCheck,
  'node-checks': mastersPassDcosChecksCheck,
  'etcd-runs': etcdRunsCheck,
  'overlay-subnets': overlaySubnetsCheck,
  'agent-standing': agentDrainStateCheck,
  'hosts-ready': hostsReadyForUpgradeCheck,
  'script-reachable': upgradeScriptReachableCheck,
  'store-writable': storeWritableCheck,
  'backup-fresh': freshBackupCheck,
  'others-can-fill': otherMembersInSyncCheck,
  'no-running-step': noRunningStepCheck,
  'marathon-connected': marathonConnectedCheck,
  'marathon-answers': marathonAnswersCheck,
  'service-answers': serviceAnswersCheck,
}

export type ClusterCheck = Extract<Check, { ask: keyof typeof checks }>

export const clusterGateChecks: GateCheckerMap<ClusterCheck, ClusterContext> = checks
