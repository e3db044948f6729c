// Decides how a restore by path stops the schedulers whose znodes it changes. They read ZooKeeper only at their start.

import { DcosctlError, errorMessage, OperationError, refusedError } from '../../../base/errors.ts'
import { formatShortList } from '../../../base/text/format.ts'
import { type Suggestion, shell, suggest } from '../../../base/text/suggestion.ts'
import { getInstanceCount } from '../../../clients/marathon/definition.ts'
import { runScriptOrThrow } from '../../../clients/ssh/run-or-throw.ts'
import { type ClusterContext, listMasterNames } from '../../../cluster/context/cluster-context.ts'
import { isEnsemble } from '../../../cluster/context/kind.ts'
import { getSdkServiceName } from '../../../cluster/dcos/service-name.ts'
import { dcosUnits } from '../../../cluster/dcos/units.ts'
import { findMarathonLeader } from '../../../cluster/discovery/marathon/marathon.ts'
import type { MasterScheduler, StoppedSchedulers } from '../../../plan/actions/restore.ts'
import { fetchLiveApps } from '../../apps/app-sources.ts'
import { getSdkRoot } from '../../apps/sdk-root.ts'
import type { TouchedScheduler } from './find-schedulers.ts'
import { listDeploymentsOfApp } from './steps.ts'

const schedulerByRoot: Readonly<Record<string, MasterScheduler>> = {
  '/marathon': 'marathon',
  '/metronome': 'metronome',
}

/** What to stop, or why that is not possible. */
type Stop = Partial<StoppedSchedulers> & { readonly obstacle?: string }

/**
 * Also stops one that is just starting, as far as it can. Returns undefined if there is nothing to stop.
 * @param top the path that is restored
 * @throws DcosctlError REFUSED if one runs that dcosctl can't stop
 */
export async function planSchedulerStop(
  ctx: ClusterContext,
  top: string,
  schedulers: readonly TouchedScheduler[],
): Promise<StoppedSchedulers | undefined> {
  const stops = await Promise.all(
    schedulers
      .filter(({ isChanged }) => isChanged)
      .map(async scheduler => ({ ...scheduler, ...(await findStop(ctx, top, scheduler)) })),
  )
  const blocked = stops.filter(({ obstacle, servers }) => obstacle !== undefined && servers.length > 0)
  if (blocked.length > 0)
    throw refusedError(
      [
        ...blocked.map(
          ({ name, root, servers, obstacle }) =>
            `This changes the znodes at ${root}, and ${name} runs on ${formatShortList(servers)}. dcosctl can't stop it: ${obstacle}.`,
        ),
        'A scheduler that runs would go on with the data in its memory.',
      ],
      ...(top === '/' && !isEnsemble(ctx)
        ? blocked.map(({ root }) => suggest`restore that path first, by itself:  --only path:${root}`)
        : []),
      ...blocked.flatMap(scheduler => suggestStopAndStart(ctx, scheduler)),
    )
  const units = stops.flatMap(stop => stop.units ?? [])
  const app = stops.find(stop => stop.app && !stop.obstacle)?.app
  return units.length > 0 || app ? { units, ...(app && { app }) } : undefined
}

async function findStop(ctx: ClusterContext, top: string, { root, servers }: TouchedScheduler): Promise<Stop> {
  if (isEnsemble(ctx)) return { obstacle: 'it knows only the servers of ZooKeeper' }
  const scheduler = schedulerByRoot[root]
  if (scheduler) return findUnits(ctx, scheduler, servers.length)
  if (getSdkServiceName(root) === undefined) return { obstacle: 'it does not know what runs that scheduler' }
  return findApp(ctx, top, root).catch((error: unknown) => {
    if (!(error instanceof DcosctlError || error instanceof OperationError)) throw error
    return { obstacle: `Marathon can't be asked (${errorMessage(error)})` }
  })
}

/** A unit that somebody has stopped stays so. */
async function findUnits(ctx: ClusterContext, scheduler: MasterScheduler, serverCount: number): Promise<Stop> {
  const askMaster = async (node: string) => {
    const script = 'systemctl show -p ActiveState "$1"'
    const options = { runAs: 'login', args: [dcosUnits[scheduler]], timeoutMs: 30_000 } as const
    const answer = await runScriptOrThrow(await ctx.hosts.host(node), `looking at ${scheduler}`, script, options)
    return /=(inactive|failed)\b/.test(answer) ? [] : [{ node, scheduler }]
  }
  const masters = listMasterNames(ctx)
  const answers = await Promise.allSettled(masters.map(askMaster))
  const units = answers.flatMap(answer => (answer.status === 'fulfilled' ? answer.value : []))
  const silent = masters.filter((_, index) => answers[index]?.status === 'rejected')
  if (silent.length > 0 && serverCount > units.length) return { obstacle: `no answer from ${formatShortList(silent)}` }
  return { units }
}

async function findApp(ctx: ClusterContext, top: string, root: string): Promise<Stop> {
  const [found, other] = (await fetchLiveApps(ctx)).filter(
    each => getSdkRoot(each) === root && getInstanceCount(each.kind, each.definition) > 0,
  )
  if (!found || other) return { obstacle: `Marathon has ${found ? 'several apps' : 'no app'} for it` }
  const app = { id: found.id, instances: getInstanceCount(found.kind, found.definition) }
  if (top === '/') return { app, obstacle: "that would change Marathon's znodes, which are restored too" }
  const { shared } = await listDeploymentsOfApp((await findMarathonLeader(ctx)).marathon, app.id)
  return { app, ...(shared.length > 0 && { obstacle: `a deployment changes ${app.id} together with other apps` }) }
}

function suggestStopAndStart(ctx: ClusterContext, { root, name, app }: TouchedScheduler & Stop): readonly Suggestion[] {
  const scheduler = schedulerByRoot[root]
  const [stop, start] = (['stop', 'start'] as const).map(verb => {
    if (isEnsemble(ctx) && getSdkServiceName(root) === undefined)
      return shell`systemctl ${verb} ${scheduler ?? 'marathon'}`
    return scheduler
      ? shell`dcosctl node exec --masters --sudo -- systemctl ${verb} ${dcosUnits[scheduler]}`
      : shell`dcos marathon app ${verb} ${app?.id ?? 'APP'}`
  })
  return [
    suggest`stop ${name} on all its hosts, and restore again:  ${stop ?? []}`,
    suggest`afterwards, start it:  ${start ?? []}`,
  ]
}
