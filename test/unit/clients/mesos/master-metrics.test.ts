import { expect, test } from 'vitest'
import { getOverlayLogRecoveredMetric } from '../../../../src/clients/mesos/master-metrics.ts'

test.each([
  ['since DC/OS 2.0', 'overlay/master/log/recovered'],
  ['before DC/OS 2.0', 'overlay/log/recovered'],
])("the overlay log's metric is read by its name %s", (_, name) => {
  expect([0, 1].map(value => getOverlayLogRecoveredMetric({ [name]: value }))).toEqual([0, 1])
})

test('a master without an overlay network has no such metric', () => {
  expect(getOverlayLogRecoveredMetric({ 'registrar/log/recovered': 1 })).toBeUndefined()
})
