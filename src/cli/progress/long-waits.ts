// Notices when a run stays at one step or check for long. Short waits are normal, as while a service starts.

import { formatShortList } from '../../base/text/format.ts'
import type { TimestampedRunEvent } from '../../engine/events.ts'
import { describeFinding } from '../../engine/gate.ts'
import type { NodeName, PartId } from '../../plan/types.ts'
import { formatRoughDuration } from './durations.ts'
import type { ProgressTracker } from './progress-tracker.ts'

const firstNoticeMs = 2 * 60_000
const nextNoticeMs = 5 * 60_000

interface Wait {
  readonly part: PartId
  readonly node: NodeName | undefined
  readonly text: string
  readonly startedAt: number
  noticeAt: number
  /** What the step has last printed, or the check has last seen. */
  detail: string | undefined
}

interface LongWaitWatcher {
  handleEvent(event: TimestampedRunEvent, tracker: ProgressTracker): void
  /** Returns the lines that are due. Nodes that wait for the same share one. */
  takeNotices(nowMs: number): readonly string[]
}

export function createLongWaitWatcher(): LongWaitWatcher {
  /** Each node waits for one thing at a time, and so does the run itself, under the key undefined. */
  const waits = new Map<NodeName | undefined, Wait>()

  return {
    handleEvent(event, { titles }) {
      if (event.event === 'lane-started') waits.delete(undefined)
      if ('node' in event) waits.delete(event.node)
      if (!('part' in event)) return
      const { part } = event
      const partLabel = titles.get(part)
      const node = partLabel?.lane?.node
      const currentWait = waits.get(node)?.part === part ? waits.get(node) : undefined
      const startedAt = Date.parse(event.at)
      const recordWait = (text: string, detail?: string): void => {
        if (currentWait?.text === text) currentWait.detail = detail
        else waits.set(node, { part, node, text, detail, startedAt, noticeAt: startedAt + firstNoticeMs })
      }
      switch (event.event) {
        case 'step-started':
          return recordWait(`still at "${partLabel?.title}"`)
        case 'said':
          return currentWait && recordWait(currentWait.text, event.text)
        case 'gate-unwell':
          return recordWait(`waiting for "${partLabel?.title}"`, describeFinding(event.verdict))
        case 'waiting':
          return recordWait('waiting before the next node', event.text)
        case 'gate-passed':
        case 'step-finished':
        case 'step-failed':
          if (currentWait) waits.delete(node)
      }
    },

    takeNotices(now) {
      // While nodes are at work, it is normal that the next one waits.
      const dueWaits = [...waits.values()].filter(({ node, noticeAt }) => noticeAt <= now && (node || waits.size === 1))
      for (const dueWait of dueWaits) dueWait.noticeAt = now + nextNoticeMs
      return [...Map.groupBy(dueWaits, ({ text }) => text)].map(([waitText, sameWaits]) => {
        const nodesText = formatShortList(sameWaits.flatMap(({ node }) => node ?? []))
        const elapsedText = formatRoughDuration((now - (sameWaits[0]?.startedAt ?? now)) / 1000)
        const detail = sameWaits.length === 1 ? sameWaits[0]?.detail : undefined
        return `. ${nodesText && `${nodesText}: `}${waitText} (${elapsedText} so far)${detail ? `: ${detail}` : ''}`
      })
    },
  }
}
