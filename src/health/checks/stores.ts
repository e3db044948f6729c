// Checks that backups reach every store, stay there, and are still being taken.

import type { StoreHealthStatus } from '../../backup/copy/store-states.ts'
import { suggest } from '../../base/text/suggestion.ts'
import { failVerdict, passVerdict } from '../../plan/verdict.ts'
import type { HealthCheck, HealthFinding } from '../checklist/health-check.ts'

const source = 'https://docs.d2iq.com/mesosphere/dcos/2.2/administering-clusters/backup-and-restore/ (our advice)'

function findStoreProblem(
  storeStatuses: readonly StoreHealthStatus[],
  kinds: readonly string[],
  expectedText: string,
): HealthFinding | undefined {
  const problems = storeStatuses.flatMap(({ problem }) => (problem && kinds.includes(problem.kind) ? problem : []))
  const [firstProblem] = problems
  if (!firstProblem) return undefined
  const unknownFlag = problems.every(({ kind }) => kind === 'unreachable') && ({ unknown: true } as const)
  return {
    passed: false,
    ...unknownFlag,
    observed: problems.map(({ message }) => message).join(' '),
    expected: expectedText,
    next: firstProblem.suggestions,
  }
}

export const backupStoreHealthChecks: readonly HealthCheck[] = [
  {
    id: 'backup-present',
    title: 'Backups: no store has lost one',
    category: 'backups',
    severity: 'error',
    why: 'If a share is not mounted, new backups go to the disk under it, and the older ones are out of reach. This host remembers the newest backup that it wrote to each store. One that was pruned or removed with dcosctl is not missed.',
    source,
    async ask({ getStores }) {
      const storeStatuses = await getStores()
      const expected = 'the newest backup that this host wrote, in each store'
      const unreachable = findStoreProblem(storeStatuses, ['unreachable'], expected)
      const healthyText = 'none that this host wrote is missing'
      return (
        findStoreProblem(storeStatuses, ['lost'], expected) ??
        (unreachable ? { ...unreachable, severity: 'warning' } : passVerdict(healthyText, expected))
      )
    },
  },
  {
    id: 'backup-copied',
    title: 'Backups: every store has the newest',
    category: 'backups',
    severity: 'warning',
    why: 'A second store helps only if it can be read, and has the backup that you need.',
    source,
    async ask({ getStores }) {
      const storeStatuses = await getStores()
      const expected = 'the newest good backup in every store'
      if (storeStatuses.length < 2) return passVerdict('there is no second store', expected)
      const observed = `no store is behind: ${storeStatuses.map(({ name }) => name).join(', ')}`
      return (
        findStoreProblem(storeStatuses, ['unreachable', 'behind', 'lost'], expected) ?? passVerdict(observed, expected)
      )
    },
  },
  {
    id: 'backup-schedule',
    title: 'Backups: the schedule on this host starts them',
    category: 'backups',
    severity: 'warning',
    why: 'A backup that does not start notifies nobody, and the last result stays that of the last backup that ran.',
    source,
    async ask({ getSchedule }) {
      const schedule = await getSchedule()
      const expected = 'a schedule that works, if this host has one'
      if (!schedule) return passVerdict('none is installed on this host', expected)
      if (schedule.problems.length === 0) return passVerdict(`scheduled: ${schedule.cron}`, expected)
      return failVerdict(
        schedule.problems.join('; '),
        expected,
        schedule.next?.[0] ?? suggest`see why:  dcosctl backup schedule show`,
      )
    },
  },
]
