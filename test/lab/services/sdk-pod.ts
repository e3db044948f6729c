// The tasks and reservations of one pod of a simulated SDK service. Pure. Formats: test/fixtures/sdk.
import { randomUUID } from 'node:crypto'
import { idAt } from '../real-mesos/http-api.ts'
import { isObject, type Json, type JsonObject, listAt, numberAt, objectAt, textAt } from './json.ts'

/** What a scheduler takes from the environment of its app. */
export function readServiceSpec(env: Readonly<Record<string, string | undefined>>) {
  const name = (env.FRAMEWORK_NAME ?? '').replace(/^\//, '')
  return {
    name,
    role: env.SERVICE_ROLE ?? `${name.replaceAll('/', '__')}-role`,
    podType: env.POD_TYPE ?? 'node',
    taskType: env.TASK_TYPE ?? 'server',
    count: Number(env.POD_COUNT ?? 3),
    /** A change restarts one pod after the other. */
    version: env.PACKAGE_VERSION ?? '',
    isVolumeOnTask: env.VOLUME_ON === 'task',
    /** The name of a task that runs only on request, or ''. */
    oneTimeTask: env.ONE_TIME_TASK ?? '',
    sharesAgents: env.SHARE_AGENTS === 'true',
    allowsDecommission: env.ALLOW_DECOMMISSION === 'true',
    readySeconds: Number(env.READY_SECONDS ?? 1),
  }
}
export type ServiceSpec = ReturnType<typeof readServiceSpec>

/** While it exists on its agent, a pod fails its readiness check. */
export const notReadyFile = (service: string, pod: string): string =>
  `/var/lib/lab/not-ready-${service.replaceAll('/', '.')}-${pod}`

const toLabels = (labels: Readonly<Record<string, string>>): JsonObject => ({
  labels: Object.entries(labels).map(([key, value]) => ({ key, value })),
})

const labelsOf = (owner: Json | undefined): Readonly<Record<string, string>> =>
  Object.fromEntries(
    listAt(objectAt(owner, 'labels'), 'labels').map(each => [textAt(each, 'key'), textAt(each, 'value')]),
  )

export const labelOf = (info: Json | undefined, key: string): string => labelsOf(info)[key] ?? ''

export const withLabels = (info: JsonObject, labels: Readonly<Record<string, string>>): JsonObject => ({
  ...info,
  labels: toLabels({ ...labelsOf(info), ...labels }),
})

export const reservationLabelOf = (resource: Json, key: 'resource_id' | 'framework_id'): string =>
  labelOf(listAt(resource, 'reservations').at(-1), key)

/** Those of its executor too. */
export const resourcesOf = (info: JsonObject): readonly JsonObject[] =>
  [...listAt(info, 'resources'), ...listAt(info.executor, 'resources')].filter(isObject)

export const resourceIdsOf = (info: JsonObject): readonly string[] =>
  resourcesOf(info).map(resource => reservationLabelOf(resource, 'resource_id'))

export const sumOf = (resources: readonly Json[], name: string): number =>
  resources
    .filter(resource => textAt(resource, 'name') === name)
    .reduce<number>((sum, resource) => sum + numberAt(objectAt(resource, 'scalar'), 'value'), 0)

/** The pod's tasks with new reservations on this agent, the main one first. None has an id yet. */
export function newTaskInfos(
  spec: ServiceSpec,
  index: number,
  frameworkId: string,
  offer: Json,
): readonly JsonObject[] {
  const principal = `${spec.name}-principal`
  const reserve = (name: string, value: number): JsonObject => {
    const labels = toLabels({ framework_id: frameworkId, resource_id: randomUUID() })
    return {
      name,
      type: 'SCALAR',
      scalar: { value },
      reservations: [{ type: 'DYNAMIC', role: spec.role, principal, labels }],
    }
  }
  const volume = {
    ...reserve('disk', 50),
    disk: { persistence: { id: randomUUID(), principal }, volume: { mode: 'RW', container_path: 'data' } },
  }
  const executor = {
    type: 'DEFAULT',
    name: spec.podType,
    framework_id: { value: frameworkId },
    resources: [
      ...(spec.isVolumeOnTask ? [] : [volume]),
      reserve('cpus', 0.1),
      reserve('disk', 256),
      reserve('mem', 32),
    ],
    labels: toLabels({ DCOS_SPACE: `/${spec.name}` }),
  }
  const attributes = listAt(offer, 'attributes').map(each => `${textAt(each, 'name')}:${idAt(each, 'text')}`)
  const task = (name: string, resources: readonly JsonObject[]): JsonObject => ({
    name: `${spec.podType}-${index}-${name}`,
    task_id: { value: '' },
    agent_id: objectAt(offer, 'agent_id'),
    resources,
    executor,
    labels: toLabels({
      index: String(index),
      offer_attributes: attributes.join(';'),
      offer_hostname: textAt(offer, 'hostname'),
      target_configuration: '',
      task_type: spec.podType,
    }),
  })
  return [
    task(spec.taskType, [reserve('cpus', 0.05), reserve('mem', 32), ...(spec.isVolumeOnTask ? [volume] : [])]),
    ...(spec.oneTimeTask ? [task(spec.oneTimeTask, [reserve('cpus', 0.02), reserve('mem', 32)])] : []),
  ]
}

/** With new ids for the task and its executor. The task writes its pod's name on the volume, and sleeps. */
export function toLaunch(spec: ServiceSpec, info: JsonObject, isPaused: boolean): JsonObject {
  const newId = (name: string) => ({ value: `${spec.name.replaceAll('/', '.')}__${name}__${randomUUID()}` })
  const pod = `${spec.podType}-${labelOf(info, 'index')}`
  return {
    ...info,
    task_id: newId(textAt(info, 'name')),
    executor: { ...objectAt(info, 'executor'), executor_id: newId(spec.podType) },
    command: { value: `echo ${spec.name} ${pod} >data/pod; exec sleep infinity` },
    check: {
      type: 'COMMAND',
      command: { command: { value: isPaused ? 'exit 1' : `test ! -e ${notReadyFile(spec.name, pod)}` } },
      delay_seconds: spec.readySeconds,
      interval_seconds: 1,
    },
  }
}
