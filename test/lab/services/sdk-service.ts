// What a simulated SDK scheduler decides: its plans, and what it does with offers and with the statuses of tasks.
// Rules: mesosphere/dcos-commons DefaultScheduler, OfferProcessor, DefaultStepFactory, DefaultRecoveryPlanManager.
import { randomUUID } from 'node:crypto'
import { idAt } from '../real-mesos/http-api.ts'
import { isObject, type Json, type JsonObject, listAt, numberAt, objectAt, parseJson, textAt } from './json.ts'
import { withoutVolume } from './mesos-reservations.ts'
import type { Plan, Step } from './sdk-plans.ts'
import {
  labelOf,
  newTaskInfos,
  reservationLabelOf,
  resourceIdsOf,
  resourcesOf,
  type ServiceSpec,
  sumOf,
  toLaunch,
  withLabels,
} from './sdk-pod.ts'
import type { SdkStore } from './sdk-store.ts'

/** The deployment or recovery of the pod with this index. */
type PodStep = { readonly index: number; status: string; taskId?: string; recoveryType?: string }

const isAlive = (status: Json | undefined): boolean => /^TASK_(STAGING|STARTING|RUNNING)$/.test(textAt(status, 'state'))
const isReady = (status: Json | undefined): boolean =>
  textAt(status, 'state') === 'TASK_RUNNING' && objectAt(objectAt(status, 'check_status'), 'command').exit_code === 0
const hasFailedForGood = (info: Json | undefined): boolean => labelOf(info, 'permanently-failed') === 'true'
const isOpen = ({ status }: { status: string }): boolean => status !== 'COMPLETE'
const isVolume = (resource: JsonObject): boolean => 'persistence' in objectAt(resource, 'disk')

export class SdkService {
  readonly #spec: ServiceSpec
  readonly #store: SdkStore
  readonly #kill: (taskId: string) => void
  #errors: readonly string[] = []
  #deploy: readonly PodStep[] = []
  /** Completed ones stay, until the scheduler restarts. */
  #recovery: readonly PodStep[] = []
  #decommission: readonly PodStep[] = []

  constructor(spec: ServiceSpec, store: SdkStore, kill: (taskId: string) => void) {
    this.#spec = spec
    this.#store = store
    this.#kill = kill
  }

  get frameworkId(): string {
    return textAt(this.#store.message('FrameworkID', 'FrameworkID'), 'value')
  }

  #podName = (index: number): string => `${this.#spec.podType}-${index}`
  #mainName = (index: number): string => `${this.#podName(index)}-${this.#spec.taskType}`
  #info = (name: string): JsonObject => this.#store.message(`Tasks/${name}/TaskInfo`, 'TaskInfo') ?? {}
  #status = (name: string): JsonObject | undefined => this.#store.message(`Tasks/${name}/TaskStatus`, 'TaskStatus')
  #override = (name: string): string => this.#store.text(`Tasks/${name}/Metadata/goal-state-override`)
  #config = (id: string): Json => parseJson(this.#store.text(`Configurations/${id}`) || '{}')
  #infos = (): readonly JsonObject[] => this.#store.listTaskNames().map(this.#info)
  #infosOf = (index: number): readonly JsonObject[] =>
    this.#infos().filter(info => labelOf(info, 'index') === `${index}`)
  #keep = (info: JsonObject) => this.#store.writeMessage(`Tasks/${textAt(info, 'name')}/TaskInfo`, 'TaskInfo', info)

  async #setOverride(index: number, override: string): Promise<void> {
    for (const name of this.#infosOf(index).map(info => textAt(info, 'name'))) {
      await this.#store.write(`Tasks/${name}/Metadata/goal-state-override`, override)
      await this.#store.write(`Tasks/${name}/Metadata/override-status`, 'IN_PROGRESS')
    }
  }

  #killPod(index: number): void {
    const name = this.#mainName(index)
    if (isAlive(this.#status(name))) this.#kill(idAt(this.#info(name), 'task_id'))
  }

  /** Takes the app's settings as its target, unless they have fewer pods than it may give up. */
  async start(): Promise<void> {
    const store = this.#store
    const { name, podType, count, version, allowsDecommission } = this.#spec
    await store.write('SchemaVersion', '1')
    await store.write('servicename', name)
    const before = this.#config(store.text('ConfigTarget'))
    const had = numberAt(before, 'count')
    if (count < had && !allowsDecommission) {
      const why = `New config's PodSpec named '${podType}' has ${count} tasks, expected >=${had} tasks`
      this.#errors = [
        `Field: 'PodSpec[name:${podType}]'; Transition: '${had}' => '${count}'; Message: '${why}'; Fatal: false`,
      ]
    } else if (count !== had || version !== textAt(before, 'version')) {
      const id = randomUUID()
      await store.write(`Configurations/${id}`, JSON.stringify({ count, version }))
      await store.write('ConfigTarget', id)
    }
    const target = store.text('ConfigTarget')
    const versionOf = (id: string) => textAt(this.#config(id), 'version')
    for (const info of this.#infos())
      if (versionOf(labelOf(info, 'target_configuration')) === versionOf(target))
        await this.#keep(withLabels(info, { target_configuration: target }))
    this.#deploy = Array.from({ length: numberAt(this.#config(target), 'count') }, (_, index) => {
      const [info, status] = [this.#info(this.#mainName(index)), this.#status(this.#mainName(index))]
      const isDeployed = hasFailedForGood(info) || (isReady(status) && labelOf(info, 'target_configuration') === target)
      return { index, status: isDeployed ? 'COMPLETE' : 'PENDING' }
    })
    const indexes = new Set(this.#infos().map(info => Number(labelOf(info, 'index'))))
    const surplus = [...indexes].filter(index => index >= this.#deploy.length).toSorted((a, b) => b - a)
    this.#decommission = surplus.map(index => ({ index, status: 'PENDING' }))
  }

  /** The tasks that it asks Mesos about before it takes offers. */
  listTasksToReconcile(): readonly JsonObject[] {
    return this.#infos()
      .filter(info => isAlive(this.#status(textAt(info, 'name'))))
      .map(info => ({ task_id: objectAt(info, 'task_id'), agent_id: objectAt(info, 'agent_id') }))
  }

  async noteStatus(status: JsonObject): Promise<void> {
    const [taskId, state] = [idAt(status, 'task_id'), textAt(status, 'state')]
    const info = this.#infos().find(each => idAt(each, 'task_id') === taskId)
    if (!info) {
      if (!isAlive(status)) return
      console.log(`Killing the unknown task ${taskId}`)
      return this.#kill(taskId)
    }
    const name = textAt(info, 'name')
    const { task_id = null, agent_id = null, timestamp = null, check_status = null } = status
    const stored = { task_id, state, agent_id, timestamp, check_status }
    await this.#store.writeMessage(`Tasks/${name}/TaskStatus`, 'TaskStatus', stored)
    if (state === 'TASK_RUNNING') await this.#store.writeMessage(`Properties/${name}:task-status`, 'TaskStatus', stored)
    if (state === 'TASK_GONE_BY_OPERATOR') await this.command(Number(labelOf(info, 'index')), 'replace')
    const running = isReady(status) ? 'COMPLETE' : 'STARTED'
    for (const step of [...this.#deploy, ...this.#recovery].filter(each => each.taskId === taskId && isOpen(each)))
      step.status = state === 'TASK_RUNNING' ? running : isAlive(status) ? 'STARTING' : 'PENDING'
  }

  /** `POST /v1/pod/POD/VERB`. Returns the names of the pod's tasks. */
  async command(index: number, verb: string): Promise<readonly string[]> {
    const infos = this.#infosOf(index)
    if (verb === 'replace')
      for (const info of infos) await this.#keep(withLabels(info, { 'permanently-failed': 'true' }))
    if (verb === 'pause' || verb === 'resume') await this.#setOverride(index, verb === 'pause' ? 'PAUSED' : 'NONE')
    this.#killPod(index)
    return infos.map(info => textAt(info, 'name'))
  }

  /** Begins the steps whose turn it is. Returns whether it wants offers. */
  async advance(): Promise<boolean> {
    const isRecovering = (index: number) => this.#recovery.some(step => step.index === index && isOpen(step))
    const next = this.#deploy.find(isOpen)
    if (next?.status === 'PENDING' && !isRecovering(next.index)) {
      next.status = 'PREPARED'
      this.#killPod(next.index)
    }
    for (const { index } of this.#deploy) {
      const [info, status] = [this.#info(this.#mainName(index)), this.#status(this.#mainName(index))]
      if (!status || isAlive(status) || (next?.index === index && next.status !== 'PENDING')) continue
      const step = { index, status: 'PREPARED', recoveryType: hasFailedForGood(info) ? 'PERMANENT' : 'TRANSIENT' }
      this.#recovery = [...this.#recovery.filter(each => each.index !== index), step]
    }
    const surplus = this.#decommission.find(isOpen)
    if (surplus?.status === 'PENDING' && !next) {
      surplus.status = 'PREPARED'
      await this.#setOverride(surplus.index, 'DECOMMISSIONED')
      this.#killPod(surplus.index)
    }
    if (!next && !this.#store.text('Properties/last-completed-update-type'))
      await this.#store.write('Properties/last-completed-update-type', 'DEPLOY')
    return this.#errors.length > 0 || [...this.#deploy, ...this.#recovery, ...this.#decommission].some(isOpen)
  }

  /** Returns the operations for this offer: it starts a pod that waits, and frees all of its own that it does not know. */
  async use(offer: Json): Promise<readonly JsonObject[]> {
    const offered = listAt(offer, 'resources').filter(isObject)
    const own = offered.filter(resource => reservationLabelOf(resource, 'framework_id') === this.frameworkId)
    const isKept = (info: JsonObject) =>
      !hasFailedForGood(info) && this.#override(textAt(info, 'name')) !== 'DECOMMISSIONED'
    const kept = this.#infos().filter(isKept).flatMap(resourceIdsOf)
    const ids = own.map(resource => reservationLabelOf(resource, 'resource_id'))
    const unknown = own.filter(resource => !kept.includes(reservationLabelOf(resource, 'resource_id')))
    const volumes = unknown.filter(isVolume)
    for (const { disk } of volumes) console.log(`Destroying the volume ${textAt(objectAt(disk, 'persistence'), 'id')}`)
    const operations: JsonObject[] = [
      ...(volumes.length > 0 ? [{ type: 'DESTROY', destroy: { volumes } }] : []),
      ...(unknown.length > 0 ? [{ type: 'UNRESERVE', unreserve: { resources: unknown.map(withoutVolume) } }] : []),
    ]
    for (const step of this.#decommission.filter(({ status }) => status === 'PREPARED')) {
      if (!resourceIdsOf(this.#info(this.#mainName(step.index))).every(id => ids.includes(id))) continue
      for (const info of this.#infosOf(step.index)) await this.#store.remove(`Tasks/${textAt(info, 'name')}`)
      step.status = 'COMPLETE'
    }
    for (const step of [...this.#deploy, ...this.#recovery].filter(({ status }) => status === 'PREPARED')) {
      const launch = await this.#launch(step, offer, ids)
      if (launch.length > 0) return [...operations, ...launch]
    }
    return operations
  }

  /** A pod starts only on its own reservations, and waits for them for ever. */
  async #launch(step: PodStep, offer: Json, offeredIds: readonly string[]): Promise<readonly JsonObject[]> {
    const name = this.#mainName(step.index)
    const stored = this.#info(name)
    const isNew = !stored.name || hasFailedForGood(stored)
    const [main = {}, ...others] = isNew ? newTaskInfos(this.#spec, step.index, this.frameworkId, offer) : [stored]
    const toReserve = isNew
      ? [...resourcesOf(main), ...others.flatMap(info => listAt(info, 'resources'))].filter(isObject)
      : []
    if (isNew ? !this.#fits(step.index, toReserve, offer) : !resourceIdsOf(main).every(id => offeredIds.includes(id)))
      return []
    const config = step.recoveryType ? labelOf(stored, 'target_configuration') : this.#store.text('ConfigTarget')
    const labels = { target_configuration: config }
    const { executor = null, ...task } = toLaunch(
      this.#spec,
      withLabels(main, labels),
      this.#override(name) === 'PAUSED',
    )
    for (const info of [task, ...others]) await this.#keep({ ...withLabels(info, labels), executor })
    const staging = { task_id: objectAt(task, 'task_id'), state: 'TASK_STAGING' }
    await this.#store.writeMessage(`Tasks/${name}/TaskStatus`, 'TaskStatus', staging)
    Object.assign(step, { status: 'STARTING', taskId: idAt(task, 'task_id') })
    const reserving = [
      { type: 'RESERVE', reserve: { resources: toReserve.map(withoutVolume) } },
      { type: 'CREATE', create: { volumes: toReserve.filter(isVolume) } },
    ]
    return [
      ...(isNew ? reserving : []),
      { type: 'LAUNCH_GROUP', launch_group: { executor, task_group: { tasks: [task] } } },
    ]
  }

  #fits(index: number, wanted: readonly JsonObject[], offer: Json): boolean {
    const unreserved = listAt(offer, 'resources').filter(resource => listAt(resource, 'reservations').length === 0)
    const isNeighbour = (info: JsonObject) =>
      labelOf(info, 'index') !== `${index}` && labelOf(info, 'offer_hostname') === textAt(offer, 'hostname')
    if (!this.#spec.sharesAgents && this.#infos().some(isNeighbour)) return false
    return ['cpus', 'mem', 'disk'].every(name => sumOf(unreserved, name) >= sumOf(wanted, name))
  }

  get plans(): { deploy: Plan; recovery: Plan } & Readonly<Record<string, Plan>> {
    const { podType, taskType, oneTimeTask } = this.#spec
    const show = ({ index, status, recoveryType }: PodStep): Step => {
      const ofPaused = { COMPLETE: 'PAUSED', STARTING: 'PAUSING', STARTED: 'PAUSING' }[status]
      const shownAs = this.#override(this.#mainName(index)) === 'PAUSED' ? ofPaused : undefined
      return { name: `${this.#podName(index)}:[${taskType}]`, status, recoveryType, shownAs }
    }
    const onRequest = this.#deploy.map(({ index }) => ({
      name: `${this.#podName(index)}:[${oneTimeTask}]`,
      status: 'PENDING',
    }))
    const surplus = this.#decommission.map(({ index, status }) => ({
      name: this.#podName(index),
      steps: ['kill', 'erase'].map(verb => ({ name: `${verb}-${this.#mainName(index)}`, status })),
    }))
    return {
      deploy: { strategy: 'serial', phases: [{ name: podType, steps: this.#deploy.map(show) }], errors: this.#errors },
      recovery: {
        strategy: 'parallel',
        phases: this.#recovery.map(show).map(step => ({ name: step.name, steps: [step] })),
      },
      ...(surplus.length > 0 && { decommission: { strategy: 'serial', phases: surplus } }),
      ...(oneTimeTask && {
        [oneTimeTask]: {
          strategy: 'serial',
          phases: [{ name: `${oneTimeTask}-deploy`, steps: onRequest }],
          isInterrupted: true,
        },
      }),
    }
  }
}
