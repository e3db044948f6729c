// How `apps lint` shows where a finding is.
import { expect, test } from 'vitest'
import type { LintFinding } from '../../../../src/operations/apps/lint/lint.ts'
import { formatLintReport, toSarifReport } from '../../../../src/operations/apps/lint/report.ts'

const finding = (more: Partial<LintFinding>): LintFinding => ({
  rule: 'image-latest',
  severity: 'warning',
  app: '/shop/web',
  file: 'web.json',
  line: 7,
  path: 'container.docker.image',
  message: 'The image web:latest can change at any time.',
  suggestion: 'fix it',
  ...more,
})
const inText = (...findings: readonly LintFinding[]) => formatLintReport(findings, 1, false)

test('a line of a file says enough', () => {
  expect(inText(finding({}), finding({ line: 8, path: 'instances' }))).toMatchInlineSnapshot(`
    "web.json  /shop/web
    line severity what is wrong, and what to do
    7    warning  The image web:latest can change at any time. (image-latest)
                  → fix it
    8    warning  The image web:latest can change at any time. (image-latest)
                  → fix it

    1 definition checked: 0 errors, 2 warnings, 0 notes
    Why a rule matters:  dcosctl apps lint --explain RULE"
  `)
})

test('findings on the same line are told apart by their paths', () => {
  const text = inText(finding({}), finding({ path: 'instances' }))

  expect(text).toContain('at container.docker.image')
  expect(text).toContain('at instances')
})

test('a running app has no lines, so each finding has its path', () => {
  const top = finding({ file: 'live', line: 1, path: '', message: 'There is no health check.' })

  expect(inText(top, finding({ file: 'live', line: 1 }))).toMatchInlineSnapshot(`
    "/shop/web
    severity what is wrong, and what to do
    warning  There is no health check. (image-latest)
             → fix it
    warning  The image web:latest can change at any time. (image-latest)
             at container.docker.image
             → fix it

    1 definition checked: 0 errors, 2 warnings, 0 notes
    Why a rule matters:  dcosctl apps lint --explain RULE"
  `)
})

test('a long path stays within 80 columns', () => {
  const path = `env.${'LONG_'.repeat(30)}`
  const widths = inText(finding({ file: 'live', path }))
    .split('\n')
    .map(line => line.length)

  expect(Math.max(...widths)).toBeLessThanOrEqual(80)
})

test('tools get the path too, and no line of a running app', () => {
  const locations = [finding({}), finding({ file: 'live', line: 1 })].map(each => toSarifReport([each], '1.0.0'))
  const logicalLocations = [{ fullyQualifiedName: '/shop/web container.docker.image' }]
  const physicalLocation = { artifactLocation: { uri: 'web.json' }, region: { startLine: 7 } }

  expect(locations).toMatchObject([
    { runs: [{ results: [{ locations: [{ physicalLocation, logicalLocations }] }] }] },
    { runs: [{ results: [{ locations: [{ logicalLocations }] }] }] },
  ])
  expect(JSON.stringify(locations[1])).not.toContain('startLine')
})
