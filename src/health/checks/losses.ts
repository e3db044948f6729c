// Checks that neither the cluster nor its newest backup has lost much.

import {
  compareWithNormal,
  describeDoubtfulBackup,
  describeSuspectBackups,
  lossIds,
} from '../../backup/read/open-losses.ts'
import { errorMessage, findErrorSuggestion } from '../../base/errors.ts'
import type { ProblemWithSuggestions } from '../../base/findings.ts'
import { formatCount } from '../../base/text/format.ts'
import type { WithRequiredClusterFeature } from '../../plan/facts/cluster-kind.ts'
import { passVerdict } from '../../plan/verdict.ts'
import { type CountedPart, shrinkLimit } from '../../store/loss.ts'
import type { NormalSizes } from '../../store/normal-size.ts'
import type { HealthCheck, HealthFinding } from '../checklist/health-check.ts'
import type { HealthCheckDataSource } from '../checklist/health-check-data.ts'

const expected = 'no sharp loss since the last backup that is not suspect'

const common = {
  severity: 'error',
  findsLoss: true,
  source: 'https://docs.d2iq.com/mesosphere/dcos/2.2/administering-clusters/backup-and-restore/ (our own limit)',
} as const

const toFailure = ({ message, suggestions }: ProblemWithSuggestions): HealthFinding => ({
  passed: false,
  observed: message,
  expected,
  next: suggestions,
})

const cannotTell = (reason: string, severity: 'note' | 'warning'): HealthFinding => ({
  passed: false,
  unknown: true,
  severity,
  observed: `can't tell: ${reason}`,
  expected,
})

/** Without a backup there is only a note, because `backup-fresh` warns. Other checks fail for what does not answer. */
const withNormalSizes =
  (ask: (normal: NormalSizes, source: HealthCheckDataSource) => Promise<HealthFinding>): HealthCheck['ask'] =>
  async source => {
    try {
      const normal = source.ctx.file.store && (await source.getNormalSizes())
      if (normal?.newest !== undefined) return await ask(normal, source)
      return { passed: false, severity: 'note', observed: 'there is no backup', expected }
    } catch (error) {
      const suggestion = findErrorSuggestion(error)
      return { ...cannotTell(errorMessage(error), 'warning'), ...(suggestion && { suggestion }) }
    }
  }

const askAbout = (part: CountedPart): HealthCheck['ask'] =>
  withNormalSizes(async (normal, { ctx }) => {
    const [compared, before] = [await compareWithNormal(ctx, part, normal), normal.sizes[part]]
    if (!compared || !before)
      return part === 'jobs'
        ? passVerdict(`${normal.newest} has no jobs`, expected)
        : cannotTell(`${normal.newest} has not counted its ${part}`, 'note')
    const { size, cause } = compared
    if (cause) return toFailure(cause)
    if (size.isInDoubt) return cannotTell('the server does not count the lasting znodes; the next backup does', 'note')
    const count = `${size.atLeast < size.atMost ? 'up to ' : ''}${formatCount(size.atMost, part.slice(0, -1))}`
    return passVerdict(
      `${count}, ${before.atMost} ${before.isAfterRestore ? 'after the last restore' : `in ${before.backup}`}`,
      expected,
    )
  })

const appsRule = 'This fails if all of at least two are gone, or more than half and at least five.'

export const lossHealthChecks: readonly WithRequiredClusterFeature<HealthCheck>[] = [
  {
    ...common,
    id: shrinkLimit.id,
    title: 'Backups: the newest is not suspect',
    category: 'backups',
    why: 'A backup that has lost most of the apps, the jobs, or the znodes of one application is suspect. So are all later ones, until the data is back or you accept the loss. The last backup from before is not pruned. The same loss within a week is a warning.',
    limit: { usual: shrinkLimit.usual, unit: '% less' },
    ask: withNormalSizes(async (normal, { ctx }) => {
      const suspicion = describeSuspectBackups(ctx.file, normal.openLosses)
      if (suspicion) return toFailure(suspicion)

      const doubt = describeDoubtfulBackup(ctx.file, normal)
      if (doubt) return { ...toFailure(doubt), severity: 'warning' }
      return passVerdict(`no loss is open in ${normal.newest}`, expected)
    }),
  },
  {
    ...common,
    id: lossIds.znodes,
    title: 'ZooKeeper: it has not lost most of its znodes',
    category: 'zookeeper',
    why: 'Servers that have lost their data folders start empty, and look healthy. This fails if the tree is empty, or if an application has lost at least ten lasting znodes and that is more than the limit of backup-shrunk.',
    ask: askAbout('znodes'),
  },
  {
    ...common,
    id: lossIds.apps,
    needs: 'marathon',
    title: 'Marathon: it has not lost most of its apps',
    category: 'apps',
    why: `A Marathon without apps looks healthy. ${appsRule}`,
    ask: askAbout('apps'),
  },
  {
    ...common,
    id: lossIds.jobs,
    needs: 'dcos',
    title: 'Metronome: it has not lost most of its jobs',
    category: 'apps',
    why: `Nobody misses a job until it should have run. ${appsRule}`,
    ask: askAbout('jobs'),
  },
]
