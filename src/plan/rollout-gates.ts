// The gates that ask whether a rollout of DC/OS is still healthy.

import type { GateTiming, NodeName } from './types.ts'

export const stillHealthyGate = (
  id: string,
  { within, every }: GateTiming,
  nextStop: { readonly node?: NodeName; readonly isRepair?: true } = {},
) =>
  ({
    kind: 'gate',
    id,
    title: 'The cluster is still healthy',
    check: { type: 'still-healthy', ...nextStop },
    patience: { within, every, steady: 0 },
  }) as const

/** The time to allow for DC/OS' checks on so many agents: ten seconds for each 50, which are asked at once. */
export const estimateAgentChecksSeconds = (agentCount: number): number => Math.floor(agentCount / 50) * 10

/** Stands right before a step that takes its node down. */
export const guardGate = (id: string, node: NodeName, timing: GateTiming, isRepair?: true) =>
  ({ ...stillHealthyGate(id, timing, { node, ...(isRepair && { isRepair }) }), guardsRollout: true }) as const

export const healthyBeforeTurnGate = (id: string, node: NodeName, timing: GateTiming) =>
  ({
    ...stillHealthyGate(id, timing),
    title: `${node} is healthy beforehand`,
    check: { type: 'healthy-before-turn', node },
  }) as const
