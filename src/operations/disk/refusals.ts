// Reports the members on which nothing may be deleted, because their newest files are damaged.

import { DcosctlError } from '../../base/errors.ts'
import { suggest } from '../../base/text/suggestion.ts'
import type { NodeName } from '../../plan/types.ts'
import type { DiskMeasurements } from './measure-disks.ts'

export interface PruneRefusal {
  readonly node: NodeName
  readonly reason: string
}

export const listRefusals = (measurements: DiskMeasurements['nodes']): readonly PruneRefusal[] =>
  measurements.flatMap(measurement =>
    'error' in measurement || measurement.refusal === undefined
      ? []
      : [{ node: measurement.node, reason: measurement.refusal }],
  )

export const describeRefusal = ({ node, reason }: PruneRefusal): string =>
  `Nothing can be deleted on ${node}, because ${reason}.`

export function refusedPruneError(refusals: readonly PruneRefusal[]): DcosctlError | undefined {
  const [first] = refusals
  if (!first) return undefined

  return new DcosctlError('CHECK_FAILED', {
    what: refusals.map(describeRefusal).join(' '),
    state: 'The older files there may be needed. A gap is also left where a leader has sent its whole tree.',
    next: [
      'make room in another way: enlarge the disk, or move the oldest files in version-2 to another one',
      suggest`if ${first.node} then does not serve while the others do, rebuild it:  dcosctl restore --only zookeeper --node ${first.node}`,
    ],
  })
}
