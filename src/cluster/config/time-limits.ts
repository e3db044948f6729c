// Converts the durations of the cluster file to the seconds that plans contain.
import type { TimeLimit } from '../../plan/types.ts'
import { parseDuration } from './duration.ts'
import type { ClusterFile } from './schema.ts'

export function seconds(duration: string): number {
  const parsed = parseDuration(duration)
  if (parsed === undefined) throw new Error(`${duration} is not a duration`)
  return parsed
}

export function patienceOf({ patience }: ClusterFile): Readonly<Record<'cluster' | 'master' | 'agent', TimeLimit>> {
  const numbers = ({ within, every, steady }: ClusterFile['patience']['cluster']): TimeLimit => ({
    within: seconds(within),
    every: seconds(every),
    steady: seconds(steady),
  })
  return { cluster: numbers(patience.cluster), master: numbers(patience.master), agent: numbers(patience.agent) }
}
