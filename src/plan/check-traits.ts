// The table of checks: what each one guards, and how its gates are treated differently.

import type { Action } from './actions.ts'
import type { Check } from './checks.ts'
import type { CheckData } from './types.ts'

interface CheckTraits {
  /** What an override endangers. `node` is that a node starts again, and `rollout` depends on what was found. */
  readonly guards: 'quorum' | 'data' | 'tasks' | 'node' | 'rollout' | 'nothing'
  /** It only sees that a service fails. A diagnosis knows better what to do. */
  readonly onlySeesFailure?: true
  /** It knows why a service is down. A diagnosis would advise starting it. */
  readonly explainsOutage?: true
  /** It is also asked before a node's first hook, so that no node leaves a load balancer while the others are unwell. */
  readonly asksOtherNodes?: true
  /** Steps that need the same condition. Before one of them, an override would only move the pause. */
  readonly neededBy?: readonly Action['do'][]
  /** It may write to find its answer, so `--plan` does not ask it. */
  readonly writes?: true
  /** A plan has it only where certain tasks run, so it moves with them. */
  readonly followsTasks?: true
}

const checks: Record<Check['ask'], CheckTraits> = {
  'agent-joined': { guards: 'nothing', neededBy: ['activate-agent'] },
  'agent-not-awaited': { guards: 'tasks' },
  'agent-registered': { guards: 'nothing', onlySeesFailure: true, neededBy: ['activate-agent', 'deactivate-agent'] },
  'agent-standing': { guards: 'nothing', neededBy: ['activate-agent'] },
  'agents-registered': { guards: 'nothing', onlySeesFailure: true },
  'agents-returned': { guards: 'tasks' },
  'all-serving': { guards: 'quorum', onlySeesFailure: true },
  'applications-stopped': { guards: 'data' },
  'apps-no-worse': { guards: 'tasks', asksOtherNodes: true },
  'apps-restarted': { guards: 'nothing' },
  'apps-settled': { guards: 'nothing', followsTasks: true },
  'apps-spread': { guards: 'nothing', followsTasks: true },
  'as-before': { guards: 'nothing' },
  'attributes-kept': { guards: 'node' },
  'backup-fresh': { guards: 'nothing' },
  'calico-network': { guards: 'nothing' },
  'can-drain': { guards: 'nothing', neededBy: ['drain-agent'] },
  'can-lose-tasks': { guards: 'tasks', asksOtherNodes: true },
  'databases-healthy': { guards: 'quorum' },
  'node-checks': { guards: 'rollout' },
  'docker-supported': { guards: 'node' },
  'etcd-restored': { guards: 'nothing' },
  'etcd-runs': { guards: 'quorum' },
  'files-complete': { guards: 'data', explainsOutage: true },
  'gets-traffic': { guards: 'tasks' },
  'healthy-before-turn': { guards: 'node' },
  'hook-passes': { guards: 'rollout', writes: true },
  'host-changes': { guards: 'nothing' },
  'hosts-ready': { guards: 'nothing' },
  'iam-answers': { guards: 'nothing' },
  'iam-restored': { guards: 'nothing' },
  'kafka-in-sync': { guards: 'data' },
  'machine-has-files': { guards: 'node' },
  'machine-is-empty': { guards: 'data' },
  'machine-registered': { guards: 'nothing', onlySeesFailure: true, neededBy: ['activate-agent', 'deactivate-agent'] },
  'marathon-answers': { guards: 'nothing' },
  'marathon-connected': { guards: 'nothing', onlySeesFailure: true },
  'marathon-knows-tasks': { guards: 'tasks' },
  'marathon-recovered': { guards: 'nothing' },
  'masters-can-lead': { guards: 'quorum' },
  'masters-can-start': { guards: 'quorum' },
  'masters-reach-agent': { guards: 'tasks' },
  'member-can-stop': { guards: 'quorum', onlySeesFailure: true, asksOtherNodes: true },
  'member-has-settings': { guards: 'nothing' },
  'member-has-snapshot': { guards: 'data' },
  'member-is-filled': { guards: 'quorum' },
  'members-can-start': { guards: 'node', writes: true },
  'members-can-upgrade': { guards: 'node' },
  'members-ready': { guards: 'data' },
  'members-serve': { guards: 'quorum', onlySeesFailure: true },
  'no-deployments': { guards: 'nothing' },
  'no-running-step': { guards: 'nothing' },
  'node-is-well': { guards: 'nothing', onlySeesFailure: true },
  'old-masters-silent': { guards: 'data' },
  'one-mesos-leader': { guards: 'nothing', onlySeesFailure: true },
  'one-version': { guards: 'nothing' },
  'operator-agrees': { guards: 'nothing' },
  'others-are-well': { guards: 'quorum', onlySeesFailure: true, asksOtherNodes: true },
  'others-can-fill': { guards: 'data' },
  'overlay-subnets': { guards: 'nothing' },
  'plans-complete': { guards: 'tasks', followsTasks: true },
  'ready-for-swap': { guards: 'data' },
  'registrar-recovered': { guards: 'quorum', onlySeesFailure: true },
  'restored-data-serves': { guards: 'data' },
  'same-as-model': { guards: 'nothing' },
  'same-machine': { guards: 'data' },
  'same-server': { guards: 'nothing' },
  'script-reachable': { guards: 'nothing' },
  'server-can-stop': { guards: 'quorum', asksOtherNodes: true },
  'server-has-joined': { guards: 'quorum' },
  'server-is-dead': { guards: 'quorum' },
  'server-kept-data': { guards: 'data', explainsOutage: true },
  'servers-can-elect': { guards: 'quorum' },
  'servers-have-lists': { guards: 'quorum' },
  'servers-in-sync': { guards: 'quorum' },
  'service-answers': { guards: 'nothing' },
  'services-can-start': { guards: 'quorum' },
  'still-healthy': { guards: 'rollout' },
  'store-writable': { guards: 'nothing', writes: true },
  'subtree-as-backup': { guards: 'nothing' },
  'survives-reboot': { guards: 'node' },
  'tasks-kept': { guards: 'nothing' },
  'tasks-return': { guards: 'tasks' },
  'tasks-survive': { guards: 'tasks' },
  'version-reads-data': { guards: 'data' },
  // A plan that accepts a loss of unknown size has none.
  'volumes-kept': { guards: 'data', followsTasks: true },
  'zookeeper-at-rest': { guards: 'nothing' },
  'zookeeper-quorum': { guards: 'quorum', onlySeesFailure: true },
}

const traitsByName: ReadonlyMap<string, CheckTraits> = new Map(Object.entries(checks))

/** A journal of another release may have a check that is not in the table. It has no traits. */
export const getCheckTraits = (check: CheckData | undefined): CheckTraits =>
  traitsByName.get(check?.ask ?? '') ?? { guards: 'nothing' }
