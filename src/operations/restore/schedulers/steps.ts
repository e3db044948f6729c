// Stops schedulers for a restore by path, and starts them again.

import { withVariables } from '../../../base/shell/script.ts'
import type { HttpService } from '../../../clients/http/service.ts'
import {
  cancelDeploymentWithoutRollback,
  createOrReplaceAppOrPod,
  fetchCurrentDefinition,
  setInstanceCount,
} from '../../../clients/marathon/apps.ts'
import {
  diffDefinitionFields,
  getInstanceCount,
  toSubmittableDefinition,
} from '../../../clients/marathon/definition.ts'
import { fetchMarathonSettingsForApp } from '../../../clients/marathon/live-settings.ts'
import { fetchDeployments } from '../../../clients/marathon/marathon.ts'
import { armRestartTimer, disarmRestartTimer } from '../../../clients/ssh/restart-timer.ts'
import { runScriptOrThrow } from '../../../clients/ssh/run-or-throw.ts'
import type { ActionHandler, ClusterContext } from '../../../cluster/context/cluster-context.ts'
import { dcosUnits } from '../../../cluster/dcos/units.ts'
import { findMarathonLeader } from '../../../cluster/discovery/marathon/marathon.ts'
import type { PinnedBackupObject } from '../../../plan/actions/backup.ts'
import type { StoppedSchedulers } from '../../../plan/actions/restore.ts'
import { waitForAppDeployments } from '../../apps/deploy/follow-deployment.ts'
import { loadDesiredApp } from '../../apps/deploy/load-definition.ts'

type Unit = StoppedSchedulers['units'][number]

export const stopSchedulersHandler: ActionHandler<'stop-schedulers'> = {
  probe: async () => 'absent',

  async perform({ units, app, backAfter }, ctx, stepContext) {
    await onEveryUnit(units, async unit => {
      await armRestartTimer(await ctx.hosts.host(unit.node), {
        ...nameTimer(stepContext.run, unit),
        script: withVariables('systemctl start "$unit"', { unit: dcosUnits[unit.scheduler] }),
        delaySeconds: backAfter,
      })
      await systemctl(ctx, unit, 'stop')
    })
    if (app && (await scale(ctx, app.id, 0)))
      await waitForAppDeployments(ctx, { kind: 'app', id: app.id, within: backAfter }, stepContext)
    return 'stopped'
  },
}

/** It does not wait: an app may have no place, and the gates after it say so. */
export const startSchedulersHandler: ActionHandler<'start-schedulers'> = {
  probe: async () => 'absent',

  async perform({ units, app, settings }, ctx, { run, stepsToAwait = [] }) {
    await onEveryUnit(units, async unit => {
      await systemctl(ctx, unit, 'start', '--no-block')
      // Its timer or a boot has started it earlier, maybe in the middle of the restore.
      if ((await disarmRestartTimer(await ctx.hosts.host(unit.node), nameTimer(run, unit))) !== 'disarmed')
        await systemctl(ctx, unit, 'restart', '--no-block')
    })
    // With the restored znodes and fewer nodes in its settings, it would decommission the others.
    const hasRestoreBegun = stepsToAwait.length > 1
    if (app && settings && hasRestoreBegun) await putSettings(ctx, app.id, settings)
    else if (app) await scale(ctx, app.id, app.instances)
    return 'started'
  },
}

const nameTimer = (run: string, { scheduler }: Unit) => ({ run, part: `stopped/${scheduler}` })

/** Lets all finish before it throws, so that no stop arrives after the start. */
async function onEveryUnit(units: readonly Unit[], work: (unit: Unit) => Promise<void>): Promise<void> {
  for (const result of await Promise.allSettled(units.map(work))) if (result.status === 'rejected') throw result.reason
}

async function systemctl(ctx: ClusterContext, { node, scheduler }: Unit, ...words: readonly string[]): Promise<void> {
  const args = [...words, dcosUnits[scheduler]]
  const options = { runAs: 'root', args, timeoutMs: 180_000 } as const
  await runScriptOrThrow(await ctx.hosts.host(node), `systemctl ${args.join(' ')}`, 'systemctl "$@"', options)
}

/** Returns the ids of the deployments that change only this app, and of those that change others too. */
export async function listDeploymentsOfApp(marathon: HttpService, appId: string) {
  const deployments = (await fetchDeployments(marathon)).filter(({ affectedApps }) => affectedApps.includes(appId))
  const { own = [], shared = [] } = Object.groupBy(deployments, ({ affectedApps, affectedPods }) =>
    affectedApps.length + affectedPods.length > 1 ? 'shared' : 'own',
  )
  return { own: own.map(({ id }) => id), shared: shared.map(({ id }) => id) }
}

/** A deployment that waits for an agent would lock the app for ever. Its definition stays. */
async function endOwnDeployments(marathon: HttpService, appId: string): Promise<void> {
  for (const id of (await listDeploymentsOfApp(marathon, appId)).own)
    await cancelDeploymentWithoutRollback(marathon, id)
}

/** Returns false if there is no such app. */
async function scale(ctx: ClusterContext, appId: string, instances: number): Promise<boolean> {
  const { marathon } = await findMarathonLeader(ctx)
  const live = await fetchCurrentDefinition(marathon, 'app', appId)
  if (live && getInstanceCount('app', live) !== instances) {
    await endOwnDeployments(marathon, appId)
    await setInstanceCount(marathon, 'app', live, instances)
  }
  return live !== undefined
}

async function putSettings(ctx: ClusterContext, appId: string, source: PinnedBackupObject): Promise<void> {
  const { marathon } = await findMarathonLeader(ctx)
  const [{ definition }, live, marathonSettings] = await Promise.all([
    loadDesiredApp(ctx, source, 'app', appId),
    fetchCurrentDefinition(marathon, 'app', appId),
    fetchMarathonSettingsForApp(marathon, appId),
  ])
  if (live && diffDefinitionFields('app', definition, live, marathonSettings).length === 0) return
  await endOwnDeployments(marathon, appId)
  await createOrReplaceAppOrPod(marathon, 'app', toSubmittableDefinition(definition), live, marathonSettings)
}
