// Asks services what only they know: whether an SDK service has finished its plans, and whether Kafka is in sync.

import { errorMessage } from '../../base/errors.ts'
import type { ClusterContext } from '../../cluster/context/cluster-context.ts'
import { normalizeServiceName, serviceZnodePrefix } from '../../cluster/dcos/service-name.ts'
import { outsideRun } from '../../cluster/gates/checker.ts'
import { mergeFailures } from '../../cluster/gates/every-node.ts'
import { plansCompleteCheck } from '../../operations/frameworks/plans-complete-gate.ts'
import { kafkaInSyncCheck } from '../../operations/maintain/kafka-gate.ts'
import { getServiceName } from '../../plan/facts/may-go-down.ts'
import type { Service } from '../../plan/facts/services.ts'
import type { SeenTask } from '../../plan/facts/task-ledger.ts'
import { type CheckVerdict, listDifferences } from '../../plan/types.ts'
import { sanitizeServiceName } from '../../plan/values.ts'
import { passVerdict, unknownVerdict } from '../../plan/verdict.ts'
import { waitSuggestion } from './ledger.ts'

/** A failure that is alone stays as it is, so that it may still flap, or only warn. */
export function mergeVerdicts(verdicts: readonly CheckVerdict[], observed: string): CheckVerdict {
  const failures = verdicts.filter(({ passed }) => !passed)
  const serious = failures.filter(({ waiting }) => waiting !== 'only-warns')
  const [first, second] = serious.length > 0 ? serious : failures.slice(0, 1)
  if (first) return (second && mergeFailures(serious, first.expected)) ?? first
  const warning = verdicts.flatMap(verdict => verdict.warning ?? []).join('; ')
  return passVerdict(observed, verdicts[0]?.expected ?? observed, warning)
}

/** Passes over those that are no SDK service. */
export async function askSdkPlans(
  ctx: ClusterContext,
  services: readonly Service[],
  signal: AbortSignal,
): Promise<readonly CheckVerdict[]> {
  const verdicts: CheckVerdict[] = []
  for (const service of services) {
    if (service.schedulerAppId === undefined) continue
    const name = getServiceName(service)
    const verdict = await plansCompleteCheck(
      { type: 'plans-complete', app: service.schedulerAppId },
      ctx,
      outsideRun(signal),
    ).catch(
      (error: unknown): CheckVerdict =>
        unknownVerdict(`the plans can't be read: ${errorMessage(error)}`, 'its plans are complete'),
    )
    if (!verdict.passed) verdicts.push({ ...verdict, observed: `in ${name}, ${verdict.observed}` })
  }
  return verdicts
}

/**
 * A broker runs long before it has caught up. DC/OS' package calls it `kafka-0-broker`, and by default keeps its znodes
 * in the masters' ZooKeeper (mesosphere/dcos-commons CuratorUtils.getServiceRootPath).
 */
export async function askKafka(
  ctx: ClusterContext,
  tasks: readonly Pick<SeenTask, 'name' | 'service' | 'isApp'>[],
  signal: AbortSignal,
): Promise<readonly CheckVerdict[]> {
  const verdicts: CheckVerdict[] = []
  const brokers = tasks.filter(({ name, service, isApp }) => !isApp && /kafka/i.test(name.slice(0, -service.length)))
  for (const service of new Set(brokers.map(broker => broker.service))) {
    const roots = [`${serviceZnodePrefix}${normalizeServiceName(service)}`]
    const verdict = await kafkaInSyncCheck({ type: 'kafka-in-sync', roots }, ctx, outsideRun(signal))
    const { passed, unknown, observed, expected } = verdict
    const name = sanitizeServiceName(service)
    const warning = `${name} has no topics in the masters' ZooKeeper, so its replicas were not asked`
    if (unknown) verdicts.push(passVerdict(observed, expected, warning))
    else if (!passed)
      verdicts.push({
        passed,
        observed: `${name} has ${observed}`,
        expected,
        suggestion: waitSuggestion,
        differences: listDifferences(verdict).map(lag => `${name} lags: ${lag}`),
      })
  }
  return verdicts
}
