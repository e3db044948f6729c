// Compares the settings that a run keeps in its plan with the cluster file as it is now.

import { redactUrl } from '../base/redact-url.ts'
import { formatDuration } from '../base/text/durations.ts'
import type { ClusterFile } from '../cluster/config/schema.ts'
import { durationToSeconds, getGateTimeouts } from '../cluster/config/time-limits.ts'
import { visitPlan } from '../engine/plan-parts.ts'
import { isOptionalStepFinishedOrFailed } from '../engine/resume-point.ts'
import type { RunState } from '../engine/state.ts'
import { type DcosPlan, parsePlan } from '../plan/dcos-plan.ts'
import { listRollingParts, listRollouts } from '../plan/estimate.ts'
import { getRunbookTraits } from '../plan/runbooks.ts'
import { type CheckData, listTopLevelSteps } from '../plan/types.ts'
import { findUpgradeScriptInPlan } from './rollout/compare-agents.ts'

type Setting = readonly [key: string, inRun: string | number, inFile: string | number]

/** Returns a sentence for each setting in which a run's plan and the current cluster file differ. */
export function describeSettingsDrift(runState: RunState, clusterFile: ClusterFile): readonly string[] {
  let plan: DcosPlan
  try {
    plan = parsePlan(runState.plan)
  } catch {
    // `run resume` explains a plan that this version can't read.
    return []
  }
  const { ignoresRolloutSettings } = getRunbookTraits(plan)
  const format = (settingValue: string | number) => redactUrl(String(settingValue))
  return [
    ...scriptSettings(plan, clusterFile),
    ...(ignoresRolloutSettings ? [] : [...agentSettings(plan, clusterFile), ...hookSettings(plan, clusterFile)]),
    ...timeoutSettings(plan, clusterFile),
    ...backupSettings(plan, runState, clusterFile),
  ]
    .filter(([, runValue, fileValue]) => runValue !== fileValue)
    .map(([key, inRun, inFile]) => `The run uses ${format(inRun)} as ${key}; the cluster file has ${format(inFile)}.`)
}

function scriptSettings(plan: DcosPlan, { upgrade }: ClusterFile): readonly Setting[] {
  const script = findUpgradeScriptInPlan(plan)
  return script && upgrade.scriptUrl !== undefined ? [['upgrade.scriptUrl', script.url, upgrade.scriptUrl]] : []
}

function agentSettings(plan: DcosPlan, { upgrade: { agents } }: ClusterFile): readonly Setting[] {
  const rollout = listRollingParts(plan).find(({ order }) => order === 'as-listed')
  if (!rollout) return []
  return [
    ['upgrade.agents.atMost', rollout.widensEvery ? 'auto' : rollout.atMost, agents.atMost],
    ['upgrade.agents.canaries', rollout.canaries, agents.canaries],
    // A restart has no soak.
    ...(findUpgradeScriptInPlan(plan) || getRunbookTraits(plan).patchesHosts
      ? [['upgrade.agents.soak', formatDuration(rollout.soak), formatDuration(durationToSeconds(agents.soak))] as const]
      : []),
    ['upgrade.agents.failures', rollout.budget.failures, agents.failures],
    // The plan has the zones, but not the key that named them.
    ['upgrade.agents.zoneBy', rollout.zones ? 'a value' : 'nothing', agents.zoneBy ? 'a value' : 'nothing'],
  ]
}

/** A hook's command is read from the cluster file when it runs, so only a hook that the plan has no step for differs. */
function hookSettings(plan: DcosPlan, { hooks }: ClusterFile): readonly Setting[] {
  const firstLaneParts = listRollouts(plan).flatMap(({ lanes }) => lanes[0]?.parts ?? [])
  const plannedHookNames: unknown[] = firstLaneParts.flatMap(part =>
    part.kind === 'step' && 'hook' in part.action ? part.action.hook : [],
  )
  if (plan.hooks?.check) plannedHookNames.push('check')
  return (['beforeNode', 'afterNode', 'check'] as const)
    .filter(hookName => hooks?.[hookName] && firstLaneParts.length > 0 && !plannedHookNames.includes(hookName))
    .map(hookName => [`hooks.${hookName}`, 'nothing', 'a command'])
}

/**
 * Returns which of the three configured timeouts a check uses, for the checks that get the same one in every runbook.
 */
function getTimeoutKind(check: CheckData): 'cluster' | 'master' | 'agent' | undefined {
  if (check.type === 'node-is-well') return 'role' in check && check.role === 'master' ? 'master' : 'agent'
  if (check.type === 'member-is-filled') return 'master'
  return ['no-deployments', 'ready-for-swap', 'members-ready', 'others-can-fill', 'store-writable'].includes(check.type)
    ? 'cluster'
    : undefined
}

function timeoutSettings(plan: DcosPlan, clusterFile: ClusterFile): readonly Setting[] {
  const configTimeouts = getGateTimeouts(clusterFile)
  const settingsByKey = new Map<string, Setting>()
  visitPlan(plan, {
    gate({ check, patience }) {
      const scope = getTimeoutKind(check)
      if (!scope) return
      for (const field of ['within', 'every', 'steady'] as const) {
        const key = `patience.${scope}.${field}`
        if (!settingsByKey.has(key))
          settingsByKey.set(key, [key, formatDuration(patience[field]), formatDuration(configTimeouts[scope][field])])
      }
    },
  })
  return [...settingsByKey.values()]
}

function backupSettings(plan: DcosPlan, runState: RunState, { encryption = 'none' }: ClusterFile): readonly Setting[] {
  return listTopLevelSteps(plan)
    .flatMap((step): readonly Setting[] => {
      if (!('encryption' in step.action)) return []
      if (runState.steps.get(step.id)?.is === 'finished' || isOptionalStepFinishedOrFailed(step, runState)) return []
      return [['encryption', [step.action.encryption].flat().join(', '), [encryption].flat().join(', ')]]
    })
    .slice(0, 1)
}
