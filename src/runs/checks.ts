// The implementation of each check, by name. A missing one is a compile error.

import type { World } from '../cluster/context/world.ts'
import { agentJoined } from '../cluster/gates/agent-joined.ts'
import { agentNotAwaited } from '../cluster/gates/agent-not-awaited.ts'
import { agentRegistered } from '../cluster/gates/agent-registered.ts'
import { agentStanding } from '../cluster/gates/agent-standing.ts'
import { agentsRegistered } from '../cluster/gates/agents-registered.ts'
import { allServing } from '../cluster/gates/all-serving.ts'
import { appsNoWorse } from '../cluster/gates/apps-no-worse.ts'
import { asBefore } from '../cluster/gates/as-before.ts'
import { attributesKept } from '../cluster/gates/attributes-kept.ts'
import { backupFresh } from '../cluster/gates/backup-fresh.ts'
import { databasesHealthy } from '../cluster/gates/databases-healthy.ts'
import { hostsReady } from '../cluster/gates/hosts-ready.ts'
import { marathonAnswers } from '../cluster/gates/marathon-answers.ts'
import { memberIsFilled } from '../cluster/gates/member-is-filled.ts'
import { noDeployments } from '../cluster/gates/no-deployments.ts'
import { noRunningStep } from '../cluster/gates/no-running-step.ts'
import { nodeIsWell } from '../cluster/gates/node-is-well.ts'
import { oneMesosLeader } from '../cluster/gates/one-mesos-leader.ts'
import { oneVersion } from '../cluster/gates/one-version.ts'
import { othersAreWell } from '../cluster/gates/others-are-well.ts'
import { othersCanFill } from '../cluster/gates/others-can-fill.ts'
import { registrarRecovered } from '../cluster/gates/registrar-recovered.ts'
import { scriptReachable } from '../cluster/gates/script-reachable.ts'
import { serviceAnswers } from '../cluster/gates/service-answers.ts'
import { storeWritable } from '../cluster/gates/store-writable.ts'
import { zookeeperAtRest } from '../cluster/gates/zookeeper-at-rest.ts'
import { zookeeperQuorum } from '../cluster/gates/zookeeper-quorum.ts'
import type { Checkers } from '../engine/ports.ts'
import { appsSettled } from '../operations/apps/deploy/apps-settled.ts'
import { getsTraffic } from '../operations/apps/deploy/gets-traffic.ts'
import { operatorAgrees } from '../operations/apps/deploy/operator-agrees.ts'
import { plansComplete } from '../operations/frameworks/plans-complete.ts'
import { subtreeAsBackup } from '../operations/restore/subtree/subtree-as-backup.ts'
import { readyForSwap } from '../operations/restore/swap/ready-for-swap.ts'
import { restoredDataServes } from '../operations/restore/swap/restored-data-serves.ts'
import { membersReady } from '../operations/restore/zookeeper/members-ready.ts'
import type { Check } from '../plan/checks.ts'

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
