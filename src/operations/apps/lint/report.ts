// Formats the findings of `apps lint`, for people or as SARIF.

import { isAbsolute } from 'node:path'
import { pathToFileURL } from 'node:url'
import type { Severity } from '../../../base/findings.ts'
import { formatCount } from '../../../base/text/format.ts'
import { suggest } from '../../../base/text/suggestion.ts'
import { formatTable } from '../../../base/text/table.ts'
import { colourize } from '../../../base/text/terminal.ts'
import type { LintFinding } from './lint.ts'
import { allLintRules } from './rules/index.ts'

/** True for definitions from the running cluster, which have no line numbers. */
const isLive = (filePath: string): boolean => filePath === 'live'

/** The most findings to print on a terminal; `--json` has all of them. */
const maxShown = 1000

export function formatLintReport(findings: readonly LintFinding[], appOrPodCount: number, useColours: boolean): string {
  const findingsByHeading = Map.groupBy(findings.slice(0, maxShown), ({ file: filePath, app: appId }) =>
    isLive(filePath) ? appId : `${filePath}  ${appId}`.trimEnd(),
  )
  const perAppSectionTexts = [...findingsByHeading].map(
    ([heading, appFindings]) => `${colourize.bold(heading, useColours)}\n${findingsTable(appFindings, useColours)}\n`,
  )
  const hiddenFindingCount = findings.length - maxShown
  const hiddenNote = hiddenFindingCount > 0 ? [`${hiddenFindingCount} more findings are only shown by --json.\n`] : []
  return [...perAppSectionTexts, ...hiddenNote, formatSummary(findings, appOrPodCount)].join('\n')
}

function findingsTable(findings: readonly LintFinding[], useColours: boolean): string {
  // The line number locates a finding. Add the path if several findings share a line.
  const findingsByLine = Map.groupBy(findings, ({ line }) => line)
  const tableRows = findings.flatMap(({ file, line, path: fieldPath, severity, message, suggestion, rule }) => {
    const needsFieldPathRow = fieldPath !== '' && (isLive(file) || (findingsByLine.get(line)?.length ?? 0) > 1)
    return [
      [String(line), severity === 'error' ? colourize.red(severity, useColours) : severity, `${message} (${rule})`],
      ...(needsFieldPathRow ? [['', '', `at ${fieldPath}`]] : []),
      ['', '', `→ ${suggestion}`],
    ]
  })
  const headerRow = ['line', 'severity', 'what is wrong, and what to do']
  const firstColumnIndex = findings.some(({ file }) => isLive(file)) ? 1 : 0
  const shownRows = tableRows.map(row => row.slice(firstColumnIndex))
  return formatTable(headerRow.slice(firstColumnIndex), shownRows, [4, 8].slice(firstColumnIndex), useColours)
}

function formatSummary(findings: readonly LintFinding[], appOrPodCount: number): string {
  const countWithSeverity = (severity: Severity) => findings.filter(finding => finding.severity === severity).length
  const severityCountsText = (['error', 'warning', 'note'] as const)
    .map(severity => formatCount(countWithSeverity(severity), severity))
    .join(', ')
  const explainHint = findings.length === 0 ? '' : suggest`\nWhy a rule matters:  dcosctl apps lint --explain RULE`
  return `${formatCount(appOrPodCount, 'definition')} checked: ${severityCountsText}${explainHint}`
}

const toUri = (filePath: string): string =>
  isAbsolute(filePath) ? pathToFileURL(filePath).href : filePath.split('/').map(encodeURIComponent).join('/')

/** Escapes text that SARIF would read as a link (SARIF 2.1.0, 3.11.6 "Messages with embedded links"). */
const escapeLinks = (text: string): string => text.replaceAll('](', '\\](')

/** Returns the findings in SARIF format: https://docs.oasis-open.org/sarif/sarif/v2.1.0 */
export const toSarifReport = (findings: readonly LintFinding[], dcosctlVersion: string): object => ({
  $schema: 'https://json.schemastore.org/sarif-2.1.0.json',
  version: '2.1.0',
  runs: [
    {
      tool: {
        driver: {
          name: 'dcosctl apps lint',
          version: dcosctlVersion,
          rules: allLintRules.map(({ id, severity: ruleSeverity, why: ruleExplanation }) => ({
            id,
            fullDescription: { text: ruleExplanation },
            defaultConfiguration: { level: ruleSeverity },
          })),
        },
      },
      results: findings.map(({ rule: ruleId, severity, file: filePath, line, path, message, suggestion, app }) => ({
        ruleId,
        level: severity,
        message: { text: escapeLinks(`${app === '' ? '' : `${app}: `}${message} To fix it: ${suggestion}.`) },
        locations: [
          {
            ...(isLive(filePath)
              ? {}
              : { physicalLocation: { artifactLocation: { uri: toUri(filePath) }, region: { startLine: line } } }),
            ...(app === '' ? {} : { logicalLocations: [{ fullyQualifiedName: `${app} ${path}`.trimEnd() }] }),
          },
        ],
      })),
    },
  ],
})
