// Implements `backup prune`: applies the same rules to every store, each in its own run.

import { type PrunePlan, planPrune, pruneTable } from '../../backup/prune/plan.ts'
import { failedReadBacks } from '../../backup/prune/read-back.ts'
import { DcosctlError } from '../../base/errors.ts'
import type { Report } from '../../cli/base-command.ts'
import { inEveryStore } from '../../cluster/context/stores.ts'
import type { World } from '../../cluster/context/world.ts'
import { planJson } from '../../plan/plan-json.ts'
import type { RunFlags } from '../../runs/drive.ts'
import type { RunEnding } from '../../runs/report.ts'
import { isQuietRun } from './options.ts'

interface PruneFlags extends RunFlags {
  readonly plan: boolean
  readonly store?: string | undefined
}

interface Planned extends Pick<PrunePlan, 'decisions'> {
  readonly plan: ReturnType<typeof planJson>
  /** The name that 0.2.0 and older used for `decisions`. */
  readonly fates: PrunePlan['decisions']
}

/** `decisions` come from the plan. The run keeps more backups if one can't be read back. */
type Pruned = RunEnding & Pick<PrunePlan, 'decisions'>

export const pruneStores = (world: World, flags: PruneFlags) =>
  inEveryStore(world, flags.store, one => pruneStore(one, flags), { isChanging: !flags.plan })

async function pruneStore(world: World, flags: PruneFlags): Promise<Report<Planned | Pruned>> {
  const now = new Date()
  const planned = await planPrune(world, now)
  const { plan, decisions } = planned
  const quiet = isQuietRun(flags)
  if (flags.plan || plan.stages.length === 0) {
    const text = flags.plan || !quiet ? pruneTable(planned, now) : ''
    return { text, json: { plan: planJson(plan), decisions, fates: decisions }, ending: undefined }
  }
  const { startRun } = await import('../../runs/start.ts')
  const { reportRun } = await import('../../runs/report.ts')
  const report = reportRun(await startRun(world, plan, { ...flags, quiet }))
  const json = { ...report.json, decisions }
  return { ...report, json, ending: report.ending ?? readBackError(world), ...(quiet && { text: '' }) }
}

function readBackError(world: World): DcosctlError | undefined {
  const failed = failedReadBacks(world)
  if (failed.length === 0) return undefined
  return new DcosctlError('CHECK_FAILED', {
    what: failed.map(({ backup, says }) => `Backup ${backup} ${says}.`),
    state: 'Older backups were kept in its place. The rest was pruned.',
    next: ['take a new backup:  dcosctl backup', 'see whether others are damaged:  dcosctl backup verify --all'],
  })
}
