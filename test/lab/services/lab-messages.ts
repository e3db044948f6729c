// What agents, frameworks and the leading master of the lab tell each other over a link. Both ends are this code.
import { crc32 } from 'node:zlib'
import type { Json, JsonObject } from './json.ts'
import type { AgentInfo, Task } from './mesos-model.ts'

export type FromAgent =
  | {
      readonly kind: 'register'
      readonly info: AgentInfo
      readonly version: string
      readonly tasks: readonly Task[]
      readonly reserved: readonly JsonObject[]
    }
  | { readonly kind: 'pong' }
  | { readonly kind: 'tasks'; readonly tasks: readonly Task[] }

export type ToAgent =
  | { readonly kind: 'registered'; readonly id: string }
  | { readonly kind: 'ping' }
  | { readonly kind: 'overlay'; readonly agent: JsonObject }
  | { readonly kind: 'launch'; readonly task: Task }
  | { readonly kind: 'kill'; readonly taskId: string }
  | { readonly kind: 'reserve'; readonly reserved: readonly JsonObject[] }

export type Amounts = { readonly cpus: number; readonly mem: number; readonly disk: number }

export type Place = { readonly agentId: string; readonly host: string }

/** All that one agent offers to one role. */
export type Offer = Place & {
  /** Only a real master's offers have them. */
  readonly ids?: readonly string[]
  readonly role: string
  /** The simulated master does not give what is unreserved to one role at a time. */
  readonly isForAnyRole?: true
  readonly unreserved: Amounts
  readonly gpus?: number
  readonly reserved: readonly JsonObject[]
}

export type Operation = {
  readonly type: 'RESERVE' | 'CREATE' | 'DESTROY' | 'UNRESERVE'
  readonly resources: readonly JsonObject[]
}

export const portOf = (taskId: string, index = 0): number => 31000 + ((crc32(taskId) + index) % 1000)

export type Program = {
  readonly command: string
  readonly env: JsonObject
  /** What Mesos' health check asks for on its port, or ''. */
  readonly healthPath: string
  readonly port: number
  readonly graceSeconds: number
}

export type FromFramework =
  | {
      readonly kind: 'subscribe'
      readonly id: string
      readonly name: string
      readonly role: string
      readonly hostname: string
      readonly webuiUrl: string
    }
  | {
      readonly kind: 'launch'
      readonly agentId: string
      readonly taskId: string
      readonly name: string
      readonly cpus: number
      readonly mem: number
      readonly gpus: number
      /** Empty unless the app runs in Docker. */
      readonly image: string
      /** Seconds, for a task that fails. */
      readonly failsAfter?: number
      /** Seconds until the first result, for a task with a health check. */
      readonly checkedAfter?: number
      /** Seconds, for a task that ignores TERM: its grace period. */
      readonly endsAfterKill?: number
      /** For one of the lab's own programs, which real Mesos runs. */
      readonly program?: Program
      /** What was offered, for a task with persistent volumes. */
      readonly reservation?: { readonly role: string; readonly resources: readonly JsonObject[] }
    }
  | {
      readonly kind: 'operate'
      readonly agentId: string
      readonly role: string
      readonly operations: readonly Operation[]
    }
  /** Ends a round: its launches and operations are sent, and the rest of these offers goes back. */
  | { readonly kind: 'answer-offers'; readonly ids: readonly string[] }
  /** Those that need offers, those of the instances with volumes, and whether a task without volumes waits. */
  | {
      readonly kind: 'roles'
      readonly wanted: readonly string[]
      readonly known: readonly string[]
      readonly needsFirstRole: boolean
    }
  | { readonly kind: 'kill'; readonly taskId: string }

export type Launch = Extract<FromFramework, { kind: 'launch' }>

export type ClusterReport = {
  readonly kind: 'cluster'
  readonly frameworkId: string
  /** By the agent's id. Its fault domain is among them, as `@region` and `@zone`. */
  readonly attributes: Readonly<Record<string, AgentInfo['attributes']>>
  /** The master's, if it has a fault domain. */
  readonly region?: string
  readonly registered: readonly string[]
  /** Agents of the registry that have not registered with this leader yet: nothing is known of their tasks. */
  readonly awaited: readonly string[]
  readonly gone: readonly string[]
  readonly offers: readonly Offer[]
  /** With those that have lately ended. */
  readonly tasks: readonly Task[]
  /** Launched, but not among `tasks` yet. */
  readonly starting: readonly StartingTask[]
}

export type StartingTask = Place & { readonly id: string }

export type ToFramework = { readonly kind: 'subscribed'; readonly id: string } | ClusterReport

/** A line of a link as one of these messages; both ends run the same code, so that only the kind is looked at. */
export function messageOf<T extends { readonly kind: string }>(line: Json): T {
  const message: T = JSON.parse(JSON.stringify(line))
  return message
}
