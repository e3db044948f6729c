// Estimates how long a node-by-node plan will take, and explains the estimate.
import { formatDuration } from '../base/text/durations.ts'
import { getRunbookTraits } from './runbooks.ts'
import { listTopLevelParts, type Plan, type RollingPart, type RollingTimeEstimate } from './types.ts'
import { countBottleneckTurns, countTurns, describeWidth, getAutoWidthRule } from './width.ts'

export const listRollingParts = (plan: Pick<Plan, 'stages'>): readonly RollingPart[] =>
  listTopLevelParts(plan).filter(part => part.kind === 'rolling')

/** Returns the `rolling` parts that take nodes down. */
export const listRollouts = (plan: Pick<Plan, 'stages'>): readonly RollingPart[] =>
  listRollingParts(plan).filter(({ order }) => order !== 'any')

/**
 * Estimates the duration of a node-by-node part. Assumes that the canaries run one at a time, then the soak, then the
 * other nodes in parallel.
 */
export function estimateRollingSeconds(part: RollingPart, { nodes, each }: RollingTimeEstimate): number {
  const canaryCount = Math.min(part.canaries, nodes)
  const otherCount = nodes - canaryCount
  const turns = Math.max(canaryCount + countTurns(part, canaryCount, otherCount), countBottleneckTurns(part, nodes))
  return Math.ceil(turns) * each + (canaryCount > 0 && otherCount > 0 ? part.soak : 0)
}

/** Formats a duration like `about 40 min`. Rounds to minutes, or to five minutes from an hour on. */
export function formatApproximateDuration(seconds: number): string {
  const minutes = Math.max(1, Math.round(seconds / 60))
  return `about ${formatDuration(60 * (minutes < 60 ? minutes : Math.round(minutes / 5) * 5))}`
}

const longRolloutSeconds = 4 * 3600

/** Returns the total and the sentences that explain it, or undefined if the plan has no estimate. */
export function describePlanEstimate(
  plan: Plan,
): { readonly totalText: string; readonly detailLines: readonly string[] } | undefined {
  const rollingPartEstimates = listRollingParts(plan).flatMap(rollingPart => {
    const estimate = plan.estimates?.find(({ of }) => of === rollingPart.id)
    return estimate && estimate.nodes > 0
      ? [{ rolling: rollingPart, estimate, estimatedSeconds: estimateRollingSeconds(rollingPart, estimate) }]
      : []
  })
  if (rollingPartEstimates.length === 0) return undefined
  const partLines = rollingPartEstimates.map(({ rolling, estimate: { nodes, each, run }, estimatedSeconds }) => {
    const timePerNodeText = each < 90 ? `${Math.round(each)} s` : `${Math.round(each / 60)} min`
    const estimateSourceText = run === undefined ? 'a guess from the time limits' : `as in run ${run}`
    const soakText = rolling.soak > 0 && rolling.canaries > 0 && nodes > rolling.canaries ? ', and the soak' : ''
    return `${rolling.title}: ${formatApproximateDuration(estimatedSeconds)} for ${nodes}, ${describeWidth(rolling)}${soakText}; each takes ${timePerNodeText}, ${estimateSourceText}.`
  })
  const bestStopHint =
    rollingPartEstimates.length > 1 && rollingPartEstimates.some(({ rolling }) => rolling.id === 'masters')
      ? ', best when the masters are done'
      : ''
  const estimateSourceSentence = rollingPartEstimates.some(({ estimate }) => estimate.run === undefined)
    ? 'This is a guess until a run is timed'
    : 'This is based on earlier runs'
  const totalSeconds = rollingPartEstimates.reduce((sum, { estimatedSeconds }) => sum + estimatedSeconds, 0)
  const autoSeconds = rollingPartEstimates.reduce((sum, { rolling, estimate }) => {
    const mayWiden = rolling.order === 'as-listed' && !getRunbookTraits(plan).ignoresRolloutSettings
    const autoPart = mayWiden ? { ...rolling, ...getAutoWidthRule(rolling.lanes.length) } : rolling
    return sum + estimateRollingSeconds(autoPart, estimate)
  }, 0)
  const autoHint =
    totalSeconds > longRolloutSeconds && autoSeconds < 0.8 * totalSeconds
      ? ` With \`upgrade.agents.atMost: auto\` it takes ${formatApproximateDuration(autoSeconds)}, but a fault that shows only after hours can then reach every agent.`
      : ''
  return {
    totalText: `${formatApproximateDuration(totalSeconds).replace('about', 'About')} for all nodes. ${estimateSourceSentence}.${autoHint}`,
    detailLines: [
      ...partLines,
      `You can stop with Ctrl-C after any node${bestStopHint}, and continue later with \`dcosctl run resume\`. The run corrects its estimate with each node.`,
    ],
  }
}
