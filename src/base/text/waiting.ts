// Shows on a terminal what dcosctl is waiting for, and on which nodes, after half a second.

import { formatShortList } from './format.ts'
import { trackWait, type Wait } from './pending-waits.ts'
import { canRedrawTerminal, showTransientLines } from './terminal.ts'

const showDelayMs = 500
const tickMs = 100

/** The operations that dcosctl is waiting for, oldest first. */
const waits = new Set<Wait>()
let busySince = 0
let timer: NodeJS.Timeout | undefined
let hiders = 0

/**
 * Shows a line such as "Waiting for the login to m2" until `awaitedPromise` resolves or rejects. There, `waitPhrase` is
 * `the login to` and `targetName` is `m2`. Without a terminal, only a long wait is reported, with its `purpose`.
 */
export function withWaitIndicator<T>(
  waitPhrase: string,
  targetName: string,
  awaitedPromise: Promise<T>,
  purpose?: string,
): Promise<T> {
  const waitEntry = { subject: waitPhrase, target: targetName, purpose }
  const trackedPromise = trackWait(waitEntry, awaitedPromise)
  if (!canRedrawTerminal(process.stderr)) return trackedPromise
  waits.add(waitEntry)
  if (!timer) {
    busySince = performance.now()
    timer = setInterval(draw, tickMs).unref()
  }
  return trackedPromise.finally(() => {
    waits.delete(waitEntry)
    if (waits.size === 0 && hiders === 0) showTransientLines([])
  })
}

/** Hides the indicator while other code draws or prompts on the terminal. Returns a function that undoes this. */
export function hideWaitIndicator(): () => void {
  if (hiders++ === 0) showTransientLines([])
  let isHideUndone = false
  return () => {
    if (!isHideUndone) hiders--
    isHideUndone = true
  }
}

export const isPromptOrProgressShown = (): boolean => hiders > 0

/** Draws the indicator. Consecutive short waits count as one long wait. */
function draw(): void {
  const [oldestWait] = waits
  const waitedMs = performance.now() - busySince
  if (!oldestWait) {
    clearInterval(timer)
    timer = undefined
  } else if (hiders === 0 && waitedMs >= showDelayMs) {
    const awaitedTargetNames = [
      ...new Set([...waits].filter(({ subject }) => subject === oldestWait.subject).map(({ target }) => target)),
    ]
    const targetList = formatShortList(awaitedTargetNames, ', ', 3)
    showTransientLines([`Waiting for ${oldestWait.subject} ${targetList} (${Math.round(waitedMs / 1000)} s)`])
  }
}
