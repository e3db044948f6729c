// Frees what is reserved on an agent: first its persistent volumes, then the reservations.
// Source: apache/mesos docs/operator-http-api.md, DESTROY_VOLUMES and UNRESERVE_RESOURCES.
import type { Service } from '../http/service.ts'
import { operatorCall } from './operator-call.ts'
import type { Resource } from './reservations.ts'

/** Destroys persistent volumes and deletes their data. @throws UnexpectedAnswer, for example if a task is using one */
export const destroyVolumes = (master: Service, agent: string, volumes: readonly Resource[]): Promise<void> =>
  operatorCall(master, { type: 'DESTROY_VOLUMES', destroy_volumes: { agent_id: { value: agent }, volumes } }, 202)

/** Releases reservations on an agent. @throws UnexpectedAnswer, for example if they include a volume */
export const unreserve = (master: Service, agent: string, resources: readonly Resource[]): Promise<void> =>
  operatorCall(
    master,
    { type: 'UNRESERVE_RESOURCES', unreserve_resources: { agent_id: { value: agent }, resources } },
    202,
  )
