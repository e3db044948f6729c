// Suggests next steps after a backup was compared with the cluster.
import { points } from '../../base/text/wrap.ts'
import { quoteIfNeeded } from '../../clients/ssh/quote.ts'
import type { World } from '../../cluster/context/world.ts'
import { sayEarlierStates } from './earlier-states.ts'
import type { ResourceChange } from './resources.ts'

/** These services delete their own znodes all the time. */
const ofServices = /^\/(marathon|metronome|mesos|dcosctl|zookeeper)$/

/**
 * Returns suggestions for restoring what is missing, or '' if there are none. `deleted` holds the top-level paths under
 * which znodes were deleted.
 */
export async function sayWhatNext(
  world: World,
  backup: string,
  { deleted, changes }: { readonly deleted: ReadonlySet<string>; readonly changes: readonly ResourceChange[] },
  { path, identity }: { readonly path?: string | undefined; readonly identity?: string | undefined },
): Promise<string> {
  if (path !== undefined) return deleted.size > 0 ? '' : sayEarlierStates(world, backup, { path }, identity)
  const lacksApps = changes.some(({ name, change }) => name.startsWith('/') && change === 'removed')
  const lost = [
    ...[...deleted].filter(top => !ofServices.test(top)).map(top => `path:${top}`),
    ...(lacksApps ? ['marathon'] : []),
  ]
  if (lost.length === 0) return sayEarlierStates(world, backup, { group: '/' }, identity)
  const next = lost.map(
    only =>
      `unless it was meant to go, restore what is missing:  dcosctl restore ${backup} --only ${quoteIfNeeded(only)}`,
  )
  return ['Try this:', ...points(next)].join('\n')
}
