// Compares two registries of Mesos, to tell whether one is as new as the other.
import type { RegistrySummary } from './registry.ts'

/**
 * What a registry holds, a text for each thing. Without the times at which agents were lost, and with numbers of 12 digits:
 * JSON rounds both.
 */
function thingsIn(registry: RegistrySummary): ReadonlySet<string> {
  const { agents, unreachable, gone, quotas, weights, maintenance, machines } = registry
  return new Set([
    ...agents.map(({ id, hostname, deactivated }) => `agent ${hostname} (${id}${deactivated ? ', deactivated' : ''})`),
    ...unreachable.map(({ id }) => `${id} marked unreachable`),
    ...gone.map(({ id }) => `${id} marked gone`),
    ...quotas.map(({ role, guarantees, limits }) => {
      const parts = [`guarantees ${amounts(guarantees)}`, `limits ${amounts(limits)}`]
      return `quota of role ${role} (${parts.join('; ')})`
    }),
    ...weights.map(({ role, weight }) => `weight ${rounded(weight)} of role ${role}`),
    ...maintenance.map(({ machines: names, from, for: seconds }) => {
      const end = seconds === undefined ? '' : ` for ${seconds} s`
      return `maintenance of ${names.join(', ')} from ${from.slice(0, 16)}Z${end}`
    }),
    ...machines.map(({ machine, mode }) => `machine ${machine} ${mode}`),
  ])
}

const rounded = (value: number): number => Number(value.toPrecision(12))

const amounts = (resources: Readonly<Record<string, number>>): string =>
  Object.entries(resources)
    .toSorted(([a], [b]) => (a < b ? -1 : 1))
    .map(([name, value]) => `${name} ${rounded(value)}`)
    .join(', ') || 'none'

export interface Behind {
  /** Things of the leader that the copy has not. */
  readonly lacks: readonly string[]
  /** Things of the copy that the leader had removed. */
  readonly keeps: readonly string[]
}

/** All but agents, which come and go. */
export const settingsIn = (registry: RegistrySummary): RegistrySummary => ({
  ...registry,
  agents: [],
  unreachable: [],
  gone: [],
})

/** Things that one of them has, and the other has not. */
export function differencesOf(copy: RegistrySummary, leader: RegistrySummary): Behind {
  const [held, wanted] = [thingsIn(copy), thingsIn(leader)]
  return {
    lacks: [...wanted].filter(thing => !held.has(thing)),
    keeps: [...held].filter(thing => !wanted.has(thing)),
  }
}

/** So many things are named, and the rest is counted. */
const named = 20

export function sayBehind({ lacks, keeps }: Behind): string[] {
  const all = [...lacks.map(thing => `lacks ${thing}`), ...keeps.map(thing => `still has ${thing}`)]
  return all.length > named ? [...all.slice(0, named), `and ${all.length - named} more`] : all
}

/**
 * How a copy is older than what the leader had before it was taken. The registry may have changed meanwhile, so the leader
 * is asked once more if they differ: the copy is right about a thing if it agrees with either answer.
 */
export async function behindLeader(
  copy: RegistrySummary,
  before: RegistrySummary,
  now: () => Promise<RegistrySummary>,
): Promise<Behind> {
  const { lacks, keeps } = differencesOf(copy, before)
  if (lacks.length + keeps.length === 0) return { lacks, keeps }
  const still = thingsIn(await now())
  return { lacks: lacks.filter(thing => still.has(thing)), keeps: keeps.filter(thing => !still.has(thing)) }
}
