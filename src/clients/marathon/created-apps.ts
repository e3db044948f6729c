// Finds the apps and pods that a deployment has created, and that its rollback deletes (mesosphere/marathon
// DeploymentPlanReverter).
import { z } from 'zod'
import { fetchServiceJson, type HttpService } from '../http/service.ts'

const actionSchema = z.object({ action: z.string(), app: z.string().optional(), pod: z.string().optional() })
const stepSchema = z.object({ actions: z.array(actionSchema) })
const deploymentsSchema = z.array(z.object({ id: z.string(), steps: z.array(stepSchema).default([]) }))

export async function fetchIdsCreatedBy(marathon: HttpService, deploymentId: string): Promise<string[]> {
  const deployments = await fetchServiceJson(marathon, '/v2/deployments', deploymentsSchema)
  const actions = deployments.find(({ id }) => id === deploymentId)?.steps.flatMap(step => step.actions) ?? []
  return actions.filter(({ action }) => action.startsWith('Start')).flatMap(({ app, pod }) => app ?? pod ?? [])
}
