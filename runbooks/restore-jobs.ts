// Restores Metronome jobs with their schedules, one at a time, dependencies first.

import { formatShortList } from '../src/base/text/format.ts'
import type { PinnedBackupObject } from '../src/plan/actions/backup.ts'
import { nonEmptyStages, omitFalse, stage, step } from '../src/plan/builders.ts'
import type { DcosPlan } from '../src/plan/dcos-plan.ts'
import { sortByDependencies } from '../src/plan/facts/dependencies.ts'
import { changeNote, type Note, toPlanNotes, uncomparedLossNote } from '../src/plan/notes.ts'
import type { AcceptedRisk, RestoreMode } from '../src/plan/types.ts'
import { resumablePlanFields } from './common.ts'

/** A job in the backup, compared with the same job in Metronome. */
export interface ComparedJob {
  readonly id: string
  /** The result of the comparison. `missing`: only the backup has the job; `surplus`: only Metronome has it. */
  readonly is: 'same' | 'missing' | 'differs' | 'surplus'
  /** Names of the fields and schedules that differ. */
  readonly fields: readonly string[]
  /** The digests of the job's parts as Metronome has them when the plan is made. */
  readonly was: readonly string[]
  /** The ids of the job's enabled schedules in the backup. */
  readonly enabledScheduleIds: readonly string[]
  /** The ids of jobs that this job depends on. Metronome requires them to exist, and refuses to delete them. */
  readonly dependsOn: readonly string[]
}

export interface RestoreJobsOptions {
  readonly cluster: DcosPlan['cluster']
  readonly source: PinnedBackupObject
  readonly how: RestoreMode
  readonly accepted: readonly AcceptedRisk[]
}

export function buildRestoreJobsPlan(comparedJobs: readonly ComparedJob[], options: RestoreJobsOptions): DcosPlan {
  const { cluster, source, how, accepted } = options
  const jobsToCreateOrUpdate = sortByDependencies(
    comparedJobs.filter(({ is }) => is === 'missing' || (is === 'differs' && how !== 'merge')),
  )
  const removed = sortByDependencies(comparedJobs.filter(({ is }) => is === 'surplus' && how === 'mirror')).toReversed()
  return {
    ...resumablePlanFields('restore-metronome', cluster),
    title: `Restore all Metronome jobs on ${cluster.name} from ${source.backup} (${how})`,
    notes: toPlanNotes(describeChanges(comparedJobs, jobsToCreateOrUpdate, removed, how)),
    accepted,
    stages: nonEmptyStages(
      stage(
        'jobs',
        'Restore jobs with their schedules',
        jobsToCreateOrUpdate.map(({ id, is: status, was }) =>
          step(id, `${status === 'missing' ? 'Create' : 'Update'} ${id}`, { type: 'put-job', id, source, was }),
        ),
      ),
      stage(
        'surplus',
        'Delete jobs that are not in the backup',
        removed.map(({ id, was }) => step(id, `Delete ${id}`, { type: 'remove-job', id, was })),
      ),
    ),
  }
}

function describeChanges(
  comparedJobs: readonly ComparedJob[],
  jobsToRestore: readonly ComparedJob[],
  jobsToRemove: readonly ComparedJob[],
  restoreMode: RestoreJobsOptions['how'],
): readonly Note[] {
  const filterByStatus = (wantedStatus: ComparedJob['is']) => comparedJobs.filter(job => job.is === wantedStatus)
  const formatJobIds = (jobs: readonly ComparedJob[]) => formatShortList(jobs.map(({ id }) => id))
  const changedJobTexts = filterByStatus('differs').map(({ id, fields }) => `${id} (${fields.join(', ')})`)
  const buildNote = (notePrefix: string, jobIdsText: string, toNote = (noteText: string): Note => noteText) =>
    jobIdsText !== '' && toNote(`${notePrefix}: ${jobIdsText}.`)
  const restoredScheduledJobs = jobsToRestore.filter(({ enabledScheduleIds }) => enabledScheduleIds.length > 0)
  return omitFalse<Note>(
    jobsToRestore.length + jobsToRemove.length === 0 && changeNote('There is nothing to do.'),
    buildNote('Will create', formatJobIds(filterByStatus('missing')), changeNote),
    buildNote(
      restoreMode === 'merge' ? 'Different from the backup, and kept (--how overwrite would undo that)' : 'Will update',
      formatShortList(changedJobTexts),
      restoreMode === 'merge' ? undefined : changeNote,
    ),
    buildNote(
      restoreMode === 'mirror' ? 'Will delete' : 'Not in the backup, and kept (--how mirror would delete them)',
      formatJobIds(filterByStatus('surplus')),
      restoreMode === 'mirror' ? uncomparedLossNote : undefined,
    ),
    buildNote('Same as in the backup', formatJobIds(filterByStatus('same'))),
    buildNote('Will run on schedule again', formatJobIds(restoredScheduledJobs)),
    jobsToRestore.length > 0 && 'Jobs that are running now are not interrupted. The history of runs is not restored.',
  )
}
