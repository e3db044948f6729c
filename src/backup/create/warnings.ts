// Collects the warnings of one backup, and remembers them on this host: cron should not mail the same one every night.

import { mkdir, readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { z } from 'zod'
import { writeFileAtomically } from '../../base/files/atomic-write.ts'
import { prefixSuggestion, type Suggestion, toStoredSuggestion } from '../../base/text/suggestion.ts'
import { formatBulletPoints, wrapReportLine } from '../../base/text/wrap.ts'

const recordSchema = z.object({
  /** The standing warnings of the last backup that was taken. */
  standing: z.array(z.string()),
  /** Those of the last unattended one. */
  printed: z.array(z.string()),
})
type WarningRecord = z.output<typeof recordSchema>

const fileName = 'backup-warnings.json'

/** A record that is lost or damaged only makes a warning appear once more. */
export const readWarningRecord = (stateFolder: string): Promise<WarningRecord> =>
  readFile(join(stateFolder, fileName), 'utf8')
    .then(text => recordSchema.parse(JSON.parse(text)))
    .catch(() => ({ standing: [], printed: [] }))

interface WarningTraits {
  /** The run's display has shown it. */
  readonly wasShown?: boolean
  /** It is about this backup's data, so every backup prints it. */
  readonly repeats?: true
  readonly next?: readonly Suggestion[]
}

export type Warn = (warning: Suggestion, traits?: WarningTraits) => void

export const formatWarningLines = (warning: Suggestion, { next = [] }: WarningTraits = {}): string =>
  [...wrapReportLine(prefixSuggestion('Warning: ', warning)), ...formatBulletPoints(next)].join('\n')

export interface BackupWarnings {
  readonly warn: Warn
  list(): readonly string[]
  /** Prints what is due, and saves the record. After a failure all are due, since one may explain it. */
  finish(ending: { readonly wasTaken: boolean; readonly hasFailed: boolean }): Promise<void>
}

export function collectBackupWarnings(
  stateFolder: string,
  isUnattended: boolean,
  print: (text: string) => void,
): BackupWarnings {
  const byText = new Map<string, WarningTraits & { readonly warning: Suggestion }>()
  return {
    warn(warning, traits) {
      const text = toStoredSuggestion(warning)
      byText.set(text, { ...byText.get(text), ...traits, warning })
    },
    list: () => [...byText.keys()],
    async finish({ wasTaken, hasFailed }) {
      const { printed } = await readWarningRecord(stateFolder)
      for (const [text, { warning, ...traits }] of byText) {
        const isKnown = isUnattended && !hasFailed && !traits.repeats && printed.includes(text)
        if (!traits.wasShown && !isKnown) print(formatWarningLines(warning, traits))
      }
      if (!wasTaken) return
      const standing = [...byText].flatMap(([text, { repeats }]) => (repeats ? [] : text))
      const record: WarningRecord = { standing, printed: isUnattended ? standing : printed }
      await mkdir(stateFolder, { recursive: true, mode: 0o700 })
        .then(() =>
          writeFileAtomically(join(stateFolder, fileName), `${JSON.stringify(record, undefined, 2)}\n`, 0o600),
        )
        .catch(() => {}) // The record of the result has warned of such a folder.
    },
  }
}
