// The parts of a restore or a recovery that keep persistent volumes.

import type { Action } from '../src/plan/actions.ts'
import { forbidOverride, gate, step } from '../src/plan/builders.ts'
import type { Check } from '../src/plan/checks.ts'
import type { Gate, GateTiming, Step } from '../src/plan/types.ts'
import type { VolumeGuard } from '../src/plan/volumes.ts'

/** They stand right before the step after which a scheduler can read the restored data. */
export const keepVolumesParts = (
  guard: VolumeGuard | undefined,
  timing: GateTiming,
): readonly (Step<Action> | Gate<Check>)[] => [
  ...(guard?.deactivate ?? []).map(({ node, id }) =>
    step(`deactivate-${node}`, `Deactivate ${node}, to keep its volumes`, {
      type: 'deactivate-agent',
      node,
      id,
      keepsVolumes: true,
    }),
  ),
  ...volumesKeptGates('volumes', guard, timing),
]

export const volumesKeptGates = (
  id: string,
  guard: VolumeGuard | undefined,
  timing: GateTiming,
): readonly Gate<Check>[] =>
  guard?.check
    ? [
        forbidOverride(
          'a volume is the only copy of its data',
          gate(id, 'No persistent volume is lost without your word', guard.check, { ...timing, steady: 0 }),
        ),
      ]
    : []
