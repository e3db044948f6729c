// Replaces an app without downtime, by running a second app behind Marathon-LB.

import type { AppDefinitionSource } from '../src/plan/actions/app.ts'
import { gate, nonEmptyStages, stage, step } from '../src/plan/builders.ts'
import type { Check } from '../src/plan/checks.ts'
import type { DcosPlan } from '../src/plan/dcos-plan.ts'
import { changeNote, toPlanNotes } from '../src/plan/notes.ts'
import type { Gate, GateTiming } from '../src/plan/types.ts'
import { resumablePlanFields } from './common.ts'

/** Returns the id of the temporary app that runs the new version until app `appId` is updated. */
export const getNextVersionAppId = (appId: string): string => `${appId}-next`

export interface BlueGreenOptions {
  /** The number of canary instances to run before the operator decides; undefined for no canary. */
  readonly canary: number | undefined
  /** The ids of the Marathon-LB apps. */
  readonly lbAppIds: readonly string[]
}

interface ReplacedApp {
  readonly id: string
  readonly version: string
  readonly instancesNow: number
  readonly instancesThen: number
}

/**
 * Returns the steps and gates of a blue-green deployment. Marathon can't rename an app, so the new version takes the
 * traffic under a temporary id, then replaces the old version under the app's own id, and takes the traffic back.
 */
export function buildBlueGreenSteps(
  { id, version: oldVersion, instancesNow, instancesThen: wantedInstanceCount }: ReplacedApp,
  newDefinitionSource: AppDefinitionSource,
  { canary, lbAppIds }: BlueGreenOptions,
  timing: GateTiming,
) {
  const nextAppId = getNextVersionAppId(id)
  const part = (partIdSuffix: string) => `${id.slice(1)}/${partIdSuffix}`
  const app = { kind: 'app', within: timing.within } as const
  const buildSettledGate = (name: string, appId: string) =>
    gate(part(name), `All instances of ${appId} are healthy`, { type: 'apps-settled', apps: [appId], pods: [] }, timing)
  const buildTrafficGate = (gateName: string, targetAppId: string, instanceCount: number, drainedApp: string | null) =>
    gate(
      part(gateName),
      formatTrafficTitle(targetAppId, drainedApp),
      buildMarathonLbTrafficCheck(targetAppId, instanceCount, drainedApp, lbAppIds),
      timing,
    )
  return [
    step(part('start'), `Start the new version of ${id} beside the old one, as ${nextAppId}`, {
      type: 'start-beside',
      ...app,
      id: nextAppId,
      beside: id,
      instances: canary ?? wantedInstanceCount,
      source: newDefinitionSource,
      was: oldVersion,
    }),
    buildSettledGate('started', nextAppId),
    ...(canary === undefined
      ? []
      : [
          buildTrafficGate('canary', nextAppId, canary, null),
          canaryDecisionGate(part('decision'), id, canary, instancesNow),
          step(part('all'), `Start all ${wantedInstanceCount} instances of ${nextAppId}`, {
            type: 'scale-app',
            ...app,
            id: nextAppId,
            instances: wantedInstanceCount,
            was: null,
          }),
          buildSettledGate('all-started', nextAppId),
        ]),
    buildTrafficGate('moved', nextAppId, wantedInstanceCount, id),
    step(part('stop'), `Stop the old version of ${id}`, {
      type: 'scale-app',
      ...app,
      id,
      instances: 0,
      was: oldVersion,
    }),
    step(part('replace'), `Start the new version as ${id}`, {
      type: 'put-app',
      ...app,
      id,
      source: newDefinitionSource,
      was: oldVersion,
      rollBack: true,
      after: nextAppId,
    }),
    buildSettledGate('replaced', id),
    buildTrafficGate('moved-back', id, wantedInstanceCount, nextAppId),
    step(part('remove'), `Delete ${nextAppId}`, { type: 'remove-app', ...app, id: nextAppId, was: null }),
  ]
}

const formatTrafficTitle = (to: string, fromApp: string | null): string =>
  fromApp === null ? `Marathon-LB sends traffic to ${to}` : `Marathon-LB has moved all traffic from ${fromApp} to ${to}`

const buildMarathonLbTrafficCheck = (
  appId: string,
  instanceCount: number,
  drainedAppId: string | null,
  lbAppIds: readonly string[],
): Check => ({ type: 'gets-traffic', app: appId, instances: instanceCount, drained: drainedAppId, balancers: lbAppIds })

/**
 * Returns the gate that waits for the operator to accept the canary. The gate is checked only once, without polling.
 */
const canaryDecisionGate = (gateId: string, appId: string, instances: number, oldInstanceCount: number): Gate<Check> =>
  gate(
    gateId,
    `Pause until you decide whether the new version of ${appId} replaces the old one`,
    { type: 'operator-agrees', app: appId, canary: getNextVersionAppId(appId), instances, of: oldInstanceCount },
    { within: 0, every: 1, steady: 0 },
  )

export const formatBlueGreenPlanNote = ({ id, instancesThen }: Pick<ReplacedApp, 'id' | 'instancesThen'>): string =>
  `${id}: the new version first runs beside the old one as ${getNextVersionAppId(id)}, which is deleted at the end. Until then agents need room for ${instancesThen} more instances. Each instance starts twice.`

export interface AppRollbackOptions {
  readonly cluster: DcosPlan['cluster']
  readonly app: string
  /** The version to return to, and how many instances it had. */
  readonly version: string
  readonly instances: number
  /** True if the new version may be serving all traffic, so it must not be removed all at once. */
  readonly nextHasTraffic: boolean
  readonly balancerAppIds: readonly string[]
  readonly timing: GateTiming
}

/** Rolls an app back to the version that ran before an unfinished blue-green or canary deployment. */
export function buildAppRollbackPlan(options: AppRollbackOptions): DcosPlan {
  const { cluster, app: id, version, instances, nextHasTraffic, balancerAppIds, timing } = options
  const nextAppId = getNextVersionAppId(id)
  const actionFields = { kind: 'app', within: timing.within } as const
  const buildHealthyGate = () =>
    gate('healthy', `All instances of ${id} are healthy`, { type: 'apps-settled', apps: [id], pods: [] }, timing)
  return {
    ...resumablePlanFields('roll-back-app', cluster),
    title: `Return ${id} of ${cluster.name} to the version before`,
    notes: toPlanNotes([
      changeNote(`Version ${version}, instances: ${instances}.`),
      `Connections to ${nextAppId} are not waited for: its instances get the time to stop that the app sets.`,
    ]),
    accepted: [],
    stages: nonEmptyStages(
      stage('old-version', 'Start the old version where it was stopped', [
        step('return', `Return ${id} to version ${version}`, {
          type: 'return-to-version',
          ...actionFields,
          id,
          version,
        }),
        buildHealthyGate(),
      ]),
      stage('new-version', 'Remove the new version', [
        ...(nextHasTraffic
          ? [
              step('one', `Keep one instance of ${nextAppId}, so that the others of ${id} get traffic`, {
                type: 'scale-app',
                ...actionFields,
                id: nextAppId,
                instances: 1,
                was: null,
              }),
              gate(
                'served',
                `Marathon-LB sends traffic to ${id}`,
                buildMarathonLbTrafficCheck(id, Math.max(1, instances - 1), null, balancerAppIds),
                timing,
              ),
            ]
          : []),
        step('remove', `Delete ${nextAppId}`, { type: 'remove-app', ...actionFields, id: nextAppId, was: null }),
        buildHealthyGate(),
      ]),
    ),
  }
}
