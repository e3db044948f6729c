// `apps lint`, `apps diff` and `apps export`.

import { exitCodes } from '../base/errors.ts'
import type { Severity } from '../base/findings.ts'
import { dcosctlVersion } from '../base/version.ts'
import type { BaseCommand } from '../cli/base-command.ts'
import type { ConfigFlag } from '../cli/load-config.ts'
import { withCluster } from '../cli/open-cluster.ts'
import { diffAppSources, formatAppsDiff, isAppsDiffEmpty } from '../operations/apps/diff.ts'
import { exportApps } from '../operations/apps/export.ts'
import {
  explainLintRule,
  lintAgainstCluster,
  lintAppFiles,
  lintFindingsError,
} from '../operations/apps/lint/command.ts'
import { formatLintReport, toSarifReport } from '../operations/apps/lint/report.ts'

interface LintFlags extends ConfigFlag {
  readonly explain?: string | undefined
  readonly exceptions?: string | undefined
  readonly live: boolean
  readonly fix: boolean
  readonly format: 'text' | 'sarif'
  readonly 'fail-on': Severity
}

export async function runAppsLint(command: BaseCommand, definitionPaths: readonly string[], flags: LintFlags) {
  if (flags.explain !== undefined) {
    const explainedRule = explainLintRule(flags.explain)
    command.printResult(`${explainedRule.id} (${explainedRule.severity})\n${explainedRule.why}`)
    return explainedRule
  }
  const { findings, workloads } = flags.live
    ? await withCluster(flags, ctx => lintAgainstCluster(ctx, definitionPaths, flags))
    : await lintAppFiles(definitionPaths, flags)
  if (flags.format === 'sarif') command.printResult(JSON.stringify(toSarifReport(findings, dcosctlVersion), null, 2))
  else command.printResult(formatLintReport(findings, workloads, command.hasColours()))
  const findingsError = lintFindingsError(findings, flags['fail-on'])
  if (findingsError) command.showFailure(findingsError)
  return { findings }
}

export async function runAppsDiff(
  command: BaseCommand,
  before: string,
  after: string,
  flags: ConfigFlag & { readonly identity: string | undefined } & { readonly 'exit-code': boolean },
) {
  const diff = await diffAppSources(before, after, flags.identity, work => withCluster(flags, work))
  command.printResult(formatAppsDiff(diff, [before, after], command.hasColours()))
  if (flags['exit-code'] && !isAppsDiffEmpty(diff)) process.exitCode = exitCodes.CHECK_FAILED.exit
  return diff
}

export async function runAppsExport(
  command: BaseCommand,
  folder: string,
  flags: ConfigFlag & { readonly group: string },
) {
  const filePaths = await withCluster(flags, ctx => exportApps(ctx, folder, flags.group))
  command.printResult(`${filePaths.length} ${filePaths.length === 1 ? 'file' : 'files'} written to ${folder}.`)
  return { files: filePaths }
}
