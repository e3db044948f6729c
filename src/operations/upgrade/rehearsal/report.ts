// Lists all problems that a rehearsal has found.
import { DcosctlError } from '../../../base/errors.ts'
import { counted, listSome } from '../../../base/text/list-some.ts'
import { points, textColumns, wrap } from '../../../base/text/wrap.ts'
import type { Report } from '../../../cli/base-command.ts'
import { visitParts } from '../../../engine/plan-parts.ts'
import type { RunState } from '../../../engine/state.ts'
import { offersOverride } from '../../../plan/override.ts'
import { ranges } from '../../../plan/ranges.ts'
import type { NodeName, Part, PartId } from '../../../plan/types.ts'

interface Problem {
  readonly part: PartId
  /** Null if the problem is not about a single node. */
  readonly node: NodeName | null
  readonly says: string
  readonly remedy: string | null
}

function findProblems(state: RunState): readonly Problem[] {
  return state.plan.stages
    .flatMap(({ parts }) => parts)
    .flatMap(part =>
      part.kind === 'rolling'
        ? part.lanes.flatMap(({ node, parts }) => problemsOf(parts, node, state))
        : problemsOf([part], null, state),
    )
}

function problemsOf(parts: readonly Part[], node: NodeName | null, { steps, gates }: RunState): readonly Problem[] {
  const problems: Problem[] = []
  visitParts(parts, {
    step({ id: part }) {
      const step = steps.get(part)
      if (step?.is === 'failed') problems.push({ part, node, says: step.error, remedy: null })
    },
    gate({ id: part, title }) {
      const { is, verdict } = gates.get(part) ?? {}
      if (is !== 'unwell' || !verdict) return
      // Drop hints to override a gate, because a rehearsal is never resumed.
      const remedy = offersOverride(verdict.remedy) ? undefined : verdict.remedy
      problems.push({
        part,
        node,
        says: node ? verdict.saw : `"${title}" fails: ${verdict.saw}`,
        remedy: remedy ?? null,
      })
    },
  })
  return problems
}

/** Formats the problems, merging the same problem on many nodes into one line. */
function formatProblems(problems: readonly Problem[]): readonly string[] {
  const withoutNode = ({ node, says }: Problem) =>
    node ? says.replaceAll(/[\w-]+(?:\.[\w-]+)*/g, word => (word === node ? 'NODE' : word)) : says
  return [...Map.groupBy(problems, withoutNode)].map(([general, same]) => {
    const nodes = same.flatMap(({ node }) => node ?? [])
    const says = same.length === 1 ? (same[0]?.says ?? general) : general
    return nodes.length === 0 ? says : `${listSome(ranges(nodes))}: ${says}`
  })
}

export interface RehearsalEnding {
  readonly run: string
  readonly status: 'finished' | 'failed'
  readonly problems: readonly Problem[]
}

/** Builds the report of a rehearsal that has run all its steps and gates. */
export function reportRehearsal(state: RunState): Report<RehearsalEnding> {
  const { run, plan } = state
  const problems = findProblems(state)
  const notes = plan.notes.flatMap(note => wrap(note, textColumns))
  if (state.status.is === 'finished') {
    const text = `The rehearsal found no problem on ${counted(state.steps.size, 'node')}. Run ${run}.`
    return {
      text: [...wrap(text, textColumns), ...notes].join('\n'),
      json: { run, status: 'finished', problems },
      ending: undefined,
    }
  }
  const lines = formatProblems(problems)
  return {
    text: [`The rehearsal found ${counted(lines.length, 'problem')}:`, ...points(lines), ...notes].join('\n'),
    json: { run, status: 'failed', problems },
    ending: new DcosctlError('CHECK_FAILED', {
      what: `${plan.cluster.name} is not ready for an upgrade.`,
      state: 'Nothing was stopped or installed.',
      next: [
        ...new Set(problems.flatMap(({ remedy }) => remedy ?? []).slice(0, 5)),
        'fix these problems, then rehearse again:  dcosctl upgrade --rehearse',
      ],
    }),
  }
}
