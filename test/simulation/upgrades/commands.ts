// Does what the files in commands/ do with a command line, without oclif and the terminal.
import { parseArgs } from 'node:util'
import { parseWindowEnd } from '../../../src/cli/window.ts'
import type { ClusterContext } from '../../../src/cluster/context/cluster-context.ts'
import {
  createHoldNodeEvent,
  createOverrideGateEvent,
  createReleaseNodeHoldEvent,
} from '../../../src/engine/operator-decisions.ts'
import { runChecksWithDiagnosis } from '../../../src/health/checklist/name-causes.ts'
import { runHealthChecks, selectHealthChecks } from '../../../src/health/checklist/select-checks.ts'
import { getClusterStatus } from '../../../src/health/status/dcos-status.ts'
import { planNodeDrain } from '../../../src/operations/nodes/plan-drain.ts'
import { planForgetAgent } from '../../../src/operations/nodes/plan-forget.ts'
import { planNodeReinstall } from '../../../src/operations/nodes/reinstall/plan.ts'
import { applyConsent } from '../../../src/plan/consent.ts'
import type { DcosPlan } from '../../../src/plan/dcos-plan.ts'
import { loadRun } from '../../../src/runs/find-run.ts'
import { createValidatedResolveStepEvent, journalOperatorDecision } from '../../../src/runs/record-decision.ts'
import { buildRunReport } from '../../../src/runs/reports/format-run.ts'
import { abandonRun, resumeRun } from '../../../src/runs/resume.ts'
import { getRolloutStrategy } from '../../../src/runs/rollout/strategy.ts'
import { startRun } from '../../../src/runs/start.ts'

const options = {
  'script-url': { type: 'string' },
  reason: { type: 'string' },
  accept: { type: 'string', multiple: true },
  as: { type: 'string' },
  override: { type: 'string' },
  command: { type: 'string' },
  reboot: { type: 'string' },
  until: { type: 'string' },
  'keep-tasks': { type: 'boolean' },
  masters: { type: 'boolean' },
  agents: { type: 'boolean' },
} as const

export interface Answer {
  readonly report?: ReturnType<typeof buildRunReport>
  readonly next?: readonly string[]
}

/** @throws DcosctlError as the command does; Error for a command or a flag that no simulated operator may use */
export async function dcosctl(ctx: ClusterContext, line: string): Promise<Answer> {
  const args = (line.match(/'[^']*'|\S+/g) ?? []).map(word => word.replaceAll("'", ''))
  const { values: flags, positionals } = parseArgs({ args, options, allowPositionals: true })
  const [, , target = ''] = positionals
  const { reason = '' } = flags
  const quiet = { quiet: true, until: flags.until && parseWindowEnd(flags.until, Date.now()) }
  const strategy = getRolloutStrategy(ctx)
  const start = async (plan: DcosPlan) => ({
    report: buildRunReport(await startRun(ctx, applyConsent(plan, flags, 'ann'), quiet)),
  })
  const latest = () => loadRun(ctx.file.cluster.name, undefined)
  const decide = async (decision: Parameters<typeof journalOperatorDecision>[1]) => {
    await journalOperatorDecision(await latest(), decision)
    return {}
  }

  switch (positionals.slice(0, 2).join(' ')) {
    case 'upgrade':
      return start(await strategy.planUpgrade(ctx, { ...flags, scriptUrl: flags['script-url'] }))
    case 'node restart':
      return start(await strategy.planRestart(ctx, { ...flags, reason, names: positionals.slice(2) }))
    case 'node maintain': {
      const reboot = (['always', 'if-needed'] as const).find(mode => mode === flags.reboot) ?? 'never'
      const request = {
        ...flags,
        reason,
        reboot,
        names: positionals.slice(2),
        keepsTasks: flags['keep-tasks'],
      } as const
      return start(await strategy.planMaintenance(ctx, request))
    }
    case 'node reinstall':
      return start(await planNodeReinstall(ctx, target, flags, 'ann'))
    case 'node drain':
      return start(await planNodeDrain(ctx, { ...flags, names: positionals.slice(2) }))
    case 'agent forget':
      return start(await planForgetAgent(ctx, target, {}))
    case 'run resume': {
      const run = await latest()
      const overrides = flags.override ? [createOverrideGateEvent(run.state, flags.override, 'ann', reason)] : []
      return { report: buildRunReport(await resumeRun(ctx, run, overrides, quiet)) }
    }
    case 'run abandon':
      return { report: buildRunReport(await abandonRun(ctx, undefined, reason, quiet)) }
    case 'run hold':
      return decide((state, by) => createHoldNodeEvent(state, target, by, reason))
    case 'run release':
      return decide((state, by) => createReleaseNodeHoldEvent(state, target, by))
    case 'run resolve': {
      const as = (['done', 'not-done', 'repair'] as const).find(answer => answer === flags.as)
      if (as) return decide((state, by) => createValidatedResolveStepEvent(state, target, as, by, reason))
      break
    }
    case 'status':
      return { next: (await getClusterStatus(ctx)).causes.flatMap(({ next }) => next.map(String)) }
    case 'check': {
      const run = (checks: Parameters<typeof runHealthChecks>[1]) => runHealthChecks(ctx, checks)
      const { causes, checks } = await runChecksWithDiagnosis(ctx, selectHealthChecks(undefined, false), run)
      return {
        next: [...causes.flatMap(({ next }) => next), ...checks.flatMap(({ next }) => next)].map(String),
      }
    }
  }
  throw new Error(`the simulation has no command "dcosctl ${line}"`)
}
