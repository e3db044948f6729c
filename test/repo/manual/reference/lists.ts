// The pages of checks, lint rules and exit codes, from the program's own lists.
import { exitCodes } from '../../../../src/base/errors.ts'
import type { HealthCheck } from '../../../../src/health/checklist/health-check.ts'
import { getHealthChecksForClusterKind } from '../../../../src/health/checks/index.ts'
import { allLintRules } from '../../../../src/operations/apps/lint/rules/index.ts'
import { code, formatPage, formatTable } from './markdown.ts'

export function formatChecksPage(): string {
  const ofDcos = getHealthChecksForClusterKind('dcos')
  const overSsh = getHealthChecksForClusterKind('zookeeper')
  const withoutSsh = getHealthChecksForClusterKind('connection-string')
  const isIn = (checks: readonly HealthCheck[], check: HealthCheck) => checks.some(({ id }) => id === check.id)
  const ofEnsembles = [...overSsh, ...withoutSsh.filter(check => !isIn(overSsh, check))]
  const describeAccess = (check: HealthCheck) => {
    if (!isIn(withoutSsh, check)) return 'SSH'
    return isIn(overSsh, check) ? '' : 'a connection string'
  }
  const header = ['check', 'passes when', 'severity', 'runs', 'limit']
  return formatPage(
    'Checks',
    '`dcosctl check --explain CHECK` says why a check matters, and names the source of its limit. Only an error fails the command, unless you pass `--fail-on`. Most limits are the worst value that still passes: `zookeeper-slow-disk` allows one slow write, and `masters-stay-up` wants 300 s of uptime. Set your own limits under `checks.limits` in the cluster file. See also [how checks work](monitoring.md#how-checks-work).',
    '## DC/OS',
    formatTable(header, ofDcos.map(describeCheck)),
    '## ZooKeeper ensembles',
    formatTable(
      [...header, 'only with'],
      ofEnsembles.map(check => [...describeCheck(check), describeAccess(check)]),
    ),
  )
}

function describeCheck({ id, title, severity, limit, isBasic, findsLoss, onRequest }: HealthCheck): readonly string[] {
  const ifNotBasic = onRequest ? 'by name' : '`--all`'
  return [
    code(id),
    title,
    severity,
    isBasic || findsLoss ? 'always' : ifNotBasic,
    limit ? `${limit.usual} ${limit.unit}` : '',
  ]
}

export const formatLintRulesPage = (): string =>
  formatPage(
    'Lint rules',
    '`dcosctl apps lint` applies these rules. To make an exception, write a file `apps-lint.yaml` beside the definitions. It can also be in a parent folder, as long as that is within the folder that you lint. For running apps, name that file with `--exceptions`.',
    '```yaml\nexceptions:\n  - { rule: single-instance, app: /cron, reason: it must not run twice }',
    '  - { rule: unknown-field, app: /shop, field: newSetting, reason: our Marathon knows it }\n```',
    formatTable(
      ['rule', 'severity', 'why'],
      allLintRules.map(({ id, severity, why }) => [code(id), severity, why]),
    ),
  )

export const formatExitCodesPage = (): string =>
  formatPage(
    'Exit codes',
    formatTable(
      ['exit', 'name', 'meaning'],
      [
        ['0', '', 'done, or nothing to do'],
        ...Object.entries(exitCodes).map(([name, { exit, means }]) => [String(exit), name, means]),
      ],
    ),
    'With `--json`, the name is in `code`. After exit 20 to 26 and 130, you can [resume the run](../emergencies/paused-run.md).',
    "Some runs can't pause, such as `backup`, `backup prune`, `upgrade prepare`, `upgrade finish`, `agent forget`, `apps cancel` and `node restart --service`. They exit with 4 when they fail and with 130 when they are interrupted, and you simply run them again.",
    'When `node exec` or `node logs` fails on some nodes, it exits with 200 plus the number of those nodes, such as 203 for three. The highest code is 254.',
    "A command whose output can't be written still does its work. If a part of stdout was lost, as on a full disk, it exits with 1 in place of 0. A closed pipe is not an error.",
  )
