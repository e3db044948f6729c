// Reads what a deployment does to each app and pod (mesosphere/marathon DeploymentPlan.scala).
import { z } from 'zod'
import { fetchServiceJson, type HttpService } from '../http/service.ts'
import type { AppOrPodKind } from './rules/validate-and-normalize.ts'

const actionSchema = z.object({ action: z.string(), app: z.string().optional(), pod: z.string().optional() })
const stepSchema = z.object({ actions: z.array(actionSchema) })
const deploymentsSchema = z.array(z.object({ id: z.string(), steps: z.array(stepSchema).default([]) }))

export interface DeploymentAction {
  readonly kind: AppOrPodKind
  readonly id: string
  /** `Start`, `Scale`, `Restart` or `Stop`. A new app is first started, and then scaled. */
  readonly verb: string
}

/** Returns none if the deployment has ended. @throws UnexpectedResponseError */
export async function fetchDeploymentActions(
  marathon: HttpService,
  deploymentId: string,
): Promise<readonly DeploymentAction[]> {
  const deployments = await fetchServiceJson(marathon, '/v2/deployments', deploymentsSchema)
  const actions = deployments.find(({ id }) => id === deploymentId)?.steps.flatMap(step => step.actions) ?? []
  return actions.map(({ action, app, pod }) => ({
    kind: action.endsWith('Pod') ? 'pod' : 'app',
    id: app ?? pod ?? '',
    verb: action.replace(/(Application|Pod)$/, ''),
  }))
}

/** Returns the apps and pods that a rollback of the deployment deletes (mesosphere/marathon DeploymentPlanReverter). */
export const listCreatedIds = (actions: readonly DeploymentAction[]): readonly string[] =>
  actions.filter(({ verb }) => verb === 'Start').map(({ id }) => id)
