// What the contract tests need of a cluster, whether it is real or simulated.
import type { Json } from '../../lab/services/json.ts'

export type Agent = {
  readonly host: string
  /** What constraints can name: `hostname`, `@zone`, `@region`, and the agent's attributes. */
  readonly fields: Readonly<Record<string, string>>
  readonly gpus: number
  /** Whether it is in another region than the masters. */
  readonly isRemote: boolean
}

export interface Cluster {
  /** Those that make offers of unreserved resources. */
  readonly agents: readonly Agent[]
  /** Sends a request to Marathon. */
  call(method: string, path: string, body?: unknown): Promise<{ status: number; answer: Json }>
  /** Lets that much time pass. */
  pass(ms: number): Promise<void>
}
