// Lists all problems that a rehearsal has found.

import type { CommandReport } from '../../../base/command-report.ts'
import { DcosctlError } from '../../../base/errors.ts'
import type { Problem } from '../../../base/findings.ts'
import { redactUrl } from '../../../base/redact-url.ts'
import { formatCount, formatShortList } from '../../../base/text/format.ts'
import { suggest, uniqueSuggestions } from '../../../base/text/suggestion.ts'
import { defaultWrapColumns, formatBulletPoints, wrapText } from '../../../base/text/wrap.ts'
import { visitParts } from '../../../engine/plan-parts.ts'
import type { RunState } from '../../../engine/state.ts'
import { getNoteText } from '../../../plan/notes.ts'
import { offersOverride } from '../../../plan/override.ts'
import { collapseNameRanges } from '../../../plan/ranges.ts'
import type { NodeName, PartId, PlanPart } from '../../../plan/types.ts'
import type { ScriptFlags } from '../find-script.ts'

interface RehearsalProblem extends Problem {
  readonly part: PartId
  /** Null if the problem is not about a single node. */
  readonly node: NodeName | null
}

function findProblems(runState: RunState): readonly RehearsalProblem[] {
  return runState.plan.stages
    .flatMap(({ parts }) => parts)
    .flatMap(planPart =>
      planPart.kind === 'rolling'
        ? planPart.lanes.flatMap(({ node, parts }) => collectProblems(parts, node, runState))
        : collectProblems([planPart], null, runState),
    )
}

function collectProblems(
  planParts: readonly PlanPart[],
  node: NodeName | null,
  { steps: stepStates, gates }: RunState,
): readonly RehearsalProblem[] {
  const problems: RehearsalProblem[] = []
  visitParts(planParts, {
    step({ id: stepId }) {
      const stepState = stepStates.get(stepId)
      if (stepState?.is === 'failed') problems.push({ part: stepId, node, message: stepState.error })
    },
    gate({ id: gateId, title }) {
      const { is, verdict } = gates.get(gateId) ?? {}
      if (is !== 'unwell' || !verdict) return
      // Drop hints to override a gate, because a rehearsal is never resumed.
      const suggestion = offersOverride(verdict.suggestion) ? undefined : verdict.suggestion
      problems.push({
        part: gateId,
        node,
        message: node ? verdict.observed : `"${title}" fails: ${verdict.observed}`,
        suggestion,
      })
    },
  })
  return problems
}

/** Formats the problems, merging the same problem on many nodes into one line. */
function formatProblems(problems: readonly RehearsalProblem[]): readonly string[] {
  const toMaskedMessage = ({ node, message }: RehearsalProblem) =>
    node
      ? message.replaceAll(/[\w-]+(?:\.[\w-]+)*/g, messageWord => (messageWord === node ? 'NODE' : messageWord))
      : message
  return [...Map.groupBy(problems, toMaskedMessage)].map(([maskedMessage, problemsWithMessage]) => {
    const affectedNodes = problemsWithMessage.flatMap(({ node }) => node ?? [])
    const message =
      problemsWithMessage.length === 1
        ? (problemsWithMessage[0]?.message ?? maskedMessage)
        : maskedMessage.replaceAll(' on NODE', '')
    return affectedNodes.length === 0 ? message : `${formatShortList(collapseNameRanges(affectedNodes))}: ${message}`
  })
}

const toProblemJson = (problem: RehearsalProblem) => ({ ...problem, suggestion: problem.suggestion ?? null })

export interface RehearsalResult {
  readonly run: string
  readonly status: 'finished' | 'failed'
  readonly problems: readonly ReturnType<typeof toProblemJson>[]
}

/** Names the script as the operator has. A URL with a secret in it is not repeated. */
const repeatScriptFlags = ({ to, scriptUrl }: ScriptFlags): readonly string[] => [
  ...(to === undefined ? [] : ['--to', to]),
  ...(scriptUrl === undefined ? [] : ['--script-url', redactUrl(scriptUrl) === scriptUrl ? scriptUrl : 'URL']),
]

/** Builds the report of a rehearsal that has run all its steps and gates. */
export function reportRehearsal(runState: RunState, flags: ScriptFlags): CommandReport<RehearsalResult> {
  const { run: runName, plan } = runState
  const problems = findProblems(runState)
  const notes = plan.notes.flatMap(planNote => wrapText(getNoteText(planNote), defaultWrapColumns))
  if (runState.status.is === 'finished') {
    const successText = `The rehearsal found no problem on ${formatCount(runState.steps.size, 'node')}. Run ${runName}.`
    return {
      text: [...wrapText(successText, defaultWrapColumns), ...notes].join('\n'),
      json: { run: runName, status: 'finished', problems: problems.map(toProblemJson) },
      error: undefined,
    }
  }
  const lines = formatProblems(problems)
  return {
    text: [`The rehearsal found ${formatCount(lines.length, 'problem')}:`, ...formatBulletPoints(lines), ...notes].join(
      '\n',
    ),
    json: { run: runName, status: 'failed', problems: problems.map(toProblemJson) },
    error: new DcosctlError('CHECK_FAILED', {
      what: `${plan.cluster.name} is not ready for an upgrade.`,
      state: 'Nothing was stopped or installed.',
      next: [
        ...uniqueSuggestions(problems.flatMap(({ suggestion }) => suggestion ?? [])).slice(0, 5),
        suggest`fix these problems, then rehearse again:  dcosctl upgrade --rehearse ${repeatScriptFlags(flags)}`,
      ],
    }),
  }
}
