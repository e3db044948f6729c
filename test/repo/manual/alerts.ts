// Asks promtool which alerts fire if the node exporter goes on serving the same metrics.
import { spawnSync } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect } from 'vitest'
import { stringify } from 'yaml'
import { scratch } from '../../utils/scratch.ts'

interface Situation {
  readonly rules: string
  /** As dcosctl has printed them. Undefined if the test that records them has failed. */
  readonly metrics: string | undefined
  /** How long they stay the same. */
  readonly minutes: number
}

/** @param alerts each as `NAME SEVERITY` */
export function expectFiringAlerts({ rules, metrics, minutes }: Situation, alerts: readonly string[]): void {
  if (metrics === undefined) throw new Error('these metrics were not recorded')

  const series = [...metrics.matchAll(/^(\w+\{.*\}) (\S+)$/gm)].map(([, name = '', value]) => ({
    series: name,
    // The clock of promtool begins at 0.
    values: `${name.includes('_timestamp_seconds{') ? 0 : value}+0x${minutes}`,
  }))
  const samples = alerts.map(alert => {
    const [name, severity] = alert.split(' ')
    return { labels: `{alertname="${name}",severity="${severity}"}`, value: 1 }
  })
  const expr = 'group by (alertname, severity) (ALERTS{alertstate="firing"})'
  const question = { expr, eval_time: `${minutes}m`, exp_samples: samples }

  const cwd = scratch()
  const tests = [{ interval: '1m', input_series: series, promql_expr_test: [question] }]
  writeFileSync(join(cwd, 'rules.yaml'), rules)
  writeFileSync(join(cwd, 'test.yaml'), stringify({ rule_files: ['rules.yaml'], tests }))
  const { status, stdout, stderr } = spawnSync('promtool', ['test', 'rules', 'test.yaml'], { cwd, encoding: 'utf8' })
  expect(status, stdout + stderr).toBe(0)
}
