// Adds a line to a run's output when it stays at one step or check for long.

import { formatShortList } from '../../base/text/format.ts'
import { describeWaits } from '../../base/text/pending-waits.ts'
import type { TimestampedRunEvent } from '../../engine/events.ts'
import { describeFinding } from '../../engine/gate.ts'
import { getPartLabels, type PlanPartLabel } from '../../plan/part-labels.ts'
import type { NodeName, PartId } from '../../plan/types.ts'
import { firstNoticeMs, formatNotice, lookForLongWaitsMs, nextNoticeMs } from './notices.ts'
import type { RunRenderer, WriteText } from './renderer.ts'

/** After a notice, the next ones are held back this long, so that many nodes share a line. */
const gatherNoticesMs = 5000

interface PartWait {
  readonly node: NodeName | undefined
  readonly startMs: number
  label: string
  noticeAt: number
  /** What the step has last printed, or the check has last seen. */
  latestStatus?: string
}

export function withLongWaitNotices(renderer: RunRenderer, writeText: WriteText, maxColumns?: number): RunRenderer {
  let labels: ReadonlyMap<PartId, PlanPartLabel> = new Map()
  /**
   * The unfinished parts of each node, and of the run itself under the key undefined. The last one is the current one;
   * there are several if gates are asked in rounds.
   */
  const waitsByNode = new Map<NodeName | undefined, Map<PartId, PartWait>>()
  /** The time since the last event, which counts while no part is under way, as when the next node is chosen. */
  let waitBetweenParts: PartWait | undefined
  let heldBackUntilMs = 0

  function enterPart(partId: PartId, nowMs: number): PartWait {
    const { title, lane } = labels.get(partId) ?? {}
    const waits = waitsByNode.get(lane?.node) ?? new Map<PartId, PartWait>()
    const wait = waits.get(partId) ?? createWait(`still at "${title}"`, nowMs, lane?.node)
    waits.delete(partId)
    waitsByNode.set(lane?.node, waits.set(partId, wait))
    return wait
  }

  function leavePart(partId: PartId): void {
    const node = labels.get(partId)?.lane?.node
    waitsByNode.get(node)?.delete(partId)
    if (waitsByNode.get(node)?.size === 0) waitsByNode.delete(node)
  }

  function readLabels(event: TimestampedRunEvent): void {
    if (event.event === 'run-started') labels = getPartLabels(event.plan)
  }

  function trackEvent(event: TimestampedRunEvent): void {
    const eventMs = Date.parse(event.at)
    const node = 'part' in event ? labels.get(event.part)?.lane?.node : undefined
    waitBetweenParts = createWait('still at work', eventMs)
    if ('rolling' in event) waitsByNode.delete(undefined)
    if ('node' in event) waitsByNode.delete(event.node)
    switch (event.event) {
      case 'step-started':
        enterPart(event.part, eventMs)
        break
      case 'said': {
        const stepWait = waitsByNode.get(node)?.get(event.part)
        if (stepWait) stepWait.latestStatus = String(event.text)
        break
      }
      case 'gate-asked':
        Object.assign(enterPart(event.part, eventMs), {
          label: `waiting for "${labels.get(event.part)?.title}"`,
          latestStatus: `${event.verdict.passed ? 'healthy so far: ' : ''}${describeFinding(event.verdict)}`,
        })
        break
      case 'waiting':
        Object.assign(enterPart(event.part, eventMs), {
          label: 'waiting before the next node',
          latestStatus: event.text,
        })
        break
      case 'gate-passed':
        leavePart(event.part)
        break
      case 'step-finished':
      case 'step-failed':
      case 'brought-back':
        waitsByNode.delete(node)
        break
      case 'run-finished':
      case 'run-paused':
      case 'run-failed':
        waitsByNode.clear()
    }
  }

  function printDueNotices(): void {
    const nowMs = Date.now()
    if (nowMs < heldBackUntilMs) return
    const waits = [...waitsByNode.values()].flatMap(waitsOfNode => [...waitsOfNode.values()].slice(-1))
    if (waits.length === 0 && waitBetweenParts) waits.push(waitBetweenParts)
    // While nodes are at work, it is normal that the next one waits.
    const dueWaits = waits.filter(({ node, noticeAt }) => noticeAt <= nowMs && (node || waits.length === 1))
    for (const [label, sameWaits] of Map.groupBy(dueWaits, wait => wait.label)) {
      for (const wait of sameWaits) wait.noticeAt = nowMs + nextNoticeMs
      const { node, latestStatus, startMs = nowMs } = sameWaits[0] ?? {}
      const nodesText = formatShortList(sameWaits.flatMap(wait => wait.node ?? []))
      const detail = sameWaits.length === 1 ? (latestStatus ?? describeWaits(node)) : undefined
      writeText(formatNotice({ label: `${nodesText && `${nodesText}: `}${label}`, startMs, detail }, nowMs, maxColumns))
      heldBackUntilMs = nowMs + gatherNoticesMs
    }
  }
  const timer = setInterval(printDueNotices, lookForLongWaitsMs).unref()

  return {
    replay(pastEvents) {
      pastEvents.forEach(readLabels)
      renderer.replay(pastEvents)
    },
    lookingAt: partId => void enterPart(partId, Date.now()),
    emit(event) {
      readLabels(event)
      trackEvent(event)
      renderer.emit(event)
    },
    close() {
      clearInterval(timer)
      return renderer.close()
    },
  }
}

const createWait = (label: string, startMs: number, node?: NodeName): PartWait => ({
  node,
  label,
  startMs,
  noticeAt: startMs + firstNoticeMs,
})
