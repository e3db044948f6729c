// The commands that only write a decision into a journal: `run hold`, `release` and `resolve`.

import { suggest } from '../base/text/suggestion.ts'
import type { BaseCommand } from '../cli/base-command.ts'
import type { ConfigFlag } from '../cli/load-config.ts'
import { createHoldNodeEvent, createReleaseNodeHoldEvent, type StepResolution } from '../engine/operator-decisions.ts'
import { loadRunFromFlags } from '../runs/find-run.ts'
import { createValidatedResolveStepEvent, journalOperatorDecision } from '../runs/record-decision.ts'

interface DecisionFlags extends ConfigFlag {
  readonly reason: string
}

export async function runHold(command: BaseCommand, run: string | undefined, node: string, flags: DecisionFlags) {
  const localRun = await loadRunFromFlags(flags, run)
  const holdEvent = await journalOperatorDecision(localRun, (runState, operator) =>
    createHoldNodeEvent(runState, node, operator, flags.reason),
  )
  command.printResult(
    [
      suggest`${node} is on hold. Continue with the other nodes:  dcosctl run resume`,
      suggest`When it is ready:  dcosctl run release ${node}`,
    ].join('\n'),
  )
  return { run: localRun.run, ...holdEvent }
}

export async function runRelease(command: BaseCommand, run: string | undefined, node: string, flags: ConfigFlag) {
  const localRun = await loadRunFromFlags(flags, run)
  const releaseEvent = await journalOperatorDecision(localRun, (runState, operator) =>
    createReleaseNodeHoldEvent(runState, node, operator),
  )
  command.printResult(suggest`${node} is no longer on hold. Continue with:  dcosctl run resume`)
  return { run: localRun.run, ...releaseEvent }
}

export async function runResolve(
  command: BaseCommand,
  run: string | undefined,
  part: string,
  flags: DecisionFlags & { readonly as: StepResolution },
) {
  const localRun = await loadRunFromFlags(flags, run)
  const resolveEvent = await journalOperatorDecision(localRun, (runState, operator) =>
    createValidatedResolveStepEvent(runState, part, flags.as, operator, flags.reason),
  )
  const outcomeText = { done: 'is done', 'not-done': 'is not done', repair: 'will be repaired' }[flags.as]
  command.printResult(suggest`Recorded: ${part} ${outcomeText}. Continue with:  dcosctl run resume`)
  return { run: localRun.run, ...resolveEvent }
}
