// Says how far the lane of a node has got.
import { type Lane, type LanePart, listLaneSteps } from '../plan/types.ts'
import type { RunState } from './state.ts'

export function hasLaneBegun({ steps }: Pick<RunState, 'steps'>, { parts }: Lane): boolean {
  const hasBegun = (part: LanePart): boolean =>
    part.kind === 'during'
      ? listLaneSteps({ parts: [part] }).some(hasBegun)
      : part.kind === 'step' && steps.get(part.id)?.is !== 'not-started'
  return parts.some(hasBegun)
}

/** Hooks only accompany the work on a node. */
export const hasLaneWorked = (state: Pick<RunState, 'steps'>, { node, parts }: Lane): boolean =>
  hasLaneBegun(state, { node, parts: parts.filter(part => !('isHook' in part)) })

/** Also true if what the lane had begun was taken back, such as a move of instances. That may have ended tasks. */
export const wasLaneTouched = (state: Pick<RunState, 'steps'>, lane: Lane): boolean =>
  hasLaneBegun(state, lane) ||
  lane.parts.some(part => part.kind === 'during' && (state.steps.get(part.open.id)?.attempt ?? 1) > 1)
