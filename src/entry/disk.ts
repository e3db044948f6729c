// `dcosctl disk`.

import { toErrorJson } from '../base/errors.ts'
import { suggest } from '../base/text/suggestion.ts'
import type { BaseCommand } from '../cli/base-command.ts'
import { withCluster } from '../cli/open-cluster.ts'
import type { ClusterContext } from '../cluster/context/cluster-context.ts'
import { describeNothingToDelete, formatDiskReport } from '../operations/disk/disk-text.ts'
import { freeSpaceHistoryFile } from '../operations/disk/growth.ts'
import { type DiskMeasurements, measureDisks } from '../operations/disk/measure-disks.ts'
import { planFreeDisk } from '../operations/disk/plan-free-disk.ts'
import { listRefusals, refusedPruneError } from '../operations/disk/refusals.ts'
import { buildDiskReport, incompleteDiskReportError } from '../operations/disk/report-disks.ts'
import type { NodeSelection } from '../operations/nodes/choose-nodes.ts'
import { type Note, uncomparedLossNote } from '../plan/notes.ts'
import type { PlanCommandFlags } from '../runs/plan-and-run.ts'

type DiskFlags = PlanCommandFlags & NodeSelection & { readonly prune: boolean; readonly mount?: string | undefined }

export const runDisk = (command: BaseCommand, flags: DiskFlags) =>
  withCluster(flags, async ctx => {
    const measurements = await measureDisks(ctx, flags)
    return flags.prune ? prune(command, ctx, measurements, flags) : show(command, ctx, measurements)
  })

async function prune(command: BaseCommand, ctx: ClusterContext, measurements: DiskMeasurements, flags: DiskFlags) {
  const { showOrRunPlan } = await import('../runs/plan-and-run.ts')
  const prunePlan = planFreeDisk(ctx, measurements, flags.mount, await listLossNotes(ctx, measurements))
  const failed = measurements.nodes.filter(measurement => 'error' in measurement)
  const gap = incompleteDiskReportError({ failed })
  // A node that was not named may be down for good, and must not fail every prune.
  const gapError = flags.names.length > 0 || failed.length === measurements.nodes.length ? gap : undefined
  const error = gapError ?? refusedPruneError(listRefusals(measurements.nodes))
  if (prunePlan) {
    const json = await showOrRunPlan(command, ctx, prunePlan, flags)
    return error && !process.exitCode ? command.report({ text: '', json, error }) : json
  }
  if (error) throw error
  if (gap) command.printResult(gap.message)
  command.printResult(
    suggest`${describeNothingToDelete(ctx.file.members !== undefined)}\nSee what fills the disks:  dcosctl disk`,
  )
  return { stages: [] }
}

async function listLossNotes(ctx: ClusterContext, { nodes }: DiskMeasurements): Promise<readonly Note[]> {
  if (!nodes.some(node => 'itemsByKind' in node && node.itemsByKind.has('zookeeper'))) return []

  const { describeLossInOldFiles } = await import('../health/loss-in-old-files.ts')
  const warning = await describeLossInOldFiles(ctx)
  return warning === undefined ? [] : [uncomparedLossNote(warning)]
}

async function show(
  command: BaseCommand,
  { file: { cluster, members } }: ClusterContext,
  measurements: DiskMeasurements,
) {
  const now = new Date()
  const diskReport = buildDiskReport(measurements, await freeSpaceHistoryFile.read(process.env, cluster.name), now)
  command.printResult(formatDiskReport(diskReport, command.hasColours(), members !== undefined))
  const error = incompleteDiskReportError(diskReport)
  if (error) command.showFailure(error)
  return { cluster, ...diskReport, ...(error ? toErrorJson(error) : {}) }
}
