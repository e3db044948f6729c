// Delays a deployment while Marathon is at its limit of concurrent deployments.

import { setTimeout as wait } from 'node:timers/promises'
import { Failed } from '../../../base/errors.ts'
import type { Service } from '../../../clients/http/service.ts'
import { TooManyDeployments } from '../../../clients/marathon/begin-deployment.ts'
import { deployments } from '../../../clients/marathon/marathon.ts'
import { sayWhyWaiting, waitingDeployments } from '../../../clients/marathon/waiting-deployments.ts'
import { quoteIfNeeded } from '../../../clients/ssh/quote.ts'
import type { World } from '../../../cluster/context/world.ts'
import { leadingMarathon } from '../../../cluster/discovery/marathon.ts'
import type { Performer } from '../../../engine/ports.ts'

const pollIntervalMs = 2_000

/**
 * Wraps a handler to retry while Marathon has too many deployments. It probes before each retry, because others may
 * change the app meanwhile.
 */
export const whenItFits = <A extends { readonly do: string; readonly within: number }>(
  does: Performer<A, World>,
): Performer<A, World> => ({
  ...does,
  async perform(action, world, context) {
    const begun = performance.now()
    let last = ''
    for (;;) {
      try {
        return await does.perform(action, world, context)
      } catch (error) {
        if (!(error instanceof TooManyDeployments)) throw error
      }
      const { state, advice } = await crowding((await leadingMarathon(world)).marathon)
      if (performance.now() - begun > action.within * 1000) throw new Failed(`${state}. ${advice}`)
      if (state !== last) context.say(state)
      last = state
      await wait(pollIntervalMs, undefined, { signal: context.signal })
      const found = await does.look(action, world, context)
      if (typeof found === 'object') throw new Failed(found.unclear)
    }
  },
})

async function crowding(marathon: Service) {
  const running = await deployments(marathon)
  const waiting = await waitingDeployments(marathon, running)
  const reasons = sayWhyWaiting(waiting)
  return {
    state: `Marathon runs ${running.length} deployments and allows no more${reasons}`,
    // Suggest --stop, because at its limit Marathon refuses rollbacks too.
    advice: `Give them what they need, or stop one: \`dcosctl apps cancel --stop ${quoteIfNeeded((waiting[0] ?? running[0])?.id ?? 'ID')}\``,
  }
}
