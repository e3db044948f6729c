// Shows a partial `dcosctl status` page while answers are still pending.
import { canRedraw, showForNow, toStderr } from '../base/text/terminal.ts'
import { hideWaiting } from '../base/text/waiting.ts'
import type { World } from '../cluster/context/world.ts'
import type { ClusterStatus } from './cluster-status.ts'
import { oneLook } from './status.ts'
import { statusPage } from './status-page.ts'

const redrawIntervalMs = 500
const printDelayMs = 5000

/**
 * Collects the status, showing progress on stderr. A terminal is redrawn; otherwise the partial page is printed once if
 * it takes long.
 */
export async function statusWithProgress(world: World): Promise<ClusterStatus> {
  const { whole, soFar } = oneLook(world)
  const page = async (): Promise<string> => statusPage(await soFar(), new Date())
  const showWaiting = hideWaiting()
  const timer = canRedraw(process.stderr)
    ? setInterval(async () => showForNow((await page()).split('\n')), redrawIntervalMs)
    : setTimeout(async () => toStderr(`${await page()}\n\nWaiting for the rest …\n\n`), printDelayMs)
  try {
    return await whole
  } finally {
    clearTimeout(timer)
    showForNow([])
    showWaiting()
  }
}
