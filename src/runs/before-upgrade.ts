// Answers "can we upgrade now?" by running an upgrade's initial checks once. Changes nothing.

import type { CommandReport } from '../base/command-report.ts'
import { DcosctlError, errorMessage, findErrorSuggestion, OperationError } from '../base/errors.ts'
import { suggest, uniqueSuggestions } from '../base/text/suggestion.ts'
import type { ClusterContext } from '../cluster/context/cluster-context.ts'
import { findPreparedScript } from '../operations/upgrade/bundle/plan-finish.ts'
import { planUpgrade } from '../operations/upgrade/plan.ts'
import { listMissingAcceptances } from '../plan/consent.ts'
import { taskLossRisk } from '../plan/facts/tasks.ts'
import { askFirstChecks, describeReadiness } from './readiness.ts'
import { toObstaclesJson } from './reports/plan-json.ts'

interface Readiness {
  readonly ready: boolean
  readonly obstacles: ReturnType<typeof toObstaclesJson>
  /** The risks that the upgrade will require with `--accept`. */
  readonly toAccept: readonly string[]
}

/** Reports whether an upgrade could start now. One that can't even be planned counts as not ready. */
export async function reportWhetherUpgradeCanStart(
  ctx: ClusterContext,
  scriptUrl: string | undefined,
): Promise<CommandReport<Readiness>> {
  const flags = { scriptUrl, accept: ['undocumented-path', 'single-master-outage', taskLossRisk], reason: 'only asked' }
  const plan = async () => {
    const isNamed = (scriptUrl ?? ctx.file.upgrade.scriptUrl) !== undefined
    return planUpgrade(ctx, { ...flags, to: isNamed ? undefined : (await findPreparedScript(ctx))?.to })
  }
  const {
    blockers: obstacles,
    warnings,
    waits = [],
    toAccept,
  } = await plan().then(
    async upgradePlan => ({
      ...(await askFirstChecks({ ...upgradePlan, notes: [] }, ctx)),
      toAccept: [...new Set([...upgradePlan.accepted.map(({ what }) => what), ...listMissingAcceptances(upgradePlan)])],
    }),
    (error: unknown) => {
      if (![DcosctlError, OperationError, AggregateError].some(errorClass => error instanceof errorClass)) throw error
      return {
        warnings: [],
        waits: [],
        blockers: [{ id: 'plan', message: errorMessage(error), suggestion: findErrorSuggestion(error) }],
        toAccept: [],
      }
    },
  )
  const isReady = obstacles.length === 0
  const next = [
    suggest`find the cause:  dcosctl status`,
    ...uniqueSuggestions(obstacles.flatMap(({ suggestion }) => suggestion ?? [])),
  ]
  const notReadyText = `${ctx.file.cluster.name} is not ready for an upgrade.`
  return {
    text: [
      describeReadiness('the upgrade', { blockers: obstacles, warnings, waits }),
      ...toAccept.map(riskName => suggest`You will have to accept a risk:  --accept ${riskName}`),
    ].join('\n'),
    json: { ready: isReady, obstacles: toObstaclesJson(obstacles), toAccept },
    error: isReady
      ? undefined
      : new DcosctlError('CHECK_FAILED', { what: notReadyText, state: 'Nothing was changed: checks only read.', next }),
  }
}
