// Rolls an app back to the version that ran before an unfinished blue-green or canary deployment.

import { gate, nonEmptyStages, stage, step } from '../src/plan/builders.ts'
import type { DcosPlan } from '../src/plan/dcos-plan.ts'
import type { GateTiming } from '../src/plan/types.ts'
import { resumablePlanFields } from './common.ts'
import { buildMarathonLbTrafficCheck, getNextVersionAppId } from './deploy-blue-green.ts'

export interface AppRollbackOptions {
  readonly cluster: DcosPlan['cluster']
  readonly app: string
  /** The version to return to, and how many instances it had. */
  readonly version: string
  readonly instances: number
  /** True if the new version may be serving all traffic, so it must not be removed all at once. */
  readonly hasTraffic: boolean
  readonly balancers: readonly string[]
  readonly patience: GateTiming
}

export function buildAppRollbackPlan(options: AppRollbackOptions): DcosPlan {
  const { cluster, app: id, version, instances, hasTraffic, balancers, patience } = options
  const next = getNextVersionAppId(id)
  const app = { kind: 'app', within: patience.within } as const
  const healthy = () =>
    gate('healthy', `All instances of ${id} are healthy`, { ask: 'apps-settled', apps: [id], pods: [] }, patience)
  return {
    ...resumablePlanFields('roll-back-app', cluster),
    title: `Return ${id} of ${cluster.name} to the version before`,
    notes: [
      `Version ${version}, instances: ${instances}.`,
      `Connections to ${next} are not waited for: its instances get the time to stop that the app sets.`,
    ],
    accepted: [],
    stages: nonEmptyStages(
      stage('old-version', 'Start the old version where it was stopped', [
        step('return', `Return ${id} to version ${version}`, { do: 'return-to-version', ...app, id, version }),
        healthy(),
      ]),
      stage('new-version', 'Remove the new version', [
        ...(hasTraffic
          ? [
              step('one', `Keep one instance of ${next}, so that the others of ${id} get traffic`, {
                do: 'scale-app',
                ...app,
                id: next,
                instances: 1,
                was: null,
              }),
              gate(
                'served',
                `Marathon-LB sends traffic to ${id}`,
                buildMarathonLbTrafficCheck(id, Math.max(1, instances - 1), null, balancers),
                patience,
              ),
            ]
          : []),
        step('remove', `Delete ${next}`, { do: 'remove-app', ...app, id: next, was: null }),
        healthy(),
      ]),
    ),
  }
}
