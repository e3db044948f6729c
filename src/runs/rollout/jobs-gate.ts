// Watches Metronome's jobs during a rollout, by the rules for Marathon's apps.

import { errorMessage } from '../../base/errors.ts'
import { formatShortList } from '../../base/text/format.ts'
import { suggest } from '../../base/text/suggestion.ts'
import { fetchAllJobs, fetchMetronomeVersion } from '../../clients/metronome/metronome.ts'
import type { ClusterContext } from '../../cluster/context/cluster-context.ts'
import { buildNodeLogsCommand } from '../../cluster/dcos/units.ts'
import { getLedgerSettings } from '../../cluster/discovery/marathon/ledger-settings.ts'
import { findMetronomeLeader } from '../../cluster/discovery/marathon/metronome.ts'
import { createSharedAnswers } from '../../cluster/discovery/request-cache.ts'
import type { GateRunInfo } from '../../engine/ports.ts'
import { followPresence } from '../../plan/facts/task-ledger.ts'
import { copyMemory, listMemoryChanges, type RunMemory } from '../../plan/memory.ts'
import { gateOverrideCommandTemplate } from '../../plan/override.ts'
import type { CheckVerdict, NodeName } from '../../plan/types.ts'
import { sanitizeName } from '../../plan/values.ts'
import { pausesRollout } from './deleted-apps.ts'

interface Question {
  readonly isMastersTurn: boolean
  readonly repairedNode: NodeName | undefined
  readonly maxAgeMs: number
}

type Answer = { readonly jobs: RunMemory['jobs'] } | { readonly failure: string }

const shareAnswer = createSharedAnswers<Answer>()

const expected = 'no job lost'

const nameLostJob = (id: string): string => `job ${sanitizeName(id)} is gone`

/** Not every cluster has Metronome, so it must answer only once it has shown jobs to this run. */
export async function checkJobs(
  ctx: ClusterContext,
  run: GateRunInfo,
  { isMastersTurn, repairedNode, maxAgeMs }: Question,
): Promise<readonly CheckVerdict[]> {
  const answer = await shareAnswer(ctx, run.run ?? '', maxAgeMs, () => followJobs(ctx, run))
  if ('failure' in answer) {
    if (!run.memory?.jobs.size || repairedNode !== undefined) return []
    const suggestion = suggest`see why:  ${buildNodeLogsCommand('metronome')}`
    const observed = `can't check the jobs: ${answer.failure}`
    return [{ passed: false, unknown: true, observed, expected, suggestion, differences: ['no answer about the jobs'] }]
  }
  const lost = [...answer.jobs].filter(
    ([id, state]) => pausesRollout(state, isMastersTurn) && !run.accepted?.has(nameLostJob(id)),
  )
  if (lost.length === 0) return []
  const ids = lost.map(([id]) => id)
  const hasNewVersion = lost.some(([, state]) => state === 'lost-with-version')
  return [
    {
      passed: false,
      observed: `${ids.length === 1 ? 'job' : 'jobs'} ${formatShortList(ids.map(sanitizeName))} ${ids.length === 1 ? 'has' : 'have'} vanished ${hasNewVersion ? 'while Metronome got its new version' : 'at once, more than half of all jobs'}`,
      expected,
      suggestion: suggest`if jobs come and go in their groups, add those to upgrade.ignoredGroups in the cluster file; or go on without them, and the result says how to restore them:  ${gateOverrideCommandTemplate}`,
      differences: ids.map(nameLostJob),
      waiting: 'final',
    },
  ]
}

async function followJobs(ctx: ClusterContext, run: GateRunInfo): Promise<Answer> {
  const fetched = await findMetronomeLeader(ctx)
    .then(({ metronome }) => Promise.all([fetchAllJobs(metronome), fetchMetronomeVersion(metronome)]))
    .catch(errorMessage)
  if (typeof fetched === 'string') return { failure: fetched.replace(/\.$/, '') }
  const [listed, version] = fetched
  const { isIgnored } = getLedgerSettings(ctx.file)
  // The job `a.b` is in the group `/a`.
  const isWatched = (id: string) => !isIgnored(`/${id.replaceAll('.', '/')}`)
  const ids = new Set(listed.map(({ id }) => id).filter(isWatched))
  const before = run.memory ?? copyMemory()
  const lastVersion = before.metronome.get('version')
  // Jobs that are created during the run may be meant to run once, and then be deleted.
  const known = lastVersion === undefined ? [...ids].map(id => [id, 'present'] as const) : [...before.jobs]
  const jobs = followPresence(
    known.filter(([id]) => isWatched(id)),
    ids,
    (lastVersion ?? version) !== version,
  )
  const changes = listMemoryChanges(before, { ...before, jobs, metronome: new Map([['version', version]]) })
  if (Object.keys(changes).length > 0) await run.remember?.(changes)
  return { jobs }
}
