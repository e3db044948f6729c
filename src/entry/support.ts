// `dcosctl support`.

import type { BaseCommand } from '../cli/base-command.ts'
import type { ConfigFlag } from '../cli/load-config.ts'
import { withCluster } from '../cli/open-cluster.ts'
import { type PeriodFlags, parseLogPeriod } from '../health/support/period.ts'
import { writeSupportArchive } from '../health/support/write.ts'

export async function runSupport(
  command: BaseCommand,
  flags: ConfigFlag &
    PeriodFlags & { readonly out?: string | undefined; readonly recipient?: readonly string[] | undefined },
) {
  const period = parseLogPeriod(flags, new Date())
  const archive = await withCluster(flags, ctx => writeSupportArchive(ctx, period, flags.out ?? '.', flags.recipient))
  command.printResult(
    `Wrote ${archive.file}. Look through it before you pass it on: only what looks like a secret was removed.`,
  )
  return archive
}
