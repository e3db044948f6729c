// Says how far the lane of a node has got.
import type { Lane } from '../plan/types.ts'
import type { RunState } from './state.ts'

export const hasLaneBegun = ({ steps }: Pick<RunState, 'steps'>, { parts }: Lane): boolean =>
  parts.some(({ kind, id }) => kind === 'step' && steps.get(id)?.is !== 'not-started')

/** Hooks only accompany the work on a node. */
export const hasLaneWorked = (state: Pick<RunState, 'steps'>, { node, parts }: Lane): boolean =>
  hasLaneBegun(state, { node, parts: parts.filter(part => !('isHook' in part)) })
