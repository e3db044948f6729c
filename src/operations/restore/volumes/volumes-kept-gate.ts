// Asks again, right before a scheduler gets the restored data, what the plan has asked.

import { formatShortList } from '../../../base/text/format.ts'
import { replacesAll } from '../../../cluster/dcos/volumes.ts'
import type { GateCheck } from '../../../cluster/gates/checker.ts'
import { atThisGate } from '../../../plan/override.ts'
import { passVerdict } from '../../../plan/verdict.ts'
import { assessVolumes } from './survey.ts'

export const volumesKeptCheck: GateCheck<'volumes-kept'> = async ({ restored, accepted }, ctx) => {
  const expected = 'no volume that the restored data does not know, except on deactivated agents'
  const { destroyed, unasked } = await assessVolumes(ctx, restored, replacesAll(restored) ? [] : undefined)
  const lost = destroyed.filter(({ id, isDeactivated }) => !isDeactivated && !accepted.includes(id))
  const suggestion = 'bring the cluster back to what the plan has seen, or give up this run and make a new plan'
  if (lost.length > 0) {
    const observed = `it would destroy the volume of ${formatShortList(lost.map(({ service, node }) => `${service} on ${node}`))}`
    const names = lost.map(({ id, node }) => `the loss of volume ${id} on ${node}`)
    return { passed: false, waiting: 'final', observed, expected, suggestion, ...atThisGate(names) }
  }
  const silentNodes = unasked.flatMap(({ node, isDeactivated }) => (isDeactivated ? [] : node))
  if (silentNodes.length === 0) return passVerdict('none but those of the plan', expected)
  return {
    passed: false,
    unknown: true,
    observed: `can't tell: no answer from ${formatShortList(silentNodes)}`,
    expected,
    suggestion,
    ...atThisGate(silentNodes.map(node => `no answer from ${node}`)),
  }
}
