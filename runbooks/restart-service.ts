// Restarts one hung service. The cluster need not be healthy, because the service is already unusable.
import type { NodeService } from '../src/plan/actions.ts'
import { gate, nonEmptyStages, omitFalse, stage, step } from '../src/plan/builders.ts'
import type { DcosPlan } from '../src/plan/dcos-plan.ts'
import type { TaskFacts } from '../src/plan/facts/tasks.ts'
import type { AcceptedRisk, GateTiming, NodeName } from '../src/plan/types.ts'
import { summarizeEndingTasks } from './tasks.ts'

export interface RestartServiceOptions {
  readonly cluster: DcosPlan['cluster']
  readonly node: NodeName
  readonly service: NodeService
  readonly reason: string
  readonly patience: GateTiming
  /** What the restart of an agent does to its tasks. */
  readonly loss?: { readonly tasks: TaskFacts; readonly accepted: readonly AcceptedRisk[] } | 'unknown' | undefined
}

const serviceNames = {
  zookeeper: 'ZooKeeper',
  mesos: 'the Mesos master',
  marathon: 'Marathon',
  agent: 'the Mesos agent',
}

export function buildRestartServiceOnNodePlan(options: RestartServiceOptions): DcosPlan {
  const { cluster, node, service, reason, patience, loss } = options
  const title = `Restart ${serviceNames[service]} on ${node}`
  const check = { ask: 'service-answers', node, service } as const
  return {
    format: 1,
    runbook: 'restart-service',
    // Take only a reading lock that works without ZooKeeper: it may have no quorum, and an upgrade may be paused
    // because of this service.
    lock: 'reading-without-zookeeper',
    onFailure: 'end',
    cluster,
    title,
    ...(typeof loss === 'object' && summarizeEndingTasks(loss.tasks)),
    notes: omitFalse(
      `Reason: ${reason}`,
      'A service that somebody has stopped stays stopped.',
      loss === 'unknown' && "Mesos has no leader that answers, so dcosctl can't tell whether tasks will end.",
    ),
    accepted: typeof loss === 'object' ? loss.accepted : [],
    stages: nonEmptyStages(
      stage('restart', title, [
        gate('hangs', 'It does not answer', { ...check, answers: false }, { ...patience, within: 0, steady: 0 }),
        step('restart', 'Restart it', {
          do: 'restart-node',
          node,
          role: service === 'agent' ? 'agent' : 'master',
          service,
        }),
        gate('answers', 'It answers again', { ...check, answers: true }, patience),
      ]),
    ),
  }
}
