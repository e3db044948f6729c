// `dcosctl status`. Each form loads only its own code, and the logins begin while the collectors load.

import type { BaseCommand } from '../cli/base-command.ts'
import type { ConfigFlag } from '../cli/load-config.ts'
import { withCluster } from '../cli/open-cluster.ts'
import { listReadableSecrets } from '../cluster/config/known-secrets.ts'
import { getHealthStrategyForClusterKind } from '../health/strategy.ts'

interface StatusFlags extends ConfigFlag {
  readonly watch: boolean
  readonly every?: string | undefined
  readonly html?: string | undefined
}

export async function runStatus(command: BaseCommand, flags: StatusFlags) {
  if (flags.watch) return watch(command, flags)
  return withCluster(flags, async ctx => {
    const { startLogins, loadStatusCollector } = getHealthStrategyForClusterKind(ctx)
    startLogins(ctx)
    const { collect, collectWithProgress } = await loadStatusCollector()
    const { formatStatusLayout } = await import('../health/status/page.ts')
    // Skip the progress display for JSON and HTML, which scripts and cron use.
    const isForScript = command.jsonEnabled() || flags.html !== undefined
    const { fullDiagnosis } = await import('../health/causes/complete-diagnosis.ts')
    const options = { ...fullDiagnosis, reportsChecks: command.jsonEnabled() }
    const { json, layOut } = await (isForScript ? collect(ctx, new Date(), options) : collectWithProgress(ctx))
    const now = new Date()
    if (flags.html === undefined) command.printResult(formatStatusLayout(layOut(now)))
    else {
      const { renderStatusHtml } = await import('../health/status/html.ts')
      const { writeHtmlFile } = await import('../base/files/html-file.ts')
      const { withoutSecrets } = await import('../cli/progress/html.ts')
      const secrets = await listReadableSecrets(ctx.file, process.env)
      await writeHtmlFile(flags.html, withoutSecrets(renderStatusHtml(layOut(now), now), secrets))
      command.printResult(`Wrote the status of ${json.cluster.name} to ${flags.html}.`)
    }
    return json
  })
}

async function watch(command: BaseCommand, flags: StatusFlags) {
  const { formatStatusLayout } = await import('../health/status/page.ts')
  const { watchStatus, parseWatchIntervalSeconds } = await import('../health/status/watch.ts')
  const intervalSeconds = parseWatchIntervalSeconds(process.stdout, flags.every ?? '5s')
  return withCluster(flags, async ctx => {
    const lastStatus = await watchStatus(ctx, process.stdout, intervalSeconds)
    if (lastStatus) command.printResult(formatStatusLayout(lastStatus.layOut(new Date())))
    return lastStatus?.json
  })
}
