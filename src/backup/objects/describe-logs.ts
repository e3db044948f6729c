// Describes replicated logs for the manifest.
import { OperationError } from '../../base/errors.ts'
import type { ReplicatedLogCheckResult } from '../../formats/replicated-log/archive.ts'
import type { ObjectContentFields } from '../../store/content.ts'

/** Returns the manifest fields for each log. @throws Error that names the log, file and byte if a log is damaged */
export function replicatedLogsToManifestFields(
  from: string,
  verdicts: readonly ReplicatedLogCheckResult[],
): ObjectContentFields {
  return Object.fromEntries(
    verdicts.map(verdict => {
      if (verdict.sound) return [verdict.log, describe(verdict)]
      const at = verdict.offset === undefined ? '' : ` at byte ${verdict.offset}`
      throw new OperationError(`the ${verdict.log} of ${from} is not sound: ${verdict.file}${at}: ${verdict.problem}`)
    }),
  )
}

function describe({ description, concerns }: Extract<ReplicatedLogCheckResult, { sound: true }>): ObjectContentFields {
  const { status, begin, end, variables } = description
  const kept = Object.entries(variables).map(([name, { uuid, bytes }]) => [name, { uuid, bytes }])
  return { status, begin, end, variables: Object.fromEntries(kept), concerns: [...concerns] }
}
