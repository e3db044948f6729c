// Formats the findings of `apps lint`, for people or as SARIF.

import { isAbsolute } from 'node:path'
import { pathToFileURL } from 'node:url'
import type { Severity } from '../../../base/findings.ts'
import { formatCount } from '../../../base/text/format.ts'
import { suggest } from '../../../base/text/suggestion.ts'
import { colourize } from '../../../base/text/terminal.ts'
import { formatTable } from '../../../cli/table.ts'
import type { LintFinding } from './lint.ts'
import { allLintRules } from './rules/index.ts'

/** True for definitions from the running cluster, which have no line numbers. */
const isLive = (file: string): boolean => file === 'live'

/** The most findings to print on a terminal; `--json` has all of them. */
const maxShown = 1000

export function formatLintReport(findings: readonly LintFinding[], workloadCount: number, useColours: boolean): string {
  const findingsByHeading = Map.groupBy(findings.slice(0, maxShown), ({ file, app }) =>
    isLive(file) ? app : `${file}  ${app}`.trimEnd(),
  )
  const sectionTexts = [...findingsByHeading].map(
    ([heading, appFindings]) => `${colourize.bold(heading, useColours)}\n${findingsTable(appFindings, useColours)}\n`,
  )
  const hiddenCount = findings.length - maxShown
  const hiddenNote = hiddenCount > 0 ? [`${hiddenCount} more findings are only shown by --json.\n`] : []
  return [...sectionTexts, ...hiddenNote, formatSummary(findings, workloadCount)].join('\n')
}

function findingsTable(findings: readonly LintFinding[], useColours: boolean): string {
  // The line number locates a finding. Add the path if several findings share a line.
  const findingsByLine = Map.groupBy(findings, ({ line }) => line)
  const rows = findings.flatMap(({ file, line, path, severity, message, suggestion, rule }) => {
    const needsPath = path !== '' && (isLive(file) || (findingsByLine.get(line)?.length ?? 0) > 1)
    return [
      [String(line), severity === 'error' ? colourize.red(severity, useColours) : severity, `${message} (${rule})`],
      ...(needsPath ? [['', '', `at ${path}`]] : []),
      ['', '', `→ ${suggestion}`],
    ]
  })
  const headerRow = ['line', 'severity', 'what is wrong, and what to do']
  const firstShownColumn = findings.some(({ file }) => isLive(file)) ? 1 : 0
  const shownRows = rows.map(row => row.slice(firstShownColumn))
  return formatTable(headerRow.slice(firstShownColumn), shownRows, [4, 8].slice(firstShownColumn), useColours)
}

function formatSummary(findings: readonly LintFinding[], workloadCount: number): string {
  const countFindings = (severity: Severity) => findings.filter(finding => finding.severity === severity).length
  const countsText = (['error', 'warning', 'note'] as const)
    .map(severity => formatCount(countFindings(severity), severity))
    .join(', ')
  const explainHint = findings.length === 0 ? '' : suggest`\nWhy a rule matters:  dcosctl apps lint --explain RULE`
  return `${formatCount(workloadCount, 'definition')} checked: ${countsText}${explainHint}`
}

const toUri = (file: string): string =>
  isAbsolute(file) ? pathToFileURL(file).href : file.split('/').map(encodeURIComponent).join('/')

/** Escapes text that SARIF would read as a link (SARIF 2.1.0, 3.11.6 "Messages with embedded links"). */
const escapeLinks = (text: string): string => text.replaceAll('](', '\\](')

/** Returns the findings in SARIF format: https://docs.oasis-open.org/sarif/sarif/v2.1.0 */
export const toSarifReport = (findings: readonly LintFinding[], toolVersion: string): object => ({
  $schema: 'https://json.schemastore.org/sarif-2.1.0.json',
  version: '2.1.0',
  runs: [
    {
      tool: {
        driver: {
          name: 'dcosctl apps lint',
          version: toolVersion,
          rules: allLintRules.map(({ id, severity, why }) => ({
            id,
            fullDescription: { text: why },
            defaultConfiguration: { level: severity },
          })),
        },
      },
      results: findings.map(({ rule, severity, file, line, path, message, suggestion, app }) => ({
        ruleId: rule,
        level: severity,
        message: { text: escapeLinks(`${app === '' ? '' : `${app}: `}${message} To fix it: ${suggestion}.`) },
        locations: [
          {
            ...(isLive(file)
              ? {}
              : { physicalLocation: { artifactLocation: { uri: toUri(file) }, region: { startLine: line } } }),
            ...(app === '' ? {} : { logicalLocations: [{ fullyQualifiedName: `${app} ${path}`.trimEnd() }] }),
          },
        ],
      })),
    },
  ],
})
