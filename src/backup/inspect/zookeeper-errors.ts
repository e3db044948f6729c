// Explains why `inspect zookeeper` exits with 3.

import { DcosctlError } from '../../base/errors.ts'
import { suggest } from '../../base/text/suggestion.ts'
import { type DamageNote, formatHex } from '../../formats/zookeeper/damage.ts'
import type { UnverifiableStateReport, VerifiedStateAtZxid } from '../../formats/zookeeper/data-files.ts'
import { inexactApiCopyText } from '../objects/api-copy-as-files.ts'
import { formatInspectionNote } from './zookeeper-text.ts'

/** Formats only the first note, where the damage starts. The command's output lists all notes. */
const formatFirstNote = (notes: readonly DamageNote[]): string => {
  const [first, ...more] = notes
  return first ? ` ${formatInspectionNote(first)}${more.length > 0 ? ` (and ${more.length} more)` : ''}.` : ''
}

/** Returns the error for an incomplete inspection, or undefined if the state is exact and at the requested zxid. */
export function inexactZookeeperStateError(
  path: string,
  inspection: VerifiedStateAtZxid | UnverifiableStateReport,
  requested: bigint | undefined,
): DcosctlError | undefined {
  const { claim, notes } = inspection
  const another = 'look at another member of the ensemble, or at an older backup'
  if (claim === 'exact') return undefined
  if (claim === 'none') {
    const fuzz = notes.some(({ expected }) => expected.includes('--fuzz-end'))
    return new DcosctlError('CHECK_FAILED', {
      what: `The data in ${path} can't be verified: ${inspection.reason}.${formatFirstNote(notes)}`,
      state: 'No znode was printed; nothing was changed.',
      next: [
        ...(fuzz
          ? [
              suggest`if you know what srvr said once the snapshot was written:  dcosctl inspect zookeeper ${path} --fuzz-end ZXID`,
            ]
          : []),
        another,
      ],
    })
  }
  if (claim === 'unproven')
    return new DcosctlError('CHECK_FAILED', {
      what: `${path} ${inexactApiCopyText}.`,
      state: 'What was printed is all that is in it. Nothing was changed.',
      next: [suggest`see what is unproven:  dcosctl backup show ${path}`],
    })
  const reached = formatHex(inspection.zxid)
  const what =
    requested !== undefined && inspection.zxid < requested
      ? `${path} reaches only to ${reached}, not to ${formatHex(requested)}.${formatFirstNote(notes)}`
      : `${path} is complete only up to ${reached}.${formatFirstNote(notes)}`
  return new DcosctlError('CHECK_FAILED', {
    what,
    state: `What was printed is the state at ${reached}; later transactions are missing in these files. Nothing was changed.`,
    next: [another],
  })
}

/** Returns the error for missing transactions, or undefined if `--log` found no gaps. */
export function missingTransactionsError(path: string, gaps: readonly DamageNote[]): DcosctlError | undefined {
  if (gaps.length === 0) return undefined
  return new DcosctlError('CHECK_FAILED', {
    what: `Transactions are missing from the logs in ${path}.${formatFirstNote(gaps)}`,
    state: 'What was printed is all that is in them. Nothing was changed.',
    next: ['look at the logs of another member of the ensemble'],
  })
}

export function noSuchZnodeError(path: string, znode: string, { zxid }: { readonly zxid: bigint }): DcosctlError {
  return new DcosctlError('CHECK_FAILED', {
    what: `There is no ${znode} in ${path} at ${formatHex(zxid)}.`,
    state: 'Nothing was changed.',
    next: [
      suggest`see whether it was deleted, when and by whom:  dcosctl inspect zookeeper ${path} --log --path ${znode}`,
    ],
  })
}
