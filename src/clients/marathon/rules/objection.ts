// What Marathon does not take as it is written.
import type { LocatedValue } from '../located-value.ts'

export interface Objection {
  /**
   * It refuses what is `malformed` ("Invalid JSON") or `invalid` ("Object is not valid"), and answers 500
   * to what `fails`. It stores what `breaks` it. It accepts what is `unknown` or `changed`, in silence.
   */
  readonly is: 'malformed' | 'invalid' | 'fails' | 'breaks' | 'unknown' | 'changed'
  readonly path: LocatedValue['path']
  /** A sentence for people. It quotes no environment, command or address: they may hold secrets. */
  readonly message: string
  readonly advice: string
  /** Marathon's own words, which may quote anything. */
  readonly reason?: string
  /** The path in Marathon's answer, where that is not the place to correct. */
  readonly reportedAt?: LocatedValue['path']
  /** The setting of the cluster that decides. */
  readonly dependsOn?: string
  /** Older versions accept it. */
  readonly since?: number
  /** For a value of another type. */
  readonly expected?: string
  /** For an unknown field: those that exist in its place. */
  readonly known?: readonly string[]
}

export const isRefusal = ({ is }: Objection): boolean => is !== 'unknown' && is !== 'changed'

/** `mem`, or `ports[0]`. */
export function fieldName(path: Objection['path']): string {
  const last = path.at(-1) ?? 'The definition'
  return typeof last === 'number' ? `${fieldName(path.slice(0, -1))}[${last}]` : last
}
