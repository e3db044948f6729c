// `dcosctl disk`: shows the disk usage of the nodes, and deletes unused files.

import { Flags } from '@oclif/core'
import { suggest } from '../src/base/text/suggestion.ts'
import { BaseCommand, stringArgumentWithoutStdin } from '../src/cli/base-command.ts'
import { planFlags, progressAndConfirmFlags, runExitCodesHelp } from '../src/cli/run-flags.ts'

export default class Disk extends BaseCommand {
  static override needs = 'dcos' as const
  static override summary = "Show what fills the nodes' disks, and delete unused files."
  static override description =
    `Without names it looks at all nodes, the fullest disks first. Scheduled backups record the free space, which tells how soon a disk is full.
--prune deletes containers, images and sandboxes of finished tasks, packages of earlier versions of DC/OS, old journal files, and old snapshots and logs of ZooKeeper. It never deletes anything that is in use. The limits are under \`disk\` in the cluster file.

${runExitCodesHelp}`
  static override examples = [
    '<%= config.bin %> disk',
    {
      description: 'Show what would be deleted on two nodes, without changing anything:',
      command: '<%= config.bin %> disk a1 a2 --prune --plan',
    },
    '<%= config.bin %> disk --prune',
  ]
  static override usage = 'disk [NODE... | --masters | --agents] [--prune] [FLAGS]'
  static override strict = false
  static override args = {
    node: stringArgumentWithoutStdin({ description: 'name or address of a node; any number of them' }),
  }
  static override flags = {
    ...progressAndConfirmFlags,
    masters: Flags.boolean({ description: 'only the masters' }),
    agents: Flags.boolean({ description: 'only the agents' }),
    prune: Flags.boolean({ description: 'delete unused files, packages, containers and images' }),
    mount: Flags.string({
      description: 'delete only on the disk that is mounted here',
      helpValue: 'PATH',
      dependsOn: ['prune'],
    }),
    plan: Flags.boolean({
      description: 'show what --prune would delete and exit, without changing anything',
      dependsOn: ['prune'],
      relationships: [{ type: 'none', flags: ['confirm', 'progress'] }],
    }),
    out: planFlags.out,
    'expect-plan': { ...planFlags['expect-plan'], dependsOn: ['prune'] },
  }

  async run() {
    const { argv, flags } = await this.parse(Disk)
    const { withCluster } = await import('../src/cluster/open.ts')
    const { measureDisks } = await import('../src/operations/disk/measure-disks.ts')
    return withCluster(flags, async ctx => {
      const diskMeasurements = await measureDisks(ctx, { ...flags, names: argv.map(String) })
      if (!flags.prune) return this.#show(ctx.file.cluster, diskMeasurements)
      const { planFreeDisk } = await import('../src/operations/disk/plan-free-disk.ts')
      const { showOrRunPlan } = await import('../src/runs/plan-and-run.ts')
      const { incompleteDiskReportError } = await import('../src/operations/disk/report-disks.ts')
      const prunePlan = planFreeDisk(ctx, diskMeasurements, flags.mount)
      const failed = diskMeasurements.nodes.filter(measurement => 'error' in measurement)
      const gap = incompleteDiskReportError({ failed })
      // A node that was not named may be down for good, and must not fail every prune.
      const error = argv.length > 0 || failed.length === diskMeasurements.nodes.length ? gap : undefined
      if (prunePlan) {
        const json = await showOrRunPlan(this, ctx, prunePlan, flags)
        return error && !process.exitCode ? this.report({ text: '', json, error }) : json
      }
      if (error) throw error
      if (gap) this.printResult(gap.message)
      this.printResult(
        suggest`Nothing can be deleted. The limits are under \`disk\` in the cluster file.\nSee what fills the disks:  dcosctl disk`,
      )
      return { stages: [] }
    })
  }

  async #show(
    clusterNameAndId: { readonly name: string; readonly id: string },
    diskMeasurements: import('../src/operations/disk/measure-disks.ts').DiskMeasurements,
  ) {
    const { buildDiskReport, incompleteDiskReportError } = await import('../src/operations/disk/report-disks.ts')
    const { formatDiskReport } = await import('../src/operations/disk/disk-text.ts')
    const { freeSpaceHistoryFile } = await import('../src/operations/disk/growth.ts')
    const { toErrorJson } = await import('../src/cli/failure.ts')
    const now = new Date()
    const freeSpaceHistory = await freeSpaceHistoryFile.read(process.env, clusterNameAndId.name)
    const diskReport = buildDiskReport(diskMeasurements, freeSpaceHistory, now)
    this.printResult(formatDiskReport(diskReport, this.hasColours()))
    const error = incompleteDiskReportError(diskReport)
    if (error) this.showFailure(error)
    return { cluster: clusterNameAndId, ...diskReport, ...(error ? toErrorJson(error) : {}) }
  }
}
