// Runs health checks in parallel, each with its own time limit.

import { because, Failed, inShort, remedyOf, wrongUsage } from '../base/errors.ts'
import { nodesAtOnce } from '../base/parallel.ts'
import type { Severity } from '../base/severity.ts'
import type { ClusterFile } from '../cluster/config/schema.ts'
import { isEnsemble } from '../cluster/context/kind.ts'
import { masterNames, type World } from '../cluster/context/world.ts'
import { discoverAgents } from '../cluster/discovery/mesos-leader.ts'
import { provesDown } from '../cluster/discovery/outage.ts'
import { useAnswersAgain } from '../cluster/discovery/shared-answer.ts'
import { unlessAborted } from '../engine/countdown.ts'
import type { Verdict } from '../plan/types.ts'
import { checksFor } from './checks/index.ts'
import type { Category, Finding, HealthCheck } from './health-check.ts'
import { type Observed, observe, type Past } from './observed.ts'
import { lastLook, type WaitForNextLook } from './second-look.ts'

/** The result of one check, as `check --json` prints it. Scripts rely on the field names. */
export interface CheckResult extends Omit<Verdict, 'well' | 'remedy'> {
  readonly id: string
  readonly title: string
  readonly category: Category
  readonly severity: Severity
  readonly healthy: boolean
  /** The suggested fix; null if nothing is wrong or no fix is known. */
  readonly remedy: string | null
  /** The separate steps of `remedy`, if it has several. */
  readonly next?: readonly string[]
  /** The id of the cause that explains the failure. */
  readonly cause?: string
  readonly source: string
  readonly seconds: number
}

/** Returns the timeout for one check: a minute, plus three seconds for each batch of nodes. */
export const checkTimeoutMs = (nodes: number): number => 60_000 + Math.floor(nodes / nodesAtOnce) * 3_000

export interface History extends Past {
  /** Saves or prints the metrics that the checks collected. */
  readonly keep?: (seen: Observed) => Promise<void>
}

/** Runs the given checks in parallel and returns their results in the same order. */
export async function runHealthChecks(
  world: World,
  checks: readonly HealthCheck[],
  { keep, ...past }: History = { past: [], period: 0 },
  wait?: WaitForNextLook,
): Promise<readonly CheckResult[]> {
  useAnswersAgain(world)
  // Without a leading master the agents can't be listed, so they are not checked.
  const agents = isEnsemble(world) ? [] : await discoverAgents(world).catch(() => [])
  const requested = checks.map(({ onRequest }) => onRequest?.timeoutMs ?? 0)
  const timeoutMs = Math.max(checkTimeoutMs(masterNames(world).length + agents.length), ...requested)
  const look = () => {
    const signal = AbortSignal.timeout(timeoutMs)
    const observed = observe(world, signal, past)
    return { observed, answer: (check: HealthCheck, limit: number) => answerOf(check.ask(observed, limit), signal) }
  }
  const first = look()
  const { limits } = world.file.checks
  refuseUselessLimits(Object.keys(limits), checksFor(world.file.kind))
  const asked = await Promise.all(
    checks.map(async (check): Promise<CheckResult> => {
      const { id, title, category, severity, source } = check
      const began = performance.now()
      const limit = limits[id] ?? check.limit?.usual ?? 0
      const ask = (isFirst: boolean) => (isFirst ? first : look()).answer(check, limit)
      const { well: healthy, ...finding } = await lastLook(check, ask, wait)
      const [saw, remedy] = [inShort(finding.saw), finding.remedy ?? null]
      const seconds = Math.round(performance.now() - began) / 1000
      return { id, title, category, severity, healthy, ...finding, saw, remedy, source, seconds }
    }),
  )
  await keep?.(first.observed)
  return asked
}

/** Waits for a check's finding. An exception or a timeout becomes a failed finding with the reason. */
async function answerOf(asked: Promise<Finding>, signal: AbortSignal): Promise<Finding> {
  try {
    const answer = await unlessAborted(asked, signal)
    if (answer) return answer.got
    throw new Failed('no answer within the time limit')
  } catch (error) {
    const remedy = remedyOf(error)
    const unknown = !provesDown(error) && ({ unknown: true } as const)
    return { well: false, ...unknown, saw: because(error), wanted: 'an answer', ...(remedy && { remedy }) }
  }
}

/**
 * Returns the checks to run for the given name and flags.
 * @throws DcosctlError USAGE if no check has that name.
 */
export function selectChecks(
  name: string | undefined,
  all: boolean,
  overTime = false,
  kind?: ClusterFile['kind'],
): readonly HealthCheck[] {
  const healthChecks = checksFor(kind)
  if (name === undefined && overTime && !all) return healthChecks.filter(check => check.overTime)
  if (name === undefined) return healthChecks.filter(({ isBasic, onRequest }) => (all ? !onRequest : isBasic))
  refuseUnknown([name], healthChecks)
  return healthChecks.filter(({ id }) => id === name)
}

function refuseUselessLimits(names: readonly string[], healthChecks: readonly HealthCheck[]): void {
  refuseUnknown(names, healthChecks)
  const limited = healthChecks.flatMap(({ id, limit }) => (limit ? [id] : []))
  const useless = names.find(name => !limited.includes(name))
  if (useless === undefined) return
  throw wrongUsage(
    `The cluster file sets a limit for ${useless} under checks.limits, but that check has none.`,
    `remove it; these have one: ${limited.join(', ')}`,
  )
}

function refuseUnknown(names: readonly string[], healthChecks: readonly HealthCheck[]): void {
  const unknown = names.find(name => !healthChecks.some(({ id }) => id === name))
  if (unknown === undefined) return
  throw wrongUsage(`There is no check named ${unknown}.`, `one of: ${healthChecks.map(({ id }) => id).join(', ')}`)
}
