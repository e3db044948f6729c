// Backs up the state of Mesos, Marathon and Metronome as the JSON of their APIs.

import { z } from 'zod'
import { suggest } from '../../base/text/suggestion.ts'
import { type HttpService, parseJsonResponse } from '../../clients/http/service.ts'
import { listAppsAndPods } from '../../clients/marathon/apps-in-groups.ts'
import { marathonGroupSchema, marathonGroupsPath } from '../../clients/marathon/groups.ts'
import { fetchMasterLeadershipAndRecovery } from '../../clients/mesos/master.ts'
import { metronomeJobsPath, metronomeJobsSchema } from '../../clients/metronome/metronome.ts'
import { type ClusterContext, createNodeServiceHttpClient } from '../../cluster/context/cluster-context.ts'
import { findMarathonLeader } from '../../cluster/discovery/marathon/marathon.ts'
import { findMetronomeLeader } from '../../cluster/discovery/marathon/metronome.ts'
import { findLeadingMaster } from '../../cluster/discovery/mesos/mesos-leader.ts'
import { NoLeaderError } from '../../cluster/discovery/outage.ts'
import { type ObjectContent, type ObjectContentFields, objectContentSchema } from '../../store/content.ts'
import type { ObjectSourceOpener } from './object-source.ts'

/**
 * Returns a source that stores an API response byte for byte.
 * @throws UnexpectedResponseError unless the status is 200 and the JSON matches `responseSchema`
 */
const jsonApiSource =
  <T>(
    serviceName: 'mesos' | 'marathon' | 'metronome',
    apiPath: string,
    responseSchema: z.ZodType<T>,
    toManifestFields: (responseBody: T) => ObjectContentFields,
    checkAfterFetch: (serviceClient: HttpService) => Promise<void> = async () => {},
  ): ObjectSourceOpener =>
  async (ctx, { what: objectKind }) => {
    // Look up the leader again, because it may have changed since planning. Other masters know less, or nothing.
    const leaderNodeName = await leaders[serviceName](ctx)
    const serviceClient = createNodeServiceHttpClient(ctx, leaderNodeName, serviceName)
    const response = await serviceClient.request({ path: apiPath, isLarge: true })
    const manifestContent = objectContentSchema.parse({
      kind: objectKind,
      from: leaderNodeName,
      path: apiPath,
      ...toManifestFields(parseJsonResponse(serviceClient, apiPath, response, responseSchema)),
    })
    await checkAfterFetch(serviceClient)
    async function* plain() {
      yield response.body
    }
    return { plain: plain(), content: () => manifestContent }
  }

const leaders = {
  mesos: findLeadingMaster,
  marathon: async (ctx: ClusterContext) => (await findMarathonLeader(ctx)).node,
  metronome: async (ctx: ClusterContext) => (await findMetronomeLeader(ctx)).node,
}

/**
 * Throws if the Mesos master no longer leads. Such a master still answers with 200, but without agents (seen on Mesos
 * 1.12).
 */
async function assertStillLeader(client: HttpService): Promise<void> {
  if ((await fetchMasterLeadershipAndRecovery(client)).state === 'leading') return
  throw new NoLeaderError(`${client.label} stopped leading in the meantime`, suggest`find out more:  dcosctl check`)
}

const registrySchema = z
  .object({
    master: z.object({}).loose(),
    slaves: z
      .object({ slaves: z.array(z.unknown()).default([]) })
      .loose()
      .optional(),
  })
  .loose()
const stateSchema = z
  .object({ version: z.string(), slaves: z.array(z.unknown()), frameworks: z.array(z.unknown()) })
  .loose()
const flagsSchema = z.object({ flags: z.record(z.string(), z.string()) })
const rolesSchema = z.object({ roles: z.array(z.unknown()) })
const quotaSchema = z.object({ infos: z.array(z.unknown()).default([]) })
const weightsSchema = z.array(z.unknown())
const scheduleSchema = z.object({ windows: z.array(z.unknown()).default([]) })
const machinesSchema = z.array(z.unknown()).default([])
const statusSchema = z.object({ draining_machines: machinesSchema, down_machines: machinesSchema })
const overlaySchema = z.object({ network: z.object({}).loose(), agents: z.array(z.unknown()).default([]) })
const infoSchema = z.object({ version: z.string() }).loose()

export const jsonApiSources = {
  /** A standby answers with 200 and `{}` here (apache/mesos), which the schema rejects. */
  'mesos-registry': jsonApiSource('mesos', '/registrar(1)/registry', registrySchema, ({ slaves }) => ({
    agents: slaves?.slaves.length ?? 0,
  })),
  'mesos-state': jsonApiSource('mesos', '/state', stateSchema, ({ version, slaves, frameworks }) => ({
    version,
    agents: slaves.length,
    frameworks: frameworks.length,
  })),
  'mesos-flags': jsonApiSource('mesos', '/flags', flagsSchema, body => ({ flags: Object.keys(body.flags).length })),
  'mesos-roles': jsonApiSource('mesos', '/roles', rolesSchema, rolesBody => ({ roles: rolesBody.roles.length })),
  'mesos-quota': jsonApiSource('mesos', '/quota', quotaSchema, ({ infos }) => ({ quotas: infos.length })),
  'mesos-weights': jsonApiSource('mesos', '/weights', weightsSchema, weightList => ({ weights: weightList.length })),
  'mesos-maintenance-schedule': jsonApiSource('mesos', '/maintenance/schedule', scheduleSchema, ({ windows }) => ({
    windows: windows.length,
  })),
  'mesos-maintenance-status': jsonApiSource('mesos', '/maintenance/status', statusSchema, maintenanceStatus => ({
    draining: maintenanceStatus.draining_machines.length,
    down: maintenanceStatus.down_machines.length,
  })),
  'overlay-state': jsonApiSource(
    'mesos',
    '/overlay-master/state',
    overlaySchema,
    ({ agents }) => ({ agents: agents.length }),
    assertStillLeader,
  ),
  'marathon-groups': jsonApiSource('marathon', marathonGroupsPath, marathonGroupSchema, rootGroup => ({
    root: rootGroup.id,
    apps: listAppsAndPods(rootGroup).filter(({ kind }) => kind === 'app').length,
  })),
  'marathon-info': jsonApiSource('marathon', '/v2/info', infoSchema, ({ version }) => ({ version })),
  'metronome-jobs': jsonApiSource('metronome', metronomeJobsPath, metronomeJobsSchema, body => ({ jobs: body.length })),
} as const satisfies { readonly [K in ObjectContent['kind']]?: ObjectSourceOpener }
