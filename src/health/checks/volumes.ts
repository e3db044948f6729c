// The health check of persistent volumes.

import { formatCount, formatShortList } from '../../base/text/format.ts'
import { uniqueSuggestions } from '../../base/text/suggestion.ts'
import { passVerdict } from '../../plan/verdict.ts'
import { withAgentGaps } from '../checklist/combine-answers.ts'
import type { HealthCheck } from '../checklist/health-check.ts'
import { findVolumeProblems } from '../volumes.ts'

export const volumesKnownHealthCheck: HealthCheck = {
  id: 'volumes-known',
  title: 'Mesos: every volume has its scheduler',
  category: 'apps',
  severity: 'warning',
  isBasic: true,
  why: 'Marathon and SDK services destroy a persistent volume that they do not know, as after a restore. An instance whose volume is gone never starts.',
  source: 'https://mesosphere.github.io/marathon/docs/persistent-volumes.html',
  async ask({ ctx }) {
    const { volumeCount, silentNodes, silentActiveNodes: silentAgents, causes } = await findVolumeProblems(ctx)
    const expected = 'a scheduler for each volume, and a volume for each instance that has had one'
    const unseen = silentNodes.length > 0 ? `; no answer from ${formatShortList(silentNodes)}` : ''
    const count = formatCount(volumeCount, 'persistent volume') + unseen
    if (causes.length === 0) return withAgentGaps(passVerdict(count, expected), { silentAgents }, 'warning')
    const observed = causes.map(({ message }) => message).join(' ')
    return { passed: false, observed, expected, next: uniqueSuggestions(causes.flatMap(({ next }) => next)) }
  },
}
