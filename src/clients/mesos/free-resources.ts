// Frees what is reserved on an agent: first its persistent volumes, then the reservations.
// Source: apache/mesos docs/operator-http-api.md, DESTROY_VOLUMES and UNRESERVE_RESOURCES.
import type { HttpService } from '../http/service.ts'
import { callOperatorApi } from './operator-call.ts'
import type { MesosResource } from './reservations.ts'

/** Destroys persistent volumes and deletes their data. @throws UnexpectedResponseError, for example if a task is using one */
export const destroyVolumes = (master: HttpService, agent: string, volumes: readonly MesosResource[]): Promise<void> =>
  callOperatorApi(master, { type: 'DESTROY_VOLUMES', destroy_volumes: { agent_id: { value: agent }, volumes } }, 202)

/** Releases reservations on an agent. @throws UnexpectedResponseError, for example if they include a volume */
export const unreserveResources = (
  master: HttpService,
  agent: string,
  resources: readonly MesosResource[],
): Promise<void> =>
  callOperatorApi(
    master,
    { type: 'UNRESERVE_RESOURCES', unreserve_resources: { agent_id: { value: agent }, resources } },
    202,
  )
