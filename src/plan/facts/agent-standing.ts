// How an agent stands with Mesos, and whether somebody wanted it so.

import { listSome } from '../../base/text/list-some.ts'
import type { NodeName } from '../types.ts'

/**
 * `not active`: it is stopped, or has lost its connection; Mesos still waits for it. The last three are an operator's
 * doing: it gets no new tasks, and Mesos doesn't say whether it runs.
 */
export type AgentStanding = 'active' | 'not active' | 'draining' | 'drained' | 'deactivated'

interface Standing {
  readonly standing: AgentStanding
}

export const isDeactivated = ({ standing }: Standing): boolean => standing !== 'active' && standing !== 'not active'

/** `a3 drained, a7 deactivated`; empty if there are none. */
export const sayDeactivated = (agents: readonly (Standing & { readonly name: NodeName })[]): string =>
  listSome(agents.filter(isDeactivated).map(({ name, standing }) => `${name} ${standing}`))
