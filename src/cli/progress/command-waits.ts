// Says what a command waits for outside a run, where no terminal shows it: while it opens the cluster, plans or locks.

import { describeWaits, findOldestWait } from '../../base/text/pending-waits.ts'
import { writeStderr } from '../../base/text/terminal.ts'
import { isPromptOrProgressShown } from '../../base/text/waiting.ts'
import { firstNoticeMs, formatNotice, lookForLongWaitsMs, nextNoticeMs } from './notices.ts'

/** Short waits in a row count as one. After a prompt or a run, the time starts over. Returns a function that ends it. */
export function reportLongCommandWaits(): () => void {
  let startMs = Date.now()
  let lastNotice: { readonly atMs: number; readonly kind: string | undefined } | undefined

  const timer = setInterval(() => {
    const nowMs = Date.now()
    if (isPromptOrProgressShown()) {
      startMs = nowMs
      lastNotice = undefined
      return
    }
    const oldest = findOldestWait()
    const isAnotherLongWait = oldest && oldest.kind !== lastNotice?.kind && nowMs - oldest.startMs >= firstNoticeMs
    const silenceLimitMs = !lastNotice || isAnotherLongWait ? firstNoticeMs : nextNoticeMs
    const detail = nowMs - (lastNotice?.atMs ?? startMs) >= silenceLimitMs && describeWaits()
    if (!detail) return
    lastNotice = { atMs: nowMs, kind: oldest?.kind }
    writeStderr(formatNotice({ label: 'still at work', startMs, detail }, nowMs, process.stderr.columns || undefined))
  }, lookForLongWaitsMs).unref()
  return () => clearInterval(timer)
}
