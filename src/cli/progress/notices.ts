// When and how a line says that something takes long, inside a run and outside.

import { formatRoughDuration } from '../../base/text/durations.ts'
import { toPrintableLine } from '../../base/text/one-line.ts'
import { defaultWrapColumns, wrapText } from '../../base/text/wrap.ts'

/** Shorter waits are normal, as while a service starts. */
export const firstNoticeMs = 30_000
export const nextNoticeMs = 5 * 60_000
export const lookForLongWaitsMs = 1000

interface Notice {
  readonly label: string
  readonly startMs: number
  readonly detail: string | undefined
}

export function formatNotice({ label, startMs, detail }: Notice, nowMs: number, columns = defaultWrapColumns): string {
  const text = `${label} (${formatRoughDuration((nowMs - startMs) / 1000)} so far)${detail ? `: ${detail}` : ''}`
  const line = `${new Date(nowMs).toISOString().slice(11, 19)} . ${toPrintableLine(text)}`
  return `${wrapText(line, columns, ' '.repeat(11)).join('\n')}\n`
}
