// An instance with persistent volumes: its znode, and the resources that are reserved for it. Pure.
// Formats: runs of Marathon 1.11; mesosphere/marathon core/instance/Reservation.scala, core/launcher/impl/TaskLabels.scala.
import { randomUUID } from 'node:crypto'
import { isObject, type Json, type JsonObject, listAt, numberAt, objectAt, textAt } from './json.ts'
import type { Amounts, Operation } from './lab-messages.ts'
import { type App, amountOf } from './marathon-app.ts'
import { fromSafePath, toSafePath } from './marathon-root-group.ts'
import { withoutVolume } from './mesos-reservations.ts'

/** Times are ISO text. */
export type Resident = {
  readonly id: string
  readonly role: string
  version: string
  /** `Running`, `Stopped` or `Decommissioned`. */
  goal: string
  /** `Scheduled`, or that of its task. */
  condition: string
  since: string
  agent?: { readonly agentId: string; readonly host: string } | undefined
  /** The last one, also after its end. */
  task?: { readonly id: string; readonly stagedAt: string; startedAt: string; condition: string } | undefined
  reservation?: { readonly volumeIds: readonly JsonObject[]; state: JsonObject } | undefined
}

/** A task's id is that of its instance, then its container and incarnation. */
export const instanceIdOf = (taskId: string): string => taskId.replace(/\._app\.\d+$/, '')
export const nextIncarnation = (taskId: string): string => taskId.replace(/\d+$/, last => String(Number(last) + 1))
export const appIdOf = (instanceId: string): string => fromSafePath(instanceId.replace(/\.[^.]+$/, ''))

const persistentVolumesOf = ({ definition }: App): readonly Json[] =>
  listAt(definition.container, 'volumes').filter(volume => isObject(volume) && isObject(volume.persistent))
const sizeOf = (volume: Json | undefined): number => numberAt(objectAt(volume, 'persistent'), 'size')

export const isResident = (app: App): boolean => app.kind === 'app' && persistentVolumesOf(app).length > 0

export const amountsOf = (app: App): Amounts => ({
  cpus: amountOf(app, 'cpus'),
  mem: amountOf(app, 'mem'),
  disk: persistentVolumesOf(app).reduce<number>((sum, volume) => sum + sizeOf(volume), amountOf(app, 'disk')),
})

export const newVolumeIds = (app: App): readonly JsonObject[] =>
  persistentVolumesOf(app).map(volume => {
    const [containerPath, uuid] = [textAt(volume, 'containerPath'), randomUUID()]
    return { runSpecId: app.id, containerPath, uuid, persistenceId: `${toSafePath(app.id)}#${containerPath}#${uuid}` }
  })

const principal = 'dcos_marathon'

export function toReserve(app: App, { id, role, reservation }: Resident, frameworkId: string): readonly Operation[] {
  const labels = [
    { key: 'marathon_framework_id', value: frameworkId },
    { key: 'marathon_task_id', value: id },
  ]
  const reserved = (name: string, value: number): JsonObject => ({
    name,
    type: 'SCALAR',
    scalar: { value },
    reservations: [{ type: 'DYNAMIC', role, principal, labels: { labels } }],
  })
  const volumes = persistentVolumesOf(app).map((volume, index) => ({
    ...reserved('disk', sizeOf(volume)),
    disk: {
      persistence: { id: textAt(reservation?.volumeIds[index], 'persistenceId'), principal },
      volume: { mode: textAt(volume, 'mode'), container_path: textAt(volume, 'containerPath') },
    },
  }))
  const amounts = Object.entries(amountsOf(app)).filter(([, value]) => value > 0)
  return [
    { type: 'RESERVE', resources: amounts.map(([name, value]) => reserved(name, value)) },
    { type: 'CREATE', resources: volumes },
  ]
}

export function toFree(resources: readonly JsonObject[]): readonly Operation[] {
  const volumes = resources.filter(persistenceIdOf)
  const unreserve = { type: 'UNRESERVE', resources: resources.map(withoutVolume) } as const
  return volumes.length > 0 ? [{ type: 'DESTROY', resources: volumes }, unreserve] : [unreserve]
}

export const persistenceIdOf = (resource: Json): string =>
  textAt(objectAt(objectAt(resource, 'disk'), 'persistence'), 'id')

/** The instance for which this framework has reserved it, or ''. */
export function ownerOf(resource: Json, frameworkId: string): string {
  const labels = listAt(objectAt(listAt(resource, 'reservations').at(-1), 'labels'), 'labels')
  const byKey = new Map(labels.map(label => [textAt(label, 'key'), textAt(label, 'value')]))
  return (byKey.get('marathon_framework_id') === frameworkId && byKey.get('marathon_task_id')) || ''
}

export function toZnode({ id, role, version, goal, condition, since, agent, task, reservation }: Resident): JsonObject {
  const status = task && {
    stagedAt: task.stagedAt,
    ...(task.startedAt && { startedAt: task.startedAt }),
    condition: task.condition,
    networkInfo: { hostName: agent?.host ?? '', hostPorts: [], ipAddresses: [] },
  }
  return {
    instanceId: { idString: id },
    ...(agent && { agentInfo: { host: agent.host, agentId: agent.agentId, attributes: [] } }),
    tasksMap: status ? { [task.id]: { taskId: task.id, runSpecVersion: version, status } } : {},
    runSpecVersion: version,
    state: { condition, since, ...(task?.startedAt && { activeSince: task.startedAt }), goal },
    ...(reservation && { reservation: { ...reservation, id } }),
    role,
  }
}

export function fromZnode(znode: JsonObject): Resident {
  const { agentInfo, reservation, state } = znode
  const [task] = Object.values(objectAt(znode, 'tasksMap'))
  const status = objectAt(task, 'status')
  return {
    id: textAt(znode.instanceId, 'idString'),
    role: textAt(znode, 'role'),
    version: textAt(znode, 'runSpecVersion'),
    goal: textAt(state, 'goal'),
    condition: textAt(state, 'condition'),
    since: textAt(state, 'since'),
    agent: agentInfo ? { agentId: textAt(agentInfo, 'agentId'), host: textAt(agentInfo, 'host') } : undefined,
    task: task
      ? {
          id: textAt(task, 'taskId'),
          stagedAt: textAt(status, 'stagedAt'),
          startedAt: textAt(status, 'startedAt'),
          condition: textAt(status, 'condition'),
        }
      : undefined,
    reservation: reservation
      ? { volumeIds: listAt(reservation, 'volumeIds').filter(isObject), state: objectAt(reservation, 'state') }
      : undefined,
  }
}
