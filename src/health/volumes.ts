// Finds persistent volumes that no scheduler knows, and instances that wait for a lost one.

import { formatShortList } from '../base/text/format.ts'
import { type Suggestion, suggest } from '../base/text/suggestion.ts'
import { marathonPort } from '../clients/marathon/marathon.ts'
import type { ClusterContext } from '../cluster/context/cluster-context.ts'
import { compareVolumes, type UnknownVolume, type WaitingInstance } from '../cluster/dcos/volumes.ts'
import { fetchSummaryFromLeader } from '../cluster/discovery/frameworks.ts'
import { fetchVolumes, readLiveSchedulerZnodes, walkSchedulerZnodes } from '../cluster/discovery/volumes.ts'
import { omitFalse } from '../plan/builders.ts'
import { loseVolumesRisk } from '../plan/volumes.ts'
import type { DiagnosedCause } from './cluster-status.ts'

export const volumesCauseId = 'volumes-unknown'

type VolumeCause = Pick<DiagnosedCause, 'says' | 'next'>

export interface VolumeProblems {
  readonly volumeCount: number
  readonly causes: readonly VolumeCause[]
  readonly waitingServices: readonly string[]
}

export async function findVolumeProblems(ctx: ClusterContext): Promise<VolumeProblems> {
  const seen = await fetchVolumes(ctx)
  // Where no volume is left to lose, other checks say that ZooKeeper is down, and which apps lack instances.
  const znodes =
    seen.volumes.length > 0
      ? await readLiveSchedulerZnodes(ctx)
      : ((await walkSchedulerZnodes(ctx).catch(() => [])) ?? [])
  const compare = (...args: Parameters<typeof compareVolumes>) => {
    const { destroyed, orphaned, waiting } = compareVolumes(...args)
    return { unknown: destroyed.filter(({ isReleased }) => !isReleased), orphaned, waiting }
  }
  const first = compare(seen, znodes)
  const volumeCount = seen.volumes.length
  if (Object.values(first).flat().length === 0) return { volumeCount, causes: [], waitingServices: [] }
  // A volume that was just being created or destroyed looks different the second time.
  const second = compare(await fetchVolumes(ctx), await readLiveSchedulerZnodes(ctx))
  const isInFirst = ({ id }: UnknownVolume) => [...first.unknown, ...first.orphaned].some(other => other.id === id)
  const waiting = second.waiting.filter(({ task }) => first.waiting.some(other => other.task === task))
  // A Marathon may keep its state at a path of its own.
  const frameworks = (await fetchSummaryFromLeader(ctx)).listFrameworks()
  const hasNoScheduler = ({ frameworkId }: UnknownVolume) =>
    !frameworks.some(({ id, canLaunchTasks }) => id === frameworkId && canLaunchTasks)
  const orphaned = second.orphaned.filter(isInFirst).filter(hasNoScheduler)
  const causes = omitFalse<VolumeCause>(
    ...[...Map.groupBy(second.unknown.filter(isInFirst), ({ isDeactivated }) => isDeactivated).values()].map(
      describeUnknown,
    ),
    waiting.length > 0 && {
      says: `Instances of ${listServices(waiting)} wait for a persistent volume that no agent has.`,
      next: waiting.slice(0, 3).map(instance => suggestEmptyStart(instance, ctx)),
    },
    orphaned.length > 0 && {
      says: `No scheduler has the persistent volumes of ${listPlaces(orphaned)}. They stay reserved.`,
      next: [suggest`see what is reserved, and how to free it:  dcosctl frameworks list`],
    },
  )
  return { volumeCount, causes, waitingServices: waiting.map(({ service }) => service) }
}

const listServices = (items: readonly WaitingInstance[]): string =>
  formatShortList([...new Set(items.map(({ service }) => service))])
const listPlaces = (volumes: readonly UnknownVolume[]): string =>
  formatShortList([...new Set(volumes.map(({ service, node }) => `${service} on ${node}`))])

function describeUnknown(volumes: readonly UnknownVolume[]): VolumeCause {
  const nodes = [...new Set(volumes.map(({ node }) => node))]
  const isKept = volumes[0]?.isDeactivated
  return {
    says: `The scheduler does not know the persistent volumes of ${listPlaces(volumes)}. It destroys them ${isKept ? `as soon as you activate ${formatShortList(nodes)}` : 'when it next starts something in their role'}.`,
    next: [
      suggest`to get them back after a restore, undo that:  dcosctl run rollback RUN`,
      'to keep the restore too, see "Persistent volumes" in the manual',
      ...omitFalse(
        isKept === true &&
          suggest`or lose the data:  dcosctl node activate ${nodes} --accept ${loseVolumesRisk} --reason '…'`,
      ),
    ],
  }
}

function suggestEmptyStart({ service, task, kind, root }: WaitingInstance, { file }: ClusterContext): Suggestion {
  const label = `if the data is lost, start ${service} with an empty volume`
  if (kind === 'sdk') return `${label}: replace the pod of its task ${task}, with \`pod replace\` of its own CLI`
  const path =
    kind === 'app'
      ? `/v2/apps${service}/tasks/${task}`
      : `/v2/pods${service}::instances/${task.replace(/(?<=-[0-9a-f]{12})\..*/, '')}`
  const [master] = file.masters
  return root === '/marathon' && master
    ? suggest`${label}:  dcosctl node exec ${master.name} -- curl -sS -X DELETE ${`${master.address}:${marathonPort}${path}?wipe=true`}`
    : `${label}: send DELETE ${path}?wipe=true to the Marathon of ${root}`
}
