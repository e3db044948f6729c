// Builds the result of `dcosctl disk`: the disks, when each will be full, and what could be deleted.

import { DcosctlError } from '../../base/errors.ts'
import { formatShortList } from '../../base/text/format.ts'
import { suggest } from '../../base/text/suggestion.ts'
import { omitFalse } from '../../plan/builders.ts'
import { estimateSecondsUntilFull, type FreeSpaceReading } from './growth.ts'
import type { DiskMeasurements } from './measure-disks.ts'
import { listRefusals } from './refusals.ts'

export type DiskReport = ReturnType<typeof buildDiskReport>
export type ReportedDisk = DiskReport['disks'][number]

export function buildDiskReport({ nodes, noAgents }: DiskMeasurements, past: readonly FreeSpaceReading[], now: Date) {
  const measuredNodes = nodes.filter(nodeMeasurement => 'disks' in nodeMeasurement)
  const allDisks = measuredNodes.flatMap(({ node, disks: nodeDisks }) =>
    nodeDisks.map(disk => ({ node, ...disk, fullIn: estimateSecondsUntilFull(past, { node, ...disk }, now) })),
  )
  const refused = listRefusals(nodes)
  return {
    disks: allDisks,
    deletable: measuredNodes.flatMap(({ node: nodeName, itemsByKind }) =>
      [...itemsByKind].map(([itemKind, deletableItems]) => ({
        node: nodeName,
        kind: itemKind,
        count: deletableItems.length,
        bytes: deletableItems.reduce((totalBytes, { bytes }) => totalBytes + bytes, 0),
      })),
    ),
    failed: nodes.filter(measurement => 'error' in measurement),
    ...(refused.length > 0 && { refused }),
    hasHistory: allDisks.some(disk => disk.fullIn !== undefined),
    ...(noAgents === undefined ? {} : { noAgents }),
  }
}

/** Returns an error if nodes didn't answer or the agents couldn't be listed. */
export function incompleteDiskReportError({
  failed,
  noAgents: agentListError,
}: Pick<DiskReport, 'failed' | 'noAgents'>): DcosctlError | undefined {
  const failureTexts = failed.map(({ node, error }) => `${node}: ${error}`)
  const missingDataSentences = omitFalse(
    agentListError !== undefined && `The agents can't be listed: ${agentListError}.`,
    failureTexts.length > 0 && `No answer from ${formatShortList(failureTexts, '; ')}.`,
  )
  if (missingDataSentences.length === 0) return undefined
  return new DcosctlError('CHECK_FAILED', {
    what: missingDataSentences.join(' '),
    next: [suggest`see what is wrong:  dcosctl check`],
  })
}
