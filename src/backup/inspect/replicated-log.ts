// Runs `inspect replicated-log`.
import { DcosctlError, errorMessage } from '../../base/errors.ts'
import type { ReplicatedLogCheckResult, ReplicatedLogName } from '../../formats/replicated-log/archive.ts'
import { checkReplicatedLogsAtPath } from './check-logs.ts'
import { BrokenArchiveError } from './open.ts'
import { formatLogDamage, formatReplicatedLogReport } from './replicated-log-text.ts'

interface Inspected {
  readonly text: string
  /** The description of the selected log or, if none was selected, of the first one. */
  readonly json: Partial<Extract<ReplicatedLogCheckResult, { sound: true }>['description']>
  /** The error that makes the exit code non-zero, if any. */
  readonly error: DcosctlError | undefined
}

/**
 * Checks and describes the Mesos replicated logs in a folder or archive.
 * @throws DcosctlError USAGE if `path` can't be inspected; CHECK_FAILED if no log can be read
 */
export async function inspectReplicatedLog(
  path: string,
  chosen: ReplicatedLogName | undefined,
  json: boolean,
): Promise<Inspected> {
  const found = await checkedLogs(path, chosen)
  const verdicts = json ? found.slice(0, 1) : found
  const [first] = verdicts
  const error = logError(path, verdicts)
  if (json && error && !first?.sound) throw error
  return { text: formatReplicatedLogReport(verdicts), json: first?.sound ? first.description : {}, error }
}

async function checkedLogs(
  path: string,
  chosen: ReplicatedLogName | undefined,
): Promise<readonly ReplicatedLogCheckResult[]> {
  try {
    return await checkReplicatedLogsAtPath(path, chosen)
  } catch (error) {
    if (!(error instanceof BrokenArchiveError)) throw error
    throw new DcosctlError('CHECK_FAILED', {
      what: `The data in ${path} can't be verified: ${errorMessage(error)}.`,
      state: 'Nothing was changed.',
      cause: error,
    })
  }
}

function logError(path: string, verdicts: readonly ReplicatedLogCheckResult[]): DcosctlError | undefined {
  const damaged = verdicts.filter(verdict => !verdict.sound)
  const state = 'Nothing was changed.'
  const next = ['look at the log of another master, or at an older backup']
  if (damaged.length > 0) {
    const what = damaged.map(
      verdict => `The data in ${verdict.log} of ${path} can't be verified: ${formatLogDamage(verdict)}.`,
    )
    return new DcosctlError('CHECK_FAILED', { what: what.join(' '), state, next })
  }
  const concerns = verdicts.flatMap(verdict =>
    verdict.sound ? verdict.concerns.map(concern => `${verdict.log}: ${concern}`) : [],
  )
  if (concerns.length === 0) return undefined
  return new DcosctlError('CHECK_FAILED', {
    what: `${path} is intact, but don't restore a cluster from it: ${concerns.join('; ')}.`,
    state,
    next,
  })
}
