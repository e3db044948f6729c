// The checks of this folder, by name. Health checks use these without loading those of the operations.

import type { GateCheckerMap } from '../../engine/ports.ts'
import type { Check } from '../../plan/checks.ts'
import type { ClusterContext } from '../context/cluster-context.ts'
import { agentJoinedCheck, agentNotAwaitedCheck, agentRegisteredCheck, agentStandingCheck } from './agent-registered.ts'
import { agentsRegisteredCheck } from './agents-registered.ts'
import { backupFreshCheck, storeWritableCheck } from './backups.ts'
import { attributesKeptCheck, mastersCanStartCheck, servicesCanStartCheck } from './can-start.ts'
import { databasesHealthyCheck, etcdRunsCheck } from './databases-healthy.ts'
import { nodeChecksCheck } from './dcos-checks.ts'
import { hostsReadyCheck, scriptReachableCheck } from './hosts-ready.ts'
import { nodeIsWellCheck, oneVersionCheck } from './installed-version.ts'
import { marathonAnswersCheck, marathonConnectedCheck } from './marathon.ts'
import { mastersCanLeadCheck } from './masters-can-lead.ts'
import { oneMesosLeaderCheck, registrarRecoveredCheck } from './mesos-masters.ts'
import { noDeploymentsCheck } from './no-deployments.ts'
import { noRunningStepCheck } from './no-running-step.ts'
import { othersAreWellCheck, othersCanFillCheck } from './other-masters-healthy.ts'
import { overlaySubnetsCheck } from './overlay-subnets.ts'
import { serviceAnswersCheck } from './service-answers.ts'
import { allServingCheck, zookeeperAtRestCheck, zookeeperQuorumCheck } from './zookeeper-quorum.ts'

const checks = {
  'all-serving': allServingCheck,
  'one-mesos-leader': oneMesosLeaderCheck,
  'registrar-recovered': registrarRecoveredCheck,
  'zookeeper-quorum': zookeeperQuorumCheck,
  'zookeeper-at-rest': zookeeperAtRestCheck,
  'no-deployments': noDeploymentsCheck,
  'agents-registered': agentsRegisteredCheck,
  'one-version': oneVersionCheck,
  'others-are-well': othersAreWellCheck,
  'masters-can-lead': mastersCanLeadCheck,
  'node-is-well': nodeIsWellCheck,
  'attributes-kept': attributesKeptCheck,
  'masters-can-start': mastersCanStartCheck,
  'services-can-start': servicesCanStartCheck,
  'agent-registered': agentRegisteredCheck,
  'agent-not-awaited': agentNotAwaitedCheck,
  'agent-joined': agentJoinedCheck,
  'databases-healthy': databasesHealthyCheck,
  'node-checks': nodeChecksCheck,
  'etcd-runs': etcdRunsCheck,
  'overlay-subnets': overlaySubnetsCheck,
  'agent-standing': agentStandingCheck,
  'hosts-ready': hostsReadyCheck,
  'script-reachable': scriptReachableCheck,
  'store-writable': storeWritableCheck,
  'backup-fresh': backupFreshCheck,
  'others-can-fill': othersCanFillCheck,
  'no-running-step': noRunningStepCheck,
  'marathon-connected': marathonConnectedCheck,
  'marathon-answers': marathonAnswersCheck,
  'service-answers': serviceAnswersCheck,
}

export type ClusterCheck = Extract<Check, { ask: keyof typeof checks }>

export const clusterGateChecks: GateCheckerMap<ClusterCheck, ClusterContext> = checks
