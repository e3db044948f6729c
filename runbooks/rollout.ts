// What the operator adds to every rollout: hooks around each node, zones, and the points at which it can stop as planned.

import { formatCount, formatShortList } from '../src/base/text/format.ts'
import type { Action } from '../src/plan/actions.ts'
import { gate, lane, omitFalse, rolling, step } from '../src/plan/builders.ts'
import { type Check, getCheckTraits } from '../src/plan/checks.ts'
import type { DcosPlan } from '../src/plan/dcos-plan.ts'
import { listRollouts } from '../src/plan/estimate.ts'
import { mapNodesToZones } from '../src/plan/facts/zones.ts'
import { addNotes, changeNote, type KeyNote, stopNote } from '../src/plan/notes.ts'
import type { Gate, GateTiming, HookName, Lane, NodeName, PlannedStop, RollingPart, Step } from '../src/plan/types.ts'
import { countTurns } from '../src/plan/width.ts'

/** As the cluster file has them. */
type Hooks = { readonly [H in HookName]?: string | undefined } & { readonly timeLimit: string }

export interface RolloutSettings {
  readonly hooks?: Hooks | undefined
  /** The zones of all agents. */
  readonly zones?: RollingPart['zones']
  readonly bottleneck?: RollingPart['bottleneck']
  readonly drainedAgents?: readonly NodeName[]
  readonly watched?: DcosPlan['watched']
}

/** Takes nodes down one after the other, each between the operator's hooks, and zone by zone if its rules have zones. */
export function rollout(
  id: string,
  title: string,
  rules: Parameters<typeof rolling>[2],
  lanes: readonly Lane<Action, Check>[],
  { hooks }: RolloutSettings,
): RollingPart<Action, Check> {
  const zoneByNode = mapNodesToZones(rules)
  const lanesByZone = Map.groupBy(lanes, ({ node }) => zoneByNode.get(node))
  const orderedLanes = rules.zones?.flatMap(({ name }) => lanesByZone.get(name) ?? []) ?? lanes
  const lanesWithHooks = orderedLanes.map(({ node, parts }) => {
    const hookStep = (hook: 'beforeNode' | 'afterNode'): Step<Action> => ({
      ...step(hook, `Run hooks.${hook} for ${node}`, { type: 'run-hook', node, hook }),
      isHook: true,
    })
    const gates = parts.filter(part => part.kind === 'gate')
    // No node leaves a load balancer while the others are unhealthy.
    const gatesForHook = [
      gates.find(({ check }) => getCheckTraits(check).asksOtherNodes),
      gates.find(({ guardsRollout }) => guardsRollout),
    ].flatMap(found => (found ? { ...found, id: `${found.id}-for-hook` } : []))
    // The first hook stands before the lane's own gates, since a resume repeats only those directly before a step.
    return lane(node, [
      ...(hooks?.beforeNode ? [...gatesForHook, hookStep('beforeNode')] : []),
      ...parts,
      ...(hooks?.afterNode ? [hookStep('afterNode')] : []),
    ])
  })
  return rolling(id, title, rules, lanesWithHooks)
}

/** For the first checks. A repair has none, since it may begin with a node that is down. */
export const checkHookGates = ({ hooks }: RolloutSettings, timing: GateTiming): readonly Gate<Check>[] =>
  hooks?.check === undefined
    ? []
    : [gate('hooks.check', 'hooks.check passes', { type: 'hook-passes' }, { ...timing, steady: 0 })]

/**
 * Gives a plan the notes and fields for its settings. It adds no step and no gate.
 * @param stops the stage or `rolling` for each point of `--pause-after`
 */
export function describeRollout(
  { hooks, watched, drainedAgents = [] }: RolloutSettings,
  stops: { readonly [P in PlannedStop['after']]?: string | false | undefined },
  plan: DcosPlan,
): DcosPlan {
  const rollouts = listRollouts(plan)
  const hookNames = omitFalse<HookName>(
    ...(rollouts.length > 0 ? (['beforeNode', 'afterNode'] as const) : []),
    watched !== undefined && 'check',
  )
  const plannedHooks = hookNames.flatMap(name => (hooks ? describeHook(name, hooks) : []))
  const possibleStops = (['masters', 'canaries'] as const).flatMap(after =>
    stops[after] ? { after, part: stops[after] } : [],
  )
  const fields = {
    ...(plannedHooks.length > 0 && {
      hooks: Object.fromEntries(plannedHooks.map(({ name, program }) => [name, program])),
    }),
    ...(possibleStops.length > 0 && { possibleStops }),
    ...(watched && { watched }),
  }
  return addNotes({ ...plan, ...fields }, [
    ...(watched ? describeExcusedApps(watched) : []),
    ...rollouts.flatMap(describeZones),
    ...rollouts.flatMap(describeBottleneck),
    ...rollouts.flatMap(part => describeDrainedCanaries(part, drainedAgents)),
    ...plannedHooks.map(({ note }) => note),
  ])
}

/** Matches no substitution, whose end is hard to find. */
const assignmentPattern = /\w+=(?:[\w$%+,./:=@~-]|\\.|'[^']*'|"[^"\\`({]*")*/
const wrapperPattern = /(?:sudo|env)(?:\s+-[EHin]+|\s+-u\s+[\w-]+)*/
const beforeProgramPattern = new RegExp(
  `^(?:(?:${assignmentPattern.source}|${wrapperPattern.source})\\s+(?=[\\w./~]))*`,
)

/** Records and shows only the program, since its arguments may hold a token, and a plan is kept. */
function describeHook(name: HookName, hooks: Hooks) {
  const [word, ...args] = hooks[name]?.trim().replace(beforeProgramPattern, '').split(/\s+/) ?? []
  if (!word) return []
  const program = word.replace(/=.*/, '=')
  const text = `hooks.${name} runs \`${program}${args.length > 0 ? ' …' : ''}\` on this host, for up to ${hooks.timeLimit}.`
  return { name, program, note: name === 'check' ? stopNote(text) : changeNote(text) }
}

function describeZones(rollingPart: RollingPart): KeyNote | [] {
  if (!rollingPart.zones) return []
  const zoneByNode = mapNodesToZones(rollingPart)
  const zoneTexts = [...Map.groupBy(rollingPart.lanes, ({ node }) => zoneByNode.get(node))].map(
    ([zone, lanes]) => `${zone} (${formatCount(lanes.length, 'agent')})`,
  )
  return stopNote(`One zone at a time: ${formatShortList(zoneTexts)}.`)
}

function describeBottleneck(part: RollingPart): KeyNote | [] {
  const { bottleneck, lanes } = part
  if (!bottleneck || bottleneck.turns <= countTurns(part, 0, lanes.length)) return []
  return stopNote(
    `${bottleneck.service} sets the pace: it can spare so little that its agents need ${bottleneck.turns} turns.`,
  )
}

function describeDrainedCanaries({ lanes, canaries }: RollingPart, drainedAgents: readonly NodeName[]): KeyNote | [] {
  const nodes = lanes.map(({ node }) => node)
  const real = nodes.filter(node => !drainedAgents.includes(node)).slice(0, canaries)
  if (real.every((node, index) => node === nodes[index])) return []
  return stopNote(`A drained agent is no canary, so agents go one at a time up to ${real.at(-1)}.`)
}

function describeExcusedApps({ apps, ignoredGroups }: NonNullable<DcosPlan['watched']>): readonly KeyNote[] {
  const excused = apps.flatMap(({ id, instances, serving }) =>
    serving < instances ? `${id} (${instances - serving} of ${instances})` : [],
  )
  return omitFalse(
    excused.length > 0 &&
      `These instances are starting, down, or new after a failure, and do not count yet: ${excused.join(', ')}.`,
    ignoredGroups.length > 0 && `The apps in ${ignoredGroups.join(', ')} don't count (upgrade.ignoredGroups).`,
  ).map(stopNote)
}
