// Implements `backup schedule`: shows a schedule, or installs it.

import type { Report } from '../cli/base-command.ts'
import { requireRecipients } from '../cluster/config/age-recipient.ts'
import { clusterFilePlaces, loadClusterFile } from '../cluster/config/load.ts'
import type { ConfigFlag } from '../cluster/context/open-store.ts'
import { nextRuns } from '../formats/cron-expression.ts'
import { accountOf } from './account.ts'
import type { ScheduleFile } from './files.ts'
import { installSchedule, schedulePreview } from './install.ts'
import { makeSchedule, type ScheduleFlags } from './make.ts'

interface SetUpFlags extends ScheduleFlags, ConfigFlag {
  readonly user?: string | undefined
  readonly plan: boolean
  readonly confirm?: string | undefined
}

interface SetUp {
  readonly status: string
  readonly files: readonly ScheduleFile[]
  readonly next: readonly string[]
}

/** @param root the folder of the running dcosctl. @throws DcosctlError USAGE, REFUSED */
export async function setUpSchedule(
  flags: SetUpFlags,
  root: string,
  show: (text: string) => void,
): Promise<Report<SetUp>> {
  const environment = process.env
  const { file, path, warnings } = await loadClusterFile(clusterFilePlaces(flags.config, environment, process.cwd()))
  warnings.forEach(show)
  requireRecipients(file)
  const account = await accountOf(flags.user, environment)
  const made = makeSchedule(flags, account, { file, configPath: path, root, environment })
  const next = nextRuns(made.schedule.expression, 3, new Date()).map(moment => moment.toISOString())
  const status = flags.plan ? 'planned' : await installSchedule(made, account, { confirm: flags.confirm, show })
  const paths = made.files.map(each => each.path).join(', ')
  const texts = {
    planned: schedulePreview(made),
    installed: `Installed ${paths}. Check it with:  dcosctl backup schedule show`,
    'was there': `Already installed: ${paths}.`,
  }
  return { text: texts[status], json: { status, files: made.files, next }, ending: undefined }
}
