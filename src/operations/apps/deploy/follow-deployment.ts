// Waits for a Marathon deployment to end. The deployment continues even if dcosctl exits.

import { setTimeout as wait } from 'node:timers/promises'
import { because, Failed } from '../../../base/errors.ts'
import { deploymentsOf } from '../../../clients/marathon/apps.ts'
import { deployments } from '../../../clients/marathon/marathon.ts'
import { deploymentProgress } from '../../../clients/marathon/unhealthy-apps.ts'
import { waitingDeployments } from '../../../clients/marathon/waiting-deployments.ts'
import type { World } from '../../../cluster/context/world.ts'
import { leadingMarathon } from '../../../cluster/discovery/marathon.ts'
import type { StepContext } from '../../../engine/ports.ts'
import type { ActionOf } from '../../../plan/actions.ts'
import { sayTime } from '../../../plan/say-time.ts'

type OneApp = Pick<ActionOf<'put-app'>, 'kind' | 'id' | 'within'>

const pollIntervalMs = 1_000

export class DeploymentStalled extends Failed {
  override readonly name = 'DeploymentStalled'
  /** A description of how far the deployment got. */
  readonly saw: string
  readonly deployments: readonly string[]

  constructor(saw: string, deployments: readonly string[]) {
    super(`${saw}. It continues, and \`dcosctl run resume\` waits for it`)
    this.saw = saw
    this.deployments = deployments
  }
}

/**
 * Waits until no deployment affects this app. Keeps polling while Marathon has no leader.
 * @throws DeploymentStalledError if it takes too long
 */
export async function followDeployments(world: World, app: OneApp, { signal, say }: StepContext): Promise<void> {
  const { kind, id, within } = app
  const begun = performance.now()
  let told = ''
  const tell = (text: string) => {
    if (text !== told) say(text)
    told = text
  }
  for (;;) {
    signal.throwIfAborted()
    let underWay: readonly string[]
    try {
      const { marathon } = await leadingMarathon(world)
      underWay = await deploymentsOf(marathon, kind, id)
      if (underWay.length === 0) return
      const progress = await deploymentProgress(marathon, kind, id)
      if (progress !== undefined) tell(`${id}: ${progress}`)
    } catch (error) {
      underWay = []
      tell(`${id}: ${because(error)}`)
    }
    if (performance.now() - begun > within * 1000)
      throw tooLong(app, underWay, [told, ...(await reasonsOf(world, underWay).catch(() => []))].join('; '))
    await wait(pollIntervalMs, undefined, { signal })
  }
}

async function reasonsOf(world: World, ids: readonly string[]): Promise<readonly string[]> {
  const { marathon } = await leadingMarathon(world)
  const running = (await deployments(marathon)).filter(({ id }) => ids.includes(id))
  return (await waitingDeployments(marathon, running)).map(({ reason }) => reason)
}

const tooLong = ({ id, within }: OneApp, underWay: readonly string[], last: string): Error =>
  underWay.length > 0
    ? new DeploymentStalled(
        `the deployment ${underWay.join(', ')} of ${id} has not ended within ${sayTime(within)} (${last})`,
        underWay,
      )
    : new Failed(`can't find out how the deployment of ${id} ended: ${last}`)
