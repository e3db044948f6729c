// What other programs read of `dcosctl check`: valid whatever nodes and apps call themselves.
import { expect, test } from 'vitest'
import { addPrometheusGaugeCollection } from '../../../../src/health/checklist/gauges.ts'
import type { HealthCheckResult } from '../../../../src/health/checklist/health-check.ts'
import { formatChecksAsJunit, formatChecksAsPrometheus } from '../../../../src/health/checklist/machine-formats.ts'
import { runHealthChecks } from '../../../../src/health/checklist/select-checks.ts'
import { fakeContext } from '../../../utils/fake-world.ts'

const hostile = `/a"b'<c>&\n\u0000\u001b[31m\ud800\uffff]]>\\é`

const check = (id: string, more: Partial<HealthCheckResult>): HealthCheckResult => ({
  id,
  title: '',
  category: 'apps',
  severity: 'error',
  healthy: false,
  observed: hostile,
  expected: 'no <app>',
  next: [],
  source: '',
  seconds: 0.25,
  ...more,
})
const checks = [
  check('apps-healthy', { next: [`look at ${hostile}`] }),
  check('capacity', { severity: 'warning', observed: '95 % in use' }),
  check('all-serving', { healthy: true }),
]

test('JUnit: names are escaped, and what XML can not contain is left out; mild findings fail no pipeline', () => {
  expect(formatChecksAsJunit('my "lab"', checks, 'error')).toBe(`<?xml version="1.0" encoding="UTF-8"?>
<testsuite name="dcosctl check" tests="3" failures="1" errors="0" skipped="1">
  <testcase classname="my &quot;lab&quot;.apps" name="apps-healthy" time="0.25">
    <failure type="error" message="error: /a&quot;b'&lt;c&gt;&amp;   [31m  ]]&gt;\\é (wanted: no &lt;app&gt;); look at /a&quot;b'&lt;c&gt;&amp;   [31m  ]]&gt;\\é"/>
  </testcase>
  <testcase classname="my &quot;lab&quot;.apps" name="capacity" time="0.25">
    <skipped message="warning: 95 % in use (wanted: no &lt;app&gt;)"/>
  </testcase>
  <testcase classname="my &quot;lab&quot;.apps" name="all-serving" time="0.25"/>
</testsuite>
`)
})

test('Prometheus: what the checks measured, without what did not answer', async () => {
  const fake = fakeContext()
  fake.node('m3').zookeeper = 'closed'
  const { gauges, history } = addPrometheusGaugeCollection({ past: [], periodSeconds: 0 })

  await runHealthChecks(fake.ctx, [], history)

  const text = formatChecksAsPrometheus(fake.ctx.file.cluster, [], gauges)
  const samples = text.split('\n').filter(line => !/^#|^$/.test(line))
  const brief = samples.map(line => line.replace(/cluster="orchard",cluster_id="[^"]+",?/, ''))
  expect(brief).toMatchInlineSnapshot(`
    [
      "dcosctl_resources_used_ratio{resource="cpus"} 0.17500000000000002",
      "dcosctl_resources_used_ratio{resource="memory"} 0.046875",
      "dcosctl_resources_used_ratio{resource="disk"} 0",
      "dcosctl_tasks_running{} 5",
      "dcosctl_agents{state="connected"} 3",
      "dcosctl_agents{state="disconnected"} 0",
      "dcosctl_agents{state="unreachable"} 0",
      "dcosctl_zookeeper_average_latency_seconds{master="m1"} 0",
      "dcosctl_zookeeper_average_latency_seconds{master="m2"} 0",
      "dcosctl_zookeeper_znodes{master="m1"} 41",
      "dcosctl_zookeeper_znodes{master="m2"} 41",
      "dcosctl_zookeeper_outstanding_requests{master="m1"} 0",
      "dcosctl_zookeeper_outstanding_requests{master="m2"} 0",
      "dcosctl_master_disk_free_bytes{master="m1",mount="/"} 1024000000",
      "dcosctl_master_disk_free_bytes{master="m1",mount="/var/lib/dcos"} 4096000000",
      "dcosctl_master_disk_free_bytes{master="m2",mount="/"} 1024000000",
      "dcosctl_master_disk_free_bytes{master="m2",mount="/var/lib/dcos"} 4096000000",
      "dcosctl_master_disk_free_bytes{master="m3",mount="/"} 1024000000",
      "dcosctl_master_disk_free_bytes{master="m3",mount="/var/lib/dcos"} 4096000000",
    ]
  `)
})

test('Prometheus: a sample a line, with quotes, backslashes and line ends escaped', () => {
  const text = formatChecksAsPrometheus({ name: 'a"b\\c\nd', id: 'aa11' }, checks.slice(1), [])

  expect(text).toBe(`# HELP dcosctl_check_healthy 1 if the check passed.
# TYPE dcosctl_check_healthy gauge
dcosctl_check_healthy{cluster="a\\"b\\\\c\\nd",cluster_id="aa11",check="capacity",severity="warning"} 0
dcosctl_check_healthy{cluster="a\\"b\\\\c\\nd",cluster_id="aa11",check="all-serving",severity="error"} 1
# HELP dcosctl_check_unknown 1 if the check got no answer: nothing may be wrong.
# TYPE dcosctl_check_unknown gauge
dcosctl_check_unknown{cluster="a\\"b\\\\c\\nd",cluster_id="aa11",check="capacity",severity="warning"} 0
dcosctl_check_unknown{cluster="a\\"b\\\\c\\nd",cluster_id="aa11",check="all-serving",severity="error"} 0
`)
})
