// All checks by name. A missing one does not compile.

import { appsSettled } from '../apps/deploy/apps-settled.ts'
import { getsTraffic } from '../apps/deploy/gets-traffic.ts'
import { operatorAgrees } from '../apps/deploy/operator-agrees.ts'
import { agentJoined } from '../checks/agent-joined.ts'
import { agentNotAwaited } from '../checks/agent-not-awaited.ts'
import { agentRegistered } from '../checks/agent-registered.ts'
import { agentStanding } from '../checks/agent-standing.ts'
import { agentsRegistered } from '../checks/agents-registered.ts'
import { allServing } from '../checks/all-serving.ts'
import { appsNoWorse } from '../checks/apps-no-worse.ts'
import { asBefore } from '../checks/as-before.ts'
import { attributesKept } from '../checks/attributes-kept.ts'
import { backupFresh } from '../checks/backup-fresh.ts'
import { databasesHealthy } from '../checks/databases-healthy.ts'
import { hostsReady } from '../checks/hosts-ready.ts'
import { marathonAnswers } from '../checks/marathon-answers.ts'
import { memberIsFilled } from '../checks/member-is-filled.ts'
import { noDeployments } from '../checks/no-deployments.ts'
import { noRunningStep } from '../checks/no-running-step.ts'
import { nodeIsWell } from '../checks/node-is-well.ts'
import { oneMesosLeader } from '../checks/one-mesos-leader.ts'
import { oneVersion } from '../checks/one-version.ts'
import { othersAreWell } from '../checks/others-are-well.ts'
import { othersCanFill } from '../checks/others-can-fill.ts'
import { registrarRecovered } from '../checks/registrar-recovered.ts'
import { scriptReachable } from '../checks/script-reachable.ts'
import { serviceAnswers } from '../checks/service-answers.ts'
import { storeWritable } from '../checks/store-writable.ts'
import { zookeeperAtRest } from '../checks/zookeeper-at-rest.ts'
import { zookeeperQuorum } from '../checks/zookeeper-quorum.ts'
import type { Checkers } from '../engine/ports.ts'
import { plansComplete } from '../frameworks/plans-complete.ts'
import type { Check } from '../plan/checks.ts'
import { subtreeAsBackup } from '../restore/subtree/subtree-as-backup.ts'
import { readyForSwap } from '../restore/swap/ready-for-swap.ts'
import { restoredDataServes } from '../restore/swap/restored-data-serves.ts'
import { membersReady } from '../restore/zookeeper/members-ready.ts'
import type { World } from '../world/world.ts'

export const checkers: Checkers<Check, World> = {
  'all-serving': allServing,
  'one-mesos-leader': oneMesosLeader,
  'registrar-recovered': registrarRecovered,
  'zookeeper-quorum': zookeeperQuorum,
  'zookeeper-at-rest': zookeeperAtRest,
  'no-deployments': noDeployments,
  'apps-settled': appsSettled,
  'plans-complete': plansComplete,
  'gets-traffic': getsTraffic,
  'operator-agrees': operatorAgrees,
  'agents-registered': agentsRegistered,
  'one-version': oneVersion,
  'others-are-well': othersAreWell,
  'node-is-well': nodeIsWell,
  'attributes-kept': attributesKept,
  'agent-registered': agentRegistered,
  'agent-not-awaited': agentNotAwaited,
  'agent-joined': agentJoined,
  'databases-healthy': databasesHealthy,
  'agent-standing': agentStanding,
  'hosts-ready': hostsReady,
  'script-reachable': scriptReachable,
  'store-writable': storeWritable,
  'backup-fresh': backupFresh,
  'subtree-as-backup': subtreeAsBackup,
  'apps-no-worse': appsNoWorse,
  'as-before': asBefore,
  'restored-data-serves': restoredDataServes,
  'members-ready': membersReady,
  'ready-for-swap': readyForSwap,
  'others-can-fill': othersCanFill,
  'member-is-filled': memberIsFilled,
  'no-running-step': noRunningStep,
  'marathon-answers': marathonAnswers,
  'service-answers': serviceAnswers,
}
