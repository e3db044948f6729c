// Shows a partial `dcosctl status` page while answers are still pending.
import { canRedrawTerminal, showTransientLines, writeStderr } from '../base/text/terminal.ts'
import { hideWaitIndicator } from '../base/text/waiting.ts'
import type { ClusterContext } from '../cluster/context/cluster-context.ts'
import { formatCauseLines } from './causes/format-causes.ts'
import type { ClusterStatus } from './cluster-status.ts'
import { startStatusQuery } from './status.ts'
import { formatStatusPage } from './status-page.ts'

const redrawIntervalMs = 500
const printDelayMs = 5000

/**
 * Collects the status, showing progress on stderr. A terminal is redrawn; otherwise the causes that are known are
 * printed once if it takes long.
 */
export async function getStatusWithProgress(ctx: ClusterContext): Promise<ClusterStatus> {
  const { whole, soFar } = startStatusQuery(ctx)
  const page = async (): Promise<string> => formatStatusPage(await soFar(), new Date())
  const showWaiting = hideWaitIndicator()
  const timer = canRedrawTerminal(process.stderr)
    ? setInterval(async () => showTransientLines((await page()).split('\n')), redrawIntervalMs)
    : setTimeout(
        async () =>
          writeStderr(`${[...formatCauseLines((await soFar()).causes), 'Waiting for the rest …'].join('\n')}\n\n`),
        printDelayMs,
      )
  try {
    return await whole
  } finally {
    clearTimeout(timer)
    showTransientLines([])
    showWaiting()
  }
}
